/** How documents that a repair could not save appear to readers, writers, consumers and devices. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { exportDocuments, exportStates } from "../../src/backup/export-documents.ts";
import { repairFolder } from "../../src/repair/repair-folder.ts";
import { Device } from "../faults/device.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";
import { pageWith, problemOf, saleOf, SALES, stoppedShop } from "./shop.ts";
import { overwrite, pagesOf } from "./sites.ts";

const [LOST, PARTLY] = ["sales/b", "sales/c"];
const QUARANTINED = { code: "YARROW_DOCUMENT_QUARANTINED" };
const WITH_API = { authorize: () => ({ user: "ann", access: "manage" }) };
const get = (peer, path, init = {}) =>
  fetch(peer.url.replace("ws:", "http:") + path, { ...init, headers: { authorization: "Bearer ann" } });

function loseAndRepair(folder, pages) {
  overwrite(folder, pages);
  repairFolder({ kind: "repair", folder, keep: false });
  return folder;
}

/** One record loses its only edit, and another its second. */
async function repairedShop(more = async (_peer) => {}) {
  const data = await stoppedShop(async (peer) => {
    await peer.writeRecords([{ name: PARTLY, value: { note: saleOf("note").value.body } }]);
    await more(peer);
  }, WITH_API);
  return loseAndRepair(data, [pageWith(data, LOST), pageWith(data, "note")]);
}

test("[STO96] a lost document is unreadable and a partly lost one is flagged, until they are released", async () => {
  const data = await repairedShop();
  const peer = await startPeer({ ...WITH_API, data });
  expect((await get(peer, `/documents/${LOST}`)).status).toBe(503);
  const partly = await get(peer, `/documents/${PARTLY}`);
  expect([partly.headers.get("yarrow-incomplete"), (await partly.json()).incomplete]).toEqual(["true", true]);
  expect(await (await get(peer, "/records")).json()).toEqual({
    records: [SALES[0], { ...SALES[2], incomplete: true }, SALES[3]],
    next: null,
    unreadable: [LOST],
  });
  expect(peer.documents()).toMatchObject([{}, { unreadable: true }, { incomplete: true }, {}]);
  expect([...exportDocuments(data)].filter(({ update }) => !update)).toEqual([{ name: LOST }]);
  for (const exported of [exportDocuments(data), exportStates(data)])
    expect([...exported].filter(({ incomplete }) => incomplete)).toMatchObject([{ name: PARTLY }]);
  expect(problemOf(peer, "quarantine")).toBe(`unreadable: "${LOST}"; incomplete: "${PARTLY}"`);
  await expect(peer.write(LOST, { paid: true }, { format: "merge-patch" })).rejects.toMatchObject(QUARANTINED);

  for (const name of [LOST, PARTLY]) await peer.release(name);
  await peer.writeRecords(SALES);
  expect(await Array.fromAsync(peer.records())).toEqual(SALES);
  await until(() => problemOf(peer, "quarantine") === undefined);
});

test("[STO96] content reads, searches, versions and the history agree with that", LONG, async () => {
  const peer = await startPeer({ ...WITH_API, data: await repairedShop(), query: true });
  await expect(peer.read(LOST, { format: "json" })).rejects.toMatchObject(QUARANTINED);
  expect(await peer.read(PARTLY, { format: "json" })).toMatchObject({ content: SALES[2].value, incomplete: true });
  await expect(Array.fromAsync(peer.records({ where: { paid: true } }))).rejects.toThrow(LOST);
  await expect(peer.saveVersion(LOST, { label: "empty" })).rejects.toMatchObject(QUARANTINED);
  const [{ changedAt }] = peer.documents({ prefix: PARTLY });
  expect(await peer.at(changedAt).open(LOST)).toMatchObject({ state: "alive", whole: false });
});

