/** Interrupts synchronous work that takes too long. Each call starts a watchdog thread, which costs about 0.1 ms. */
import { Script, createContext } from "node:vm";

let runner: { readonly script: Script; readonly context: { work?: (() => void) | undefined } } | undefined;

/**
 * Returns the processor time in ms, whether or not `work` has finished. An interruption skips `finally` blocks, so `work`
 * may change only what the caller can discard.
 */
export function runWithTimeout(work: () => void, timeoutMs: number): number {
  const { script, context } = (runner ??= { script: new Script("work()"), context: createContext() });
  const startMs = processorMs();
  context.work = work;
  try {
    script.runInContext(context, { timeout: timeoutMs });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
  } finally {
    context.work = undefined;
  }
  return processorMs() - startMs;
}

/** Older versions of Node.js report only the time of all threads together. */
function processorMs(): number {
  const { user, system } =
    (process as { threadCpuUsage?: () => NodeJS.CpuUsage }).threadCpuUsage?.() ?? process.cpuUsage();
  return (user + system) / 1_000;
}
