import Database from "better-sqlite3";
import { expect, onTestFinished, test } from "vitest";
import { Connection } from "../../src/store/connections/connection.ts";
import { migrate } from "../../src/store/migrations.ts";

test("a query is not compiled again for the values of its parameters", () => {
  const database = new Database(":memory:");
  onTestFinished(() => void database.close());
  migrate(database, "");
  const program = new Connection(database, "").query("EXPLAIN SELECT name FROM document WHERE quarantined = ?");
  expect(program.all(1)).toEqual(program.all(0));
});

test("reads that share a transaction may be followed by a write, and leave none open", () => {
  const database = new Database(":memory:");
  onTestFinished(() => void database.close());
  migrate(database, "");
  const connection = new Connection(database, "");
  const count = connection.query("SELECT count(*) FROM fence");
  const insert = connection.command("INSERT INTO fence VALUES (1, x'', 0)");
  const seen = connection.readTogether(() => {
    const before = { rows: count.get(), isShared: database.inTransaction };
    connection.transaction(() => insert.run());
    return { before, after: count.get() };
  });
  expect(seen).toEqual({ before: { rows: [0], isShared: true }, after: [1] });
  expect(() => connection.readTogether(() => insert.run())).toThrow("inside a transaction");
  expect(database.inTransaction).toBe(false);
  expect(count.get()).toEqual([1]);
});
