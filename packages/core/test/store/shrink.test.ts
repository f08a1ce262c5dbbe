/** Returning free pages to the file system: the replica, the query index, backups, and files that need a rewrite. */
import { spawn } from "node:child_process";
import fs from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import Database from "better-sqlite3";
import { StoreFullError } from "@yarrow/replica";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { LONG, rounds } from "@yarrow/testing/rounds";
import { verifyBackup } from "../../src/backup/verify-backup.ts";
import { Connection } from "../../src/store/connections/connection.ts";
import { convertAtStartup } from "../../src/store/disk-space/conversion.ts";
import { openSqliteStore } from "../../src/store/open-store.ts";
import { OPENING_BYTES, SPARE_ROOM_BYTES } from "../../src/store/disk-space/reserved-space.ts";
import { SqliteStore } from "../../src/store/sqlite-store.ts";
import { backUp, databaseOf, quiet } from "../backup/backup-folder.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { inspect, makeOldFormat, openEmptied, sizeOf } from "./emptied-folder.ts";

const TEXT = { format: "text", root: "text" } as const;
const SHRUNK = { integrity: "ok", freePages: 0, mode: 2 };

afterEach(() => vi.restoreAllMocks());

function open(folder: string): SqliteStore {
  const store = openSqliteStore({ folder, durability: "normal", now: () => 1 });
  onTestFinished(() => store.close());
  return store;
}

function emptied(documents?: number): { folder: string; file: string; snapshots: unknown[] } {
  const folder = temporaryFolder();
  openEmptied(folder, documents).close();
  return { folder, file: databaseOf(folder), snapshots: inspect(databaseOf(folder)).snapshots };
}

describe("[STO80] compact", () => {
  it.each(["new", "old"])("shrinks the replica and the query index of a running peer: %s files", LONG, async (age) => {
    const data = temporaryFolder();
    const files = ["yarrow.db", "query.db"].map((name) => join(data, name));
    const first = await startPeer({ data, query: true });
    const names = Array.from({ length: 8 }, (_, index) => `n${index}`);
    const words = (name: string): string => Array.from({ length: 3_000 }, (_, at) => `${name}w${at}`).join(" ");
    for (const name of names) await first.write(name, words(name), TEXT);
    await expect.poll(async () => (await first.query("SELECT count(*) FROM documents")).rows).toEqual([[8]]);
    await first.close();
    if (age === "old") for (const file of files) makeOldFormat(file);
    const before = files.map((file) => fs.statSync(file).size);

    const peer = await startPeer({ data, limits: { historyMs: 0, sweepIntervalMs: 10 } });
    for (const name of names.slice(1)) await peer.delete(name);
    await expect.poll(() => inspect(files[0]!).freePages).toBeGreaterThan(36);
    const [report] = await Promise.all([peer.compact(), peer.compact(), peer.write("late", "typed meanwhile", TEXT)]);

    expect(report.warnings).toEqual([]);
    expect(report.fileBytesAfter).toBeLessThan(report.fileBytesBefore);
    for (const [at, file] of files.entries()) {
      expect(fs.statSync(file).size).toBeLessThan(before[at]! * 0.6);
      expect(inspect(file)).toMatchObject({ integrity: "ok", mode: 2 });
    }
    expect((await peer.read("n0", TEXT)).content).toBe(words("n0"));
    expect((await peer.read("late", TEXT)).content).toBe("typed meanwhile");
    expect((await peer.search("n0w77")).results).toMatchObject([{ name: "n0" }]);
  });

  it.each([
    { disk: "compacts again once shrinking has made room", makesRoom: true, documents: 1, warnings: [] },
    { disk: "warns if documents stay uncompacted", makesRoom: false, documents: 0, warnings: [/too full/] },
  ])("$disk", async ({ makesRoom, documents, warnings }) => {
    const peer = await startPeer();
    await peer.write("note", "text", TEXT);
    const shrink = vi.spyOn(SqliteStore.prototype, "shrink");
    const write = Object.getOwnPropertyDescriptor(SqliteStore.prototype, "writeSnapshot").value;
    vi.spyOn(SqliteStore.prototype, "writeSnapshot").mockImplementation(function (snapshot) {
      if (!makesRoom || shrink.mock.calls.length === 0) throw new StoreFullError("no disk space left");
      write.call(this, snapshot);
    });
    expect(await peer.compact()).toMatchObject({
      documents,
      warnings: warnings.map((one) => expect.stringMatching(one)),
    });
  });

  it("leaves a reader's snapshot intact, limits the log, and finishes after the reader", async () => {
    const { folder, file, snapshots } = emptied();
    const [store, size] = [open(folder), sizeOf(folder)];
    const reader = new Database(file, { readonly: true });
    reader.exec("BEGIN; PRAGMA user_version");
    expect(await store.shrink(0)).toBe("reader");
    expect(sizeOf(folder)).toBe(size);
    expect(reader.pragma("integrity_check", { simple: true })).toBe("ok");
    const shrunk = store.shrink();
    reader.close();
    expect(await shrunk).toBeUndefined();
    expect(sizeOf(folder)).toBeLessThan(size / 4);
    expect(inspect(file)).toEqual({ ...SHRUNK, snapshots });
  });

  it("moves nothing while a backup keeps the log long", async () => {
    const { folder, file } = emptied();
    const store = open(folder);
    store.holdCheckpoints(true);
    store.transaction(() => store.writeCheckpoint(1, { sequence: 1, lattice: new Uint8Array(20_000_000) }));
    store.transaction(() => store.deleteCheckpoint(1));
    const { freePages } = inspect(file);
    expect(await store.shrink(0)).toBe("reader");
    expect(inspect(file).freePages).toBe(freePages);
  });

  it("rejects when the store closes", async () => {
    const store = open(emptied().folder);
    const shrunk = store.shrink();
    store.close();
    await expect(shrunk).rejects.toMatchObject({ code: "YARROW_PEER_CLOSED" });
  });
});

