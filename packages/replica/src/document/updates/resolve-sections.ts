/**
 * Dependency resolution: finds how many of each client's structs can be integrated, given a document's clocks.
 *
 * A client's runs are integrated in order, and a run may also depend on other clients' structs in the same update. When
 * a run has a missing dependency, the client that can supply it is pushed on a stack and advanced first. If that client
 * advances and then gets stuck, the one below it retries, because the progress may have been enough. If it cannot
 * advance, and needs a client that is already on the stack or has nothing to supply, the whole stack is permanently
 * blocked. Every push leads to an accepted run or a blocked client, so the time is linear in the update.
 */
import { ByteReader } from "../encoding/byte-reader.ts";
import {
  RUN_CLOCK,
  RUN_DEPENDENT,
  RUN_FIELDS,
  RUN_KIND,
  RUN_OFFSET,
  RUN_SKIP,
  type ScannedSection,
  type ScannedUpdate,
} from "../encoding/scan-update.ts";

export interface Resolution {
  /** The resulting clocks of the clients that advanced. */
  readonly clocks: ReadonlyMap<number, number>;
  /**
   * For each section, the index in `runs` of the first accepted run (`firsts`) and of the run after the last (`ends`).
   */
  readonly firsts: readonly number[];
  readonly ends: readonly number[];
  /** For each section, the clock reached by covered runs, whether new or not. 0 if there are none. */
  readonly acceptedEnds: readonly number[];
  /** Number of sections with runs that must wait. */
  readonly blocked: number;
  /** True if every struct was accepted: no run waits, and none was left out. */
  readonly complete: boolean;
}

type Clocks = ReadonlyMap<number, number>;

/** `clocks` is the state vector of the document; it is not changed. */
export function resolveSections(clocks: Clocks, update: ScannedUpdate): Resolution {
  const resolver = new Resolver(clocks, update);
  for (let index = 0; index < update.sections.length; index++) resolver.advance(index);
  return resolver.finish();
}

/** True if the section is a single run that starts at its client's clock and has no missing dependency. */
export function isNextRun(
  clocks: Clocks,
  bytes: Uint8Array,
  { client, start, byteStart, runs }: ScannedSection,
): boolean {
  if (runs.length > RUN_FIELDS || runs[RUN_KIND] === RUN_SKIP || start !== (clocks.get(client) ?? 0)) return false;
  if (runs[RUN_KIND] !== RUN_DEPENDENT) return true;
  return findMissingDependency(bytes, byteStart, client, (other) => clocks.get(other) ?? 0) === undefined;
}

/** The resolver's state for one section. */
interface Progress {
  readonly section: ScannedSection;
  /** Index in `runs` of the next run. Equals the length once all runs are accepted. */
  next: number;
  /** Index of the first accepted run, or -1 if there is none yet. */
  first: number;
  covered: number;
  /** True if runs were dropped because the document already has their clocks, but not the structs they refer to. */
  leftOut: boolean;
  blocked: boolean;
  onStack: boolean;
  /** `next` as it was when the section was put on the stack. */
  pushedAt: number;
}

class Resolver {
  readonly #before: Clocks;
  readonly #bytes: Uint8Array;
  readonly #clocks = new Map<number, number>();
  readonly #progress: Progress[];
  /** The client whose structs the last examined run is missing. */
  #lackingClient = 0;

