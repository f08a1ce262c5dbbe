/** Three linked processes that run the guide's server. Each reaches the database through a proxy that can be slow or down. */
import { fork } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { temporaryFolder } from "@yarrow/core/test/peers.ts";
import { freePort } from "@yarrow/testing/free-port";
import { databaseUrl, installGuide } from "./database.ts";

/** Lets the test call the peer's methods. */
const REMOTE_CONTROL = `
process.on("message", async ({ id, method, args }) => {
  try {
    const value = await peer[method](...args);
    process.send({ id, value: method === "openVersion" ? value.update : value });
  } catch (error) {
    process.send({ id, error: String(error) });
  }
});
closed.then(() => peer.close()).then(() => process.disconnect());
process.send({ id: 0 });`;

/** `changes` are those of `installGuide`. */
export async function startInstances(changes) {
  const key = join(temporaryFolder(), "peer.key");
  writeFileSync(key, generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }), {
    mode: 0o600,
  });
  const ports = [await freePort(), await freePort(), await freePort()];
  const instances = ports.map((port, index) => {
    const peers = ports.slice(0, index).map((other) => `ws://127.0.0.1:${other}`);
    // The first one has a lasting disk.
    const ephemeral = index > 0 && { timeoutMs: 120_000 };
    // The instances also write while they are cut off.
    return new Instance(port, { cluster: "wiki", key, peers, ephemeral, durability: { copies: 0 } }, changes);
  });
  for (const instance of instances) await instance.deploy();
  return instances;
}

class Instance {
  /** The time by which the database's answers are late. */
  delayMs = 0;
  readonly url;
  readonly #port;
  readonly #options;
  readonly #changes;
  readonly #connections = new Set();
  readonly #calls = new Map();
  readonly #proxy = createServer((socket) => this.#forward(socket)).listen(0, "127.0.0.1");
  #isDown = false;
  #lastCall = 0;
  #folder;
  #child;
  #exited;
  log = "";

  constructor(port, options, changes) {
    this.url = `ws://127.0.0.1:${port}`;
    this.#port = port;
    this.#options = options;
    this.#changes = changes;
    onTestFinished(async () => {
      await this.#stop("SIGKILL");
      this.setDown(true);
      this.#proxy.close();
    });
  }

  call(method, ...args) {
    const id = ++this.#lastCall;
    this.#child.send({ id, method, args });
    return this.#answerTo(id);
  }

  /** Also breaks the connections that are in use, so that the answer to a committed statement can get lost. */
  setDown(isDown) {
    this.#isDown = isDown;
    if (isDown) for (const socket of this.#connections) socket.destroy();
  }

  async kill() {
    await this.#stop("SIGKILL");
    await this.#start();
  }

  /** An ephemeral instance gets an empty disk. */
  async deploy() {
    const exit = await this.#stop("SIGTERM");
    if (exit !== undefined && exit[0] !== 0)
      throw new Error(`an instance ended with ${exit}: ${this.log.slice(-2_000)}`);
    if (this.#folder === undefined || this.#options.ephemeral)
      this.#folder = installGuide(REMOTE_CONTROL, `...${JSON.stringify(this.#options)},`, this.#changes);
    await this.#start();
  }

  async #start() {
    if (!this.#proxy.listening) await once(this.#proxy, "listening");
    const url = Object.assign(new URL(databaseUrl), { port: this.#proxy.address().port });
    const env = { DATABASE_URL: url.href, LISTEN: `127.0.0.1:${this.#port}` };
    const stdio = ["ignore", "ignore", "pipe", "ipc"];
    this.#child = fork("server.mjs", { cwd: this.#folder, env, execArgv: [], serialization: "advanced", stdio });
    this.#exited = once(this.#child, "exit");
    this.#child.stderr.on("data", (text) => (this.log += text));
    this.#child.on("message", ({ id, ...answer }) => this.#calls.get(id)(answer));
    await this.#answerTo(0);
    await this.call("ready");
  }

  #stop(signal) {
    this.#child?.kill(signal);
    return this.#exited;
  }

  async #answerTo(id) {
    const ended = this.#exited.then(() => ({ error: `the instance has ended: ${this.log.slice(-2_000)}` }));
    const { value, error } = await Promise.race([new Promise((resolve) => this.#calls.set(id, resolve)), ended]);
    if (error !== undefined) throw new Error(error);
    return value;
  }

  #forward(socket) {
    if (this.#isDown) return void socket.destroy();
    const database = connect(Number(new URL(databaseUrl).port), "127.0.0.1");
    this.#connections.add(socket);
    const end = () => {
      this.#connections.delete(socket);
      for (const side of [socket, database]) side.destroy();
    };
    for (const side of [socket, database]) side.on("error", end).on("close", end);
    socket.pipe(database);
    let earlier;
    database.on("data", (bytes) => {
      const late = new Promise((resolve) => setTimeout(resolve, this.delayMs));
      earlier = Promise.all([earlier, late]).then(() => socket.write(bytes));
    });
  }
}
