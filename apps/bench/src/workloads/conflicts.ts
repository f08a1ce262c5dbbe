/** Measures finding and dismissing one overwritten timestamp in each of many records, as after an outage. */
import assert from "node:assert/strict";
import { createPeer } from "@yarrow/core";
import * as Y from "yjs";
import { atMost } from "./backend/backend.ts";
import { BATCH, WAIT_MS } from "./backend/server.ts";
import type { Progress } from "../output/progress.ts";
import { type Pump, batchesOf, makePumps } from "./records/dataset.ts";
import type { Result } from "../output/results.ts";
import { makeScratch } from "../scratch.ts";
import { waitUntil } from "../waiting.ts";

export interface ConflictsOptions {
  readonly conflicts: number;
  readonly progress: Progress;
}

/** The goal for the CPU time of one dismissal. */
export const DISMISSAL_MS_MAX = 0.5;
const FIELD = "inspectedAt";

export async function runConflicts({ conflicts, progress }: ConflictsOptions): Promise<Result> {
  await using scratch = await makeScratch("conflicts");
  await using peer = await createPeer({ data: scratch.inside("peer"), log: () => undefined });
  const records = makePumps(conflicts).map(divergedRecord);
  const importAll = async (site: "here" | "there"): Promise<void> => {
    for (const batch of batchesOf(records, BATCH))
      await Promise.all(batch.map((record) => peer.importUpdate(record.name, record[site])));
  };
  await importAll("here");
  progress.say(`causing ${conflicts} conflicts`);
  const finding = await costOf(async () => {
    await importAll("there");
    await waitUntil(() => peer.status().conflicts === conflicts, {
      timeoutMs: WAIT_MS,
      describe: () => "the conflicts",
    });
  });
  progress.say("dismissing them");
  const dismissing = await costOf(async () => assert.equal(await peer.dismissConflicts({ field: FIELD }), conflicts));
  assert.deepEqual(await peer.conflicts(), []);
  const rows = [
    ["merge and find, CPU seconds", finding.cpuSeconds],
    ["dismiss, CPU seconds", dismissing.cpuSeconds],
    ["dismiss, seconds", dismissing.seconds],
  ];
  return {
    workload: "conflicts",
    summary: `finding and dismissing one conflict in each of ${conflicts} records`,
    options: { conflicts },
    tables: [{ title: "Conflicts", head: ["measurement", "Yarrow"], rows }],
    checks: [atMost("dismissing a conflict", (1_000 * dismissing.cpuSeconds) / conflicts, DISMISSAL_MS_MAX, "ms")],
  };
}

/** The CPU time covers all threads of this process. */
async function costOf(work: () => Promise<void>): Promise<{ cpuSeconds: number; seconds: number }> {
  const [usage, startedMs] = [process.cpuUsage(), performance.now()];
  await work();
  const { user, system } = process.cpuUsage(usage);
  return { cpuSeconds: (user + system) / 1e6, seconds: (performance.now() - startedMs) / 1_000 };
}

/** A record with one site's change, and the change of another site that has not seen it. */
function divergedRecord({ name, value }: Pump): { name: string; here: Uint8Array; there: Uint8Array } {
  const first = edited(undefined, value);
  const here = Y.mergeUpdates([first, edited(first, { [FIELD]: "2030-01-01" })]);
  return { name, here, there: edited(first, { [FIELD]: "2030-01-02" }) };
}

/** The update of a new client that sets these fields. */
function edited(base: Uint8Array | undefined, fields: Pump["value"]): Uint8Array {
  const doc = new Y.Doc();
  if (base !== undefined) Y.applyUpdate(doc, base);
  const known = Y.encodeStateVector(doc);
  for (const [key, value] of Object.entries(fields)) doc.getMap("data").set(key, value);
  return Y.encodeStateAsUpdate(doc, known);
}
