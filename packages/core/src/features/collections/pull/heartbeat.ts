/** Keeps a device from leaving while its answer waits, because it takes a silent peer for a failed one. */
import { SEARCH_HEARTBEAT_MS } from "@yarrow/client/wire";
import type { PullLine } from "@yarrow/client/wire";
import { firstOf, whenElapsed } from "../../../base/concurrency/waits.ts";

/** Passes the lines on, and adds an empty one whenever the next takes long. */
export async function* withHeartbeat(lines: AsyncGenerator<PullLine>): AsyncGenerator<PullLine> {
  for (;;) {
    const next = yield* untilSettled(lines.next());
    if (next.done === true) return;
    yield next.value;
  }
}

/** Yields empty lines until the work has ended, and returns its result. The work must end by itself if the device leaves. */
export async function* untilSettled<T>(work: Promise<T>): AsyncGenerator<PullLine, T> {
  let isSettled = false;
  let notify: (() => void) | undefined;
  const settle = (): void => {
    isSettled = true;
    notify?.();
  };
  work.then(settle, settle);
  const whenSettled = (wake: () => void): (() => void) => {
    notify = wake;
    if (isSettled) wake();
    return () => void (notify = undefined);
  };
  for (;;) {
    await firstOf(whenSettled, whenElapsed(SEARCH_HEARTBEAT_MS));
    if (isSettled) return await work;
    yield { records: [] };
  }
}
