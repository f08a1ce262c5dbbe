/**
 * An open document: connects a Y.Doc, its provider, failover, acknowledgements and the offline copy to one state.
 *
 * Invariants
 *
 * 1. Within the device, content passes only between a Y.Doc, an offline copy and tabs that have the same id. Whether
 *    two ids are the same document is left to the peer.
 * 2. An offline copy is removed only when a peer has all its edits, when it is stored under a new name, or when the
 *    document has been erased.
 * 3. Offline edits reach a peer as they were written. Merging the peer's content first could discard some, such as text
 *    in a paragraph that was deleted meanwhile, and the peer could then not report the conflict.
 */
import * as decoding from "lib0/decoding";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { Acknowledgements } from "./acknowledgements.ts";
import type { ClientDocument, ClientError, ClientOptions, DocumentState, SavedOptions } from "../base/api.ts";
import {
  AUTH_DENIED,
  CLOSE_DELETED,
  MESSAGE_AUTH,
  MESSAGE_CONFLICTS,
  MESSAGE_SYNC,
  REASON_ERASED,
  REASON_SAVED,
  SYNC_STEP_1,
} from "../wire/codes.ts";
import { catchUpLexical } from "./lexical.ts";
import {
  COPIES_TIMEOUT_MS,
  FORWARD_TICKS,
  ORIGINALS_BYTES_MAX,
  STORAGE_RETRY_TICKS,
  STORAGE_TICKS,
  TICK_MS,
} from "../wire/limits.ts";
import { OfflineCopy, newCopyId, releaseCopy } from "./offline-copy.ts";
import type { Peers } from "../net/peers.ts";
import { followPage } from "./presence.ts";
import { ProviderDriver } from "./provider-driver.ts";
import type { ConnectionState } from "./provider-driver.ts";
import { Store, clientError, stateError } from "../base/store.ts";
import { Subdocuments, keepOwnClientId, tellParent } from "./subdocuments.ts";
import { joinTabs } from "./tabs.ts";
import type { TabSync } from "./tabs.ts";
import { documentToken } from "../net/token.ts";
import type { SharedToken, Token } from "../net/token.ts";

/** What a document needs of its client. */
interface Owner {
  readonly peers: Peers;
  readonly token: ClientOptions["token"];
  readonly sharedToken: SharedToken;
  readonly offline: string | undefined;
}

/** What a peer has taken when it closed a deleted or renamed document. After an erasure, nothing is to be kept. */
export type HandOver = Y.Snapshot | "erased" | undefined;

const DISCONNECTED = { peer: undefined, transport: undefined };

/** The document that syncs a Y.Doc, or that did so last. */
const opened = new WeakMap<Y.Doc, OpenDocument>();

export class OpenDocument extends Store<DocumentState> implements ClientDocument {
  declare name: string;
  declare readonly doc: Y.Doc;
  declare readonly provider: WebsocketProvider;
  /** Handles a message from another tab. Undefined until the offline copy is loaded. */
  declare receiveFromTab: ((message: TabSync) => void) | undefined;
  /** The id of the offline copy. Until storage has answered, it is the name with which the document was opened. */
  declare id: string;
  /** The document only sends the edits of a displaced copy. The application does not see it. */
  declare readonly isDisplaced: boolean;
  declare handOver: HandOver;
  /** `open` must not return this document for its name: it is displaced, or its Y.Doc has been destroyed. */
  declare isHidden: boolean;
  hasEnded = false;

