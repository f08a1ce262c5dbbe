import { createConfig, REPLICA_DEFAULTS } from "@yarrow/replica";
import { expect, it } from "vitest";
import { budgetOf, replicaBudgets } from "../../src/base/memory/memory-budget.ts";

const MIB = 1024 * 1024;

it.each([
  ["no limit", 0, 64],
  ["the limit that Linux reports for none", 2 ** 64, 64],
  ["2 GiB", 2048 * MIB, 64],
  ["512 MiB", 512 * MIB, 16],
  ["32 MiB", 32 * MIB, 4],
])("a budget follows the memory limit: %s", (_, limit, expected) => {
  expect(budgetOf(64 * MIB, limit)).toBe(expected * MIB);
});

it("the replica's budgets are its defaults without a limit, and are valid under the lowest one", () => {
  expect(createConfig(replicaBudgets(0))).toEqual(REPLICA_DEFAULTS);
  expect(createConfig(replicaBudgets(1))).toMatchObject({ workInFlightMax: 1, entryCacheBytesMax: 4 * MIB });
});
