/**
 * `@yarrow/client/react`: hooks for documents, presence, records, conflicts, files and the outbox. They open nothing during
 * server rendering, or while the client is undefined. They report a closed client, because an error would unmount the
 * page.
 */
import { useMemo, useSyncExternalStore } from "react";
import type { Awareness } from "y-protocols/awareness";
import * as Y from "yjs";
import type { Client, ClientDocument, ClientError, DocumentState } from "./base/api.ts";
import { clientClosed, clientError } from "./base/store.ts";
import type { CheckedRecordState, CheckedState, Collection, CollectionOptions, CollectionState } from "./collection.ts";
import type { LiveRecord, RecordState, SchemaOption } from "./collection.ts";
import { isJsonObject } from "./collection/json.ts";
import type { JsonObject } from "./collection/json.ts";
import { ROOT, jsonOf } from "./collection/values.ts";
import type { LiveCollection } from "./collection/views/collection.ts";
import { openList } from "./collection/views/open-list.ts";
import { queryOf, recordQueryOf } from "./collection/views/options.ts";
import type { Query } from "./collection/views/options.ts";
import { recordSelector } from "./collection/views/record.ts";
import { dropPreview, noRecords, recordsInMemory } from "./collection/views/shown.ts";
import type { Lists } from "./collection/views/shown.ts";
import type { ConflictList, ConflictsState } from "./conflicts/api.ts";
import { LiveConflicts, NO_CONFLICTS } from "./conflicts/live-conflicts.ts";
import type { ClientInternals } from "./document/internals.ts";
import { fileUrl } from "./files.ts";
import { REFUSED_FILE_RETRY_MS } from "./files/limits.ts";
import { backoffMs } from "./net/peers.ts";
import { outbox } from "./outbox.ts";
import type { Outbox, OutboxState } from "./outbox.ts";
import { StableJson } from "./stable-json.ts";

export interface UseDocument<Value = Record<string, unknown>> extends DocumentState {
  /** The JSON of the root `data`. Undefined until the document is loaded or has content. */
  readonly value: Value | undefined;
  /** Both are undefined in the first render, because a document is opened when the component mounts. */
  readonly document: ClientDocument | undefined;
  readonly doc: Y.Doc | undefined;
}

export interface UsePresence<Value = Record<string, unknown>> {
  /** The other tabs and devices that have set any of the fields, including the user's own, in order of `clientId`. */
  readonly others: readonly Presence<Value>[];
  /**
   * Sets fields of this tab's presence, and keeps the rest. `null` clears a field. The fields stay until the document
   * closes, which can be later than the component unmounts.
   */
  readonly setPresence: (fields: { readonly [Field in keyof Value]?: Value[Field] | null | undefined }) => void;
}

export interface Presence<Value = Record<string, unknown>> {
  /** The Yjs client id of the tab or device. */
  readonly clientId: number;
  /** Its fields, without those that are `null`. Peers do not check them. */
  readonly value: Partial<Value>;
}

export interface PresenceOptions<Value = Record<string, unknown>> {
  /** The fields to read. Changes of other fields do not render the component. Default: all. */
  readonly fields?: readonly (keyof Value & string)[] | undefined;
}

export interface UseCollection<Value = Record<string, unknown>>
  extends CollectionState<Value>, Pick<Collection<Value>, "patch" | "delete" | "discard"> {}

export interface UseRecord<Value = Record<string, unknown>>
  extends RecordState<Value>, Pick<LiveRecord<Value>, "patch" | "delete" | "discard"> {}

/** What `useCollection` gives with a `schema`. */
export interface UseCheckedCollection<Stored, Value>
  extends CheckedState<Stored, Value>, Pick<Collection<Stored>, "patch" | "delete" | "discard"> {}

/** What `useRecord` gives with a `schema`. */
export type UseCheckedRecord<Stored, Value> = CheckedRecordState<Stored, Value> &
  Pick<LiveRecord<Stored>, "patch" | "delete" | "discard">;

