/** A running peer keeps its cluster id and its boots in memory. */
import { expect, onTestFinished, test } from "vitest";
import { openSqliteStore } from "../../src/store/open-store.ts";
import { makeTemporaryFolder } from "./temporary-folder.ts";

const FIRST = "1".repeat(32);
const SECOND = "2".repeat(32);

test("the cluster id and the boots follow each write, rollback and new identity", () => {
  const inspection = { beforeOpening: () => {}, afterOpening: () => {} };
  const store = openSqliteStore({ folder: makeTemporaryFolder(), durability: "normal", now: () => 1, inspection });
  onTestFinished(() => store.close());
  const read = () => ({ cluster: store.readClusterId(), epochs: store.listBoots().map(({ epoch }) => epoch) });
  const write = (cluster, epoch) => {
    store.writeClusterId(cluster);
    expect(read().cluster).toBe(cluster);
    store.writeBoot({ epoch, firstSequence: 1, startedMs: 1 });
    expect(read().epochs.at(-1)).toBe(epoch);
  };
  store.transaction(() => write(FIRST, "a"));
  const failing = () => {
    write(SECOND, "b");
    throw new Error("rolled back");
  };
  expect(() => store.transaction(failing)).toThrow("rolled back");
  expect(read()).toEqual({ cluster: FIRST, epochs: ["a"] });
  store.renewIdentity();
  expect(read()).toEqual({ cluster: FIRST, epochs: [] });
});
