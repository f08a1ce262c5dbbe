/**
 * Resolves when a request can reuse the connection of the one that has just ended. The `fetch` of Node.js frees that in
 * the next turn of the event loop, and would otherwise spend two or three round trips on another.
 */
export function connectionFreed(): Promise<void> {
  const { setImmediate } = globalThis as { setImmediate?: (callback: () => void) => unknown };
  return new Promise((resolve) => (setImmediate ? setImmediate(resolve) : resolve()));
}
