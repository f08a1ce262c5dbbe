/**
 * Keeps a folder that was restored to a time from writing into the archive that it came from, its origin. That archive
 * still holds the later changes, so the next restore would merge them with all work since, and undo the recovery.
 *
 * The folder records keys that no other archive has. A URL would not do, because one archive can have several, and
 * another archive can take its place. The record is not part of the mark, which an operator may delete.
 */
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { removeSync } from "../base/files/held-files.ts";
import { replaceFile } from "../base/files/private-file.ts";
import type { Contents } from "./contents.ts";
import { idKey } from "./keys.ts";
import { isKey } from "./object-store/keys.ts";
import type { ObjectStore } from "./object-store/object-store.ts";

const FILE = "restored-from.json";

export interface Origin {
  /** An archive that has any of these objects is the origin, or a copy of it. */
  readonly keys: readonly string[];
  /** Whether a peer has served the folder with an archive. From then on, nobody may be there to correct a failed start. */
  readonly hasServed: boolean;
}

/** Asks the archive thread whether the archive at a URL is a folder's origin. */
export interface ProbeOrigin {
  readonly kind: "probe-origin";
  readonly url: string;
  readonly origin: Origin;
  readonly timeoutMs: number;
}

/** A restore may only read, so it cannot give an id to an archive that has none. It takes the longest-lived keys instead. */
export function originOf({ ids, since, bases, log }: Contents): Origin {
  if (ids.length > 0) return { keys: ids.map(idKey), hasServed: false };
  const objects = [...since, ...bases.slice(-1), ...log.slice(-1)];
  return { keys: objects.map(({ key }) => key), hasServed: false };
}

export function writeOrigin(folder: string, origin: Origin): void {
  replaceFile(path.join(folder, FILE), JSON.stringify(origin));
}

export function removeOrigin(folder: string): void {
  const file = path.join(folder, FILE);
  if (fs.existsSync(file)) removeSync(file, { force: true });
}

/** Returns undefined unless the folder was restored to a time. Errors: YARROW_CONFIG_INVALID if the record is damaged. */
export function readOrigin(folder: string): Origin | undefined {
  const file = path.join(folder, FILE);
  if (!fs.existsSync(file)) return undefined;
  const origin = parse(fs.readFileSync(file, "utf8"));
  if (origin !== undefined) return origin;
  throw new YarrowError(
    "YARROW_CONFIG_INVALID",
    `${file} is damaged; check that --archive is not the archive from which this folder was restored, and delete the file`,
  );
}

/** Errors: those of the object store. */
export async function isOrigin(storage: ObjectStore, { keys }: Origin, signal: AbortSignal): Promise<boolean> {
  for (const key of keys) {
    if ((await storage.get(key, { from: 0, to: 1 }, signal)) !== undefined) return true;
  }
  return false;
}

/** The message has the remedy, because a problem shows no hint. */
export function originRefusal(folder: string, url: string): YarrowError {
  return new YarrowError(
    "YARROW_CONFIG_INVALID",
    `${folder} was restored to an earlier time from the archive at ${url}, and must not write there, because the next restore would bring the later changes back; give every peer a new --archive URL, or move that archive away`,
    { hint: `If you want the later changes back, delete ${path.join(folder, FILE)} instead.` },
  );
}

function parse(text: string): Origin | undefined {
  try {
    const value = JSON.parse(text) as Partial<Origin> | null;
    const keys: unknown = value?.keys;
    const isSound = Array.isArray(keys) && keys.every((key): key is string => typeof key === "string" && isKey(key));
    return isSound ? { keys, hasServed: value?.hasServed === true } : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