export interface UseConflicts extends ConflictsState, Pick<ConflictList, "restore" | "dismiss"> {}

export interface UseOutbox extends OutboxState, Pick<Outbox, "discard"> {}

export interface UseFileUrl {
  /** Undefined until the file is on the device. */
  readonly url: string | undefined;
  /** Why the last attempt failed. */
  readonly error: ClientError | undefined;
}

/** What `useSyncExternalStore` takes. */
interface Source<Snapshot> {
  readonly subscribe: (changed: () => void) => () => void;
  readonly read: () => Snapshot;
  /** For server rendering and hydration, if that differs. */
  readonly readOnServer?: () => Snapshot;
}

type ListSource = Required<Source<UseCollection<unknown>>>;

type SharedType = Parameters<typeof useJson>[0];

interface SharedCollection {
  readonly collection: LiveCollection;
  readonly query: Query;
  /** A loaded list of the same records was open when this one began, and this one has yet to load. */
  wasLoaded: boolean;
  users: number;
}

const OPENING = { loaded: false, saved: true, connection: "connecting", storage: "off", error: undefined } as const;
const NO_DOCUMENT: UseDocument<never> = {
  ...OPENING,
  peer: undefined,
  transport: undefined,
  copies: 0,
  readOnly: false,
  conflicts: 0,
  value: undefined,
  document: undefined,
  doc: undefined,
};

const schemaIds = new WeakMap<object, number>();
let lastSchemaId = 0;

const NO_OUTBOX: OutboxState = { loaded: false, saved: false, items: [], persisted: false };
const NO_URL: UseFileUrl = { url: undefined, error: undefined };

/** Keeps a document open while the component is mounted, and renders it when its state or its root `data` changes. */
export function useDocument<Value = Record<string, unknown>>(
  client: Client | null | undefined,
  name: string,
): UseDocument<Value> {
  const { subscribe, read } = useMemo(() => documentSource(client, name), [client, name]);
  return useSyncExternalStore(subscribe, read, read) as UseDocument<Value>;
}

/**
 * Gives the JSON of a Yjs type, such as `doc?.getMap("nodes")`, and renders the component when that changes. Parts that
 * have not changed keep their identity, so do not modify them. Text and XML become strings, and bytes and subdocuments
 * stay as they are. Without a type, it gives undefined.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the content, as in the other hooks
export function useJson<Value = Record<string, unknown>>(
  type: Pick<Y.AbstractType<unknown>, "toJSON" | "observeDeep" | "unobserveDeep"> | null | undefined,
): Value | undefined {
  const { subscribe, read } = useMemo(() => jsonSource(type), [type]);
  return useSyncExternalStore(subscribe, read, read) as Value | undefined;
}

/**
 * Keeps a document open while the component is mounted, and gives the presence (Yjs awareness) of its other users.
 * `setPresence` and unchanged parts of `others` keep their identity between renders, and the options need not.
 */
export function usePresence<Value = Record<string, unknown>>(
  client: Client | null | undefined,
  name: string,
  options?: PresenceOptions<NoInfer<Value>>,
): UsePresence<Value> {
  const fields = options?.fields;
  const { subscribe, read } = useMemo(
    () => presenceSource(client, name, fields),
    [client, name, JSON.stringify(fields)],
  );
  return useSyncExternalStore(subscribe, read, read) as UsePresence<Value>;
}

/**
 * Keeps a collection open while the component is mounted. Its functions keep their identity between renders, and the
 * options need not. With invalid options, it is `refused` and has the `error`.
 */
