import Database from "better-sqlite3";
import { expect, it, onTestFinished, vi } from "vitest";
import { schemaCheckOf } from "../../src/store/connections/statements.ts";

const SQL = "SELECT price FROM items";

function databaseWith(columns) {
  const database = new Database(":memory:").exec(`CREATE TABLE items (${columns})`);
  onTestFinished(() => void database.close());
  return database;
}

it("a statement is not prepared again to check an equal schema", () => {
  schemaCheckOf(databaseWith("name, price"))(SQL);
  const second = databaseWith("name, price");
  const check = schemaCheckOf(second);
  const prepare = vi.spyOn(second, "prepare");
  check(SQL);
  expect(prepare).not.toHaveBeenCalled();
});

it("a damaged schema is detected every time, also beside a sound one", () => {
  const checkSound = schemaCheckOf(databaseWith("name, price"));
  const checkDamaged = schemaCheckOf(databaseWith("name, prize"));
  checkSound(SQL);
  expect(() => checkDamaged(SQL)).toThrow("no such column");
  expect(() => schemaCheckOf(databaseWith("name, prize"))(SQL)).toThrow("no such column");
});
