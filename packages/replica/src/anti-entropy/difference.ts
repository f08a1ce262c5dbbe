/**
 * Document summaries and differences for anti-entropy. One replica summarizes a document, and the other answers with
 * what the first is missing.
 */
import type { DocumentDifference, DocumentSummary } from "@yarrow/protocol";
import { isAlive } from "@yarrow/protocol";
import type { Encoder } from "../catalog/encoder.ts";
import type { Entry } from "../catalog/entry.ts";
import { isPieceName } from "../document/names/reserved-names.ts";
import { encodeStateVector } from "../document/encoding/state-vector.ts";
import type { LinkId } from "../event.ts";

const NOTHING = new Uint8Array(0);
const SUMMARY_BYTES = 64;
const CLIENT_BYTES = 16;
const FENCED_BYTES = 8;
/** A Yjs update with no structs and no deletions. */
const EMPTY_UPDATE_BYTES = 2;

/** What the other side has of each client in our incarnation. */
type KnownClients = ReadonlyMap<number, DocumentSummary["clients"][number]>;

export function summarise(entry: Entry): DocumentSummary {
  const clients = entry.lattice.clientIds().map((client) => ({
    client,
    clock: entry.lattice.stateVector.get(client) ?? 0,
    deletes: entry.lattice.clientDeleteDigest(client),
  }));
  return { name: entry.name, incarnation: entry.incarnation, fence: [...entry.fence].sort(byNumber), clients };
}

/** The summary with which a link is asked for its difference. */
export function summariseFor(link: LinkId, entry: Entry): DocumentSummary {
  entry.late.told(link);
  return summarise(entry);
}

/** Approximate encoded size of a summary: three numbers per client, and one per fenced id. */
export function summaryBytes(summary: DocumentSummary): number {
  return SUMMARY_BYTES + summary.clients.length * CLIENT_BYTES + summary.fence.length * FENCED_BYTES;
}

export function differenceBytes({ update, summary }: DocumentDifference): number {
  return update.length + (summary === undefined ? 0 : summaryBytes(summary));
}

/** The summary of a document that a replica has never heard of. */
export function nothingOf(name: string): DocumentSummary {
  return { name, incarnation: 0, fence: [], clients: [] };
}

/** What a replica had before it merged the other side's difference. */
export interface UnmergedState {
  readonly summary: DocumentSummary;
  /** The deletions that the other side may lack. */
  readonly deleteSet: Uint8Array;
}

/** The other side's summary, and our state before we merged the difference that came with it. */
export type Wanted = DocumentSummary & { readonly unmerged?: UnmergedState | undefined };

/** Call it before the difference that has come with `theirs` is merged. */
export function unmergedState(entry: Entry, theirs: DocumentSummary): UnmergedState {
  return { summary: summarise(entry), deleteSet: deleteSetFor(entry, knownClients(entry, theirs)) };
}

/**
 * Computes what the sender of `theirs` is missing. Includes our own summary if we are missing something too. `done`
 * receives undefined if the content cannot be encoded.
 *
 * With an `unmerged` state, it is the difference that we would have sent then. The other side can then compare the two
 * sides as we have done, so a joined word is listed even if this peer is lost.
 */
export function differenceFor(
  link: LinkId,
  entry: Entry,
  theirs: Wanted,
  encoder: Encoder,
  done: (difference: DocumentDifference | undefined) => void,
): void {
  const { incarnation, lattice } = entry;
  const known = knownClients(entry, theirs);
  const unmerged = theirs.unmerged && hasOnlyMerged(entry, theirs.unmerged, known) ? theirs.unmerged : undefined;
  const summary = unmerged?.summary ?? (lacks(entry, theirs) ? summariseFor(link, entry) : undefined);
  const fence = differingFence(entry, theirs);
  const difference = (update: Uint8Array): DocumentDifference => ({
    name: entry.name,
    incarnation,
    fence,
    update,
    summary,
  });
  if (!isAlive(incarnation) || theirs.incarnation > incarnation) return done(difference(NOTHING));
  // Often only one side is behind. If the other side lacks nothing, no rows need to be read.
  const isBehind = lattice
    .clientIds()
    .some(
      (client) =>
        (lattice.stateVector.get(client) ?? 0) > (known.get(client)?.clock ?? 0) || isDeleteNews(entry, known, client),
    );
  if (!isBehind) return done(difference(NOTHING));
  const clients = [...known.values()].filter(({ clock }) => clock > 0);
  const stateVector = new Map(clients.map(({ client, clock }) => [client, clock]));
  const deleteSet = unmerged?.deleteSet ?? deleteSetFor(entry, known);
  encoder.difference(entry, encodeStateVector(stateVector), deleteSet, (update) => {
    if (update === undefined) return done(undefined);
    done(difference(update.length <= EMPTY_UPDATE_BYTES ? NOTHING : update));
  });
}

