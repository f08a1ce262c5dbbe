/** What this process does with the files of an open store, and whether other programs still see that it is in use. */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { afterEach, beforeEach, describe, expect, it, test } from "vitest";
import { verifyBackup as verifyInThread } from "../../src/backup/offline.ts";
import { restoreBackup } from "../../src/backup/restore-backup.ts";
import { verifyBackup } from "../../src/backup/verify-backup.ts";
import { createPeer } from "../../src/peer/create-peer.ts";
import { countDocuments, exportDocuments } from "../../src/backup/export-documents.ts";
import { openSqliteStore } from "../../src/store/open-store.ts";
import type { SqliteStore } from "../../src/store/sqlite-store.ts";
import { append, backUp, CLUSTER, quiet } from "../backup/backup-folder.ts";
import { makeTemporaryFolder } from "./temporary-folder.ts";

const open = (folder: string): SqliteStore => openSqliteStore({ folder, durability: "full", now: () => 1_000 });

/** Another program looks into the database and leaves. Whoever leaves last removes the write-ahead log. */
function lookFromOutside(file: string): void {
  runOutside(`const d = open(); d.prepare("SELECT count(*) FROM document").get(); d.close()`, file);
}

/** Whether another program finds a database locked. */
function isLocked(file: string): boolean {
  const attempt = `try { open().exec("BEGIN EXCLUSIVE"); console.log("free") } catch (error) { console.log(error.code) }`;
  return runOutside(attempt, file) === "SQLITE_BUSY";
}

function runOutside(program: string, file: string): string {
  const words = [`const open = () => require("better-sqlite3")(process.argv[1], { timeout: 0 }); ${program}`, file];
  const cwd = path.join(import.meta.dirname, "../..");
  return execFileSync(process.execPath, ["--conditions=yarrow-src", "-e", ...words], { cwd })
    .toString()
    .trim();
}

describe("a file that an open store uses is refused as a backup, and its locks stay", () => {
  let folder: string;
  let store: SqliteStore;
  beforeEach(() => {
    folder = makeTemporaryFolder();
    store = open(folder);
    store.transaction(() => {
      store.writeClusterId(CLUSTER);
      append(store, "a", 10);
    });
  });
  afterEach(() => store.close());

  const expectInUse = (): void => {
    lookFromOutside(path.join(folder, "yarrow.db"));
    expect(fs.existsSync(path.join(folder, "yarrow.db-wal"))).toBe(true);
    expect(isLocked(path.join(folder, "lock.db"))).toBe(true);
  };

  it("by whatever name it is called", () => {
    for (const name of ["yarrow.db", "yarrow.db-wal", "yarrow.db-shm", "lock.db"]) {
      const file = path.join(folder, name);
      const [symbolic, hard] = [path.join(makeTemporaryFolder(), "link"), path.join(makeTemporaryFolder(), "hard")];
      fs.symlinkSync(file, symbolic);
      fs.linkSync(file, hard);
      for (const place of [file, symbolic, hard]) {
        const refused = expect.objectContaining({
          code: "YARROW_BACKUP_DAMAGED",
          message: expect.stringContaining(place),
        });
        expect(() => verifyBackup({ kind: "verify", file: place }, quiet())).toThrow(refused);
        const target = { folder: path.join(makeTemporaryFolder(), "new"), acceptDamage: false };
        expect(() => restoreBackup({ kind: "restore", file: place, ...target }, quiet())).toThrow(refused);
        if (name !== "yarrow.db") expect(() => [...exportDocuments(place)]).toThrow(refused);
      }
    }
    expectInUse();
  });

  it("and in whatever thread", async () => {
    const file = path.join(folder, "yarrow.db");
    await expect(verifyInThread(file)).rejects.toThrow("this process is using it");
    expectInUse();
  });

  it("but the documents of the database can be exported", () => {
    expect(countDocuments(path.join(folder, "yarrow.db"))).toBe(1);
    expectInUse();
  });

  it("and a backup never overwrites it", async () => {
    const file = path.join(makeTemporaryFolder(), "elsewhere.db");
    fs.linkSync(path.join(folder, "yarrow.db"), file);
    await expect(backUp(folder, file, undefined, true)).rejects.toThrow("this process is using it");
  });
});

