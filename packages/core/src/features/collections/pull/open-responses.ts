/**
 * Keeps the response of a poll open, and sends the later answers in it. The first answer is the device's own. It then
 * listens to the audience of its prefix, and gets another answer of its own whenever a shared one does not fit.
 */
import type { PullLine } from "@yarrow/client/wire";
import { firstOf, whenAborted } from "../../../base/concurrency/waits.ts";
import type { Wait } from "../../../base/concurrency/waits.ts";
import { performance } from "../../../base/time/performance.ts";
import { OPEN_RESPONSE_MS } from "../../../documents/feed/feed-limits.ts";
import { Audience } from "./audience.ts";
import type { Listener, Poll } from "./audience.ts";
import { resume } from "./changed-names.ts";
import { untilSettled } from "./heartbeat.ts";
import type { Follow, PullContext } from "./pull-request.ts";

/** What an open response needs of its request. */
export interface Outlet {
  /** Sends whole lines at once. If it returns false, it has sent nothing, and they must be yielded. */
  readonly push: (bytes: Uint8Array) => boolean;
  /** Whether the replica would still accept this request. */
  readonly isServing: () => boolean;
}

interface Shared {
  readonly audience: Audience;
  responses: number;
}

export class OpenResponses {
  readonly #byPrefix = new Map<string, Shared>();

  /** Yields the lines of the response. Bytes are the lines of one shared answer. */
  async *serve(
    context: PullContext,
    request: Follow,
    poll: Poll,
    outlet: Outlet,
  ): AsyncGenerator<PullLine | Uint8Array> {
    const { prefix, signal, turns } = context;
    const { reader, replaces } = resume(context, request.since);
    const device = new Device(context, reader, request.counted, outlet);
    yield* device.ownAnswer(request, poll, replaces);
    const shared = this.#join(context, () => new Audience(context, reader.after, poll));
    try {
      while (!device.isOver && !shared.audience.isClosed) {
        await firstOf(device.whenDismissedBy(shared.audience), whenAborted(signal));
        const unsent = device.takeUnsent();
        if (signal.aborted || shared.audience.isClosed || !outlet.isServing()) return;
        if (unsent !== undefined) {
          yield unsent;
        } else if (!device.isOver) {
          yield* untilSettled(turns.next("poll"));
          yield* device.ownAnswer(request, poll, 0);
        }
      }
    } finally {
      this.#leave(prefix, shared);
    }
  }

  #join({ prefix }: PullContext, create: () => Audience): Shared {
    const known = this.#byPrefix.get(prefix);
    const shared = known?.audience.isClosed === false ? known : { audience: create(), responses: 0 };
    this.#byPrefix.set(prefix, shared);
    shared.responses++;
    return shared;
  }

  #leave(prefix: string, shared: Shared): void {
    if (--shared.responses > 0) return;
    shared.audience.close();
    if (this.#byPrefix.get(prefix) === shared) this.#byPrefix.delete(prefix);
  }
}

class Device implements Listener {
  readonly viewer: Listener["viewer"];
  readonly reader: Listener["reader"];
  counted: string | undefined;
  readAt = 0;
  dismiss = (): void => undefined;
  readonly #context: PullContext;
  readonly #outlet: Outlet;
  /** Devices that have connected together should not reconnect together. */
  readonly #endsAtMs = performance.now() + OPEN_RESPONSE_MS * (0.5 + Math.random());
  /** A shared answer that must wait for the line, or for `authorize`. */
  #unsent: Uint8Array | undefined;

  constructor(context: PullContext, reader: Listener["reader"], counted: string | undefined, outlet: Outlet) {
    this.viewer = context.caller;
    this.reader = reader;
    this.counted = counted;
    this.#context = context;
    this.#outlet = outlet;
  }

  get isOver(): boolean {
    return performance.now() >= this.#endsAtMs;
  }

  async *ownAnswer(request: Follow, poll: Poll, replaces: number): AsyncGenerator<PullLine> {
    const { reader, counted } = this;
    for await (const line of poll(this.#context, { ...request, waitMs: 0, continued: { reader }, counted })) {
      this.counted = line.conflicts?.tag ?? counted;
      this.readAt = this.#context.feed.end;
      yield line.cursor === undefined ? line : { ...line, replaces, sentAt: Date.now() };
    }
  }

  whenDismissedBy(audience: Audience): Wait {
    return (wake) => {
      this.dismiss = wake;
      return audience.add(this);
    };
  }

  take(bytes: Uint8Array): boolean {
    if (!this.isOver && this.#outlet.isServing() && this.#outlet.push(bytes)) return true;
    this.#unsent = bytes;
    return false;
  }

  takeUnsent(): Uint8Array | undefined {
    const unsent = this.#unsent;
    this.#unsent = undefined;
    return unsent;
  }
}
