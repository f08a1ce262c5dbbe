/**
 * Scheduled backups with rotation: writes backups into one folder at fixed times and keeps the newest.
 *
 * Backups run at multiples of the interval since the Unix epoch (`1h` means every full hour in UTC), so the times do
 * not drift. A starting peer catches up on a missed backup. A failed backup is not retried before the next scheduled
 * time.
 *
 * Invariants
 * 1. Rotation deletes only this peer's files, recognised by the id in their names, and only after a new backup is
 *    complete. Several peers may share a folder.
 * 2. Backups are ordered by the sequence number in their manifests, never by time. Otherwise a clock that ran a day
 *    ahead for a while would make every later backup look like the oldest.
 * 3. Waits use elapsed time. However the clock is changed, the next backup runs within one interval.
 * 4. A backup that is due during the initial sync waits for it. It would be the newest, and lack the documents.
 * 5. Rotation never deletes the newest sound backup, however many doubtful ones follow it.
 */
import fs from "node:fs";
import path from "node:path";
import type { PeerId } from "@yarrow/protocol";
import { YarrowError } from "@yarrow/protocol";
import { nextTurn } from "../base/time/background.ts";
import { removeSync } from "../base/files/held-files.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { TIMER_MS_MAX } from "../engine/loop.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import { createPrivateFolder } from "../base/files/private-file.ts";
import type { Backups } from "./backups.ts";
import { doubtAbout, readSummary, summaryOf } from "./doubtful.ts";
import type { BackupSummary } from "./doubtful.ts";
import type { BackupSchedule } from "../api/backup.ts";

export { BACKUP_EVERY_MS_MIN, BACKUPS_KEPT_MAX } from "./schedule-limits.ts";

/** The number of digits of the peer id in file names, enough to tell a cluster's peers apart. */
const ID_DIGITS = 12;

export type FullSchedule = BackupSchedule & { readonly everyMs: number; readonly keep: number };

interface ScheduleParts {
  readonly schedule: FullSchedule;
  readonly peerId: PeerId;
  readonly backups: Pick<Backups, "write" | "adopt">;
  /** Returns the wall-clock time in ms since the Unix epoch. */
  readonly clock: () => number;
  readonly isFilling?: () => boolean;
  readonly problems: Pick<Problems, "report" | "end">;
}

interface TakenBackup {
  readonly file: string;
  /** The time in the file name. */
  readonly takenMs: number;
}

const SECOND_MS = 1_000;

export class ScheduledBackups {
  readonly #parts: ScheduleParts;
  /** By file. Undefined if it has no readable manifest. */
  readonly #summaries = new Map<string, BackupSummary | undefined>();
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;
  #prepared = false;

  constructor(parts: ScheduleParts) {
    this.#parts = parts;
  }