export function useCollection<Value = Record<string, unknown>>(
  client: Client | null | undefined,
  prefix: string,
  options?: CollectionOptions<NoInfer<Value>> & { readonly schema?: undefined },
): UseCollection<Value>;
/** With a `schema`, `invalid` has the records that do not fit it. The hook keeps its first schema until its query changes. */
export function useCollection<Stored, Value>(
  client: Client | null | undefined,
  prefix: string,
  options: SchemaOption<Stored, Value> & CollectionOptions<NoInfer<Stored>>,
): UseCheckedCollection<Stored, Value>;
/** No call uses this signature. `ReturnType` reads the last one, and the compiler explains errors by the last with options. */
export function useCollection<Value = Record<string, unknown>>(
  client: Client | null | undefined,
  prefix: string,
): UseCollection<Value>;
export function useCollection(
  client: Client | null | undefined,
  prefix: string,
  options?: unknown,
): UseCollection<unknown> {
  const { subscribe, read, readOnServer } = useList(client, () => queryOf(prefix, options));
  return useSyncExternalStore(subscribe, read, readOnServer);
}

/** With a `schema`, a record that does not fit it has `issues`. The hook keeps its first schema until `name` changes. */
export function useRecord<Stored, Value>(
  client: Client | null | undefined,
  name: string,
  options: SchemaOption<Stored, Value>,
): UseCheckedRecord<Stored, Value>;
/**
 * Keeps one record open while the component is mounted. Its functions keep their identity between renders. With an invalid
 * name, it is `refused` and has the `error`.
 */
export function useRecord<Value = Record<string, unknown>>(
  client: Client | null | undefined,
  name: string,
): UseRecord<Value>;
export function useRecord(client: Client | null | undefined, name: string, options?: unknown): UseRecord<unknown> {
  const list = useList(client, () => recordQueryOf(name, options));
  const { subscribe, read, readOnServer } = useMemo(() => recordSource(list, name), [list, name]);
  return useSyncExternalStore(subscribe, read, readOnServer);
}

/** Follows the conflicts of a document or record while the component is mounted. Its functions keep their identity. */
export function useConflicts(client: Client | null | undefined, name: string): UseConflicts {
  const { subscribe, read } = useMemo(() => conflictsSource(client, name), [client, name]);
  return useSyncExternalStore(subscribe, read, read);
}

/** Sends the user's unsent work while the component is mounted, and renders what is left. */
export function useOutbox(client: Client | null | undefined): UseOutbox {
  const { subscribe, read } = useMemo(() => outboxSource(client), [client]);
  return useSyncExternalStore(subscribe, read, read);
}

/** Gives a URL for a file, and keeps trying until it has one. Without an id, it does nothing. */
export function useFileUrl(client: Client | null | undefined, name: string, id: string | null | undefined): UseFileUrl {
  const { subscribe, read } = useMemo(() => fileSource(client, name, id), [client, name, id]);
  return useSyncExternalStore(subscribe, read, read);
}

/** The source stays the same for as long as the query means the same. */
function useList(client: Client | null | undefined, checkedQuery: () => Query): ListSource {
  let query: Query | undefined;
  let error: ClientError | undefined;
  try {
    query = checkedQuery();
  } catch (failure) {
    error = failure as ClientError;
  }
  return useMemo(
    () => (query ? collectionSource(client, query) : refusedSource(error!)),
    [client, query && keyOf(query), error?.message],
  );
}

function documentSource(client: Client | null | undefined, name: string): Source<UseDocument<unknown>> {
  let snapshot: UseDocument<unknown> = NO_DOCUMENT;
  const subscribe = (changed: () => void): (() => void) => {
    if (!isOpen(client)) return idle(client, (state) => ((snapshot = { ...snapshot, ...state }), changed()));
    const document = client.open(name);
    const { doc } = document;
    let json: string | undefined;
    const update = (): void => {
      // Reading a root that does not exist would make it a map, and the application may want a list.
      const next = doc.share.has(ROOT) ? jsonOfRoot(doc) : document.state.loaded ? "{}" : undefined;
      const value = next === json ? snapshot.value : (JSON.parse(next!) as unknown);
      json = next;
      snapshot = { ...document.state, value, document, doc };
      changed();
    };
    const edited = ({ changedParentTypes }: Y.Transaction): void => {
      if (changedParentTypes.has(doc.share.get(ROOT)!)) update();
    };
    const unsubscribe = document.subscribe(update);
    doc.on("afterTransaction", edited);
    update();
    return () => {
      unsubscribe();
      doc.off("afterTransaction", edited);
      document.close();
    };
  };
  return { subscribe, read: () => snapshot };
}

