/**
 * Lets the large jobs of a process take turns where its memory limit is too low for them together.
 *
 * Invariants
 * 1. A job waits only for jobs that asked earlier, so none starves.
 * 2. A turn covers one run in a worker thread, so its holder never needs the result of another job.
 * 3. Without a memory limit, no job waits.
 */
import { hardMemoryLimit } from "../base/memory/memory-limit.ts";

export type Claim =
  /** It waits until the earlier jobs leave memory for a document of this size. */
  | { readonly kind: "request"; readonly bytes: number }
  /** The same, but requests do not wait for it, because it can take very long. */
  | { readonly kind: "background"; readonly bytes: number }
  /** Replication and sessions depend on it, so it never waits. */
  | { readonly kind: "replica"; readonly bytes: number }
  /** The memory ran out during its first run. It waits for all earlier jobs, and leaves nothing for later ones. */
  | { readonly kind: "alone" };

/** The memory that a job can take for each byte of its document. */
const MEMORY_PER_BYTE = 64;
/** The part of the container's memory limit that jobs may be expected to take together. */
const JOBS_PERCENT = 50;

export class MemoryTurns {
  /** In order of arrival. Those that are waiting have the function that starts them. */
  readonly #claims = new Map<Claim, (() => void) | undefined>();
  readonly #limitBytes: () => number;

  constructor(limitBytes: () => number = hardMemoryLimit) {
    this.#limitBytes = limitBytes;
  }

  /** Calls `start` when it is the claim's turn, which may be at once. */
  enter(claim: Claim, start: () => void): void {
    this.#claims.set(claim, start);
    this.#admit();
  }

  /** Ends a turn, or the wait for one. */
  leave(claim: Claim): void {
    if (this.#claims.delete(claim)) this.#admit();
  }

  /** Whether the job may need the memory that idle threads still hold. */
  isTight(claim: Claim): boolean {
    return 2 * memoryOf(claim) > this.#budgetBytes();
  }

  #budgetBytes(): number {
    return (this.#limitBytes() * JOBS_PERCENT) / 100;
  }

  #admit(): void {
    const budgetBytes = this.#budgetBytes();
    const earlier: Claim[] = [];
    for (const [claim, start] of this.#claims) {
      if (start !== undefined && fits(claim, earlier, budgetBytes)) {
        this.#claims.set(claim, undefined);
        start();
      }
      earlier.push(claim);
    }
  }
}

function fits(claim: Claim, earlier: readonly Claim[], budgetBytes: number): boolean {
  const counted = claim.kind === "request" ? earlier.filter(({ kind }) => kind !== "background") : earlier;
  if (claim.kind === "replica" || counted.length === 0) return true;
  return counted.reduce((bytes, other) => bytes + memoryOf(other), memoryOf(claim)) <= budgetBytes;
}

function memoryOf(claim: Claim): number {
  return claim.kind === "alone" ? Infinity : claim.bytes * MEMORY_PER_BYTE;
}