test("a backup can have concurrent readers", async () => {
  const folder = makeTemporaryFolder();
  const file = path.join(makeTemporaryFolder(), "a.backup");
  open(folder).close();
  await backUp(folder, file);
  const reader = new Database(file, { readonly: true });
  expect(reader.prepare("SELECT count(*) FROM document").pluck().get()).toBe(0);
  expect(verifyBackup({ kind: "verify", file }, quiet()).documents.alive).toBe(0);
  reader.close();
});

describe("[STO33] a database that the folder only links to", () => {
  const linked = (): { readonly folder: string; readonly real: string } => {
    const [folder, elsewhere] = [makeTemporaryFolder(), makeTemporaryFolder()];
    const real = path.join(elsewhere, "site.db");
    fs.writeFileSync(real, "");
    fs.symlinkSync(real, path.join(folder, "yarrow.db"));
    return { folder, real };
  };

  it("keeps its log beside it, is backed up, and opens again", async () => {
    const { folder, real } = linked();
    const store = open(folder);
    store.transaction(() => append(store, "a", 10));
    expect(fs.readdirSync(folder).toSorted()).toEqual(["lock.db", "yarrow.db"]);
    expect(fs.existsSync(`${real}-wal`)).toBe(true);
    expect(store.counts().bytes).toBeGreaterThan(fs.statSync(real).size);
    const backup = path.join(makeTemporaryFolder(), "a.backup");
    expect((await backUp(folder, backup)).documents.alive).toBe(1);
    store.close();
    const again = open(folder);
    expect(again.counts().alive).toBe(1);
    again.close();
  });

  it("is used by one peer at a time, whatever folder it is reached through", () => {
    const { folder, real } = linked();
    const other = makeTemporaryFolder();
    fs.symlinkSync(real, path.join(other, "yarrow.db"));
    const store = open(folder);
    expect(() => open(other)).toThrow(expect.objectContaining({ code: "YARROW_STORE_LOCKED" }));
    store.close();
    open(other).close();
  });

  it("and is not there is refused, for the disk may not be mounted", () => {
    const { folder, real } = linked();
    fs.rmSync(real);
    const error = { code: "YARROW_STORE_FAILED", message: expect.stringContaining(real) };
    expect(() => open(folder)).toThrow(expect.objectContaining(error));
    expect(fs.existsSync(real)).toBe(false);
  });

  it("by a hard link works, and a peer says at its start that it has two names", async () => {
    const folder = makeTemporaryFolder();
    open(folder).close();
    const lines: string[] = [];
    const start = async (): Promise<void> => {
      const peer = await createPeer({ data: folder, log: ({ message }) => lines.push(message) });
      await peer.close();
    };
    await start();
    expect(lines.join()).not.toContain("another hard link");
    fs.linkSync(path.join(folder, "yarrow.db"), path.join(makeTemporaryFolder(), "yarrow.db"));
    await start();
    expect(lines.join()).toContain("another hard link");
  });

  it("in a folder that is a link itself works as well", () => {
    const folder = makeTemporaryFolder();
    const link = path.join(makeTemporaryFolder(), "data");
    fs.symlinkSync(folder, link);
    const store = open(link);
    expect(() => open(folder)).toThrow(expect.objectContaining({ code: "YARROW_STORE_LOCKED" }));
    store.close();
  });
});

test("a damaged lock file is emptied in place, but not while another process holds it", () => {
  const folder = makeTemporaryFolder();
  const file = path.join(folder, "lock.db");
  fs.writeFileSync(file, "noise".repeat(1_000));
  const { ino } = fs.statSync(file);
  const store = open(folder);
  expect(fs.statSync(file)).toMatchObject({ ino, size: 0 });
  const second = `fs.writeFileSync(process.argv[1], "noise".repeat(1000));
    try { require("./src/store/startup/lock.ts").lockFolders([path.dirname(process.argv[1])]) } catch ({ code }) { console.log(code) }`;
  expect(runOutside(second, file)).toBe("YARROW_STORE_LOCKED");
  expect(fs.statSync(file)).toMatchObject({ ino, size: 5_000 });
  store.close();
});