function knownClients({ incarnation }: Entry, theirs: DocumentSummary): KnownClients {
  const clients = theirs.incarnation === incarnation ? theirs.clients : [];
  return new Map(clients.map((client) => [client.client, client]));
}

function isDeleteNews({ lattice }: Entry, known: KnownClients, client: number): boolean {
  const digest = known.get(client)?.deletes ?? 0;
  return digest === 0 ? lattice.deletes.has(client) : digest !== lattice.clientDeleteDigest(client);
}

function deleteSetFor(entry: Entry, known: KnownClients): Uint8Array {
  return entry.lattice.encodeDeleteSet(known.size === 0 ? undefined : (client) => isDeleteNews(entry, known, client));
}

/** False if other content has arrived too. With the earlier deletions, its insertions would come without their own. */
function hasOnlyMerged({ incarnation, lattice }: Entry, { summary }: UnmergedState, known: KnownClients): boolean {
  if (incarnation !== summary.incarnation) return false;
  const had = new Map(summary.clients.map(({ client, clock }) => [client, clock]));
  return lattice.stateVector
    .entries()
    .every(([client, clock]) => clock <= Math.max(had.get(client) ?? 0, known.get(client)?.clock ?? 0));
}

/**
 * Tells the sender of `theirs` whether we have that state, without any content. The update has only the deletions that
 * `holdsNoted` needs, and must not be applied.
 */
export function receiptFor(entry: Entry, theirs: DocumentSummary): DocumentDifference {
  const { name, incarnation, lattice } = entry;
  if (!lacks(entry, theirs)) return { name, incarnation, fence: [], update: NOTHING, summary: undefined };
  const differing = theirs.clients.filter(({ client, deletes }) => deletes !== lattice.clientDeleteDigest(client));
  const clients = new Set(differing.map(({ client }) => client));
  const deleteSet = lattice.encodeDeleteSet((client) => clients.has(client));
  // The leading zero is the number of clients with structs.
  const update = new Uint8Array(1 + deleteSet.length);
  update.set(deleteSet, 1);
  return { name, incarnation, fence: [], update, summary: summarise(entry) };
}

/**
 * For a link that brings us nothing, and so is not asked for what we lack. Content still comes with its summary, from
 * which a follower logs what we lacked. It needs that to find joined words after a promotion.
 */
export function oneWay(difference: DocumentDifference): DocumentDifference {
  return difference.update.length > 0 ? difference : { ...difference, summary: undefined };
}

/** True when the other side holds something that we do not. */
function lacks(entry: Entry, theirs: DocumentSummary): boolean {
  if (theirs.incarnation !== entry.incarnation) return theirs.incarnation > entry.incarnation;
  if (theirs.fence.some((client) => !entry.fence.has(client))) return true;
  return theirs.clients.some(
    ({ client, clock, deletes }) =>
      clock > (entry.lattice.stateVector.get(client) ?? 0) ||
      (deletes !== 0 && deletes !== entry.lattice.clientDeleteDigest(client)),
  );
}

/** Our fenced ids that the other side lacks. */
function differingFence(entry: Entry, theirs: DocumentSummary): readonly number[] {
  const theirFence = new Set(theirs.fence);
  return [...entry.fence].filter((client) => !theirFence.has(client)).sort(byNumber);
}

/** True for an empty answer, which means that the other side has nothing we lack. */
export function isNothing({ update, fence, summary }: DocumentDifference): boolean {
  return update.length === 0 && fence.length === 0 && summary === undefined;
}

/** Stands for a piece of a file in a stream. The receiver asks for the piece later. */
export function announcementOf(name: string): DocumentDifference {
  return { name, incarnation: 0, fence: [], update: NOTHING, summary: undefined };
}

export function isAnnouncement({ name, incarnation }: DocumentDifference): boolean {
  return incarnation === 0 && isPieceName(name);
}

function byNumber(a: number, b: number): number {
  return a - b;
}
