/** Two writers and a follower, each in a process of its own, which share an archive and a clock. */
import { fork } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { onTestFinished, vi } from "vitest";
import { temporaryFolder } from "../../peers.ts";
import { DAY_MS } from "../aging-archive.ts";

/** Restores run on the real clock, so the sites' clock must stay behind it. */
const START_AHEAD_MS = -60 * DAY_MS;
/** Short pauses, so that a healed link is used at once. */
const LIMITS = { redialMinMs: 20, redialMaxMs: 200, digestSettleMs: 20, roundBackoffMinMs: 20, roundBackoffMaxMs: 200 };

/** Each poll is a call to other processes, so this polls less often than `until`. It does not retry after an error. */
export async function waitUntil(what, condition) {
  try {
    await vi.waitUntil(condition, { interval: 50, timeout: 240_000 });
  } catch (cause) {
    throw new Error(`failed while waiting until ${what}`, { cause });
  }
}

class Site {
  readonly folder = temporaryFolder();
  readonly label;
  readonly role;
  /** Undefined while it is not running. */
  url;
  #child;
  #ended;
  #lastId = 0;
  readonly #waiting = new Map();

  constructor(label, role) {
    this.label = label;
    this.role = role;
    onTestFinished(() => this.kill());
  }

  async start(options, aheadMs) {
    const NODE_OPTIONS = `--import=${new URL("preload.ts", import.meta.url).href}`;
    this.#child = fork(new URL("site-child.ts", import.meta.url), {
      execArgv: ["--conditions=yarrow-src"],
      env: { ...process.env, NODE_OPTIONS, CLOCK_AHEAD_MS: String(aheadMs) },
      serialization: "advanced",
    });
    this.#child.on("message", ({ id, ...answer }) => this.#waiting.get(id)(answer));
    this.#ended = once(this.#child, "exit").then(() => void (this.url = undefined));
    this.url = await this.call("start", { ...options, data: this.folder, role: this.role });
    await waitUntil(`${this.label} is ready`, () => this.call("isReady"));
  }

  async call(method, ...args) {
    const id = ++this.#lastId;
    const answered = new Promise((resolve) => this.#waiting.set(id, resolve));
    this.#child.send({ id, method, args }, () => undefined);
    const ended = this.#ended.then(() => ({ error: { code: "ENDED", message: "its process has ended" } }));
    const { result, error } = await Promise.race([answered, ended]);
    this.#waiting.delete(id);
    if (error !== undefined) throw Object.assign(new Error(`${this.label}: ${error.message}`), { code: error.code });
    return result;
  }

  async kill() {
    this.#child?.kill("SIGKILL");
    await this.#ended;
  }
}

export class Sites {
  readonly writers = [new Site("A", "writer"), new Site("B", "writer")];
  readonly all = [...this.writers, new Site("C", "follower")];
  /** One for each replica of a site. It is undefined without spaces. */
  readonly spaces;
  readonly #options;
  #aheadMs = START_AHEAD_MS;

  constructor(url, spaces) {
    this.spaces = spaces ?? [undefined];
    this.#options = {
      // Sites keep dialling former ports, which a concurrent test may have taken.
      cluster: randomUUID(),
      listen: "127.0.0.1:0",
      discovery: false,
      durability: "normal",
      query: false,
      catchUp: false,
      limits: LIMITS,
      archive: { url, keepMs: DAY_MS, restoreIfEmpty: true },
      ...(spaces && { spaces: Object.fromEntries(spaces.map((space) => [space, {}])) }),
    };
  }

  get nowMs() {
    return Date.now() + this.#aheadMs;
  }

  async start(site) {
    const peers = this.all.flatMap(({ url }) => url ?? []);
    await site.start({ ...this.#options, peers }, this.#aheadMs);
  }

  async restart(site) {
    await site.kill();
    await this.start(site);
  }

  /** The site loses its disk when the others have its changes, and starts again from whatever the archive has. */
  async replace(site) {
    await this.link();
    await site.kill();
    rmSync(site.folder, { recursive: true });
    await this.start(site);
  }

  async advanceClock(ms) {
    this.#aheadMs += ms;
    await this.#callAll("setClockAhead", this.#aheadMs);
  }

  /** Ends all partitions, and resolves to the roots on which the sites then agree. */
  async link() {
    await this.#callAll("pauseLinks", false);
    let roots;
    await waitUntil("the sites are equal", async () => {
      roots = await Promise.all(this.spaces.map((space) => this.#callAll("root", space)));
      return roots.every((each) => new Set(each).size === 1);
    });
    return roots.map(([root]) => root);
  }

  /** Resolves to the roots once the archive has caught up with them. */
  async settle() {
    let roots;
    await waitUntil("the sites have settled", async () => {
      const before = await this.link();
      await this.#callAll("settle");
      roots = await this.link();
      return roots.join() === before.join();
    });
    return roots;
  }

  #callAll(method, ...args) {
    return Promise.all(this.all.map((site) => site.call(method, ...args)));
  }
}
