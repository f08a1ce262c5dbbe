/**
 * One writer with two followers. Offline tablets clash with the office, while the writer is demoted, stopped or lost after
 * any commit. Followers stop too, even during their promotion. Each value that the new writer had stored at its promotion
 * must be visible, seen by a user, or a conflict.
 */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import * as Y from "yjs";
import { settled } from "../../src/settling/settled.ts";
import { AWAIT_DEMOTION_SEARCH, schedulerOf } from "../delays.ts";
import { Random } from "./random.ts";
import { Sites, WAIT_MS, waitUntil } from "./sites.ts";

const FIELDS = ["status", "owner"];

export class StandbyRun {
  /** The values that a check has found as conflicts. */
  readonly listed = new Set<string>();
  readonly #random: Random;
  readonly #sites = new Sites({ options: { ...AWAIT_DEMOTION_SEARCH, authors: false }, onStart: () => {} });
  readonly #steps = [];
  readonly #names = [];
  /** The acknowledged values that no user has removed. Each has a Yjs client of its own. */
  #values: { name: string; value: string; client: number }[] = [];
  /** The values whose conflicts all sites know to be closed. */
  readonly #closed = new Set<string>();
  #writer;
  #written = 0;

  constructor(seed) {
    this.#random = new Random(seed);
  }

  async run(rounds) {
    try {
      await this.#sites.start();
      await this.#leaveOneWriter(this.#sites.all[0]);
      for (let round = 0; round < rounds; round++) await this.#round();
    } catch (error) {
      throw new Error(`${error.message}\nafter:\n${this.#steps.join("\n")}`, { cause: error });
    } finally {
      await this.#sites.close();
    }
  }

