/**
 * Follows the conflicts of one name. The document's session says when they have changed, and the list is then read over
 * HTTP. Every request goes to the session's peer, because another may not have the conflict yet, and because a restore
 * must not be repeated at a second peer.
 */
import * as Y from "yjs";
import type { ClientDocument } from "../base/api.ts";
import { Store, clientClosed } from "../base/store.ts";
import type { ClientInternals } from "../document/internals.ts";
import { backoffMs } from "../net/peers.ts";
import { Requester } from "../net/requester.ts";
import type { Call, RequestError } from "../net/requester.ts";
import { RESPONSE_MS } from "../wire/limits.ts";
import type { Conflict, ConflictList, ConflictsState } from "./api.ts";

export const NO_CONFLICTS: ConflictsState = { loaded: false, conflicts: [], error: undefined };

/** The status for a conflict that has no safe place. */
const UNRESTORABLE = 409;

export class LiveConflicts extends Store<ConflictsState> implements ConflictList {
  readonly restore = (id: string): Promise<void> => this.#settle("POST", id);
  readonly dismiss = (id: string): Promise<void> => this.#settle("DELETE", id);
  readonly #client: ClientInternals;
  readonly #document: ClientDocument;
  readonly #closed = new AbortController();
  readonly #stopListening: readonly (() => void)[];
  /** The read under way. A newer one cancels it, so that an older answer never replaces a newer one. */
  #reading: AbortController | undefined;
  #retry: ReturnType<typeof setTimeout> | undefined;

  constructor(client: ClientInternals, name: string) {
    super(NO_CONFLICTS);
    this.#client = client;
    const document = client.open(name);
    this.#document = document;
    let { connection } = document.state;
    const followConnection = (): void => {
      if (connection === document.state.connection) return;
      connection = document.state.connection;
      if (connection === "connected" || connection === "deleted") void this.#read();
    };
    this.#stopListening = [
      document.subscribe(followConnection),
      document.on("conflicts", () => void this.#read()),
      client.on("closed", () => this.close()),
    ];
    if (connection !== "connecting" && connection !== "offline") void this.#read();
  }

  close(): void {
    if (this.#closed.signal.aborted) return;
    this.#closed.abort();
    clearTimeout(this.#retry);
    for (const stop of this.#stopListening) stop();
    this.#document.close();
  }

  async #settle(method: "POST" | "DELETE", id: string): Promise<void> {
    if (this.#closed.signal.aborted) throw clientClosed();
    try {
      await this.#request({ method, query: { conflict: id } });
    } catch (error) {
      const isUnrestorable = (error as RequestError).status === UNRESTORABLE;
      throw isUnrestorable ? Object.assign(error as RequestError, { code: "invalid" }) : error;
    }
    await this.#read();
  }

  async #read(failures = 0): Promise<void> {
    clearTimeout(this.#retry);
    this.#reading?.abort();
    this.#reading = new AbortController();
    const { signal } = this.#reading;
    const isWanted = (): boolean => !signal.aborted && !this.#closed.signal.aborted;
    try {
      const { conflicts } = await this.#request<{ conflicts: Conflict[] }>({ signal });
      if (!isWanted()) return;
      this.set({ loaded: true, conflicts: conflicts.map(withPositions), error: undefined });
      // Behind a balancer, the request may have reached a peer that lags behind the session's.
      if (conflicts.length === this.#document.state.conflicts) return;
    } catch (error) {
      if (!isWanted()) return;
      this.set({ error: error as RequestError });
    }
    if (isWanted() && this.#document.state.connection === "connected")
      this.#retry = setTimeout(() => void this.#read(failures + 1), backoffMs(failures + 1, 1));
  }

  async #request<Body>({ query, ...call }: Call): Promise<Body> {
    const { peers, tokens } = this.#client;
    const { name, state } = this.#document;
    const requester = new Requester(
      peers,
      tokens.forDocument(() => name),
      RESPONSE_MS,
      this.#closed.signal,
    );
    if (peers.error) throw peers.error;
    if (state.peer !== undefined) requester.select(state.peer);
    return requester.json(await requester.send("conflicts/", { ...call, query: { ...query, name } }));
  }
}

function withPositions(conflict: Conflict): Conflict {
  const { word } = conflict;
  if (word === undefined) return conflict;
  const from = Y.createRelativePositionFromJSON(word.from);
  const to = Y.createRelativePositionFromJSON(word.to);
  return { ...conflict, word: { ...word, from, to } };
}
