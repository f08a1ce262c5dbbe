/** Bytes that hold nothing are overwritten in a database that is written to meanwhile, and nothing else of it. */
import { readFileSync, truncateSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Connection } from "../../src/store/connections/connection.ts";
import { SCHEMA_1 } from "../../src/store/schema.ts";
import { ScrubSchedule } from "../../src/store/scrubbing/scrub-schedule.ts";
import { createRandom } from "../archive/random.ts";
import { makeTemporaryFolder } from "./temporary-folder.ts";

const SECRET = "Xylophonquartett";

function create({ autoVacuum = "NONE", pageBytes = 4096 } = {}) {
  const folder = makeTemporaryFolder();
  const file = join(folder, "some.db");
  const database = new Database(file);
  database.pragma(`page_size = ${pageBytes}`);
  database.pragma(`auto_vacuum = ${autoVacuum}`);
  database.pragma("journal_mode = WAL");
  database.exec("CREATE TABLE meta (key TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT, WITHOUT ROWID");
  database.exec(SCHEMA_1);
  return { folder, file, database };
}

it("leaves a file unchanged if its pages cannot be classified", () => {
  const { folder, file, database } = create({ pageBytes: 512 });
  const connection = new Connection(database, folder);
  const wiping = new ScrubSchedule(connection);
  connection.transaction(() => wiping.begin());
  connection.checkpoint("truncate");
  const before = readFileSync(file);
  // A sparse file, with so many pages that a page number can look like a page type.
  truncateSync(file, 512 * 2 ** 25);
  expect(wiping.portion(10, () => true)).toBe("unfit");
  truncateSync(file, before.length);
  expect(readFileSync(file)).toEqual(before);
  connection.close();
  wiping.close();
});

/** With pages of 512 bytes, ends of long rows become free before their rows are come to. */
const FILES = [
  [4096, 7, "NONE"],
  [512, 8, "NONE"],
  [512, 30, "NONE"],
  [512, 8, "INCREMENTAL"],
] as const;
it.each(FILES)(
  "[ERA1] finds deleted data in free pages, in gaps between rows and after the end of long rows: pages of %i bytes, seed %i, vacuum %s",
  LONG,
  (pageBytes, seed, autoVacuum) => {
    const { folder, file, database } = create({ pageBytes, autoVacuum });
    database.exec("CREATE TABLE blob (id INTEGER PRIMARY KEY, content BLOB NOT NULL)");
    database.exec("CREATE TABLE text (id TEXT PRIMARY KEY, content TEXT NOT NULL) WITHOUT ROWID");
    database.exec("CREATE INDEX begin ON blob (substr(content, 1, 900))");
    const write = ["blob", "text"].map((table) => database.prepare(`INSERT OR REPLACE INTO ${table} VALUES (?, ?)`));
    const remove = ["blob", "text"].map((table) => database.prepare(`DELETE FROM ${table} WHERE id = ?`));
    const random = createRandom(seed);
    const below = (end: number): number => Math.floor(random() * end);
    const secret = new Set<number>();
    const change = (isSecret: boolean): void => {
      const id = below(600);
      const length = below(8) === 0 ? below(9_000) : below(500);
      const content = (isSecret ? SECRET : "some other words").repeat(1 + length / 16);
      for (const statement of write) statement.run(id, content);
      if (isSecret) secret.add(id);
      else secret.delete(id);
    };
    for (let round = 0; round < 40; round++) {
      database.transaction(() => {
        for (let i = 0; i < 60; i++) change(below(3) === 0);
        for (let i = 0; i < 10; i++) for (const statement of remove) statement.run(below(600));
      })();
    }
    database.transaction(() => {
      for (const id of secret) for (const statement of remove) statement.run(id);
    })();
    const content = (): unknown[] =>
      ["blob", "text"].map((table) => database.prepare(`SELECT * FROM ${table} ORDER BY id`).all());
    const connection = new Connection(database, folder);
    connection.checkpoint("truncate");
    expect(readFileSync(file).includes(SECRET)).toBe(true);

    const wiping = new ScrubSchedule(connection);
    connection.transaction(() => wiping.begin());
    connection.holdCheckpoints(true);
    const empty = (): boolean => {
      wiping.noteLog();
      return connection.checkpoint("truncate");
    };
    let portions = 0;
    for (let wiped = "more"; wiped !== "all"; portions++) {
      const before = content();
      wiped = wiping.portion(0, empty);
      expect(content()).toEqual(before);
      database.transaction(() => {
        for (let i = 0; i < 8; i++) change(false);
        for (let i = 0; i < 8; i++) for (const statement of remove) statement.run(below(600));
      })();
      // This moves pages from the end of the file into the part that is already scrubbed.
      database.exec("PRAGMA incremental_vacuum(20)");
    }
    expect(portions).toBeGreaterThan(5);
    connection.checkpoint("truncate");
    expect(readFileSync(file).includes(SECRET.slice(0, 8))).toBe(false);
    expect(database.pragma("integrity_check", { simple: true })).toBe("ok");
    connection.close();
    wiping.close();
  },
);
