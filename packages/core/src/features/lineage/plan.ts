/**
 * Decides what remains to be done after the deletions, renames and erasures of one name. It reads one snapshot of the
 * store, in the worker thread if it is large. `finisher.ts` performs the plan and asks again, until the plan is empty.
 *
 * 1. Each write merges a state as replication would, so repeating it, or making it on several peers, changes nothing.
 * 2. A write that depends on another is planned only once that one is stored. The peer can therefore stop at any point.
 */
import type { Store } from "@yarrow/replica";
import { snapshotTask } from "../../store/connections/snapshots.ts";
import { LineageReader } from "./destinations.ts";
import { readHeldVersions } from "./held-versions.ts";
import { planAuthors } from "./plan-authors.ts";
import { planConflicts } from "./plan-conflicts.ts";
import { planEdits } from "./plan-edits.ts";
import { planErasures } from "./plan-erasures.ts";
import { planFiles } from "./plan-files.ts";
import { planLateFiles } from "./plan-late-files.ts";
import { lacksStaleEdits, planStaleEdits } from "./plan-stale-edits.ts";
import { planEarlyCopy, planVersions } from "./plan-versions.ts";
import { planWaiting } from "./plan-waiting.ts";
import type { Plan, Planning, Progress } from "./planning.ts";
import { findAlike } from "./templates.ts";

export const TASKS = {
  plan: snapshotTask(plan),
  planEarlyCopy: snapshotTask(planEarlyCopy),
  planStaleEdits: snapshotTask(planStaleEdits),
  lacksStaleEdits: snapshotTask(lacksStaleEdits),
  findAlike: snapshotTask(findAlike),
};

export function plan(store: Store, name: string, progress: Progress): Plan {
  const result: Plan = { writes: [], attributions: [], purges: [], next: [], waits: false, atRisk: undefined };
  const row = store.readDocument(name);
  if (row === undefined) return result;
  const reader = new LineageReader(store);
  const planning: Planning = {
    store,
    reader,
    row,
    plan: result,
    lineages: reader.lineagesOf(name),
  };
  result.waits = [...planning.lineages.values()].some(({ isIncomplete }) => isIncomplete);
  const versions = planning.lineages.size === 0 ? [] : readHeldVersions(planning);
  planErasures(planning, versions);
  planEdits(planning, progress);
  if (result.writes.length === 0 && !result.waits) result.editsDoneThrough = store.lastSequence();
  planWaiting(planning, versions);
  planAuthors(planning, versions);
  planVersions(planning, versions);
  planConflicts(planning);
  planFiles(planning);
  planLateFiles(planning);
  return result;
}