function conflictsSource(client: Client | null | undefined, name: string): Source<UseConflicts> {
  let list: ConflictList | undefined;
  const actions = {
    restore: (id: string) => list?.restore(id) ?? Promise.reject(clientClosed()),
    dismiss: (id: string) => list?.dismiss(id) ?? Promise.reject(clientClosed()),
  };
  let snapshot: UseConflicts = { ...NO_CONFLICTS, ...actions };
  const subscribe = (changed: () => void): (() => void) => {
    if (!isOpen(client)) return () => {};
    const opened = new LiveConflicts(client as ClientInternals, name);
    list = opened;
    opened.subscribe((state) => {
      snapshot = { ...state, ...actions };
      changed();
    });
    return () => opened.close();
  };
  return { subscribe, read: () => snapshot };
}

function jsonSource(type: SharedType): Source<unknown> {
  const json = new StableJson();
  let snapshot = type ? json.of(type) : undefined;
  const subscribe = (changed: () => void): (() => void) => {
    if (!type) return () => {};
    const update = (): void => {
      snapshot = json.of(type);
      changed();
    };
    const edited = (_events: unknown, { changedParentTypes }: Y.Transaction): void => {
      json.invalidate(changedParentTypes.keys());
      update();
    };
    type.observeDeep(edited);
    // The type may have changed since the render.
    json.invalidateAll();
    update();
    return () => type.unobserveDeep(edited);
  };
  return { subscribe, read: () => snapshot };
}

function presenceSource(
  client: Client | null | undefined,
  name: string,
  fields: readonly string[] | undefined,
): Source<UsePresence> {
  const json = new StableJson();
  let awareness: Awareness | undefined;
  /** A child's effect runs before this hook has opened the document. */
  let own: JsonObject = {};
  const setPresence = (changes: JsonObject): void => {
    own = { ...own, ...changes };
    if (awareness) setFields(awareness, changes);
  };
  let byId = {};
  let snapshot: UsePresence = { others: [], setPresence };
  const subscribe = (changed: () => void): (() => void) => {
    const show = (others: Record<number, Presence>): void => {
      const next = json.of(others, byId) as typeof others;
      if (next === byId) return;
      byId = next;
      snapshot = { others: Object.values(next), setPresence };
      changed();
    };
    if (!isOpen(client)) {
      show({});
      return () => {};
    }
    const document = client.open(name);
    const opened = document.provider.awareness;
    if (opened !== awareness) setFields(opened, own);
    awareness = opened;
    const update = (): void => show(othersOf(opened, fields));
    const end = (): void => {
      opened.off("change", update);
      show({});
    };
    opened.on("change", update);
    // Destroying it reports one more change, and leaves the others' states in it.
    opened.on("destroy", end);
    update();
    return () => {
      opened.off("change", update);
      opened.off("destroy", end);
      document.close();
    };
  };
  return { subscribe, read: () => snapshot };
}

function setFields(awareness: Awareness, fields: JsonObject): void {
  const state = awareness.getLocalState();
  // A tab without a state has left the document, and must not appear again.
  if (state && Object.keys(fields).length) awareness.setLocalState({ ...state, ...fields });
}

function othersOf(awareness: Awareness, fields: readonly string[] | undefined): Record<number, Presence> {
  const others: Record<number, Presence> = {};
  for (const [clientId, state] of awareness.getStates()) {
    // Another client can send any JSON.
    if (clientId === awareness.clientID || !isJsonObject(state)) continue;
    const set = Object.entries(state).filter(([field, value]) => value !== null && (fields?.includes(field) ?? true));
    if (set.length) others[clientId] = { clientId, value: Object.fromEntries(set) };
  }
  return others;
}

