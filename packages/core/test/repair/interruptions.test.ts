/** A repair whose process is killed, or whose disk is full. */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { afterEach, expect, test, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { repairFolder } from "../../src/repair/repair-folder.ts";
import { FREE_BYTES_MIN } from "../../src/store/startup/boot-check.ts";
import { recordNeighbour, requestRepair } from "../../src/store/damage/damage-mark.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { copyFolder, fileOf, overwrite, pagesOf, textOf } from "./sites.ts";

const MIB = 1024 * 1024;

afterEach(() => void vi.restoreAllMocks());

/** A crashed peer's folder, with one document in the damaged file and one only in the write-ahead log. */
async function damagedFolder(): Promise<string> {
  const data = temporaryFolder();
  const first = await startPeer({ data });
  await first.write("in-file", "old", { format: "text" });
  await first.close();
  const pages = pagesOf(data, "pending");
  const second = await startPeer({ data });
  await second.write("in-log", "new", { format: "text" });
  const folder = copyFolder(data);
  await second.close();
  overwrite(folder, pages);
  recordNeighbour(folder);
  requestRepair(folder, "a page is zeroed");
  return folder;
}

const repair = (folder: string) => repairFolder({ kind: "repair", folder, keep: false });
const repairFiles = (folder: string) => fs.readdirSync(folder).filter((name) => /^yarrow\.db\.|\.next$/.test(name));
const contentOf = (folder: string) => ["", "-wal"].map((suffix) => fs.readFileSync(fileOf(folder) + suffix, "hex"));

async function expectRepairedOnce(data: string): Promise<void> {
  const peer = await startPeer({ data });
  expect([await textOf(peer, "in-file"), await textOf(peer, "in-log")]).toEqual(["old", "new"]);
  expect(peer.status().repairs).toBe(1);
  await peer.close();
  expect(repairFiles(data)).toEqual([]);
}

test("[STO93] a kill before any step of the swap loses nothing, and the repair counts once", LONG, async () => {
  const folder = await damagedFolder();
  const killed = new Map<string, string>();
  for (const method of ["renameSync", "rmSync"] as const) {
    const original = fs[method];
    vi.spyOn(fs, method).mockImplementation((...values) => {
      const files = fs.readdirSync(folder).join();
      if (!killed.has(files)) killed.set(files, copyFolder(folder));
      original(...values);
    });
  }
  repair(folder);
  vi.restoreAllMocks();
  const committed = [...killed.keys()].filter((files) => files.includes(".repaired"));
  expect(committed.map((files) => files.includes("-wal"))).toEqual(expect.arrayContaining([true, false]));
  for (const copy of killed.values()) await expectRepairedOnce(copy);
});

test("[STO93] a disk that fills during a repair leaves the file unchanged for the next attempt", async () => {
  const folder = await damagedFolder();
  const before = contentOf(folder);
  const { exec } = Database.prototype;
  vi.spyOn(Database.prototype, "exec").mockImplementation(function (sql) {
    if (sql.includes("CREATE TABLE old.held")) this.pragma("old.max_page_count = 1");
    return exec.call(this, sql);
  });
  expect(() => repair(folder)).toThrow(expect.objectContaining({ code: "YARROW_DISK_SPACE_LOW" }));
  vi.restoreAllMocks();
  expect(contentOf(folder)).toEqual(before);
  expect(repairFiles(folder)).toEqual([]);
  await expectRepairedOnce(folder);
});

test("[STO93] unfinished uploads make space for a repair, oldest first, and only if that is enough", async () => {
  const folder = await damagedFolder();
  const uploads = path.join(folder, "resumable-uploads");
  fs.mkdirSync(uploads);
  const parts = ["c", "a", "b"].map((key) => path.join(uploads, `${key}.part`));
  for (const [seconds, part] of parts.entries()) {
    fs.writeFileSync(part, Buffer.alloc(MIB));
    fs.utimesSync(part, seconds, seconds);
  }
  const sizes = (): number[] => parts.map((part) => fs.statSync(part).size);
  const limitDisk = (bytes: number) =>
    vi
      .spyOn(fs, "statfsSync")
      .mockImplementation(() => ({ bsize: 1, bavail: sizes().reduce((free, size) => free - size, bytes) }));

  limitDisk(FREE_BYTES_MIN);
  expect(() => repair(folder)).toThrow(/needs \d+ free bytes/);
  expect(sizes()).toEqual([MIB, MIB, MIB]);
  limitDisk(FREE_BYTES_MIN + 2 * MIB);
  expect(repair(folder).repaired).toBe(true);
  expect(sizes()).toEqual([0, 0, MIB]);
});