describe("[STO81] shrinking", () => {
  it("loses nothing in a kill -9, and continues afterwards", async () => {
    const { folder, file, snapshots } = emptied(100 + 60 * rounds(10));
    const acknowledged: number[] = [];
    for (let round = 0; round < rounds(10); round++) {
      const child = spawn(process.execPath, [join(import.meta.dirname, "shrinking-child.ts"), folder], {
        stdio: ["ignore", "pipe", "inherit"],
        env: { ...process.env, NODE_OPTIONS: "--conditions=yarrow-src" },
      });
      const last = acknowledged.length + 2;
      for await (const line of createInterface(child.stdout))
        if (acknowledged.push(Number(line)) === last) child.kill("SIGKILL");
      expect(inspect(file)).toMatchObject({ integrity: "ok", snapshots });
    }
    const store = open(folder);
    expect(await store.shrink()).toBeUndefined();
    expect(inspect(file)).toEqual({ ...SHRUNK, snapshots });
    expect(acknowledged.length).toBeGreaterThanOrEqual(2 * rounds(10));
    expect(acknowledged.filter((sequence) => store.readLogRow(sequence)?.segments === undefined)).toEqual([]);
  });

  it.each([
    { disk: "begins in the reserved space of a full disk", neededBytes: 50_000, obstacle: undefined },
    { disk: "reports a disk on which nothing fits", neededBytes: SPARE_ROOM_BYTES, obstacle: "full disk" },
  ])("$disk", async ({ neededBytes, obstacle }) => {
    const { folder, file, snapshots } = emptied();
    const store = open(folder);
    const reserve = (): number => fs.statSync(join(folder, "spare-room")).size;
    const diskBytes = sizeOf(folder) + reserve();
    const execute = Object.getOwnPropertyDescriptor(Connection.prototype, "execute")!.value as Connection["execute"];
    vi.spyOn(Connection.prototype, "execute").mockImplementation(function (this: Connection, sql) {
      expect(reserve()).toBeGreaterThanOrEqual(OPENING_BYTES);
      execute.call(this, sql);
      if (diskBytes - sizeOf(folder) - reserve() < neededBytes) throw new StoreFullError("no disk space left");
    });
    expect(await store.shrink()).toBe(obstacle);
    expect(inspect(file)).toMatchObject({ ...(obstacle === undefined ? SHRUNK : { integrity: "ok" }), snapshots });
    expect(reserve()).toBe(SPARE_ROOM_BYTES);
  });
});

describe("[STO82] a database without incremental vacuum", () => {
  it("opens unconverted on a nearly full disk, says so, and is converted by a later start", async () => {
    const { folder, file, snapshots } = emptied();
    makeOldFormat(file);
    vi.spyOn(fs, "statfsSync").mockReturnValue({ bavail: 256, bsize: 4_096 } as fs.StatsFs);
    const store = open(folder);
    expect(await store.shrink()).toBe("old format");
    store.close();
    expect(inspect(file)).toMatchObject({ mode: 0, snapshots });
    vi.restoreAllMocks();
    open(folder);
    expect(inspect(file)).toEqual({ ...SHRUNK, snapshots });
  });

  it("is converted only on request if it is large", async () => {
    const { folder, file } = emptied();
    makeOldFormat(file);
    const start = (): unknown => {
      const database = new Database(file);
      convertAtStartup(database, 0);
      database.close();
      return inspect(file).mode;
    };
    expect(start()).toBe(0);
    vi.spyOn(fs, "statfsSync").mockReturnValue({ bavail: 256, bsize: 4_096 } as fs.StatsFs);
    const store = open(folder);
    await store.shrink();
    store.close();
    vi.restoreAllMocks();
    expect(start()).toBe(2);
  });
});

it.each(["new", "old"])("[BAK80] a backup has no free pages: %s database", async (age) => {
  const { folder, file, snapshots } = emptied();
  if (age === "old") makeOldFormat(file);
  const target = temporaryFolder();
  const backup = join(target, "backup");
  await backUp(folder, backup);
  expect(inspect(backup)).toEqual({ ...SHRUNK, snapshots });
  expect(fs.statSync(backup).size).toBeLessThan(sizeOf(folder) - 900_000);
  expect(verifyBackup({ kind: "verify", file: backup }, quiet()).rows.damaged).toBe(0);
  expect(fs.readdirSync(target)).toEqual(["backup"]);
});
