/**
 * Pending updates: a document's updates that wait for missing dependencies.
 *
 * Invariants
 * 1. Once a batch is staged, no pending update could be accepted.
 * 2. Both the number of pending updates and the passes over them are bounded. Past either limit they are merged into
 *    one. Dependencies within one update resolve in linear time. Across many updates, a client that sent them in
 *    reverse order would cause quadratic work.
 */
import { equalBytes, YarrowError } from "@yarrow/protocol";
import { absorb } from "../document/lattice/absorb.ts";
import { mergeWaiting } from "../document/updates/merge.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import { MERGED_LIMITS } from "../document/encoding/update-limits.ts";
import type { LogSegment } from "../store.ts";
import type { Entry, PendingSegment } from "./entry.ts";
import type { StagedChange } from "./staged-change.ts";

/**
 * Pending updates per document. Each is read again whenever the document changes. Above this number they are merged
 * into one, which loses their individual authors. Higher: more to read with each change.
 */
const PENDING_UPDATES_MAX = 100;

/**
 * Passes over a document's pending updates before they are merged into one. Updates that arrived in order need one
 * pass. Higher: a client that sends its updates in reverse order costs more.
 */
const PASSES_MAX = 3;

/** Adds a pending update. Returns false if an identical one is already pending. Throws YARROW_PENDING_FULL. */
export function keepPending(staged: StagedChange, segment: LogSegment, bytesMax: number): boolean {
  const { entry } = staged;
  if (waits(entry.pending, segment.update)) return false;
  if (entry.pendingBytes + segment.update.length > bytesMax) {
    throw new YarrowError(
      "YARROW_PENDING_FULL",
      `document ${JSON.stringify(entry.name)} holds ${entry.pendingBytes} bytes of pending updates whose dependencies are missing; ` +
        `${segment.update.length} more were not stored, because the limit is ${bytesMax}`,
    );
  }
  if (entry.pending.length >= PENDING_UPDATES_MAX) replacePending(staged, [joined(entry)]);
  replacePending(staged, [...entry.pending, { id: undefined, segment }]);
  return true;
}

/** Accepts pending updates until no more are ready. Returns true if any were accepted. */
export function promotePending(staged: StagedChange): boolean {
  const { entry } = staged;
  const before = staged.segments.length;
  for (let pass = 0, moved = true; moved && entry.pending.length > 0; pass++) {
    if (pass === PASSES_MAX && entry.pending.length > 1) replacePending(staged, [joined(entry)]);
    moved = promoteOnce(staged);
  }
  return staged.segments.length > before;
}

function promoteOnce(staged: StagedChange): boolean {
  const { entry } = staged;
  const before = staged.segments.length;
  const kept: PendingSegment[] = [];
  let changed = false;
  for (const pending of entry.pending) {
    const scanned = scanUpdate(pending.segment.update, MERGED_LIMITS);
    const { accepted, remainder, contribution } = absorb(entry.lattice, scanned);
    if (accepted === undefined && remainder !== undefined) {
      kept.push(pending);
      continue;
    }
    changed = true;
    if (accepted !== undefined) {
      // The search for conflicts must tell a deletion that has waited from one that a client has just sent.
      const isDeletion = scanned.sections.length === 0 && pending.segment.source === "local";
      const segment: LogSegment = { ...pending.segment, update: accepted, ...(isDeletion && { source: "repair" }) };
      staged.accept(segment);
      staged.mayHide = true;
      entry.typed.end();
      staged.promoted.push({ segment, contribution });
    }
    if (remainder === undefined || waits(kept, remainder)) continue;
    kept.push({ id: undefined, segment: { ...pending.segment, update: remainder } });
  }
  if (changed) replacePending(staged, kept);
  return staged.segments.length > before;
}

/** Merges all pending updates. The author is kept only if they all have the same one. */
function joined({ pending }: Entry): PendingSegment {
  const [first, ...others] = pending.map(({ segment }) => segment);
  const alike = others.every(({ principal, source }) => principal === first!.principal && source === first!.source);
  const update = mergeWaiting(pending.map(({ segment }) => segment.update));
  const { principal, source } = alike ? first! : { principal: "", source: "repair" as const };
  return { id: undefined, segment: { principal, source, update } };
}

function replacePending(staged: StagedChange, next: readonly PendingSegment[]): void {
  const { entry } = staged;
  const kept = new Set(next);
  for (const pending of entry.pending) {
    if (pending.id !== undefined && !kept.has(pending)) staged.removedPending.push(pending.id);
  }
  entry.pending = [...next];
  entry.pendingBytes = next.reduce((bytes, { segment }) => bytes + segment.update.length, 0);
  staged.addedPending = next.flatMap(({ id, segment }) => (id === undefined ? [segment] : []));
}

function waits(pending: readonly PendingSegment[], update: Uint8Array): boolean {
  return pending.some(({ segment }) => equalBytes(segment.update, update));
}
