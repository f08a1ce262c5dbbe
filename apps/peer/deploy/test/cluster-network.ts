/**
 * A network namespace without any route to the outside, and the processes that run in it. Needs root. The processes
 * are killed when this one ends, however it ends, and the namespace disappears with them.
 */
import { spawn } from "node:child_process";
import type { ChildProcess, StdioOptions } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import type { AddressInfo, Server } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";

const DIES_WITH_PARENT = ["--pdeathsig", "KILL"];

/** Runs inside the namespace, and connects each socket that it is handed to the given address. */
const RELAY = `process.on("message", (address, outer) => {
  if (outer === undefined) return;
  const inner = require("node:net").connect({ ...address, noDelay: true });
  require("node:stream").pipeline(outer, inner, outer, () => {});
});`;

export class Network {
  readonly folder: string;
  /** The process that holds the namespace, for `nsenter --net --target`. */
  readonly pid: number;
  /** The whole environment of the processes, so that they see no proxy, kubeconfig or credentials of the user. */
  readonly env: Record<string, string>;
  readonly #children = new Set<ChildProcess>();
  readonly #servers: Server[] = [];
  #crash: Error | undefined;

  constructor(folder: string, pid: number) {
    this.folder = folder;
    this.pid = pid;
    this.env = {
      PATH: `${process.env["PATH"]}:/usr/sbin`,
      HOME: folder,
      KUBECONFIG: join(folder, "kubeconfig"),
      AWS_EC2_METADATA_DISABLED: "true",
    };
  }

  /** Logs and other files go to `folder`. */
  static async create(folder: string): Promise<Network> {
    const words = [...DIES_WITH_PARENT, "unshare", "--net", "sh", "-c", "echo && exec sleep infinity"];
    const holder = spawn("setpriv", words, { stdio: ["ignore", "pipe", "inherit"] });
    await Promise.race([once(holder.stdout, "data"), once(holder, "exit")]);
    if (holder.exitCode !== null) throw new Error("cannot create a network namespace; run this as root");
    const network = new Network(folder, holder.pid!);
    network.#children.add(holder);
    await network.run(["ip", "link", "set", "lo", "up"]);
    return network;
  }

  spawn(words: readonly string[], stdio: StdioOptions, env: Record<string, string> = {}): ChildProcess {
    const inside = [...DIES_WITH_PARENT, "nsenter", "--net", `--target=${this.pid}`, ...words];
    const child = spawn("setpriv", inside, { stdio, cwd: this.folder, env: { ...this.env, ...env } });
    this.#children.add(child);
    return child.once("exit", () => this.#children.delete(child));
  }

  /** Returns the command's output. Throws with its error output if it fails. */
  async run(words: readonly string[], input = ""): Promise<string> {
    const child = this.spawn(words, "pipe");
    // A command that exits without reading its input is judged by its exit code.
    child.stdin!.on("error", () => {}).end(input);
    const [stdout, stderr, [code]] = await Promise.all([text(child.stdout!), text(child.stderr!), once(child, "exit")]);
    if (code !== 0) throw new Error(`${words.join(" ")} exited with ${code}:\n${stderr}${stdout}`);
    return stdout;
  }

  /** Starts a server that logs to NAME.log. If it exits by itself, every later wait fails with the end of that log. */
  start(name: string, words: readonly string[], env: Record<string, string> = {}): ChildProcess {
    const file = join(this.folder, `${name}.log`);
    const log = openSync(file, "a");
    const child = this.spawn(words, ["ignore", log, log], env);
    closeSync(log);
    return child.once("exit", (code) => {
      if (!child.killed)
        this.#crash ??= new Error(`${name} exited with ${code}:\n${readFileSync(file, "utf8").slice(-3000)}`);
    });
  }

  /** Repeats `check` until it returns a truthy value. A check that throws is repeated too. */
  async until<T>(what: string, check: () => T | Promise<T>, timeoutMs = 240_000): Promise<NonNullable<T>> {
    let cause: unknown;
    for (const deadline = performance.now() + timeoutMs; performance.now() < deadline; await delay(500)) {
      if (this.#crash !== undefined) throw this.#crash;
      try {
        const value = await check();
        if (value) return value;
      } catch (error) {
        cause = error;
      }
    }
    throw new Error(`timed out waiting until ${what}`, { cause });
  }

  /** Makes an address inside the namespace reachable for this process. Returns the port on 127.0.0.1. */
  async forward(host: string, port: number): Promise<number> {
    const relay = this.spawn([process.execPath, "--eval", RELAY], ["ignore", "ignore", "inherit", "ipc"]);
    const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
      relay.send({ host, port }, socket, () => {});
    });
    this.#servers.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    for (const server of this.#servers) server.close();
    const exits = [...this.#children].map((child) => once(child, "exit"));
    for (const child of this.#children) child.kill("SIGKILL");
    await Promise.all(exits);
  }
}
