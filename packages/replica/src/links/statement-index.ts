/**
 * A peer's membership statements by their ids, for finding the few in which two peers differ. The peers take turns to
 * divide the ranges of ids whose sums differ, until a range is small enough to list. Neither keeps state in between.
 */
import { digest as sha256 } from "lib0/hash/sha256";
import type { StatementRange } from "@yarrow/protocol";
import { fromHex, STATEMENT_HASH_BYTES, STATEMENT_HASHES_MAX, STATEMENT_RANGES_MAX, toHex } from "@yarrow/protocol";

/** Statements seldom change, so each is hashed once. */
const IDS = new WeakMap<Uint8Array, string>();

export class StatementIndex {
  readonly #byId: ReadonlyMap<string, Uint8Array>;
  /** Sorted. */
  readonly #ids: readonly string[];
  #root: StatementRange | undefined;

  constructor(statements: readonly Uint8Array[]) {
    this.#byId = new Map(statements.map((statement) => [idOf(statement), statement]));
    this.#ids = [...this.#byId.keys()].sort();
  }

  /** The range that starts a comparison. */
  get root(): StatementRange {
    return (this.#root ??= this.#describe(""));
  }

  /** The statements that another index lacks. */
  beyond(other: StatementIndex): Uint8Array[] {
    return [...this.#byId].flatMap(([id, statement]) => (other.#byId.has(id) ? [] : [statement]));
  }

  /** Returns the statements that the sender of these ranges lacks, and the ranges that continue the comparison. */
  answer(theirs: readonly StatementRange[]): { readonly statements: Uint8Array[]; readonly ranges: StatementRange[] } {
    const owed = new Set<string>();
    const ranges: StatementRange[] = [];
    // A repeated range would multiply the work.
    for (const { path, kind, hashes } of new Map(theirs.map((range) => [range.path, range])).values()) {
      if (ranges.length > STATEMENT_RANGES_MAX - STATEMENT_HASHES_MAX) break;
      if (kind === "sums") {
        for (const [index, part] of partsOf(path).entries())
          if (this.#sum(part) !== hashes[index]) ranges.push(this.#describe(part));
      } else if (kind === "have") {
        for (const id of this.#within(path)) if (!hashes.includes(id)) owed.add(id);
        const lacking = hashes.filter((id) => !this.#byId.has(id));
        if (lacking.length > 0) ranges.push({ path, kind: "want", hashes: lacking });
      } else for (const id of hashes) owed.add(id);
    }
    return { statements: [...owed].flatMap((id) => this.#byId.get(id) ?? []), ranges };
  }

  #describe(path: string): StatementRange {
    const ids = this.#within(path);
    if (ids.length <= STATEMENT_HASHES_MAX) return { path, kind: "have", hashes: ids };
    return { path, kind: "sums", hashes: partsOf(path).map((part) => this.#sum(part)) };
  }

  /** A hash, because a member could choose admissions whose ids cancel out an expulsion in an arithmetic sum. */
  #sum(path: string): string {
    return shortHash(fromHex(this.#within(path).join("")));
  }

  #within(path: string): string[] {
    return this.#ids.slice(this.#countBefore(path), this.#countBefore(`${path}g`));
  }

  #countBefore(bound: string): number {
    let [low, high] = [0, this.#ids.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#ids[middle]! < bound) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function partsOf(path: string): string[] {
  return Array.from({ length: STATEMENT_HASHES_MAX }, (_, digit) => path + digit.toString(16));
}

function idOf(statement: Uint8Array): string {
  return IDS.getOrInsertComputed(statement, () => shortHash(statement));
}

function shortHash(bytes: Uint8Array): string {
  return toHex(sha256(bytes).subarray(0, STATEMENT_HASH_BYTES));
}
