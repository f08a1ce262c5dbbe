/**
 * Lineage records: replicated facts about how a document moved between names. A record is a reserved name without
 * content, and is never changed or removed, so the records of all peers merge as a set. Like the names of documents,
 * they outlive an erasure.
 *
 *   r/<key>/<incarnation>/begun/<key>/<incarnation>   a rename of the first has created the second; its fence says with what
 *   r/<key>/<incarnation>/to/<key>/<incarnation>      that rename has also ended the first
 *   r/<key>/<incarnation>/from/<key>/<incarnation>    the same fact, stored under the target
 *   r/<key>/<incarnation>/erased/all[/<origin>]       erase this incarnation, and whatever it was renamed to
 *   r/<key>/<incarnation>/erased/only[/<origin>]      erase only this incarnation; an origin spares other documents in it
 *   r/<key>/<incarnation>/spared                      an erasure of the name has spared its rename, without knowing the target
 *   r/<key>/<incarnation>/waiting                     a kept version of it has updates with missing dependencies
 *   k/<key>/<version id>                              this version holds edits that a deletion had not seen
 *   k/<key>/conflicts                                 this name has had a ledger of conflicts
 *   x/<version id>/<key>                              a user has removed this version under this name
 *   a/<key>/<incarnation>                             the application had no content for the name after this deletion
 *   o/<key>/<incarnation>                             the call that made this deletion has returned without removing the row
 *   m/<key>/<incarnation>/<move id>                   this move from another space has created the incarnation
 */
import type { DocumentKey, Incarnation } from "@yarrow/protocol";
import { RESERVED_PREFIX, decodeFence, documentKey } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow, Origin, Store } from "@yarrow/replica";

export const LINEAGE_PREFIX = `${RESERVED_PREFIX}r/`;
export const KEPT_PREFIX = `${RESERVED_PREFIX}k/`;
const REMOVED_PREFIX = `${RESERVED_PREFIX}x/`;

export type RecordStore = Pick<Store, "readDocument" | "readDocumentByKey" | "listDocuments">;

/** One document under one name, from its creation or rename until its deletion or next rename. */
export interface NamedIncarnation {
  readonly name: string;
  readonly incarnation: Incarnation;
}

export type ErasureReach = "all" | "only";

export interface Erasure {
  readonly reach: ErasureReach;
  /** The origin of the erased document, or none if it is unknown. */
  readonly origins: readonly Origin[];
}

/** The records of one incarnation. */
export interface Lineage {
  readonly begun: NamedIncarnation[];
  readonly to: NamedIncarnation[];
  readonly from: NamedIncarnation[];
  readonly erasures: Erasure[];
  /** The widest reach among them. */
  erased?: ErasureReach | undefined;
  /** When the last of these records arrived. */
  sequence: ArrivalSequence;
  /** A record refers to a name that has not reached this peer yet. */
  isIncomplete?: true;
}

export const NO_LINEAGE: Readonly<Lineage> = { begun: [], to: [], from: [], erasures: [], sequence: 0 };

export function begunRecord(source: NamedIncarnation, target: NamedIncarnation): string {
  return `${LINEAGE_PREFIX}${pathOf(source)}/begun/${pathOf(target)}`;
}

export function renamedRecords(source: NamedIncarnation, target: NamedIncarnation): string[] {
  const [from, to] = [pathOf(source), pathOf(target)];
  return [`${LINEAGE_PREFIX}${from}/to/${to}`, `${LINEAGE_PREFIX}${to}/from/${from}`];
}

/** For the record that ends a rename: the record with which it began, and the key of its target. */
export function parseRenamedRecord(name: string): { begun: string; targetKey: string } | undefined {
  if (!name.startsWith(LINEAGE_PREFIX)) return undefined;
  const [, , kind, targetKey = ""] = name.slice(LINEAGE_PREFIX.length).split("/");
  return kind === "to" ? { begun: name.replace("/to/", "/begun/"), targetKey } : undefined;
}

