/** The selection of one poll, and what the poll has found for its answer. */
import { NameFilter, PULL_CHANGES } from "@yarrow/client/wire";
import { matcherOf } from "@yarrow/content/where";
import type { Condition } from "@yarrow/content/where";
import { isAlive } from "@yarrow/protocol";
import type { ArrivalSequence } from "@yarrow/replica";
import type { FeedReader } from "../../../documents/feed/change-feed.ts";
import type { Follow } from "./pull-request.ts";
import type { RecordValue } from "./record-values.ts";

/**
 * - `due`: the device should be answered.
 * - `gathering`: it should hear of some names, but would ask again after each commit of an import. These are deletions for a
 *   device that asks for `ends`, and all changes for one without a filter of names.
 */
export type News = "none" | "gathering" | "due";

export class Selection {
  readonly reader: FeedReader;
  readonly conditions: readonly Condition[];
  readonly filter: NameFilter;
  readonly hearsEnds: boolean;
  /** The changed names that match. */
  readonly matching: Set<string> = new Set();
  /** The other changed names that the device may have. */
  readonly outside: Set<string> = new Set();
  /** The incarnations of the other changed names under which a document has ever ended. */
  readonly ended: Map<string, number> = new Map();
  /** How many changes it has been told. */
  examined = 0;
  /** Lets the watch tell it of the later changes of each name that it notes. */
  onNoted: ((name: string) => void) | undefined;
  readonly #matches: (value: unknown) => boolean;
  readonly #notedAsOf = new Map<string, ArrivalSequence>();
  readonly #hasFilter: boolean;
  #hasDeletion = false;

  constructor(reader: FeedReader, { conditions, held, hearsEnds }: Follow) {
    this.reader = reader;
    this.conditions = conditions;
    this.filter = new NameFilter(held);
    this.hearsEnds = hearsEnds;
    this.#matches = matcherOf(conditions);
    this.#hasFilter = held !== undefined;
  }

  /** Whether it has noted as many names as one answer takes. */
  get isFull(): boolean {
    return this.#notedAsOf.size >= PULL_CHANGES;
  }

  get notedNames(): Iterable<string> {
    return this.#notedAsOf.keys();
  }

  get news(): News {
    if (this.matching.size > 0 || (this.outside.size > 0 && this.#hasFilter) || this.isFull) return "due";
    return this.outside.size > 0 || this.#hasDeletion ? "gathering" : "none";
  }

  /** Notes the state of a changed name. It replaces what an earlier state of that name has noted. */
  examine(name: string, { asOf, probes, incarnation, value }: RecordValue): void {
    this.examined++;
    const isMatch = this.#matches(value);
    const mayHold = this.filter.passes(probes);
    const hasEnded = this.hearsEnds && incarnation > 1;
    if (!isMatch && !mayHold && !hasEnded && !this.matching.has(name)) return;
    // The poll and the watch read at the same time, and the read of a large state can end after that of a later one.
    if (asOf < (this.#notedAsOf.get(name) ?? 0)) return;
    this.#notedAsOf.set(name, asOf);
    this.onNoted?.(name);
    if (isMatch) {
      this.matching.add(name);
      this.outside.delete(name);
      this.ended.delete(name);
      return;
    }
    this.matching.delete(name);
    if (mayHold) this.outside.add(name);
    if (!hasEnded) return;
    this.ended.set(name, incarnation);
    this.#hasDeletion ||= !isAlive(incarnation);
  }
}
