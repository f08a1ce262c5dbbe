/**
 * The memory budget for downloads in progress: the documents and HTTP responses that clients have not read yet. A client
 * on a slow line keeps its download in memory for minutes.
 *
 * Invariants
 * 1. Small downloads are not counted and never wait.
 * 2. A download takes at most half of the memory that is left, so large ones leave space for smaller ones. One that is
 *    larger than half of the budget starts when it is alone.
 * 3. A user's further downloads together get a quarter of the budget, so one user cannot make others wait.
 * 4. Downloads of the same content count once.
 */
import { budgetOf } from "./memory-budget.ts";

/** Memory for the downloads of a process. It shrinks with the container's memory limit. Lower: more downloads wait. */
const DOWNLOADS_BYTES_MAX = 512 * 1024 * 1024;
/** A download up to this size is not counted. */
export const DOWNLOAD_SMALL_BYTES = 64 * 1024;
/** An HTTP client that has read nothing of a larger response for this long is disconnected. */
export const DOWNLOAD_STALL_MS = 300_000;

const USER_SHARE = 1 / 4;

export interface Content {
  readonly bytes: number;
  /** The same object for all downloads that share their bytes in memory. */
  readonly identity: object;
}

export interface Download {
  readonly isWaiting: boolean;
  /** Replaces the content of a download that has started. It has built its content again after waiting. */
  replace(content: Content): void;
  release(): void;
}

interface Held {
  /** Empty if the peer has no user names. */
  readonly user: string;
  readonly onStart: () => void;
  content: Content;
}

export class DownloadBudget {
  readonly #bytesMax: number;
  readonly #waiting = new Set<Held>();
  readonly #started = new Set<Held>();
  readonly #readers = new Map<object, { readonly bytes: number; count: number }>();
  readonly #userBytes = new Map<string, number>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** A download that is waiting must not keep its content in memory. It gets a call of `onStart`. */
  begin(user: string, content: Content, onStart: () => void): Download {
    const held: Held = { user, content, onStart };
    const waiting = this.#waiting;
    if (this.#fits(held)) this.#charge(held);
    else waiting.add(held);
    return {
      get isWaiting() {
        return waiting.has(held);
      },
      replace: (next) => {
        if (!this.#discharge(held)) return;
        held.content = next;
        this.#charge(held);
        this.#startWaiting();
      },
      release: () => {
        waiting.delete(held);
        if (this.#discharge(held)) this.#startWaiting();
      },
    };
  }

  #fits({ user, content: { bytes, identity } }: Held): boolean {
    if (this.#bytes === 0 || this.#readers.has(identity)) return true;
    const own = user === "" ? undefined : this.#userBytes.get(user);
    if (own !== undefined && own + bytes > this.#bytesMax * USER_SHARE) return false;
    return bytes <= (this.#bytesMax - this.#bytes) / 2;
  }

  #startWaiting(): void {
    for (const held of this.#waiting) {
      if (!this.#fits(held)) continue;
      this.#waiting.delete(held);
      this.#charge(held);
      held.onStart();
    }
  }

  #charge(held: Held): void {
    const { bytes, identity } = held.content;
    this.#started.add(held);
    this.#userBytes.set(held.user, (this.#userBytes.get(held.user) ?? 0) + bytes);
    const readers = this.#readers.getOrInsert(identity, { bytes, count: 0 });
    if (readers.count === 0) this.#bytes += readers.bytes;
    readers.count++;
  }

  /** Returns false unless the download has started. */
  #discharge(held: Held): boolean {
    if (!this.#started.delete(held)) return false;
    const { bytes, identity } = held.content;
    const own = this.#userBytes.get(held.user)! - bytes;
    if (own > 0) this.#userBytes.set(held.user, own);
    else this.#userBytes.delete(held.user);
    const readers = this.#readers.get(identity)!;
    readers.count--;
    if (readers.count > 0) return true;
    this.#readers.delete(identity);
    this.#bytes -= readers.bytes;
    return true;
  }
}

/** The budget of this thread, which all of its peers and spaces share. */
export const downloads: DownloadBudget = new DownloadBudget(budgetOf(DOWNLOADS_BYTES_MAX));
