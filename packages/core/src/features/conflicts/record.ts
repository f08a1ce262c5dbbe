/** Decides how findings are stored: in a ledger, or beyond the limits in one version of the losing side. */
import { createHash } from "node:crypto";
import {
  assemble,
  detailOf,
  difference,
  encodeFinding,
  encodeIdSet,
  idsOf,
  pathOf,
  restoreHidden,
} from "@yarrow/content/conflicts";
import { union, valueOf } from "@yarrow/content/conflicts";
import type { Described, Finding, IdSet } from "@yarrow/content/conflicts";
import { YarrowError, toHex } from "@yarrow/protocol";
import { loadDoc, pastRecord, readEnded } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import type { NamedIncarnation } from "../../companions/records.ts";
import { randomClientId } from "../../documents/client-id.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { keptWrites } from "../lineage/index.ts";
import { removalOf } from "../versions/index.ts";
import { CONFLICTS_MAX, CONFLICT_BYTES_FREE, CONFLICT_BYTES_MAX, CONFLICT_BYTES_PER_BYTE } from "./limits.ts";
import { SURPLUS_PAUSE_MAX_MS } from "./limits.ts";
import { NO_IDS, readKept } from "./kept-versions.ts";
import { restoreOptions } from "./list-changes.ts";
import { addTo, encodeResolved } from "./open-conflicts.ts";
import type { Recorded } from "./open-conflicts.ts";

export interface Rules {
  readonly schema: string | undefined;
  /** The keys whose overwritten values are not recorded. */
  readonly ignored: readonly string[];
}

export interface Recording {
  readonly writes: StateWrite[];
  /** If it is set, nothing can be recorded for this long. */
  readonly waitMs?: number | undefined;
}

const SURPLUS_LABEL = "The losing side of more conflicts than are listed one by one";
/** The root of that version which lists the values that have no place in it. */
const UNPLACED_ROOT = "conflicts";

/** Errors: YARROW_VERSION_LIMIT. */
export function record(
  store: Store,
  place: NamedIncarnation,
  known: Recorded,
  { findings: found, replaced }: Described,
  { schema, ignored }: Rules,
): Recording {
  const idsWhere = (test: (finding: Finding) => boolean): IdSet =>
    union(known.resolved, idsOf(known.findings.filter(test).flatMap(({ pieces }) => pieces)));
  const all = idsWhere(() => true);
  const named = idsWhere((one) => one.users.length > 0);
  const detailed = new Map(
    [...new Set(found.map(detailOf))].map((least) => [least, idsWhere((one) => detailOf(one) >= least)]),
  );
  const adds = ({ pieces }: Pick<Finding, "pieces">, to: IdSet): boolean =>
    difference(idsOf(pieces), to).clients.size > 0;
  // Each site knows only its own user.
  const addsRival = ({ rivals, users, pieces }: Finding): boolean =>
    rivals !== undefined &&
    adds(
      { pieces },
      idsWhere((one) => one.pieces[0]?.id[0] === pieces[0]!.id[0] && users.every((user) => one.users.includes(user))),
    );
  // Another peer may have recorded the same content without knowing its place or its author.
  const findings = found.filter(
    (one) =>
      !isIgnored(one, ignored) &&
      (adds(one, detailed.get(detailOf(one))!) || (one.users.length > 0 && adds(one, named)) || addsRival(one)),
  );
  const settled = difference(replaced, known.resolved);
  const resolved = settled.clients.size === 0 ? [] : [encodeResolved(settled)];
  const entries = encodeWithin(store, place, known, findings);
  if (entries !== undefined)
    return {
      writes: entries.length + resolved.length === 0 ? [] : [addTo(store, place, { findings: entries, resolved })],
    };
  // Rivals are visible, and so need no version.
  const surplus = findings.filter((one) => one.rivals === undefined && adds(one, all));
  return surplus.length === 0 ? { writes: [] } : keepSurplus(store, place, surplus, settled, schema);
}

/** A plain object is one value, and is ignored if nothing else has changed in it. */
function isIgnored({ place: { kind, changes = [] }, pieces }: Finding, ignored: readonly string[]): boolean {
  const has = (key: unknown): boolean => ignored.includes(key as string);
  return (
    kind === "overwritten" && (has(pieces[0]?.key) || (changes.length > 0 && changes.every(([path]) => path.some(has))))
  );
}

/** Undefined if the findings would exceed a limit. */
export function encodeWithin(
  store: Store,
  place: NamedIncarnation,
  known: Recorded,
  findings: readonly Finding[],
): Uint8Array[] | undefined {
  if (findings.length === 0) return [];
  if (countOf([...known.findings, ...findings], known.resolved) > CONFLICTS_MAX) return undefined;
  const entries = encodeFitting(store, place, known, findings);
  return entries.length === findings.length ? entries : undefined;
}

