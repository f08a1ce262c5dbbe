/**
 * Content jobs for the worker thread, which reads the document from the store itself.
 *
 * A write loads the document as it was at the base, edits that copy, and returns the resulting update. To Yjs the caller
 * is then one more editor that was briefly offline. `record-edit.ts` merges its edit with everything written since.
 */
import { createHash } from "node:crypto";
import { DELETED_SINCE, baseRequired, formatBase, parseBase, unknownBase } from "@yarrow/content";
import type { Base } from "@yarrow/content";
import {
  editFile,
  editRoot,
  editTextFile,
  markOf,
  recordEdit,
  recordFieldPatch,
  recordFirstPatch,
  renderEarlier,
  renderEdited,
  renderRoot,
  restoreBlocks,
  rootsThatShowContent,
} from "@yarrow/content/algorithms";
import type { EditTarget, EditedRoot, LateContent, RecordedEdit } from "@yarrow/content/algorithms";
import type { HiddenByWrite } from "@yarrow/content/conflicts";
import { isAlive, lastDeletion, writtenIncarnation, unlessInvalid } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { decodeFence, decodeStateVector, encodeStateOf, findState, mergeUpdates, readSince } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow } from "@yarrow/replica";
import { loadDoc, skipTombstones } from "@yarrow/replica/content";
import * as Y from "yjs";
import { readRecorded, recordWrite, resolve } from "../conflicts/thread.ts";
import { readDocument, readForEdit, requireLiving, storedBytes, unlessDamaged } from "../../documents/reader.ts";
import { emptyDocumentUpdate } from "../../documents/empty-document.ts";
import { OwnClients } from "../../documents/own-clients.ts";
import type {
  Carried,
  ContentEdit,
  ContentRead,
  Observed,
  PreparedEdit,
  Removal,
  RenderedContent,
  VersionState,
} from "./content-work.ts";
import { snapshotTask, withSnapshot } from "../../store/connections/snapshots.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { SMALL_DOCUMENT_BYTES_MAX, SMALL_VALUES_MAX } from "./limits.ts";
import { keepPatched, takePatched } from "./patched-docs.ts";
import type { LoadedDoc } from "./patched-docs.ts";
import { readParts } from "./recent-states.ts";
import { renderMarkdownAgain } from "./stored-markdown.ts";

/** The current state of a document. It has no parts if the document is deleted or was never written. */
interface Current extends Base {
  readonly parts: readonly Uint8Array[];
  /** Set if the document is loaded already. A merge patch that follows another then has no parts. */
  readonly loaded?: LoadedDoc | undefined;
  readonly fence?: Uint8Array | undefined;
  /** The end of the log when it was read. */
  readonly sequence?: ArrivalSequence;
}

interface Prepared extends PreparedEdit {
  readonly hides: (HiddenByWrite & { readonly client: number }) | undefined;
  /** After a write under own ids: the current state with the edit. */
  readonly doc: Y.Doc | undefined;
}

/**
 * Writes without a base that get a derived client id, per document and process. An occasional write is then applied
 * once even if it is repeated at another peer, while a frequent writer soon stops adding ids.
 */
const DERIVED_WRITES_MAX = 4;

const UNUSED: Current = { parts: [], ...stateOf(undefined) };

export const TASKS = { read, edit, preview, convert, carry: snapshotTask(carry) };

/** Prepares a write without a base on the main thread. Returns undefined if the document is too large for that. */
export function editSmall(store: SqliteStore, name: string, request: ContentEdit): PreparedEdit | undefined {
  const row = store.readDocument(name);
  if (row === undefined) return prepare(name, request, UNUSED, UNUSED.parts);
  const bytes = storedBytes(row);
  if (bytes > SMALL_DOCUMENT_BYTES_MAX) return undefined;
  const document = readForEdit(store, row);
  const parts = unlessDamaged(() => document?.parts() ?? []);
  if (parts === undefined) return undefined;
  const current = { parts, sequence: store.lastSequence(), ...stateOf(row) };
  const direct = document?.state === "whole" && recordFieldPatch(targetOf(name, request, current, parts), request);
  if (direct) return preparedOf(name, request, current, parts, direct, parts);
  const loaded = { doc: load(parts), bytes };
  if (storedValues(loaded.doc) > SMALL_VALUES_MAX) return undefined;
  return prepare(name, request, { ...current, loaded }, parts);
}