  get #followers() {
    return this.#sites.all.filter((site) => site !== this.#writer);
  }

  async #round() {
    const random = this.#random;
    if (random.chance(0.7)) schedulerOf(this.#writer.peer).hold("conflicts");
    const lagging = random.chance(0.4) ? random.pick(this.#followers) : undefined;
    if (lagging !== undefined) await this.#sites.cut(lagging);
    const failing = random.pick(this.#followers.filter((site) => site !== lagging));
    this.#mayStop(failing);
    for (let clashes = random.between(1, 3); clashes > 0; clashes--) await this.#clash();
    if (this.#hasStopped(failing)) await this.#restart(failing);
    if (lagging !== undefined) await this.#sites.connect(lagging);
    if (random.chance(0.3)) await this.#restart(random.pick(this.#followers));
    if (random.chance(0.7)) await waitUntil("the followers are equal", () => this.#sites.areEqual());
    await this.#untilStopped(() => this.#clash());
    if (random.chance(0.5)) await this.#switchOver();
    else await this.#failOver();
    if (random.chance(0.4)) {
      await this.#untilStopped(() => this.#writer.peer.conflicts());
      await this.#restart(this.#writer);
    }
    await this.#check();
    await this.#leaveOneWriter(this.#writer);
    if (random.chance(0.6)) await this.#closeConflict();
  }

  /** The writer may stop after any commit of `work`. */
  async #untilStopped(work) {
    const site = this.#writer;
    this.#mayStop(site);
    await work().catch((error) => assert(site.isStopped, error));
    this.#hasStopped(site);
  }

  #mayStop(site) {
    if (!this.#random.chance(0.5)) return;
    site.commitsLeft = this.#random.between(0, 3);
    site.announces = this.#random.chance(0.5);
  }

  /** Also cancels a stop that has not happened. */
  #hasStopped(site) {
    site.commitsLeft = Number.POSITIVE_INFINITY;
    if (site.isStopped) this.#steps.push(`${site.label} stops`);
    return site.isStopped;
  }

  async #restart(site, options?) {
    this.#steps.push(`${site.label} restarts`);
    await this.#sites.restart(site, options);
  }

  async #clash() {
    const random = this.#random;
    const isNew = this.#names.length === 0 || random.chance(0.4);
    const name = isNew ? `pumps/${this.#written}` : random.pick(this.#names);
    const field = random.pick(FIELDS);
    if (isNew) this.#names.push(name);
    if (isNew) await this.#set(name, field, undefined);
    const state = (await this.#writer.peer.show(name))?.update;
    for (let users = random.between(2, 3); users > 0; users--) await this.#set(name, field, state);
  }

  /** A user sets a field in their copy of `state`, and sends only that edit. */
  async #set(name, field, state) {
    const doc = new Y.Doc();
    if (state !== undefined) Y.applyUpdate(doc, state);
    const data = doc.getMap("data");
    this.#forget(data.get(field));
    const value = `value ${this.#written++}`;
    let update;
    doc.once("update", (made) => (update = made));
    data.set(field, value);
    this.#steps.push(`${this.#writer.label}: ${name} ${field} = ${value}`);
    await this.#writer.peer.importUpdate(name, update, { principal: "ann" });
    this.#values.push({ name, value, client: doc.clientID });
  }

  #forget(removed) {
    this.#values = this.#values.filter(({ value }) => value !== removed);
  }

  /** After a confirmed demotion, every acknowledged value counts. */
  async #switchOver() {
    const old = this.#writer;
    if (!old.isStopped) await this.#untilStopped(() => old.peer.setRole("follower"));
    if (old.isStopped) return this.#failOver();
    await waitUntil("the demotion has ended", () => old.isStopped || old.peer.status().demotion.state !== "sending");
    const { peers } = old.peer.status().demotion;
    const isConfirmed = ({ peer }) =>
      peers.some(({ peerId, state }) => peerId === peer.peerId && state === "confirmed");
    const next = this.#random.pick(this.#followers.filter(isConfirmed));
    if (next === undefined) return this.#failOver();
    this.#steps.push(`${old.label} is demoted, and ${next.label} promoted`);
    await this.#lose(old);
    await this.#promote(next);
  }

  /** The promoted peer may be lost too, before it has searched. */
  async #failOver() {
    const candidates = this.#random.shuffled(this.#followers).slice(0, this.#random.chance(0.3) ? 2 : 1);
    for (const next of candidates) {
      this.#steps.push(`${this.#writer.label} is lost, and ${next.label} promoted`);
      await this.#lose(this.#writer);
      await this.#promote(next);
      const stored = await Promise.all(this.#values.map((value) => isStored(next.peer, value)));
      this.#values = this.#values.filter((_value, at) => stored[at]);
    }
  }

  async #promote(site) {
    if (this.#random.chance(0.3)) await this.#restart(site);
    if (this.#random.chance(0.5)) schedulerOf(site.peer).hold("conflicts");
    this.#writer = site;
    await this.#untilStopped(() => site.peer.setRole("writer"));
    if (!site.isStopped) return;
    await this.#restart(site);
    await site.peer.setRole("writer");
  }

  /** The site comes back as a follower with an empty disk. */
  async #lose(site) {
    await site.host.close();
    rmSync(site.folder, { recursive: true });
    await this.#sites.restart(site, { role: "follower" });
    await site.peer.setRole("follower");
  }

  async #check() {
    const { peer } = this.#writer;
    const hidden = (await peer.conflicts()).map(({ value }) => value);
    assert.equal(new Set(hidden).size, hidden.length, "a conflict is listed twice");
    for (const value of hidden) assert(!this.#closed.has(value), `the closed conflict of ${value} is back`);
    for (const { name, value } of this.#values) {
      const isVisible = Object.values((await peer.record(name)).value).includes(value);
      if (!isVisible && !hidden.includes(value))
        this.#steps.push(JSON.stringify((await peer.history(name, { togetherMs: 0 })).entries));
      assert(isVisible || hidden.includes(value), `${value} of ${name} is neither visible nor a conflict`);
      if (!isVisible) this.listed.add(value);
    }
  }

  /** As an operator does after a failover, this recovers what only a follower has. The restart ends a hold. */
  async #leaveOneWriter(writer) {
    this.#writer = writer;
    await this.#sites.restart(writer);
    await this.#sites.heal();
    for (const { peer } of this.#followers) await peer.setRole("follower");
    await this.#settle();
  }

  async #settle() {
    const peers = this.#sites.all.map(({ peer }) => peer);
    await waitUntil("the demotions have ended", () =>
      peers.every((peer) => peer.status().demotion?.state !== "sending"),
    );
    await settled(peers, { timeoutMs: WAIT_MS });
  }

  async #closeConflict() {
    const { peer } = this.#writer;
    const conflict = this.#random.pick((await peer.conflicts()).sort((a, b) => a.value.localeCompare(b.value)));
    if (conflict === undefined) return;
    const { name, id, value, current } = conflict;
    const restores = this.#random.chance(0.5);
    this.#steps.push(`${value} is ${restores ? "restored" : "dismissed"}`);
    await (restores ? peer.restoreConflict(name, id) : peer.dismissConflict(name, id));
    this.#forget(value);
    if (restores) this.#forget(current);
    this.#closed.add(value);
    await this.#settle();
  }
}

async function isStored(peer, { name, client }) {
  const update = (await peer.show(name))?.update;
  return update !== undefined && Y.parseUpdateMeta(update).to.has(client);
}
