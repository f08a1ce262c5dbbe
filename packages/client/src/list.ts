/**
 * A live list of documents: reads the list once, then long-polls the change feed. A cursor is valid only at the peer that
 * issued it. Behind a balancer without affinity, each request is therefore repeated until it reaches that peer.
 */
import type { DocumentList, ListState, ListedDocument } from "./base/api.ts";
import { Store } from "./base/store.ts";
import { LastingRequester } from "./net/lasting-requester.ts";
import { Poller } from "./net/long-poll.ts";
import type { Peers } from "./net/peers.ts";
import { notFromPeer } from "./net/requester.ts";
import type { RequestError } from "./net/requester.ts";
import type { Token } from "./net/token.ts";
import type { StoreOwner } from "./storage/store-owner.ts";
import type { UserStorage } from "./storage/user-storage.ts";
import { LIST_PAGE_NAMES, PAUSE_MS, POLL_MS, RESPONSE_MS, SHORT_POLL_MS_MAX } from "./wire/limits.ts";

/** Repeats after which the cursor counts as lost. Among 8 peers, one request in 200 needs more. */
const REPEATS_MAX = 40;
/** The status for a cursor that is another peer's, or too old. */
const CURSOR_LOST = 410;

interface Page {
  readonly documents: readonly Required<ListedDocument>[];
  readonly next: string | null;
}

/** A line of the change feed. The last line has no change. */
interface Line {
  readonly cursor: string;
  readonly kind?: "update" | "delete";
  readonly name: string;
  readonly at: string;
  readonly cutOffSince?: number;
}

export class LiveList extends Store<ListState> implements DocumentList {
  readonly #prefix: string;
  readonly #requester: LastingRequester;
  readonly #abort = new AbortController();
  readonly #poller = new Poller(() => this.#interruption?.abort());
  #interruption: AbortController | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #documents = new Map<string, ListedDocument>();

  constructor(prefix: string, peers: Peers, token: Token, storage: UserStorage | undefined) {
    super({ connection: peers.error ? "refused" : "connecting", documents: [], error: peers.error });
    this.#prefix = prefix;
    const check = { query: { prefix, updates: false, waitMs: 0 } };
    this.#requester = new LastingRequester(peers, token, RESPONSE_MS, this.#abort.signal, check);
    if (!peers.error) this.#start();
    // If a peer answers first, its list replaces this map.
    const documents = this.#documents;
    void storage
      ?.copies(prefix)
      .catch(() => [])
      .then(async (names) => {
        await peers.owner!.read;
        if (this.#abort.signal.aborted || !peers.owner!.grants(prefix)) return;
        for (const name of names) documents.set(name, { name });
        this.#publish();
      });
  }

  /** Lists a document that has been created here, because no peer may be reachable to report it. */
  add(name: string): void {
    if (this.#documents.has(name) || !name.startsWith(this.#prefix)) return;
    this.#documents.set(name, { name });
    this.#publish();
  }

  /** Skips the rest of a backoff delay, because the network is back. */
  wake(): void {
    if (this.#timer) this.#start();
  }

  /** A wider list that is connected has the right to the names, and keeps them. */
  forget(prefix: string): void {
    const isWithin = this.#prefix.startsWith(prefix);
    if (!isWithin && this.state.connection === "connected") return;
    const { size } = this.#documents;
    for (const name of this.#documents.keys()) if (name.startsWith(prefix)) this.#documents.delete(name);
    if (this.#documents.size < size) this.#publish();
    if (isWithin) this.close();
  }

  /** Hides names that may be those of the store's earlier user, until a peer lists them. */
  checkGrant(owner: StoreOwner): void {
    if (this.state.connection === "connected" || owner.grants(this.#prefix)) return;
    this.#documents.clear();
    this.#publish();
  }

  close(): void {
    this.#abort.abort();
    this.#poller.close();
    clearTimeout(this.#timer);
    this.emit("closed");
    this.set({ connection: "closed", cutOffSince: undefined });
  }

  #start(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#follow().catch((error: RequestError) => {
      if (this.#abort.signal.aborted) return;
      const { delayMs, ...state } =
        error.status === CURSOR_LOST ? { delayMs: PAUSE_MS } : this.#requester.failed(error);
      this.#timer = setTimeout(() => this.#start(), delayMs);
      this.set({ ...state, cutOffSince: undefined });
    });
  }

  /** Runs until a request fails. Every run starts afresh, because it may be at another peer. */
  async #follow(): Promise<void> {
    // Take the cursor first, so that the feed repeats every change that happens while the pages are read.
    let lines = await this.#get<Line>("changes", { updates: false, waitMs: 0 });
    const documents = new Map<string, ListedDocument>();
    let page: Page | undefined;
    do {
      const query = page ? { after: page.next, limit: LIST_PAGE_NAMES } : {};
      // Another peer may lack changes from before the cursor.
      [page] = await this.#get<Page>("documents", { ...query, cursor: lines[0]!.cursor });
      for (const { name, changedAt } of page!.documents) documents.set(name, { name, changedAt });
    } while (page!.next);
    this.#documents = documents;
    let waitMs = POLL_MS;
    for (let isFirst = true; !this.#abort.signal.aborted; isFirst = false) {
      for (const { kind, name, at } of lines) {
        if (kind === "delete") documents.delete(name);
        else if (kind) documents.set(name, { name, changedAt: at });
      }

      const { cutOffSince } = lines.at(-1)!;
      if (isFirst || lines.length > 1) this.#publish({ connection: "connected", error: undefined, cutOffSince });
      else this.set({ cutOffSince });
      await new Promise((resolve) => setTimeout(resolve, waitMs || lines.length > 1 ? PAUSE_MS : SHORT_POLL_MS_MAX));
      lines = await this.#poller.run(this.#requester.url, (mayHold) => {
        waitMs = mayHold ? POLL_MS : 0;
        return this.#poll(lines.at(-1)!, waitMs);
      });
      this.#requester.succeeded();
    }
  }

  /** An interrupted poll is like one without changes. */
  async #poll(last: Line, waitMs: number): Promise<Line[]> {
    this.#interruption = new AbortController();
    const { signal } = this.#interruption;
    try {
      const lines = await this.#get<Line>("changes", { updates: false, waitMs, since: last.cursor }, waitMs, signal);
      if (lines.length > 1) this.#poller.noteChange();
      return lines;
    } catch (error) {
      if (!signal.aborted) throw error;
      return [last];
    }
  }

  #publish(changes?: Partial<ListState>): void {
    this.set({
      ...changes,
      documents: Object.freeze([...this.#documents.values()].sort((a, b) => (a.name < b.name ? -1 : 1))),
    });
  }

  /** Returns the JSON lines of a response. */
  async #get<Result>(route: string, query: object, waitMs = 0, signal: AbortSignal | null = null): Promise<Result[]> {
    const lines: Result[] = [];
    const call = { query: { ...query, prefix: this.#prefix }, waitMs, signal, isLarge: route === "documents" };
    for (let repeats = 0; ; repeats++) {
      try {
        const answer =
          "since" in query ? this.#requester.poll<Result>(route, call) : this.#requester.lines<Result>(route, call);
        for await (const line of answer) lines.push(line);
        if (!lines.length) throw notFromPeer(this.#requester.url);
        return lines;
      } catch (error) {
        if ((error as RequestError).status !== CURSOR_LOST || repeats === REPEATS_MAX) throw error;
      }
    }
  }
}
