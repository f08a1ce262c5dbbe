/**
 * Queues transfers of files, so that edits always have a connection. In the browser's own queue, a request would also
 * look as if its peer were silent.
 */
import { TRANSFER_SLOTS, TRANSFER_WAIT_MS } from "../wire/limits.ts";
import { takeSlot } from "./long-poll.ts";

type Start = (release: () => void) => void;

export class TransferQueue {
  readonly #url: string;
  readonly #waiting: Start[] = [];
  #isStarting = false;
  #endWait: (() => void) | undefined;

  constructor(url: string) {
    this.#url = url;
  }

  /** Uploads go first, because only the device has their content. */
  async run<Result>(direction: "upload" | "download", transfer: () => Promise<Result>): Promise<Result> {
    const release = await new Promise<() => void>((start) => {
      if (direction === "upload") this.#waiting.unshift(start);
      else this.#waiting.push(start);
      if (!this.#isStarting) void this.#startAll();
    });
    return transfer().finally(() => {
      release();
      // The browser frees a lock in a later task.
      setTimeout(() => this.#endWait?.());
    });
  }

  async #startAll(): Promise<void> {
    this.#isStarting = true;
    while (this.#waiting.length) {
      let release: (() => void) | undefined;
      for (const slot of TRANSFER_SLOTS) release ??= await takeSlot(this.#url, slot);
      if (release) this.#waiting.shift()!(release);
      else await new Promise<void>((resolve) => setTimeout((this.#endWait = resolve), TRANSFER_WAIT_MS));
    }
    this.#isStarting = false;
  }
}
