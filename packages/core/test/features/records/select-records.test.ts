/** A device's selection when its query is slow or cannot run. */
import { YarrowError } from "@yarrow/protocol";
import { expect, it, onTestFinished, vi } from "vitest";
import { createCounters } from "../../../src/base/monitoring/counters.ts";
import { nextTurn } from "../../../src/base/time/background.ts";
import { Scheduler } from "../../../src/base/time/scheduler.ts";
import { checkWhere } from "../../../src/features/query/check-where.ts";
import { Queries } from "../../../src/features/query/queries.ts";
import { TURN_RECORDS_MAX } from "../../../src/features/records/limits.ts";
import { selectNames } from "../../../src/features/records/select-records.ts";
import { ServedNames } from "../../../src/scopes/served-names.ts";
import { ReplicaSource } from "../../../src/store/connections/snapshots.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";

const COUNT = 2.5 * TURN_RECORDS_MAX;

it("[QRY33] a selection repeats a query that timed out, and only then reads the store, in many turns", async () => {
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder });
  await peer.writeRecords(Array.from({ length: COUNT }, (_, n) => ({ name: `a/${n}`, value: { shelf: n % 100 } })));
  await peer.delete("a/107");
  const source = new ReplicaSource(folder);
  onTestFinished(() => source.close());
  const parts = { store: source.read((store) => store), names: new ServedNames(), synced: async () => {} };
  const services = { counters: createCounters(), scheduler: new Scheduler(), log: () => {} };
  const queries = new Queries({ ...parts, ...services, folder, peer, indexes: [] });
  onTestFinished(() => queries.close(new Error("closed")));
  const selection = { prefix: "a/", conditions: checkWhere({ shelf: 7 }), signal: new AbortController().signal };
  const pacing = { pause: nextTurn, admit: (query) => query() };
  const select = () => selectNames({ ...parts, queries }, selection, COUNT, pacing);
  const timeout = new YarrowError("YARROW_QUERY_TIMEOUT", "the query took too long");
  const reads = vi.spyOn(parts.store, "readLog");

  const find = vi.spyOn(queries, "find").mockRejectedValueOnce(timeout);
  expect(await select()).toEqual(["a/207", "a/7"]);
  expect(reads).not.toHaveBeenCalled();

  find.mockRejectedValue(timeout);
  const readsByTurn = [];
  let next = setImmediate(function count() {
    readsByTurn.push(reads.mock.calls.length);
    reads.mockClear();
    next = setImmediate(count);
  });
  onTestFinished(() => clearImmediate(next));
  expect(await select()).toEqual(["a/207", "a/7"]);
  expect(Math.max(...readsByTurn)).toBe(TURN_RECORDS_MAX);
});
