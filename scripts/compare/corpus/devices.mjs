/** A device makes each short series of changes to a record while it is offline, and the peer may change the record too. */
import "fake-indexeddb/auto";
import { connect } from "@yarrow/core/client";
import { collection } from "@yarrow/core/client/collection";
import { outbox } from "@yarrow/core/client/outbox";
import { attempt, forEach, inOrder, pick, sample, until, withoutName } from "./observe.mjs";
import { lineTo, settle, site } from "./sites.mjs";

const RECORD = { count: 1, note: "a", box: { size: 1, isOpen: true }, tags: ["a", "a"] };

const patch = (value) => (records, name) => records.patch(name, value);
const ON_DEVICE = {
  set: patch({ count: 0, box: { size: 2 }, added: "" }),
  "set back": patch({ count: 1, box: { size: 1 }, added: null }),
  remove: patch({ note: null, box: { isOpen: null }, tags: ["a"] }),
  "break the rule": patch({ count: -1, box: false }),
  delete: (records, name) => records.delete(name),
  discard: (records, name) => records.discard(name),
};

const ON_PEER = {
  "changes other fields": (peer, name) => peer.writeRecords([{ name, value: { box: { colour: "red" }, other: 1 } }]),
  "removes the field": (peer, name) => peer.writeRecords([{ name, value: { count: null } }]),
  deletes: (peer, name) => peer.delete(name),
  renames: (peer, name) => peer.rename(name, `${name}-new`),
};

/** The edits to a deleted record are listed in the order of random ids. */
const hiddenBy = ({ kind, path, value }) => ({ kind, path, value: kind === "deleted" ? inOrder(value) : value });

const seriesOf = (length) =>
  length === 0 ? [[]] : seriesOf(length - 1).flatMap((start) => Object.keys(ON_DEVICE).map((last) => [...start, last]));

function* allCases() {
  for (const series of [1, 2, 3].flatMap(seriesOf).filter(([first]) => first !== "discard")) {
    const title = `offline, ${series.join(", ")}`;
    yield { title, series };
    if (series.length === 3) continue;
    yield { title: `${title}, in a new record`, series, isNew: true };
    for (const [deed, meanwhile] of Object.entries(ON_PEER))
      yield { title: `${title}, while the peer ${deed}`, series, meanwhile };
  }
}

export async function offlineSeries(select) {
  const cases = select([...allCases()]).map((one) => ({ ...one, seen: { steps: [] } }));
  const validate = { "": ({ after }) => (after?.data?.count < 0 ? "negative" : undefined) };
  const peer = await site("office", { validate });
  await forEach(cases, ({ name, isNew }) => isNew || peer.writeRecords([{ name, value: RECORD }]));
  const line = await lineTo(peer);
  const client = connect({ peers: [line.url], token: "ann", offline: "ann" });
  const [records, box] = [collection(client, "cases/"), outbox(client)];
  const selection = collection(connect({ peers: [peer.url], token: "bob" }), "cases/", { where: { count: 1 } });
  const shown = (name, { state } = records) => state.records.find((record) => record.name === name);
  await until(() => [records, box, selection].every(({ state }) => state.loaded));
  line.cut();
  await until(() => records.state.connection === "offline");

  await forEach(cases, ({ name, meanwhile }) => meanwhile?.(peer, name));
  await Promise.all(
    cases.map(async ({ name, series, seen }) => {
      for (const change of series)
        seen.steps.push([await attempt(() => ON_DEVICE[change](records, name)), shown(name)]);
    }),
  );
  // The outbox has caught up once it lists this, and the devices once they show the peer's answer to it.
  const marker = "cases/marker";
  await records.patch(marker, { count: 1 });
  await until(() => box.state.items.some(({ name }) => name === marker));
  const waiting = (name) =>
    box.state.items.filter((item) => item.name === name).map((item) => pick(item, "kind error"));
  for (const { name, seen } of cases) seen.waiting = waiting(name);
  line.heal();
  await until(() => box.state.items.every(({ error }) => error));
  await settle(peer);
  await peer.writeRecords([{ name: marker, value: { isAnswered: true } }]);
  await until(() => [records, selection].every((one) => shown(marker, one)?.value.isAnswered));

  await forEach(cases, async ({ title, name, seen }) => {
    const ends = [name, `${name}-new`].map(async (own) => ({
      peer: await peer.record(own),
      conflicts: inOrder((await peer.conflicts({ name: own })).map(hiddenBy)),
      device: shown(own),
      waiting: waiting(own),
      isSelected: shown(own, selection) !== undefined,
    }));
    sample(title, withoutName({ ...seen, ends: await Promise.all(ends) }, name));
  });
}
