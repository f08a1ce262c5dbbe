/**
 * The subdocuments of an open document: whether their edits are saved, and how long they stay open.
 *
 * A subdocument syncs as a document of its own once the application opens it. The client never opens one by itself,
 * because any writer of the parent chooses the guid, and the application may store it under another name.
 *
 * Invariants
 *
 * 1. The parent is unsaved while an open subdocument is, even one that has been unloaded or removed.
 * 2. The parent is unsaved while it has a subdocument whose edits nothing stores. Every provider listens for updates, so
 *    a subdocument with such a listener is left to the application.
 */
import * as Y from "yjs";
import type { DocumentState } from "../base/api.ts";
import { clientError } from "../base/store.ts";
import { listen } from "./guard.ts";

/** What a parent needs of the open document that syncs a subdocument, or that did so last. */
export interface Opened {
  readonly state: DocumentState;
  readonly hasEnded: boolean;
  readonly isStored: boolean;
  readonly isDiscarded: boolean;
}

const parents = new WeakMap<Y.Doc, { check(part: Y.Doc): void }>();

/** Tells the parent, if there is one, that a document's state has changed. */
export function tellParent(part: Y.Doc): void {
  parents.get(part)?.check(part);
}

/**
 * Keeps a document from sharing its parent's client id, which Yjs assigns to every subdocument. One that is unloaded and
 * loaded again would repeat the clocks of its earlier edits, and the provider fails if the id changes under it.
 */
export function keepOwnClientId(doc: Y.Doc): void {
  const isInherited = (id: number): boolean => id === (doc._item?.parent as Y.Text | undefined)?.doc?.clientID;
  let own = isInherited(doc.clientID) ? new Y.Doc().clientID : doc.clientID;
  const set = (id: number): void => {
    if (!isInherited(id)) own = id;
  };
  Object.defineProperty(doc, "clientID", { get: () => own, set });
}

export class Subdocuments<Document extends Opened> {
  readonly #doc: Y.Doc;
  declare readonly opened: WeakMap<Y.Doc, Document>;
  readonly #changed: () => void;
  readonly #open = new Set<Document>();
  readonly unsaved = new Set<Y.Doc>();

  /** `changed` is called when `isSaved` has changed. */
  constructor(doc: Y.Doc, opened: WeakMap<Y.Doc, Document>, changed: () => void) {
    this.#doc = doc;
    this.opened = opened;
    this.#changed = changed;
  }

  get isSaved(): boolean {
    return !this.unsaved.size;
  }

  /** Whether one of them has edits although it has never been opened. */
  get hasStrayEdits(): boolean {
    return [...this.unsaved].some((part) => !this.opened.has(part));
  }

  get open(): Document[] {
    return [...this.#open];
  }

  /** Starts to follow subdocuments, or notes that they have been removed. */
  watch(parts: Iterable<Y.Doc>): void {
    for (const part of parts) {
      parents.set(part, this);
      listen(part, "beforeObserverCalls", noteEdit);
      this.check(part);
    }
  }

  check(part: Y.Doc): void {
    const wasSaved = this.isSaved;
    const opened = this.opened.get(part);
    const isOpen = opened && !opened.hasEnded;
    if (isOpen) this.#open.add(opened);
    else this.#open.delete(opened!);
    const isUnsaved = isOpen
      ? !opened.state.saved
      : this.#doc.subdocs.has(part) &&
        (opened ? !opened.isStored && !opened.isDiscarded : part.store.clients.size > 0 && !hasProvider(part));
    if (isUnsaved) this.unsaved.add(part);
    else this.unsaved.delete(part);
    if (this.isSaved !== wasSaved) this.#changed();
  }

  /** No event reports that a subdocument has got a provider. */
  checkUnsaved(): void {
    for (const part of this.unsaved) this.check(part);
  }

  /** Throws if a subdocument has edits that will never be saved. */
  assertSynced(): void {
    this.checkUnsaved();
    for (const part of this.unsaved) {
      const opened = this.opened.get(part);
      if (opened && !opened.hasEnded) continue;
      throw (
        opened?.state.error ?? clientError("config", `subdocument ${part.guid} is not open: pass it to client.open`)
      );
    }
  }
}

function noteEdit({ doc, local, changed }: Y.Transaction): void {
  if (local && changed.size) tellParent(doc);
}

function hasProvider({ _observers: listeners }: Y.Doc): boolean {
  return listeners.has("update") || listeners.has("updateV2");
}
