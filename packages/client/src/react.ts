/** `@yarrow/client/react`: hooks for documents and collections. They open nothing during server rendering. */
import { useMemo, useSyncExternalStore } from "react";
import type * as Y from "yjs";
import type { Client, ClientDocument, DocumentState } from "./base/api.ts";
import { ROOT, jsonOf } from "./collection/values.ts";
import { collection } from "./collection.ts";
import type { Collection, CollectionState } from "./collection.ts";

export interface UseDocument<Value = Record<string, unknown>> extends DocumentState {
  /** The JSON of the root `data`. Undefined until the document is loaded or has content. */
  readonly value: Value | undefined;
  /** Both are undefined in the first render, because a document is opened when the component mounts. */
  readonly document: ClientDocument | undefined;
  readonly doc: Y.Doc | undefined;
}

export interface UseCollection<Value = Record<string, unknown>>
  extends CollectionState<Value>, Pick<Collection<Value>, "patch" | "delete" | "discard"> {}

/** What `useSyncExternalStore` takes. */
interface Source<Snapshot> {
  readonly subscribe: (changed: () => void) => () => void;
  readonly read: () => Snapshot;
}

interface SharedCollection {
  readonly collection: Collection<unknown>;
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

/** By client and prefix, so that the components of a page share one copy of the records. */
const collections = new WeakMap<Client, Map<string, SharedCollection>>();

/** Keeps a document open while the component is mounted, and renders it when its state or its root `data` changes. */
export function useDocument<Value = Record<string, unknown>>(client: Client, name: string): UseDocument<Value> {
  const { subscribe, read } = useMemo(() => documentSource(client, name), [client, name]);
  return useSyncExternalStore(subscribe, read, read) as UseDocument<Value>;
}

/** Keeps a collection open while the component is mounted. Its functions keep their identity between renders. */
export function useCollection<Value = Record<string, unknown>>(client: Client, prefix: string): UseCollection<Value> {
  const { subscribe, read } = useMemo(() => collectionSource(client, prefix), [client, prefix]);
  return useSyncExternalStore(subscribe, read, read) as UseCollection<Value>;
}

function documentSource(client: Client, name: string): Source<UseDocument<unknown>> {
  let snapshot: UseDocument<unknown> = NO_DOCUMENT;
  const subscribe = (changed: () => void): (() => void) => {
    const document = client.open(name);
    const { doc } = document;
    let json: string | undefined;
    const update = (): void => {
      const next = document.state.loaded || doc.share.has(ROOT) ? jsonOf(doc) : undefined;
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

function collectionSource(client: Client, prefix: string): Source<UseCollection<unknown>> {
  /** A child's effect runs before this hook has subscribed, and a handler may run after the component is gone. */
  const use = async (call: (opened: Collection<unknown>) => Promise<void>): Promise<void> => {
    const [opened, release] = acquire(client, prefix);
    await call(opened).finally(release);
  };
  const actions: Pick<Collection<unknown>, "patch" | "delete" | "discard"> = {
    patch: (name, patch) => use((opened) => opened.patch(name, patch)),
    delete: (name) => use((opened) => opened.delete(name)),
    discard: (name) => use((opened) => opened.discard(name)),
  };
  let snapshot: UseCollection<unknown> = { ...OPENING, records: [], ...actions };
  const subscribe = (changed: () => void): (() => void) => {
    const [opened, release] = acquire(client, prefix);
    const update = (): void => {
      snapshot = { ...opened.state, ...actions };
      changed();
    };
    const unsubscribe = opened.subscribe(update);
    update();
    return () => {
      unsubscribe();
      release();
    };
  };
  return { subscribe, read: () => snapshot };
}

function acquire(client: Client, prefix: string): [Collection<unknown>, release: () => void] {
  const byPrefix = collections.get(client) ?? new Map<string, SharedCollection>();
  const shared = byPrefix.get(prefix) ?? { collection: collection<unknown>(client, prefix), users: 0 };
  collections.set(client, byPrefix.set(prefix, shared));
  shared.users++;
  const release = (): void => {
    if (--shared.users) return;
    byPrefix.delete(prefix);
    shared.collection.close();
  };
  // Strict mode and a change of route unmount one component just before they mount the next.
  return [shared.collection, () => void setTimeout(release)];
}
