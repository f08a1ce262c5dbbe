import fs from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { append } from "@yarrow/replica/test/store-samples.ts";
import { openSqliteStore } from "../../src/store/open-store.ts";
import { makeTemporaryFolder } from "./temporary-folder.ts";

const COMMITS = 100;

function open(folder = makeTemporaryFolder()) {
  const store = openSqliteStore({ folder, durability: "full", now: () => 1 });
  onTestFinished(() => store.close());
  const log = join(folder, "yarrow.db-wal");
  /** Returns the number of commits that changed the log's size. */
  const commit = (commits, text = "x") => {
    const sizes = new Set([fs.statSync(log).size]);
    for (let done = 0; done < commits; done++) {
      store.transaction(() => append(store, "a", 1, 1, text));
      sizes.add(fs.statSync(log).size);
    }
    return sizes.size - 1;
  };
  return { store, folder, log, commit };
}

/** The intact log rows that a copy of the folder has, as after a crash. */
function rowsAfterCrash(folder) {
  const copy = makeTemporaryFolder();
  for (const file of ["yarrow.db", "yarrow.db-wal"]) fs.copyFileSync(join(folder, file), join(copy, file));
  const { store } = open(copy);
  const rows = store.readChanges(0, 1_000).filter(({ segments }) => segments !== undefined);
  store.close();
  return rows.length;
}

test("few small commits change the log's size, also after it was truncated", () => {
  const { store, commit } = open();
  store.checkpoint("truncate");
  expect(commit(COMMITS)).toBeLessThan(COMMITS / 4);
  store.checkpoint("truncate");
  expect(commit(COMMITS)).toBeLessThan(COMMITS / 4);
});

test("a log that ends in zeros recovers every commit", () => {
  const { folder, log, commit } = open();
  let zeroTails = 0;
  for (let commits = 7; commits < 60; commits += 7) {
    commit(7);
    const tail = fs.readFileSync(log).subarray(-16 * 1024);
    if (tail.every((byte) => byte === 0)) zeroTails++;
    expect(rowsAfterCrash(folder)).toBe(commits);
  }
  expect(zeroTails).toBeGreaterThan(0);
});

test("a short log and large commits get no zeros", () => {
  const { store, log, commit } = open();
  store.checkpoint("truncate");
  commit(2);
  expect(fs.statSync(log).size).toBeLessThan(64 * 1024);
  const write = vi.spyOn(fs, "writeSync");
  commit(5, "x".repeat(100_000));
  expect(write).not.toHaveBeenCalled();
});

test("commits succeed when there is no space for the zeros", () => {
  const { folder, commit } = open();
  const write = vi.spyOn(fs, "writeSync").mockImplementation(() => {
    throw Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
  });
  commit(20);
  expect(write).toHaveBeenCalled();
  write.mockRestore();
  expect(rowsAfterCrash(folder)).toBe(20);
});
