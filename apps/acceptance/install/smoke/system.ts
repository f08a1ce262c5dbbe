/** Starts Node.js programs on this system, or with Windows' Node.js under Wine. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

/** This only catches a hang. One daemon runs for most of the test, which takes minutes on a busy machine. */
const LIMIT_MS = 1_500_000;
const POLL_INTERVAL_MS = 50;

export interface Program {
  /** Resolves with the exit code, or null after a signal. */
  readonly ended: Promise<number | null>;
  stdout(): string;
  /** The command line and all output, for an error message. */
  describe(): string;
  /** Resolves with the first line of stdout. Rejects if the program ends before it. */
  firstLine(): Promise<string>;
  kill(): Promise<void>;
}

export class System {
  readonly #folder: string;
  readonly #logs: string;
  readonly #node: readonly string[];
  readonly #env: NodeJS.ProcessEnv;
  readonly #programs: Program[] = [];

  /** Programs run in `folder`. With the path of a `node.exe`, they run under Wine, with a Wine prefix of their own. */
  constructor(folder: string, windowsNode?: string) {
    this.#folder = folder;
    this.#logs = join(folder, windowsNode === undefined ? "logs" : "wine-logs");
    this.#node = windowsNode === undefined ? [process.execPath] : ["wine", windowsNode];
    mkdirSync(this.#logs, { recursive: true });
    const wine = {
      WINEPREFIX: join(folder, "wine"),
      WINEDEBUG: "-all",
      // Keeps Wine from offering to download Mono and Gecko, and from writing to the desktop's menus.
      WINEDLLOVERRIDES: "mscoree,mshtml,winemenubuilder.exe=",
      // Wine decodes arguments and file names by the locale.
      LC_ALL: "C.UTF-8",
    };
    const { DISPLAY: _display, NODE_COMPILE_CACHE: _cache, ...inherited } = process.env;
    this.#env = windowsNode === undefined ? process.env : { ...inherited, ...wine };
  }

  async open(): Promise<void> {
    if (this.#node[0] !== "wine") return;
    mkdirSync(this.#env["WINEPREFIX"]!);
    // Otherwise Wine's server and services would stop and start again between commands.
    await succeed(this.#spawn(["wineserver", "--persistent=60"]));
    // Node.js refuses to start if Wine claims to be an older Windows.
    await succeed(this.#spawn(["wine", "winecfg", "-v", "win10"]));
  }

  start(args: readonly string[]): Program {
    return this.#spawn([...this.#node, ...args]);
  }

  /** Returns the program's stdout. Rejects with all of its output if it fails. */
  run(args: readonly string[]): Promise<string> {
    return succeed(this.start(args));
  }

  /** Ends every program that was started here. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#programs.map((program) => program.kill()));
    if (this.#node[0] !== "wine") return;
    // These affect only the processes of this prefix.
    for (const option of ["--kill", "--wait"]) await this.#spawn(["wineserver", option]).ended.catch(() => undefined);
  }

  #spawn([command = "", ...args]: readonly string[]): Program {
    // Output goes to files, because Node.js under Wine may be unable to write to a Unix pipe.
    const [out, err] = ["out", "err"].map((kind) => join(this.#logs, `${this.#programs.length}.${kind}`));
    const outputs = [openSync(out!, "w"), openSync(err!, "w")];
    const child = spawn(command, args, { cwd: this.#folder, env: this.#env, stdio: ["ignore", ...outputs] });
    for (const output of outputs) closeSync(output);
    const timer = setTimeout(() => child.kill("SIGKILL"), LIMIT_MS).unref();
    const ended = once(child, "exit").then(([code]) => code as number | null);
    const stdout = (): string => readFileSync(out!, "utf8");
    const describe = (): string => `${[command, ...args].join(" ")}\n${stdout()}${readFileSync(err!, "utf8")}`;
    const program: Program = {
      ended: ended.finally(() => clearTimeout(timer)),
      stdout,
      describe,
      async firstLine() {
        while (!stdout().includes("\n")) {
          const hasEnded = await Promise.race([program.ended.then(() => true), delay(POLL_INTERVAL_MS, false)]);
          if (hasEnded) throw new Error(`the program ended before it was ready: ${describe()}`);
        }
        return stdout().split("\n", 1)[0]!;
      },
      async kill() {
        child.kill("SIGKILL");
        await program.ended;
      },
    };
    this.#programs.push(program);
    return program;
  }
}

async function succeed(program: Program): Promise<string> {
  const code = await program.ended;
  if (code !== 0) throw new Error(`exit code ${code}: ${program.describe()}`);
  return program.stdout();
}
