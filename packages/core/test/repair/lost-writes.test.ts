/** Who may write to a document whose content is lost, and what that does to the loss. */
import { describe, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { repairFolder } from "../../src/repair/repair-folder.ts";
import { Device } from "../faults/device.ts";
import { rootsEqual, settle, startPeer, until } from "../peers.ts";
import { connectClient, connectSynced } from "../stock-client.ts";
import { pageWith, problemOf, saleOf, stoppedShop } from "./shop.ts";
import { overwrite } from "./sites.ts";

const NAME = "sales/board";
const TEXT = saleOf("board").value.body;
const WITH_API = { authorize: () => ({ user: "ann", access: "manage" }), cluster: "test" };
const RELEASE = "yarrow quarantine release";
const TRY_LATER = { code: "YARROW_DOCUMENT_QUARANTINED", message: expect.stringContaining(RELEASE) };

function docOf(clientID, text) {
  const doc = Object.assign(new Y.Doc(), { clientID });
  doc.getText("body").insert(0, text);
  return doc;
}

const copy = () => docOf(1, TEXT);
const template = () => docOf(2, "Untitled");
const textAt = async (peer) => (await peer.read(NAME, { format: "text" })).content;

async function shopWithLoss(options = {}) {
  const data = await stoppedShop((peer) => peer.importUpdate(NAME, Y.encodeStateAsUpdate(copy())), WITH_API);
  overwrite(data, [pageWith(data, "board")]);
  repairFolder({ kind: "repair", folder: data, keep: false });
  return startPeer({ ...WITH_API, data, ...options });
}

async function withHandle(peer, change) {
  await using handle = await peer.open(NAME);
  change(handle.doc);
  await handle.saved();
}

describe("a document that awaits its refill", () => {
  test("[INC105] refuses every write that is not made on a copy, until it is released", async () => {
    const peer = await shopWithLoss();
    const update = Y.encodeStateAsUpdate(template());
    const writes = [
      () => peer.importUpdate(NAME, update),
      () => withHandle(peer, (doc) => doc.getText("body").insert(0, "typed")),
      () => peer.write(NAME, "streamed", { format: "text", append: true }),
    ];
    for (const write of writes) await expect(write()).rejects.toMatchObject(TRY_LATER);
    const headers = { authorization: "Bearer ann", "content-type": "application/octet-stream" };
    const url = `${peer.url.replace("ws:", "http:")}/documents/${NAME}`;
    const response = await fetch(url, { method: "POST", headers, body: update });
    expect([response.status, (await response.json()).error]).toEqual([503, expect.stringContaining(RELEASE)]);
    expect(peer.documents({ prefix: NAME })).toMatchObject([{ unreadable: true }]);
    await peer.release(NAME);
    for (const write of writes) await write();
  });

  test.each(["delete", "erase"])(
    "[INC105] under a rule, no user can delete it, but the operator can %s it",
    async (end) => {
      const peer = await shopWithLoss({ validate: { "sales/": () => undefined } });
      const url = `${peer.url.replace("ws:", "http:")}/documents/${NAME}`;
      const response = await fetch(url, { method: "DELETE", headers: { authorization: "Bearer ann" } });
      expect([response.status, (await response.json()).error]).toEqual([503, expect.stringContaining(RELEASE)]);
      await peer[end](NAME);
      expect(peer.documents({ prefix: NAME })).toEqual([]);
    },
  );

  test("[INC105] leaves the edit of a device without a copy on the device", LONG, async () => {
    const [host, device] = [await shopWithLoss(), new Device("ann", "sales/")];
    onTestFinished(() => device.close());
    await device.load({ prefix: "" }, { host });
    for (const name of [NAME, "sales/a"]) await device.records.patch(name, { paid: false });
    await device.visit({ host }, async () => (await host.show("sales/a")).roots.data.value.paid === false);
    expect(host.documents({ prefix: NAME })).toMatchObject([{ unreadable: true }]);
    await host.release(NAME);
    await device.visit({ host }, () => device.records.state.saved);
    expect((await host.show(NAME)).roots.data.value).toEqual({ paid: false });
  });

  test.each([
    ["nothing", () => new Y.Doc()],
    ["a template", template],
  ])("[INC106] turns away a tab with %s before it syncs", async (_title, doc) => {
    const peer = await shopWithLoss();
    const { provider, closes } = connectClient(peer.url, NAME, "3.1.0", doc());
    const events = [];
    provider.on("sync", (isSynced) => isSynced && events.push("synced"));
    provider.on("connection-close", (event) => events.push(event?.reason));
    await until(() => closes.length > 0);
    expect([closes[0], events[0]]).toEqual([1011, expect.stringContaining(RELEASE)]);
    expect(peer.documents({ prefix: NAME })).toMatchObject([{ unreadable: true }]);
  });

  test("[INC106] serves the waiting tab once another has refilled it", LONG, async () => {
    const peer = await shopWithLoss();
    const waiting = connectClient(peer.url, NAME);
    await until(() => waiting.closes.length > 1);
    connectClient(peer.url, NAME, "3.1.0", copy());
    await until(() => waiting.provider.synced);
    expect(waiting.text.toJSON()).toBe(TEXT);
  });

  test.each([
    ["a tab", (peer) => connectSynced(peer.url, NAME, "3.1.0", copy())],
    ["a handle", (peer) => withHandle(peer, (doc) => Y.applyUpdate(doc, Y.encodeStateAsUpdate(copy())))],
    ["an update", (peer) => peer.importUpdate(NAME, Y.encodeStateAsUpdate(copy()))],
    ["a state", (peer) => peer.importState(NAME, { incarnation: 1, fence: [], update: Y.encodeStateAsUpdate(copy()) })],
  ])("[INC105] is refilled by the copy in %s", async (_title, refill) => {
    const peer = await shopWithLoss();
    await refill(peer);
    await until(() => !peer.documents({ prefix: NAME })[0].unreadable);
    expect(await textAt(peer)).toBe(TEXT);
  });
});

test.each([
  ["a release", async (peer) => expect((await peer.release(NAME)).outcome).toBe("released")],
  ["a write", (peer) => peer.write(NAME, "again", { format: "text", overwrite: true })],
  ["a deletion", (peer) => peer.delete(NAME)],
  ["a copy", (peer) => connectSynced(peer.url, NAME, "3.1.0", copy())],
])("[INC107] a loss that an editor has written over is reported by every peer until %s", LONG, async (_title, end) => {
  const office = await startPeer(WITH_API);
  const shop = await shopWithLoss({ peers: [office.url] });
  await until(() => shop.quarantined().length === 0 && rootsEqual([office, shop]));
  const doc = Object.assign(new Y.Doc(), { clientID: 2 });
  const { text } = await connectSynced(office.url, NAME, "3.1.0", doc);
  for (const letter of "ba") text.insert(0, letter);
  const peers = [office, shop, await startPeer({ cluster: "test", peers: [shop.url] })];
  await until(() => peers.every((peer) => problemOf(peer, "quarantine") === `written over: "${NAME}"`));
  await settle(...peers);
  expect(await textAt(shop)).toBe("ab");
  await end(shop);
  await until(() => peers.every((peer) => problemOf(peer, "quarantine") === undefined));
});
