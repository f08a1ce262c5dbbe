/** `@yarrow/core/client`: a client for web pages and Node.js, with failover, offline copies and a saved state. */
import { deleteDB } from "lib0/indexeddb";
import type { Client, ClientDocument, ClientOptions, DocumentList, ListState } from "./api.ts";
import { OpenDocument } from "./document.ts";
import { LiveList } from "./list.ts";
import { listCopies, namespaceOf } from "./offline-copy.ts";
import { Peers, Token } from "./peers.ts";
import { Emitter, clientError, stateError } from "./store.ts";

export type * from "./api.ts";

/** Creates a client. It connects when a document or list is opened, and reports problems in their states. */
export function connect(options: ClientOptions): Client {
  return new PeerClient(options);
}

/** A message to the user's other tabs. A deletion carries the Yjs client ids of the deleted content. */
type TabMessage = "logout" | readonly [name: string, ...writers: number[]];

/** The global object is an event target in pages and workers, but not in Node.js. */
const page = globalThis as Partial<EventTarget>;

class PeerClient extends Emitter implements Client {
  // `extras.ts` reads these three fields.
  declare readonly peers: Peers;
  declare readonly token: ClientOptions["token"];
  /** The prefix of the names of this user's offline copies. */
  declare readonly offline: string | undefined;
  readonly #tabs: InstanceType<typeof BroadcastChannel> | undefined;
  readonly #documents = new Map<string, OpenDocument>();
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
  }

  open(name: string): ClientDocument {
    this.#assertOpen();
    const document = this.#documents.get(name) ?? this.#create(name);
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
    this.#tabs?.close();
    this.#documents.forEach((document) => document.end());
    this.#lists.forEach((list) => list.close());
  }

  #create(name: string): OpenDocument {
    const document = new OpenDocument(name, this.peers, new Token(this.token, { name }), this.offline);
    this.#documents.set(name, document);
    document.on("local", () => this.#lists.forEach((list) => list.add(name)));
    document.on("closed", (isDeleted) => {
      this.#documents.delete(name);
      if (isDeleted) this.#tabs?.postMessage([name, ...document.doc.store.clients.keys()]);
    });
    return document;
  }

  /** Every tab does this after closing its documents, because it may have created a copy since another tab looked. */
  async #clear(): Promise<void> {
    try {
      if (this.offline) await Promise.all((await listCopies(this.offline)).map(deleteDB));
    } finally {
      this.emit("logout");
    }
  }

  #receive(message: TabMessage): void {
    if (message === "logout") {
      this.close();
      return void this.#clear();
    }
    // A tab that kept deleted content would pass it to a tab that opens the name again, which would be rejected too.
    const [name, ...writers] = message;
    const document = this.#documents.get(name);
    if (writers.some((writer) => document?.doc.store.clients.has(writer))) document?.end(stateError("deleted"));
  }

  #assertOpen(): void {
    if (this.#isClosed) throw clientError("closed", "the client is closed");
  }

  readonly #wake = (): void => {
    this.#documents.forEach((document) => document.wake());
  };
}