function refusedSource(reason: ClientError): ListSource {
  const reject = (): Promise<void> => Promise.reject(reason);
  const actions = { patch: reject, delete: reject, discard: reject };
  const snapshot: UseCheckedCollection<unknown, unknown> = {
    ...OPENING,
    records: [],
    invalid: [],
    connection: "refused",
    error: reason,
    ...actions,
  };
  return { subscribe: () => () => {}, read: () => snapshot, readOnServer: () => snapshot };
}

function collectionSource(client: Client | null | undefined, query: Query): ListSource {
  /** A child's effect runs before this hook has subscribed, and a handler may run after the component is gone. */
  const use = async (call: (opened: Collection<unknown>) => Promise<void>): Promise<void> => {
    const [{ collection: opened }, release] = acquire(required(client), query);
    // The list must know that the user has seen its records, also before this hook has subscribed.
    if (hasRecords(snapshot)) opened.getState();
    await call(opened).finally(release);
  };
  const actions: Pick<Collection<unknown>, "patch" | "delete" | "discard"> = {
    patch: (name, patch) => use((opened) => opened.patch(name, patch)),
    delete: (name) => use((opened) => opened.delete(name)),
    discard: (name) => use((opened) => opened.discard(name)),
  };
  const empty: UseCollection<unknown> = { ...OPENING, ...noRecords(query), ...actions };
  // When `where` changes, the previous collection is still open, so the records that still match stay on the screen.
  const first = isOpen(client) ? firstRecords(client, query) : empty;
  const loaded = isOpen(client) && isLoadedInAnyOrder(client, query);
  let snapshot = hasRecords(first) || loaded ? { ...empty, ...first, loaded } : empty;
  const subscribe = (changed: () => void): (() => void) => {
    if (!isOpen(client)) return idle(client, (state) => ((snapshot = { ...snapshot, ...state }), changed()));
    const [shared, release] = acquire(client, query);
    const opened = shared.collection;
    const update = (): void => {
      if (opened.state.loaded || !opened.isOpen) shared.wasLoaded = false;
      snapshot = { ...opened.state, loaded: opened.state.loaded || shared.wasLoaded, ...actions };
      changed();
    };
    const unsubscribe = opened.subscribe(update);
    update();
    return () => {
      unsubscribe();
      release();
    };
  };
  return { subscribe, read: () => snapshot, readOnServer: () => empty };
}

function recordSource(
  { subscribe, read, readOnServer }: ListSource,
  name: string,
): Required<Source<UseRecord<unknown>>> {
  const actions: Pick<UseRecord<unknown>, "patch" | "delete" | "discard"> = {
    patch: (patch) => read().patch(name, patch),
    delete: () => read().delete(name),
    discard: () => read().discard(name),
  };
  const select = recordSelector(name);
  const snapshots = new WeakMap<RecordState<unknown>, UseRecord<unknown>>();
  const snapshotOf = (state: RecordState<unknown>): UseRecord<unknown> => {
    if (!snapshots.has(state)) snapshots.set(state, { ...state, ...actions });
    return snapshots.get(state)!;
  };
  const onServer = snapshotOf(select(readOnServer()));
  return { subscribe, read: () => snapshotOf(select(read())), readOnServer: () => onServer };
}

function outboxSource(client: Client | null | undefined): Source<UseOutbox> {
  const discard: Outbox["discard"] = async (item) => {
    const box = outbox(required(client));
    await box.discard(item).finally(box.close);
  };
  let snapshot: UseOutbox = { ...NO_OUTBOX, discard };
  const subscribe = (changed: () => void): (() => void) => {
    if (!isOpen(client)) return () => {};
    const box = outbox(client);
    const update = (): void => {
      snapshot = { ...box.state, discard };
      changed();
    };
    const unsubscribe = box.subscribe(update);
    update();
    return () => {
      unsubscribe();
      setTimeout(box.close);
    };
  };
  return { subscribe, read: () => snapshot };
}

