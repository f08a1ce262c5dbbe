/**
 * Finds out what the sender of a late update had. An update is late if its sender had not received a change that this
 * replica had made a noticeable time earlier. The log records what its sender lacked, so that the search for conflicts
 * knows which changes were concurrent.
 *
 * A returning tab's state, an import, an API write and a difference after an outage come with their sender's state. A
 * keystroke only says how far its sender had followed the document; see `recent-changes.ts`.
 *
 * Invariants
 * 1. In doubt, a sender is taken to have had everything. A wrong claim would list a conflict between edits that followed
 *    each other.
 * 2. An update that has come with a state is broadcast with the state of the peer that has merged it. Each receiver can then
 *    examine it against what that peer lacked, so it does not matter where several late updates first meet.
 * 3. A sender that is behind can repeat a change that it lacks, or pass on one that it has by another way. The log keeps
 *    the ids of those, also if nothing else in the update is new.
 */
import type { BroadcastSegment, DocumentDifference } from "@yarrow/protocol";
import { BROADCAST_STATE_BYTES_MAX, unlessInvalid } from "@yarrow/protocol";
import type { DeleteSet } from "../document/encoding/delete-set.ts";
import type { Ranges } from "../document/encoding/ranges.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import { sharedClocks } from "../document/encoding/shared-decoding.ts";
import { MERGED_LIMITS } from "../document/encoding/update-limits.ts";
import { encodeSnapshot, unseenBy } from "../document/edits/unseen.ts";
import { absorbedByEmpty } from "../document/lattice/absorb.ts";
import type { Absorbed } from "../document/lattice/absorb.ts";
import { decodeContribution, encodeClocksAndDeletes } from "../document/lattice/contribution.ts";
import type { ClocksAndDeletes } from "../document/lattice/contribution.ts";
import type { Lattice } from "../document/lattice/lattice.ts";
import { isReservedName } from "../document/names/reserved-names.ts";
import type { Basis, LinkId } from "../event.ts";
import type { Behind, LogSegment } from "../store.ts";

/** What a sender had besides its update. It is asked for only if that update is new, and after it was absorbed. */
export type SenderHad = (update: ScannedUpdate) => ClocksAndDeletes;

/** What is known about the sender of an update. */
export interface SenderKnowledge {
  /** See `LogSegment.sender`. */
  readonly key?: number | undefined;
  readonly had?: SenderHad | undefined;
  /** Together with `had`, it says that the sender's updates after that position are part of its state. */
  readonly behind?: Behind | undefined;
}

/** The links for which a document remembers that it has sent its summary. */
const TOLD_LINKS_MAX = 16;
/** A lattice takes at most this many times its encoded size in memory. */
const MEMORY_PER_ENCODED_BYTE = 70;

const NOTHING: ClocksAndDeletes = { clocks: new Map(), deletes: new Map() };

/** The sender's update is all that it has. */
export const HAD_NOTHING: SenderHad = () => NOTHING;

/** What a document remembers about its late updates while it is in memory. */
export class LateUpdates {
  /** When the last one was accepted. */
  acceptedAt = Number.NEGATIVE_INFINITY;
  /**
   * The links that may answer our summary. A difference is relative to that summary, so the state is kept here if a late
   * update changes it first, as when several sites reconnect at once.
   */
  #told: Map<LinkId, Uint8Array | "unchanged"> | undefined;

