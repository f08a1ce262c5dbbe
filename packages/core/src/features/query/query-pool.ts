/**
 * The query subprocesses, shared by all peers of a process. The first starts with the first query and stays until it
 * has been idle for a while. Another starts only while queries are waiting, so that one runaway query does not block
 * the rest. Peers take turns, and there is one process more than a peer may use, so that no peer occupies them all.
 */
import { QueryChild } from "./query-child.ts";
import { QUERY_IDLE_MS, QUERY_PROCESSES_MAX } from "./query-limits.ts";

/** A peer's queue of queries. */
export interface PoolUser {
  /** Returns a function that starts the next query, or undefined if none may start now. */
  next(): ((child: QueryChild) => void) | undefined;
}

const children = new Set<QueryChild>();
/** The peers that have run a query, in the order of their turns. */
const users = new Set<PoolUser>();
let idle: NodeJS.Timeout | undefined;

export function joinPool(user: PoolUser): void {
  users.add(user);
}

/** The last peer to leave ends the processes. */
export function leavePool(user: PoolUser): void {
  if (!users.delete(user) || users.size > 0) return;
  clearTimeout(idle);
  endIdle();
}

/** Starts as many waiting queries as the processes allow. */
export function dispatchQueries(): void {
  clearTimeout(idle);
  // A peer that is moved to the end is visited again by this loop.
  for (const user of users) {
    const start = user.next();
    if (start === undefined) continue;
    const child = freeChild();
    if (child === undefined) break;
    users.delete(user);
    users.add(user);
    start(child);
  }
  if (children.size > 0) idle = setTimeout(endIdle, QUERY_IDLE_MS).unref();
}

function freeChild(): QueryChild | undefined {
  for (const child of children) if (child.isFree) return child;
  if (children.size > QUERY_PROCESSES_MAX) return undefined;
  const child: QueryChild = new QueryChild(() => children.delete(child));
  children.add(child);
  return child;
}

function endIdle(): void {
  for (const child of children) if (child.isFree) child.kill(undefined);
}
