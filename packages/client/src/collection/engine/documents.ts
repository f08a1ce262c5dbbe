/**
 * Passes content between the records of open lists and the client's open documents while no peer can do that.
 *
 * Invariants
 *
 * 1. Content passes only between a record and a Y.Doc that have a writer in common, or of which one is new. Whether any
 *    others are the same document is left to the peer.
 * 2. A document's unsaved edits are captured before it is given other content, which could hide some of them.
 * 3. A document is not given a merge that hides content, because it would send that content as deleted.
 * 4. What only a document has received from a peer is unseen for a call on a record that a list has shown.
 * 5. What an unsent edit hides is not taken from a document as deleted. If a rule refuses that edit, it is joined with the
 *    later ones, and a peer would find no conflict.
 * 6. A document is not given a patch of a saved record without that record. It would send the patch to whichever document
 *    has the name by then.
 * 7. While a document still has patches that another tab has discarded, only a further change makes an edit of its content.
 * 8. An unsaved creation may yet become a record of its own, so it exchanges nothing with another record of its name. It
 *    takes nothing that a document has received, and gives nothing to a saved document that lacks it. A document that
 *    lacks it can be saved by itself, so only a deletion takes its edits.
 * 9. A document is given an edit only if it can apply all of it. Yjs would keep the rest and send it with every state. The
 *    edit that the rest depends on may be discarded or become a conflict, and a rule would then always refuse the document.
 */
import * as Y from "yjs";
import { identifying } from "../../base/record-writers.ts";
import type { OpenDocument } from "../../document/document.ts";
import type { Feed } from "../feeds/feed.ts";
import { isWhole } from "../loaded.ts";
import { ORPHANED } from "../model/edit.ts";
import type { Edit } from "../model/edit.ts";
import { heirOf } from "../model/remake.ts";
import { isSameDocument } from "../model/row.ts";
import { canHideCopies } from "../model/unseen-values.ts";
import { EMPTY_UPDATE, absorb, covers, hidesContent, load, mergeEdits, mergeStates, writersOf } from "../updates.ts";
import { ROOT, valueOf } from "../values.ts";
import { countAttempts } from "./document-attempts.ts";
import { Originals } from "./originals.ts";
import { hasMergedSince, hidesReceived, withoutReceived } from "./received.ts";
import type { Target, Writer, WriterContext } from "./writer.ts";

export class DocumentBridge {
  readonly #context: WriterContext;
  readonly #writer: Writer;
  /** `stop` stops following the document. */
  readonly #documents = new Map<OpenDocument, { readonly originals: Originals; readonly stop: () => void }>();
  readonly #due = new Set<OpenDocument>();
  /** The documents that are cut off, and wait for a list of their prefix. */
  readonly #unlisted = new Set<OpenDocument>();
  /** Invariant 7. */
  readonly #awaitingWithdrawal = new WeakSet<OpenDocument>();

  constructor(context: WriterContext, writer: Writer) {
    this.#context = context;
    this.#writer = writer;
  }

