/**
 * Admission control for transfers that share a line. It keeps about as many bytes in flight as the line has carried
 * recently, so concurrency doubles with each round trip on a fast line, and stays low on a slow one. A fixed limit would
 * either waste the former, or leave each connection of the latter silent for minutes.
 */
import { ChildController } from "../../base/concurrency/child-controller.ts";

/** So many transfers always run, so that one silent connection does not stop the others. */
const RUNNING_MIN = 2;
/** The bytes in flight on a line that has carried nothing yet. */
const WINDOW_BYTES_MIN = 64 * 1024;
/** What a request costs besides its body: headers, and perhaps a TLS handshake. */
const REQUEST_BYTES = 4 * 1024;

interface Waiting {
  readonly bytes: number;
  readonly begin: () => void;
}

/** The callers bound the queue, because each holds its body or awaits its result. */
export class TransferQueue {
  readonly #recentMs: number;
  readonly #waiting = new Set<Waiting>();
  #running = 0;
  #runningBytes = 0;
  /** The bytes of finished transfers, which decay exponentially. */
  #carried = { bytes: 0, atMs: 0 };

  /** `recentMs` is also about how long a transfer takes while others are waiting. */
  constructor(recentMs: number) {
    this.#recentMs = recentMs;
  }

  /** Runs transfers in the order of the calls. Rejects with the signal's reason if it aborts first. */
  async run<T>(bodyBytes: number, transfer: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    signal?.throwIfAborted();
    const bytes = bodyBytes + REQUEST_BYTES;
    await this.#wait(bytes, signal);
    try {
      const result = await transfer();
      this.#carried = { bytes: this.#carriedBytes() + bytes, atMs: performance.now() };
      return result;
    } finally {
      this.#running--;
      this.#runningBytes -= bytes;
      this.#admit();
    }
  }

  #wait(bytes: number, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      // Many transfers may wait under one signal, which would warn about so many listeners.
      const aborted = new ChildController(signal);
      const begin = (): void => {
        aborted.release();
        resolve();
      };
      const waiting = { bytes, begin };
      aborted.signal.addEventListener("abort", () => {
        this.#waiting.delete(waiting);
        aborted.release();
        reject(aborted.signal.reason);
      });
      this.#waiting.add(waiting);
      this.#admit();
    });
  }

  #admit(): void {
    const windowBytes = WINDOW_BYTES_MIN + this.#carriedBytes();
    for (const waiting of this.#waiting) {
      if (this.#running >= RUNNING_MIN && this.#runningBytes + waiting.bytes > windowBytes) return;
      this.#waiting.delete(waiting);
      this.#running++;
      this.#runningBytes += waiting.bytes;
      waiting.begin();
    }
  }

  #carriedBytes(): number {
    const { bytes, atMs } = this.#carried;
    return bytes * Math.exp(Math.min(0, atMs - performance.now()) / this.#recentMs);
  }
}