/** Shared text counts as infinite, because comparing even a short one with a new string can take long. */
function storedValues({ store }: Y.Doc): number {
  let count = 0;
  for (const struct of [...store.clients.values()].flat()) {
    if (!(struct instanceof Y.Item) || struct.deleted) continue;
    const { content } = struct;
    if (content instanceof Y.ContentType || content instanceof Y.ContentBinary) count++;
    else count += content instanceof Y.ContentAny ? valuesIn(content.arr) : Number.POSITIVE_INFINITY;
  }
  return count;
}

function valuesIn(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  return Object.values(value).reduce((sum: number, field) => sum + 1 + valuesIn(field), 0);
}

function read(folder: string, name: string, request: ContentRead): RenderedContent {
  const { root, format, update, isBase, isRepeated } = request;
  if (update !== undefined) {
    const doc = load(isBase === true ? [update] : skipTombstones([update]));
    if (isRepeated === true && format === "markdown")
      return { format, ...renderMarkdownAgain(folder, name, doc, root), base: "", fingerprint: "" };
    const later = (): Y.Doc => load(withSnapshot(folder, (store) => readCurrent(store, name)).parts);
    const rendered = isBase === true ? renderEarlier(doc, later, root, format) : renderRoot(doc, root, format);
    return { format, ...rendered, base: "", fingerprint: "" };
  }
  const { current, state } = withSnapshot(folder, (store) => ({
    state: requireLiving(name, readDocument(store, name)).state,
    current: readCurrent(store, name),
  }));
  const rendered = renderRoot(load(skipTombstones(current.parts)), root, format);
  return {
    format,
    ...rendered,
    base: formatBase(current),
    fingerprint: current.fingerprint,
    ...(state === "incomplete" && { incomplete: true }),
  };
}

/** The current state, and the parts of the state that the request is based on. */
function readStates(folder: string, name: string, request: ContentEdit): { current: Current; parts: Current["parts"] } {
  const { base } = request;
  return withSnapshot(folder, (store) => {
    const found = readCurrent(store, name, request);
    return { current: found, parts: base === undefined ? found.parts : readBase(store, name, base, found) };
  });
}

/** Prepares a write that will not be stored, and renders its result. */
function preview(folder: string, name: string, given: ContentEdit): PreparedEdit {
  const request = { ...given, own: undefined };
  const { current, parts } = readStates(folder, name, request);
  const { hides: _hides, doc: _doc, ...prepared } = prepare(name, request, current, parts);
  const edited = load(prepared.update === undefined ? current.parts : [...current.parts, prepared.update]);
  return { ...prepared, preview: renderEdited(edited, prepared.root, request) };
}

function edit(folder: string, name: string, request: ContentEdit): PreparedEdit {
  const { current, parts } = readStates(folder, name, request);
  const { hides, doc, ...prepared } = prepare(name, request, current, parts);
  if (doc !== undefined && prepared.update !== undefined && isFrequentPatch(request, current.incarnation)) {
    const patch = prepared.update;
    const bytes = parts.reduce((sum, { length }) => sum + length, patch.length + (current.loaded?.bytes ?? 0));
    keepPatched(folder, name, { doc, bytes, patch, after: current.sequence ?? 0 });
  }
  const { principal = "", expects = "*", schema, ignored = [] } = request;
  // A write with a stale precondition is about to be refused.
  if (hides === undefined || !["*", current.fingerprint].includes(expects)) return prepared;
  const segment = { update: prepared.update!, principal: "", source: "local" } as const;
  const own = { ...segment, update: onlyClient(prepared.update!, hides.client), principal };
  const place = { name, incarnation: current.incarnation };
  return {
    ...prepared,
    conflicts: withSnapshot(folder, (store) => recordWrite(store, place, [segment, own], hides, { schema, ignored })),
  };
}

/** The first edit of the present or next incarnation, if it had written these roots. It ignores the stored content. */
function convert(folder: string, name: string, ...requests: ContentEdit[]): Uint8Array {
  const stored = withSnapshot(folder, (store) => stateOf(store.readDocument(name)));
  const empty = { ...stored, incarnation: lastDeletion(stored.incarnation), parts: [] };
  return mergeUpdates(requests.map((request) => prepare(name, request, empty, empty.parts).update!));
}

