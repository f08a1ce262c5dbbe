/** How documents that a repair could not save appear to readers, writers, consumers and devices. */
import { expect, onTestFinished, test } from "vitest";
import { LONG } from "../../../../scripts/test/rounds.ts";
import { exportDocuments, exportStates } from "../../src/backup/export-documents.ts";
import { repairFolder } from "../../src/repair/repair-folder.ts";
import { Device } from "../faults/device.ts";
import { rootsEqual, startPeer, until } from "../peers.ts";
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
