/** `@yarrow/core/client`: a client for web pages and Node.js, with failover, offline copies and a saved state. */
import type { Client, ClientDocument, ClientOptions, DocumentList, ListState, Rename } from "./api.ts";
import { OpenDocument } from "./document.ts";
import { LiveList } from "./list.ts";
import { deleteCopy, listCopies, namespaceOf } from "./offline-copy.ts";
import { Peers } from "./peers.ts";
import { Emitter, clientError, stateError } from "./store.ts";
import type { TabSync } from "./tabs.ts";
import { Token } from "./token.ts";
import type { SharedToken } from "./token.ts";

export type * from "./api.ts";

/** Creates a client. It connects when a document or list is opened, and reports problems in their states. */
export function connect(options: ClientOptions): Client {
  return new PeerClient(options);
}

/** A message to the user's other tabs. A deletion or rename carries the Yjs client ids of the content. */
type TabMessage =
  | "logout"
  | readonly [name: string, sync: TabSync]
  | readonly [name: string, newName: string, ...writers: number[]]
  | readonly [name: string, ...writers: number[]];

/** The global object is an event target in pages and workers, but not in Node.js. */
const page = globalThis as Partial<EventTarget>;

class PeerClient extends Emitter implements Client {
  // `extras.ts` reads these three fields.
  declare readonly peers: Peers;
  declare readonly token: ClientOptions["token"];
  /** The prefix of the names of this user's offline copies. */
  declare readonly offline: string | undefined;
  readonly #tabs: InstanceType<typeof BroadcastChannel> | undefined;
  readonly sharedToken: SharedToken = {};
  readonly #documents = new Set<OpenDocument>();
  /** A document is missing here if it was renamed to a name that was open already. */
  readonly #named = new Map<string, OpenDocument>();
  readonly #lists = new Set<LiveList>();
  #isClosed = false;

  constructor({ peers, token, offline }: ClientOptions) {
    super();
    this.peers = new Peers(peers);
    this.token = token;
    page.addEventListener?.("online", this.#wake);
    if (!offline) return;
    // Load the library while the network is still there. `openCopy` reports a failure.
    import("y-indexeddb").catch(() => {});
    this.offline = namespaceOf(offline);
    this.#tabs = new BroadcastChannel(this.offline);
    this.#tabs.onmessage = ({ data }) => this.#receive(data as TabMessage);
    // In Node.js, the channel would keep the process alive.
    (this.#tabs as { unref?: () => void }).unref?.();
  }

  open(name: string): ClientDocument {
    this.#assertOpen();
    const document = this.#named.get(name) ?? this.#create(name);
    document.users++;
    return document;
  }

  list(prefix = "", listener?: (state: ListState) => void): DocumentList {
    this.#assertOpen();
    const list = new LiveList(prefix, this.peers, new Token(this.token, { prefix }), this.offline);
    this.#lists.add(list);
    list.on("closed", () => this.#lists.delete(list));
    if (listener) list.subscribe(listener);
    return list;
  }

  logout(): Promise<void> {
    this.close();
    if (this.offline) {
      // Use a new channel, because the client may have been closed earlier.
      const tabs = new BroadcastChannel(this.offline);
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a BroadcastChannel has no target origin
      tabs.postMessage("logout");
      tabs.close();
    }
    return this.#clear();
  }

  close(): void {
    this.#isClosed = true;
    page.removeEventListener?.("online", this.#wake);
    this.#documents.forEach((document) => document.end());
    this.#tabs?.close();
    this.#lists.forEach((list) => list.close());
  }

  #create(name: string): OpenDocument {
    const document = new OpenDocument(name, this);
    const post = (...message: unknown[]): void => {
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a BroadcastChannel has no target origin
      if (this.#documents.has(document)) this.#tabs?.postMessage(message);
    };
    const forget = (known: string): unknown => this.#named.get(known) === document && this.#named.delete(known);
    const { clients } = document.doc.store;
    this.#documents.add(document);
    this.#named.set(name, document);
    document.on("local", () => this.#lists.forEach((list) => list.add(document.name)));
    document.on("tabs", (message) => post(document.name, message));
    document.on("renamed", ({ from, to }: Rename) => {
      forget(from);
      if (!this.#named.has(to)) this.#named.set(to, document);
      post(from, to, ...clients.keys());
    });
    document.on("closed", (isDeleted) => {
      if (isDeleted) post(document.name, ...clients.keys());
      forget(document.name);
      this.#documents.delete(document);
    });
    return document;
  }

  /** Every tab does this after closing its documents, because it may have created a copy since another tab looked. */
  async #clear(): Promise<void> {
    try {
      if (this.offline) await Promise.all((await listCopies(this.offline)).map(deleteCopy));
    } finally {
      this.emit("logout");
    }
  }

  #receive(message: TabMessage): void {
    if (message === "logout") {
      this.close();
      return void this.#clear();
    }
    const [name, detail] = message;
    const document = this.#named.get(name);
    if (typeof detail === "object") return document?.receiveFromTab?.(detail);
    // A tab that kept the content would pass it to a tab that opens the name again, which would be rejected too.
    if (!message.some((writer) => document?.doc.store.clients.has(writer as number))) return;
    if (typeof detail === "string") document!.follow(detail);
    else document!.end(stateError("deleted"));
  }

  #assertOpen(): void {
    if (this.#isClosed) throw clientError("closed", "the client is closed");
  }

  readonly #wake = (): void => {
    this.#documents.forEach((document) => document.wake());
  };
}