/** Repeats a committed write, which carries the edits that have arrived in its removed blocks. Undefined if it cannot. */
function carry(
  store: SqliteStore,
  name: string,
  removal: Removal,
  { deletions, through }: Observed,
): Carried | undefined {
  const { request, ids, incarnation } = removal;
  const isKnown = store.prunedThrough() <= removal.after && store.readDocument(name)?.incarnation === incarnation;
  const since = isKnown ? readSince(store, removal, removal.sinceMs, through) : undefined;
  if (since === undefined) return undefined;
  const later = since.later.map(({ update }) => update);
  const local = new Set(since.later.flatMap(({ source, update }) => (source === "local" ? [update] : [])));
  const { resolved } = readRecorded(store, name);
  const restored = restoreBlocks(ids, since.earlier, later, { resolved, local, deletions });
  if (restored === undefined) return undefined;
  const hasTyping = restored.late.added.clients.size > 0;
  if (!hasTyping && restored.late.deleted.clients.size === 0) return undefined;
  const current = { ...readCurrent(store, name), parts: [...since.earlier, ...later] };
  const repeated = unlessInvalid(() =>
    prepare(name, request, current, readBase(store, name, request.base!, current), restored.late),
  );
  const merged = repeated?.changed === true ? restored.toMerge(repeated.update!) : undefined;
  if (merged === undefined && !(hasTyping && repeated?.changed === false)) return undefined;
  return { edit: merged && { ...merged, incarnation }, resolution: resolve(store, name, restored.late.added) };
}

/** The part of an update that one client has written. */
function onlyClient(update: Uint8Array, client: number): Uint8Array {
  const others = [...Y.parseUpdateMeta(update).to].filter(([other]) => other !== client);
  return Y.diffUpdate(update, Y.encodeStateVector(new Map(others)));
}

function prepare(
  name: string,
  request: ContentEdit,
  current: Current,
  parts: readonly Uint8Array[],
  late?: LateContent,
): Prepared {
  const target = targetOf(name, request, current, parts, late);
  const applyFile = request.format === "text" ? editTextFile : editFile;
  const apply = request.isFile === true ? applyFile : editRoot;
  let guardedRoots: readonly string[] = [];
  const recorded =
    recordFirstPatch(target, request) ??
    recordEdit(target, (doc, draft) => {
      if (replacesUnseen(request)) guardedRoots = rootsThatShowContent(doc);
      return apply(doc, request, draft);
    });
  if (recorded.changed && guardedRoots.includes(recorded.result.root)) throw baseRequired(name, recorded.result.root);
  return preparedOf(name, request, current, parts, recorded);
}

/** Whether a request has whole content, and says nothing about the content that it would replace. */
function replacesUnseen({ format, base, expects, overwrite, isFile }: ContentEdit): boolean {
  const isWhole = format !== "merge-patch" && format !== "replace" && format !== "append";
  return isWhole && base === undefined && expects === undefined && overwrite !== true && isFile !== true;
}

function targetOf(
  name: string,
  request: ContentEdit,
  current: Current,
  parts: readonly Uint8Array[],
  late?: LateContent,
): EditTarget {
  const { base, own, shared, author, isPlain = false } = request;
  const { incarnation } = current;
  const usesOwnIds = isPlain || isFrequent(request, incarnation);
  const mark = request.isImport === true ? ("import" as const) : ("write" as const);
  // A mark covers a whole client id, so imports and other writes continue different ones.
  const ownIds = (doc: Y.Doc): OwnClients =>
    new OwnClients(doc, writtenIncarnation(incarnation), own, (client) => (markOf(doc, client) ?? mark) === mark);
  return {
    name,
    incarnation: writtenIncarnation(incarnation),
    fence: decodeFence(current.fence ?? new Uint8Array()),
    current: typeof base === "object" ? [...current.parts, base.update] : current.parts,
    base: parts,
    baseKind: base === undefined ? undefined : typeof base === "object" ? ("version" as const) : ("read" as const),
    loaded: current.loaded?.doc,
    own: usesOwnIds ? ownIds : undefined,
    shared,
    author,
    mark,
    late,
  };
}