  readonly #peers: Peers;
  readonly #token: Token;
  /** The prefix of the offline copy's name. Undefined if there is no copy. */
  readonly #namespace: string | undefined;
  readonly #acknowledgements = new Acknowledgements();
  readonly #driver: ProviderDriver;
  readonly #subdocuments: Subdocuments<OpenDocument>;
  /** The name with which the application passed its own Y.Doc. Undefined if the client has made the Y.Doc. */
  readonly #givenName: string | undefined;
  /** The id of the offline copy with which the Y.Doc was open before. */
  #earlierId: string | undefined;
  readonly #ticker = setInterval(() => this.#tick(), TICK_MS);
  #copy: OfflineCopy | undefined;
  /** The number of `open` calls that have not been closed. */
  users = 0;
  #ticks = 0;
  #hasStarted = false;
  #hasCopyId: boolean;
  /** A deletion or rename has seen an edit of this Y.Doc. */
  #wasSeen = false;
  /** Whether content has come from a peer or another tab. */
  #hasReceived = false;
  /** Former names under which the copy is stored until it is ready under the present one. */
  readonly #formerNames = new Set<string>();
  /** After `provider.disconnect()`, the number of transactions that must be saved before it takes effect. */
  #pauseAfter: number | undefined;
  /** The content at the start of a hand-over. */
  #offered: Y.Snapshot | undefined;
  /** Invariant 3. Unsaved updates as they were before they met the peer's content. */
  readonly #originals: Uint8Array[] = [];
  /** Set while an update from the peer is applied that cannot bring any other content into the document. */
  #isApplying = false;
  /** The peer's last state vector. */
  #peerState: Uint8Array | undefined;
  /** Counts down after an edit from another tab, which the provider does not send by itself. */
  #ticksToForward = 0;
  #mustRemember = false;
  #conflictsChecksum = 0;

