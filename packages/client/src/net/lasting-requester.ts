/**
 * The requests of a task without end, such as following a list. It fails over, backs off and returns to a preferred peer.
 *
 * Invariants
 *
 * 1. It leaves a peer that works only for one that has just served its own prefix with its own token.
 * 2. Other tasks' knowledge of silent peers never overrides its round over all peers after a failure.
 * 3. It changes peers between writes, or by ending a poll as a failure would. A first sync is never interrupted.
 */
import type { ClientError } from "../base/api.ts";
import { abortWith } from "../base/signals.ts";
import { clientError } from "../base/store.ts";
import { RETURN_TICKS_MAX, TICK_MS } from "../wire/limits.ts";
import { backoffMs } from "./peers.ts";
import type { Peers } from "./peers.ts";
import { Requester } from "./requester.ts";
import type { Call, RequestError } from "./requester.ts";
import type { Token } from "./token.ts";

export interface Setback {
  readonly connection: "connecting" | "offline" | "refused";
  /** Undefined on the return to a preferred peer. */
  readonly error: ClientError | undefined;
  readonly delayMs: number;
}

const RETURN_MS_MAX = RETURN_TICKS_MAX * TICK_MS;
const RETURNING = clientError("unavailable", "a more preferred peer is back");

export class LastingRequester extends Requester {
  readonly #peers: Peers;
  readonly #closed: AbortSignal;
  readonly #check: Call;
  /** Since the last success. */
  #failures = 0;
  /** Consecutive peers that have rejected the request. */
  #rejections = 0;
  /** A more preferred peer that has passed its check. */
  #better: number | undefined;
  /** Set from the planning of a check to its end. */
  #checkTimer: ReturnType<typeof setTimeout> | undefined;
  /** How often the time between checks has doubled. */
  #doublings = 0;
  #returnedAt = 0;
  #poll: AbortController | undefined;

  /** `check` is a cheap request to `/changes` that succeeds at a peer which can serve the task. */
  constructor(peers: Peers, token: Token, silenceMs: number, closed: AbortSignal, check: Call) {
    super(peers, token, silenceMs, closed);
    this.#peers = peers;
    this.#closed = closed;
    this.#check = check;
    closed.addEventListener("abort", () => clearTimeout(this.#checkTimer));
  }

  /** Like `lines`, but it also rejects when a more preferred peer is back. Pass that error to `failed` too. */
  async *poll<Line>(path: string, call: Call): AsyncGenerator<Line> {
    if (this.#better !== undefined) throw RETURNING;
    this.#planCheck();
    const poll = new AbortController();
    this.#poll = poll;
    const release = abortWith(poll, call.signal);
    try {
      yield* this.lines<Line>(path, { ...call, signal: poll.signal });
    } catch (error) {
      throw poll.signal.aborted && !call.signal?.aborted ? RETURNING : error;
    } finally {
      release();
      poll.abort();
    }
  }

  /** Whether the present peer answers a cheap request. A failure has no consequences. */
  async isServed(): Promise<boolean> {
    return (await this.check(this.peer, "changes", this.#check)) === "served";
  }

  /** Selects the best peer that is known, before a request that any peer can take. */
  selectBest(): void {
    const better = this.#better;
    this.#better = undefined;
    if (better !== undefined && better < this.peer && !this.#peers.isSilent(better)) this.peer = better;
    else if (!this.#failures) this.peer = this.#peers.skipSilent(this.peer);
  }

  succeeded(): void {
    this.#failures = this.timeouts = this.#rejections = 0;
    if (!this.peer && performance.now() > this.#returnedAt + RETURN_MS_MAX) this.#doublings = 0;
    this.#planCheck();
    this.#peers.emit("reached");
  }

  /** Selects the next peer. A refusal may pass too, so it only makes the delay longer. */
  failed(error: RequestError): Setback {
    if (error === RETURNING) {
      this.selectBest();
      return { connection: "connecting", error: undefined, delayMs: 0 };
    }
    const { length } = this.#peers.urls;
    this.peer = (this.peer + 1) % length;
    this.#better = undefined;
    // Another peer may host the space, or serve the route.
    this.#rejections = error.code === "invalid" ? this.#rejections + 1 : 0;
    const isRefused = error.code === "denied" || error.code === "too-large" || this.#rejections >= length;
    if (error.isTimeout) this.timeouts++;
    const failures = ++this.#failures;
    return {
      connection: isRefused ? "refused" : failures < length ? "connecting" : "offline",
      error,
      delayMs: Math.random() * backoffMs(isRefused ? failures * length : failures, length),
    };
  }

  #planCheck(): void {
    if (!this.peer || this.#better !== undefined || this.#checkTimer || this.#closed.aborted) return;
    const check = async (): Promise<void> => {
      await this.#checkPreferred();
      this.#checkTimer = undefined;
      // After a failure, the task tries all peers anyway.
      if (!this.#failures) this.#planCheck();
    };
    const intervalMs = Math.min(this.#peers.returnMs * 2 ** this.#doublings, RETURN_MS_MAX);
    this.#checkTimer = setTimeout(check, (0.5 + Math.random()) * intervalMs);
    // In Node.js, the timer would keep the process alive.
    (this.#checkTimer as { unref?: () => void }).unref?.();
  }

  async #checkPreferred(): Promise<void> {
    for (let peer = 0; peer < this.peer; peer++) {
      const result = await this.check(peer, "changes", this.#check);
      // A peer may count a refusal as a failed authentication, and a follower passes the check but rejects writes.
      if (result !== "unavailable") this.#doublings++;
      if (result !== "served" || peer >= this.peer) continue;
      this.#better = peer;
      this.#returnedAt = performance.now();
      this.#poll?.abort();
      return;
    }
  }
}
