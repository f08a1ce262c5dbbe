/**
 * A worker thread that serves several peers of one process. Each peer is a *tenant* with its own messages and state.
 * The thread starts with its first tenant and exits with its last.
 *
 * Invariants
 * 1. An error in a tenant's code ends only that tenant. If the thread itself dies, all of its tenants end.
 * 2. Each tenant ends exactly once, and by then the thread no longer uses its files.
 */
import { serveJobs } from "./child-channel.ts";
import type { Send } from "./child-channel.ts";
import type { Child, ChildJob } from "./child.ts";
import { messageOf } from "../errors/error-message.ts";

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

type ToThread =
  | { readonly kind: "join"; readonly setup: unknown }
  | { readonly kind: "command"; readonly command: unknown }
  | { readonly kind: "leave" };

type FromThread =
  | { readonly kind: "report"; readonly report: unknown }
  | { readonly kind: "ended"; readonly failure: string | undefined };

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
  { key, start }: { readonly key: string; readonly start: () => Child },
  setup: unknown,
  onReport: (report: never) => void,
): Tenancy<Command> {
  return (threads.get(key) ?? new SharedThread(key, start())).join(setup, onReport);
}

/** The thread's side: calls `run` for each tenant. It must close the tenant's files before it settles. */
export function serveTenants<Setup, Command, Report>(
  run: (tenant: Tenant<Setup, Command, Report>) => Promise<void>,
): void {
  const tenants = new Map<number, { stop: AbortController; listener?: (command: Command) => void; failure?: string }>();

  const serve = async (id: number, setup: Setup, say: Send<FromThread>): Promise<void> => {
    const stop = new AbortController();
    const tenant = tenants.set(id, { stop }).get(id)!;
    try {
      await run({
        setup,
        signal: stop.signal,
        report: (report) => say({ kind: "report", report }),
        onCommand: (listener) => (tenant.listener = listener),
      });
    } catch (error) {
      tenant.failure ??= messageOf(error);
    }
    tenants.delete(id);
    say({ kind: "ended", failure: tenant.failure });
  };

  serveJobs((message: ToThread, say: Send<FromThread>, id) => {
    if (message.kind === "join") return void serve(id, message.setup as Setup, say);
    const tenant = tenants.get(id);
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
  readonly #child: Child;
  readonly #tenants = new Map<ChildJob<ToThread>, Listeners>();
  /** Set once the thread is exiting. */
  #end: Pick<TenantEnd, "failure"> | undefined;

  constructor(key: string, child: Child) {
    this.#key = key;
    this.#child = child;
    threads.set(key, this);
    void child.ended.then(({ code, error }) => {
      const { failure } = this.#terminate(error ? messageOf(error) : `the thread ended with code ${code}`);
      for (const { end } of this.#tenants.values()) end({ failure, others: this.#tenants.size - 1 });
      this.#tenants.clear();
    });
  }

  join<Command>(setup: unknown, report: Listeners["report"]): Tenancy<Command> {
    const job: ChildJob<ToThread> = this.#child.open((message) => this.#take(job, message as FromThread));
    const ended = new Promise<TenantEnd>((end) => this.#tenants.set(job, { report, end }));
    job.send({ kind: "join", setup });
    return {
      ended,
      send: (command) => job.send({ kind: "command", command }),
      leave: () => job.send({ kind: "leave" }),
      terminate: (failure) => {
        if (this.#tenants.has(job)) this.#terminate(failure);
      },
      hasOthers: () => this.#tenants.size > 1,
    };
  }

  #take(job: ChildJob<ToThread>, message: FromThread): void {
    const tenant = this.#tenants.get(job);
    if (tenant === undefined || this.#end !== undefined) return;
    if (message.kind === "report") return tenant.report(message.report as never);
    // The last tenant ends when the thread has exited.
    if (this.#tenants.size === 1) return void this.#terminate(message.failure);
    this.#tenants.delete(job);
    job.close();
    tenant.end({ failure: message.failure });
  }

  /** The first reason counts. Later tenants get a new thread. */
  #terminate(failure: string | undefined): Pick<TenantEnd, "failure"> {
    if (this.#end !== undefined) return this.#end;
    threads.delete(this.#key);
    this.#child.kill();
    return (this.#end = { failure });
  }
}