test.each(["first", "second"])(
  "[STO96] a record that has lost the %s of three edits takes writes once the peers are equal",
  LONG,
  async (edit) => {
    const data = await stoppedShop(async (peer) => {
      for (const text of ["first", "second", "third"]) await peer.writeRecords([{ ...saleOf(text), name: "edited" }]);
    });
    const office = await startPeer({ cluster: "test" });
    const peer = await startPeer({ data: loseAndRepair(data, [pageWith(data, edit)]), peers: [office.url] });
    await until(() => peer.quarantined().length === 0);
    await peer.writeRecords([{ name: "edited", value: { body: "again" } }], { copies: 1 });
    for (const one of [peer, office])
      expect((await one.read("edited", { format: "json" })).content).toEqual({ body: "again" });
  },
);

test.each(["record", "plain text"])(
  "[STO96] a loss stays unreadable at equal peers until a %s is written",
  async (kind) => {
    const office = await startPeer({ ...WITH_API, cluster: "test" });
    const shop = await startPeer({ ...WITH_API, data: await repairedShop(), peers: [office.url] });
    await until(() => shop.quarantined().length === 0 && office.documents()[1]?.unreadable);
    for (const peer of [shop, office]) {
      expect((await get(peer, `/documents/${LOST}`)).status).toBe(503);
      expect((await get(peer, `/documents/${LOST}?format=json`)).status).toBe(503);
      expect((await (await get(peer, "/records")).json()).unreadable).toEqual([LOST]);
      await expect(peer.rename(LOST, "other")).rejects.toMatchObject(QUARANTINED);
    }
    if (kind === "record") await shop.writeRecords([SALES[1]]);
    else expect((await get(office, `/documents/${LOST}`, { method: "PUT", body: "again" })).ok).toBe(true);
    await until(() => rootsEqual([shop, office]));
    for (const peer of [shop, office]) expect((await get(peer, `/documents/${LOST}`)).status).toBe(200);
  },
);

test("[STO96] a document that was imported without edits is readable, and causes an event", async () => {
  const [peer, names] = [await startPeer({ cluster: "test" }), []];
  const consumer = await peer.consume("mirror", ({ name }) => void names.push(name), { debounceMs: 0 });
  await peer.importState("blank", { incarnation: 1, fence: [], update: new Uint8Array(2) });
  await consumer.flush();
  expect(names).toEqual(["blank"]);
  expect((await peer.show("blank")).roots).toEqual({});
});

test("[STO96] a lost document stays unreadable when a follower has copied the loss", async () => {
  const peer = await startPeer({ ...WITH_API, data: await repairedShop() });
  const follower = await startPeer({ cluster: "test", role: "follower", peers: [peer.url] });
  await until(() => peer.quarantined().every(({ name }) => name !== PARTLY));
  for (const one of [peer, follower]) await expect(one.show(LOST)).rejects.toMatchObject(QUARANTINED);
  expect(peer.quarantined()).toMatchObject([{ name: LOST }]);
  expect((await follower.release(LOST)).outcome).toBe("kept");
  await startPeer({ cluster: "test", peers: [peer.url] });
  await until(() => peer.quarantined().length === 0);
});

test.each(["no", "other"])("[STO98] a peer with %s documents never has a lost one without its mark", async (has) => {
  const [office, seen] = [await startPeer({ cluster: "test" }), new Set()];
  if (has === "other") await office.writeRecords([saleOf("other")]);
  office.on("fact", ({ kind }) => {
    if (kind === "committed") for (const { unreadable } of office.documents({ prefix: LOST })) seen.add(unreadable);
  });
  await startPeer({ data: await repairedShop(), peers: [office.url] });
  await until(() => seen.size > 0);
  expect([...seen]).toEqual([true]);
});

test("[STO98] the status, queries and backups of another peer name a loss until it is released", LONG, async () => {
  const shop = await startPeer({ ...WITH_API, data: await repairedShop() });
  const options = { cluster: "test", data: temporaryFolder(), peers: [shop.url], query: true };
  const first = await startPeer(options);
  await until(() => shop.quarantined().length === 0 && problemOf(first, "quarantine") !== undefined);
  await first.close();
  const office = await startPeer(options);
  const errors = async () => (await office.query("SELECT name, error FROM documents WHERE body IS NULL")).rows;
  const backUp = () => office.backup(join(temporaryFolder(), "backup"));
  expect(problemOf(office, "quarantine")).toBe(`unreadable: "${LOST}"`);
  expect(await errors()).toEqual([[LOST, "damaged"]]);
  await expect(Array.fromAsync(office.records({ where: { paid: true } }))).rejects.toThrow(LOST);
  expect(await office.search("sales")).toMatchObject({ total: 3, unreadable: [LOST] });
  expect(await office.search("sales", { prefix: "sales/a" })).not.toHaveProperty("unreadable");
  expect((await backUp()).unreadable).toEqual([LOST]);

  expect((await shop.release(LOST)).outcome).toBe("released");
  await until(() => [shop, office].every((peer) => problemOf(peer, "quarantine") === undefined));
  await expect.poll(errors).toEqual([]);
  expect((await office.show(LOST)).roots).toEqual({});
  expect(await backUp()).not.toHaveProperty("unreadable");
  expect((await office.release(LOST)).outcome).toBe("none");
});

