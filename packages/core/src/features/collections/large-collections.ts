/** Reports the collections that are close to their limit, before devices are refused. */
import { hash } from "node:crypto";
import { LARGE_COLLECTIONS_MAX, LARGE_COLLECTION_MS, RECORDS_MAX, RECORDS_WARNING } from "@yarrow/client/wire";
import type { Condition } from "@yarrow/content/where";
import type { Problems } from "../../base/monitoring/problems.ts";

export class LargeCollections {
  readonly #problems: Problems;
  readonly #large = new Map<string, { readonly detail: string; usedAt: number }>();

  constructor(problems: Problems) {
    this.#problems = problems;
  }

  /** A device has read a collection. `records` is given if they were counted. */
  note(prefix: string, conditions: readonly Condition[], records?: number): void {
    const [large, isLarge, usedAt] = [this.#large, (records ?? 0) >= RECORDS_WARNING, Date.now()];
    if (large.size === 0 && !isLarge) return;
    const key = hash("sha256", JSON.stringify([prefix, conditions]));
    if (records !== undefined) large.delete(key);
    else if (large.has(key)) large.get(key)!.usedAt = usedAt;
    if (isLarge && large.size < LARGE_COLLECTIONS_MAX) {
      // The conditions may quote content, so they stay out of the log.
      const subject = `${conditions.length > 0 ? "a selection of " : ""}${JSON.stringify(prefix)}`;
      const size = records! > RECORDS_MAX ? "more than" : `${records} of`;
      large.set(key, {
        detail: `${subject} has ${size} the ${RECORDS_MAX} records that a collection can have`,
        usedAt,
      });
    }
    for (const [other, one] of large) if (one.usedAt <= usedAt - LARGE_COLLECTION_MS) large.delete(other);
    const all = [...large.values()];
    if (all.length === 0) return this.#problems.end("collection");
    const others = all.length > 1 ? ` (${all.length} collections are this large)` : "";
    const lastsMs = Math.max(...all.map((one) => one.usedAt)) + LARGE_COLLECTION_MS - usedAt;
    this.#problems.report("collection", all.at(-1)!.detail + others, lastsMs);
  }
}
