/**
 * Tablets that carry records between sites, which may be cut off from each other. One only reads, and one also edits.
 * All users set the same few fields, and each value must stay visible or be listed unless a user who saw it has replaced it.
 */
import { isDeepStrictEqual } from "node:util";
import * as Y from "yjs";
import { applyPatch } from "@yarrow/client/src/collection/patch.ts";
import { Device } from "./device.ts";

const PREFIX = "carried/";
/** The large record travels as differences. */
const RECORDS = { small: {}, other: {}, large: { manual: "x".repeat(2_000) } };

export class Tablets {
  readonly reader;
  readonly editor;
  haveMetFollower = false;
  /** The acknowledged values that no user has replaced. */
  readonly #values = new Set<string>();
  #count = 0;

  constructor(token) {
    [this.reader, this.editor] = [new Device(token, PREFIX), new Device(token, PREFIX)];
  }

  /** Lets `write` apply a random patch to the record that its user sees. */
  async change(seen, random, write) {
    const value = `value-${this.#count++}-`;
    const [patch, replaced] = random.pick([
      [{ status: value }, seen.status],
      [{ status: value }, seen.status],
      [{ readings: { level: value } }, seen.readings?.level],
      [{ readings: null }, seen.readings?.level],
    ]);
    this.#values.delete(replaced);
    await write(patch);
    if (patch.readings !== null) this.#values.add(value);
  }

  /** Returns the violations. */
  async check(sites) {
    for (const tablet of [this.editor, this.reader]) await tablet.check(sites);
    const [{ peer }] = sites.all;
    const conflicts = await peer.conflicts({ prefix: sites.prefix + PREFIX });
    const kept = JSON.stringify([await recordsAt(sites, peer), conflicts.map(({ value }) => value)]);
    return [...this.#values].flatMap((value) =>
      kept.includes(value) ? [] : `lost: ${value} is in no record and in no conflict`,
    );
  }

  close() {
    for (const tablet of [this.reader, this.editor]) tablet.close();
  }
}

/** Every writer changes the records. The tablets then visit other sites, and one of them ends at the step's site. */
export async function carryRecords({ sites, peer: last, random, application: { tablets } }) {
  const { reader, editor } = tablets;
  const writers = sites.all.filter(({ peer }) => peer.status().role === "writer");
  tablets.haveMetFollower ||= writers.length < sites.all.length;
  for (const tablet of [reader, editor]) await tablet.load(sites, random.pick(sites.all));
  for (const { peer } of writers)
    for (const [key, fixed] of Object.entries(RECORDS)) {
      const [name, doc] = [sites.prefix + PREFIX + key, new Y.Doc()];
      const shown = await peer.show(name);
      if (shown) Y.applyUpdate(doc, shown.update);
      const updates = [];
      doc.on("update", (update) => updates.push(update));
      await tablets.change(doc.getMap("data").toJSON(), random, async (patch) => {
        applyPatch(doc, { ...fixed, ...patch }, { name, incarnation: 1 });
        for (const update of updates) await peer.importUpdate(name, update);
      });
    }
  const travel = async (tablet, route) => {
    for (const site of route) {
      const { records } = tablet;
      await tablet.noticeOutage();
      const record = tablet === editor && random.pick(records.state.records);
      if (record) await tablets.change(record.value, random, (patch) => records.patch(record.name, patch));
      await tablet.visit(site, async () => {
        if (site.isStopped || records.state.connection !== "connected") return site.isStopped;
        if (!writers.includes(site)) return true;
        // A writer may leave a follower's state to replication.
        if (tablets.haveMetFollower) return records.state.saved;
        const shown = records.state.records.map(({ value }) => value);
        return records.state.saved && isDeepStrictEqual(shown, await recordsAt(sites, site.peer));
      });
    }
  };
  const others = sites.all.filter((site) => site.peer !== last);
  await Promise.all([travel(reader, random.shuffled(others)), travel(editor, random.shuffled(others).slice(1))]);
  return (at) => travel(random.pick([reader, editor]), [sites.all.find((site) => site.peer === at)]);
}

function recordsAt(sites, peer) {
  const read = async ({ name }) => (await peer.show(name)).roots.data?.value ?? {};
  return Promise.all(peer.documents({ prefix: sites.prefix + PREFIX }).map(read));
}