  /** Call it when a link is sent the document's summary. */
  told(link: LinkId): void {
    this.#told ??= new Map();
    this.#told.delete(link);
    this.#told.set(link, "unchanged");
    if (this.#told.size > TOLD_LINKS_MAX) this.#told.delete(this.#told.keys().next().value!);
  }

  /** Returns and forgets the state that a link was told. Undefined if it was told none. */
  takeTold(link: LinkId): Uint8Array | "unchanged" | undefined {
    const told = this.#told?.get(link);
    this.#told?.delete(link);
    return told;
  }

  /** Call it before a late update is absorbed. */
  keepTold(lattice: Lattice): void {
    let state: Uint8Array | undefined;
    for (const [link, told] of this.#told ?? []) {
      if (told !== "unchanged") continue;
      state ??= lattice.encode();
      this.#told!.set(link, state);
    }
  }

  /** Call it if the next differences will not be relative to those states. */
  forgetTold(): void {
    this.#told = undefined;
  }
}

/** What the log records of an absorbed update's sender. Undefined if it lacked nothing. */
export function lacksOf(
  { had, behind }: SenderKnowledge,
  update: ScannedUpdate,
  absorbed: Absorbed,
  lattice: Lattice,
): Pick<LogSegment, "unseen" | "behind"> | undefined {
  const { accepted, remainder } = absorbed;
  if (had !== undefined) {
    if (accepted === undefined && behind === undefined) return undefined;
    const unseen = unseenBy(had(update), absorbed.contribution, stateOf(lattice));
    return unseen && (behind === undefined ? { unseen } : { unseen, behind });
  }
  if (behind === undefined) return undefined;
  if (accepted === update.bytes) return { behind };
  const isEmpty = update.sections.length === 0 && update.deletes.length === 0;
  if (isEmpty || (accepted === undefined && remainder !== undefined)) return undefined;
  // Invariant 3.
  return { behind: { ...behind, repeated: encodeSnapshot(absorbed.contribution) } };
}

function stateOf({ stateVector, deletes }: Lattice): ClocksAndDeletes {
  return { clocks: stateVector, deletes };
}

/** Invariant 2. It leaves out the deletions that the broadcast update has `listed`. Undefined if it is too large. */
export function stateToBroadcast(
  { name, lattice }: { readonly name: string; readonly lattice: Lattice },
  listed: DeleteSet = NOTHING.deletes,
): Uint8Array | undefined {
  if (isReservedName(name)) return undefined;
  if (lattice.byteSize > MEMORY_PER_ENCODED_BYTE * BROADCAST_STATE_BYTES_MAX) return undefined;
  const unlisted = [...lattice.deletes].filter(
    ([client, ranges]) => listed.get(client)?.equals(ranges.view()) !== true,
  );
  const state = encodeClocksAndDeletes(lattice.stateVector, new Map(unlisted));
  return state.length > BROADCAST_STATE_BYTES_MAX ? undefined : state;
}

/** For a write of this peer. Undefined if it is not late. */
export function hadForWrite(basis: Basis, update: ScannedUpdate, lattice: Lattice): SenderHad | undefined {
  switch (basis.kind) {
    case "state":
      return hadForState(basis.state, lattice);
    case "latest":
      return () => stateOf(lattice);
    case "import":
      return lattice.clients === 0 || absorbedByEmpty(update).isWhole ? HAD_NOTHING : undefined;
  }
}

/** For an update that comes with its sender's encoded state. A malformed one does not make the update unusable. */
export function hadForState(state: Uint8Array, lattice: Lattice): SenderHad {
  return () => unlessInvalid(() => decodeContribution(state)) ?? stateOf(lattice);
}

/**
 * Whether the origin of a late update had content that neither the update nor this replica has. The update can list the
 * deletions of a third site without its insertions, and would then leave words here that nobody wrote.
 */
export function isPartOfState({ update, state }: BroadcastSegment, { stateVector }: Lattice): boolean {
  if (state === undefined) return false;
  const isPart = unlessInvalid(() => {
    const brought = new Map(scanUpdate(update, MERGED_LIMITS).sections.map(({ client, end }) => [client, end]));
    const reached = (client: number): number => Math.max(stateVector.get(client) ?? 0, brought.get(client) ?? 0);
    return [...decodeContribution(state).clocks].some(([client, clock]) => clock > reached(client));
  });
  return isPart === true;
}

/** For the state that a tab sends after it has attached with this state vector. It lists all its deletions. */
export function hadForTab(stateVector: Uint8Array): SenderHad {
  return () => ({ ...NOTHING, clocks: sharedClocks(stateVector) });
}

/**
 * For a difference, which is relative to the state that its link was `told`. It has a summary if its sender lacked some
 * of that state. It lists a client's deletions unless they are the ones that were told.
 */
export function hadForDifference(
  { summary }: DocumentDifference,
  told: ReturnType<LateUpdates["takeTold"]>,
  lattice: Lattice,
): SenderHad {
  return (update) => {
    if (summary === undefined && told === undefined && absorbedByEmpty(update).isWhole) return NOTHING;
    const ours = told instanceof Uint8Array ? decodeContribution(told) : stateOf(lattice);
    if (summary === undefined) return ours;
    const listed = new Set(update.deletes.map(({ client }) => client));
    const clocks = new Map<number, number>();
    const deletes = new Map<number, Ranges>();
    for (const { client, clock, deletes: digest } of summary.clients) {
      clocks.set(client, clock);
      const ranges = digest === 0 || listed.has(client) ? undefined : ours.deletes.get(client);
      if (ranges !== undefined) deletes.set(client, ranges);
    }
    return { clocks, deletes };
  };
}
