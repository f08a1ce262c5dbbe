import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import Database from "better-sqlite3";
import { ERASURE_STEP, toHex } from "@yarrow/protocol";
import { afterEach, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { createFingerprintKey } from "@yarrow/replica/src/document/lattice/fingerprint.ts";
import { clusterIdOf, documentKey } from "@yarrow/replica/src/document/names/keys.ts";
import { SetTree } from "@yarrow/replica/src/set-tree/set-tree.ts";
import { digestOf } from "@yarrow/replica/src/quarantine/record-check.ts";
import { COMPANION_PREFIX } from "../../src/companions/names.ts";
import { BucketTable } from "../../src/store/tables/bucket-table.ts";
import { textSeed } from "../../src/store/damage/checksum.ts";
import { openSqliteStore } from "../../src/store/open-store.ts";
import { describeClosedFile } from "../../src/store/startup/start-cache.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

const KEY = createFingerprintKey(clusterIdOf("test"));
/** With leaves of two documents, these are enough for a tree that has all its branches. */
const NAMES = Array.from({ length: 4_200 }, (_, i) => `r${i}`);
const VERSION = `${COMPANION_PREFIX}${documentKey("r1")}/0/state/1`;
const INSPECTION = { beforeOpening: () => {}, afterOpening: () => {} };

/** Without the cache, it opens the folder as offline commands do. */
function open(folder: string, hasCache = true) {
  const store = openSqliteStore({
    folder,
    durability: "normal",
    now: () => 1,
    ...(hasCache && { inspection: INSPECTION }),
  });
  const tree = new SetTree(store, KEY, 2, store.branchCache);
  const put = (names: string[], changes: object = { incarnation: 2 }, beforeCommit = () => {}): void => {
    tree.begin();
    store.transaction(() => {
      for (const name of names) {
        const before = store.readDocument(name) ?? store.createDocument(name, documentKey(name));
        const row = { ...before, fence: new Uint8Array(), ...changes };
        store.writeDocument(row);
        tree.replace(row.key, digestOf(KEY, row));
      }
      beforeCommit();
    });
  };
  const derived = () => ({
    root: toHex(tree.root()),
    documents: tree.documents,
    alive: store.counts().alive,
    erased: store.listErased(),
    large: [...store.large.list(() => ({ bytes: 100, fenceBytes: 100, pendingBytes: 100 }))].flat(),
    groups: [...store.large.listGroups(COMPANION_PREFIX, "/state/", () => ({ count: 0, bytes: 0 }))].flat(),
  });
  return { store, tree, put, derived };
}

/** Starts, works and stops. Returns all that the cache can affect. */
function run(folder: string, hasCache = true, work?: (opened: ReturnType<typeof open>) => void) {
  const opened = open(folder, hasCache);
  try {
    work?.(opened);
    return opened.derived();
  } finally {
    opened.store.close();
  }
}

function changeEverything({ put }: ReturnType<typeof open>): void {
  put(NAMES.slice(0, 300).map((name) => `new ${name}`));
  put(["r1", "r4150"], { incarnation: 3, tailBytes: 500 });
  put(["r2"], { incarnation: ERASURE_STEP });
  put([VERSION], { incarnation: 1 });
}

let template = "";
beforeAll(() => {
  template = fs.mkdtempSync(path.join(os.tmpdir(), "yarrow-store-"));
  run(template, true, ({ put }) => put(NAMES));
  return () => fs.rmSync(template, { recursive: true });
});
afterEach(() => void vi.restoreAllMocks());

const cacheOf = (folder: string): string => path.join(folder, "start-cache");

function sealedFolder(): string {
  const folder = temporaryFolder();
  fs.cpSync(template, folder, { recursive: true });
  run(folder);
  return folder;
}

/** Changes the database and keeps the seal whole, as a failing disk does. */
function changeUnnoticed(folder: string, sql: string): void {
  const file = path.join(folder, "yarrow.db");
  new Database(file).exec(sql).close();
  const content = JSON.parse(fs.readFileSync(cacheOf(folder), "utf8").split("\n")[1]!);
  const json = JSON.stringify({ ...content, seal: { ...content.seal, file: describeClosedFile(file) } });
  fs.writeFileSync(cacheOf(folder), `${textSeed(`1${json}`)}\n${json}`);
}

function watchLeaves() {
  const spies = (["list", "listUnder", "sumChecksums"] as const).map(
    (name) => [name, vi.spyOn(BucketTable.prototype, name)] as const,
  );
  return () => Object.fromEntries(spies.map(([name, spy]) => [name, spy.mock.calls.length]));
}

test("[STO110] a start after a clean stop reads no leaf, and knows what a scan finds", () => {
  const folder = sealedFolder();
  run(folder, true, changeEverything);
  const reads = watchLeaves();
  const cached = run(folder);
  expect(reads()).toEqual({ list: 0, listUnder: 0, sumChecksums: 0 });
  expect(cached).toMatchObject({ alive: 2, erased: ["r2"], large: ["r1", "r4150"], groups: [VERSION] });
  run(folder, true, ({ tree }) => tree.confirm());
  expect(reads()).toEqual({ list: 0, listUnder: 0, sumChecksums: 4_096 });
  expect(cached).toEqual(run(folder, false));
});

const MISHAPS = {
  "another release has written": (folder) => run(folder, false, changeEverything),
  "the cache is missing": (folder) => fs.rmSync(cacheOf(folder)),
  "the cache is damaged": (folder) =>
    fs.writeFileSync(cacheOf(folder), fs.readFileSync(cacheOf(folder), "utf8").replace("[", "[7,")),
  "the database is older than the cache": (folder) => {
    run(folder, true, changeEverything);
    fs.copyFileSync(path.join(template, "yarrow.db"), path.join(folder, "yarrow.db"));
  },
  "a small database has replaced the large one": (folder) => {
    fs.rmSync(path.join(folder, "yarrow.db"));
    run(folder, false, changeEverything);
  },
};

test.each(Object.entries(MISHAPS))("[STO111] a start is right when %s", (_, mishap) => {
  const folder = sealedFolder();
  mishap(folder);
  const [first, second, scanned] = [run(folder), run(folder), run(folder, false)];
  expect({ first, second }).toEqual({ first: scanned, second: scanned });
});

test("[STO111] a start after a crash reads only the branches that have changed", () => {
  const [folder, crashed] = [sealedFolder(), temporaryFolder()];
  const expected = run(folder, true, ({ put }) => {
    put(["new"]);
    fs.cpSync(folder, crashed, { recursive: true });
  });
  const reads = watchLeaves();
  expect(run(crashed)).toEqual(expected);
  expect(reads()).toMatchObject({ list: 0, listUnder: 1 });
});

test("[STO111] a transaction that reads branches and then fails leaves no trace", () => {
  const folder = sealedFolder();
  const fail = () => {
    throw new Error("no");
  };
  const cached = run(folder, true, (opened) => {
    expect(() => opened.put(["r1", "r3", "new r1"], { incarnation: ERASURE_STEP }, fail)).toThrow("no");
    opened.tree.rollback();
    changeEverything(opened);
  });
  expect(cached).toEqual(run(folder, false));
});

test("[STO111] a damaged leaf is rebuilt when its branch is first used", () => {
  const folder = sealedFolder();
  changeUnnoticed(folder, "UPDATE bucket SET items = zeroblob(24) WHERE path GLOB '00[0-7]*'");
  const names = NAMES.filter((name) => documentKey(name) < "008");
  const cached = run(folder, true, ({ store, tree, put }) => {
    for (const name of names) expect(tree.itemOf(documentKey(name))).toBeDefined();
    put(names.slice(0, 2), { incarnation: 4 });
    tree.mendLeaves();
    expect(store.listBuckets(undefined, 9_999).filter(({ items }) => items === undefined)).toEqual([]);
  });
  expect(cached).toEqual(run(folder, false));
});

test.each(["dials", "is dialled"])("[STO112] a peer that %s fetches a lost write before it is equal", async (how) => {
  const [data, other] = [sealedFolder(), sealedFolder()];
  for (const folder of [data, other]) run(folder, true, ({ put }) => put(["r1"], { incarnation: 4 }));
  const revert = (table: string) => `DELETE FROM ${table}; INSERT INTO ${table} SELECT * FROM old.${table};`;
  changeUnnoticed(data, `ATTACH '${template}/yarrow.db' AS old; ${revert("document")} ${revert("bucket")}`);
  run(other, true, ({ store }) => void store.renewIdentity());
  const first = await startPeer({ cluster: "test", data: how === "dials" ? other : data });
  const second = await startPeer({ cluster: "test", data: how === "dials" ? data : other, peers: [first.url!] });
  const shop = how === "dials" ? second : first;
  await until(() => shop.status().links.some(({ equal }) => equal));
  await shop.close();
  const { store } = open(data, false);
  onTestFinished(() => store.close());
  expect(store.readDocument("r1")?.incarnation).toBe(4);
});