/** The number of conflicts that the findings can be listed as. */
export function countOf(findings: readonly Finding[], resolved: IdSet): number {
  const joins = new Set(
    findings.flatMap(({ rivals, join, block, place }) => ((rivals ?? join ?? block) === undefined ? [] : place.id)),
  );
  return assemble(findings, resolved).length + 2 * joins.size;
}

/** The first findings, as far as they stay within the limit on bytes. */
export function encodeFitting(
  store: Store,
  place: NamedIncarnation,
  known: Recorded,
  findings: readonly Finding[],
): Uint8Array[] {
  const sizeOf = (entries: readonly Uint8Array[]): number => entries.reduce((sum, { length }) => sum + length, 0);
  let documentBytes: number | undefined;
  let bytes = sizeOf(known.ledgers.flatMap((ledger) => ledger.findings));
  const entries: Uint8Array[] = [];
  for (const finding of findings) {
    entries.push(encodeFinding(finding));
    bytes += entries.at(-1)!.length;
    if (bytes <= CONFLICT_BYTES_FREE) continue;
    documentBytes ??= sizeOf(readEnded(store, store.readDocument(place.name)!, place.incarnation));
    if (bytes > Math.min(CONFLICT_BYTES_MAX, CONFLICT_BYTES_FREE + CONFLICT_BYTES_PER_BYTE * documentBytes))
      return entries.slice(0, -1);
  }
  return entries;
}

/** Restores the findings in a copy of the document, or of the version that this one then replaces. */
function keepSurplus(
  store: Store,
  place: NamedIncarnation,
  findings: readonly Finding[],
  settled: IdSet,
  schema: string | undefined,
): Recording {
  const earlier = readKept(store, place.name).filter(({ generation }) => generation !== undefined);
  const [previous] = earlier.sort((left, right) => right.generation! - left.generation!);
  const waitMs = previous && Math.min(SURPLUS_PAUSE_MAX_MS, 1_000 * 2 ** previous.generation!);
  if (previous !== undefined && Math.abs(Date.now() - previous.atMs) < waitMs!)
    return { writes: [], waitMs: Math.min(waitMs!, previous.atMs + waitMs! - Date.now()) };
  const parts =
    previous === undefined ? readEnded(store, store.readDocument(place.name)!, place.incarnation) : [previous.update];
  const doc = loadDoc(parts, new Uint8Array(), { gc: true });
  const client = (doc.clientID = randomClientId());
  const restorers = new Set([client, ...(previous?.unseen ?? []).map(([restorer]) => restorer)]);
  // The copy is there to be read, so elements may stand beside those that they have replaced.
  const conflicts = assemble(findings, NO_IDS).map((one) => ({ ...one, place: { ...one.place, isChange: false } }));
  const isProtected = ({ id }: Y.Item): boolean => restorers.has(id.client);
  const { failed } = restoreHidden(doc, conflicts, {
    ...restoreOptions(store, place.name, schema, true),
    client,
    isProtected,
  });
  // As JSON text, because the value may be nested as deeply as a document allows.
  const unplaced = failed.map((one) =>
    JSON.stringify({ root: one.place.root, path: pathOf(one), value: valueOf(one) }),
  );
  if (unplaced.length > 0) doc.getArray(UNPLACED_ROOT).push(unplaced);
  const state = Y.encodeStateAsUpdate(doc);
  const ids = idsOf(findings.flatMap(({ pieces }) => pieces));
  const writes = keptWrites(store, place, {
    // Peers that have found the same content choose the same id.
    id: `v${createHash("sha256")
      .update(`surplus ${sorted(ids)}`)
      .digest("hex")
      .slice(0, 24)}`,
    label: SURPLUS_LABEL,
    fingerprint: toHex(pastRecord({ parts: [state] }, store.readClusterId()!).fingerprint),
    state,
    unseen: [...restorers].map((restorer) => [restorer, 0, Y.getState(doc.store, restorer)]),
    conflict: conflicts.every((one) => one.place.kind === "overwritten") ? "overwritten" : "orphaned",
    generation: (previous?.generation ?? -1) + 1,
  });
  if (writes === undefined)
    throw new YarrowError(
      "YARROW_VERSION_LIMIT",
      "it has reached the limits for conflicts and for versions; remove some",
    );
  const removal = previous === undefined ? [] : removalOf(store, place.name, previous.id);
  return { writes: [...writes, addTo(store, place, { resolved: [encodeResolved(union(ids, settled))] }), ...removal] };
}

function sorted({ clients }: IdSet): string {
  return encodeIdSet({ clients: new Map([...clients].sort(([left], [right]) => left - right)) });
}
