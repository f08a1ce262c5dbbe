/**
 * The side of a database transfer that starts empty. It runs before the store is opened.
 *
 * Invariants
 * 1. The files are received and checked in the staging folder. The database then moves up in one rename, so the data
 *    folder has either no replica or a whole one. The projection follows, and is rebuilt if it is missing.
 * 2. The folder is locked throughout.
 * 3. No failure stops the peer. It is logged, and the peer starts empty.
 */
import fs from "node:fs";
import path from "node:path";
import type { ClusterId, Role } from "@yarrow/protocol";
import type { ReplicaConfig } from "@yarrow/replica";
import { backupSlots, runInBackupThread } from "../backup/index.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { renameSync } from "../base/files/held-files.ts";
import { openFile } from "../base/files/open-file.ts";
import { performance } from "../base/time/performance.ts";
import { createDataFolder, createPrivateFolder, giveToOwner, syncFolder } from "../base/files/private-file.ts";
import { PROJECTION_FILE, hasProjection, removeProjection } from "../features/query/index.ts";
import type { PeerCredentials } from "../members/credentials.ts";
import { FREE_BYTES_MIN, readFreeBytes } from "../store/startup/boot-check.ts";
import { clearMarks, wasUsed } from "../store/damage/damage-mark.ts";
import { DATABASE_FILE, isHalfRestored } from "../store/database-file.ts";
import { lockFolders } from "../store/startup/lock.ts";
import { SCHEMA_NEWEST } from "../store/migrations.ts";
import type { CheckCopy } from "./check-copy.ts";
import { findGiver } from "./find-giver.ts";
import type { SearchOptions } from "./find-giver.ts";
import type { Incoming } from "./incoming.ts";
import { TRANSFER_SYNC_BYTES } from "./limits.ts";
import { TRANSFER_VERSION } from "./messages.ts";
import { clearStaging, stagingFolder } from "./staging.ts";

/** That of the last release. The store migrates the copy when it opens. */
const SCHEMA_OLDEST = 2;

export interface ReceiverOptions extends SearchOptions {
  readonly ephemeral: object | undefined;
  readonly apart: boolean;
  readonly metered: boolean;
  readonly role: Role | undefined;
  readonly join: object | undefined;
  readonly cluster: ClusterId | undefined;
  readonly defaultCluster?: ClusterId;
  readonly query: boolean | undefined;
  readonly config: Partial<ReplicaConfig>;
}

export interface ReceiverHooks {
  /** Called once the folder is locked. */
  readonly openCredentials: () => PeerCredentials;
  /** Called when a giver has been found, and the long part begins. */
  readonly onOffer: () => Promise<void>;
}

const FELL_BACK = "starting without a database transfer; the ordinary sync brings the documents";

/** Does nothing unless the peer is ephemeral, has configured peers and an empty folder. Never rejects. */
export async function receiveDatabases(options: ReceiverOptions, hooks: ReceiverHooks): Promise<void> {
  const { folder, log } = options;
  if (options.ephemeral === undefined || options.apart || options.peers.length === 0) return;
  try {
    if (!isEmpty(folder)) return;
    if (options.role === "follower") throw new Error("this peer is a follower");
    if (options.metered) throw new Error("this peer's links are metered");
    if (options.join !== undefined) throw new Error("this peer has yet to join with its invitation");
    createDataFolder(folder);
    using _lock = lockFolders([folder]);
    // Another process may have used the folder before this one got the lock.
    if (isEmpty(folder)) await transfer(options, hooks).finally(() => clearStaging(folder));
  } catch (error) {
    log({ level: "warn", message: FELL_BACK, fields: { reason: messageOf(error) } });
  }
}

/** A folder that has lost its database, or has half a restore, is left to the checks that report that. */
function isEmpty(folder: string): boolean {
  if (!fs.existsSync(folder)) return true;
  const isReplica = (name: string): boolean => name.startsWith(DATABASE_FILE) || isHalfRestored(name);
  return !fs.readdirSync(folder).some(isReplica) && !wasUsed(folder);
}

async function transfer(options: ReceiverOptions, hooks: ReceiverHooks): Promise<void> {
  const { folder, log } = options;
  const startedAt = performance.now();
  const { url, clusterId, incoming } = await findGiver(options, hooks.openCredentials(), {
    version: TRANSFER_VERSION,
    clusterId: options.cluster ?? options.defaultCluster,
    schema: SCHEMA_OLDEST,
    schemaMax: SCHEMA_NEWEST,
    keepsDeleted: (options.config.keepDeleted ?? 0) > 0,
    wantsProjection: options.query !== false,
  });
  let bytes: number;
  try {
    log({ level: "info", message: "receiving a copy of another peer's databases", fields: { url } });
    await hooks.onOffer();
    clearStaging(folder);
    createPrivateFolder(stagingFolder(folder));
    bytes = await receiveFiles(incoming, stagingFolder(folder));
  } finally {
    incoming.close();
  }
  const job: CheckCopy = { kind: "check-copy", folder, clusterId };
  await backupSlots.run(() => runInBackupThread(job));
  moveUp(folder);
  const fields = { url, bytes, ms: Math.round(performance.now() - startedAt) };
  log({ level: "info", message: "starting from a copy of another peer's databases", fields });
}

/** Resolves to their size. */
async function receiveFiles(incoming: Incoming, staging: string): Promise<number> {
  // A name can come only once, because its file must not exist.
  for (let total = 0; ;) {
    const frame = await incoming.next();
    if (frame.type === "end") return total;
    if (frame.type !== "file") throw new Error(`the other peer sent ${frame.type} in place of a file`);
    const freeBytes = readFreeBytes(staging);
    if (freeBytes < frame.bytes + FREE_BYTES_MIN)
      throw new Error(`${frame.name} has ${frame.bytes} bytes, and only ${freeBytes} are free`);
    await receiveFile(incoming, path.join(staging, frame.name), frame.bytes);
    total += frame.bytes;
  }
}

async function receiveFile(incoming: Incoming, name: string, bytes: number): Promise<void> {
  await using file = await openFile(name, "wx", 0o600);
  let unsynced = 0;
  for (let left = bytes; left > 0;) {
    const frame = await incoming.next();
    if (frame.type !== "bytes" || frame.bytes.length > left)
      throw new Error(`${path.basename(name)} does not have the announced size`);
    await file.writeFile(frame.bytes);
    left -= frame.bytes.length;
    unsynced += frame.bytes.length;
    if (unsynced < TRANSFER_SYNC_BYTES) continue;
    await file.datasync();
    unsynced = 0;
  }
}

function moveUp(folder: string): void {
  const staging = stagingFolder(folder);
  removeProjection(folder);
  clearMarks(folder);
  for (const name of hasProjection(staging) ? [DATABASE_FILE, PROJECTION_FILE] : [DATABASE_FILE]) {
    giveToOwner(path.join(staging, name));
    renameSync(path.join(staging, name), path.join(folder, name));
    syncFolder(folder);
  }
}
