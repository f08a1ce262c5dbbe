/**
 * Starts the peer's worker threads and its query process, each with a private channel.
 *
 * The application's preloads and loaders can be essential, as with Yarn's Plug'n'Play, or fatal, as when one listens on
 * a port. Only trying tells which, so a child that fails while it loads is started again with more or fewer of them.
 */
import type { Socket } from "node:net";
import type { ResourceLimits, WorkerOptions } from "node:worker_threads";
import { createThreadAccounts, followThreadAccounts } from "../caches/cache-accounts.ts";
import { ANSWERS_DESCRIPTOR, JOBS_DESCRIPTOR, pipeChannel, portChannel } from "./child-channel.ts";
import type { ThreadData } from "./child-channel.ts";
import { Child } from "./child.ts";
import type { Launcher } from "./child.ts";
import { isMemorySmall } from "../memory/memory-budget.ts";
import { privateBytesOf } from "../memory/memory-limit.ts";
import { THREAD_FLAGS, threadFile } from "./thread-files.ts";
import type { ThreadName } from "./thread-files.ts";
import { SMALL_YOUNG_HEAP_MIB, childProcesses, threadHeapMib } from "./thread-memory.ts";

// Not imported, because Turbopack would take `new Worker(path)` as a reference to every file in this folder.
const threads = process.getBuiltinModule("node:worker_threads");

/** The flags that change how modules are found. Each takes a value. */
const LOADER_FLAG = /^(-r|--require|--import|--(experimental[-_])?loader)(=|$)/;
const STDERR_KEPT_LENGTH = 2_000;

/** Like any thread, it runs the preloads of NODE_OPTIONS if it can. Throws if the system cannot create a thread. */
export function startThread<Request, Answer>(
  name: Exclude<ThreadName, "queries">,
  options: { readonly data?: unknown; readonly resourceLimits?: ResourceLimits } = {},
): Child<Request, Answer> {
  const resourceLimits = { maxOldGenerationSizeMb: threadHeapMib(), ...options.resourceLimits };
  const common = { workerData: options.data, resourceLimits, execArgv: [...THREAD_FLAGS], name: `yarrow-${name}` };
  const loaders = loaderFlags();
  // Node refuses some NODE_OPTIONS in an explicit `env` that it accepts in an inherited one.
  const attempts: WorkerOptions[] = [common];
  if (process.env["NODE_OPTIONS"]) attempts.push({ ...common, env: { ...process.env, NODE_OPTIONS: "" } });
  if (loaders.length > 0) attempts.push({ ...common, execArgv: [...THREAD_FLAGS, ...loaders] });
  return new Child(attempts.map((attempt) => threadLauncher(threadFile(name), attempt)));
}

/** Starts a thread from source text that needs only Node's own modules. Throws as {@link startThread} does. */
export function startInlineThread<Request, Answer>(name: string, source: string): Child<Request, Answer> {
  const resourceLimits = { maxYoungGenerationSizeMb: SMALL_YOUNG_HEAP_MIB };
  const options = { eval: true, execArgv: [], env: {}, resourceLimits, name: `yarrow-${name}` };
  return new Child([threadLauncher(source, options)]);
}

/**
 * It runs no preloads unless it needs them, because they would count against a query's time and memory. The error that
 * it ends with includes the end of its standard error. Throws if no process can be started.
 */
export function startQueryProcess<Request, Answer>(): Child<Request, Answer> {
  // In a single executable and in Electron, `execPath` is the application. Only Electron can act as Node.js.
  if (process.getBuiltinModule("node:sea")?.isSea()) throw new Error("a single executable cannot start Node.js");
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: "1" };
  const words = [...THREAD_FLAGS, ...(isMemorySmall() ? ["--max-semi-space-size=1"] : []), threadFile("queries")];
  return new Child([
    processLauncher(words, { ...env, NODE_OPTIONS: "" }),
    processLauncher([...loaderFlags(), ...words], env),
  ]);
}

function loaderFlags(): string[] {
  return process.execArgv.flatMap((word, at, all) =>
    LOADER_FLAG.test(word) ? all.slice(at, at + (word.includes("=") ? 1 : 2)) : [],
  );
}

function threadLauncher(file: string, options: WorkerOptions): Launcher {
  return (onMessage, onEnd) => {
    const { port1: port, port2 } = new threads.MessageChannel();
    const workerData: ThreadData = { port: port2, data: options.workerData, cacheAccounts: createThreadAccounts() };
    const worker = new threads.Worker(file, { ...options, workerData, transferList: [port2] });
    worker.once("exit", followThreadAccounts(workerData.cacheAccounts));
    const { post, listen } = portChannel(port);
    listen(onMessage);
    port.unref();
    let error: Error | undefined;
    worker.on("error", (thrown: unknown) => (error ??= (thrown ?? new Error("the worker failed")) as Error));
    worker.on("exit", (code) => {
      // Node delivers the last messages before this event only for `parentPort`.
      try {
        for (let last; (last = threads.receiveMessageOnPort(port)) !== undefined;) onMessage(last.message);
      } catch (thrown) {
        error ??= thrown as Error;
      }
      port.close();
      onEnd({ code, error });
    });
    return {
      post,
      keepAlive: (isNeeded) => (isNeeded ? worker.ref() : worker.unref()),
      kill: () => void worker.terminate().catch(() => undefined),
      // Deno lacks this method. It rejects if the thread has ended.
      memory: async () => {
        const used = await worker.getHeapStatistics?.().catch(() => undefined);
        return used && { heap: used.used_heap_size, buffers: used.external_memory };
      },
    };
  };
}

function processLauncher(words: readonly string[], env: NodeJS.ProcessEnv): Launcher {
  return (onMessage, onEnd) => {
    const child = process.getBuiltinModule("node:child_process").spawn(process.execPath, words, {
      env,
      stdio: ["ignore", "ignore", "pipe", "pipe", "pipe"],
      windowsHide: true,
    });
    let stderr = "";
    child.on("error", (error) => (stderr += error.message));
    if (!child.stderr) throw new Error("too many files are open");
    const { pid = 0 } = child;
    childProcesses.add(pid);
    child.on("close", () => childProcesses.delete(pid));
    const [jobs, answers] = [child.stdio[JOBS_DESCRIPTOR], child.stdio[ANSWERS_DESCRIPTOR]] as [Socket, Socket];
    const pipes = [child.stderr as Socket, jobs, answers];
    for (const pipe of pipes) pipe.on("error", () => undefined);
    child.stderr.on("data", (bytes: Buffer) => (stderr = (stderr + bytes.toString()).slice(-STDERR_KEPT_LENGTH)));
    const { post, listen } = pipeChannel(answers, jobs);
    listen(onMessage);
    // Wait for `close` rather than `exit`, because output may still be in the pipe when the process exits.
    child.on("close", (code, signal) => onEnd({ code: signal ?? code ?? 0, error: new Error(stderr) }));
    return {
      post,
      keepAlive: (isNeeded) => [child, ...pipes].forEach((each) => (isNeeded ? each.ref() : each.unref())),
      kill: () => void child.kill("SIGKILL"),
      memory: async () => ({ heap: 0, buffers: privateBytesOf(pid) }),
    };
  };
}
