/**
 * Marks the IndexedDB databases that were settled when a page last wrote to them. The marks are in `localStorage`,
 * because no transaction spans two databases, and only a synchronous write happens whenever the edit's does.
 *
 * A mark is only a hint: a worker or another tab may write without removing it, and a power cut can bring it back.
 * A missing one costs a read. Each database has one of a fixed number of keys, so the marks of deleted databases cannot
 * add up.
 */
import { SETTLED_MARKS_MAX } from "../wire/limits.ts";
import { shortHash } from "./short-hash.ts";

/** Sets or removes the mark if `isSettled` is given. Returns whether the database has it, which is false in a worker. */
export function settledMark(database: string, isSettled?: boolean): boolean {
  const hash = shortHash(database) >>> 0;
  const key = `yarrow/settled/${hash % SETTLED_MARKS_MAX}`;
  try {
    const { localStorage } = window;
    if (isSettled) localStorage.setItem(key, `${hash}`);
    if (isSettled === false) localStorage.removeItem(key);
    return localStorage.getItem(key) === `${hash}`;
  } catch {
    return false;
  }
}
