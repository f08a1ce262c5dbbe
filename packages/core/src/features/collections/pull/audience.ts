/**
 * The open responses that follow one whole prefix. One poll runs for all of them, and its answer is encoded once.
 *
 * Invariants
 *
 * 1. A device takes a shared answer only if that begins at or before its position, and has no older states than it has.
 *    Otherwise it is dismissed, and gets an answer of its own. Nothing is therefore queued for a slow device.
 * 2. The only part of an answer that depends on the user is its conflict counts. Devices get the same bytes only if they
 *    had the same counts, and see the same ones for all names that have been recounted since.
 * 3. Every device hears something at least once in `POLL_MS`, and no earlier of a conflict that its user may not see.
 */
import { PAUSE_MS, POLL_MS } from "@yarrow/client/wire";
import type { CountChanges, PeerRecord, PullLine } from "@yarrow/client/wire";
import { isAlive, YarrowError } from "@yarrow/protocol";
import type { ArrivalSequence } from "@yarrow/replica";
import { whenElapsed } from "../../../base/concurrency/waits.ts";
import type { Wait } from "../../../base/concurrency/waits.ts";
import { messageOf } from "../../../base/errors/error-message.ts";
import { withoutContext } from "../../../base/time/background.ts";
import { performance } from "../../../base/time/performance.ts";
import type { FeedReader } from "../../../documents/feed/change-feed.ts";
import { GATHER_MS, SHARED_ANSWER_BYTES_MAX, SHARING_MS_MAX } from "../../../documents/feed/feed-limits.ts";
import { Turns } from "../../../documents/feed/turns.ts";
import type { Viewer } from "../conflict-counts.ts";
import type { Follow, PullContext } from "./pull-request.ts";

/** Answers one poll. */
export type Poll = (context: PullContext, request: Follow) => AsyncIterable<PullLine>;

/** A device with an open response. The audience advances its position and its counts. */
export interface Listener {
  readonly viewer: Viewer;
  readonly reader: FeedReader;
  /** The tag of its conflict counts. */
  counted: string | undefined;
  /** The states that it has were read no later than at this end of the log. */
  readAt: ArrivalSequence;
  /** Returns false if it does not wait for the next answer. */
  take(bytes: Uint8Array): boolean;
  dismiss(): void;
}

interface SharedAnswer {
  readonly from: ArrivalSequence;
  readonly end: ArrivalSequence;
  /** The lines before the last. */
  readonly text: string;
  readonly last: PullLine;
  /** It has news, or is due as a heartbeat. Otherwise it goes only to the devices whose counts have changed. */
  readonly isForAll: boolean;
  /** The time until the next answer. */
  readonly pauseMs: number;
}

/** An answer for the devices that see the same conflict counts. */
interface Encoding {
  readonly bytes: Uint8Array;
  readonly conflicts: CountChanges | undefined;
}

export class Audience {
  readonly #context: PullContext;
  readonly #poll: Poll;
  readonly #closed = new AbortController();
  readonly #reader: FeedReader;
  readonly #listeners = new Set<Listener>();
  /** Where the next answer begins. */
  #from: ArrivalSequence;
  #heartbeatAtMs = performance.now() + POLL_MS;
  /** The names whose conflicts have changed since the last answer was read. */
  #recounted = new Set<string>();
  #wake: (() => void) | undefined;

