/**
 * Carries a connection over plain HTTP, for networks that block WebSockets. One request at a time sends, and one long
 * poll receives. Both are numbered, and any failure ends the connection, so nothing is lost or reordered unnoticed.
 *
 * A held poll makes its peer look busy, so a load balancer that picks the least busy peer sends all else to the others.
 * A send that keeps being misdirected therefore withdraws the poll. The poll is then repeated, and the peer repeats its
 * answer if it has given one.
 */
import { abortWith, timeoutSignal } from "../base/signals.ts";
import { corsHint, foreignAnswer } from "../base/store.ts";
import { STATUS_MISDIRECTED } from "../wire/codes.ts";
import {
  CLOSE_MS,
  FALLBACK_MS,
  MISDIRECTED_MAX,
  SHORT_POLL_MS,
  SHORT_POLL_MS_MAX,
  WITHDRAW_MS,
  WITHDRAW_REPEATS,
} from "../wire/limits.ts";
import { AHEAD, KIND_AT, concat } from "../wire/multiplexer.ts";
import { Poller } from "./long-poll.ts";
import { isReactNative } from "./react-native.ts";

export interface Transport {
  /** Over HTTP, how long the first request took. Any other may need a new TCP connection too. */
  readonly requestMs?: number | undefined;
  send(bytes: Uint8Array<ArrayBuffer>): void;
  close(): void;
}

const page = globalThis as Partial<EventTarget>;

export class HttpTransport implements Transport {
  requestMs = 0;
  readonly #url: string;
  readonly #failed: (reason: string) => void;
  // Proxies log the id and may route by it. The key proves ownership, so it travels only in request bodies.
  readonly #id = crypto.getRandomValues(new Uint32Array(4)).join("-");
  readonly #key = crypto.getRandomValues(new Uint8Array(16));
  readonly #abort = new AbortController();
  readonly #queue: Uint8Array<ArrayBuffer>[] = [];
  /** These get a request of their own, because the peer uses nothing of one until all of it has arrived. */
  readonly #ahead: Uint8Array<ArrayBuffer>[] = [];
  #sends = 0;
  #isSending = false;
  #lastSend: Promise<unknown> | undefined;
  /** Withdraws the poll, until its response begins. */
  #held: AbortController | undefined;
  /** The peer has answered the first poll, which opens the connection and so cannot be withdrawn. */
  #isOpen = false;
  #pauseMs = 0;
  #endPause: (() => void) | undefined;
  #reason = "";
  #isClosed = false;

