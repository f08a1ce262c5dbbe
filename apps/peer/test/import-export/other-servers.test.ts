/** Moving in from other servers, with stores that their own packages made: see `about` in `other-servers.json`. */
import { randomBytes } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  watch,
  writeFileSync,
} from "node:fs";
import type { FSWatcher } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { createPeer } from "@yarrow/core";
import Database from "better-sqlite3";
import { ClassicLevel } from "classic-level";
import { afterAll, expect, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { KINDS, findStore } from "../../src/transfer/from/formats.ts";
import { readStore } from "../../src/transfer/from/read-store.ts";
import { copyInto, createScratch } from "../../src/transfer/from/scratch.ts";
import { run, Workbench } from "../helpers/command.ts";
import fixtures from "./other-servers.json" with { type: "json" };
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());
const place = (name: string): string => join(bench.folder, name);

for (const [file, packed] of Object.entries(fixtures.files)) {
  mkdirSync(dirname(place(file)), { recursive: true });
  writeFileSync(place(file), gunzipSync(Buffer.from(packed, "base64")));
}

interface Read {
  readonly documents: Record<string, unknown>;
  readonly leftOut: string[];
  readonly said: string[];
}

/** What is read, as the packages that made the stores show it. */
async function read(from: string, kind?: string): Promise<Read> {
  const result: Read = { documents: {}, leftOut: [], said: [] };
  const store = await findStore(place(from), kind);
  if (store === undefined) throw new Error(`${from} is no store`);
  const leaveOut = (name: string): void => void result.leftOut.push(name);
  const note = (text: string): void => void result.said.push(text);
  for await (const { name, update } of readStore(store, { leaveOut, lacks: note, say: note })) {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, update);
    result.documents[name] = { t: doc.getText("t").toJSON(), m: doc.getMap("m").toJSON() };
  }
  return result;
}

/** All files below, with their bytes and times. */
function lookAt(from: string): string {
  const path = place(from);
  const files = statSync(path).isDirectory() ? readdirSync(path, { recursive: true, encoding: "utf8" }) : [""];
  const found = files.map((file) => join(path, file)).filter((file) => statSync(file).isFile());
  return JSON.stringify(found.map((file) => [file, statSync(file).mtimeMs, readFileSync(file, "base64")]));
}

const { hocuspocus, jupyter, "y-leveldb": leveldb, "y-sweet": sweet } = fixtures.served;

test.each([
  ["hocuspocus.sqlite", "hocuspocus-sqlite", hocuspocus, "broken"],
  ["hocuspocus-documents", "hocuspocus-s3", hocuspocus, "broken"],
  ["y-sweet", "y-sweet", sweet, "broken"],
  ["jupyter_ystore.db", "jupyter", jupyter, ".file:broken.y"],
  ["jupyter", "jupyter", jupyter, ".file:broken.y"],
])(
  "[CLI60, CLI61] %s holds what its server served, and one damaged document costs itself",
  async (from, kind, served, broken) => {
    const before = lookAt(from);
    expect((await findStore(place(from)))?.format.kind).toBe(kind);
    expect(await read(from)).toEqual({ documents: served, leftOut: [broken], said: [] });
    expect(lookAt(from)).toBe(before);
  },
);

test("[CLI60] y-websocket names are decoded as in URLs, so that clients find their documents at the same address", async () => {
  const before = lookAt("y-leveldb");
  const { documents, leftOut, said } = await read("y-leveldb");
  expect(lookAt("y-leveldb")).toBe(before);
  expect(Object.keys(documents).toSorted()).toEqual([...Object.keys(hocuspocus), "plain 100%"].toSorted());
  expect(Object.values(documents)).toEqual(expect.arrayContaining(Object.values(leveldb)));
  expect(leftOut).toEqual(["broken"]);
  expect(said).toEqual([expect.stringMatching(/^reading a copy of \S+y-leveldb in /)]);
});

