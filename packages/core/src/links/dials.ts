/** A peer's dials. It remembers for each address how often it was dialled, and how much time a dial needs there. */
import { setMaxListeners } from "node:events";
import type { Socket } from "node:net";
import { DIAL_TIMEOUT_MS, DIAL_TIMEOUT_MS_MAX } from "../base/limits.ts";
import type { PeerCredentials } from "../members/credentials.ts";
import { Attempt } from "./attempt.ts";
import type { AttemptOptions, Dialled } from "./attempt.ts";
import { dial } from "./dial.ts";
import { TIMED_OUT } from "./dial-failure.ts";
import type { DialFailure } from "./dial-failure.ts";

/** Addresses that are remembered. */
const ADDRESSES_MAX = 1_024;

export interface DialsOptions extends Pick<AttemptOptions, "authorities" | "proxy" | "headers"> {
  /** If absent, links never use peer TLS. */
  readonly credentials?: Pick<PeerCredentials, "tls" | "roleOf"> | undefined;
  readonly connected: (url: string, socket: Socket) => void;
}

export interface OpenedDial extends Dialled {
  readonly setupMs: number;
  readonly isProxied: boolean;
}

export class Dials {
  readonly #options: DialsOptions;
  readonly #next = new Map<string, { readonly turn: number; readonly timeoutMs: number }>();
  readonly #stopped = new AbortController();

  constructor(options: DialsOptions) {
    this.#options = options;
    setMaxListeners(0, this.#stopped.signal);
  }

  /** Never rejects. */
  async open(url: string): Promise<OpenedDial | DialFailure> {
    const { credentials } = this.#options;
    const options = this.#optionsFor(url);
    const startedAt = performance.now();
    const result = await dial(url, { ...options, tls: credentials?.tls, trusts: credentials?.roleOf !== undefined });
    const setupMs = performance.now() - startedAt;
    const timeoutMs = nextTimeoutMs(options.timeoutMs, setupMs, "code" in result ? result.code : undefined);
    if (this.#next.size >= ADDRESSES_MAX) this.#next.clear();
    this.#next.set(url, { turn: options.turn + 1, timeoutMs });
    return "code" in result ? result : { ...result, setupMs, isProxied: options.proxy !== undefined };
  }

  /** Returns whether the server at the address supports peer TLS now. */
  async offersPeerTls(url: string): Promise<boolean> {
    const tls = await this.#options.credentials?.tls.options();
    return tls !== undefined && new Attempt(url, this.#optionsFor(url)).probe(tls);
  }

  /** Makes current and later dials fail. */
  stop(): void {
    this.#stopped.abort();
  }

  #optionsFor(url: string): AttemptOptions & { readonly timeoutMs: number } {
    const { authorities, headers, proxy, connected } = this.#options;
    return {
      ...(this.#next.get(url) ?? { turn: 0, timeoutMs: DIAL_TIMEOUT_MS }),
      authorities,
      headers,
      proxy: proxy?.carries(url) ? proxy : undefined,
      connected: (socket) => connected(url, socket),
      signal: this.#stopped.signal,
    };
  }
}

/** A dial that timed out doubles the limit. Any other shows how long the line takes. */
export function nextTimeoutMs(lastMs: number, tookMs: number, failure: string | undefined): number {
  const neededMs = failure?.endsWith(TIMED_OUT.code) ? 2 * lastMs : tookMs;
  return Math.min(Math.max(neededMs, DIAL_TIMEOUT_MS), DIAL_TIMEOUT_MS_MAX);
}
