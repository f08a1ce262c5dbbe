/** A peer with every feature, a linked second peer, their application and a till. All but the application share a clock. */
import { randomBytes } from "node:crypto";
import { readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { Agent } from "node:http";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createApplicationKey, signToken } from "@yarrow/core/command";
import { type Send, sendTo } from "../backend/server.ts";
import { type Application, startApplication } from "../features/application.ts";
import { INSPECTABLE, retainedDataBytes } from "../../measuring/heap.ts";
import { untilAsleep } from "../../measuring/thread-states.ts";
import { PeerSet } from "../../servers/peer-set.ts";
import type { PeerProcess, Status } from "../../servers/processes.ts";
import { ADVANCE_SECONDS_MAX, ShiftedClock } from "../../servers/shifted-clock.ts";
import { Device, type Runtime } from "./device.ts";

export const DAY_SECONDS = 86_400;
export const ARCHIVE_KEEP_DAYS = 30;

const TOKEN_MS = 3 * 365 * DAY_SECONDS * 1_000;
const RULES = `export default { "orders/": ({ after }) => (after?.data?.total < 0 ? "The total is negative." : undefined) };`;
/** V8 would otherwise drop the bytecode of unused functions at moments of its own, and the heap would jump. */
const V8_FLAGS = [INSPECTABLE, "--no-flush-bytecode"];
/** The other threads end when they are idle. */
const LASTING_THREADS = /yarrow-(archive|projection)/u;
/** Longer than most delays of background work, and shorter than the silence that ends a link. */
const HOP_SECONDS = 4;
const HOPS_MAX = 500;
/** A kept connection could time out at the peer just when it is used again. */
const agent = new Agent({ keepAlive: false });

export class Shop implements AsyncDisposable {
  peer!: PeerProcess;
  device!: Device;
  readonly #set: PeerSet;
  readonly #application: Application;
  readonly #clock: ShiftedClock;
  readonly #runtime: Runtime;
  readonly #key = createApplicationKey();

  private constructor(set: PeerSet, application: Application, node: string) {
    this.#set = set;
    this.#application = application;
    this.#clock = new ShiftedClock(set.scratch.inside("clock"));
    this.#runtime = { node, v8Flags: V8_FLAGS, env: this.#clock.environment };
  }

  /** Its processes run on the Node.js at this path. */
  static async open(node: string): Promise<Shop> {
    const shop = new Shop(await PeerSet.make("second-year"), await startApplication(new Map(), () => {}), node);
    try {
      await shop.#addPeers();
      await shop.#startDevice();
      return shop;
    } catch (error) {
      await shop[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** What the peer has read and written, in files and sockets. */
  get peerBytes(): number {
    const counts = readFileSync(`/proc/${this.peer.pid}/io`, "utf8").matchAll(/^[rw]char: (\d+)$/gmu);
    return [...counts].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
  }

  async tokenOf(user: string): Promise<string> {
    const documents = { "*": "manage" } as const;
    return (await signToken({ privateKey: this.#key.privateKey, user, documents, forMs: TOKEN_MS }))!;
  }

  sendWith(token: string): Send {
    return sendTo(this.peer.options.port, `Bearer ${token}`, agent);
  }

  /** Restarts the peer and the till, so that their code is as cold as on any other day. */
  async restart(): Promise<void> {
    await this.device[Symbol.asyncDispose]();
    await this.peer.stop();
    await this.peer.restart();
    await this.#startDevice();
  }

  /** Moves the clock in small steps, whenever all threads wait, until no such background work is left. */
  async settle(part = ""): Promise<void> {
    const token = readFileSync(join(this.peer.options.data, "admin.token"), "utf8").trim();
    const send = sendTo(Number(new URL(this.peer.adminUrl!).port), `Bearer ${token}`, agent);
    for (let hops = 0; ; hops++) {
      await untilAsleep(this.#pids);
      const { background = [] } = JSON.parse(await send("GET", "/status")) as Status;
      if (!background.some((work) => work.startsWith(part))) return;
      if (hops === HOPS_MAX) throw new Error(`The peer does not finish this work: ${background.join("; ")}.`);
      await this.#clock.advance(HOP_SECONDS, this.#pids);
    }
  }

  /** Finishes the background work, lets the time pass, and waits for the maintenance that is then due. */
  async pass(seconds: number): Promise<void> {
    // The first step expires history, which writes to documents. The second ends what that has started.
    const steps = Math.max(2, Math.ceil(seconds / ADVANCE_SECONDS_MAX));
    for (let step = 0; step < steps; step++) {
      await this.settle();
      await this.#clock.advance(Math.ceil(seconds / steps), this.#pids);
    }
    await this.settle();
  }

  async retainedBytes(): Promise<{ readonly peer: number; readonly device: number }> {
    const [peer, device] = await Promise.all([
      retainedDataBytes(this.peer, LASTING_THREADS),
      retainedDataBytes(this.device),
    ]);
    return { peer, device };
  }

  /** The size of each store. Call it after `restart`, which empties the write-ahead logs. */
  diskMB(): Record<string, number> {
    const { scratch } = this.#set;
    return {
      database: sizeMB(scratch.inside("peer/yarrow.db")),
      "query index": sizeMB(scratch.inside("peer/query.db")),
      archive: sizeMB(scratch.inside("archive")),
      device: sizeMB(scratch.inside("device.db")),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.device?.[Symbol.asyncDispose]();
    this.#application[Symbol.dispose]();
    await this.#set[Symbol.asyncDispose]();
  }

  async #addPeers(): Promise<void> {
    const { scratch } = this.#set;
    const { url } = this.#application;
    writeFileSync(scratch.inside("rules.mjs"), RULES);
    const tokens = ["--auth", this.#key.publicKey, "--insecure-links"];
    const features = [
      ["--authors", "--query", "--index", "status", "--validate", scratch.inside("rules.mjs")],
      ["--load-url", url, "--store-url", url, "--store-content", "default=markdown", "--webhook", url],
      ["--archive", pathToFileURL(scratch.inside("archive")).href, "--archive-keep", `${ARCHIVE_KEEP_DAYS}d`],
      ["--backup-dir", scratch.inside("backups"), "--backup-every", "90d", "--backup-keep", "2"],
    ];
    const env = { ...this.#runtime.env, YARROW_WEBHOOK_SECRET: `whsec_${randomBytes(32).toString("base64")}` };
    this.peer = await this.#set.add("peer", { ...this.#runtime, env, words: [...tokens, ...features.flat()] });
    await this.#set.add("neighbour", { env: this.#runtime.env, peers: [this.peer.url], words: tokens });
  }

  async #startDevice(): Promise<void> {
    const settings = {
      url: this.peer.url,
      token: await this.tokenOf("till"),
      file: this.#set.scratch.inside("device.db"),
    };
    this.device = await Device.start(settings, this.#runtime);
  }

  get #pids(): number[] {
    return [...this.#set.peers, this.device].map(({ pid }) => pid);
  }
}

function sizeMB(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return (stats?.size ?? 0) / 1e6;
  return readdirSync(path).reduce((sum, name) => sum + sizeMB(join(path, name)), 0);
}
