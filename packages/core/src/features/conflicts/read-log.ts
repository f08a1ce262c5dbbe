/** Reads the log of an incarnation for a replay, in the worker thread. */
import { ONLINE_MS } from "@yarrow/content/conflicts";
import type { Row } from "@yarrow/content/conflicts";
import { readRows } from "@yarrow/replica";
import type { ArrivalSequence, SnapshotRow, Store } from "@yarrow/replica";
import type { NamedIncarnation } from "../../companions/records.ts";
import { LineageReader, idOf, ownIdentity } from "../lineage/index.ts";

export interface StoredRow extends Row {
  readonly name: string;
  readonly sequence: ArrivalSequence;
}

/** Which rows count as the edits of connected editors. */
export interface Liveness {
  /** Later local edits have come from connected editors. */
  readonly liveAfter: ArrivalSequence;
  /** This peer has received the other rows as a follower. */
  readonly isInherited?: boolean;
}

/** The former names of a document whose logs are read to describe a conflict. */
const FORMER_NAMES_MAX = 8;

/** The latest snapshot that ends at or before `through`, if there is one, and the rows after it. */
export function readLog(
  store: Store,
  { name, incarnation }: NamedIncarnation,
  through: ArrivalSequence,
  { liveAfter, isInherited = false }: Liveness = { liveAfter: Number.POSITIVE_INFINITY },
): { readonly snapshot: Uint8Array[]; readonly rows: StoredRow[] } {
  const id = store.readDocument(name)?.id ?? 0;
  const read = (kind: SnapshotRow["kind"]): SnapshotRow | undefined => {
    const found = store.readSnapshot(id, incarnation, kind);
    return found?.update === undefined ? undefined : found;
  };
  const headEnd = store.readSnapshotHeader(id, incarnation, "head")?.sequence ?? Number.POSITIVE_INFINITY;
  const first = store.readLog(id, incarnation, 0, 1)[0]?.sequence ?? Number.POSITIVE_INFINITY;
  const start =
    (headEnd <= through ? read("head") : undefined) ?? read("base") ?? (headEnd < first ? read("head") : undefined);
  const rows: StoredRow[] = [];
  // An editor joins the texts that two sites have typed into one empty paragraph. No user watches that edit.
  let repairedMs = Number.NEGATIVE_INFINITY;
  for (const { sequence, arrivedMs, segments = [] } of readRows(store, { id, incarnation }, start?.sequence ?? 0)) {
    const isLive = sequence > liveAfter && arrivedMs > repairedMs + ONLINE_MS;
    if (segments.some(({ source }) => source === "repair")) repairedMs = arrivedMs;
    rows.push({ name, sequence, arrivedMs, segments, isLive, isUnexamined: isInherited && sequence <= liveAfter });
  }
  return { snapshot: start === undefined ? [] : [start.update!], rows };
}

/** The last position that every sender of a late update in the rows after `after` had reached. */
export function positionOfLateSenders(
  store: Store,
  document: Parameters<typeof readRows>[1],
  after: ArrivalSequence,
): ArrivalSequence {
  let position = after;
  for (const { segments = [] } of readRows(store, document, after))
    for (const { behind } of segments) if (behind?.isLate) position = Math.min(position, behind.position);
  return position;
}

/** The updates of an incarnation's log, beginning with the latest. */
export function* readLatestUpdates(store: Store, { name, incarnation }: NamedIncarnation): Generator<Uint8Array> {
  const id = store.readDocument(name)?.id ?? 0;
  let [row] = store.readLogBefore(id, store.lastSequence() + 1, 1);
  for (; row !== undefined && row.incarnation >= incarnation; [row] = store.readLogBefore(id, row.sequence, 1))
    for (const { update } of row.segments?.toReversed() ?? []) yield update;
}

/**
 * All that this peer still has of a document, also under its former names. Unlike the latest snapshot, it has the
 * blocks that were removed within the history window.
 */
export function readWholeLog(store: Store, place: NamedIncarnation): StoredRow[] {
  const reader = new LineageReader(store);
  const places = [place];
  // What this peer had under a former name may be an unrelated document, with other readers.
  const leadsHere = (source: NamedIncarnation): boolean => {
    const identity = ownIdentity(store, source);
    return reader
      .following(identity)
      .lineageOf(source)
      .to.some((target) => idOf(target) === idOf(places[0]!));
  };
  for (let source; places.length <= FORMER_NAMES_MAX && (source = reader.lineageOf(places[0]!).from.find(leadsHere));)
    places.unshift(source);
  return places.flatMap((one) => {
    const { snapshot, rows } = readLog(store, one, 0);
    const segments = snapshot.map((update) => ({ update, principal: "", source: "repair" as const }));
    return [{ name: one.name, sequence: 0, arrivedMs: 0, isLive: false, segments }, ...rows];
  });
}
