/** Makes reads of a database fail in this thread, as a loose cable or a bad sector does. */
import fs from "node:fs";
import Database from "better-sqlite3";
import { repairFolder } from "../../src/repair/repair-folder.ts";

const PAGE_BYTES = 4_096;

/**
 * Does what a starting peer does after an error, or with `starting: undefined` what an operator does. `fails` is asked
 * before each read of the file, with its page. SQLite reads natively, so its check asks for all pages beforehand.
 */
export function repairWithFailingReads(folder, fails, job = {}) {
  const { ino, size } = fs.statSync(`${folder}/yarrow.db`);
  const [{ readSync }, pragma] = [fs, Reflect.get(Database.prototype, "pragma")];
  fs.readSync = (descriptor, ...rest) => {
    if (fs.fstatSync(descriptor).ino === ino && fails(Math.floor(rest[3] / PAGE_BYTES) + 1))
      throw Object.assign(new Error("i/o error"), { code: "EIO", syscall: "read" });
    return readSync(descriptor, ...rest);
  };
  Database.prototype.pragma = function (source, options) {
    for (let page = 1; source.startsWith("integrity_check") && page <= size / PAGE_BYTES; page++)
      if (fails(page)) throw new Database.SqliteError("database disk image is malformed", "SQLITE_CORRUPT");
    return pragma.call(this, source, options);
  };
  try {
    return repairFolder({ kind: "repair", folder, keep: false, starting: { durability: "full" }, ...job });
  } finally {
    fs.readSync = readSync;
    Database.prototype.pragma = pragma;
  }
}

/** After `skipped` reads, `count` reads fail. */
export function burst(skipped, count) {
  let reads = 0;
  return () => ++reads > skipped && reads <= skipped + count;
}

export function oneIn(period) {
  let reads = 0;
  return () => ++reads % period === 0;
}

/** Fails the queries of a running peer for which `fails` says so. Returns a function that ends this. */
export function failQueries(file, code, fails) {
  const memory = new Database(":memory:");
  const statement = Object.getPrototypeOf(memory.prepare("SELECT 1"));
  memory.close();
  const originals = { get: statement.get, all: statement.all };
  for (const [method, original] of Object.entries(originals)) {
    statement[method] = function (...values) {
      if (this.database.name === file && fails()) throw new Database.SqliteError("a read has failed", code);
      return original.apply(this, values);
    };
  }
  return () => void Object.assign(statement, originals);
}
