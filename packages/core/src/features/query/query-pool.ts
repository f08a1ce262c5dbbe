/**
 * The query subprocesses, shared by all peers of a process. The first starts with the first query and stays until it
 * has been idle for a while. Another starts only while queries are waiting, so that one runaway query does not block
 * the rest. Peers take turns, and there is one process more than a peer may use, so that no peer occupies them all.
 */
import { clearTimeout, setTimeout } from "../../base/time/background.ts";
import { performance } from "../../base/time/performance.ts";
import { QueryChild } from "./query-child.ts";
import { QUERY_IDLE_MS, QUERY_PROCESSES_MAX } from "./query-limits.ts";

/** A peer's queue of queries. */
export interface PoolUser {
  /** Returns the next query, or undefined if none may start now. Until `waitsUntilMs`, it gets no new process. */
  next(): { readonly waitsUntilMs: number; readonly start: (child: QueryChild) => void } | undefined;
}

const children = new Set<QueryChild>();
/** The peers that have run a query, in the order of their turns. */
const users = new Set<PoolUser>();
/** Starts another process while a query waits, and otherwise ends the idle ones. */
let timer: NodeJS.Timeout | undefined;

export function joinPool(user: PoolUser): void {
  users.add(user);
}

/** The last peer to leave ends the processes. */
export function leavePool(user: PoolUser): void {
  if (!users.delete(user) || users.size > 0) return;
  clearTimeout(timer);
  endIdle();
}

/** Starts as many waiting queries as the processes allow. */
export function dispatchQueries(): void {
  clearTimeout(timer);
  let againMs = Infinity;
  // A peer that is moved to the end is visited again by this loop.
  for (const user of users) {
    const query = user.next();
    if (query === undefined) continue;
    const free = [...children].find(({ isFree }) => isFree);
    if (free === undefined && children.size > QUERY_PROCESSES_MAX) break;
    const leftMs = query.waitsUntilMs - performance.now();
    if (free === undefined && leftMs > 0) {
      againMs = Math.min(againMs, leftMs);
      continue;
    }
    users.delete(user);
    users.add(user);
    query.start(free ?? startChild());
  }
  if (againMs < Infinity) timer = setTimeout(dispatchQueries, againMs).unref();
  else if (children.size > 0) timer = setTimeout(endIdle, QUERY_IDLE_MS).unref();
}

function startChild(): QueryChild {
  const child: QueryChild = new QueryChild(() => children.delete(child));
  children.add(child);
  return child;
}

function endIdle(): void {
  for (const child of children) if (child.isFree) child.kill(undefined);
}
