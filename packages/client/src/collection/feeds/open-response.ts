/**
 * A poll whose response stays open, and brings one answer after another. A feed reads one answer in each round.
 *
 * Invariants
 *
 * 1. Once it has brought a whole answer, only silence is a failure. After any other end, the feed polls again.
 * 2. A peer that does not know such polls, or whose first answer a proxy holds back, gets ordinary ones from all feeds.
 * 3. The peer cannot see what waits in the network's buffers, so the device notices when it falls behind. It then uses
 *    ordinary polls for a while, whose answers come only as fast as it takes them.
 */
import { BEHIND_MS, BEHIND_POLLING_MS, HELD_BACK_MS, UNSUPPORTED_POLLING_MS } from "../../wire/collection-limits.ts";
import { SEARCH_HEARTBEAT_MS } from "../../wire/collection-limits.ts";
import type { PullLine, PullRequest } from "../../wire/collection-protocol.ts";
import { POLL_MS } from "../../wire/limits.ts";
import type { Cancel, Environment } from "../environment.ts";
import { cutOff } from "../requests.ts";
import type { RequestError, Requests } from "../requests.ts";

/** One request, from its start to its end. */
interface Exchange {
  readonly lines: AsyncGenerator<PullLine, void>;
  readonly abort: AbortController;
  /** The peer, the token and the store's owner with which it was opened. It must not outlast any of them. */
  readonly terms: string;
  /** The least difference between the device's clock and an answer's `sentAt`. Undefined until the first answer. */
  offsetMs: number | undefined;
}

export class OpenResponse {
  readonly #environment: Environment;
  readonly #requests: Requests;
  #response: Exchange | undefined;
  /** Invariant 3. */
  #pollsUntil = 0;
  #stopWatching: Cancel | undefined;

  constructor(environment: Environment, requests: Requests) {
    this.#environment = environment;
    this.#requests = requests;
  }

  get isOpen(): boolean {
    return !!this.#response;
  }

  /** Whether the next poll can stay open. */
  get isPossible(): boolean {
    const { peers, peer } = this.#requests;
    const pollsUntil = Math.max(this.#pollsUntil, peers.pollsUntil.get(peer) ?? 0);
    return !peers.isBuffered && performance.now() >= pollsUntil;
  }

  /**
   * Yields the lines of the next answer. They lack a cursor if the response has ended without a failure. `body` is sent
   * only if no response is open. Errors: a {@link RequestError}.
   */
  async *nextAnswer(body: PullRequest): AsyncGenerator<PullLine> {
    const { url, token, peers } = this.#requests;
    const terms = [url, token.refreshes, peers.owner?.claim].join();
    if (this.#response?.terms !== terms) this.close();
    this.#response ??= this.#open(body, terms);
    const response = this.#response;
    try {
      this.#watch(response);
      // `for await` would close the response at the end of the answer.
      for (;;) {
        const { done, value: line } = await response.lines.next();
        if (done) break;
        if (line.cursor !== undefined) this.#noteAnswer(response, line);
        yield line;
        if (line.cursor !== undefined) return;
      }
      if (response.offsetMs === undefined) throw cutOff();
    } catch (error) {
      if ((error as RequestError).status === 400) this.#noteUnsupported();
      else if (!response.abort.signal.aborted) throw error;
    } finally {
      this.#stopWatching?.();
    }
    this.close();
  }

  close(): void {
    const response = this.#response;
    this.#response = undefined;
    this.#stopWatching?.();
    response?.abort.abort();
    void response?.lines.return(undefined);
  }

  #open(body: PullRequest, terms: string): Exchange {
    const abort = new AbortController();
    const call = { signal: abort.signal, onStreamed: () => this.#watch(response) };
    const lines = this.#requests.post<PullLine>("changes", { waitMs: POLL_MS }, { ...body, stay: true }, POLL_MS, call);
    const response = { lines, abort, terms, offsetMs: undefined };
    return response;
  }

  #noteAnswer(response: Exchange, { sentAt = 0 }: PullLine): void {
    const offsetMs = this.#environment.now() - sentAt;
    response.offsetMs = Math.min(response.offsetMs ?? offsetMs, offsetMs);
    if (offsetMs - response.offsetMs < BEHIND_MS) return;
    this.#pollsUntil = performance.now() + BEHIND_POLLING_MS;
    this.close();
  }

  #noteUnsupported(): void {
    const { peers, peer } = this.#requests;
    peers.pollsUntil.set(peer, performance.now() + UNSUPPORTED_POLLING_MS);
  }

  /** Ends the response if its next bytes are overdue, although the peer answers a later request. */
  #watch(response: Exchange): void {
    const hasAnswered = response.offsetMs !== undefined;
    let isWatching = true;
    const giveUp = (): void => {
      if (!hasAnswered) this.#noteUnsupported();
      this.close();
    };
    const check = async (): Promise<void> => {
      if ((await this.#requests.isServed()) && isWatching) cancel = this.#environment.after(HELD_BACK_MS, giveUp);
    };
    let cancel = this.#environment.after(SEARCH_HEARTBEAT_MS + (hasAnswered ? POLL_MS : 0), () => void check());
    this.#stopWatching?.();
    this.#stopWatching = () => {
      isWatching = false;
      cancel();
    };
  }
}