test("[CLI61] a store is read while its server writes, including data that is only in its log", async () => {
  const server = new Database(place("live.sqlite"));
  server.pragma("journal_mode = WAL");
  server.exec(`CREATE TABLE "documents" ("name" varchar(255) NOT NULL, "data" blob NOT NULL, UNIQUE(name))`);
  const empty = Y.encodeStateAsUpdate(new Y.Doc());
  const write = (name: string): unknown => server.prepare("INSERT INTO documents VALUES (?, ?)").run(name, empty);
  write("a");
  write("b");
  const files = ["live.sqlite", "live.sqlite-wal"].map(lookAt);
  const store = await findStore(place("live.sqlite"));
  if (store === undefined) throw new Error("is no store");
  const names: string[] = [];
  const said: string[] = [];
  for await (const { name } of readStore(store, { leaveOut: () => {}, say: (text) => said.push(text) })) {
    if (names.length === 0) expect(["live.sqlite", "live.sqlite-wal"].map(lookAt)).toEqual(files);
    // Its server goes on.
    write(`while ${name} was read`);
    names.push(name);
  }
  expect(names).toEqual(["a", "b"]);
  expect(said).toEqual([]);
  // Left behind by a server that was killed, without the log's index: SQLite would make a new one.
  for (const end of ["", "-wal"]) cpSync(place(`live.sqlite${end}`), place(`left/db${end}`));
  server.close();
  const left = lookAt("left");
  const { documents, said: told } = await read("left/db");
  expect(Object.keys(documents)).toEqual(["a", "b", "while a was read", "while b was read"]);
  expect(told).toEqual([expect.stringMatching(/^reading a copy of \S+db in /)]);
  expect(lookAt("left")).toBe(left);
});

test("[CLI61] a LevelDB that a server has open is read, and the server goes on", async () => {
  cpSync(place("y-leveldb"), place("open"), { recursive: true });
  const server = new ClassicLevel(place("open"));
  await server.open();
  const files = lookAt("open");
  expect(Object.keys((await read("open")).documents)).toHaveLength(4);
  expect(lookAt("open")).toBe(files);
  await server.put("still", "there");
  await server.close();
});

test("[CLI61] of a LevelDB that its server goes on changing, no table is copied twice", LONG, async () => {
  cpSync(place("y-leveldb"), place("busy"), { recursive: true });
  const server = new ClassicLevel<string, Buffer>(place("busy"), { valueEncoding: "buffer" });
  for (let piece = 0; piece < 24; piece++) await server.put(`piece ${piece}`, randomBytes(1_048_576));
  await server.compactRange("a", "z");
  const [table = ""] = readdirSync(place("busy")).filter((file) => file.endsWith(".ldb"));
  const store = await findStore(place("busy"));
  if (store === undefined) throw new Error("is no store");
  const changes: Promise<void>[] = [];
  const change = async (): Promise<void> => {
    await server.put("~", Buffer.from("typed meanwhile"));
    await server.compactRange("~", "~");
  };
  const watchers: FSWatcher[] = [];
  const say = (text: string): void => {
    const [, folder = ""] = / in (\S+), because/.exec(text) ?? [];
    watchers.push(watch(folder, (event, file) => event === "rename" && file === table && changes.push(change())));
  };
  const names: string[] = [];
  for await (const { name } of readStore(store, { leaveOut: () => {}, say })) names.push(name);
  for (const watcher of watchers) watcher.close();
  expect(names).toHaveLength(4);
  expect(changes).not.toEqual([]);
  await Promise.all(changes);
  await server.close();
});

test("[CLI61] a copy is removed also while more of it is being made", async () => {
  const scratch = await createScratch();
  const copies = Array.from({ length: 200 }, (_, name) =>
    copyInto(scratch, place("hocuspocus.sqlite"), String(name)).catch(() => undefined),
  );
  await copies[0];
  scratch.remove();
  await Promise.all(copies);
  expect(existsSync(scratch.folder)).toBe(false);
});

test("[CLI61] a LevelDB that cannot be opened is repaired in the copy, and left as it is", async () => {
  cpSync(place("y-leveldb"), place("damaged"), { recursive: true });
  writeFileSync(place("damaged/CURRENT"), "MANIFEST-000999\n");
  const files = lookAt("damaged");
  const { documents, said } = await read("damaged");
  expect(Object.keys(documents)).toHaveLength(4);
  expect(said[1]).toContain("the database is damaged");
  expect(lookAt("damaged")).toBe(files);
});

test.each([
  [/^\d+\.log$/, /\*\.log with the latest writes is missing/],
  [/\.ldb$/, /missing files.*\d+\.ldb/],
  [/^CURRENT$/, /CURRENT is missing/],
  [/^MANIFEST/, /MANIFEST-\* is missing/],
])("[CLI335] a LevelDB without %s is read as far as possible, and the import fails", async (pattern, message) => {
  const folder = place(`lacking-${randomBytes(4).toString("hex")}`);
  cpSync(place("y-leveldb"), folder, { recursive: true });
  const importIt = () => say(["import", folder, "--dry-run", "--json"]);
  // Each start turns the log into a table, so this gives the store two tables.
  const level = new ClassicLevel(folder);
  await level.put("another key", "value");
  await level.close();
  await level.open();
  await level.close();
  expect(JSON.parse((await importIt()).stdout)).not.toHaveProperty("missing");
  rmSync(
    join(
      folder,
      readdirSync(folder).findLast((file) => pattern.test(file)),
    ),
  );
  const { code, stdout, stderr } = await importIt();
  expect([code, stderr]).toEqual([1, expect.stringMatching(message)]);
  expect(JSON.parse(stdout)).toMatchObject({
    documents: 4,
    missing: expect.arrayContaining([expect.stringMatching(message)]),
  });
});