  /** It follows the context's prefix from the position `from`, until it is closed. */
  constructor(context: PullContext, from: ArrivalSequence, poll: Poll) {
    const { prefix, devices } = context;
    const { signal } = this.#closed;
    const turns = new Turns(devices, { prefix, user: undefined, isShared: true }, signal);
    this.#context = { ...context, signal, turns };
    this.#poll = poll;
    this.#reader = { prefix, after: from };
    this.#from = from;
    withoutContext(() => void this.#run());
  }

  get isClosed(): boolean {
    return this.#closed.signal.aborted;
  }

  /** Adds the listener until it is dismissed, which may be at once. Returns the function that removes it earlier. */
  add(listener: Listener): () => void {
    const { collections, prefix } = this.#context;
    const { reader, counted, viewer } = listener;
    const hasOldCounts = counted !== undefined && collections.counts.changesSince(counted, prefix, viewer);
    if (this.isClosed || reader.after < this.#from || hasOldCounts) listener.dismiss();
    else this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  close(): void {
    this.#closed.abort();
    this.#dismissAll();
  }

  async #run(): Promise<void> {
    const { collections, prefix, turns, log } = this.#context;
    const stopWatching = collections.conflicts.onChanged((name) => {
      if (!name.startsWith(prefix)) return;
      this.#recounted.add(name);
      this.#wake?.();
    });
    try {
      while (!this.isClosed) {
        const answer = await this.#read();
        const nextAtMs = performance.now() + (answer?.pauseMs ?? PAUSE_MS);
        const recounted = this.#recounted;
        this.#recounted = new Set();
        this.#from = this.#reader.after;
        if (answer?.isForAll !== false) this.#heartbeatAtMs = performance.now() + POLL_MS;
        if (answer === undefined) this.#dismissAll();
        else await this.#share(answer, recounted);
        if (performance.now() < nextAtMs) await turns.after(whenElapsed(nextAtMs - performance.now()));
      }
    } catch (error) {
      // The responses end after a whole answer. Each device's next request gets an operating error, but no other.
      if (!this.isClosed && !(error instanceof YarrowError))
        log({ level: "error", message: "cannot answer the devices of a prefix", fields: { error: messageOf(error) } });
    } finally {
      stopWatching();
      this.close();
    }
  }

  /** Resolves to undefined if the answer is large or slow. Only a device's own answer has backpressure and heartbeats. */
  async #read(): Promise<SharedAnswer | undefined> {
    const request: Follow = {
      kind: "follow",
      since: [],
      continued: { reader: this.#reader, whenCounted: this.#whenRecounted },
      waitMs: Math.max(1, Math.ceil(this.#heartbeatAtMs - performance.now())),
      conditions: [],
      isSingle: false,
      held: undefined,
      hearsEnds: false,
      announces: true,
      counted: undefined,
      stays: false,
    };
    let text = "";
    let pauseMs = 0;
    for await (const line of this.#poll(this.#context, request)) {
      if (line.cursor !== undefined) {
        const isRecount = this.#recounted.size > 0 && performance.now() < this.#heartbeatAtMs;
        const isForAll = !isRecount || text !== "" || line.skipped !== undefined;
        if (isRecount) pauseMs ||= GATHER_MS;
        const last = { ...line, sentAt: Date.now() };
        return { from: this.#from, end: this.#reader.after, text, last, isForAll, pauseMs };
      }
      text += `${JSON.stringify(line)}\n`;
      if (line.records.length === 0 || text.length > SHARED_ANSWER_BYTES_MAX) break;
      // Each device asks for an announced record, which it should do no more often than it would poll.
      pauseMs = Math.max(pauseMs, line.records.some(isAnnounced) ? PAUSE_MS : GATHER_MS);
    }
    return undefined;
  }

  async #share(answer: SharedAnswer, recounted: ReadonlySet<string>): Promise<void> {
    const { turns } = this.#context;
    const encodings = new Map<string, Encoding>();
    const lateAtMs = performance.now() + SHARING_MS_MAX;
    for (const [index, listener] of [...this.#listeners].entries()) {
      if (index > 0 && turns.isOver && performance.now() < lateAtMs)
        await turns.next("poll", whenElapsed(lateAtMs - performance.now()));
      if (!this.#listeners.has(listener)) continue;
      if (answer.from > listener.reader.after || answer.end < listener.readAt) {
        this.#dismiss(listener);
        continue;
      }
      const key = this.#countsOf(listener, recounted);
      const { bytes, conflicts } = encodings.getOrInsertComputed(key, () => this.#encode(answer, listener));
      listener.reader.after = answer.end;
      listener.counted = conflicts?.tag ?? listener.counted;
      if ((answer.isForAll || conflicts) && !listener.take(bytes)) this.#dismiss(listener);
    }
  }

  /** Invariant 2. Further names may have been recounted between two turns. */
  #countsOf({ counted, viewer }: Listener, recounted: ReadonlySet<string>): string {
    if (counted === undefined) return "";
    if (recounted.size === 0 && this.#recounted.size === 0) return counted;
    const { conflicts } = this.#context.collections;
    const counts = [...recounted, ...this.#recounted].map((name) => conflicts.countFor(name, viewer));
    return `${counted} ${counts.join()}`;
  }

  #encode({ text, last }: SharedAnswer, { counted, viewer }: Listener): Encoding {
    const { collections, prefix } = this.#context;
    const conflicts = counted === undefined ? undefined : collections.counts.changesSince(counted, prefix, viewer);
    return { bytes: Buffer.from(`${text}${JSON.stringify({ ...last, conflicts })}\n`), conflicts };
  }

  readonly #whenRecounted: Wait = (wake) => {
    this.#wake = wake;
    if (this.#recounted.size > 0) wake();
    return () => void (this.#wake = undefined);
  };

  #dismiss(listener: Listener): void {
    this.#listeners.delete(listener);
    listener.dismiss();
  }

  #dismissAll(): void {
    for (const listener of this.#listeners) this.#dismiss(listener);
  }
}

function isAnnounced({ incarnation, state }: PeerRecord): boolean {
  return isAlive(incarnation) && state === undefined;
}
