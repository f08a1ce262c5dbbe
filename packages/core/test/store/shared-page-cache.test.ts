/** The division of SQLite's page cache among connections. */
import Database from "better-sqlite3";
import { expect, it, onTestFinished, vi } from "vitest";
import { sharePageCache } from "../../src/store/connections/shared-page-cache.ts";

it("reads the memory limit equally often for each connection, however many there are", () => {
  const reads = vi.spyOn(process, "constrainedMemory");
  onTestFinished(() => reads.mockRestore());
  const connect = () => {
    const database = new Database(":memory:");
    onTestFinished(() => void database.close());
    onTestFinished(sharePageCache(database));
  };
  connect();
  const forOne = reads.mock.calls.length;
  for (let count = 1; count < 20; count++) connect();
  expect(reads).toHaveBeenCalledTimes(20 * forOne);
});
