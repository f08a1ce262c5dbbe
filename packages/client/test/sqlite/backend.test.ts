/** What the back end for SQLite does beyond the contract of all back ends. */
import { copyFileSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { IDBFactory } from "fake-indexeddb";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { rounds, seeds } from "@yarrow/testing/rounds";
import { sqliteStorage } from "../../src/sqlite.ts";
import { decodeKey, encodeKey } from "../../src/sqlite/keys.ts";
import { copyValue, decodeValue, encodeValue } from "../../src/sqlite/values.ts";
import { DRIVERS, bytesOnDisk, newFile, openStorage } from "./databases.ts";

const SCHEMA = { rows: {}, log: { autoIncrement: true } };

async function open(storage, name = "yarrow/ann/note") {
  const database = await storage.open(
    name,
    SCHEMA,
    () => {},
    () => true,
  );
  const run = (task, mode = "strict") => database.transact(["rows", "log"], mode, task);
  return {
    run,
    put: (value, key) => run(({ rows }) => rows.put(value, key)),
    all: () => run(({ rows }) => rows.getAll(), "readonly"),
  };
}

/** Opens a database through an adapter that calls `see` before each statement. */
function watch(see, file = newFile()) {
  const { database } = openStorage(file);
  return sqliteStorage((sql, parameters) => (see(sql), database.prepare(sql).all(...parameters)));
}

const unit = fc.constantFrom(..."\0\x01\x02 'SNTa~\x7f\x80é\uffff", "\ud800", "\udfff");
const text = fc.string({ unit, maxLength: 3 });

it("[NAT2] keys sort as in IndexedDB, and come back unchanged", async () => {
  const number = fc.oneof(fc.double({ noNaN: true }), fc.integer({ min: -2, max: 2 })).map((value) => value + 0);
  const { key } = fc.letrec((tie) => ({ key: fc.oneof(number, text, fc.array(tie("key"), { maxLength: 2 })) }));
  const indexedDb = new IDBFactory();
  const property = fc.property(key, key, (a, b) => {
    const [first, second] = [encodeKey(a), encodeKey(b)];
    expect(Buffer.compare(Buffer.from(first), Buffer.from(second))).toBe(indexedDb.cmp(a, b));
    expect(decodeKey(first)).toEqual(a);
    expect(first).not.toContain("\0");
  });
  await fc.assert(property, { numRuns: rounds(5_000) });
  expect(encodeKey(-0)).toBe(encodeKey(0));
});

it("[NAT2] values come back unchanged, and one that cannot be stored is refused", async () => {
  const values = [text, fc.double(), fc.uint8Array(), fc.constantFrom(undefined, null, true, -0)];
  const anything = fc.anything({ values, key: fc.oneof(text, fc.constant("__proto__")), withMap: true });
  await fc.assert(
    fc.property(anything, (value) => {
      expect(decodeValue(encodeValue(value))).toEqual(value);
      expect(copyValue(value)).toEqual(value);
    }),
    { numRuns: rounds(1_000) },
  );
  expect(() => encodeValue({ photo: new Blob([]) })).toThrow("Blob");
});

it("[NAT2] values have the checksums that release 0.8.0 gives them", () => {
  const headers = [0, 1, 2, 3, 40_000].map((length) => {
    const value = { list: ["ü", undefined], bytes: Uint8Array.from({ length }, (_, at) => at % 251) };
    return Buffer.from(encodeValue(value)).toString("hex", 0, 8);
  });
  expect(headers).toEqual([
    "51be1bb800000023",
    "1a447df100000023",
    "59cf492200000023",
    "91b1518f00000023",
    "19c775b500000027",
  ]);
});

it("[NAT2] no name, key or value becomes part of a statement", async () => {
  const statements = [];
  const storage = watch((sql) => statements.push(sql));
  const odd = `odd'"; DROP TABLE yarrow_format; --\0\ud800`;
  const name = `yarrow/${odd}/${odd}`;
  const { put, run } = await open(storage, name);
  await put(odd, odd);
  expect(await run(({ rows }) => Promise.all([rows.get(odd), rows.getAllKeys([odd, odd])]))).toEqual([odd, [odd]]);
  expect(await storage.list()).toEqual([name]);
  await storage.delete(name);
  expect(statements.filter((sql) => sql.includes("odd"))).toEqual([]);
});

it("[NAT13] a database is settled only at its last key, and not after a failure", async () => {
  const { storage } = openStorage();
  const { run } = await open(storage);
  const isListedAfter = async (task) => (await run(task), (await storage.list("log")).length === 1);
  const add = ({ log }) => log.add("edit");
  const settle = (key) => (_, transaction) => transaction.settle("log", key);
  expect(await isListedAfter(settle(0))).toBe(false);
  for (const task of [add, settle(0), settle(2), add]) expect(await isListedAfter(task)).toBe(true);
  expect(await isListedAfter(settle(2))).toBe(false);
  expect(await storage.list()).toHaveLength(1);
  await expect(run(() => expect.unreachable("failed"))).rejects.toThrow("failed");
  for (const task of [add, settle(3)]) expect(await isListedAfter(task)).toBe(true);
});

it("[NAT8] other tasks run between the pages of a synchronous driver", async () => {
  const { run, all } = await open(openStorage().storage);
  await run(({ rows }) => Array.from({ length: 400 }, (_, key) => rows.put(key, key)));
  let hasRun = false;
  setImmediate(() => (hasRun = true));
  await all();
  expect(hasRun).toBe(true);
});

it("[NAT8] many reads and writes share a few statements", async () => {
  let statements = 0;
  const { run, all } = await open(watch(() => statements++));
  const keys = Array.from({ length: 2_000 }, (_, index) => index);
  statements = 0;
  await run(({ rows }) =>
    Promise.all(keys.map(async (key) => (await rows.get(key), key % 2 ? rows.delete(key) : rows.put(key, key)))),
  );
  await run(({ rows }) => Promise.all(keys.slice(0, 40).map((key) => rows.getAll([key, key]))));
  expect(statements).toBeLessThan(20);
  expect(await all()).toEqual(keys.filter((key) => key % 2 === 0));
});

it("[NAT3] a strict transaction commits with a full sync, also after a relaxed one", async () => {
  const { database } = openStorage();
  const levels = [];
  const storage = sqliteStorage((sql, parameters) => {
    if (sql === "COMMIT") levels.push(database.prepare("PRAGMA synchronous").get().synchronous);
    return database.prepare(sql).all(...parameters);
  });
  const { run } = await open(storage);
  for (const mode of ["strict", "relaxed", "strict"]) await run(({ log }) => log.add(mode), mode);
  expect(levels.slice(-3)).toEqual([2, 1, 2]);
  expect(database.prepare("PRAGMA fullfsync").get().fullfsync).toBe(1);
});

describe.for(DRIVERS)("with %s", (driver) => {
  it.for(seeds(3))("[NAT4] deleting a user's databases leaves none of their bytes (seed %i)", async (seed) => {
    const { storage, file } = openStorage(newFile(), driver);
    const names = ["yarrow/ann/private-a", "yarrow/anna/a", "yarrow/ann/private-b"];
    const databases = await Promise.all(names.map((name) => open(storage, name)));
    const kept = new Map();
    // Rows of all sizes that replace each other make SQLite move them between pages.
    const steps = await fc.sample(fc.tuple(fc.nat(2), fc.nat(60), fc.nat(3)), { seed, numRuns: 400 });
    for (const [index, key, size] of steps) {
      const value = (index === 1 ? "theirs " : "private ").repeat(9 ** size + key);
      await databases[index].run(({ rows }) => rows.put(value, key), "relaxed");
      if (index === 1) kept.set(key, value);
    }
    expect(bytesOnDisk(file).includes("private")).toBe(true);
    await storage.delete(names[0]);
    await storage.delete(names[2]);
    expect(bytesOnDisk(file).includes("private")).toBe(false);
    expect(bytesOnDisk(file).includes("/ann/")).toBe(false);
    expect(await databases[1].all()).toEqual([...kept].toSorted(([a], [b]) => a - b).map(([, value]) => value));
  });

  it("[NAT7] a full disk fails one transaction, which changes nothing", async () => {
    const { storage, database } = openStorage(newFile(), driver);
    const { run, put, all } = await open(storage);
    await put("kept", 1);
    database.exec("PRAGMA max_page_count = 20");
    const large = new Uint8Array(200_000);
    const failed = run(async ({ rows }) => (rows.delete(1), await rows.get(1), rows.put(large, 2)));
    await expect(failed).rejects.toMatchObject({ name: "QuotaExceededError" });
    await put("small", 3);
    expect(await all()).toEqual(["kept", "small"]);
    database.exec("PRAGMA max_page_count = 1000");
    await put(large, 2);
  });
});

it("[NAT4] a deletion whose log cannot be emptied rejects, and is finished by the next list or start", async () => {
  let isFailing = false;
  const [file, killed] = [newFile(), newFile()];
  const storage = watch((sql) => isFailing && sql.includes("checkpoint") && expect.unreachable("disk I/O error"), file);
  await (await open(storage)).put("private", 1);
  isFailing = true;
  await expect(storage.delete("yarrow/ann/note")).rejects.toThrow("disk I/O error");
  await expect(storage.list()).rejects.toThrow("disk I/O error");
  for (const suffix of ["", "-wal"]) copyFileSync(file + suffix, killed + suffix);
  expect(bytesOnDisk(killed).includes("private")).toBe(true);
  isFailing = false;
  for (const next of [storage, openStorage(killed).storage]) expect(await next.list()).toEqual([]);
  expect([file, killed].filter((path) => bytesOnDisk(path).includes("private"))).toEqual([]);
});

it("[NAT4] a logout that is finished later leaves the work of the next login", async () => {
  let isFailing = true;
  const file = newFile();
  const storage = watch((sql) => isFailing && sql.startsWith("DROP") && expect.unreachable("disk I/O error"), file);
  for (const key of [1, 2]) {
    await (await open(storage)).put("private", key);
    await expect(storage.delete("yarrow/ann/note")).rejects.toThrow("disk I/O error");
  }
  const { put, all } = await open(storage);
  await put("new", 3);
  isFailing = false;
  expect(await storage.list()).toEqual(["yarrow/ann/note"]);
  expect(await all()).toEqual(["new"]);
  expect(bytesOnDisk(file).includes("private")).toBe(false);
});

it("[NAT4] a logout takes two transactions, and gives its space back", async () => {
  let commits = 0;
  const file = newFile();
  const storage = watch((sql) => sql === "COMMIT" && commits++, file);
  const names = ["a", "b", "c"].map((name) => `yarrow/ann/${name}`);
  for (const name of names) await (await open(storage, name)).put(new Uint8Array(100_000), 1);
  commits = 0;
  await Promise.all(names.map((name) => storage.delete(name)));
  expect(commits).toBe(2);
  expect(statSync(file).size).toBeLessThan(50_000);
});

it("[NAT7] a value with a changed byte reads as null, beside the others", async () => {
  const { storage, file, close } = openStorage();
  const { put } = await open(storage);
  for (const value of ["total 10", "total 20"]) await put(value, value.slice(-2));
  await close();
  writeFileSync(file, readFileSync(file, "latin1").replaceAll("total 10", "total 90"), "latin1");
  expect(await (await open(openStorage(file).storage)).all()).toEqual([null, "total 20"]);
});

it("[NAT2] the application's own tables stay as they are", async () => {
  const { database, storage } = openStorage();
  database.exec("CREATE TABLE settings (name); INSERT INTO settings VALUES ('dark')");
  await (await open(storage)).put("text", 1);
  await storage.delete("yarrow/ann/note");
  const names = database.prepare("SELECT name FROM sqlite_master ORDER BY 1").all();
  expect(names.map(({ name }) => name)).toEqual(["settings", "yarrow_format"]);
  expect(database.prepare("SELECT name FROM settings").get().name).toBe("dark");
});

it("[NAT1] one connection has one storage, and anything else is refused", async () => {
  const database = new DatabaseSync(":memory:");
  expect(sqliteStorage(database)).toBe(sqliteStorage(database));
  await (await open(sqliteStorage(database))).put("text", 1);
  for (const wrong of [undefined, "yarrow.db", Promise.resolve(database)])
    expect(() => sqliteStorage(wrong)).toThrow(expect.objectContaining({ code: "config" }));
  const other = new DatabaseSync(":memory:");
  const lossy = sqliteStorage((sql, parameters) => other.prepare(sql).all(...parameters.map(String)));
  await expect(lossy.list()).rejects.toThrow("must bind a Uint8Array as a BLOB");
});
