/** Three embedded peers on loopback, and the faults that can happen to them. */
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { StoreFailedError } from "@yarrow/replica";
import * as Y from "yjs";
import { limitCacheEntries } from "../../src/base/caches/cache-accounts.ts";
import { createPeer } from "../../src/peer/create-peer.ts";
import { RunningPeer } from "../../src/peer/peer.ts";
import { SqliteStore } from "../../src/store/sqlite-store.ts";
import { HANG_MS, HangingLinks } from "./hanging-links.ts";
import { rulesOf } from "./rules.ts";
import { SkippedSearches } from "./skipped-searches.ts";

const SPACE = "shop";
/** With tiny caches, the entries of each kind that the three sites have together. */
const TINY_ENTRIES_MAX = 2;
export const WAIT_MS = 120_000;
/** Short pauses, so that a healed link is used at once. */
const LIMITS = {
  redialMinMs: 20,
  redialMaxMs: 200,
  digestSettleMs: 20,
  roundBackoffMinMs: 20,
  roundBackoffMaxMs: 200,
  graftWaitMs: 30,
  haveIntervalMs: 20,
  busyMs: 20,
};

export async function waitUntil(what, condition, limitMs = WAIT_MS) {
  for (const end = Date.now() + limitMs; !(await condition()); await sleep(10)) {
    if (Date.now() > end) throw new Error(`timed out waiting until ${what}`);
  }
}

class Site {
  readonly folder = mkdtempSync(join(tmpdir(), "yarrow-faults-"));
  readonly label;
  /** What `createPeer` returned, and the peer that holds the documents. They differ with spaces. */
  host;
  peer;
  isCut = false;
  isStopped = false;
  /** The number of commits until this peer stops. */
  commitsLeft = Number.POSITIVE_INFINITY;
  /** Whether the stop comes after the last commit was announced to clients and peers, or before. */
  announces = true;
  /** Whether its disk has lost writes, which may have been those that overwrote erased content. */
  mayHaveErasedBytes = false;

  constructor(label) {
    this.label = label;
  }
}

export class Sites {
  readonly all = ["A", "B", "C"].map((label) => new Site(label));
  /** The prefix of every document name. */
  readonly prefix;
  /** The folder of the archive that all sites reach, even during an outage. */
  readonly archive;
  readonly skippedSearches = new SkippedSearches();
  /** How long the peers may take to become equal and idle. It only catches a hang. */
  settleMs = WAIT_MS;
  /** Sites keep dialling former ports, which a concurrent test may have taken. They must not join its cluster. */
  readonly #cluster = randomUUID();
  readonly #options;
  readonly #onStart;
  readonly #running = new Set<RunningPeer["services"]>();
  readonly #hanging = new HangingLinks();
  readonly #restore;

  constructor({ hasSpaces, hasArchive, options, onStart }) {
    this.archive = hasArchive ? mkdtempSync(join(tmpdir(), "yarrow-faults-archive-")) : undefined;
    this.#onStart = onStart;
    this.prefix = hasSpaces ? `${SPACE}/` : "";
    this.#options = { ...(hasSpaces ? { spaces: { [SPACE]: {} } } : {}), ...options };
    this.#restore = this.#intercept();
  }

  /** Until they close, the sites keep evicting each other's entries. */
  shrinkCaches() {
    limitCacheEntries(TINY_ENTRIES_MAX);
  }

  async start() {
    for (const site of this.all) await this.#start(site);
    await this.settle();
  }

  async cut(site) {
    site.isCut = true;
    await site.peer.pauseLinks(true);
    await waitUntil(`${site.label} is cut off`, () => openLinks(site.peer.status()) === 0);
  }

  async connect(site) {
    site.isCut = false;
    await site.peer.pauseLinks(false);
  }