function flipLastBit(file: string): void {
  const bytes = readFileSync(file);
  bytes[bytes.length - 1] ^= 1;
  writeFileSync(file, bytes);
}

test.each([
  ["damaged", flipLastBit, /\d+\.log is damaged, and LevelDB dropped \d+ bytes/],
  ["outdated", (log: string) => renameSync(log, join(dirname(log), "000001.log")), /000001\.log is outdated/],
])(
  "[CLI335] a LevelDB whose log is %s is read as far as possible, and the import fails",
  async (kind, harm, message) => {
    const folder = place(`log-${kind}`);
    cpSync(place("y-leveldb"), folder, { recursive: true });
    const level = new ClassicLevel(folder);
    await level.put("another key", "value");
    await level.close();
    const log = readdirSync(folder).find((file) => file.endsWith(".log"));
    harm(join(folder, log));
    const { code, stdout, stderr } = await say(["import", folder, "--dry-run", "--json"]);
    expect([code, stderr]).toEqual([1, expect.stringMatching(message)]);
    expect(JSON.parse(stdout)).toMatchObject({ documents: 4, missing: [expect.stringMatching(message)] });
  },
);

test("[CLI62] two names that would collide stop an import before it begins, unless one is excluded", async () => {
  for (const name of ["Z\u00FCrich", "Zu\u0308rich", "Bern"]) {
    mkdirSync(place(`twins/${name}`), { recursive: true });
    cpSync(place("y-sweet/first/data.ysweet"), place(`twins/${name}/data.ysweet`));
  }
  const said = await say(["import", place("twins"), "--dry-run"]);
  expect(said).toMatchObject({ code: 1, stdout: "" });
  expect(said.stderr).toContain(`"Zu\u0308rich" and "Z\u00FCrich" would both be imported as "Z\u00FCrich"`);
  expect(await say(["import", place("twins"), "--dry-run", "--prefix", "B"])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("would merge 1 document,"),
  });
});

test("[CLI60] a store that is not of the given kind is rejected", async () => {
  writeFileSync(place("text"), "no store of anybody");
  for (const kind of KINDS) {
    for (const from of ["text", "missing"]) {
      const said = await say(["import", place(from), "--dry-run", "--from", kind]);
      expect(said, kind).toMatchObject({ code: 2, stdout: "" });
    }
  }
  expect(await say(["import", place("jupyter_ystore.db"), "--dry-run", "--from", "hocuspocus-sqlite"])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("has no table documents"),
  });
});

test("[CLI60, CLI61, CLI62] the command imports a store into a peer, and again changes nothing", LONG, async () => {
  const data = place("data");
  await using peer = await createPeer({ data });
  const words = ["import", place("hocuspocus.sqlite"), "--data", data];
  const merged = "3 documents, 198 B\n";
  expect(await say([...words, "--dry-run"])).toMatchObject({ code: 1, stdout: `would merge ${merged}` });
  expect(peer.documents()).toEqual([]);
  const imported = await run(words);
  expect(imported).toMatchObject({ code: 1, stdout: `merged ${merged}` });
  // A slow machine also prints progress.
  const notes = imported.stderr.replace(/^merging documents: .*\n/gm, "");
  expect(notes).toMatch(/^read as --from hocuspocus-sqlite\nskipped: broken: .+\n$/);
  expect(peer.documents().map(({ name }) => name)).toEqual(Object.keys(hocuspocus).toSorted());
  expect((await peer.show("ünï 100%"))?.roots["t"]?.value).toBe("hello ünï 100%");
  const { root } = peer.status();
  expect(JSON.parse((await say([...words, "--from", "hocuspocus-sqlite", "--json"])).stdout)).toMatchObject({
    documents: 3,
    skipped: ["broken"],
    leftOut: [{ name: "broken", reason: expect.any(String) }],
  });
  expect(peer.status().root).toBe(root);
});
