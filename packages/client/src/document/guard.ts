/**
 * Keeps a Y.Doc reporting its edits to the client, and tells when it has stopped.
 *
 * Yjs never ends a transaction in which a listener of certain events, or a `gcFilter`, has thrown. The Y.Doc is then
 * *silent*: it takes edits, but calls no observer or listener again. `destroy()` removes all listeners.
 *
 * All of this depends on private fields of Yjs and lib0. A Y.Doc without them is not guarded, and never counts as silent.
 */
import type * as Y from "yjs";

type DocEvent = Parameters<Y.Doc["emit"]>[0];
type Listener = (...details: never[]) => unknown;
type Listeners = Map<DocEvent, Set<(...details: unknown[]) => void>>;

interface Guard {
  readonly holders: Set<object>;
  remove(): void;
}

const SILENCING_EVENTS = new Set<DocEvent>([
  "beforeAllTransactions",
  "beforeTransaction",
  "afterTransactionCleanup",
  "update",
  "updateV2",
  "subdocs",
]);

const guards = new WeakMap<Y.Doc, Guard>();
const ownListeners = new WeakSet<Listener>();

/** A Y.Doc is guarded while it has a holder. A subdocument can have two: its parent and its own open document. */
export function setGuarded(doc: Y.Doc, holder: object, isGuarded: boolean): void {
  if (isGuarded && isKnown(doc) && !guards.has(doc)) guards.set(doc, addGuard(doc));
  const guard = guards.get(doc);
  if (isGuarded) guard?.holders.add(holder);
  else if (guard?.holders.delete(holder) && !guard.holders.size) guard.remove();
}

/**
 * Adds a listener of the client. It runs before the application's, whose errors could otherwise skip it, and it outlasts
 * `destroy()` of a guarded Y.Doc. `doc.off` removes it.
 */
export function listen(doc: Y.Doc, event: DocEvent, listener: Listener): void {
  ownListeners.add(listener);
  doc.on(event, listener as never);
  if (isKnown(doc)) doc._observers.set(event, new Set([listener, ...doc._observers.get(event)!]));
}

/** In a timer, where no transaction can be running, this means that the Y.Doc is silent. */
export function isInTransaction(doc: Y.Doc): boolean {
  return doc._transactionCleanups?.length > 0;
}

function isKnown(doc: Y.Doc): boolean {
  return doc._observers instanceof Map && !!doc._transactionCleanups;
}

function addGuard(doc: Y.Doc): Guard {
  // oxlint-disable-next-line typescript/unbound-method -- they are called with the Y.Doc, and put back on it
  const original = { emit: doc.emit, destroy: doc.destroy };
  const guarded: typeof original = {
    emit(event, details) {
      if (!SILENCING_EVENTS.has(event)) return original.emit.call(doc, event, details);
      for (const listener of [...((doc._observers as Listeners).get(event) ?? [])]) {
        try {
          listener(...details);
        } catch (error) {
          // The listener has cancelled the transaction, as an embedded peer does with one from another copy of Yjs.
          if (event === "beforeTransaction" && !doc._transaction) throw error;
          report(error);
        }
      }
    },
    destroy() {
      const before = doc._observers as Listeners;
      original.destroy.call(doc);
      for (const [event, listeners] of before)
        for (const listener of listeners) if (ownListeners.has(listener)) doc.on(event, listener);
    },
  };
  Object.assign(doc, guarded);
  const remove = (): void => {
    guards.delete(doc);
    for (const method of ["destroy", "emit"] as const) {
      // The application may have replaced the method too, before or since.
      if (doc[method] !== guarded[method]) continue;
      delete (doc as Partial<Y.Doc>)[method];
      if (doc[method] !== original[method]) doc[method] = original[method] as never;
    }
  };
  return { holders: new Set(), remove };
}

/** Deno and Bun have `reportError` too, but it makes their process fail. */
function report(error: unknown): void {
  if (globalThis.location && "reportError" in globalThis) reportError(error);
  // oxlint-disable-next-line no-console -- the client has no log of its own
  else console.error(error);
}