  /** Returns the document that syncs the application's Y.Doc, if any. Throws if it cannot be opened with this name. */
  static find(doc: Y.Doc, name: string, { peers }: Owner): OpenDocument | undefined {
    if (!(doc instanceof Y.Doc) || doc.isDestroyed) throw clientError("config", `doc of ${name} is not a usable Y.Doc`);
    const document = opened.get(doc);
    if (!document || document.hasEnded) return undefined;
    if (document.#isNamed(name, peers)) return document;
    throw clientError("config", `doc of ${name} is already open as ${document.name}`);
  }

  constructor(name: string, owner: Owner, displacedId?: string, given?: Y.Doc) {
    const { peers, token, sharedToken, offline: namespace } = owner;
    super({
      connection: "connecting",
      ...DISCONNECTED,
      loaded: false,
      saved: !namespace,
      copies: 0,
      readOnly: false,
      conflicts: 0,
      storage: namespace ? "loading" : "off",
      error: undefined,
    });
    this.name = name;
    const doc = (this.doc = given ?? new Y.Doc());
    this.id = displacedId ?? name;
    this.#hasCopyId = this.isHidden = this.isDisplaced = !!displacedId;
    this.#peers = peers;
    this.#namespace = namespace;
    this.#token = documentToken(token, sharedToken, () => this.name);
    if (given) {
      this.#givenName = name;
      this.#adopt();
    }
    opened.set(doc, this);
    this.#subdocuments = new Subdocuments(doc, opened, () => this.#publish({ copies: 0 }));
    // The provider neither connects nor retries by itself, and `tabs.ts` replaces its channel, which it never closes.
    this.provider = new WebsocketProvider("", encodeURIComponent(name), doc, {
      connect: false,
      disableBc: true,
      maxBackoffTime: 0,
    });
    // Node.js warns of more than ten such listeners. The peer clears the awareness of a closed connection anyway.
    (globalThis as { process?: { off?(event: string, listener: unknown): void } }).process?.off?.(
      "exit",
      this.provider._exitHandler,
    );
    this.#driver = new ProviderDriver(this, peers, this.#token);
    this.provider.connect = () => {
      this.#resume();
      catchUpLexical(this.provider);
    };
    this.provider.disconnect = () => {
      this.#pauseAfter ??= this.#acknowledgements.queued;
      this.#pauseIfDue();
    };
    this.#interceptMessages();
    // The peer may have given up the connection while the page was cached.
    followPage(this, () => this.#driver.handle({ type: "restart" }));
    // This event precedes all observers, so they never see an edit together with `saved`.
    doc.on("beforeObserverCalls", this.#changed);
    doc.on("subdocs", this.#subdocumentsChanged);
    this.#subdocuments.watch(doc.subdocs);
    if (namespace) this.#openCopy();
    else this.#start();
    this.#publish();
  }

  get isKnownToPeers(): boolean {
    return this.#wasSeen || this.#acknowledgements.ranges.size > 0;
  }

  /** Whether a peer has every edit, in the document or from a hand-over. */
  get isStored(): boolean {
    const { handOver } = this;
    if (this.#acknowledgements.isSaved) return true;
    return !!handOver && handOver !== "erased" && Y.equalSnapshots(handOver, Y.snapshot(this.doc));
  }

  get hasEdits(): boolean {
    return this.handOver !== "erased" && !this.isStored;
  }

  async saved({ copies = 0, timeoutMs }: SavedOptions = {}): Promise<void> {
    const signal = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
    await this.#untilSaved(signal);
    if (!copies) return;

    // The user may have no right to write the other subdocuments.
    const documents = [this, ...this.#descendants.filter((part) => part.#acknowledgements.queued)];
    const sent = await Promise.all(documents.map((one) => one.#requestCopies(copies, timeoutMs, signal)));
    if (documents.every((one, index) => one.#acknowledgements.queued === sent[index]))
      for (const one of documents) one.set({ copies: Math.max(copies, one.state.copies) });
  }

  reconnect(): void {
    this.#token.renew();
    this.#peers.connections.dialAt.clear();
    this.#resume();
    this.#driver.handle({ type: "restart" });
  }

  close(): void {
    // The next tick ends the document, so a component that remounts immediately keeps its connection.
    if (this.users) this.users--;
  }

  /** Closes the application's Y.Doc for all holders, because it is destroyed or its parent has stopped. */
  release(): void {
    if (this.#givenName !== undefined) this.users = 0;
  }

  /** Skips the rest of a backoff delay, because the network is back. */
  wake(): void {
    this.#driver.handle({ type: "online" });
  }

  /** Takes content from a collection. `saved` is the part that came from a peer, which must check it before it answers. */
  adopt(update: Uint8Array, saved?: Uint8Array): void {
    if (saved) this.#acknowledgements.addUpdate(saved);
    Y.applyUpdate(this.doc, update, this.provider);
    this.#mustRemember = true;
    this.#publish({ loaded: true });
    if (saved) this.#driver.handle({ type: "restart" });
  }

  /** Follows a rename that a peer has reported, and tells the other tabs. */
  follow(to: string): void {
    if (to !== this.name) this.emit("tabs", { renamedTo: to });
    this.#rename(to);
  }

  /** Follows a rename that another tab has found. Passing it on could send it back and forth without end. */
  followTab(to: string): void {
    this.#rename(to);
    this.#driver.handle({ type: "restart" });
  }

  /** Stops permanently. The Y.Doc stays readable. */
  end(reason: ClientError = stateError("closed")): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    const isDeleted = reason.code === "deleted";
    clearInterval(this.#ticker);
    this.#remember();
    this.#copy?.close();
    this.provider.awareness.destroy();
    this.#driver.handle({ type: "stop" });
    this.provider.destroy();
    this.doc.off("destroy", this.#destroyed);
    for (const part of this.#subdocuments.open) part.release();
    if (isDeleted || (this.isDisplaced && this.state.saved))
      for (const name of [this.name, ...this.#formerNames]) this.#release(name, () => !this.hasEdits);
    this.emit("closed", isDeleted);
    this.#publish({ connection: reason.code as "deleted" | "closed", ...DISCONNECTED, error: reason });
    const unsaved = !this.#acknowledgements.isSaved;
    if (isDeleted) this.emit("deleted", { doc: this.doc, unsaved, kept: unsaved && this.isStored });
  }

  connectionChanged(state: ConnectionState): void {
    if (this.hasEnded) return;
    this.#offered = undefined;
    if (state.connection === "deleted") return this.end(state.error);
    const isConnected = state.connection === "connected";
    if (isConnected && this.#namespace && !this.#copy) this.#openCopy();
    this.#publish({ ...state, loaded: this.state.loaded || isConnected });
  }

  evicted(reason: string): void {
    if (reason.startsWith(REASON_ERASED)) this.handOver = "erased";
    else if (reason.startsWith(REASON_SAVED)) this.handOver = this.#offered;
  }

  /** The open subdocuments at any depth. */
  get #descendants(): OpenDocument[] {
    return this.#subdocuments.open.flatMap((part) => [part, ...part.#descendants]);
  }

  async #untilSaved(signal: AbortSignal | undefined): Promise<void> {
    const acknowledgements = this.#acknowledgements;
    // The offline copy may have unsaved edits too.
    await this.#until(() => this.#hasStarted, signal);
    const { queued } = acknowledgements;
    await this.#until(() => acknowledgements.settled >= queued, signal);
    this.#subdocuments.assertSynced();
    await Promise.all(this.#subdocuments.open.map((part) => part.#untilSaved(signal)));
  }

  /** Waits until other peers have the content. Returns the number of transactions that this covers. */
  async #requestCopies(copies: number, timeoutMs = COPIES_TIMEOUT_MS, signal?: AbortSignal): Promise<number> {
    await this.#until(() => this.state.connection === "connected", signal);
    const sent = this.#acknowledgements.queued;
    // Writing the content again changes nothing, but the response waits until other peers have all of it.
    await this.#driver
      .request("documents", {
        method: "POST",
        query: { copies, timeoutMs },
        headers: { "content-type": "application/octet-stream" },
        body: Y.encodeStateAsUpdate(this.doc) as Uint8Array<ArrayBuffer>,
        waitMs: timeoutMs,
        signal: signal ?? AbortSignal.timeout(COPIES_TIMEOUT_MS),
      })
      .catch((cause: ClientError) => {
        throw cause.code === "token" ? cause : clientError("copies", cause.message, cause);
      });
    return sent;
  }

  #isNamed(name: string, peers: Peers): boolean {
    return peers === this.#peers && (name === this.name || name === this.#givenName);
  }

  /** Takes over the application's Y.Doc. Its content is unsaved, except for what was acknowledged when it was last open. */
  #adopt(): void {
    const { doc } = this;
    const earlier = opened.get(doc);
    if (earlier) {
      doc.off("beforeObserverCalls", earlier.#changed);
      doc.off("subdocs", earlier.#subdocumentsChanged);
      this.#earlierId = earlier.id;
      this.#hasReceived = earlier.#hasReceived;
      if (earlier.#isNamed(this.name, this.#peers)) this.#acknowledgements.restore(earlier.#acknowledgements.ranges);
    }
    const { sv, ds } = Y.snapshot(doc);
    this.#acknowledgements.track({ beforeState: new Map(), afterState: sv, deleteSet: ds } as Y.Transaction, false);
    keepOwnClientId(doc);
    doc.on("destroy", this.#destroyed);
  }

  /** A destroyed Y.Doc can still be encoded, so its last edits are sent as those of any closed document. */
  readonly #destroyed = (): void => {
    this.isHidden = true;
    this.release();
  };

  readonly #subdocumentsChanged = (changes: Record<"added" | "loaded" | "removed", Set<Y.Doc>>): void =>
    this.#subdocuments.watch([...changes.added, ...changes.loaded, ...changes.removed]);

  /** Goes on under a new name. A rename keeps the ids of the content, so the same Y.Doc syncs there. */
  #rename(to: string): void {
    const from = this.name;
    this.handOver = undefined;
    // Several renames may have led back to the same name.
    if (to === from) return;
    this.#copy?.close();
    this.#release(from, () => false);
    this.#formerNames.add(from).delete(to);
    this.name = to;
    this.provider.roomname = encodeURIComponent(to);
    this.#token.discard();
    if (this.#namespace) this.#openCopy();
    this.emit("renamed", { from, to });
  }

  #resume(): void {
    this.#pauseAfter = undefined;
    this.#driver.handle({ type: "resume" });
  }

  /** An editor disconnects when it is unmounted, which must not strand the last keystrokes. */
  #pauseIfDue(): void {
    if (this.#pauseAfter === undefined) return;
    if (this.#acknowledgements.settled >= this.#pauseAfter || this.state.readOnly)
      this.#driver.handle({ type: "pause" });
  }

  #openCopy(): void {
    const settle = (storage: "ready" | "failed"): void => {
      this.#start();
      this.#publish({ storage, loaded: this.state.loaded || this.doc.store.clients.size > 0 });
    };
    this.#copy = new OfflineCopy(this.#namespace + this.name, {
      doc: this.doc,
      acknowledgements: this.#acknowledgements,
      isDisplaced: this.isDisplaced,
      mustKeep: () => this.#hasCopyId && this.hasEdits,
      identify: (current) => this.#identify(current),
      ready: (others) => {
        this.#copy!.save();
        // Rows that only a former name has are stored here when they are applied, unless this copy is closed by then.
        const mayRemove = (): boolean => (!!this.#copy && !this.hasEnded) || !this.hasEdits;
        for (const former of this.#formerNames) this.#release(former, mayRemove);
        this.#formerNames.clear();
        if (!this.isDisplaced) for (const id of others) this.emit("displaced", id);
        settle("ready");
        if (this.isDisplaced && this.state.saved) this.end();
      },
      failed: () => {
        this.#copy = undefined;
        settle("failed");
      },
    });
  }

  /**
   * A copy that loads after a peer has answered may be of an earlier document. Merging it could also hide its edits
   * before any peer has seen them. It is displaced instead, and reaches this document through the peer.
   */
  #identify(current: string | undefined): string {
    if (this.#hasCopyId) return this.id;
    this.#hasCopyId = true;
    const adopts = current !== undefined && (!this.#hasReceived || current === this.#earlierId);
    this.id = adopts ? current : newCopyId();
    // The peer must check the copy before it answers.
    if (adopts) this.#driver.handle({ type: "restart" });
    if (this.#hasStarted) this.emit("tabs", { stateVector: Y.encodeStateVector(this.doc) });
    return this.id;
  }

  #release(name: string, mayRemove: () => boolean): void {
    const content = { doc: this.doc, acknowledgements: this.#acknowledgements };
    if (this.#hasCopyId) releaseCopy(this.#namespace + name, this.id, content, mayRemove);
  }

  /** Connects for the first time. The offline copy is loaded before, so that the peer can reject a deleted one. */
  #start(): void {
    if (this.#hasStarted || this.hasEnded) return;
    this.#hasStarted = true;
    if (this.#namespace) {
      const receive = joinTabs(this.provider, this.#acknowledgements, (message) => this.emit("tabs", message));
      this.receiveFromTab = (message) => {
        const { queued } = this.#acknowledgements;
        receive(message);
        // The other tab may be disconnected, and not have seen what this one has received.
        if (this.provider.synced && this.#acknowledgements.queued > queued) this.#keepOriginal(message.update!);
      };
    }
    this.#driver.handle({ type: "start" });
  }

  #interceptMessages(): void {
    const { provider } = this;
    provider.messageHandlers = provider.messageHandlers.map((handle, type) => (encoder, decoder) => {
      const passOn = (): void => handle(encoder, decoder, provider, true, type);
      this.#driver.handle({ type: "heard" });
      if (type === MESSAGE_SYNC) this.#receiveSync(decoding.clone(decoder), passOn);
      else if (type === MESSAGE_AUTH) this.#receiveRights(decoder);
      else passOn();
    });
    provider.messageHandlers[MESSAGE_CONFLICTS] = (_, decoder) => this.#receiveConflicts(decoder);
  }

  #receiveRights(decoder: decoding.Decoder): void {
    // Only the first release rejects unknown messages, and it announces no rights.
    this.provider.ws?.send(Uint8Array.of(MESSAGE_CONFLICTS));
    this.#publish({ readOnly: decoding.readVarUint(decoder) === AUTH_DENIED });
  }

  #receiveConflicts(decoder: decoding.Decoder): void {
    const conflicts = decoding.readVarUint(decoder);
    const checksum = decoding.readVarUint(decoder);
    if (checksum === this.#conflictsChecksum) return;
    this.#conflictsChecksum = checksum;
    this.#publish({ conflicts });
    this.emit("conflicts");
  }

  #receiveSync(decoder: decoding.Decoder, passOn: () => void): void {
    const acknowledgements = this.#acknowledgements;
    const { settled } = acknowledgements;
    const isStep1 = decoding.readVarUint(decoder) === SYNC_STEP_1;
    const body = decoding.readVarUint8Array(decoder);
    // A peer that takes the edits of a deleted or renamed document adds a byte to its request.
    if (isStep1 && decoding.hasContent(decoder)) {
      // A first edit may have been stored without its acknowledgement arriving.
      if (Y.decodeStateVector(body).has(this.doc.clientID)) this.#wasSeen = true;
      if (!this.isKnownToPeers) return this.#driver.handle({ type: "closed", code: CLOSE_DELETED });
      this.#offered ??= Y.snapshot(this.doc);
      return passOn();
    }
    if (isStep1) acknowledgements.addStateVector((this.#peerState = body));
    else acknowledgements.addUpdate(body);
    // Send unsaved edits as an update. A follower rejects that at once, whereas it holds a SyncStep2 for seconds.
    if (isStep1 && !this.provider.synced && !acknowledgements.isSaved) this.#keepOriginal(this.#forward());
    else {
      // Applying an update can delete more than it lists, such as the loser of two concurrent map writes. Such
      // deletions follow from saved content. But the update may also release another tab's edits that waited for it.
      this.#isApplying = !this.doc.store.pendingStructs && !this.doc.store.pendingDs;
      passOn();
      this.#isApplying = false;
    }
    if (acknowledgements.isSaved) this.#originals.length = 0;
    this.#mustRemember = true;
    const hasWorked = acknowledgements.isSaved || acknowledgements.settled > settled || this.state.readOnly;
    if (this.provider.synced && hasWorked) this.#driver.handle({ type: "worked" });
    this.#pauseIfDue();
    this.#publish();
  }

  readonly #changed = (transaction: Y.Transaction): void => {
    const { queued } = this.#acknowledgements;
    const isReceived = transaction.origin === this.provider;
    this.#hasReceived ||= isReceived && transaction.afterState.size > 0;
    this.#acknowledgements.track(transaction, isReceived && this.#isApplying);
    if (this.#acknowledgements.queued === queued) return;
    if (isReceived) this.#ticksToForward = FORWARD_TICKS;
    // The first edit of an empty document creates it.
    if (transaction.local && !transaction.beforeState.size) this.emit("local");
    this.#publish({ copies: 0 });
  };

  /** Sends the peer everything that it lacked when it last sent its state vector. Does nothing while disconnected. */
  #forward(): Uint8Array {
    const update = Y.encodeStateAsUpdate(this.doc, this.#peerState);
    for (const one of [...this.#originals, update]) this.provider._updateHandler(one, this);
    return update;
  }

  #keepOriginal(update: Uint8Array): void {
    const bytes = this.#originals.reduce((sum, { length }) => sum + length, update.length);
    if (bytes <= ORIGINALS_BYTES_MAX) this.#originals.push(update);
  }

  #remember(): void {
    if (!this.#mustRemember || this.state.storage !== "ready") return;
    this.#mustRemember = false;
    this.#copy?.save();
  }

  get #isWaiting(): boolean {
    return !this.#acknowledgements.isSaved && !this.state.readOnly;
  }

  /** Returns whether this document or a subdocument has edits that can still be saved. */
  #sendLastEdits(): boolean {
    const isSending = this.#isWaiting && this.state.connection !== "refused";
    // No holder is left who could call `provider.connect()`.
    if (isSending) this.#resume();
    return this.#subdocuments.open.filter((part) => part.#sendLastEdits()).length > 0 || isSending;
  }

  #tick(): void {
    const { storage } = this.state;
    const isWaiting = this.#isWaiting;
    if (!this.users && !this.#sendLastEdits() && this.#hasStarted) return this.end();
    if (++this.#ticks === STORAGE_TICKS && !this.isDisplaced) this.#start();
    if (storage === "failed" && this.#ticks % STORAGE_RETRY_TICKS === 0 && !this.#copy) this.#openCopy();
    // The other tab normally saves its own edits. This covers a tab that was closed or disconnected first.
    if (--this.#ticksToForward === 0 && isWaiting) this.#forward();
    this.#remember();
    this.#subdocuments.checkUnsaved();
    this.#pauseIfDue();
    this.#driver.tick(isWaiting);
  }

  #publish(changes: Partial<DocumentState> = {}): void {
    this.set({ ...changes, saved: this.#acknowledgements.isSaved && this.#hasStarted && this.#subdocuments.isSaved });
    this.emit("update");
    tellParent(this.doc);
  }

  /** Waits for a condition. Rejects if the document stops, or cannot save its edits, before the condition holds. */
  #until(condition: () => boolean, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        const { connection, readOnly, error } = this.state;
        if (connection !== "deleted" && condition()) resolve();
        else if (this.hasEnded || connection === "refused") reject(error!);
        else if (readOnly && connection === "connected") reject(stateError("read-only"));
        else if (signal?.aborted) reject(clientError("timeout", "the document is not saved", error));
        else return;
        unsubscribe();
      };
      const unsubscribe = this.on("update", check);
      signal?.addEventListener("abort", check);
      check();
    });
  }
}
