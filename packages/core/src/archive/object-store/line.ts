/**
 * The network path to one store, which all requests of a thread share. It decides when a request may begin, and when an
 * attempt is late. A transfer that moves is not late.
 *
 * Invariants
 * 1. Every attempt has a time budget, which runs out more slowly while other transfers are using the line.
 * 2. A download earns time with each byte that arrives, so only silence or a trickle ends it.
 * 3. An upload's progress is invisible, because buffers and proxies accept it at once. It gets the time that the slowest
 *    supported line needs, unless the last large upload has shown that this line is much faster.
 * 4. Probes reveal a silent store during an upload. They never end it, because a long queue on the line looks the same.
 * 5. A transfer never waits for a much larger one to finish, and new changes never wait for bulk uploads.
 */
import { TransferQueue } from "./transfer-queue.ts";
import { UploadLimit } from "./upload-limit.ts";

/** What a line of 128 kbit/s delivers, less protocol overhead and a margin. */
const SLOWEST_BYTES_PER_MS = 12;
/** The highest speed that an upload is expected to reach. Lower: more is sent twice when a fast line turns slow. */
const FASTEST_BYTES_PER_MS = 1_024;
/** An upload may be this many times slower than the last one. */
const SPEED_MARGIN = 4;
/** A download must average this speed. */
const TRICKLE_BYTES_PER_MS = 1;
/** How many times longer an attempt may take on a busy line. The queues keep the number of large transfers below this. */
const SHARING_FACTOR = 10;
/** The upper sizes of small and medium transfers. The duration of a small one says nothing about the line's speed. */
const SMALL_BYTES = 64 * 1024;
const MEDIUM_BYTES = 1024 * 1024;

/** These durations are multiples of the base timeout. */
const TICK = 0.1;
const PROBE_AFTER = 1.5;
const SILENT_AFTER = 6;
const BODY_PAUSE_MAX = 5;

/** `bulk` is an upload that is not urgent. */
export type Traffic = "up" | "bulk" | "down";

export interface AttemptPlan {
  /** How long the store may take to answer, once it has the whole request. */
  readonly answerMs: number;
  readonly isFirst: boolean;
  /** `probe` sends a small request, as another attempt on this line. */
  readonly upload?: { readonly bytes: number; readonly probe: () => void } | undefined;
  readonly onLate: () => void;
}

export interface Attempt {
  /** A new connection has completed a handshake. Each takes a round trip, so the time for the answer begins again. */
  connected(): void;
  /** The response has begun, and announces so many bytes. */
  answered(bytes: number): void;
  received(bytes: number): void;
  end(): void;
}

interface Running {
  readonly plan: AttemptPlan;
  readonly startedAt: number;
  /** Whether the end of an outage repeats it. An upload that was repeated so is left to TCP during the next outage. */
  readonly mayRestart: boolean;
  isAnswered: boolean;
  leftMs: number;
  leftMsMax: number;
  countedAt: number;
}

const linesByStore = new Map<string, Line>();

/** Spaces have their own clients, but share this. A thread keeps one for each store that it has used. */
export function lineTo(host: string, baseMs: number): Line {
  const store = `${host} ${baseMs}`;
  return linesByStore.getOrInsertComputed(store, () => new Line(baseMs));
}

export class Line {
  readonly uploadLimit: UploadLimit;
  readonly #baseMs: number;
  readonly #queues = new Map<string, TransferQueue>();
  readonly #attempts = new Set<Running>();
  #timer: NodeJS.Timeout | undefined;
  #tickedAt = 0;
  #uploadBytesPerMs = SLOWEST_BYTES_PER_MS;
  /** Until then, the bytes that have arrived would have occupied the slowest line. */
  #busyUntil = 0;
  /** How long attempts have waited since the store last sent anything. */
  #quietMs = 0;
  #probes = 0;

  /** `baseMs` is the usual timeout for an answer. */
  constructor(baseMs: number) {
    this.#baseMs = baseMs;
    this.uploadLimit = new UploadLimit(baseMs, SLOWEST_BYTES_PER_MS);
  }

  /** Whether the store has answered nothing for about as long as it takes a small request to fail. */
  get isSilent(): boolean {
    return this.#quietMs >= SILENT_AFTER * this.#baseMs;
  }

