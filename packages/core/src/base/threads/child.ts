/**
 * The peer's handle on a worker thread or child process. `start-thread.ts` creates them.
 *
 * Invariants
 * 1. An answer reaches only the open job that it names. Any other answer is dropped.
 * 2. An unreadable message ends the child, because the job that it belonged to would wait forever.
 * 3. Nothing is sent before the child is ready. If it fails until then, the next launcher can therefore take its place.
 * 4. `ended` resolves when the child has exited, after its last answer.
 */
import { withoutContext } from "../time/background.ts";
import { READY, isEnvelope } from "./child-channel.ts";
import type { Envelope, Send } from "./child-channel.ts";
import type { ThreadMemory } from "./thread-memory.ts";

export interface ChildEnd {
  /** The exit code, or the signal's name. */
  readonly code: number | string;
  readonly error?: NodeJS.ErrnoException | undefined;
}

/** A running thread or process. */
export interface Launched {
  readonly post: Send<Envelope>;
  readonly keepAlive: (isNeeded: boolean) => void;
  readonly kill: () => void;
  readonly memory?: () => Promise<ThreadMemory | undefined>;
}

/** One way to start a child. It calls `onEnd` once and in a later turn, unless it throws. */
export type Launcher = (onMessage: (message: unknown) => void, onEnd: (end: ChildEnd) => void) => Launched;

export interface ChildJob<Request> {
  readonly send: Send<Request>;
  /** Later answers are dropped. */
  readonly close: () => void;
}

export class Child<Request = unknown, Answer = unknown> {
  readonly #ready = Promise.withResolvers<void>();
  readonly #ended = Promise.withResolvers<ChildEnd>();
  /** Stays pending if the child ends first. */
  readonly ready: Promise<void> = this.#ready.promise;
  /** Never rejects. */
  readonly ended: Promise<ChildEnd> = this.#ended.promise;
  readonly #launchers: Launcher[];
  readonly #jobs = new Map<number, (answer: Answer) => void>();
  #launched: Launched;
  #lastJob = READY;
  /** Undefined once the child is ready. */
  #unsent: Parameters<Send<Envelope>>[] | undefined = [];
  #isNeeded = true;
  #killed: Pick<ChildEnd, "error"> | undefined;

  /** Throws if the system cannot create another thread or process. */
  constructor(launchers: readonly Launcher[]) {
    this.#launchers = [...launchers];
    this.#launched = this.#launch();
  }

  get isReady(): boolean {
    return this.#unsent === undefined;
  }

  /** Begins a job, which can have any number of messages in both directions. */
  open(onAnswer: (answer: Answer) => void): ChildJob<Request> {
    const job = ++this.#lastJob;
    this.#jobs.set(job, onAnswer);
    return { send: (body, transfer) => this.#post({ job, body }, transfer), close: () => void this.#jobs.delete(job) };
  }

  /** Sets whether the child keeps this process alive, as it does at first. */
  keepAlive(isNeeded: boolean): this {
    this.#isNeeded = isNeeded;
    if (this.#killed === undefined) this.#launched.keepAlive(isNeeded);
    return this;
  }

  /** What the child uses, or zeros if that is unknown. */
  async memory(): Promise<ThreadMemory> {
    return (await this.#launched.memory?.()) ?? { heap: 0, buffers: 0 };
  }

  /** No answer is passed on after this call. */
  kill(error?: Error): void {
    this.#killed ??= { error };
    this.#launched.kill();
  }

  #launch(): Launched {
    const launch = this.#launchers.shift()!;
    return withoutContext(() => launch(this.#receive.bind(this), this.#end.bind(this)));
  }

  #post(envelope: Envelope, transfer?: readonly ArrayBuffer[]): void {
    if (this.#unsent !== undefined) return void this.#unsent.push([envelope, transfer]);
    try {
      this.#launched.post(envelope, transfer);
    } catch (error) {
      this.kill(error as Error);
    }
  }

  #receive(message: unknown): void {
    if (this.#killed !== undefined) return;
    if (!isEnvelope(message)) return this.kill(new Error("the worker sent an unreadable message"));
    if (message.job !== READY) return this.#jobs.get(message.job)?.(message.body as Answer);
    const unsent = this.#unsent ?? [];
    this.#unsent = undefined;
    for (const each of unsent) this.#post(...each);
    this.#ready.resolve();
  }

  #end({ code, error }: ChildEnd): void {
    if (error !== undefined && !this.isReady && this.#killed === undefined && this.#launchers.length > 0) {
      try {
        this.#launched = this.#launch();
        return this.#launched.keepAlive(this.#isNeeded);
      } catch {
        // The earlier error is reported.
      }
    }
    this.#ended.resolve({ code, error: this.#killed?.error ?? error });
  }
}
