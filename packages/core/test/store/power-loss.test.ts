/**
 * Simulates power failures under a real peer on a slow disk. A file's durable content is what it held when its last
 * successful sync began. A power failure leaves a mix of durable and current sectors, which must open as a sound
 * database with every edit that a client had received by then.
 */
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { expect, onTestFinished, test } from "vitest";
import { LONG, rounds } from "@yarrow/testing/rounds";
import { openSqliteStore } from "../../src/store/open-store.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectSynced } from "../stock-client.ts";
import { slowDisk } from "./slow-disk.ts";

const FILES = ["yarrow.db", "yarrow.db-wal"];
const SECTOR_BYTES = 512;
const EDIT_BYTES = 200_000;

/** Each decides whether a sector that changed since the last sync reached the disk. */
const FAILURES: Record<string, (file: string, offset: number) => boolean> = {
  "nothing unsynced": () => false,
  "only the log": (file) => file.endsWith("-wal"),
  "only the database": (file) => !file.endsWith("-wal"),
  "all but the start of the log": (file, offset) => !file.endsWith("-wal") || offset >= 64 * 1024,
  "every third sector": (_, offset) => (offset / SECTOR_BYTES) % 3 === 0,
};

function readAll(descriptor: number): Buffer {
  const bytes = Buffer.alloc(fs.fstatSync(descriptor).size);
  fs.readSync(descriptor, bytes, 0, bytes.length, 0);
  return bytes;
}

function mix(durable: Buffer, current: Buffer, survives: (offset: number) => boolean): Buffer {
  const bytes = Buffer.alloc(Math.max(durable.length, current.length));
  durable.copy(bytes);
  for (let at = 0; at < current.length; at += SECTOR_BYTES)
    if (survives(at)) current.copy(bytes, at, at, at + SECTOR_BYTES);
  return bytes;
}

/** The number of log rows in a folder, or what is wrong with it. */
function recover(folder: string): number | string {
  try {
    const database = new Database(join(folder, "yarrow.db"));
    const verdict = String(database.pragma("integrity_check", { simple: true }));
    database.close();
    if (verdict !== "ok") return verdict;
    const store = openSqliteStore({ folder, durability: "normal", now: () => 1 });
    const rows = store.readChanges(0, 10_000);
    store.close();
    return rows.every(({ segments }) => segments !== undefined) ? rows.length : "a log row is damaged";
  } catch (error) {
    return String(error);
  }
}

test("[SYN8] a power failure during any sync or checkpoint loses no edit that a client has seen", LONG, async () => {
  const disk = slowDisk();
  const [data, image] = [temporaryFolder(), temporaryFolder()];
  // Closing a descriptor of the database releases SQLite's locks, so these are closed after the peer.
  const descriptors: number[] = [];
  onTestFinished(() => descriptors.forEach((descriptor) => fs.closeSync(descriptor)));
  const peer = await startPeer({ data });
  const [writer, reader] = await Promise.all([connectSynced(peer.url!, "n"), connectSynced(peer.url!, "n")]);
  const edits = (client: typeof writer) => client.doc.getArray("edits");
  descriptors.push(...FILES.map((file) => fs.openSync(join(data, file), "r")));
  const durable = descriptors.map(readAll);

  const faults: string[] = [];
  const cutPower = (when: string): void => {
    const current = descriptors.map(readAll);
    for (const [failure, survives] of Object.entries(FAILURES)) {
      FILES.forEach((file, at) => {
        fs.writeFileSync(join(image, file), mix(durable[at]!, current[at]!, survives.bind(null, file)));
      });
      // Each edit is one log row, because the writer waits for the previous one.
      const [kept, seen] = [recover(image), edits(reader).length];
      if (typeof kept === "string" || kept < seen) faults.push(`${when}, ${failure}: ${kept}, ${seen} seen`);
    }
  };

  let checkpoints = 0;
  let sinceCheckpoint = 0;
  disk.onSync = (descriptor) => {
    const at = descriptors.findIndex((own) => fs.fstatSync(own).ino === fs.fstatSync(descriptor).ino);
    const content = readAll(descriptor);
    if (at === 0) checkpoints++;
    sinceCheckpoint = at === 0 ? 0 : sinceCheckpoint + 1;
    const when = `sync ${sinceCheckpoint} after checkpoint ${checkpoints}`;
    const isCut = sinceCheckpoint <= 3;
    return () => {
      // Just before the sync returns, so that clients have had time to receive whatever was sent too early.
      if (isCut) cutPower(when);
      durable[at] = content;
    };
  };
  const isCovered = (): boolean => checkpoints >= rounds(2) && sinceCheckpoint >= 4;
  while (!isCovered()) {
    edits(writer).push([new Uint8Array(randomBytes(EDIT_BYTES))]);
    await until(() => edits(reader).length === edits(writer).length);
    expect(edits(writer).length).toBeLessThan(200);
  }
  disk.onSync = undefined;
  expect(faults).toEqual([]);
});
