/** A peer's dials. It remembers for each address how often it was dialled, and how much time a dial needs there. */
import { setMaxListeners } from "node:events";
import type { Socket } from "node:net";
import { Cache } from "../base/caches/cache.ts";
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
  readonly credentials?: Pick<PeerCredentials, "tls" | "roleOf" | "demandsTls"> | undefined;
  readonly connected: (url: string, socket: Socket) => void;
}

export interface OpenedDial extends Dialled {
  readonly setupMs: number;
  readonly isProxied: boolean;
}

/** What earlier dials have shown about an address. */
interface History {
  readonly turn: number;
  readonly timeoutMs: number;
  /** Whether the last dial failed or needed a proof. A single stall is no reason to send anything in plaintext. */
  readonly mayLackTls: boolean;
}

const NO_HISTORY: History = { turn: 0, timeoutMs: DIAL_TIMEOUT_MS, mayLackTls: false };

export class Dials {
  readonly #options: DialsOptions;
  readonly #next = new Cache<string, History>({ sizeMax: ADDRESSES_MAX });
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
    const trusts = credentials?.roleOf !== undefined;
    const isTrusted = (key: Uint8Array | undefined): boolean =>
      key !== undefined && credentials?.roleOf?.(key) !== undefined;
    const acceptsProofOf = trusts && options.mayLackTls && !credentials.demandsTls() ? isTrusted : undefined;
    const result = await dial(url, { ...options, tls: credentials?.tls, trusts, acceptsProofOf });
    const setupMs = performance.now() - startedAt;
    const timeoutMs = nextTimeoutMs(options.timeoutMs, setupMs, "code" in result ? result.code : undefined);
    const noTlsKey = "code" in result || !isTrusted(result.noTlsKey) ? undefined : result.noTlsKey;
    this.#next.set(url, { turn: options.turn + 1, timeoutMs, mayLackTls: "code" in result || noTlsKey !== undefined });
    return "code" in result ? result : { ...result, noTlsKey, setupMs, isProxied: options.proxy !== undefined };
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

  #optionsFor(url: string): AttemptOptions & History {
    const { authorities, headers, proxy, connected } = this.#options;
    return {
      ...(this.#next.peek(url) ?? NO_HISTORY),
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
