/** An open document: connects a Y.Doc, its provider, failover, acknowledgements and the offline copy to one state. */
import * as decoding from "lib0/decoding";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { Acknowledgements } from "./acknowledgements.ts";
import type { ClientDocument, ClientError, ClientOptions, DocumentState, SavedOptions } from "./api.ts";
import { AUTH_DENIED, MESSAGE_AUTH, MESSAGE_SYNC, SYNC_STEP_1 } from "./codes.ts";
import { Failover } from "./failover.ts";
import type { ConnectionState } from "./failover.ts";
import { COPIES_TIMEOUT_MS, FORWARD_TICKS, STORAGE_RETRY_TICKS, STORAGE_TICKS, TICK_MS } from "./limits.ts";
import { deleteCopy, openCopy } from "./offline-copy.ts";
import type { OfflineCopy } from "./offline-copy.ts";
import { request } from "./peers.ts";
import type { Peers } from "./peers.ts";
import { Store, clientError, stateError } from "./store.ts";
import { joinTabs } from "./tabs.ts";
import type { TabSync } from "./tabs.ts";
import { Token } from "./token.ts";
import type { SharedToken } from "./token.ts";

/** What a document needs of its client. */
interface Owner {
  readonly peers: Peers;
  readonly token: ClientOptions["token"];
  readonly sharedToken: SharedToken;
  readonly offline: string | undefined;
}

const DISCONNECTED = { peer: undefined, transport: undefined };

export class OpenDocument extends Store<DocumentState> implements ClientDocument {
  declare name: string;
  readonly doc = new Y.Doc();
  declare readonly provider: WebsocketProvider;
  /** Handles a message from another tab. Undefined until the offline copy is loaded. */
  declare receiveFromTab: ((message: TabSync) => void) | undefined;

  readonly #peers: Peers;
  readonly #token: Token;
  /** The prefix of the offline copy's name. Undefined if there is no copy. */
  readonly #namespace: string | undefined;
  readonly #acknowledgements = new Acknowledgements();
  readonly #failover: Failover;
  readonly #ticker = setInterval(() => this.#tick(), TICK_MS);
  #copy: OfflineCopy | undefined;
  /** The number of `open` calls that have not been closed. */
  users = 0;
  #ticks = 0;
  #hasStarted = false;
  #hasEnded = false;
  /** Set while an update from the peer is applied that cannot bring any other content into the document. */
  #isApplying = false;
  /** The peer's last state vector. */
  #peerState: Uint8Array | undefined;
  /** Counts down after an edit from another tab, which the provider does not send by itself. */
  #ticksToForward = 0;
  #mustRemember = false;

  constructor(name: string, { peers, token, sharedToken, offline: namespace }: Owner) {
    super({
      connection: "connecting",
      ...DISCONNECTED,
      loaded: false,
      saved: !namespace,
      copies: 0,
      readOnly: false,
      storage: namespace ? "loading" : "off",
      error: undefined,
    });
    this.name = name;
    this.#peers = peers;
    this.#namespace = namespace;
    const readName = (): string => ((sharedToken.readsName = true), this.name);
    this.#token = new Token(
      token,
      {
        get name() {
          return readName();
        },
      },
      sharedToken,
    );
    // The provider neither connects nor retries by itself, and `tabs.ts` replaces its channel, which it never closes.
    this.provider = new WebsocketProvider("", encodeURIComponent(name), this.doc, {
      connect: false,
      disableBc: true,
      maxBackoffTime: 0,
    });
    // Node.js warns of more than ten such listeners. The peer clears the awareness of a closed connection anyway.
    (globalThis as { process?: Partial<NodeJS.EventEmitter> }).process?.off?.("exit", this.provider._exitHandler);
    this.#failover = new Failover(this, peers, this.#token);
    this.#interceptMessages();
    // This event precedes all observers, so they never see an edit together with `saved`.
    this.doc.on("beforeObserverCalls", (transaction) => this.#changed(transaction));
    if (namespace) this.#openCopy();
    else this.#start();
  }

  async saved({ copies = 0, timeoutMs }: SavedOptions = {}): Promise<void> {
    const signal = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
    const acknowledgements = this.#acknowledgements;
    // The offline copy may have unsaved edits too.
    await this.#until(() => this.#hasStarted, signal);
    const { queued } = acknowledgements;
    await this.#until(
      () => acknowledgements.settled >= queued && (!copies || this.state.connection === "connected"),
      signal,
    );
    if (!copies) return;

