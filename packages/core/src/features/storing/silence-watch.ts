/**
 * Tells a silent database from a busy one, by watching the calls of `load` and `store`. A fixed timeout would also count
 * the time that a row spends in queues and in the worker thread, and so give up most rows of a bulk deletion.
 */
import { performance } from "../../base/time/performance.ts";
import type { Slots } from "../../base/concurrency/shared-slots.ts";
import type { LoadHook } from "../loading/index.ts";
import { DATABASE_SILENCE_MS } from "../loading/load-limits.ts";
import { onProgress } from "../loading/index.ts";

interface OpenCall {
  /** Removals have slots of their own, so answers to stores do not show that a deletion's wait will end. */
  readonly kind: "load" | "store" | "removal";
  readonly name: string;
  /**
   * Its start, the latest bytes of its answer, or the latest answer to an earlier call, behind which it may have waited
   * for a connection.
   */
  sinceMs: number;
}

const POLL_MS = 20;

/** The spaces of a peer share their slots, and so wait for each other's calls. */
const WATCHES = new WeakMap<Slots, SilenceWatch>();

export function watchOf({ slots }: LoadHook): SilenceWatch {
  return WATCHES.getOrInsertComputed(slots, () => new SilenceWatch());
}

/** The same hooks, which also report to their watch. */
export function watched(hook: LoadHook): LoadHook {
  const { load, store } = hook;
  if (store === undefined) return hook;
  const watch = watchOf(hook);
  return {
    ...hook,
    load: (question) => watch.observe("load", question, () => load(question)),
    store: (request) =>
      watch.observe(request.type === "document.store" ? "store" : "removal", request, () => store(request)),
  };
}

export class SilenceWatch {
  /** In the order of their starts. A call leaves at the latest when its timeout aborts it. */
  readonly #open = new Set<OpenCall>();
  readonly #answeredAtMs = { load: -Infinity, store: -Infinity, removal: -Infinity };

  /** Whether calls of one kind are open, and none of that kind gets an answer. */
  get isSilent(): boolean {
    return [...this.#open].some(({ kind, sinceMs }) => isOverdue(Math.max(sinceMs, this.#answeredAtMs[kind])));
  }

  async observe<T>(
    kind: OpenCall["kind"],
    { name, signal }: { readonly name: string; readonly signal: AbortSignal },
    ask: () => T | Promise<T>,
  ): Promise<T> {
    const call = { kind, name, sinceMs: performance.now() };
    const leave = (): void => void this.#open.delete(call);
    this.#open.add(call);
    signal.addEventListener("abort", leave);
    const stopListening = onProgress(signal, () => (call.sinceMs = performance.now()));
    try {
      return await ask();
    } finally {
      stopListening();
      this.#answered(call);
      signal.removeEventListener("abort", leave);
      leave();
    }
  }

  /** Waits for work on the rows of these names, unless the database is silent. The work itself goes on. */
  async wait<T>(names: readonly string[], work: Promise<T>): Promise<T | "silent"> {
    const silence = Promise.withResolvers<"silent">();
    const check = (): void => {
      timer = setTimeout(check, POLL_MS);
      // After a stall of the event loop, timers run before the answers that have arrived meanwhile.
      setImmediate(() => this.#isSilentFor(names) && silence.resolve("silent"));
    };
    let timer = setTimeout(check, DATABASE_SILENCE_MS);
    try {
      return await Promise.race([work, silence.promise]);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Work without a call of its own may be waiting for a slot. */
  #isSilentFor(names: readonly string[]): boolean {
    const own = [...this.#open].findLast(({ name }) => names.includes(name));
    return own === undefined ? this.isSilent : isOverdue(own.sinceMs);
  }

  #answered(call: OpenCall): void {
    const now = performance.now();
    this.#answeredAtMs[call.kind] = now;
    let isLater = false;
    for (const other of this.#open) {
      if (isLater) other.sinceMs = now;
      isLater ||= other === call;
    }
  }
}

function isOverdue(sinceMs: number): boolean {
  return performance.now() - sinceMs >= DATABASE_SILENCE_MS;
}
