/** Reads the open conflicts of a document from its ledgers and kept versions, in the worker thread. */
import { assemble, decodeFinding, decodeIdSet, difference, encodeIdSet, openRivals } from "@yarrow/content/conflicts";
import {
  idSetOf,
  idsOf,
  intersection,
  openBlocks,
  openWords,
  overlaps,
  rangesOf,
  union,
} from "@yarrow/content/conflicts";
import type {
  BlockConflict,
  Finding,
  HiddenContent,
  IdSet,
  RivalConflict,
  WordConflict,
} from "@yarrow/content/conflicts";
import { lastAlive } from "@yarrow/protocol";
import type { Store } from "@yarrow/replica";
import type * as Y from "yjs";
import type { Conflict } from "../../api/conflicts.ts";
import { addEntries, readLedgers, removeEntries } from "../../companions/conflict-ledger.ts";
import type { Entries, Ledger } from "../../companions/conflict-ledger.ts";
import { incarnationOf, loadAlive, unlessDamaged } from "../../documents/reader.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { holderOf } from "../../companions/stored-version.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { isOfFormer, ownIdentity } from "../lineage/index.ts";
import { removalOf } from "../versions/index.ts";
import { docOf, hasAllEdits, partsOf, readKept, receiptOf, unseenIn, visibleIn, writtenIn } from "./kept-versions.ts";
import type { KeptVersion } from "./kept-versions.ts";

/** What the ledgers of a name say. */
export interface Recorded {
  readonly ledgers: readonly (Ledger & { readonly decoded: readonly Finding[] })[];
  readonly findings: readonly Finding[];
  readonly resolved: IdSet;
}

export interface OpenConflict {
  readonly id: string;
  readonly kind: Conflict["kind"];
  readonly atMs: number;
  /** One, unless it has `version`, `rival`, `word`, `block` or `unlisted`. */
  readonly parts: readonly HiddenContent[];
  readonly ids: IdSet;
  readonly version?: KeptVersion | undefined;
  readonly rival?: RivalConflict;
  readonly word?: WordConflict;
  readonly block?: BlockConflict;
  /** It stands for at least this many joined words, which exceed the limits. */
  readonly unlisted?: number;
  /** After a move: the user who has made all that forwarding `version` would bring along, or null. */
  readonly lateBy?: string | null | undefined;
  /** Whether it arose in a deleted document, and another has the name now. */
  readonly isFormer?: boolean;
}

/** Stored versions that hold late typing may have only this label to say so, and no `conflict`. */
const LATE_LABEL = "Edits in blocks that a write had moved or deleted";

/** A document has one such conflict. It is listed after the words that were found with it. */
const SURPLUS_ID = `c${"f".repeat(24)}`;

const FORMER = { kind: "deleted", isFormer: true } as const;

export function readRecorded(store: Store, name: string): Recorded {
  const ledgers = readLedgers(store, name).map((ledger) => ({
    ...ledger,
    decoded: ledger.findings.map(decodeFinding),
  }));
  return {
    ledgers,
    findings: ledgers.flatMap(({ decoded }) => decoded),
    resolved: resolvedIn(ledgers),
  };
}

export function resolvedIn(ledgers: readonly Ledger[]): IdSet {
  return idSetOf(ledgers.flatMap(({ resolved }) => resolved.flatMap((entry) => rangesOf(decodeResolved(entry)))));
}

/**
 * The conflicts of an earlier document of the name are listed as `deleted`. Their paths mean nothing in the present
 * one, unless that was restored from it.
 */
export function readOpen(
  store: Store,
  name: string,
  present: () => Y.Doc | undefined = presentOf(store, name),
  { ledgers, resolved }: Recorded = readRecorded(store, name),
): OpenConflict[] {
  const open: OpenConflict[] = [];
  const versions = readKept(store, name).filter(({ conflict }) => conflict !== "none");
  // Peers may each keep a state of a deleted document. What several of them have is listed with the largest.
  let taken = resolved;
  const larger: KeptVersion[] = [];
  for (const version of versions.sort((left, right) => right.bytes - left.bytes || (left.id < right.id ? -1 : 1))) {
    const doc = docOf(version);
    const shown = visibleIn(doc, unseenIn(version));
    const ids = difference(shown, taken);
    const addsNothing = version.unseen !== undefined && ids.clients.size === 0 && hasOnlyInsertions(version);
    // Edits that show nothing, such as a value that was set and cleared, are listed too. Otherwise no user would
    // learn of their version.
    const isOmitted =
      addsNothing && (isResolved(version, shown, resolved) || larger.some((other) => hasAllEdits(other, version)));
    larger.push(version);
    if (isOmitted) continue;
    taken = union(taken, ids);
    const kind = version.conflict ?? (version.label === LATE_LABEL ? "orphaned" : "deleted");
    const parts = partsOf(doc, version, version.unseen && ids);
    const former = kind !== "deleted" && isOfFormer(store, name, holderOf(version), version.origins) && FORMER;
    const { id, atMs, late } = version;
    const lateBy = late && (carriesOthers(version, doc, versions, resolved) ? null : late.by);
    open.push({ id, kind: kind as Conflict["kind"], atMs, parts, ids, version, lateBy, ...former });
  }
  for (const [isFormer, own] of Map.groupBy(ledgers, ({ holder, origins }) =>
    isOfFormer(store, name, holder, origins),
  )) {
    const findings = own.flatMap(({ decoded }) => decoded);
    if (!isFormer) open.push(...visibleConflicts(findings, resolved, present));
    for (const part of assemble(findings, taken)) {
      const { id, place, atMs } = part;
      open.push({
        id,
        kind: place.kind,
        atMs,
        parts: [part],
        ids: difference(part.ids, taken),
        ...(isFormer && FORMER),
      });
    }
  }
  // The sides of one word stay together.
  const keyOf = ({ id, word, block }: OpenConflict): string => `${((word ?? block)?.group ?? id).slice(1)}${id}`;
  return open.sort((left, right) => left.atMs - right.atMs || (keyOf(left) < keyOf(right) ? -1 : 1));
}

