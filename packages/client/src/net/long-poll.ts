/**
 * Limits the long polls of a browser. Over HTTP/1.1 it opens six connections per host for all tabs together, and queues
 * further requests. Polls that took them all would hold up edits, and the application's own requests too.
 */
import { HELD_POLLS_MAX, HIDDEN_HELD_POLLS_MAX } from "../wire/limits.ts";

/** The parts of a page or worker that are used here. Node.js has no `location`. */
const page = globalThis as unknown as {
  readonly location?: URL;
  readonly document?: { readonly hidden: boolean };
  readonly navigator: {
    readonly locks: { request(name: string, options: object, task: (lock: unknown) => unknown): Promise<unknown> };
  };
};

/** The slots that this page holds. */
const taken = new Set<string>();

/** Runs `poll`, and tells it whether the peer at `url` may hold the request. If not, the caller must poll at intervals. */
export async function longPoll<Result>(url: string, poll: (mayHold: boolean) => Promise<Result>): Promise<Result> {
  if (!page.location) return poll(true);
  const isHidden = page.document?.hidden;
  // Counting down leaves the slots that hidden tabs may use until last.
  for (let slot = isHidden ? HIDDEN_HELD_POLLS_MAX : HELD_POLLS_MAX; slot > 0; slot--) {
    const name = `yarrow/poll/${new URL(url).host}/${slot}`;
    if (taken.has(name)) continue;
    taken.add(name);
    // Web Locks need a secure context and storage. Without them, a tab assumes that no other one is visible.
    const release = await lock(name).catch(() => (isHidden ? undefined : () => {}));
    try {
      if (release) return await poll(true);
    } finally {
      release?.();
      taken.delete(name);
    }
  }
  return poll(false);
}

/** Resolves to the function that releases the lock, or to undefined if another tab holds it. */
function lock(name: string): Promise<(() => void) | undefined> {
  return new Promise((resolve, reject) => {
    const hold = (granted: unknown): unknown => (granted ? new Promise<void>(resolve) : resolve(undefined));
    page.navigator.locks.request(name, { ifAvailable: true }, hold).catch(reject);
  });
}
