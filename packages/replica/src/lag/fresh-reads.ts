/**
 * Read-your-writes and bounded-staleness waits: requests that wait until this replica has the write in a consistency
 * token, or until its lag is low enough. They are checked when their document commits or a heartbeat arrives, not by
 * polling.
 */
import type { ClusterId, YarrowErrorCode } from "@yarrow/protocol";
import { YarrowError } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { AwaitFresh, AwaitToken, RequestId } from "../event.ts";
import type { Lag } from "./lag.ts";
import type { LagProbe } from "./lag-probe.ts";
import { decodeToken } from "./token.ts";
import type { Token } from "./token.ts";

interface Wait {
  readonly deadline: number;
  readonly timeoutMs: number;
  readonly until: { readonly token: Token } | { readonly maxLagMs: number };
}

export interface FreshReadsParts {
  readonly config: ReplicaConfig;
  readonly catalog: Catalog;
  readonly clusterId: () => ClusterId | undefined;
  readonly lag: Pick<Lag, "lagMs" | "asks">;
  readonly lagProbe: Pick<LagProbe, "expect">;
  readonly emit: (effect: Effect) => void;
}

export class FreshReads {
  readonly #parts: FreshReadsParts;
  readonly #waits = new Map<RequestId, Wait>();
  readonly #byName = new Map<string, Set<RequestId>>();
  readonly #fresh = new Set<RequestId>();
  /** When the waits for a low lag next ask for a beat. Unlike the probe, they also ask across metered links. */
  #askAt = 0;

  constructor(parts: FreshReadsParts) {
    this.#parts = parts;
  }

  get size(): number {
    return this.#waits.size;
  }

  /** Call when nothing is staged. */
  startToken({ request, token: bytes, timeoutMs }: AwaitToken, now: number): void {
    let token: Token;
    try {
      token = decodeToken(bytes);
      const clusterId = this.#parts.clusterId();
      if (token.clusterId !== clusterId) {
        const own = clusterId ?? "none yet";
        throw new YarrowError(
          "YARROW_CLUSTER_MISMATCH",
          `the consistency token is from cluster ${token.clusterId}, but this peer belongs to ${own}`,
        );
      }
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
      return this.#answer(request, error.code, error.message);
    }
    if (holds(this.#parts.catalog.entry(token.name, now), token)) return this.#answer(request);
    if (!this.#add(request, { deadline: now + timeoutMs, timeoutMs, until: { token } })) return;
    this.#byName.getOrInsertComputed(token.name, () => new Set()).add(request);
  }

  startFresh({ request, maxLagMs, timeoutMs }: AwaitFresh, now: number): void {
    this.#parts.lagProbe.expect(maxLagMs, now);
    if (this.#isFresh(maxLagMs, now)) return this.#answer(request);
    if (this.#add(request, { deadline: now + timeoutMs, timeoutMs, until: { maxLagMs } })) this.#fresh.add(request);
    this.#askAt = now;
  }

  cancel(request: RequestId): void {
    this.#take(request);
  }

  /** A change of this document is committed. */
  committed(entry: Entry): void {
    for (const request of [...(this.#byName.get(entry.name) ?? [])]) {
      const wait = this.#waits.get(request);
      if (wait === undefined || !("token" in wait.until) || !holds(entry, wait.until.token)) continue;
      this.#take(request);
      this.#answer(request);
    }
  }

  /** Call after anything that may have reduced the lag. */
  wake(now: number): void {
    const asks = now >= this.#askAt;
    if (asks) this.#askAt = now + this.#parts.config.lagReportMs;
    for (const request of [...this.#fresh]) {
      const until = this.#waits.get(request)?.until;
      if (until === undefined || !("maxLagMs" in until)) continue;
      if (this.#isFresh(until.maxLagMs, now)) {
        this.#take(request);
        this.#answer(request);
      } else if (asks) this.#parts.lag.asks.add(until.maxLagMs);
    }
    for (const [request, wait] of this.#waits) {
      if (now < wait.deadline) continue;
      this.#take(request);
      this.#answer(request, "YARROW_TIMEOUT", this.#describe(wait, now));
    }
  }

  nextDeadline(): number {
    let next = this.#fresh.size > 0 ? this.#askAt : Number.POSITIVE_INFINITY;
    for (const { deadline } of this.#waits.values()) next = Math.min(next, deadline);
    return next;
  }

  #isFresh(maxLagMs: number, now: number): boolean {
    const lagMs = this.#parts.lag.lagMs(now);
    return lagMs !== undefined && lagMs <= maxLagMs;
  }

  #describe({ until, timeoutMs }: Wait, now: number): string {
    if ("token" in until)
      return `the write to ${JSON.stringify(until.token.name)} did not reach this peer within ${timeoutMs} ms`;
    const lagMs = this.#parts.lag.lagMs(now);
    const lag = lagMs === undefined ? "this peer's replication lag is unknown" : `this peer is ${lagMs} ms behind`;
    return `${lag} after ${timeoutMs} ms; the requested maximum is ${until.maxLagMs} ms`;
  }

  #add(request: RequestId, wait: Wait): boolean {
    if (this.#waits.size >= this.#parts.config.waitsMax) {
      this.#answer(request, "YARROW_TIMEOUT", `${this.#waits.size} requests are already waiting`);
      return false;
    }
    this.#waits.set(request, wait);
    return true;
  }

  #take(request: RequestId): void {
    const until = this.#waits.get(request)?.until;
    this.#waits.delete(request);
    this.#fresh.delete(request);
    if (until === undefined || !("token" in until)) return;
    const { name } = until.token;
    const others = this.#byName.get(name);
    others?.delete(request);
    if (others?.size === 0) this.#byName.delete(name);
  }

  #answer(request: RequestId, code?: YarrowErrorCode, detail = ""): void {
    this.#parts.emit({ type: "waited", request, failure: code === undefined ? undefined : { code, detail } });
  }
}

/** A later incarnation supersedes every write to an earlier one. */
function holds(entry: Entry, { incarnation, contribution }: Token): boolean {
  if (entry.incarnation !== incarnation) return entry.incarnation > incarnation;
  return entry.lattice.covers(contribution);
}