/** The writes that close whatever holds only these ids, and the given version. */
export function resolve(
  store: Store,
  name: string,
  ids: IdSet,
  version?: string,
  { ledgers, resolved }: Recorded = readRecorded(store, name),
): StateWrite[] {
  const all = union(resolved, ids);
  const isSettled = (set: IdSet): boolean => difference(set, all).clients.size === 0;
  const kept = readKept(store, name);
  const chosen = kept.find(({ id }) => id === version);
  const isAffected = (one: KeptVersion): boolean =>
    overlaps(unseenIn(one), ids) || (chosen !== undefined && one.unseen !== undefined && hasAllEdits(chosen, one));
  const versions = kept.filter(
    (one) =>
      one === chosen || (hasOnlyInsertions(one) && isAffected(one) && isSettled(visibleIn(docOf(one), unseenIn(one)))),
  );
  return [
    ...(ids.clients.size === 0 ? [] : [markResolved(store, name, ids)]),
    ...ledgers.flatMap((ledger) => {
      const findings = ledger.findings.filter((_, at) => isSettled(idsOf(ledger.decoded[at]!.pieces)));
      return removeEntries(ledger, { findings });
    }),
    ...versions.flatMap(({ id }) => removalOf(store, name, id)),
  ];
}

/** The findings that stand for joined words beyond the limits. */
export function openSurplus({ findings, resolved }: Pick<Recorded, "findings" | "resolved">): Finding[] {
  return findings.filter(({ unlisted, pieces }) => unlisted !== undefined && !overlaps(idsOf(pieces), resolved));
}

export function markResolved(store: Store, name: string, ids: IdSet): StateWrite {
  const current = incarnationOf(store, name);
  return addTo(store, { name, incarnation: lastAlive(current) }, { resolved: [encodeResolved(ids)] });
}

/** Adds entries to the ledger of this peer's own document in that place. */
export function addTo(store: Store, place: NamedIncarnation, entries: Partial<Entries>): StateWrite {
  return addEntries({ ...place, origins: ownIdentity(store, place).origins }, entries);
}

export function encodeResolved(ids: IdSet): Uint8Array {
  return Buffer.from(encodeIdSet(ids), "base64");
}

/** Loads the document when it is first needed. The conflicts of a damaged one can still be listed. */
export function presentOf(store: Store, name: string): () => Y.Doc | undefined {
  let doc: Y.Doc | undefined;
  return () => (doc ??= unlessDamaged(() => loadAlive(store, name)));
}

/** The conflicts about content that the document still shows. */
function visibleConflicts(
  findings: readonly Finding[],
  resolved: IdSet,
  present: () => Y.Doc | undefined,
): OpenConflict[] {
  const base = { kind: "overwritten", parts: [] } as const;
  const surplus = openSurplus({ findings, resolved });
  const doc =
    surplus.length > 0 || findings.some(({ rivals, join, block }) => (rivals ?? join ?? block) !== undefined)
      ? present()
      : undefined;
  if (doc === undefined) return [];
  const words = openWords(doc, findings, resolved);
  const rivals = openRivals(doc, findings, union(resolved, ...words.map(({ ids }) => ids)));
  const open: OpenConflict[] = [
    ...words.map((word) => ({ ...base, id: word.id, atMs: word.atMs, ids: word.ids, word })),
    ...openBlocks(doc, findings, resolved).map((block) => ({
      ...base,
      id: block.id,
      atMs: block.atMs,
      ids: block.ids,
      block,
    })),
    ...rivals.map((rival) => ({ ...base, id: rival.id, atMs: rival.atMs, ids: rival.ids, rival })),
  ];
  if (surplus.length === 0) return open;
  const ids = idsOf(surplus.flatMap(({ pieces }) => pieces));
  const atMs = Math.max(...surplus.map((one) => one.atMs));
  return [...open, { ...base, id: SURPLUS_ID, atMs, ids, unlisted: Math.max(...surplus.map((one) => one.unlisted!)) }];
}

/** Whether a user has restored the version, or has settled all that it shows under another one. */
function isResolved({ id }: KeptVersion, shown: IdSet, resolved: IdSet): boolean {
  return (
    overlaps(receiptOf(id), resolved) || (shown.clients.size > 0 && difference(shown, resolved).clients.size === 0)
  );
}

/** Whether `unseen` is all that the version was kept for. */
function hasOnlyInsertions({ waiting, late }: KeptVersion): boolean {
  return waiting === undefined && late?.removals === undefined && late?.file === undefined;
}

/** A kept edit counts as seen, so a later state can contain one that is another user's, or that was dismissed. */
function carriesOthers(version: KeptVersion, doc: Y.Doc, all: readonly KeptVersion[], resolved: IdSet): boolean {
  const others = all.filter(({ late }) => late !== undefined && late.by !== version.late?.by);
  const foreign = union(resolved, difference(union(...others.map(unseenIn)), unseenIn(version)));
  return visibleIn(doc, intersection(foreign, writtenIn(doc))).clients.size > 0;
}

function decodeResolved(entry: Uint8Array): IdSet {
  return decodeIdSet(Buffer.from(entry).toString("base64"));
}
