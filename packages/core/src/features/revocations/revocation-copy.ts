/**
 * A second copy of the revocations outside the database, so that damage to either one lets no revoked token back in.
 * Each day has a file, which only grows until its users' records expire. Each line has a checksum, so a damaged line
 * costs only its own record.
 */
import fs from "node:fs";
import { appendFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import zlib from "node:zlib";
import type { Revocation } from "../../auth/revocation-list.ts";
import { messageOf } from "../../base/errors/error-message.ts";
import type { LogLine } from "../../base/monitoring/log.ts";
import { renameAsync } from "../../base/files/held-files.ts";
import { giveToOwner, syncFolderAsync } from "../../base/files/private-file.ts";
import { sideSync } from "../../store/durability/sync-pool.ts";
import { isPermanent } from "./records.ts";

/** A record, and the name of its document after the reserved prefix. That name begins with the day. */
export type Copied = readonly [document: string, record: Revocation];

const FILE_PREFIX = "revocations-";
const DAY = /^\d{4}-\d\d-\d\d/;

export class RevocationCopy {
  readonly #folder: string;
  readonly #log: (line: LogLine) => void;
  /** The JSON of the recent entries that are in a file, or about to be. */
  #known = new Set<string>();
  /** The lines that wait to be appended, by day. */
  readonly #unwritten = new Map<string, string[]>();
  #written: Promise<void> = Promise.resolve();

  constructor(folder: string, log: (line: LogLine) => void) {
    this.#folder = folder;
    this.#log = log;
  }

  /** Resolves when the writes so far have ended. One that has failed is logged, and repeated with the next. */
  get written(): Promise<void> {
    return this.#written;
  }

  /**
   * Compares the days since `fromDay`: adds what the copy lacks, and returns what the database lacks. It also removes
   * users' records from before `oldestDay`.
   */
  reconcile(stored: readonly Copied[], fromDay: string, oldestDay: string): Copied[] {
    const days = this.#listDays().filter((day) => day >= fromDay);
    this.#known = new Set(days.flatMap((day) => (day < oldestDay ? this.#expire(day) : this.#read(day))));
    const missing = new Set(this.#known);
    for (const entry of stored) missing.delete(JSON.stringify(entry));
    this.add(stored);
    // Old entries rarely arrive again, and a repeated line does no harm.
    for (const entry of stored) if (entry[0] < oldestDay) this.#known.delete(JSON.stringify(entry));
    return [...missing].map((json) => JSON.parse(json) as Copied);
  }

  add(entries: readonly Copied[]): void {
    for (const entry of entries) {
      const [json, day] = [JSON.stringify(entry), DAY.exec(entry[0])?.[0]];
      if (day === undefined || this.#known.has(json)) continue;
      this.#known.add(json);
      this.#unwritten.getOrInsert(day, []).push(lineOf(json));
    }
    for (const day of this.#unwritten.keys()) this.#enqueue(() => this.#append(day));
  }

  #listDays(): string[] {
    try {
      const files = fs.readdirSync(this.#folder).filter((name) => name.startsWith(FILE_PREFIX));
      return files.map((name) => name.slice(FILE_PREFIX.length)).filter((day) => DAY.exec(day)?.[0] === day);
    } catch (error) {
      this.#warn(error);
      return [];
    }
  }

  #read(day: string): string[] {
    try {
      const lines = fs.readFileSync(this.#fileOf(day), "utf8").split("\n");
      return lines.filter((line) => line.endsWith("]") && line === lineOf(jsonOf(line))).map(jsonOf);
    } catch (error) {
      this.#warn(error);
      return [];
    }
  }

  /** Returns the permanent entries of an old day, and removes the others from its file. */
  #expire(day: string): string[] {
    const entries = this.#read(day);
    const permanent = entries.filter((json) => isPermanent((JSON.parse(json) as Copied)[1]));
    if (permanent.length < entries.length) this.#enqueue(() => this.#replace(day, permanent));
    return permanent;
  }

  async #replace(day: string, entries: readonly string[]): Promise<void> {
    const file = this.#fileOf(day);
    if (entries.length === 0) return rm(file, { force: true });
    const temporary = `${file}.new`;
    await sideSync(() => writeFile(temporary, `${entries.map(lineOf).join("\n")}\n`, { mode: 0o600, flush: true }));
    giveToOwner(temporary);
    await renameAsync(temporary, file);
  }

  async #append(day: string): Promise<void> {
    const lines = this.#unwritten.get(day);
    if (lines === undefined) return;
    const [file, count] = [this.#fileOf(day), lines.length];
    // The first line break ends a line that a crash has torn.
    const text = `\n${lines.join("\n")}\n`;
    await sideSync(() => appendFile(file, text, { mode: 0o600, flush: true }));
    giveToOwner(file);
    await sideSync(() => syncFolderAsync(this.#folder));
    lines.splice(0, count);
    if (lines.length === 0) this.#unwritten.delete(day);
  }

  #enqueue(write: () => Promise<void>): void {
    this.#written = this.#written.then(write).catch((error: unknown) => this.#warn(error));
  }

  #fileOf(day: string): string {
    return path.join(this.#folder, FILE_PREFIX + day);
  }

  #warn(error: unknown): void {
    const message = "could not read or write the second copy of the revocations";
    this.#log({ level: "warn", message, fields: { error: messageOf(error) } });
  }
}

function lineOf(json: string): string {
  return `${zlib.crc32(json)} ${json}`;
}

function jsonOf(line: string): string {
  return line.slice(line.indexOf(" ") + 1);
}
