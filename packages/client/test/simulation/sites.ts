/** Two real peers with real stores. Their link is in memory, and their long jobs run in this thread. */
import { cpSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as Y from "yjs";
import { createPeer } from "@yarrow/core/src/peer/create-peer.ts";
import { incarnationOf } from "@yarrow/core/src/documents/reader.ts";
import { WorkerPool } from "@yarrow/core/src/engine/worker-pool.ts";
import { RunningPeer } from "@yarrow/core/src/peer/peer.ts";
import { FileWatch } from "@yarrow/core/src/repair/file-watch.ts";
import { lookUp } from "@yarrow/core/src/settling/replicas.ts";
import { settled } from "@yarrow/core/src/settling/settled.ts";
import { closeConnectionTo, keepConnectionTo } from "@yarrow/core/src/store/connections/kept-connection.ts";
import { oneOf } from "./chance.ts";
import { Lane, pass } from "./time.ts";

/** No request leaves the process, so nothing listens there. */
export const URLS = ["ws://127.0.0.1:1", "ws://127.0.0.1:2"];
export const HOURS_MAX = 24;
const LINK_DELAYS_MS = [1, 1, 5, 20, 200];

/** Replaces the sockets of the peer that starts next. */
let transport;
const startPeer = Reflect.get(RunningPeer.prototype, "start");
RunningPeer.prototype.start = function () {
  Object.assign(this.services.links, transport);
  // The watches follow the machine's memory, disk and load, which no seed decides. Only their cleanup stays.
  this.services.watch = () => [() => this.parts.replica.unloadRules()];
  return startPeer.call(this);
};

// The check of a restored file runs in a real thread, for which virtual time would not wait.
FileWatch.prototype.start = () => {};

const keptFolders = new Set<string>();

WorkerPool.prototype.run = async function (job) {
  await pass(1);
  if (job.kind === "task") {
    keptFolders.add(job.folder);
    keepConnectionTo(job.folder);
  }
  return this.runInline(structuredClone(job));
};

/** The office writes without a user. */
function rule({ user, before, after }) {
  if (after?.data?.hours > HOURS_MAX) return "Too many hours";
  const changesDiscount = after && after.data?.discount !== before?.data?.discount;
  return user && changesDiscount ? "Only the office can change the discount" : undefined;
}

export class Sites {
  /** A peer is missing while it restarts. */
  readonly peers = [];
  /** By user, the prefix that they can only read. */
  readonly #readOnly = new Map();
  hasRule = true;
  /** The document to which a peer has applied the last write of the office. */
  beforeOfficeWrite;
  readonly #folder = mkdtempSync(join(tmpdir(), "yarrow-simulation-"));
  readonly #log;
  readonly #ruled;
  /** Each end of the link has an id, whose parity is its site. */
  #link;
  #nextLinkId = 2;
  #isSplit = false;
  #linkPause: Promise<void> | undefined;

  /** `ruled` gets each document that the rule sees, and whether it is refused. */
  constructor(ruled, log) {
    this.#ruled = ruled;
    this.#log = log;
  }

  async start(site): Promise<void> {
    transport = {
      dial: (url) => setTimeout(() => this.#connect(site, url)),
      send: (id, frames) => this.#carry(id, frames),
      close: (id) => this.#link?.ids.includes(id) && this.#disconnect(),
    };
    let peer = undefined;
    peer = await createPeer({
      data: this.#dataOf(site),
      cluster: "simulation",
      peers: URLS.slice(0, site),
      discovery: false,
      catchUp: false,
      compression: false,
      query: false,
      durability: "normal",
      yjs: Y,
      authorize: ({ token: user, name, prefix }) => {
        // Each write under a prefix is authorized by its name.
        const isMany = prefix !== undefined || name === undefined;
        return { user, access: isMany || this.mayWrite(user, name) ? "manage" : "read" };
      },
      validate: { "jobs/": (write) => this.#judge(write) },
      // A peer that is closing logs the requests that it cuts off as errors.
      log: (line) => peer === this.peers[site] && this.#log(line),
    });
    this.peers[site] = peer;
  }

  async stop(site): Promise<void> {
    const peer = this.peers[site];
    this.#disconnect();
    this.peers[site] = undefined;
    await peer?.close();
    for (const folder of keptFolders) closeConnectionTo(folder);
    keptFolders.clear();
  }

  /** The next start finds the disk as it is at this moment. */
  async kill(site): Promise<void> {
    const data = this.#dataOf(site);
    replaceFolder(`${data}-killed`, data);
    await this.stop(site);
    replaceFolder(data, `${data}-killed`);
  }

  async close(): Promise<void> {
    for (const site of this.peers.keys()) await this.stop(site);
    rmSync(this.#folder, { recursive: true });
  }

  mayWrite(user, name): boolean {
    return !this.#readOnly.get(user) || !name?.startsWith(this.#readOnly.get(user));
  }

  async setRights(user, readOnlyPrefix?: string): Promise<void> {
    this.#readOnly.set(user, readOnlyPrefix);
    for (const peer of this.peers) await peer.recheck(user);
  }

  split(): void {
    this.#isSplit = true;
    this.#disconnect();
  }

  join(): void {
    this.#isSplit = false;
    this.#submit(1, { type: "hurry-links" });
  }

  /** No frame arrives during `work`. */
  async withLinkPaused(work): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#linkPause = promise;
    // The peers commit the frames that have just arrived.
    await pass(1);
    await work().finally(resolve);
  }

  settle(): Promise<void> {
    return settled(this.peers);
  }

  /** A snapshot of the disk. */
  backUp(site): void {
    replaceFolder(`${this.#dataOf(site)}-backup`, this.#dataOf(site));
  }

  /** The peer must be stopped. */
  restore(site): void {
    replaceFolder(this.#dataOf(site), `${this.#dataOf(site)}-backup`);
  }

  incarnation(site, name): number {
    return incarnationOf(this.#running(site).store, name);
  }

  latestIncarnation(name): number {
    return Math.max(this.incarnation(0, name), this.incarnation(1, name));
  }

  records(site) {
    return Array.fromAsync(this.peers[site].records());
  }

  /** The records that a peer would send to a new device. `records` needs the query thread for a condition. */
  async select({ prefix, where = {} }) {
    const headers = { authorization: "Bearer office", "content-type": "application/json" };
    const init = { method: "POST", headers, body: JSON.stringify({ where }) };
    const response = await this.peers[0].fetch(new Request(`http://127.0.0.1/changes?prefix=${prefix}`, init));
    const answer = await response.text();
    return (await this.records(0)).filter(({ name }) => answer.includes(JSON.stringify(name)));
  }

  /** The records and the conflicts, each with `name` and `value`. */
  async contents(site) {
    const records = await this.records(site);
    const conflicts = await this.peers[site].conflicts();
    return [...records, ...conflicts];
  }

  #judge(write) {
    if (!write.user) this.beforeOfficeWrite = write.before;
    const refusal = this.hasRule ? rule(write) : undefined;
    this.#ruled(write.after, !!refusal);
    return refusal;
  }

  #dataOf(site): string {
    return join(this.#folder, `${site}`);
  }

  #running(site) {
    return lookUp(this.peers[site]).replicas()[0].running;
  }

  #submit(site, event): void {
    if (this.peers[site]) this.#running(site).loop.submit(event);
  }

  /** Only site 0 accepts a link. Further dials look for other peers behind its address. */
  #connect(site, url): void {
    if (site === 0 || this.#link || this.#isSplit || !this.peers[0] || !this.peers[1])
      return this.#submit(site, { type: "dial-failed", url, code: "ECONNREFUSED", reason: "the sites are split" });
    const ids = [this.#nextLinkId++, this.#nextLinkId++];
    this.#link = { ids, lanes: [new Lane(), new Lane()] };
    this.#submit(0, { type: "link-opened", link: ids[0], local: true });
    this.#submit(1, { type: "link-opened", link: ids[1], local: true, dialled: url });
  }

  #carry(id, frames): void {
    const link = this.#link;
    if (!link?.ids.includes(id)) return;
    const to = 1 - (id % 2);
    const copies = frames.map((frame) => Buffer.from(frame));
    link.lanes[to].after(oneOf(LINK_DELAYS_MS), async () => {
      await this.#linkPause;
      if (this.#link !== link) return;
      for (const bytes of copies) this.#submit(to, { type: "link-frame", link: link.ids[to], bytes });
    });
  }

  #disconnect(): void {
    for (const link of this.#link?.ids ?? []) this.#submit(link % 2, { type: "link-closed", link, reason: "cut" });
    this.#link = undefined;
  }
}

function replaceFolder(target, source): void {
  rmSync(target, { recursive: true, force: true });
  cpSync(source, target, { recursive: true, filter: (path) => !statSync(path).isSocket() });
}