  add(document: OpenDocument): void {
    this.#expose(document.name);
    if (document.isDisplaced) return;
    const { doc } = document;
    const resume = (): void => {
      this.#awaitingWithdrawal.delete(document);
      this.#schedule(document);
    };
    const changed = ({ local, changedParentTypes }: Y.Transaction): void => {
      if (local && changedParentTypes.has(doc.share.get(ROOT)!)) resume();
    };
    doc.on("afterTransaction", changed);
    const listeners = [
      document.subscribe(() => this.#schedule(document)),
      document.on("closed", () => stop()),
      document.on("withdrawn", resume),
      ...countAttempts(this.#context, document),
    ];
    const stop = (): void => {
      doc.off("afterTransaction", changed);
      for (const remove of listeners) remove();
      this.#documents.delete(document);
      this.#unlisted.delete(document);
    };
    this.#documents.set(document, { originals: new Originals(this.#context, document), stop });
    this.#schedule(document);
  }

  /** Called after any change, with the names of the records that have changed. */
  update(names: ReadonlySet<string>): void {
    for (const document of this.#unlisted) if (this.#feedOf(document)) this.#schedule(document);
    for (const document of names.size ? this.#documents.keys() : []) {
      if (!names.has(document.name)) continue;
      this.#expose(document.name);
      this.#schedule(document);
    }
  }

  /**
   * A write must follow what the user has done in the open document, even if that is connected. A patch also follows what
   * the document has received, so that it wins, if it can list what it replaces of that. A deletion has no `patch`.
   * Returns the state that the user has seen, if that is less (invariant 4).
   */
  beforeWrite({ name, caller, sight }: Target, patch: object | undefined): Uint8Array | undefined {
    let seen: Uint8Array | undefined;
    for (const document of this.#openAs(name)) {
      if (patch && this.#lacksCreation(document)) continue;
      const shown = sight === "record" ? this.#context.edits.snapshotOf(name).state : undefined;
      const own = shown && sharesWriter(document, shown) ? withoutReceived(document, shown) : undefined;
      const known = own && mergeStates([shown!, own]);
      const takesAll =
        !known || (!!patch && canHideCopies(load(Y.encodeStateAsUpdate(document.doc)), patch, valueOf(known)));
      if (this.#takeFrom(document, caller.feed, takesAll ? undefined : own)) seen ??= known;
    }
    return seen;
  }

  afterWrite({ name, base, update, isHidden, creator }: Edit): void {
    // Invariant 3.
    if (isHidden) return;
    const saved = creator === undefined ? this.#context.rows.get(name)?.state : undefined;
    for (const document of this.#openAs(name)) {
      // Invariant 6. Its typing has become an edit of the record, so it has a writer in common with the patch's base.
      if (saved && !document.exchange.isKnownToPeers && !sharesWriter(document, saved)) continue;
      // It could send neither the patch nor, after a discard, the earlier value.
      if (document.state.readOnly && document.state.connection === "connected") continue;
      const { clients } = document.doc.store;
      const creates = !clients.size && !writersOf(base).length;
      // It could never apply the patch if the creation were discarded, and no peer would take its state then.
      if (!creates && creator !== undefined && !clients.has(creator)) continue;
      if (update && (creates || sharesWriter(document, base)) && canApply(document, update)) adopt(document, update);
    }
  }

  /** Another tab is discarding patches of the record. */
  awaitWithdrawal(name: string): void {
    const { queue, edits } = this.#context;
    const unsaved = this.documentsOf(name).filter(({ state }) => !state.saved);
    for (const document of unsaved) this.#awaitingWithdrawal.add(document);
    // That tab may not know the latest edits from these documents, whose bases have the patches. The documents send them too.
    const taken = queue.of(name).filter(({ client }) => unsaved.some(({ doc }) => doc.clientID === client));
    if (taken.length) void edits.replace(taken);
  }

  documentsOf(name: string): OpenDocument[] {
    return [...this.#documents.keys()].filter((document) => document.name === name);
  }

  close(): void {
    for (const { stop } of this.#documents.values()) stop();
  }

  /** A document may send whatever it is given. */
  #expose(name: string): void {
    this.#context.edits.attempts.fix(this.#context.queue.of(name));
  }

  /** The client id with which a patch has created the record, until that is saved. */
  #creatorOf(name: string): number | undefined {
    return this.#context.queue.of(name).findLast(({ base }) => base.length <= EMPTY_UPDATE.length)?.creator;
  }

  /** Invariant 8. */
  #lacksCreation({ name, doc }: OpenDocument): boolean {
    const creator = this.#creatorOf(name);
    return creator !== undefined && !doc.store.clients.has(creator);
  }

  /** Whether the document is not the record that the lists show under its name. */
  #isOtherRecord(document: OpenDocument): boolean {
    return (this.#lacksCreation(document) && document.exchange.isKnownToPeers) || this.#isReplaced(document);
  }

  #feedOf({ name }: OpenDocument): Feed | undefined {
    const feed = this.#context.feeds.keeperOf(name);
    return feed?.scope.storage === "reading" ? undefined : feed;
  }

  /** Early patches have no record yet, and a document would create one for an orphan. */
  #mayPass(name: string): boolean {
    const { rows, queue, early } = this.#context;
    const isInUse = rows.scopes.cover(name) || queue.has(name);
    return isInUse && !early.has(name) && queue.of(name)[0]?.incarnation !== ORPHANED;
  }

  #openAs(name: string): OpenDocument[] {
    if (!this.#documents.size || !this.#mayPass(name)) return [];
    return this.documentsOf(name).filter((one) => one.state.storage !== "loading" && !this.#isOtherRecord(one));
  }

  /**
   * Whether the user has deleted the document's record, or the device has created it again under other ids. The document is
   * not new then, although no peer may know it.
   */
  #isReplaced(document: OpenDocument): boolean {
    const { queue, edits } = this.#context;
    const { name, doc } = document;
    const { state = EMPTY_UPDATE } = edits.snapshotOf(name);
    const writers = new Set(writersOf(state));
    const wasRecreated = [...doc.store.clients.keys()].some((client) => writers.has(heirOf(client)));
    const wasDeleted = queue.of(name).some(({ base, update }) => !update && sharesWriter(document, base));
    return (wasDeleted || wasRecreated) && !sharesWriter(document, state);
  }

  #schedule(document: OpenDocument): void {
    this.#unlisted.delete(document);
    if (this.#due.has(document)) return;
    this.#due.add(document);
    queueMicrotask(() => {
      this.#due.delete(document);
      this.#passWhileCutOff(document);
      this.#documents.get(document)?.originals.store();
    });
  }

  #passWhileCutOff(document: OpenDocument): void {
    const { connection, error, storage } = document.state;
    // While a peer answers, its word on the name is better than the collection's.
    const isCutOff = connection === "offline" || (connection === "connecting" && error);
    if (!isCutOff || storage === "loading" || !this.#documents.has(document)) return;
    const feed = this.#feedOf(document);
    if (!feed) this.#unlisted.add(document);
    if (!this.#mayPass(document.name) || this.#isOtherRecord(document)) return;
    const { saved } = document.state;
    const hasEdits = !saved && !this.#awaitingWithdrawal.has(document);
    // By invariant 3, this hides none of them.
    if (feed && hasEdits && this.#lacksCreation(document)) this.#giveTo(document);
    if (feed && hasEdits && !this.#lacksCreation(document)) this.#takeFrom(document, feed);
    // A record's unsent edits outlive its list.
    if (feed || (saved && !this.#context.rows.scopes.cover(document.name))) this.#giveTo(document);
  }

  /** Makes an edit of all that the record lacks, or only of `part`. Returns whether there was anything to take. */
  #takeFrom(document: OpenDocument, feed: Feed, part?: Uint8Array): boolean {
    const { name, doc, state, exchange } = document;
    const { edits, queue } = this.#context;
    const remembered = edits.snapshotOf(name);
    // Without the row of a record outside the lists, the edit would name the wrong incarnation.
    const snapshot = sharesWriter(document, remembered.state) ? remembered : edits.currentSnapshotOf(name);
    const isDeletedHere = !snapshot.state && queue.has(name);
    // A connected document may have been created so recently that the collection has not heard of it.
    const belongs = sharesWriter(document, snapshot.state) || (!snapshot.state && state.connection === "connected");
    if (state.readOnly || isDeletedHere || (exchange.isKnownToPeers && !belongs)) return false;
    const { state: base = EMPTY_UPDATE, ...source } = snapshot;
    // Invariants 5 and 8. The row may lack the hidden content, or have it, and then `mergeEdits` leaves out its deletion.
    const takesOnlyOwn = this.#creatorOf(name) !== undefined || (queue.has(name) && hidesReceived(document, base));
    const own = part ?? (takesOnlyOwn ? withoutReceived(document, base) : undefined);
    const copy = load(snapshot.state);
    const offered = own ?? document.hidden.encode(Y.encodeStateVector(copy));
    if (!absorb(copy, offered)) return false;
    // This also drops the deleted content that an undo manager has kept.
    const update = mergeEdits(base, [offered]);
    const followsMerge = hasMergedSince(document, base) || undefined;
    void this.#writer.add(feed, { ...source, name, base, update, client: doc.clientID, followsMerge });
    this.#context.publish();
    return true;
  }

  #giveTo(document: OpenDocument): void {
    const { name, doc, state: documentState, exchange } = document;
    const snapshot = this.#context.edits.currentSnapshotOf(name);
    const { state } = snapshot;
    if (!state || (exchange.isKnownToPeers && !sharesWriter(document, state))) return;
    // Such a document has had content from a peer, and sends its edits as they were written.
    if (exchange.isKnownToPeers && !documentState.saved) return;
    const own = Y.encodeStateAsUpdate(doc);
    if (covers(own, state)) return;
    const row = this.#context.rows.get(name);
    const fromPeers = row?.state && isSameDocument(row, snapshot) ? row : undefined;
    const isMerge = doc.store.clients.size > 0 || state !== row?.state || row.parts;
    if (!isMerge || !hidesContent([own, state])) return adopt(document, state, fromPeers?.state);
    // Invariant 3. A document without content starts from the latest state of a peer instead.
    const latest = fromPeers?.parts?.at(-1) ?? fromPeers?.state;
    if (!doc.store.clients.size) adopt(document, latest ?? state, latest);
  }
}

export function sharesWriter({ doc }: OpenDocument, state: Uint8Array | undefined): boolean {
  return !!state && identifying(writersOf(state).filter((client) => doc.store.clients.has(client))).length > 0;
}

/** Gives a document content. `saved` is the part that came from a peer, which must check it before it answers. */
export function adopt(document: OpenDocument, update: Uint8Array, saved?: Uint8Array): void {
  if (saved) document.acknowledgements.addUpdate(saved);
  document.merge(update, document.provider);
  document.heard();
  document.publish({ loaded: true });
  if (saved) document.driver.handle({ type: "restart" });
}

/** Invariant 9. */
function canApply({ doc }: OpenDocument, update: Uint8Array): boolean {
  const copy = load(Y.encodeStateAsUpdate(doc));
  // What the document is already waiting for says nothing about this update.
  copy.store.pendingStructs = null;
  copy.store.pendingDs = null;
  Y.applyUpdate(copy, update);
  return isWhole(copy);
}