function fileSource(
  client: Client | null | undefined,
  name: string,
  id: string | null | undefined,
): Source<UseFileUrl> {
  let snapshot = NO_URL;
  const subscribe = (changed: () => void): (() => void) => {
    if (!client || !id) return () => {};
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isMounted = true;
    const load = async (attempt: number): Promise<void> => {
      const result = await fileUrl(client, name, id).then(
        (url) => ({ url, error: undefined }),
        (error: ClientError) => ({ url: undefined, error }),
      );
      if (!isMounted) return;
      snapshot = result;
      changed();
      if (result.error && ["unavailable", "token", "denied"].includes(result.error.code))
        timer = setTimeout(
          () => void load(attempt + 1),
          result.error.code === "denied" ? REFUSED_FILE_RETRY_MS : backoffMs(attempt, 1),
        );
    };
    void load(1);
    return () => {
      isMounted = false;
      clearTimeout(timer);
    };
  };
  return { subscribe, read: () => snapshot };
}

function jsonOfRoot(doc: Y.Doc): string {
  const root = doc.share.get(ROOT);
  if (root instanceof Y.Array && !root.length) return "[]";
  // An editor's text is no record, and reading it as one would throw.
  return root instanceof Y.Text || root instanceof Y.XmlFragment ? JSON.stringify(root.toJSON()) : jsonOf(doc);
}

function isOpen(client: Client | null | undefined): client is Client {
  return !!client && !(client as ClientInternals).isClosed;
}

function required(client: Client | null | undefined): Client {
  if (!client) throw clientError("config", "the hook has no client yet");
  return client;
}

/** The subscription for a client that is missing or closed. */
function idle(client: unknown, report: (state: { connection: "closed"; error: ClientError }) => void): () => void {
  if (client) report({ connection: "closed", error: clientClosed() });
  return () => {};
}

function keyOf({ prefix, selection, order }: Query): string {
  return JSON.stringify([prefix, selection?.id, order?.id]);
}

/** Only the hooks that have the same schema can share a list. */
function sharingKeyOf(query: Query): string {
  const { schema } = query;
  if (!schema) return keyOf(query);
  if (!schemaIds.has(schema)) schemaIds.set(schema, ++lastSchemaId);
  return keyOf(query) + String(schemaIds.get(schema));
}

function hasRecords({ records, invalid }: Lists): boolean {
  return records.length > 0 || !!invalid?.length;
}

function collectionsOf(client: Client): Map<string, SharedCollection> {
  return (client as ClientInternals).shared("hooks", () => new Map<string, SharedCollection>());
}

function firstRecords(client: Client, query: Query): Lists {
  const shared = collectionsOf(client).get(sharingKeyOf(query));
  if (!shared) return recordsInMemory(client as ClientInternals, query);
  const { records, invalid } = shared.collection.state;
  return { records, ...(invalid && { invalid }) };
}

function isLoadedInAnyOrder(client: Client, { prefix, selection }: Query): boolean {
  return [...collectionsOf(client).values()].some(
    ({ collection, query, wasLoaded }) =>
      query.prefix === prefix && query.selection?.id === selection?.id && (wasLoaded || collection.state.loaded),
  );
}

/** The components of a page share one copy of the records. */
function acquire(client: Client, query: Query): [SharedCollection, release: () => void] {
  const key = sharingKeyOf(query);
  const all = collectionsOf(client);
  const found = all.get(key);
  // `forget` closes a list although components are using it.
  const shared = found?.collection.isOpen
    ? found
    : {
        collection: openList(client as ClientInternals, query),
        query,
        wasLoaded: isLoadedInAnyOrder(client, query),
        users: 0,
      };
  dropPreview(query);
  all.set(key, shared);
  shared.users++;
  const release = (): void => {
    if (--shared.users) return;
    if (all.get(key) === shared) all.delete(key);
    shared.collection.close();
  };
  // Strict mode and a change of route unmount one component just before they mount the next.
  return [shared, () => void setTimeout(release)];
}
