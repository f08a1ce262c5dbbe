/** Finds the past state of a document that has a given fingerprint, by replaying the log from a time close to it. */
import type { ClusterId, Incarnation } from "@yarrow/protocol";
import { readRows, readUpdates } from "../catalog/stored-updates.ts";
import { absorb } from "../document/lattice/absorb.ts";
import { createFingerprintKey, toBytes } from "../document/lattice/fingerprint.ts";
import { Lattice } from "../document/lattice/lattice.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import { MERGED_LIMITS } from "../document/encoding/update-limits.ts";
import type { ArrivalSequence, DocumentRow, LogSegment, Store } from "../store.ts";
import { readPast } from "./past.ts";
import type { PastStore } from "./past.ts";

export interface WantedState {
  readonly incarnation: Incarnation;
  readonly fingerprint: Uint8Array;
  /** When the state's last change arrived, at this peer or at another. */
  readonly changedMs: number;
}

/**
 * How long before `changedMs` each search starts. The first usually succeeds at once on the peer that named the state.
 * The second allows for another peer's clock and for replication lag.
 */
const MARGINS_MS = [0, 5 * 60_000];

/** Returns the updates that make up the state, or undefined if this replica never had it or no longer has its history. */
export function findState(
  store: PastStore & Pick<Store, "readClusterId">,
  name: string,
  wanted: WantedState,
): Uint8Array[] | undefined {
  const clusterId = store.readClusterId();
  if (clusterId === undefined) return undefined;
  for (const marginMs of MARGINS_MS) {
    const parts = replay(
      store,
      clusterId,
      name,
      wanted,
      Math.max(wanted.changedMs - marginMs, store.prunedThroughMs()),
    );
    if (parts !== undefined) return parts;
  }
  return undefined;
}

/**
 * An incarnation as it was at a time, and its updates from then to a log position. Unlike a later snapshot, these still
 * have content that arrived after its parent was deleted. Undefined if the incarnation did not exist then.
 */
export function readSince(
  store: PastStore,
  { name, incarnation }: { readonly name: string; readonly incarnation: Incarnation },
  timeMs: number,
  through: ArrivalSequence,
): { readonly earlier: readonly Uint8Array[]; readonly later: readonly LogSegment[] } | undefined {
  const past = readPast(store, name, Math.max(timeMs, store.prunedThroughMs()));
  if (past.state !== "alive" || past.incarnation !== incarnation || past.damaged) return undefined;
  const rows = [...readRows(store, { id: past.row.id, incarnation }, past.through)];
  return {
    earlier: past.parts,
    later: rows.flatMap(({ sequence, segments = [] }) => (sequence <= through ? segments : [])),
  };
}

/**
 * An earlier state of a document, followed by the updates that arrived after it. Undefined unless they add up to the
 * current state, for example because rows have been pruned.
 */
export function readAfter(
  store: PastStore & Pick<Store, "readClusterId">,
  row: DocumentRow,
  state: Uint8Array,
  through: ArrivalSequence,
): Uint8Array[] | undefined {
  const clusterId = store.readClusterId();
  if (clusterId === undefined) return undefined;
  const parts = [state, ...readUpdates(store, row, through).parts];
  const lattice = new Lattice(createFingerprintKey(clusterId));
  for (const part of parts) absorb(lattice, scanUpdate(part, MERGED_LIMITS));
  return toBytes(lattice.fingerprint).every((byte, index) => byte === row.fingerprint[index]) ? parts : undefined;
}

function replay(
  store: PastStore,
  clusterId: ClusterId,
  name: string,
  { incarnation, fingerprint }: WantedState,
  fromMs: number,
): Uint8Array[] | undefined {
  const row = store.readDocument(name);
  const past = readPast(store, name, fromMs);
  if (row === undefined || past.state === "gone") return undefined;
  const start = past.state === "alive" && past.incarnation === incarnation ? past : { parts: [], through: 0 };
  const lattice = new Lattice(createFingerprintKey(clusterId));
  const parts: Uint8Array[] = [];
  const add = (update: Uint8Array): void => {
    absorb(lattice, scanUpdate(update, MERGED_LIMITS));
    parts.push(update);
  };
  const isFound = (): boolean => toBytes(lattice.fingerprint).every((byte, index) => byte === fingerprint[index]);
  start.parts.forEach(add);
  if (parts.length > 0 && isFound()) return parts;
  for (const { segments = [] } of readRows(store, { id: row.id, incarnation }, start.through)) {
    for (const { update } of segments) {
      add(update);
      if (isFound()) return parts;
    }
  }
  return undefined;
}
