/**
 * `settled`: waits until embedded peers have nothing left to do. It polls, so peers pay nothing while no caller waits.
 *
 * 1. A poll reads all replicas in one turn of the event loop, so work cannot move from one to another unnoticed.
 * 2. The peers have settled when two polls in a row find no work and the same log positions. Every engine steps between
 *    them, which commits the edits that were still queued.
 * 3. Background work is hurried only when nothing is left to exchange, so that it sees all edits of an outage at once.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Peer } from "../api/peer.ts";
import type { SettledOptions } from "../api/settled.ts";
import { ChildController } from "../base/concurrency/child-controller.ts";
import { clearTimeout, setTimeout, sleep } from "../base/time/background.ts";
import { SETTLED_TIMEOUT_MS } from "../base/limits.ts";
import { performance } from "../base/time/performance.ts";
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import { checkTimeout } from "../documents/fresh-reads.ts";
import { TIMER_MS_MAX } from "../engine/loop.ts";
import { unexchanged } from "./exchange.ts";
import type { Site } from "./exchange.ts";
import { lookUp } from "./replicas.ts";
import type { Registered } from "./replicas.ts";

/** The pause between polls is a tenth of the time so far, within these bounds. */
const POLL_MS_MIN = 2;
const POLL_MS_MAX = 25;
/** Links are hurried when no commit has come for this long. The time doubles while that has no effect. */
const STANDSTILL_MS_MIN = 20;
const STANDSTILL_MS_MAX = 1_000;
/** The polls that wait for a client's state, which take about 200 ms. A client need not answer at all. */
const STATE_POLLS_MAX = 32;
const LINES_SHOWN_MAX = 10;

/**
 * Resolves when these peers have exchanged all changes that their roles allow, and have finished the work that follows:
 * authors, conflicts, renames, erasures, consumers, the query projection and the archive. It starts waiting work at once.
 * Peers that differ and are cut off from each other do not settle together, so during an outage pass each side by itself.
 * Errors: YARROW_TIMEOUT, which says which peer is still doing what; YARROW_PEER_CLOSED; YARROW_CONFIG_INVALID.
 */
export async function settled<Doc>(
  peers: Peer<Doc> | Iterable<Peer<Doc>>,
  options: SettledOptions = {},
): Promise<void> {
  const { timeoutMs = SETTLED_TIMEOUT_MS, signal, ...unknown } = options;
  if (Object.keys(unknown).length > 0) {
    throw new YarrowError("YARROW_CONFIG_INVALID", "the only options of settled are timeoutMs and signal", {
      hint: "Pass several peers as a list: settled([a, b]).",
    });
  }
  checkTimeout(timeoutMs);
  const list = Symbol.iterator in Object(peers) ? (peers as Iterable<unknown>) : [peers];
  const settling = new Settling(Array.from(list, lookUp));
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), Math.min(timeoutMs, TIMER_MS_MAX));
  using ended = new ChildController(signal, late.signal);
  try {
    await settling.run(ended.signal);
  } catch (error) {
    throw late.signal.aborted && error === late.signal.reason
      ? timedOut(timeoutMs, [...new Set(settling.describe())])
      : error;
  } finally {
    clearTimeout(timer);
  }
}

class Settling {
  readonly #peers: readonly Registered[];
  /** The log positions at the last poll. */
  #positions = "";
  /** What the last poll that found any work has found. */
  #lastLines: readonly string[] = [];
  #movedAtMs = 0;
  #standstillMs = STANDSTILL_MS_MIN;
  #statePolls = 0;
  #hasDialled = false;
  #hasRetried = false;

  constructor(peers: readonly Registered[]) {
    this.#peers = peers;
  }

