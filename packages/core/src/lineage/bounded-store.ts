/** Runs a read on the event loop only as long as it stays small. */
import type { Store } from "@yarrow/replica";

/** About a millisecond of reading and decoding. Each call counts as a small row. */
const BYTES_MAX = 64 * 1024;
const CALL_BYTES = 128;

/** Returns undefined if `read` needs more than that, and must therefore run in the worker thread. */
export function readIfSmall<T>(store: Store, read: (store: Store) => T): T | undefined {
  let bytes = 0;
  const bounded = new Proxy(store, {
    get:
      (target, method: keyof Store) =>
      (...args: unknown[]): unknown => {
        const result = (target[method] as (...args: unknown[]) => unknown)(...args);
        bytes += CALL_BYTES + bytesIn(result);
        if (bytes > BYTES_MAX) throw new RangeError("too much to read on the event loop");
        return result;
      },
  });
  try {
    return read(bounded);
  } catch (error) {
    if (bytes > BYTES_MAX) return undefined;
    throw error;
  }
}

function bytesIn(value: unknown): number {
  if (value instanceof Uint8Array) return value.length;
  if (typeof value !== "object" || value === null) return 0;
  return Object.values(value).reduce((sum: number, inner) => sum + bytesIn(inner), 0);
}
