/** What the peer does when the copies that its `durability` setting requires stay away. */
import type { CopiesPolicy, Fact } from "@yarrow/replica";
import type { Problems } from "../base/monitoring/problems.ts";

/** See `HandleHost.copiesLimitMs`. A program that has not asked for copies does not expect its calls to hang. */
export function limitOf({ isAutomatic, whenMissing, timeoutMs }: CopiesPolicy): number | undefined {
  return isAutomatic === true && whenMissing === "wait" ? timeoutMs : undefined;
}

/** Reports the problem `copies`. */
export function reportOverdueCopies(fact: Fact, policy: CopiesPolicy, problems: Problems): void {
  if (fact.kind !== "copies-overdue") return;
  if (!fact.isOverdue) return problems.end("copies");
  const where = `${policy.copies} other ${policy.copies === 1 ? "peer" : "peers"}`;
  const remedy = policy.isAutomatic
    ? "this peer is ephemeral, so bring back its writer, run `yarrow link forget PEER` if the writer was removed permanently, " +
      "or set copies to 0 (--copies 0) and risk losing writes with its disk"
    : "bring back the missing peers, or lower copies (--copies)";
  problems.report("copies", `a write has not reached ${where} within ${policy.timeoutMs} ms; ${remedy}`);
}