  constructor(before: Clocks, update: ScannedUpdate) {
    this.#before = before;
    this.#bytes = update.bytes;
    this.#progress = update.sections.map((section) => ({
      section,
      next: 0,
      first: -1,
      covered: 0,
      leftOut: false,
      blocked: false,
      onStack: false,
      pushedAt: 0,
    }));
  }

  advance(index: number): void {
    const first = this.#progress[index] as Progress;
    if (this.#acceptRuns(first)) return;
    const stack: Progress[] = [];
    this.#push(stack, first);
    while (stack.length > 0) {
      const top = stack.at(-1) as Progress;
      if (this.#acceptRuns(top) || (stack.length > 1 && top.next > top.pushedAt)) {
        top.onStack = false;
        stack.pop();
        continue;
      }
      const source = this.#progressOf(this.#lackingClient);
      if (source === undefined || source.blocked || source.onStack || source.next === source.section.runs.length) {
        for (const waiting of stack) {
          waiting.blocked = true;
          waiting.onStack = false;
        }
        return;
      }
      this.#push(stack, source);
    }
  }

  finish(): Resolution {
    const ends: number[] = [];
    let blocked = 0;
    let complete = true;
    for (const progress of this.#progress) {
      const { runs } = progress.section;
      if (progress.blocked) blocked++;
      if (progress.blocked || progress.leftOut) complete = false;
      let end = progress.next;
      // Drop Skips that directly precede the waiting runs.
      while (progress.blocked && end > 0 && runs[end - RUN_FIELDS + RUN_KIND] === RUN_SKIP) end -= RUN_FIELDS;
      ends.push(end);
    }
    return {
      clocks: this.#clocks,
      firsts: this.#progress.map((progress) => progress.first),
      ends,
      acceptedEnds: this.#progress.map((progress) => progress.covered),
      blocked,
      complete,
    };
  }

  /** A binary search, because the sections are in descending order. */
  #progressOf(client: number): Progress | undefined {
    let [low, high] = [0, this.#progress.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#progress[middle]!.section.client > client) low = middle + 1;
      else high = middle;
    }
    const found = this.#progress[low];
    return found?.section.client === client ? found : undefined;
  }

  #push(stack: Progress[], progress: Progress): void {
    progress.onStack = true;
    progress.pushedAt = progress.next;
    stack.push(progress);
  }

  /** Accepts the runs of a section that are ready. Returns false if the next run has a missing dependency. */
  #acceptRuns(progress: Progress): boolean {
    const { section } = progress;
    const { runs, client } = section;
    if (progress.blocked) return true;
    while (progress.next < runs.length) {
      const at = progress.next;
      const clock = runs[at + RUN_CLOCK] as number;
      const end = at + RUN_FIELDS < runs.length ? (runs[at + RUN_FIELDS + RUN_CLOCK] as number) : section.end;
      const kind = runs[at + RUN_KIND] as number;
      const reached = this.#clockOf(client);
      if (kind !== RUN_SKIP) {
        this.#lackingClient = client;
        if (clock > reached) return false;
        if (kind === RUN_DEPENDENT && !this.#isReady(client, runs[at + RUN_OFFSET] as number)) {
          if (end > reached) return false;
          // The document already has these clocks from another update. Yjs would still wait for their dependencies, so
          // drop them.
          progress.leftOut = true;
          progress.first = -1;
        } else {
          if (progress.first < 0) progress.first = at;
          if (end > reached) this.#clocks.set(client, end);
        }
        progress.covered = end;
      }
      progress.next += RUN_FIELDS;
    }
    return true;
  }

  #clockOf(client: number): number {
    return this.#clocks.get(client) ?? this.#before.get(client) ?? 0;
  }

  /** Whether all dependencies of the struct at `offset` are present. If not, sets `#lackingClient`. */
  #isReady(client: number, offset: number): boolean {
    const lacking = findMissingDependency(this.#bytes, offset, client, (other) => this.#clockOf(other));
    if (lacking !== undefined) this.#lackingClient = lacking;
    return lacking === undefined;
  }
}

/** The first other client whose clock is too low for the struct at `offset`, which must start a dependent run. */
export function findMissingDependency(
  bytes: Uint8Array,
  offset: number,
  client: number,
  clockOf: (client: number) => number,
): number | undefined {
  const reader = new ByteReader(bytes, "YARROW_UPDATE_INVALID");
  reader.skip(offset);
  const info = reader.readByte();
  const origins = (info >> 7) + ((info >> 6) & 1);
  // A struct without origins depends on its parent. Skip the byte that marks the parent as an id.
  if (origins === 0) reader.skip(1);
  for (let left = Math.max(1, origins); left > 0; left--) {
    const target = reader.readVarUint();
    if (reader.readVarUint() >= clockOf(target) && target !== client) return target;
  }
  return undefined;
}
