/**
 * Supervises one `yarrow serve` child process of the demo.
 *
 * Invariants
 * 1. `ended` resolves exactly once, however the process ends.
 * 2. A started process is either running, or its exit has been reported.
 */
import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { shellQuote } from "@yarrow/core/command";
import { MultilineError } from "../failure.ts";
import { COMMAND_FILE } from "../runtime-paths.ts";
import { commandName } from "./command-name.ts";

/** A peer that has not exited after this time is killed. */
const STOP_TIMEOUT_MS = 5_000;

/** The number of log lines kept to explain a crash. */
const LOG_LINES_MAX = 10;

export interface PeerProcessOptions {
  /** One letter. */
  readonly name: string;
  readonly data: string;
  readonly port: number;
  readonly adminPort: number;
  /** The peer to dial first. Undefined for the demo's first peer. */
  readonly peerUrl: string | undefined;
  /** The public key that verifies tokens. Undefined turns authentication off. */
  readonly auth: string | undefined;
}

export interface PeerEnd {
  /** For display: `signal SIGKILL`, `exit code 1`. */
  readonly how: string;
  readonly expected: boolean;
}

export class PeerProcess {
  readonly name: string;
  readonly data: string;
  readonly url: string;
  readonly adminUrl: string;
  readonly ended: Promise<PeerEnd>;
  readonly #child: ChildProcess;
  readonly #command: readonly string[];
  readonly #logLines: string[] = [];
  #running = true;
  #stopping = false;

  constructor(options: PeerProcessOptions) {
    this.name = options.name;
    this.data = options.data;
    this.url = `ws://127.0.0.1:${options.port}`;
    this.adminUrl = `http://127.0.0.1:${options.adminPort}`;
    this.#command = serveArguments(options);
    // Use a separate process group, so that Ctrl-C reaches only the demo, which then stops its peers gracefully.
    this.#child = spawn(process.execPath, [COMMAND_FILE, ...this.#command, "--end-with-parent"], {
      stdio: ["ignore", "pipe", "pipe", "ipc"],
      detached: true,
      windowsHide: true,
      env: ownEnvironment(),
    });
    this.#keepLog();
    this.ended = this.#watch();
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  get running(): boolean {
    return this.#running;
  }

  /** The shell command that restarts this peer. */
  get command(): string {
    return [commandName(), ...this.#command.map(shellQuote)].join(" ");
  }

  /** The last lines of its log. */
  get lastLog(): readonly string[] {
    return this.#logLines;
  }

  /** Resolves when the peer is listening. Errors: YARROW_LISTEN_FAILED if it exits first. */
  async listening(): Promise<void> {
    const { stdout } = this.#child;
    if (stdout === null) return;
    const line = await Promise.race([once(stdout, "data"), this.ended]);
    if (Array.isArray(line)) return;
    const log = this.#logLines.map((text) => `    ${text}`);
    throw new MultilineError("YARROW_LISTEN_FAILED", [`peer ${this.name} did not start: ${line.how}`, ...log]);
  }

  /** Resolves to true once `GET /readyz` succeeds, and to false if the peer exits or the signal aborts. */
  async ready(signal: AbortSignal): Promise<boolean> {
    const address = `${this.url.replace("ws:", "http:")}/readyz`;
    while (this.#running && !signal.aborted) {
      const answer = await fetch(address, { signal }).catch(() => undefined);
      await answer?.body?.cancel();
      if (answer?.ok) return true;
      await delay(50, undefined, { signal }).catch(() => {});
    }
    return false;
  }

  /** Asks the peer to stop, and kills it if it does not exit in time. */
  async stop(): Promise<void> {
    this.#stopping = true;
    if (!this.#running) return;
    // On Windows every signal kills at once, but the peer also stops when its parent's channel closes.
    if (process.platform !== "win32") this.#child.kill("SIGTERM");
    else if (this.#child.connected) this.#child.disconnect();
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), STOP_TIMEOUT_MS);
    await this.ended;
    clearTimeout(timer);
  }

  /** Sends SIGKILL. */
  kill(): void {
    this.#stopping = true;
    if (this.#running) this.#child.kill("SIGKILL");
  }

  async #watch(): Promise<PeerEnd> {
    const how = await new Promise<string>((resolve) => {
      this.#child.once("exit", (code, signal) => resolve(signal === null ? `exit code ${code}` : `signal ${signal}`));
      this.#child.once("error", (error) => resolve(error.message));
    });
    this.#running = false;
    return { how, expected: this.#stopping };
  }

  #keepLog(): void {
    if (this.#child.stderr === null) return;
    createInterface({ input: this.#child.stderr }).on("line", (line) => {
      this.#logLines.push(line);
      if (this.#logLines.length > LOG_LINES_MAX) this.#logLines.shift();
    });
  }
}

function serveArguments(options: PeerProcessOptions): string[] {
  const { name, data, port, adminPort, peerUrl, auth } = options;
  const own = ["serve", "--data", data, "--listen", `127.0.0.1:${port}`, "--admin", `127.0.0.1:${adminPort}`];
  return [
    ...own,
    "--name",
    name,
    ...(peerUrl === undefined ? [] : ["--peer", peerUrl]),
    ...(auth === undefined ? [] : ["--auth", auth]),
  ];
}

/** Removes `YARROW_*` variables, which are meant for another peer on this machine. */
function ownEnvironment(): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => !name.startsWith("YARROW_") || name === "YARROW_DEBUG");
  return Object.fromEntries(kept);
}
