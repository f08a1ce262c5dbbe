/**
 * The memory budget of streams. Each stream keeps a copy of its document on the main thread, where a full heap would
 * end the process. A stream can last an hour, so one that does not fit is refused and does not wait.
 *
 * Invariants
 * 1. A user holds at most three quarters of what the other users leave, so some memory is always left for a new user.
 * 2. A user's further streams start only within half of it, so that the running ones can grow.
 * 3. A finished stream keeps its memory only until another stream needs it.
 */
import { getHeapStatistics } from "node:v8";
import { YarrowError } from "@yarrow/protocol";
import { loadedDocuments } from "../../base/memory/loaded-documents.ts";
import { hardMemoryLimit } from "../../base/memory/memory-limit.ts";
import { STREAMS_MEMORY_PERCENT } from "./limits.ts";

const SHARE = { starting: 1 / 2, running: 3 / 4 } as const;
const MIB = 2 ** 20;

/** A user's share is used up. Unlike other errors with this code, its message may be shown to that user. */
export class StreamShareError extends YarrowError {
  constructor(message: string) {
    super("YARROW_PEER_BUSY", message, { hint: "Wait until other streams have ended." });
  }
}

/** The memory of one stream. */
export interface Lease {
  /** Errors: YARROW_PEER_BUSY, or YARROW_UPDATE_TOO_LARGE if so much would not fit on an idle peer either. */
  resize(bytes: number): void;
  /** The stream has loaded its document. */
  start(): void;
  /** The stream has ended. `evict` is called if its memory is taken back. */
  finish(evict: () => void): void;
  release(): void;
}

interface Held {
  readonly user: string;
  bytes: number;
  state: keyof typeof SHARE | "released";
}

export class StreamBudget {
  readonly #bytesMax: number;
  readonly #onChange: ((bytes: number) => void) | undefined;
  readonly #users = new Map<string, number>();
  /** Oldest first. */
  readonly #finished = new Map<Held, () => void>();
  #bytes = 0;

  /** `onChange` is told how much all streams may take now, including their parsing. */
  constructor(bytesMax: number, onChange?: (bytes: number) => void) {
    this.#bytesMax = bytesMax;
    this.#onChange = onChange;
  }

  /** The memory for parsing. It comes on top of the budget, because only one stream parses at a time. */
  get parseBytesMax(): number {
    return this.#bytesMax / 2;
  }

  /** Callers without a user name share one account. */
  lease(user: string): Lease {
    const held: Held = { user, bytes: 0, state: "starting" };
    return {
      resize: (bytes) => {
        if (held.state === "released") return;
        if (bytes > held.bytes) this.#makeSpace(held, bytes);
        this.#set(held, bytes);
      },
      start: () => void (held.state = "running"),
      finish: (evict) => void this.#finished.set(held, evict),
      release: () => this.#release(held),
    };
  }

  #makeSpace(held: Held, bytes: number): void {
    const most = this.#bytesMax * SHARE.running;
    if (bytes > most) {
      const message = `the stream and its document need more than the ${Math.floor(most / MIB)} MiB of memory that one stream may use`;
      const hint = "Stream into a smaller document, write without a stream, or give the peer more memory.";
      throw new YarrowError("YARROW_UPDATE_TOO_LARGE", message, { hint });
    }
    for (const [other, evict] of this.#finished) {
      if (other === held || this.#fits(held, bytes)) break;
      this.#release(other);
      evict();
    }
    if (this.#fits(held, bytes)) return;
    const message = `the stream needs ${Math.ceil(bytes / MIB)} MiB of memory, which is more than is left of this user's share for streams`;
    throw new StreamShareError(message);
  }

  #fits(held: Held, bytes: number): boolean {
    const own = this.#users.get(held.user) ?? 0;
    const share = held.state === "starting" && own > held.bytes ? SHARE.starting : SHARE.running;
    return own - held.bytes + bytes <= share * (this.#bytesMax - (this.#bytes - own));
  }

  #set(held: Held, bytes: number): void {
    const own = (this.#users.get(held.user) ?? 0) + bytes - held.bytes;
    if (own === 0) this.#users.delete(held.user);
    else this.#users.set(held.user, own);
    this.#bytes += bytes - held.bytes;
    held.bytes = bytes;
    this.#onChange?.(this.#users.size > 0 ? this.#bytes + this.parseBytesMax : 0);
  }

  #release(held: Held): void {
    this.#set(held, 0);
    this.#finished.delete(held);
    held.state = "released";
  }
}

const limitBytes = Math.min(hardMemoryLimit(), getHeapStatistics().heap_size_limit);

/** The budget of this thread, which all of its peers and spaces share. The documents that rules have loaded give way to it. */
export const streamBudget = new StreamBudget((limitBytes * STREAMS_MEMORY_PERCENT) / 100, (bytes) =>
  loadedDocuments.reserve(bytes),
);