  /** Runs a transfer when the line has capacity for it. Each kind and size has its own queue (invariant 5). */
  admit<T>(traffic: Traffic, bytes: number, transfer: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    const name = `${traffic} ${bytes <= SMALL_BYTES ? "small" : bytes <= MEDIUM_BYTES ? "medium" : "large"}`;
    const queue = this.#queues.getOrInsertComputed(name, () => new TransferQueue(this.#baseMs));
    return queue.run(bytes, transfer, signal);
  }

  /** Starts the clock of an attempt. The caller must end it. */
  begin(plan: AttemptPlan): Attempt {
    const now = performance.now();
    const leftMs = plan.answerMs + (plan.upload?.bytes ?? 0) / this.#uploadBytesPerMs;
    const running: Running = {
      plan,
      startedAt: now,
      mayRestart: plan.isFirst || this.#quietMs >= this.#baseMs / 2,
      isAnswered: false,
      leftMs,
      leftMsMax: leftMs,
      countedAt: now,
    };
    if (this.#attempts.size === 0) {
      this.#tickedAt = now;
      this.#timer = setInterval(() => this.#tick(), TICK * this.#baseMs);
    }
    this.#attempts.add(running);
    return {
      connected: () => (running.leftMs = running.leftMsMax),
      answered: (bytes) => this.#answered(running, bytes),
      received: (bytes) => {
        running.leftMs = Math.min(running.leftMsMax, running.leftMs + bytes / TRICKLE_BYTES_PER_MS);
        this.#heard(bytes);
      },
      end: () => this.#end(running),
    };
  }

  /** Call it after an upload that the store has accepted. A refusal may come before the body has been sent. */
  uploaded(bytes: number, tookMs: number): void {
    this.uploadLimit.succeeded(bytes, tookMs);
    if (bytes <= SMALL_BYTES) return;
    const bytesPerMs = bytes / tookMs / SPEED_MARGIN;
    this.#uploadBytesPerMs = Math.min(FASTEST_BYTES_PER_MS, Math.max(SLOWEST_BYTES_PER_MS, bytesPerMs));
  }

  #answered(running: Running, bytes: number): void {
    const { answerMs, upload } = running.plan;
    running.isAnswered = true;
    running.leftMsMax = Math.max(
      answerMs,
      Math.min(answerMs + bytes / SLOWEST_BYTES_PER_MS, BODY_PAUSE_MAX * this.#baseMs),
    );
    running.leftMs = running.leftMsMax;
    // A prompt answer shows that the silence was an outage and not a queue, so older connections are probably dead.
    if (this.isSilent && performance.now() - running.startedAt < this.#baseMs) {
      for (const other of this.#attempts) if (other.mayRestart && isSending(other)) this.#giveUp(other);
    }
    this.#heard(upload?.bytes ?? 0);
  }

  #heard(bytes: number): void {
    const now = performance.now();
    this.#busyUntil = Math.min(now + this.#baseMs, Math.max(now, this.#busyUntil) + bytes / SLOWEST_BYTES_PER_MS);
    this.#quietMs = 0;
    this.#probes = 0;
  }

  #tick(): void {
    const now = performance.now();
    // While this thread was blocked, it could not see what had arrived.
    const elapsedSince = (at: number): number => Math.min(now - at, 2 * TICK * this.#baseMs);
    this.#quietMs += elapsedSince(this.#tickedAt);
    this.#tickedAt = now;
    const uploads = [...this.#attempts].filter(isSending);
    for (const running of this.#attempts) {
      const isShared = now < this.#busyUntil || uploads.some((upload) => upload !== running);
      running.leftMs -= elapsedSince(running.countedAt) / (isShared ? SHARING_FACTOR : 1);
      running.countedAt = now;
      if (running.leftMs > 0) continue;
      if (running.plan.upload !== undefined) this.#uploadBytesPerMs = SLOWEST_BYTES_PER_MS;
      this.#giveUp(running);
    }
    const probesDue = Math.floor(this.#quietMs / (PROBE_AFTER * this.#baseMs));
    if (probesDue > this.#probes) uploads.find(isSending)?.plan.upload?.probe();
    this.#probes = probesDue;
  }

  #giveUp(running: Running): void {
    this.#end(running);
    running.plan.onLate();
  }

  #end(running: Running): void {
    this.#attempts.delete(running);
    if (this.#attempts.size === 0) clearInterval(this.#timer);
  }
}

/** Whether an attempt's body may still be on its way. */
function isSending({ plan, isAnswered, leftMs }: Running): boolean {
  return plan.upload !== undefined && !isAnswered && leftMs > plan.answerMs;
}
