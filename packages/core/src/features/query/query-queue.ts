/**
 * A peer's fair queue of queries, served by the subprocesses of `query-pool.ts`.
 *
 * Each application user has a FIFO lane for searches, and all other queries share one lane. No lane can starve another:
 * 1. Lanes take turns.
 * 2. A user never occupies every process that the peer may use.
 * 3. When the queue is full, the longest lane loses its newest query.
 *
 * Queries that have waited for the projection arrive all at once, however evenly they were sent. If the queue had space
 * when they were sent, they count towards a larger limit of their own.
 */
import { YarrowError } from "@yarrow/protocol";
import { performance } from "../../base/time/performance.ts";
import type { QueryChild, QueryReply } from "./query-child.ts";
import {
  QUERIES_DELAYED_MAX,
  QUERIES_WAITING_MAX,
  QUERY_PROCESSES_MAX,
  QUERY_PROCESS_AFTER_MS,
} from "./query-limits.ts";
import { dispatchQueries, joinPool, leavePool } from "./query-pool.ts";
import type { PoolUser } from "./query-pool.ts";
import type { QueryJob } from "./run-query.ts";

interface Waiting {
  readonly job: QueryJob;
  readonly user: string | undefined;
  readonly isDelayed: boolean;
  readonly queuedMs: number;
  readonly signal: AbortSignal;
  readonly onAbort: () => void;
  readonly resolve: (reply: QueryReply) => void;
  readonly reject: (reason: unknown) => void;
}

export class QueryQueue {
  readonly #poolUser: PoolUser = { next: () => this.#next() };
  /** The lanes that are not empty, in the order of their turns. */
  readonly #lanes = new Map<string | undefined, Waiting[]>();
  readonly #running = new Map<Waiting, QueryChild>();
  #closedBy: Error | undefined;

  get hasSpace(): boolean {
    return [...this.#lanes.values()].reduce((sum, { length }) => sum + length, 0) < QUERIES_WAITING_MAX;
  }

  /**
   * Aborting the signal rejects with its reason and kills the query if it is running. Errors: YARROW_QUERY_BUSY, and
   * those of `QueryChild.run`.
   */
  run(job: QueryJob, signal: AbortSignal, user?: string, isDelayed = false): Promise<QueryReply> {
    if (this.#closedBy !== undefined) return Promise.reject(this.#closedBy);
    if (signal.aborted) return Promise.reject(signal.reason);
    return new Promise((resolve, reject) => {
      const onAbort = (): void => this.#cancel(waiting, signal.reason);
      const waiting: Waiting = { job, user, isDelayed, queuedMs: performance.now(), signal, onAbort, resolve, reject };
      signal.addEventListener("abort", onAbort, { once: true });
      const own = [...(this.#lanes.get(user) ?? []), waiting];
      this.#lanes.set(user, own);
      joinPool(this.#poolUser);
      dispatchQueries();
      const alike = (lane: readonly Waiting[]): Waiting[] => lane.filter((each) => each.isDelayed === isDelayed);
      const lanes = [...this.#lanes.values()].map(alike);
      if (lanes.flat().length <= (isDelayed ? QUERIES_DELAYED_MAX : QUERIES_WAITING_MAX)) return;
      const longest = lanes.reduce((found, lane) => (lane.length > found.length ? lane : found), alike(own));
      this.#cancel(longest.at(-1)!, busy());
    });
  }

  /** Rejects all waiting, running and future queries. */
  close(reason: Error): void {
    this.#closedBy = reason;
    for (const waiting of [...this.#lanes.values()].flat()) this.#cancel(waiting, reason);
    for (const child of this.#running.values()) child.kill(reason);
    leavePool(this.#poolUser);
  }

  #cancel(waiting: Waiting, reason: unknown): void {
    this.#remove(waiting);
    waiting.reject(reason);
  }

  #remove(waiting: Waiting): void {
    waiting.signal.removeEventListener("abort", waiting.onAbort);
    const lane = this.#lanes.get(waiting.user)!;
    lane.splice(lane.indexOf(waiting), 1);
    if (lane.length === 0) this.#lanes.delete(waiting.user);
  }

  #next(): ReturnType<PoolUser["next"]> {
    if (this.#running.size >= QUERY_PROCESSES_MAX) return undefined;
    const found = [...this.#lanes].find(([user]) => this.#mayStart(user));
    if (found === undefined) return undefined;
    const [user, lane] = found;
    const waiting = lane[0]!;
    const start = (child: QueryChild): void => {
      this.#lanes.delete(user);
      this.#lanes.set(user, lane);
      this.#remove(waiting);
      void this.#start(child, waiting);
    };
    // A burst of short queries in one lane is not worth the memory of another process.
    const isBurst =
      this.#lanes.size === 1 &&
      lane.length <= QUERIES_WAITING_MAX &&
      [...this.#running.keys()].some((each) => each.user === user);
    return { waitsUntilMs: isBurst ? waiting.queuedMs + QUERY_PROCESS_AFTER_MS : 0, start };
  }

  #mayStart(user: string | undefined): boolean {
    const running = [...this.#running.keys()].filter((each) => each.user === user);
    return user === undefined || running.length < QUERY_PROCESSES_MAX - 1;
  }

  async #start(child: QueryChild, waiting: Waiting): Promise<void> {
    const { job, signal, resolve, reject } = waiting;
    const kill = (): void => child.kill(signal.reason);
    signal.addEventListener("abort", kill, { once: true });
    this.#running.set(waiting, child);
    try {
      resolve(await child.run(job));
    } catch (error) {
      reject(error);
    } finally {
      this.#running.delete(waiting);
      signal.removeEventListener("abort", kill);
      dispatchQueries();
    }
  }
}

function busy(): YarrowError {
  return new YarrowError("YARROW_QUERY_BUSY", "too many queries are already waiting", {
    hint: "Try again later, or send fewer queries at a time.",
  });
}