  async run(signal: AbortSignal): Promise<void> {
    const startedMs = performance.now();
    for (let idleAt: string | undefined; ;) {
      await unlessAborted(Promise.all(this.#find().sites.map(({ loop }) => loop.committed())), signal);
      const isIdle = this.#poll();
      if (isIdle && idleAt === this.#positions) return;
      idleAt = isIdle ? this.#positions : undefined;
      if (!isIdle) await sleep(Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, (performance.now() - startedMs) / 10)));
    }
  }

  /** What is left now, or else what was left most recently. */
  describe(): readonly string[] {
    const { sites, absent } = this.#find();
    const syncing = sites.filter(isSyncing).map(({ label }) => `${label} is waiting for its disk`);
    if (syncing.length > 0) return [...syncing, ...this.#lastLines];
    const lines = [...absent, ...unexchanged(sites).lines, ...sites.flatMap(backgroundOf)];
    return lines.length > 0 ? lines : this.#lastLines;
  }

  /** Returns true if nothing is left, and otherwise hurries it. */
  #poll(): boolean {
    const { sites, absent } = this.#find();
    // A read would block, and the parts have not heard of the commit yet.
    if (sites.some(isSyncing)) return false;
    this.#notePositions(sites);
    const exchange = unexchanged(sites);
    const lines = [...absent, ...exchange.lines, ...sites.flatMap(backgroundOf)];
    if (lines.length > 0) this.#lastLines = lines;
    const isAtStandstill = exchange.needsLinks && performance.now() - this.#movedAtMs >= this.#standstillMs;
    if (isAtStandstill || (exchange.isSplit && !this.#hasDialled)) this.#hurryLinks(sites);
    else if (!exchange.needsLinks) this.#hurryBackground(sites);
    return lines.length === 0 && !this.#awaitsState(sites);
  }

  /** A client counts as synced, and a deletion that the peer has too as saved, before its state has arrived. */
  #awaitsState(sites: readonly Site[]): boolean {
    return sites.some(({ awaitsState }) => awaitsState()) && this.#statePolls++ < STATE_POLLS_MAX;
  }

  #notePositions(sites: readonly Site[]): void {
    const positions = sites.map(({ store }) => store.lastSequence()).join();
    if (positions === this.#positions) return;
    this.#positions = positions;
    this.#movedAtMs = performance.now();
    this.#standstillMs = STANDSTILL_MS_MIN;
  }

  #hurryLinks(sites: readonly Site[]): void {
    for (const { loop } of sites) loop.submit({ type: "hurry-links" });
    this.#hasDialled = true;
    this.#movedAtMs = performance.now();
    this.#standstillMs = Math.min(STANDSTILL_MS_MAX, 2 * this.#standstillMs);
  }

  /** Failed work is retried early only once, so that a receiver that is down gets no flood of requests. */
  #hurryBackground(sites: readonly Site[]): void {
    for (const cluster of Map.groupBy(sites, ({ store }) => store.readClusterId()).values()) {
      const all = cluster.map(({ consumers }) => consumers);
      for (const consumers of all) consumers.endDiscoveryAmong(all);
    }
    for (const { scheduler } of sites) scheduler.hurry(!this.#hasRetried);
    this.#hasRetried = true;
  }

  /** Spaces can start and stop at any time. A replica that was given twice counts once. */
  #find(): { readonly sites: Site[]; readonly absent: string[] } {
    const sites = new Map<object, Site>();
    const absent: string[] = [];
    for (const [index, peer] of this.#peers.entries()) {
      const whole = `peers[${index}] (${peer.name})`;
      for (const { space, running } of replicasOf(peer, whole)) {
        const label = space === undefined ? whole : `space ${space} of ${whole}`;
        if (typeof running === "string") absent.push(`${whole}: ${running}`);
        else if (!sites.has(running)) sites.set(running, { ...running, label });
      }
    }
    return { sites: [...sites.values()], absent };
  }
}

function replicasOf(peer: Registered, label: string): ReturnType<Registered["replicas"]> {
  try {
    return peer.replicas();
  } catch (cause) {
    throw new YarrowError("YARROW_PEER_CLOSED", `${label} is closed`, { cause, hint: "Pass only running peers." });
  }
}

function isSyncing({ store }: Site): boolean {
  return store.syncs.isBusy;
}

function backgroundOf({ label, scheduler }: Site): string[] {
  return scheduler.pending().map((line) => `${label} is busy with ${line}`);
}

function timedOut(timeoutMs: number, lines: readonly string[]): YarrowError {
  const more = lines.length > LINES_SHOWN_MAX ? `; and ${lines.length - LINES_SHOWN_MAX} more` : "";
  const what = lines.slice(0, LINES_SHOWN_MAX).join("; ") || "they keep committing changes, or the time is too short";
  return new YarrowError("YARROW_TIMEOUT", `the peers did not settle within ${timeoutMs} ms: ${what}${more}`, {
    hint: "Remove the cause, or raise timeoutMs. During an outage, settle each side by itself.",
  });
}
