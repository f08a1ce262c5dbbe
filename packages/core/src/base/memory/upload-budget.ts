/**
 * The memory budget for uploads in progress: HTTP request bodies and large WebSocket messages. Bytes count as they
 * arrive, because chunked bodies and fragmented messages do not declare their size. An upload that may not continue is
 * no longer read, which pushes back on its sender through TCP.
 *
 * Invariants
 * 1. Small uploads, such as ordinary edits, are not counted and never wait.
 * 2. A user's oldest upload is limited only by the whole budget. The others together get a quarter of it, so one user
 *    cannot make others wait.
 * 3. When the budget is full, one upload at a time may exceed it, so partial uploads cannot block each other forever.
 *    It belongs to the waiting user who holds the least.
 * 4. An upload is refused if it has waited too long, or if its sender has stalled while another waits for its memory.
 */
import { clearInterval, setInterval } from "node:timers";
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import { budgetOf } from "./memory-budget.ts";
import { performance } from "../time/performance.ts";

/**
 * Memory for the HTTP bodies and WebSocket messages that a process is receiving. It shrinks with the container's memory
 * limit, down to twice the size of a document. One more upload may exceed it. Lower: more uploads wait.
 */
const UPLOADS_BYTES_MAX = 128 * 1024 * 1024;
/** An upload up to this size is not counted. A larger one has stalled if it grows by less in {@link UPLOAD_STALL_MS}. */
export const UPLOAD_SMALL_BYTES = 64 * 1024;
/** How long a stalled upload keeps its memory while another one waits for it. Lower: brief outages end uploads. */
export const UPLOAD_STALL_MS = 10_000;
/** A waiting upload is refused if no other one has finished for this long. Lower: more retries. */
export const UPLOAD_WAIT_MS = 20_000;

const USER_SHARE = 1 / 4;
const CHECK_INTERVAL_MS = 1_000;

/** Why an upload was refused: it `waited` too long for memory, or its sender `stalled`. */
export type UploadRefusal = "waited" | "stalled";

export interface UploadListener {
  /** The upload may continue after {@link Upload.grow} returned false. */
  readonly resume: () => void;
  /** The upload has been released, and its sender must be told. */
  readonly refuse: (why: UploadRefusal) => void;
}

export interface Upload {
  /**
   * Records the size so far, of which at most `memoryBytes` are in memory. False means that the caller must stop reading
   * until its listener is called.
   */
  grow(bytes: number, memoryBytes?: number): boolean;
  /** The upload has arrived, and keeps its memory while it is processed. */
  complete(): void;
  release(): void;
}

interface Held extends UploadListener {
  readonly user: string;
  /** The bytes in memory, and all that have arrived. */
  bytes: number;
  received: number;
  state: "receiving" | "waiting" | "complete" | "released";
  /** When it began to wait or last made progress, and its size then. */
  since: number;
  bytesThen: number;
}

interface Account {
  bytes: number;
  /** Oldest first. */
  readonly held: Set<Held>;
}

export class UploadBudget {
  readonly #bytesMax: number;
  readonly #clock: () => number;
  readonly #accounts = new Map<string, Account>();
  readonly #waiting = new Set<Held>();
  #bytes = 0;
  /** The upload that may exceed the budget. */
  #exempt: Held | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(bytesMax: number, clock: () => number = () => performance.now()) {
    this.#bytesMax = bytesMax;
    this.#clock = clock;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Callers without a user name share one account. */
  begin(user: string, listener: UploadListener): Upload {
    const held: Held = { ...listener, user, bytes: 0, received: 0, state: "receiving", since: 0, bytesThen: 0 };
    return {
      grow: (bytes, memoryBytes = bytes) => this.#grow(held, bytes, Math.min(bytes, memoryBytes)),
      complete: () => {
        this.#waiting.delete(held);
        if (held.state !== "released") held.state = "complete";
      },
      release: () => this.#release(held),
    };
  }

  /** Applies invariant 4. A timer calls it while uploads wait. */
  expire(): void {
    const now = this.#clock();
    const blocked = new Set([...this.#waiting].map(({ user }) => user));
    const isFull = blocked.size > 0 && this.#bytes >= this.#bytesMax;
    const stalled = [...this.#accounts]
      .flatMap(([user, { held }]) => (isFull || blocked.has(user) ? [...held] : []))
      .filter(({ state, since }) => state === "receiving" && now - since >= UPLOAD_STALL_MS);
    for (const held of stalled) this.#refuse(held, "stalled");
    for (const held of this.#waiting) if (now - held.since >= UPLOAD_WAIT_MS) this.#refuse(held, "waited");
    if (this.#waiting.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #grow(held: Held, received: number, bytes: number): boolean {
    if (bytes <= UPLOAD_SMALL_BYTES || held.state === "released") return true;
    const account = this.#accounts.getOrInsertComputed(held.user, () => ({ bytes: 0, held: new Set() }));
    account.held.add(held);
    account.bytes += bytes - held.bytes;
    this.#bytes += bytes - held.bytes;
    held.bytes = bytes;
    held.received = received;
    if (held.state === "waiting") return false;
    if (received >= held.bytesThen + UPLOAD_SMALL_BYTES) this.#mark(held);
    if (this.#exempt === undefined && this.#bytes >= this.#bytesMax && this.#isWithinShare(held)) this.#exempt = held;
    if (this.#mayRead(held)) return true;
    held.state = "waiting";
    this.#mark(held);
    this.#waiting.add(held);
    this.#timer ??= setInterval(() => this.expire(), CHECK_INTERVAL_MS).unref();
    return false;
  }

  #mayRead(held: Held): boolean {
    return held === this.#exempt || (this.#bytes < this.#bytesMax && this.#isWithinShare(held));
  }

  #isWithinShare(held: Held): boolean {
    const { bytes, held: all } = this.#accounts.get(held.user)!;
    const [oldest] = all;
    return held === oldest || bytes - oldest!.bytes < this.#bytesMax * USER_SHARE;
  }

  #mark(held: Held): void {
    held.since = this.#clock();
    held.bytesThen = held.received;
  }

  #refuse(held: Held, why: UploadRefusal): void {
    this.#release(held);
    held.refuse(why);
  }

  #release(held: Held): void {
    // The queue is moving, so its members keep waiting.
    if (held.state === "complete" && held.bytes > 0) for (const other of this.#waiting) this.#mark(other);
    held.state = "released";
    const account = this.#accounts.get(held.user);
    if (account?.held.delete(held) !== true) return;
    account.bytes -= held.bytes;
    this.#bytes -= held.bytes;
    if (account.held.size === 0) this.#accounts.delete(held.user);
    this.#waiting.delete(held);
    if (this.#exempt === held) this.#exempt = undefined;
    if (this.#bytes >= this.#bytesMax) this.#exempt ??= this.#neediest();
    for (const next of [...this.#waiting].filter((other) => this.#mayRead(other))) {
      this.#waiting.delete(next);
      next.state = "receiving";
      this.#mark(next);
      next.resume();
    }
  }

  #neediest(): Held | undefined {
    const heldBy = ({ user }: Held): number => this.#accounts.get(user)!.bytes;
    let neediest: Held | undefined;
    for (const held of this.#waiting) {
      if (this.#isWithinShare(held) && (neediest === undefined || heldBy(held) < heldBy(neediest))) neediest = held;
    }
    return neediest;
  }
}

/** The budget of this thread, which all of its peers and spaces share. */
export const uploads = new UploadBudget(Math.max(2 * DOCUMENT_BYTES_MAX, budgetOf(UPLOADS_BYTES_MAX)));
