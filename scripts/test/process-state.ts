/** Detects and undoes changes to the state that all test files of a worker process share. */
import { setTimeout as delay } from "node:timers/promises";

/** The values of one kind of state by name, and how to set one back. `undefined` stands for an absent name. */
interface State {
  readonly read: () => Map<string, unknown>;
  readonly restore: (name: string, value: never) => void;
}

interface Trace {
  stack?: string;
}

type Listener = (...values: unknown[]) => void;

const EMITTERS: Record<string, NodeJS.EventEmitter> = { process, stdout: process.stdout, stderr: process.stderr };

/** Libraries define globals such as `__ $YJS$ __` when they are first imported, which happens once per process. */
const LIBRARY_GLOBAL = /^(_|\$ark$|awslambda$)/;

/** Node pipes the output of each worker thread to these streams, and removes the listeners when the thread has exited. */
const PIPE_LISTENER = /^on(close|error|finish|unpipe)$/;

/** How long a socket or a peer that was closed by the last test may take to stop its timers. */
const SETTLE_MS = 10_000;

const STATES: Record<string, State> = {
  "the environment variable": {
    read: () => new Map(Object.entries(process.env)),
    restore: (name, value: string | undefined) => {
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    },
  },
  "the global": {
    // Reading a property with a getter would load one of Node's lazy modules.
    read: () => {
      const globals = Object.entries(Object.getOwnPropertyDescriptors(globalThis));
      const own = globals.filter(([name]) => !LIBRARY_GLOBAL.test(name) && !LAZY_GLOBALS.has(name));
      return new Map(own.map(([name, { value }]) => [name, value]));
    },
    restore: (name, value: unknown) => {
      if (value === undefined) Reflect.deleteProperty(globalThis, name);
      else Reflect.set(globalThis, name, value);
    },
  },
  "the process's": {
    read: () =>
      new Map<string, unknown>([
        ["directory", process.cwd()],
        ["exit code", process.exitCode],
      ]),
    restore: (name, value: string) => {
      if (name === "directory") process.chdir(value);
      else process.exitCode = value;
    },
  },
  "stdout's": {
    read: () => new Map(Object.entries({ isTTY: process.stdout.isTTY, columns: process.stdout.columns })),
    restore: (name, value: unknown) => void Reflect.set(process.stdout, name, value),
  },
};

/** Node replaces these getters with their values on first use. */
const LAZY_GLOBALS = new Set(
  Object.getOwnPropertyNames(globalThis).filter((name) => "get" in Object.getOwnPropertyDescriptor(globalThis, name)!),
);

/** Records the state of the process. The returned function describes each change since then, and undoes what it can. */
export function watchProcessState(settleMs: number = SETTLE_MS): () => Promise<string[]> {
  const watches = [...Object.entries(STATES).map(watchValues), ...Object.entries(EMITTERS).map(watchListeners)];
  // This one replaces a global, so it starts last and ends first.
  const findIntervals = watchIntervals(settleMs);
  return async () => [...new Set([...(await findIntervals()), ...watches.flatMap((restore) => restore())])];
}

function watchValues([kind, { read, restore }]: [string, State]): () => string[] {
  const before = read();
  return () => {
    const after = read();
    const names = [...new Set([...before.keys(), ...after.keys()])];
    const changed = names.filter((name) => !Object.is(before.get(name), after.get(name)));
    for (const name of changed) restore(name, before.get(name) as never);
    return changed.map((name) => `a change to ${kind} ${name}`);
  };
}

function watchListeners([name, emitter]: [string, NodeJS.EventEmitter]): () => string[] {
  // An exit listener runs after the last file, so it cannot affect a test. Modules add them when they are imported.
  const list = (): [string | symbol, Listener][] =>
    emitter
      .eventNames()
      .filter((event) => event !== "exit")
      .flatMap((event) => emitter.listeners(event).map((one): [string | symbol, Listener] => [event, one as Listener]))
      .filter(([, listener]) => !PIPE_LISTENER.test(listener.name));
  const before = list();
  return () => {
    const added = list().filter(([event, listener]) => !before.some((old) => old[0] === event && old[1] === listener));
    for (const [event, listener] of added) emitter.off(event, listener);
    return added.map(([event, listener]) => `a listener for ${String(event)} on ${name} (${listener.name})`);
  };
}

/**
 * Node does not list timers that were unreferenced, so this wraps `setInterval`. A library's timers, such as the one
 * of each `Awareness`, are stopped without a report. Yarrow's own are reported but left running, because peers share
 * some of them.
 */
function watchIntervals(settleMs: number): () => Promise<string[]> {
  const original = globalThis.setInterval;
  const origins = new Map<NodeJS.Timeout, Trace>();
  const isRunning = (timer: NodeJS.Timeout): boolean => Reflect.get(timer, "_destroyed") !== true;
  const running = (): NodeJS.Timeout[] => [...origins.keys()].filter(isRunning);
  // Formatting a stack is slow, so it is done only for the timers that are left.
  const callerOf = (timer: NodeJS.Timeout): string => origins.get(timer)?.stack?.split("\n")[1]?.trim() ?? "";
  let pruneAt = 0;
  const watched = (...values: Parameters<typeof setInterval>): NodeJS.Timeout => {
    // A stopped timer would otherwise keep its peer in memory until the end of the file.
    if (origins.size > pruneAt) {
      for (const timer of origins.keys()) if (!isRunning(timer)) origins.delete(timer);
      pruneAt = 2 * origins.size;
    }
    const timer = original(...values);
    origins.set(timer, traceCaller(watched));
    return timer;
  };
  globalThis.setInterval = watched as typeof setInterval;
  return async () => {
    globalThis.setInterval = original;
    for (const timer of running()) if (/node_modules|node:/.test(callerOf(timer))) clearInterval(timer);
    for (let waitedMs = 0; waitedMs < settleMs && running().length > 0; waitedMs += 10) await delay(10);
    return running().map((timer) => `an interval timer that was started ${callerOf(timer)}`);
  };
}

/** Captures only the frame that called `callee`. The runner's limit of 100 frames would slow down every peer's start. */
function traceCaller(callee: (...values: never[]) => unknown): Trace {
  const trace: Trace = {};
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 1;
  Error.captureStackTrace(trace, callee);
  Error.stackTraceLimit = limit;
  return trace;
}
