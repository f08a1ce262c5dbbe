/**
 * Signal handling for shutdown and reload.
 *
 * The first SIGINT or SIGTERM requests a graceful shutdown, and a second one exits immediately. SIGHUP has two
 * meanings. If the terminal that receives the output was closed, it is treated as SIGTERM. Otherwise it must not stop
 * the process: log rotation and `systemctl reload` send it to reload the settings, and under `nohup` it should do
 * nothing. Node resets an ignored SIGHUP before our code runs, so we cannot detect `nohup` that way, but `nohup` also
 * redirects the output away from the terminal.
 */
import { isatty } from "node:tty";

/**
 * Ctrl-C arrives twice when a package manager runs between the process and the terminal. Signals this close together
 * count as one.
 */
const DUPLICATE_SIGNAL_MS = 300;

/** A shell may forward SIGHUP shortly before its terminal closes. */
const HANG_UP_MS = 1_000;

const IS_WINDOWS = process.platform === "win32";

/** On Windows these are Ctrl-C, Ctrl-Break and a closed console. SIGTERM cannot be caught there. */
const STOP_SIGNALS: readonly NodeJS.Signals[] = IS_WINDOWS ? ["SIGINT", "SIGBREAK", "SIGHUP"] : ["SIGINT", "SIGTERM"];

/**
 * Logrotate scripts also send SIGUSR1 and SIGUSR2. By default Node would open a debugger on the first and exit on the
 * second.
 */
const RELOAD_SIGNALS: readonly NodeJS.Signals[] = IS_WINDOWS ? [] : ["SIGHUP", "SIGUSR1", "SIGUSR2"];

/** The outputs that were terminals at start-up. After a hang-up they can no longer be recognized. */
const TERMINALS = [1, 2].filter((output) => isatty(output));

/** Disposing of it releases it. */
export interface StopRequest extends Disposable {
  /** Resolves with the signal at the first request. */
  readonly requested: Promise<NodeJS.Signals>;
  /** Restores Node's default handling of the signals. */
  release(): void;
}

/**
 * Listens for stop signals. `atOnce` runs just before a second signal exits the process. A process that `handsOver` its
 * data never exits on SIGTERM, which some platforms send several times.
 */
export function onStopSignal(atOnce: () => void = () => {}, { handsOver = false } = {}): StopRequest {
  const { promise: requested, resolve } = Promise.withResolvers<NodeJS.Signals>();
  let firstMs: number | undefined;
  const listener = (signal: NodeJS.Signals): void => {
    if (firstMs === undefined) {
      firstMs = performance.now();
      resolve(signal);
    } else if (performance.now() - firstMs > DUPLICATE_SIGNAL_MS && !(handsOver && signal === "SIGTERM")) {
      atOnce();
      process.exit(1);
    }
  };
  for (const signal of STOP_SIGNALS) process.on(signal, listener);
  const release = (): void => {
    for (const signal of STOP_SIGNALS) process.off(signal, listener);
  };
  return { requested, release, [Symbol.dispose]: release };
}

/**
 * Says what is left `unfinished` when a signal ends the process, unless the command handles the signal itself. Returns
 * a function that stops listening.
 */
export function sayIfStopped(unfinished: string): () => void {
  const listener = (signal: NodeJS.Signals): void => {
    if (process.listenerCount(signal) > 1) return;
    release();
    process.stderr.write(`yarrow: stopped by ${signal}; ${unfinished}\n`);
    endBy(signal);
  };
  const release = (): void => {
    for (const signal of STOP_SIGNALS) process.off(signal, listener);
  };
  for (const signal of STOP_SIGNALS) process.on(signal, listener);
  return release;
}

/** Sends this process a signal again after handling it. Windows cannot send the signals of its console. */
export function endBy(signal: NodeJS.Signals): void {
  process.kill(process.pid, IS_WINDOWS ? "SIGTERM" : signal);
}

/** Makes SIGHUP stop this process only if its terminal has closed. */
export function endWithTerminal(): void {
  if (!IS_WINDOWS) process.off("SIGHUP", onHangUp).on("SIGHUP", onHangUp);
}

function onHangUp(): void {
  endIfTerminalIsGone();
  if (TERMINALS.length > 0) setTimeout(endIfTerminalIsGone, HANG_UP_MS).unref();
}

function endIfTerminalIsGone(): void {
  if (TERMINALS.some((output) => !isatty(output))) process.kill(process.pid, "SIGTERM");
}

/** Calls `reload` on each reload signal. Returns a function that stops listening. */
export function onReloadSignal(reload: (signal: NodeJS.Signals) => void): () => void {
  for (const signal of RELOAD_SIGNALS) process.on(signal, reload);
  return () => {
    for (const signal of RELOAD_SIGNALS) process.off(signal, reload);
  };
}