    const sent = acknowledgements.queued;
    // Writing the content again changes nothing, but the response waits until other peers have all of it.
    await request(
      `${this.state.peer}/documents/${encodeURIComponent(this.name)}`,
      await this.#token.get(),
      { copies, timeoutMs: timeoutMs ?? COPIES_TIMEOUT_MS },
      {
        method: "POST",
        headers: { "content-type": "application/octet-stream" },
        body: Y.encodeStateAsUpdate(this.doc),
        signal: signal ?? AbortSignal.timeout(COPIES_TIMEOUT_MS),
      },
    ).catch((cause: Error) => {
      throw clientError("copies", cause.message, cause);
    });
    if (acknowledgements.queued === sent) this.set({ copies: Math.max(copies, this.state.copies) });
  }

  reconnect(): void {
    this.#token.renew();
    this.#peers.connections.dialAt.clear();
    if (this.#hasStarted && !this.#hasEnded) this.#failover.connect();
  }

  close(): void {
    // The next tick ends the document, so a component that remounts immediately keeps its connection.
    this.users--;
  }

  /** Skips the rest of a backoff delay, because the network is back. */
  wake(): void {
    if (this.state.connection === "offline" && this.state.error) this.#failover.retry(this.state.error, 0);
  }

  /** Goes on under a new name. A rename keeps the ids of the content, so the same Y.Doc syncs there. */
  follow(to: string): void {
    const from = this.name;
    this.name = to;
    this.provider.roomname = encodeURIComponent(to);
    this.#token.discard();
    if (this.#namespace) this.#moveCopy(from);
    this.#failover.connect();
    this.emit("renamed", { from, to });
  }

  /** Stops permanently. The Y.Doc stays readable. */
  end(reason: ClientError = stateError("closed")): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const isDeleted = reason.code === "deleted";
    clearInterval(this.#ticker);
    this.#remember();
    this.#copy?.close();
    this.provider.awareness.destroy();
    this.provider.destroy();
    this.#failover.stop();
    if (isDeleted) this.#deleteCopy(this.name);
    this.emit("closed", isDeleted);
    this.#publish({ connection: reason.code as "deleted" | "closed", ...DISCONNECTED, error: reason });
    if (isDeleted) this.emit("deleted", { doc: this.doc, unsaved: !this.#acknowledgements.isSaved });
  }

  connectionChanged(state: ConnectionState): void {
    if (state.connection === "deleted") return this.end(state.error);
    const isConnected = state.connection === "connected";
    if (isConnected && this.#namespace && !this.#copy) this.#openCopy();
    this.#publish({ ...DISCONNECTED, ...state, loaded: this.state.loaded || isConnected });
  }

  #openCopy(written?: () => void): void {
    this.#copy?.close();
    this.#copy = openCopy(this.#namespace + this.name, this.doc, this.#acknowledgements, (storage) => {
      if (storage === "failed") this.#copy = undefined;
      else written?.();
      this.#publish({
        storage,
        loaded: this.state.loaded || this.doc.store.clients.size > 0,
      });
      this.#start();
    });
  }

  /** The new name may still have the copy of an earlier document, whose content must not get into this one. */
  #moveCopy(from: string): void {
    const found = new Y.Doc();
    const acknowledgements = new Acknowledgements();
    found.on("beforeObserverCalls", (transaction) => acknowledgements.track(transaction, false));
    const probe = openCopy(this.#namespace + this.name, found, acknowledgements, () => {
      probe.close();
      const isRelated = [...found.store.clients.keys()].some((writer) => this.doc.store.clients.has(writer));
      if (!isRelated && acknowledgements.queued && acknowledgements.isSaved) this.#deleteCopy(this.name);
      // The old copy may hold the only stored form of unsaved edits, so it stays until the new one is written.
      if (!this.#hasEnded) this.#openCopy(() => this.#deleteCopy(from));
    });
  }

  /** A copy that cannot be deleted now is rejected again when the document is next opened. */
  #deleteCopy(name: string): void {
    if (this.#namespace) deleteCopy(this.#namespace + name).catch(() => {});
  }

  /** Connects for the first time. The offline copy is loaded before, so that the peer can reject a deleted one. */
  #start(): void {
    if (this.#hasStarted || this.#hasEnded) return;
    this.#hasStarted = true;
    if (this.#namespace) this.receiveFromTab = joinTabs(this.provider, (message) => this.emit("tabs", message));
    this.#failover.connect();
  }

  #interceptMessages(): void {
    const { provider } = this;
    provider.messageHandlers = provider.messageHandlers.map((handle, type) => (encoder, decoder) => {
      const passOn = (): void => handle(encoder, decoder, provider, true, type);
      this.#failover.heard();
      if (type === MESSAGE_SYNC) this.#receiveSync(decoding.clone(decoder), passOn);
      else if (type === MESSAGE_AUTH) this.#publish({ readOnly: decoding.readVarUint(decoder) === AUTH_DENIED });
      else passOn();
    });
  }

  #receiveSync(decoder: decoding.Decoder, passOn: () => void): void {
    const acknowledgements = this.#acknowledgements;
    const { settled } = acknowledgements;
    const isStep1 = decoding.readVarUint(decoder) === SYNC_STEP_1;
    const body = decoding.readVarUint8Array(decoder);
    if (isStep1) acknowledgements.addStateVector((this.#peerState = body));
    else acknowledgements.addUpdate(body);
    // Send unsaved edits as an update. A follower rejects that at once, whereas it holds a SyncStep2 for seconds.
    if (isStep1 && !this.provider.synced && !acknowledgements.isSaved) this.#forward();
    else {
      // Applying an update can delete more than it lists, such as the loser of two concurrent map writes. Such
      // deletions follow from saved content. But the update may also release another tab's edits that waited for it.
      this.#isApplying = !this.doc.store.pendingStructs && !this.doc.store.pendingDs;
      passOn();
      this.#isApplying = false;
    }
    this.#mustRemember = true;
    const hasWorked = acknowledgements.isSaved || acknowledgements.settled > settled || this.state.readOnly;
    if (this.provider.synced && hasWorked) this.#failover.worked();
    this.#publish();
  }

  #changed(transaction: Y.Transaction): void {
    const { queued } = this.#acknowledgements;
    const isReceived = transaction.origin === this.provider;
    this.#acknowledgements.track(transaction, isReceived && this.#isApplying);
    if (this.#acknowledgements.queued === queued) return;
    if (isReceived) this.#ticksToForward = FORWARD_TICKS;
    // The first edit of an empty document creates it.
    if (transaction.local && !transaction.beforeState.size) this.emit("local");
    this.#publish({ copies: 0 });
  }

  /** Sends the peer everything that it lacked when it last sent its state vector. Does nothing while disconnected. */
  #forward(): void {
    this.provider._updateHandler(Y.encodeStateAsUpdate(this.doc, this.#peerState), this);
  }

  #remember(): void {
    if (!this.#mustRemember || this.state.storage !== "ready") return;
    this.#mustRemember = false;
    this.#copy?.save();
  }

  #tick(): void {
    const { connection, readOnly, storage } = this.state;
    const isWaiting = !this.#acknowledgements.isSaved && !readOnly;
    if (this.users < 1 && this.#hasStarted && (!isWaiting || connection === "refused")) return this.end();
    if (++this.#ticks === STORAGE_TICKS) this.#start();
    if (storage === "failed" && this.#ticks % STORAGE_RETRY_TICKS === 0 && !this.#copy) this.#openCopy();
    // The other tab normally saves its own edits. This covers a tab that was closed or disconnected first.
    if (--this.#ticksToForward === 0 && isWaiting) this.#forward();
    this.#remember();
    this.#failover.tick(isWaiting);
  }

  #publish(changes: Partial<DocumentState> = {}): void {
    this.set({ ...changes, saved: this.#acknowledgements.isSaved && this.#hasStarted });
    this.emit("update");
  }

  /** Waits for a condition. Rejects if the document stops, or cannot save its edits, before the condition holds. */
  #until(condition: () => boolean, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        const { connection, readOnly, error } = this.state;
        if (connection !== "deleted" && condition()) resolve();
        else if (this.#hasEnded || connection === "refused") reject(error!);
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
