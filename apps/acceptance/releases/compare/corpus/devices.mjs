/** A device makes each short series of changes to a record while it is offline, and the peer may change the record too. */
import "fake-indexeddb/auto";
import { connect } from "@yarrow/core/client";
import { collection } from "@yarrow/core/client/collection";
import { outbox } from "@yarrow/core/client/outbox";
import { attempt, forEach, inOrder, pick, sample, until, withoutName } from "./observe.mjs";
import { lineTo, settle, site } from "./sites.mjs";

const RECORD = { count: 1, note: "a", box: { size: 1, isOpen: true }, tags: ["a", "a"] };
const SELECTION = { where: { count: 1 } };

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
  for (const one of seriesCases()) {
    yield one;
    if (one.series.length < 3) yield { ...one, title: `${one.title}, through a selection`, isThroughSelection: true };
  }
}

function* seriesCases() {
  for (const series of [1, 2, 3].flatMap(seriesOf).filter(([first]) => first !== "discard")) {
    const title = `offline, ${series.join(", ")}`;
    yield { title, series };
    if (series.length === 3) continue;
    yield { title: `${title}, in a new record`, series, isNew: true };
    for (const [deed, meanwhile] of Object.entries(ON_PEER))
      yield { title: `${title}, while the peer ${deed}`, series, meanwhile };
  }
}

function deviceOf(line, user, options) {
  const client = connect({ peers: [line.url], token: user, offline: user });
  return { records: collection(client, "cases/", options), box: outbox(client) };
}

const shown = (name, { state }) => state.records.find((record) => record.name === name);
const waiting = (name, { box }) =>
  box.state.items.filter((item) => item.name === name).map((item) => pick(item, "kind error"));

export async function offlineSeries(select) {
  const cases = select([...allCases()]).map((one) => ({ ...one, seen: { steps: [] } }));
  const validate = { "": ({ after }) => (after?.data?.count < 0 ? "negative" : undefined) };
  const peer = await site("office", { validate });
  await forEach(cases, ({ name, isNew }) => isNew || peer.writeRecords([{ name, value: RECORD }]));
  const line = await lineTo(peer);
  const [whole, selecting] = [deviceOf(line, "ann"), deviceOf(line, "carmen", SELECTION)];
  const devices = [whole, selecting];
  for (const one of cases) one.device = one.isThroughSelection ? selecting : whole;
  const selection = collection(connect({ peers: [peer.url], token: "bob" }), "cases/", SELECTION);
  const views = [whole.records, selecting.records, selection];
  await until(() => [...views, whole.box, selecting.box].every(({ state }) => state.loaded));
  line.cut();
  await until(() => devices.every(({ records }) => records.state.connection === "offline"));

  await forEach(cases, ({ name, meanwhile }) => meanwhile?.(peer, name));
  await Promise.all(
    cases.map(async ({ name, series, seen, device: { records } }) => {
      for (const change of series)
        seen.steps.push([await attempt(() => ON_DEVICE[change](records, name)), shown(name, records)]);
    }),
  );
  // An outbox has caught up once it lists this, and the devices once they show the peer's answer to it.
  const marker = "cases/marker";
  for (const { records } of devices) await records.patch(marker, { count: 1 });
  await until(() => devices.every((device) => waiting(marker, device).length > 0));
  for (const { name, seen, device } of cases) seen.waiting = waiting(name, device);
  line.heal();
  await until(() => devices.every(({ box }) => box.state.items.every(({ error }) => error)));
  await settle(peer);
  await peer.writeRecords([{ name: marker, value: { isAnswered: true } }]);
  await until(() => views.every((one) => shown(marker, one)?.value.isAnswered));

  await forEach(cases, async ({ title, name, seen, device }) => {
    const ends = [name, `${name}-new`].map(async (own) => ({
      peer: await peer.record(own),
      conflicts: inOrder((await peer.conflicts({ name: own })).map(hiddenBy)),
      device: shown(own, device.records),
      waiting: waiting(own, device),
      isSelected: shown(own, selection) !== undefined,
    }));
    sample(title, withoutName({ ...seen, ends: await Promise.all(ends) }, name));
  });
}