function preparedOf(
  name: string,
  { base, format, isPlain = false }: ContentEdit,
  current: Current,
  parts: readonly Uint8Array[],
  recorded: RecordedEdit<EditedRoot>,
  overwrites?: PreparedEdit["overwrites"],
): Prepared {
  const { incarnation } = current;
  const { result, update, stateVector, removed, hidden, overwritten = [], client = 0 } = recorded;
  const { sequence: after = 0, changedMs: sinceMs } = current;
  const edited = update && typeof base === "object" ? withVersion(update, base, current) : update;
  const isCreated = !isAlive(incarnation) && !isPlain;
  return {
    root: result.root,
    others: result.others,
    warnings: result.warnings,
    notes: result.notes,
    joinsLines: result.joinsLines,
    update: edited ?? (isCreated ? emptyDocument(`${name}\0${writtenIncarnation(incarnation)}`) : undefined),
    changed: recorded.changed || isCreated,
    ownClient: edited !== update || recorded.carries === true ? recorded.client : undefined,
    bringsVersion: edited !== update,
    ends: recorded.ends ?? new Map(),
    removal: removed && recorded.changed ? { name, incarnation, after, sinceMs, ids: removed } : undefined,
    hides: hidden && hidden.clients.size + overwritten.length > 0 ? { hidden, overwritten, client } : undefined,
    repeatBase: recorded.client === undefined ? undefined : formatBase(current),
    madeOn: parts === current.parts ? current.fingerprint : undefined,
    basis:
      format === "json" || format === "merge-patch"
        ? undefined
        : { kind: "state", state: encodeStateOf(current.parts) },
    incarnation,
    stateVector,
    overwrites,
    doc: recorded.edited,
  };
}

function isFrequent({ base, own }: ContentEdit, incarnation: Incarnation): boolean {
  return base === undefined && own?.incarnation === incarnation && own.count >= DERIVED_WRITES_MAX;
}

/** Only merge patches share a Y.Doc, because an edit fixes the type of its root, and theirs is always a map. */
function isFrequentPatch(request: ContentEdit, incarnation: Incarnation): boolean {
  return request.format === "merge-patch" && isFrequent(request, incarnation);
}

/** Empty content makes no Yjs edit, but writing it must still create the document. */
function emptyDocument(scope: string): Uint8Array {
  return emptyDocumentUpdate(createHash("sha256").update(scope).digest().readUint32BE());
}

function load(parts: readonly Uint8Array[]): Y.Doc {
  return loadDoc(parts, new Uint8Array(), { gc: false });
}

function readCurrent(store: SqliteStore, name: string, request?: ContentEdit): Current {
  const row = store.readDocument(name);
  const document = readForEdit(store, row);
  if (document === undefined) return { ...stateOf(row), parts: [] };
  const isPatched = request !== undefined && isFrequentPatch(request, document.row.incarnation);
  const loaded = isPatched ? takePatched(store, document.row) : undefined;
  const parts = loaded === undefined ? readParts(store, document) : [];
  return { ...stateOf(row), parts, loaded, sequence: store.lastSequence() };
}

function stateOf(row: DocumentRow | undefined): Omit<Current, "parts"> {
  if (row === undefined) return { incarnation: 0, fingerprint: "", changedMs: 0 };
  const { incarnation, lastArrivalMs: changedMs, fence } = row;
  return { incarnation, fingerprint: row.fingerprint.toHex(), changedMs, fence };
}

function readBase(
  store: SqliteStore,
  name: string,
  given: string | VersionState,
  current: Current,
): readonly Uint8Array[] {
  const base = typeof given === "string" ? parseBase(given) : given;
  if (base === undefined) throw unknownBase(name, "the base is malformed");
  if (base.incarnation < current.incarnation) throw unknownBase(name, DELETED_SINCE);
  if (base.incarnation > current.incarnation) throw unknownBase(name, "this peer does not have the base's document");
  if ("update" in base) return [base.update];
  if (base.fingerprint === current.fingerprint) return current.parts;
  const parts = findState(store, name, { ...base, fingerprint: Buffer.from(base.fingerprint, "hex") });
  if (parts !== undefined) return parts;
  throw unknownBase(name, "the base is not in this peer's history: it has expired, or comes from another peer");
}

/** A version can arrive before the edits that it contains. The edit depends on those, so it brings them along. */
function withVersion(update: Uint8Array, version: VersionState, current: Current): Uint8Array {
  const known = Y.encodeStateVectorFromUpdate(mergeUpdates(current.parts));
  const clocks = decodeStateVector(known);
  const needed = decodeStateVector(Y.encodeStateVectorFromUpdate(version.update));
  const isCovered = [...needed].every(([client, clock]) => clock <= (clocks.get(client) ?? 0));
  return isCovered ? update : mergeUpdates([Y.diffUpdate(version.update, known), update]);
}
