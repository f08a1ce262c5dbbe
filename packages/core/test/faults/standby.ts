/**
 * One writer with two followers. Offline tablets clash with the office, while the writer is demoted, stopped or lost after
 * any commit. Followers stop too, even during their promotion. Each value that the new writer had stored at its promotion
 * must be visible, seen by a user, or a conflict. A field has only a value that was written to it and not replaced. A
 * confirmed switchover must add no conflict.
 *
 * In some rounds the followers form a chain, or a second writer works beside the first.
 */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import * as Y from "yjs";
import { lookUp } from "../../src/settling/replicas.ts";
import { settled } from "../../src/settling/settled.ts";
import { AWAIT_DEMOTION_SEARCH, schedulerOf } from "../delays.ts";
import { ReportWatch } from "../search-reports.ts";
import { Random } from "./random.ts";
import { Sites, WAIT_MS, waitUntil } from "./sites.ts";

const FIELDS = ["status", "owner"];
const LAYOUTS = ["mesh", "mesh", "chain", "chain", "twoWriters", "twoWriters"];

export class StandbyRun {
  /** The values that a check has found as conflicts. */
  readonly listed = new Set<string>();
  /** The promotions whose search a mark has shortened. */
  marked = 0;
  readonly #random: Random;
  readonly #reports = new ReportWatch();
  /** The sites that a follower dials in this round. By default it dials all others. */
  readonly #upstream = new Map();
  readonly #sites = new Sites({ options: { ...AWAIT_DEMOTION_SEARCH, authors: false }, onStart: () => {} });
  readonly #steps = [];
  readonly #names = [];
  /** The acknowledged values that no user has removed. Each has a Yjs client of its own. */
  #values: { name: string; value: string; client: number }[] = [];
  /** Every value that was sent, acknowledged or not, with its record and field. */
  readonly #places = new Map<string, string>();
  /** By value, the edits of the users who saw and replaced it. */
  readonly #replacements = new Map<string, { name: string; client: number }[]>();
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
      for (let round = 0; round < rounds; round++) await this.#round(this.#random.pick(LAYOUTS));
    } catch (error) {
      throw new Error(`${error.message}\nafter:\n${this.#steps.join("\n")}`, { cause: error });
    } finally {
      await this.#sites.close();
      this.#reports.close();
    }
  }

  get #followers() {
    return this.#sites.all.filter((site) => site !== this.#writer);
  }

  async #round(layout) {
    const random = this.#random;
    this.#steps.push(`the layout is ${layout}`);
    if (layout === "chain") await this.#formChain();
    await (layout === "twoWriters" ? this.#loseTwoWriters() : this.#replaceWriter());
    if (random.chance(0.4)) {
      await this.#untilStopped(() => this.#writer.peer.conflicts());
      await this.#restart(this.#writer);
    }
    await this.#check();
    for (const site of this.#upstream.keys()) await this.#sites.restart(site);
    this.#upstream.clear();
    await this.#leaveOneWriter(this.#writer);
    if (random.chance(0.6)) await this.#closeConflict();
  }

  async #formChain() {
    const [middle, last] = this.#random.shuffled(this.#followers);
    this.#steps.push(`${last.label} follows ${middle.label}`);
    this.#upstream.set(middle, [this.#writer]).set(last, [middle]);
    await this.#restart(middle);
  }

  #mayGetStuck(site) {
    if (!this.#random.chance(0.7)) return;
    this.#steps.push(`the search of ${site.label} is stuck`);
    schedulerOf(site.peer).hold("conflicts");
  }

  async #replaceWriter() {
    const random = this.#random;
    await this.#agreeAndMoveOn();
    if (random.chance(0.5)) await this.#awaitReports();
    this.#mayGetStuck(this.#writer);
    const lagging = random.chance(0.4) ? random.pick(this.#followers) : undefined;
    if (lagging !== undefined) await this.#sites.cut(lagging);
    const failing = random.pick(this.#followers.filter((site) => site !== lagging));
    this.#mayStop(failing);
    for (let clashes = random.between(1, 3); clashes > 0; clashes--) await this.#clash();
    if (this.#hasStopped(failing)) await this.#restart(failing);
    if (lagging !== undefined) await this.#sites.connect(lagging);
    if (random.chance(0.3)) await this.#restart(random.pick(this.#followers));
    if (random.chance(0.7)) await this.#awaitReports();
    if (random.chance(0.5)) await this.#agreeAndMoveOn();
    await this.#untilStopped(() => this.#clash());
    if (random.chance(0.5)) await this.#switchOver();
    else await this.#failOver();
  }

  /** The writers may be cut off from each other, so that their edits meet only at the follower. Both are then lost. */
  async #loseTwoWriters() {
    const random = this.#random;
    const [second, standby] = random.shuffled(this.#followers);
    const writers = [this.#writer, second];
    this.#steps.push(`${second.label} writes too`);
    await second.peer.setRole("writer");
    this.#upstream.set(standby, random.chance(0.6) ? writers : [random.pick(writers)]);
    await this.#restart(standby);
    await this.#clash();
    await this.#settle();
    await this.#awaitReports();
    for (const site of writers) this.#mayGetStuck(site);
    const pause = (isPaused) => {
      this.#steps.push(`the writers are ${isPaused ? "cut off" : "linked"}`);
      return second.peer.pauseLinks(isPaused, writers[0].peer.peerId);
    };
    const isCut = random.chance(0.7);
    if (isCut) await pause(true);
    for (let clashes = random.between(2, 4); clashes > 0; clashes--) {
      const home = random.pick(writers);
      await this.#clash(home, () => (random.chance(0.7) ? home : random.pick(writers)));
    }
    if (!isCut || random.chance(0.6)) {
      await pause(false);
      await this.#awaitReports();
      if (random.chance(0.4)) await this.#sites.cut(second);
      if (random.chance(0.4)) await this.#restart(writers[0]);
    }
    if (random.chance(0.3)) await this.#restart(standby);
    await waitUntil("the standby has a report", this.#reportedOrAlone(standby));
    await second.host.close();
    await this.#writer.host.close();
    second.isCut = false;
    await this.#lose(second);
    await this.#failOver([standby]);
  }

  #reportedOrAlone(site) {
    const upstream = (this.#upstream.get(site) ?? [this.#writer]).filter(({ isCut }) => !isCut);
    return this.#reports.reported(site.peer, upstream.length);
  }

  /** Gives each follower the chance to move its marks too far. */
  async #awaitReports() {
    const statuses = () => this.#sites.all.map(({ peer }) => peer.status());
    await waitUntil("the sites are equal", () => new Set(statuses().map(({ root }) => root)).size === 1);
    const followers = this.#followers.filter(({ peer }) => peer.status().role === "follower");
    const conditions = followers.map((site) => this.#reportedOrAlone(site));
    await waitUntil("the followers have a report", () => conditions.every((holds) => holds()));
  }

  /** Two users set the same value, which is no conflict. A search after the next change would take it for one. */
  async #agreeAndMoveOn() {
    const { peer } = this.#writer;
    const name = `jobs/${this.#written++}`;
    this.#steps.push(`${this.#writer.label}: two users agree on ${name}`);
    await peer.importUpdate(name, setField(undefined, "status", "open").update);
    const { update: state } = await peer.show(name);
    for (let users = 0; users < 2; users++) await peer.importUpdate(name, setField(state, "status", name).update);
    assert.deepEqual(await peer.conflicts({ name }), []);
    await peer.write(name, { status: "billed" }, { format: "merge-patch" });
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

  /** A site has a new port afterwards, so those that dial only certain sites restart with it. */
  async #restart(site) {
    this.#steps.push(`${site.label} restarts`);
    const peers = this.#upstream.get(site)?.map(({ host }) => host.url);
    await this.#sites.restart(site, peers && { peers });
    for (const [follower, upstream] of this.#upstream) if (upstream.includes(site)) await this.#restart(follower);
  }

  /** The users have the state of `home`, and send their edits to the sites that `chooseSite` gives. */
  async #clash(home = this.#writer, chooseSite = () => home) {
    const random = this.#random;
    const isNew = this.#names.length === 0 || random.chance(0.4);
    const name = isNew ? `pumps/${this.#written}` : random.pick(this.#names);
    const field = random.pick(FIELDS);
    if (isNew) this.#names.push(name);
    if (isNew) await this.#set(home, name, field, undefined);
    const state = (await home.peer.show(name))?.update;
    // A site that lacks the base would need the user's whole state, in which no peer can find earlier conflicts.
    const fingerprintAt = ({ peer }) => peer.documents().find((one) => one.name === name)?.fingerprint;
    const sites = Array.from({ length: random.between(2, 3) }, chooseSite);
    for (const site of sites.map((one) => (fingerprintAt(one) === fingerprintAt(home) ? one : home)))
      await this.#set(site, name, field, state);
  }

  /** A user sets a field in their copy of `state`, and sends only that edit. */
  async #set(site, name, field, state) {
    const value = `value ${this.#written++}`;
    const { update, client, replaced } = setField(state, field, value);
    this.#forget(replaced);
    this.#places.set(value, `${name} ${field}`);
    this.#replacements.set(replaced, [...(this.#replacements.get(replaced) ?? []), { name, client }]);
    this.#steps.push(`${site.label}: ${name} ${field} = ${value}`);
    await site.peer.importUpdate(name, update, { principal: "ann" });
    this.#values.push({ name, value, client });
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
    const before = await idsOfConflicts(old.peer);
    await this.#lose(old);
    await this.#promote(next);
    assert.deepEqual(await idsOfConflicts(next.peer), before, "a confirmed switchover has changed the conflicts");
  }

  /** The promoted peer may be lost too, before it has searched. */
  async #failOver(followers = this.#followers) {
    const candidates = this.#random.shuffled(followers).slice(0, this.#random.chance(0.3) ? 2 : 1);
    for (const next of candidates) {
      this.#steps.push(`${this.#writer.label} is lost, and ${next.label} promoted`);
      await this.#lose(this.#writer);
      await this.#promote(next);
      const stored = await Promise.all(this.#values.map((value) => isStored(next.peer, value)));
      this.#values = this.#values.filter((_value, at) => stored[at]);
    }
  }

  async #promote(site) {
    const { store } = lookUp(site.peer).replicas()[0].running;
    const { conflicts: mark } = store.searchMarks.read();
    const unsearched = new Set(store.listArrivals(mark, Number.MAX_SAFE_INTEGER).map(({ name }) => name));
    this.#steps.push(`${site.label} has its mark at ${mark}, before ${JSON.stringify([...unsearched])}`);
    if (mark > 0) this.marked++;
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
    await this.#checkNothingElse(peer);
  }

  async #checkNothingElse(peer) {
    for (const { name, path, value } of await peer.conflicts({ prefix: "pumps/" }))
      assert.equal(this.#places.get(value), `${name} ${path}`, `nobody wrote the conflict ${value} there`);
    for await (const { name, value: fields } of peer.records({ prefix: "pumps/" })) {
      for (const [field, value] of Object.entries<string>(fields)) {
        assert.equal(this.#places.get(value), `${name} ${field}`, `nobody wrote ${value} there`);
        for (const edit of this.#replacements.get(value) ?? [])
          assert(!(await isStored(peer, edit)), `${value} of ${name} is back, although a user has replaced it`);
      }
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
    if (restores) this.#replacements.delete(value);
    this.#closed.add(value);
    await this.#settle();
  }
}

/** The edit of a new client that has `state`. */
function setField(state, field, value) {
  const doc = new Y.Doc();
  if (state !== undefined) Y.applyUpdate(doc, state);
  const data = doc.getMap("data");
  const replaced = data.get(field);
  let update;
  doc.once("update", (made) => (update = made));
  data.set(field, value);
  return { update, client: doc.clientID, replaced };
}

async function idsOfConflicts(peer) {
  return new Set((await peer.conflicts()).map(({ name, id }) => `${name} ${id}`));
}

async function isStored(peer, { name, client }) {
  const update = (await peer.show(name))?.update;
  return update !== undefined && Y.parseUpdateMeta(update).to.has(client);
}