  /**
   * A temporarily missing folder does not stop the peer from starting; each backup tries it again. Errors:
   * YARROW_CONFIG_INVALID if the path is not a folder.
   */
  start(): void {
    const { folder } = this.#parts.schedule;
    const problem = this.#prepare();
    if (problem?.includes("ENOTDIR")) {
      throw new YarrowError("YARROW_CONFIG_INVALID", `the backup folder ${folder} cannot be used: ${problem}`);
    }
    void this.#begin();
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  async #begin(): Promise<void> {
    const { clock, backups } = this.#parts;
    // If the folder is unreadable, the first backup fails and reports it.
    const last = (await this.#list().catch(() => [])).at(-1);
    const now = clock();
    if (last !== undefined) {
      const { size } = fs.statSync(last.file, { throwIfNoEntry: false }) ?? { size: 0 };
      // A backup dated in the future has an unknown age, but is at least as old as this start.
      backups.adopt({ file: last.file, takenMs: Math.min(last.takenMs, now), bytes: size });
    }
    const missed = last === undefined || this.#slotOf(last.takenMs) !== this.#slotOf(now);
    this.#wait(missed ? 0 : this.#untilNext());
  }

  /** Returns this peer's backup files, or none if the folder cannot be read. */
  files(): string[] {
    try {
      return this.#listNames().map(({ file }) => file);
    } catch {
      return [];
    }
  }

  #wait(ms: number): void {
    if (this.#stopped) return;
    const rest = ms - TIMER_MS_MAX;
    this.#timer = setTimeout(
      () => (rest > 0 ? this.#wait(rest) : void this.#take()),
      Math.min(ms, TIMER_MS_MAX),
    ).unref();
  }

  async #take(): Promise<void> {
    const { schedule, backups, problems } = this.#parts;
    if (this.#parts.isFilling?.() === true) return this.#wait(SECOND_MS);
    if (!this.#prepared) this.#prepare();
    const file = this.#newFile();
    const order = Math.max(0, ...[...this.#summaries.keys()].map((known) => this.#orderOf(known))) + 1;
    const overdue = setTimeout(
      () => problems.report("backup", `${file} has not finished within two backup intervals`),
      Math.min(2 * schedule.everyMs, TIMER_MS_MAX),
    ).unref();
    try {
      const manifest = await backups.write(file, { maxBytesPerSecond: schedule.maxBytesPerSecond, order });
      this.#summaries.set(file, summaryOf(manifest));
      const taken = await this.#list();
      const sound = this.#newestSound(taken);
      this.#rotate(taken, sound);
      const doubt = doubtAbout(manifest, sound && this.#summaries.get(sound.file));
      if (doubt === undefined) problems.end("backup");
      else problems.report("backup", `${file} is doubtful: ${doubt}`);
    } catch (error) {
      // `Backups` has counted the failure. A backup cancelled by shutdown is not worth reporting.
      if (!this.#stopped) {
        const detail = messageOf(error);
        problems.report("backup", `${file}: ${detail}`);
      }
    }
    clearTimeout(overdue);
    this.#wait(this.#untilNext());
  }

  #rotate(taken: readonly TakenBackup[], sound: TakenBackup | undefined): void {
    for (const { file } of taken.slice(0, -this.#parts.schedule.keep)) {
      if (file === sound?.file) continue;
      removeSync(file, { force: true });
      this.#summaries.delete(file);
    }
  }

  /** Judges each backup, oldest first, against the last sound one before it. */
  #newestSound(taken: readonly TakenBackup[]): TakenBackup | undefined {
    let sound: TakenBackup | undefined;
    for (const backup of taken) {
      const summary = this.#summaries.get(backup.file);
      const earlier = sound && this.#summaries.get(sound.file);
      if (summary !== undefined && doubtAbout(summary, earlier) === undefined) sound = backup;
    }
    return sound;
  }

  /** 0 if the backup is damaged, or its manifest has no sequence number. */
  #orderOf(file: string): number {
    return this.#summaries.get(file)?.order ?? 0;
  }

  #slotOf(ms: number): number {
    return Math.floor(ms / this.#parts.schedule.everyMs);
  }

  #untilNext(): number {
    const { clock, schedule } = this.#parts;
    const now = clock();
    return (this.#slotOf(now) + 1) * schedule.everyMs - now;
  }

  /** Lists this peer's backups, oldest first. */
  async #list(): Promise<TakenBackup[]> {
    const taken = this.#listNames();
    for (const { file } of taken) {
      if (this.#summaries.has(file)) continue;
      this.#summaries.set(file, readSummary(file));
      await nextTurn();
    }
    return taken.toSorted((a, b) => this.#orderOf(a.file) - this.#orderOf(b.file) || a.takenMs - b.takenMs);
  }

  #listNames(): TakenBackup[] {
    const { folder } = this.#parts.schedule;
    const prefix = this.#prefix();
    return fs
      .readdirSync(folder)
      .filter((name) => name.startsWith(prefix))
      .flatMap((name) => {
        const match = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z\.backup$/.exec(name.slice(prefix.length));
        if (match === null) return [];
        const [, year, month, day, hour, minute, second] = match;
        return [
          {
            file: path.join(folder, name),
            takenMs: Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`),
          },
        ];
      });
  }

  /**
   * Creates the folder, or returns why it cannot. After one success it is not called again, so that an unmounted disk
   * is not replaced by a new folder.
   */
  #prepare(): string | undefined {
    try {
      createPrivateFolder(this.#parts.schedule.folder);
      this.#removePartial();
      this.#prepared = true;
      return undefined;
    } catch (error) {
      return messageOf(error);
    }
  }

  /** Deletes partial files left by a killed process. */
  #removePartial(): void {
    const { folder } = this.#parts.schedule;
    for (const name of fs.readdirSync(folder)) {
      if (name.startsWith(this.#prefix()) && /\.partial(-journal)?$/.test(name)) {
        removeSync(path.join(folder, name), { force: true });
      }
    }
  }

  #prefix(): string {
    return `yarrow-${this.#parts.peerId.slice(0, ID_DIGITS)}-`;
  }

  /** If the clock was set back, a file for this second may exist already. */
  #newFile(): string {
    const { schedule, clock } = this.#parts;
    for (let ms = clock(); ; ms += SECOND_MS) {
      const file = path.join(schedule.folder, this.#nameAt(ms));
      if (!fs.existsSync(file)) return file;
    }
  }

  #nameAt(ms: number): string {
    const time = new Date(ms).toISOString().slice(0, 19).replaceAll(/[-:]/g, "");
    return `${this.#prefix()}${time}Z.backup`;
  }
}
