/**
 * A worker thread that serves several peers of one process. Each peer is a *tenant* with its own messages and state.
 * The thread starts with its first tenant and exits with its last.
 *
 * Invariants
 * 1. An error in a tenant's code ends only that tenant. If the thread itself dies, all of its tenants end.
 * 2. Each tenant ends exactly once, and by then the thread no longer uses its files.
 */
import { parentPort } from "node:worker_threads";
import type { Worker } from "node:worker_threads";
import { assert } from "@yarrow/protocol";
import { messageOf } from "./error-message.ts";

export interface TenantEnd {
  /** Undefined if the tenant finished or was asked to leave. */
  readonly failure: string | undefined;
  /** Set if the whole thread ended: the number of other tenants that it had. */
  readonly others?: number;
}

/** A tenant, seen from the main thread. */
export interface Tenancy<Command> {
  /** Never rejects. */
  readonly ended: Promise<TenantEnd>;
  send(command: Command): void;
  /** Asks the tenant to finish. */
  leave(): void;
  /** Terminates the thread, for all of its tenants. */
  terminate(failure: string): void;
  hasOthers(): boolean;
}

/** A tenant, seen from inside the thread. */
export interface Tenant<Setup, Command, Report> {
  readonly setup: Setup;
  /** Aborts when the tenant must finish. */
  readonly signal: AbortSignal;
  readonly report: (report: Report) => void;
  /** Call it before the first `await`, or commands are lost. */
  readonly onCommand: (listener: (command: Command) => void) => void;
}

type ToThread = { readonly id: number } & (
  | { readonly kind: "join"; readonly setup: unknown }
  | { readonly kind: "command"; readonly command: unknown }
  | { readonly kind: "leave" }
);

type FromThread = { readonly id: number } & (
  | { readonly kind: "report"; readonly report: unknown }
  | { readonly kind: "ended"; readonly failure: string | undefined }
);

interface Listeners {
  readonly report: (report: never) => void;
  readonly end: (end: TenantEnd) => void;
}

/** The running threads, by key. */
const threads = new Map<string, SharedThread>();

/**
 * Becomes a tenant of the thread with this key, which `start` creates if there is none. Throws if the system cannot
 * create another thread.
 */
export function joinThread<Command>(
  { key, start }: { readonly key: string; readonly start: () => Worker },
  setup: unknown,
  onReport: (report: never) => void,
): Tenancy<Command> {
  return (threads.get(key) ?? new SharedThread(key, start())).join(setup, onReport);
}

/** The thread's side: calls `run` for each tenant. It must close the tenant's files before it settles. */
export function serveTenants<Setup, Command, Report>(
  run: (tenant: Tenant<Setup, Command, Report>) => Promise<void>,
): void {
  const port = parentPort;
  assert(port !== null, "tenants are served in a worker thread only");
  const say = (message: FromThread): void => port.postMessage(message);
  const tenants = new Map<number, { stop: AbortController; listener?: (command: Command) => void; failure?: string }>();

  const serve = async (id: number, setup: Setup): Promise<void> => {
    const stop = new AbortController();
    const tenant = tenants.set(id, { stop }).get(id)!;
    try {
      await run({
        setup,
        signal: stop.signal,
        report: (report) => say({ kind: "report", id, report }),
        onCommand: (listener) => (tenant.listener = listener),
      });
    } catch (error) {
      tenant.failure ??= messageOf(error);
    }
    tenants.delete(id);
    say({ kind: "ended", id, failure: tenant.failure });
  };

  port.on("message", (message: ToThread) => {
    if (message.kind === "join") return void serve(message.id, message.setup as Setup);
    const tenant = tenants.get(message.id);
    if (tenant === undefined || tenant.stop.signal.aborted) return;
    if (message.kind === "leave") return tenant.stop.abort();
    try {
      tenant.listener?.(message.command as Command);
    } catch (error) {
      tenant.failure = messageOf(error);
      tenant.stop.abort();
    }
  });
}

class SharedThread {
  readonly #key: string;
  readonly #worker: Worker;
  readonly #tenants = new Map<number, Listeners>();
  #nextId = 0;
  /** Set once the thread is exiting. */
  #end: Pick<TenantEnd, "failure"> | undefined;

  constructor(key: string, worker: Worker) {
    this.#key = key;
    this.#worker = worker;
    threads.set(key, this);
    worker.on("message", (message: FromThread) => this.#take(message));
    worker.on("error", (error) => this.#terminate(messageOf(error)));
    worker.on("exit", (code) => {
      const { failure } = this.#terminate(`the thread ended with code ${code}`);
      for (const { end } of this.#tenants.values()) end({ failure, others: this.#tenants.size - 1 });
      this.#tenants.clear();
    });
  }

  join<Command>(setup: unknown, report: Listeners["report"]): Tenancy<Command> {
    const id = this.#nextId++;
    const post = (message: ToThread): void => this.#worker.postMessage(message, []);
    const ended = new Promise<TenantEnd>((end) => this.#tenants.set(id, { report, end }));
    post({ kind: "join", id, setup });
    return {
      ended,
      send: (command) => post({ kind: "command", id, command }),
      leave: () => post({ kind: "leave", id }),
      terminate: (failure) => {
        if (this.#tenants.has(id)) this.#terminate(failure);
      },
      hasOthers: () => this.#tenants.size > 1,
    };
  }

  #take(message: FromThread): void {
    const tenant = this.#tenants.get(message.id);
    if (tenant === undefined || this.#end !== undefined) return;
    if (message.kind === "report") return tenant.report(message.report as never);
    // The last tenant ends when the thread has exited.
    if (this.#tenants.size === 1) return void this.#terminate(message.failure);
    this.#tenants.delete(message.id);
    tenant.end({ failure: message.failure });
  }

  /** The first reason counts. Later tenants get a new thread. */
  #terminate(failure: string | undefined): Pick<TenantEnd, "failure"> {
    if (this.#end !== undefined) return this.#end;
    threads.delete(this.#key);
    this.#worker.terminate().catch(() => undefined);
    return (this.#end = { failure });
  }
}