  /** The site's links hang while `work` runs, and a noticeable time longer. `way` is `out`, `in` or `both`. */
  async hang(site, way, work) {
    const { peerId } = site.peer.status();
    const { links } = this.#servicesOf(site);
    this.#hanging.hang({ sockets: links, peerId }, way);
    try {
      await work();
      await sleep(HANG_MS);
    } finally {
      this.#hanging.release();
    }
  }

  /** Starts the peers again that have stopped, and cancels the stops that have not happened. Returns their number. */
  async recover() {
    const stopped = this.all.filter((site) => site.isStopped);
    for (const site of this.all) site.commitsLeft = Number.POSITIVE_INFINITY;
    for (const site of stopped) await site.host.close();
    for (const site of stopped) await this.restart(site);
    return stopped.length;
  }

  async restart(site, options?) {
    await site.host.close();
    await this.#start(site, options);
  }

  /** The site loses its disk once the archive has all changes, and starts again from the archive. */
  async replace(site) {
    await this.settle();
    // The status of a running peer can be a second old.
    await this.restart(site);
    const isArchived = ({ peer }) => peer.status().archive.isComplete && peer.status().archive.waitingRows === 0;
    await waitUntil("the archive has all changes", () => this.all.every(isArchived));
    await site.host.close();
    rmSync(site.folder, { recursive: true });
    await this.#start(site);
  }

  /** The site starts again with an empty disk. Another connected site must have its edits. */
  async loseDisk(site) {
    await waitUntil("the connected peers are equal", () => this.areEqual());
    await site.host.close();
    rmSync(site.folder, { recursive: true });
    await this.#start(site);
    await waitUntil(`${site.label} has had its initial sync`, () => !site.peer.status().unsynced);
  }

  /** An ephemeral site is told to stop at the moment when its line returns, and its disk is destroyed. */
  async depart(site) {
    await this.connect(site);
    await this.redeploy(site);
  }

  /**
   * The site starts again as an empty ephemeral peer. Resolves to whether it got a database transfer, which an erasure
   * or an archive can prevent.
   */
  async redeploy(site) {
    await site.host.close();
    rmSync(site.folder, { recursive: true });
    let isCopy = false;
    const log = ({ message }) => void (isCopy ||= message.startsWith("starting from a copy"));
    await this.#start(site, { ephemeral: { timeoutMs: WAIT_MS }, durability: { copies: 0 }, log });
    await site.host.ready();
    return isCopy;
  }

  /** The site runs with a history window of a millisecond until its documents have no history left. */
  async expireHistory(site) {
    await site.host.close();
    await this.#start(site, { historyMs: 1, limits: { ...LIMITS, sweepIntervalMs: 20 } });
    await waitUntil(`the history of ${site.label} has expired`, async () => {
      await site.peer.compact();
      for (const { name, incarnation } of site.peer.documents())
        if ((await site.peer.history(name)).entries[0]?.incarnation === incarnation) return false;
      return true;
    });
    await this.restart(site);
  }

  /** Whether the sites that are not cut off are linked and equal, and all are ready. */
  areEqual() {
    // This is polled, and a status reads the store, so each site is asked once.
    const all = this.all.map(({ peer, isCut }) => ({ ...peer.status(), isCut }));
    const linked = all.filter(({ isCut }) => !isCut);
    // A follower never passes on to a writer what it has received from a site that is now cut off.
    const mustBeEqual = linked.filter(({ role }) => linked.length === all.length || role === "writer");
    return (
      new Set(mustBeEqual.map(({ root }) => root)).size <= 1 &&
      linked.every((status) => openLinks(status) >= linked.length - 1) &&
      all.every(({ state }) => state === "ready")
    );
  }

