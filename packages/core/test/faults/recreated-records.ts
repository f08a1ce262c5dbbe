/**
 * Users who change, delete, recreate and restore the same few records, at the sites and on tablets that move between them.
 *
 * 1. A restore changes exactly what its conflict has listed as `changes`.
 * 2. An array has a value that one user wrote, unless it is listed as a conflict.
 * 3. Every value is in a record or in a conflict, unless a user who saw it has replaced or deleted it.
 * 4. A field has only a value that was written to it. One that a site has replaced or deleted returns only by a restore.
 *    A cut-off site that still has an earlier incarnation of the record cannot remove the restored value.
 */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { restoreAsListed } from "./conflicts.ts";

const SHARED = { format: "merge-patch", root: "data", shared: true };
const PREFIX = "recreated/";

export class RecreatedRecords {
  readonly #sites;
  readonly #random;
  readonly #note;
  readonly #tablets;
  readonly #values = new Set<string>();
  /** Every value with its record and field, and those that a site has replaced or deleted since their last restore. */
  readonly #places = new Map<string, string>();
  readonly #removed = new Set<string>();
  /** The latest incarnation into which each value has been restored. */
  readonly #restoredInto = new Map<string, number>();
  #count = 0;

  constructor(run) {
    [this.#sites, this.#random, this.#note] = [run.sites, run.random, (line) => run.note(line)];
    this.#tablets = [0, 1].map(() => run.application.device.another(PREFIX));
  }

  async step() {
    const [sites, random] = [this.#sites, this.#random];
    const [site, tablet] = [random.pick(sites.all), random.pick(this.#tablets)];
    const [name, choice] = [sites.prefix + PREFIX + random.pick(["x", "y"]), random.next()];
    const { peer, label } = site;
    await tablet.load(sites, site);
    await sites.settle();
    const who = `tablet ${this.#tablets.indexOf(tablet)}`;
    const carried = tablet.records.state.records.find((record) => record.name === name)?.value;
    if (choice < 0.25) await this.#patch({ label: who }, name, carried, (patch) => tablet.records.patch(name, patch));
    else if (choice < 0.43) await this.#visit(who, tablet, site);
    else if (choice < 0.6)
      await this.#patch(site, name, await recordAt(peer, name), (patch) => peer.write(name, patch, SHARED));
    else if (choice < 0.7) await this.#delete(site, name, await recordAt(peer, name), () => peer.delete(name));
    else if (choice < 0.73) await this.#delete({ label: who }, name, carried, () => tablet.records.delete(name));
    else if (choice < 0.88)
      await this.#restore(site, random.pick(await peer.conflicts({ prefix: sites.prefix + PREFIX })));
    else {
      this.#note(`${site.isCut ? "connect" : "cut off"} ${label}`);
      await (site.isCut ? sites.connect(site) : sites.cut(site));
    }
  }

  /** Call it when the cluster has healed. It also restores what is still listed, and checks again. */
  async check() {
    const [sites, prefix] = [this.#sites, this.#sites.prefix + PREFIX];
    const [site] = sites.all;
    for (const tablet of this.#tablets) assert.deepEqual(await tablet.check(sites), []);
    await this.#checkRecords(site.peer, prefix);
    for (const { id } of await site.peer.conflicts({ prefix })) {
      await this.#restore(
        site,
        (await site.peer.conflicts({ prefix })).find((open) => open.id === id),
      );
      await sites.settle({ isFinal: true });
    }
    await this.#checkRecords(site.peer, prefix);
  }

  close() {
    for (const tablet of this.#tablets) tablet.close();
  }

  async #checkRecords(peer, prefix) {
    const conflicts = await peer.conflicts({ prefix });
    const records = await Promise.all(
      peer.documents({ prefix }).map(async ({ name }) => [name, await recordAt(peer, name)]),
    );
    const kept = valuesIn([records, conflicts.map(({ value }) => value)]);
    assert.deepEqual(
      [...this.#values].filter((value) => !kept.includes(value)),
      [],
      "lost: values are in no record and in no conflict",
    );
    for (const [name, record] of records) {
      const { status, position, address, ...others } = record;
      const { town, street, ...otherParts } = address ?? {};
      assert.deepEqual({ ...others, ...otherParts }, {}, `invented: ${name} has fields that nobody wrote`);
      for (const [field, value] of Object.entries({ status, position: position?.[0], town, street })) {
        if (value === undefined) continue;
        assert.equal(this.#places.get(value), `${name} ${field}`, `invented: nobody wrote ${value} there`);
        assert.ok(!this.#removed.has(value), `returned: ${name} has the removed ${value}`);
      }
      const isListed = conflicts.some((one) => one.name === name && one.path?.[0] === "position");
      const isWritten = position === undefined || isDeepStrictEqual(position, positionOf(position[0]));
      assert.ok(isWritten || isListed, `joined: ${name} has the position ${JSON.stringify(position)}`);
    }
  }

  async #patch(writer, name, seen, write) {
    const value = `value-${this.#count++}-`;
    const [patch, replaced] = this.#random.pick([
      [{ status: value }, seen?.status],
      [{ position: positionOf(value) }, seen?.position],
      [{ position: positionOf(value) }, seen?.position],
      [{ address: { town: value } }, seen?.address?.town],
      [{ address: { street: value } }, seen?.address?.street],
      [{ address: null, status: value }, [seen?.address, seen?.status]],
    ]);
    this.#note(`${writer.label}: patch ${name} with ${JSON.stringify(patch)}`);
    this.#forget(replaced);
    this.#places.set(value, `${name} ${Object.keys(patch.address ?? patch).at(-1)}`);
    await this.#remove(writer, name, replaced, () => write(patch));
    this.#values.add(value);
  }

  async #delete(writer, name, seen, call) {
    if (seen === undefined) return;
    this.#note(`${writer.label}: delete ${name}`);
    this.#forget(seen);
    await this.#remove(writer, name, seen, call);
  }

  /** Runs a call that removes values. That of a tablet, which has no `peer`, can become a conflict instead. */
  async #remove({ peer }, name, removed, call) {
    const before = await peer?.show(name);
    await call();
    if (before === undefined) return;
    for (const value of valuesIn(removed))
      if (before.incarnation >= (this.#restoredInto.get(value) ?? 0)) this.#removed.add(value);
  }

  async #visit(who, tablet, site) {
    const { records } = tablet;
    this.#note(`${who}: visit ${site.label}`);
    await tablet.noticeOutage();
    // A site that is cut off may lack a deletion that the tablet has seen.
    const isPutOff = () => /this peer/.test(records.state.error?.message ?? "");
    await tablet.visit(site, () => (records.state.connection === "connected" && records.state.saved) || isPutOff());
    await tablet.noticeOutage();
  }

  async #restore({ peer, label }, conflict) {
    if (conflict === undefined) return;
    this.#note(`${label}: restore ${JSON.stringify(conflict)}`);
    const wasDeleted = (await recordAt(peer, conflict.name)) === undefined;
    const isRestored = await restoreAsListed(peer, conflict);
    if (isRestored)
      this.#forget(
        conflict.changes?.map(({ current }) => current),
        conflict.value,
      );
    // A deleted record comes back whole, and so does a removed object, whose other fields are in `changes`.
    const listed = [conflict.value, conflict.changes?.map(({ value }) => value)];
    const restored = wasDeleted ? await recordAt(peer, conflict.name) : listed;
    const { incarnation } = await peer.show(conflict.name);
    for (const value of valuesIn(restored)) {
      this.#removed.delete(value);
      if (isRestored) this.#restoredInto.set(value, Math.max(incarnation, this.#restoredInto.get(value) ?? 0));
    }
  }

  #forget(replaced, except?) {
    for (const value of valuesIn(replaced)) if (!valuesIn(except).includes(value)) this.#values.delete(value);
  }
}

/** A tablet's edits arrive after their record was deleted. A user restores them, in half of the runs into a new record. */
export async function restoreLateEdits({ sites, peer, name, random, application }) {
  const prefix = `${name}/late-${random.between(0, 2 ** 30)}/`;
  const [own, site] = [`${prefix}pump`, sites.all.find((one) => one.peer === peer)];
  const [late, isRecreated] = [{ status: "late", position: [3, 4] }, random.chance(0.5)];
  await peer.write(own, { status: "first", position: [1, 2] }, SHARED);
  const tablet = application.device.another(prefix.slice(sites.prefix.length));
  try {
    await tablet.load(sites, site);
    await tablet.noticeOutage();
    await tablet.records.patch(own, late);
    await peer.delete(own);
    if (isRecreated) await peer.write(own, { status: "second", position: [5, 6] }, SHARED);
    await tablet.visit(site, () => tablet.records.state.saved);
  } finally {
    tablet.close();
  }
  return async (at) => {
    for (const conflict of await at.conflicts({ name: own })) await restoreAsListed(at, conflict);
    assert.deepEqual(await recordAt(at, own), late, `harmful: ${own} lacks the restored edits`);
  };
}

/** Both coordinates differ from those of any other write. */
function positionOf(value) {
  return [value, value.toUpperCase()];
}

function valuesIn(json) {
  return JSON.stringify(json ?? null).match(/value-\d+-/g) ?? [];
}

async function recordAt(peer, name) {
  const shown = await peer.show(name);
  return shown?.state === "alive" ? (shown.roots.data?.value ?? {}) : undefined;
}