test.each(["refilled", "written"])("[STO98] a device omits another peer's loss until it is %s", LONG, async (how) => {
  const [old, fresh] = [new Device("ann", "sales/"), new Device("ann", "sales/")];
  for (const device of [old, fresh]) onTestFinished(() => device.close());
  const host = await startPeer({ ...WITH_API, cluster: "test" });
  const data = await repairedShop((first) => old.load({ prefix: "" }, { host: first }));
  const shop = await startPeer({ ...WITH_API, data, peers: [host.url] });
  await until(() => shop.quarantined().length === 0);
  await fresh.load({ prefix: "" }, { host });
  expect(fresh.records.state.records.map(({ name }) => name)).toEqual(["sales/a", PARTLY, "sales/d"]);
  if (how === "written") await fresh.records.patch(LOST, SALES[1].value);
  await (how === "written" ? fresh : old).visit({ host }, () => !shop.documents({ prefix: LOST })[0].unreadable);
  expect((await shop.show(LOST)).roots.data.value).toEqual(SALES[1].value);
});

test("[STO96] a document that has lost its name too is not reported as absent", async () => {
  const data = await stoppedShop();
  const peer = await startPeer({
    data: loseAndRepair(data, [...pagesOf(data, "document"), ...pagesOf(data, "document_name")]),
  });
  await expect(peer.show(LOST)).rejects.toMatchObject(QUARANTINED);
  await expect(peer.read(LOST, { format: "json" })).rejects.toMatchObject(QUARANTINED);
  expect(await peer.show("never")).toBeUndefined();
  expect((await peer.release(LOST)).outcome).toBe("released");
  expect(await peer.show(LOST)).toBeUndefined();
});

test("[STO96] a consumer hears of a partial loss after its release, and never of an emptied document", async () => {
  const names = [];
  const consume = (peer) => peer.consume("mirror", ({ name }) => void names.push(name), { debounceMs: 0 });
  const peer = await startPeer({
    ...WITH_API,
    data: await repairedShop(async (first) => (await consume(first)).flush()),
  });
  names.length = 0;
  const consumer = await consume(peer);
  const eventsAfter = async (change) => {
    await change;
    await consumer.flush();
    return names.splice(0);
  };
  expect(await eventsAfter(peer.writeRecords([saleOf("late")]))).toEqual(["late"]);
  expect(await eventsAfter(Promise.all([peer.release(LOST), peer.release(PARTLY)]))).toEqual([PARTLY]);
  expect(await eventsAfter(peer.writeRecords([{ name: LOST, value: { paid: true } }]))).toEqual([LOST]);
});

test("[STO96] a device keeps a lost record and refills it", LONG, async () => {
  const device = new Device("ann", "sales/");
  onTestFinished(() => device.close());
  const peer = await startPeer({
    ...WITH_API,
    data: await repairedShop((host) => device.load({ prefix: "" }, { host })),
  });
  await device.visit({ host: peer }, () => !peer.documents({ prefix: LOST })[0].unreadable);
  expect((await peer.show(LOST)).roots.data.value).toEqual(SALES[1].value);
});

test("[STO97] the status says that revocations are lost", async () => {
  const data = await stoppedShop((peer) => peer.revoke({ user: "<ann>" }));
  const peer = await startPeer({ data: loseAndRepair(data, [pageWith(data, "ann")]) });
  expect(problemOf(peer, "quarantine")).toContain("lost revocations");
});
