/**
 * Two marks in the data folder that decide about the repair of a damaged database. They are files, because the database
 * may be unreadable, and only their existence counts, because a power failure can leave a file empty.
 */
import fs from "node:fs";
import path from "node:path";
import { BroadcastChannel } from "node:worker_threads";
import { removeSync } from "../../base/files/held-files.ts";
import { createDataFile } from "../../base/files/private-file.ts";
import { META_COPY_FILE } from "./meta-copy.ts";

const DAMAGE_MARK = "repair-needed";
const NEIGHBOUR_MARK = "has-neighbour";
const DETAIL_LENGTH_MAX = 500;

/** Asks the next start to check the database, and to repair it if it fails. It stops nothing, and never throws. */
export function requestRepair(folder: string, detail: string): void {
  const file = path.join(folder, DAMAGE_MARK);
  try {
    if (fs.existsSync(file)) return;
    createDataFile(file);
    fs.writeFileSync(file, detail.slice(0, DETAIL_LENGTH_MAX));
  } catch {
    // The disk is full or read-only. The damage will be found again.
  }
}

/** Why a repair was requested, or undefined if none was. */
export function readRepairRequest(folder: string): string | undefined {
  const file = path.join(folder, DAMAGE_MARK);
  if (!fs.existsSync(file)) return undefined;
  let detail = "";
  try {
    detail = fs.readFileSync(file, "utf8").slice(0, DETAIL_LENGTH_MAX);
  } catch {}
  return /^[^\p{Cc}\uFFFD]+$/u.test(detail) ? detail : "damage was found earlier";
}

export function withdrawRepairRequest(folder: string): void {
  removeSync(path.join(folder, DAMAGE_MARK), { force: true });
}

/** Requests a repair and stops the peer that runs on the folder. Any thread of its process may call this. */
export function reportDamage(folder: string, detail: string): void {
  requestRepair(folder, detail);
  const channel = channelOf(folder);
  // oxlint-disable-next-line unicorn/require-post-message-target-origin
  channel.postMessage(detail);
  channel.close();
}

/** Calls `listener` after each {@link reportDamage} for the folder. Returns a function that stops listening. */
export function onDamage(folder: string, listener: (detail: string) => void): () => void {
  const channel = channelOf(folder);
  channel.unref();
  channel.addEventListener("message", (event) => listener(String((event as MessageEvent).data)));
  return () => channel.close();
}

/** Whether the peer has had a neighbour whose changes it accepts, and which can then replace what a repair loses. */
export function mayRepairItself(folder: string): boolean {
  return fs.existsSync(path.join(folder, NEIGHBOUR_MARK));
}

/** Whether the folder shows that a peer has run on its database. */
export function wasUsed(folder: string): boolean {
  return mayRepairItself(folder) || fs.existsSync(path.join(folder, META_COPY_FILE));
}

export function recordNeighbour(folder: string): void {
  createDataFile(path.join(folder, NEIGHBOUR_MARK));
}

/** Call it before the folder gets another database, to which neither the marks nor the copy of `meta` apply. */
export function clearMarks(folder: string): void {
  for (const name of [DAMAGE_MARK, NEIGHBOUR_MARK, META_COPY_FILE])
    removeSync(path.join(folder, name), { force: true });
}

function channelOf(folder: string): BroadcastChannel {
  return new BroadcastChannel(`yarrow damage ${path.resolve(folder)}`);
}
