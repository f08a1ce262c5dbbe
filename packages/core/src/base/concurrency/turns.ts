/**
 * Spreads bursts of connections and disconnections over several turns of the event loop. Node handles every socket that
 * is ready before it runs the engine again, so thousands at once would hold up the edits of connected users.
 *
 * Both share one queue, so that a client's old connection has ended before its new one begins. The number of open
 * connections bounds the queue.
 */
import { SavedContext, setImmediate } from "../time/background.ts";

/** Connections that begin or end in one turn of the event loop. Higher: longer pauses during a reconnection storm. */
export const CONNECTIONS_PER_TURN_MAX = 32;

const waiting: (() => void)[] = [];
let used = 0;

/** Runs `job` now if this turn has room for it, and otherwise in a later turn, in order and in the caller's context. */
export function inTurn(job: () => void): void {
  if (used === 0) setImmediate(nextTurn);
  if (used++ < CONNECTIONS_PER_TURN_MAX) return job();
  const context = new SavedContext();
  waiting.push(() => context.runInAsyncScope(job));
}

function nextTurn(): void {
  const jobs = waiting.splice(0, CONNECTIONS_PER_TURN_MAX);
  used = jobs.length;
  if (used > 0) setImmediate(nextTurn);
  for (const job of jobs) job();
}