export function erasedRecords(erased: NamedIncarnation, { reach, origins }: Erasure): string[] {
  const record = `${LINEAGE_PREFIX}${pathOf(erased)}/erased/${reach}`;
  return origins.length === 0 ? [record] : origins.map((origin) => `${record}/${origin}`);
}

export function widestReach(erasures: readonly Erasure[]): ErasureReach | undefined {
  return erasures.some(({ reach }) => reach === "all") ? "all" : erasures[0]?.reach;
}

export function sparedRecord(renamed: NamedIncarnation): string {
  return `${LINEAGE_PREFIX}${pathOf(renamed)}/spared`;
}

export function waitingRecord(deleted: NamedIncarnation): string {
  return `${LINEAGE_PREFIX}${pathOf(deleted)}/waiting`;
}

export function keptRecord(name: string, id: string): string {
  return `${KEPT_PREFIX}${documentKey(name)}/${id}`;
}

export function removedRecord(name: string, id: string): string {
  return `${REMOVED_PREFIX}${id}/${documentKey(name)}`;
}

export function absentRecord(deletion: NamedIncarnation): string {
  return `${RESERVED_PREFIX}a/${pathOf(deletion)}`;
}

export function owedRecord(deletion: NamedIncarnation): string {
  return `${RESERVED_PREFIX}o/${pathOf(deletion)}`;
}

export function movedRecord(target: NamedIncarnation, move: string): string {
  return `${RESERVED_PREFIX}m/${pathOf(target)}/${move}`;
}

/** Whether a user has removed the version under any name. */
export function wasEverRemoved(store: RecordStore, id: string): boolean {
  return listAll(store, `${REMOVED_PREFIX}${id}/`).length > 0;
}

/** The records of a name, by incarnation in ascending order. */
export function readLineage(store: RecordStore, name: string): Map<Incarnation, Lineage> {
  const prefix = `${LINEAGE_PREFIX}${documentKey(name)}/`;
  const found = new Map<Incarnation, Lineage>();
  const others = new Map<string, DocumentRow | undefined>();
  for (const row of listAll(store, prefix)) {
    const [own, kind, key = "", number] = row.name.slice(prefix.length).split("/");
    const lineage = found.getOrInsert(Number(own), { begun: [], to: [], from: [], erasures: [], sequence: 0 });
    lineage.sequence = Math.max(lineage.sequence, row.lastSequence);
    if (kind === "erased") {
      lineage.erasures.push({ reach: key === "all" ? "all" : "only", origins: number ? [Number(number)] : [] });
      lineage.erased = widestReach(lineage.erasures);
    }
    if (kind !== "begun" && kind !== "to" && kind !== "from") continue;
    const other = others.getOrInsertComputed(key, () => store.readDocumentByKey(key as DocumentKey));
    if (other === undefined) lineage.isIncomplete = true;
    else lineage[kind].push({ name: other.name, incarnation: Number(number) });
  }
  return new Map([...found].sort(([left], [right]) => left - right));
}

/** The key of the document that a record or a companion is about. */
export function ownerKeyOf(reservedName: string): DocumentKey | undefined {
  const path = reservedName.slice(RESERVED_PREFIX.length);
  return /^(?:[crk]|x\/\w+)\/([0-9a-f]{16})(?:\/|$)/.exec(path)?.[1] as DocumentKey | undefined;
}

export function listAll(store: Pick<Store, "listDocuments">, prefix: string): DocumentRow[] {
  const rows = store.listDocuments({ prefix, limit: Number.MAX_SAFE_INTEGER, include: "all" });
  return rows.filter(({ incarnation }) => incarnation > 0);
}

/** Empty if the document has never existed, or if its fence is damaged. */
export function fenceOf(row: DocumentRow | undefined): Set<number> {
  return row?.fence === undefined ? new Set() : decodeFence(row.fence);
}

function pathOf({ name, incarnation }: NamedIncarnation): string {
  return `${documentKey(name)}/${incarnation}`;
}