  /** Waits until the connected peers are equal and have nothing to do. A stop ends the wait. */
  async settle({ isFinal = false } = {}) {
    const state = () => this.all.map(({ peer }) => peer.status().root).join();
    const isQuiet = () =>
      this.areEqual() && [...this.#running].every(({ kernel: { queue } }) => (isFinal ? queue.isIdle : !queue.isBusy));
    const isSettled = async () => {
      if (this.all.some((site) => site.isStopped)) return true;
      if (!isQuiet()) return false;
      const before = state();
      await Promise.all([...this.#running].map(({ features }) => features.authors.flush()));
      return isQuiet() && state() === before;
    };
    await waitUntil("the peers are equal and idle", isSettled, this.settleMs);
  }

  storeOf(site) {
    return this.#servicesOf(site).kernel.store;
  }

  #servicesOf({ peer }) {
    const { peerId } = peer.status();
    return [...this.#running].find(({ kernel }) => kernel.store.readPeerId() === peerId);
  }

  isScrubbing() {
    return [...this.#running].some(({ features }) => features.erasures.isScrubbing);
  }

  async heal() {
    for (const site of this.all) {
      await site.peer.setRole("writer");
      await this.connect(site);
    }
    await this.settle({ isFinal: true });
  }

  async close() {
    try {
      await Promise.all(this.all.map((site) => site.host?.close()));
    } finally {
      this.#restore();
      limitCacheEntries(undefined);
      for (const { folder } of this.all) rmSync(folder, { recursive: true, force: true });
      if (this.archive !== undefined) rmSync(this.archive, { recursive: true, force: true });
    }
  }

  async #start(site, options?) {
    // A peer that is cut off dials nobody, and no other peer knows its new port.
    const others = this.all.filter((other) => other !== site && other.host !== undefined && !other.isStopped);
    site.isStopped = false;
    site.commitsLeft = Number.POSITIVE_INFINITY;
    site.host = await createPeer({
      log: () => {},
      data: site.folder,
      cluster: this.#cluster,
      listen: "127.0.0.1:0",
      peers: others.map(({ host }) => host.url),
      discovery: false,
      authors: true,
      query: false,
      catchUp: false,
      databaseTransfer: true,
      limits: LIMITS,
      yjs: Y,
      validate: rulesOf(site, this.prefix),
      ...(this.archive && { archive: { url: pathToFileURL(this.archive).href, restoreIfEmpty: true } }),
      ...this.#options,
      ...options,
    });
    // A host does not wait for a space whose start is slow, as after a repair on a busy machine.
    await waitUntil(
      "the space has started",
      () => !site.host.status().spaces?.some(({ state }) => state === "starting"),
    );
    site.peer = this.prefix === "" ? site.host : site.host.space(SPACE);
    if (site.isCut) await this.cut(site);
    await this.#onStart(site.peer, this.prefix);
  }

  /** A stop is a disk that fails from one commit on: the peer drops its connections at once, and writes nothing more. */
  #intercept() {
    const transaction = Reflect.get(SqliteStore.prototype, "transaction");
    const start = Reflect.get(RunningPeer.prototype, "start");
    const [sites, running] = [this.all, this.#running];
    const { skippedSearches } = this;
    const endSearches = skippedSearches.intercept();
    const endHanging = this.#hanging.intercept();
    let depth = 0;
    SqliteStore.prototype.transaction = function (body) {
      const site = depth > 0 ? undefined : sites.find(({ folder }) => this.folder.startsWith(folder));
      const stop = () => {
        site.isStopped = true;
        throw new StoreFailedError("stopped by the fault test");
      };
      if (site?.isStopped || site?.commitsLeft <= 0) stop();
      if (site !== undefined) skippedSearches.watch(site, this);
      depth++;
      let result;
      try {
        result = transaction.call(this, body);
      } finally {
        depth--;
      }
      if (site !== undefined && --site.commitsLeft === 0 && !site.announces) stop();
      return result;
    };
    RunningPeer.prototype.start = function () {
      running.add(this.services);
      this.services.kernel.closing.addEventListener("abort", () => running.delete(this.services));
      return start.call(this);
    };
    return () => {
      endSearches();
      endHanging();
      Object.assign(SqliteStore.prototype, { transaction });
      Object.assign(RunningPeer.prototype, { start });
    };
  }
}

function openLinks({ links }) {
  return links.filter(({ state }) => state === "open").length;
}