  /** `url` is that of the WebSocket. `failed` gets the reason of a refusal. Neither callback is called after `close`. */
  constructor(url: string, received: (data: ArrayBuffer) => void, failed: (reason: string) => void) {
    this.#url = url;
    this.#failed = failed;
    this.#poll(received).catch(this.#end);
    // A page that is unloaded does not close its connection.
    page.addEventListener?.("pagehide", this.#leave);
  }

  send(bytes: Uint8Array<ArrayBuffer>): void {
    (bytes[KIND_AT] === AHEAD ? this.#ahead : this.#queue).push(bytes);
    if (!this.#isSending) this.#drain().catch(this.#end);
  }

  /** Sends the last messages first. */
  close(): void {
    this.#isClosed = true;
    if (this.#isSending) setTimeout(this.#end, CLOSE_MS + this.requestMs);
    else this.#end();
  }

  async #poll(received: (data: ArrayBuffer) => void): Promise<void> {
    const poller = new Poller();
    const startedAt = performance.now();
    for (let count = 0; ; count++) {
      const receive = async (mayHold: boolean): Promise<ArrayBuffer> => {
        this.#pauseMs = mayHold || !this.#isOpen ? 0 : Math.min(this.#pauseMs * 2 || SHORT_POLL_MS, SHORT_POLL_MS_MAX);
        const answer = await this.#receive(count, mayHold);
        if (answer) return answer;
        // The peer closes a connection that stays without a poll, and a send can take long on a slow network.
        await Promise.race([this.#lastSend, new Promise((resolve) => setTimeout(resolve, WITHDRAW_MS))]);
        // This one cannot be withdrawn, so a stream of sends does not starve the other direction.
        return (await this.#receive(count, false))!;
      };
      const data = await poller.run(this.#url, receive);
      if (this.#isClosed) return;
      this.requestMs ||= Math.ceil(performance.now() - startedAt);
      received(data);
      // Node.js frees a TCP connection only in its next turn, and on a distant line a new one is expensive.
      if (data.byteLength) this.#pauseMs = this.requestMs > FALLBACK_MS && !globalThis.location ? 1 : 0;
      if (this.#pauseMs) await new Promise<void>((resolve) => setTimeout((this.#endPause = resolve), this.#pauseMs));
    }
  }

  /** Resolves to undefined if the poll is withdrawn. */
  async #receive(count: number, mayHold: boolean): Promise<ArrayBuffer | undefined> {
    const withdrawal = new AbortController();
    if (mayHold && this.#isOpen) this.#held = withdrawal;
    const release = abortWith(withdrawal, this.#abort.signal);
    try {
      const response = await this.#post(`hold=${+mayHold}&receive=${count}`, [], { signal: withdrawal.signal });
      this.#held = undefined;
      this.#isOpen = true;
      return await response.arrayBuffer();
    } catch (error) {
      if (this.#abort.signal.aborted || !withdrawal.signal.aborted) throw error;
      return undefined;
    } finally {
      release();
      withdrawal.abort();
    }
  }

  async #drain(): Promise<void> {
    this.#isSending = true;
    // Wait for the other batches of this turn, because each request costs a round trip.
    await Promise.resolve();
    while (this.#ahead.length || this.#queue.length) {
      const batches = this.#ahead.length ? this.#ahead : this.#queue;
      await (this.#lastSend = this.#post(`send=${this.#sends++}`, batches.splice(0)));
      // An answer is likely now.
      this.#pauseMs = 0;
      this.#endPause?.();
    }
    this.#isSending = false;
    if (this.#isClosed) this.#end();
  }

  async #post(query: string, parts: Uint8Array<ArrayBuffer>[], init?: RequestInit): Promise<Response> {
    for (let tries = 0; ; tries++) {
      const response = await fetch(`http${this.#url.slice(2)}&session=${this.#id}&${query}`, {
        method: "POST",
        body: concat([this.#key, ...parts]),
        // Android refuses to send a body without a type. Elsewhere, a type could attract the host's body parser.
        headers: isReactNative() ? { "content-type": "application/octet-stream" } : {},
        // A WebSocket would send cookies too.
        credentials: "include",
        signal: this.#abort.signal,
        ...init,
      });
      if (response.ok) return response;
      const text = await response.text();
      if (response.status !== STATUS_MISDIRECTED || tries === MISDIRECTED_MAX) {
        // Any other body, such as a proxy's error page, is not fit to show.
        this.#reason = /^{\s*"error": ?"(.*?)"[,\s}]/.exec(text)?.[1] ?? foreignAnswer(response.status);
        throw new Error();
      }
      // A load balancer has chosen another peer, which has ignored the request.
      if (parts.length && tries >= WITHDRAW_REPEATS) this.#held?.abort();
    }
  }

  readonly #end = (error?: unknown): void => {
    if (this.#abort.signal.aborted) return;
    this.#abort.abort();
    // Unloading cancels the poll, which can end the connection before `pagehide` has reached this listener.
    setTimeout(() => page.removeEventListener?.("pagehide", this.#leave));
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.#failed(this.#reason || corsHint(this.#url, error));
    }
    // To the peer, the aborted poll looks like one that is withdrawn.
    else if (this.#isOpen) this.#leave();
  };

  readonly #leave = (): void =>
    void this.#post("send=end", [], { keepalive: true, signal: timeoutSignal(CLOSE_MS + this.requestMs) }).catch(
      () => {},
    );
}
