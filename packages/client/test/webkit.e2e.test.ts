/** The client's main scenarios in WebKitGTK, and the faults of storage that only WebKit has. */
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { launchWebKit } from "@yarrow/browsers/webkit";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { TRANSPORTS, Wire, storedText } from "./clients.ts";
import { authorize, put, stored } from "./collection/collections.ts";
import { bundle, serve } from "./site.ts";

const PHOTO_BYTES = 200_000;
const PAGE = `
  import { connect } from "@yarrow/client";
  import { collection } from "@yarrow/client/collection";
  import { addFile, fileUrl, uploads } from "@yarrow/client/files";
  import { outbox } from "@yarrow/client/outbox";

  window.errors = [];
  onerror = onunhandledrejection = (error) => void errors.push(String(error.reason ?? error));
  onpageshow = ({ persisted }) => (window.wasCached = persisted);
  window.client = connect({ peers: new URLSearchParams(location.search).getAll("peer"), token: "ann", offline: "ann" });
  window.note = client.open("note");
  window.orders = collection(client, "orders/", { where: { status: "open" } });
  window.box = outbox(client);
  window.files = uploads(client);
  window.sell = async (article) => {
    note.doc.getText("body").insert(note.doc.getText("body").length, article + ",");
    await orders.patch("orders/" + article, { status: "open" });
    return photograph(article);
  };
  window.photograph = (article) =>
    addFile(client, "orders/" + article, new Blob([article.padEnd(${PHOTO_BYTES})], { type: "image/jpeg" }));
  window.photo = async (article, id) => {
    const blob = await (await fetch(await fileUrl(client, "orders/" + article, id))).blob();
    return [(await blob.text()).trim(), blob.size, blob.type];
  };`;
const SHOWN = `[note.doc.getText("body").toJSON(), ...orders.state.records.map(({ name }) => name)]`;
const IS_STORED = `[note, orders, files].every(({ state }) => state.storage === "ready")
  && files.state.pending.every(({ stored }) => stored)`;
const IS_IN_SYNC = `[note, orders].every(({ state }) => state.connection === "connected") && box.state.saved`;
const DATABASES = "indexedDB.databases().then((found) => found.map(({ name }) => name))";

let script;
beforeAll(() => void (script = bundle(PAGE)));

const soon = (tab, expression) => expect.poll(() => tab.evaluate(expression), { interval: 50, message: expression });

async function startDevice(options = {}) {
  const peer = await startPeer({ authorize, cluster: "test" });
  const wire = await Wire.to(peer);
  const origin = await serve({ "/page.js": script, "/empty": (response) => response.end("<!doctype html>") });
  const home = temporaryFolder();
  const device = {
    peer,
    wire,
    origin,
    url: `${origin}/?peer=${wire.url}`,
    browser: await launchWebKit(home, options),
    async open(url = device.url) {
      const tab = await device.browser.newPage();
      await tab.goto(url);
      return tab;
    },
    async openInSync(url?) {
      const tab = await device.open(url);
      await soon(tab, IS_IN_SYNC).toBe(true);
      return tab;
    },
    /** Kills the browser, and starts it again. */
    async restart(url?) {
      await device.browser.close();
      device.browser = await launchWebKit(home, options);
      return device.open(url);
    },
  };
  onTestFinished(() => device.browser.close());
  return device;
}

/** Types, creates an order and adds its photo. Returns the photo's id once all three are stored. */
async function sell(tab, article) {
  const id = await tab.evaluate(`sell("${article}")`);
  await soon(tab, IS_STORED).toBe(true);
  return id;
}

/** `photos` has the id of each article's photo, in the order of the sales. */
async function expectSaved(peer, tab, photos) {
  await soon(tab, IS_IN_SYNC).toBe(true);
  expect(await storedText(peer)).toBe(`${Object.keys(photos).join()},`);
  for (const [article, id] of Object.entries<string>(photos)) {
    expect(await stored(peer, `orders/${article}`)).toEqual({ status: "open" });
    expect(await idsOf(peer, `orders/${article}`)).toEqual([id]);
    expect(await tab.evaluate(`photo("${article}", "${id}")`)).toEqual([article, PHOTO_BYTES, "image/jpeg"]);
  }
  expect(await tab.evaluate("errors")).toEqual([]);
}

it.each(TRANSPORTS)(
  "[WEB120] the offline work of two tabs survives a kill of the browser, and is saved once over %s",
  async (transport) => {
    const device = await startDevice();
    const { peer, wire } = device;
    wire.refusesUpgrades = transport === "http";
    await put(peer, "orders/paid", { status: "paid" });
    const [first, second] = [await device.openInSync(), await device.openInSync()];
    wire.cut();
    const cake = await sell(first, "cake");
    await soon(second, SHOWN).toEqual(["cake,", "orders/cake"]);
    const tea = await sell(second, "tea");
    await soon(first, SHOWN).toEqual(["cake,tea,", "orders/cake", "orders/tea"]);

    const tab = await device.restart();
    await soon(tab, SHOWN).toEqual(["cake,tea,", "orders/cake", "orders/tea"]);
    await soon(tab, "box.state.items.length").toBe(5);
    expect(await tab.evaluate(`photo("tea", "${tea}")`)).toEqual(["tea", PHOTO_BYTES, "image/jpeg"]);
    wire.mode = "up";
    await expectSaved(peer, tab, { cake, tea });
    await soon(tab, "note.state.transport").toBe(transport);
  },
);

it("[WEB120] a page moves to the next peer, and follows the records there", async () => {
  const { peer, wire, url, openInSync } = await startDevice();
  const other = await startPeer({ authorize, cluster: "test", peers: [peer.url] });
  const tab = await openInSync(`${url}&peer=${other.url}`);
  wire.cut();
  await expectSaved(other, tab, { cake: await sell(tab, "cake") });
  await put(other, "orders/cake", { status: "paid" });
  await put(other, "orders/tea", { status: "open" });
  await soon(tab, SHOWN).toEqual(["cake,", "orders/tea"]);
});

it("[WEB120] a logout closes the other tab, and leaves no database", async () => {
  const { wire, openInSync } = await startDevice();
  const [first, second] = [await openInSync(), await openInSync()];
  wire.cut();
  await sell(second, "cake");
  await first.evaluate("client.logout({ discard: true })");
  await soon(second, "[note.state.connection, orders.state.connection]").toEqual(["closed", "closed"]);
  await soon(first, DATABASES).toEqual([]);
  for (const tab of [first, second]) expect(await tab.evaluate("errors")).toEqual([]);
});

it("[WEB121] work from before and after the end of the storage process survives a restart", async () => {
  const device = await startDevice();
  const first = await device.openInSync();
  device.wire.cut();
  const cake = await sell(first, "cake");
  device.browser.killStorageProcess();
  // The patch rejects if it meets the dead connection, and is then stored with the rest.
  const tea = await first.evaluate(`sell("tea").catch(() => photograph("tea"))`);
  await soon(first, IS_STORED).toBe(true);
  expect(await first.evaluate(`photo("cake", "${cake}")`)).toEqual(["cake", PHOTO_BYTES, "image/jpeg"]);

  const tab = await device.restart();
  device.wire.mode = "up";
  await expectSaved(device.peer, tab, { cake, tea });
});

it("[WEB121] after the end of the storage process, the outbox sends what an earlier visit has stored", async () => {
  const device = await startDevice();
  const tab = await device.openInSync();
  device.wire.cut();
  const cake = await sell(tab, "cake");
  await tab.evaluate(`void client.open("closed").doc.getText("body").insert(0, "unsent")`);
  await soon(tab, `client.open("closed").state.storage`).toBe("ready");
  await sell(tab, "tea");
  await tab.reload();
  await soon(tab, "box.state.items.length").toBe(6);
  device.browser.killStorageProcess();
  device.wire.mode = "up";
  await soon(tab, IS_IN_SYNC).toBe(true);
  expect(await storedText(device.peer, "closed")).toBe("unsent");
  expect(await idsOf(device.peer, "orders/cake")).toEqual([cake]);
});

it("[WEB121] a logout after the end of the storage process leaves no database", async () => {
  const device = await startDevice();
  const tab = await device.openInSync();
  await sell(tab, "cake");
  await tab.evaluate("client.close()");
  device.browser.killStorageProcess();
  // Once the page has noticed, WebKit lists no databases instead of failing.
  await soon(tab, `${DATABASES}.catch(String)`).toEqual([]);
  await tab.evaluate("client.logout({ discard: true })");
  expect(await (await device.restart(`${device.origin}/empty`)).evaluate(DATABASES)).toEqual([]);
});

it("[WEB121] a private window, which cannot store a Blob, keeps its photos through a reload and sends them", async () => {
  const { peer, wire, openInSync } = await startDevice({ isPrivate: true });
  const tab = await openInSync();
  const cake = await sell(tab, "cake");
  await expectSaved(peer, tab, { cake });
  wire.cut();
  const [jam, tea] = [await sell(tab, "jam"), await sell(tab, "tea")];
  await tab.reload();
  wire.mode = "up";
  await expectSaved(peer, tab, { cake, jam, tea });
});

it.each([
  ["before", "hold()"],
  ["while", "addEventListener('pagehide', hold)"],
])("[WEB124] a transaction that begins %s its page enters the cache does not block the next page", async (_, start) => {
  const { peer, url, openInSync } = await startDevice();
  const tab = await openInSync();
  const cake = await sell(tab, "cake");
  await soon(tab, IS_IN_SYNC).toBe(true);
  // The client's own transactions are too short to meet the navigation reliably.
  await tab.evaluate(`(async () => {
    const copy = client.storage.connect(client.storage.namespace + "note", {});
    await copy.transact(["updates"], "readonly", () => {});
    const readOn = async ({ updates }) => { for (let left = 1e6; left > 0; left--) await updates.get(0); };
    const hold = () => void copy.transact(["updates"], "default", readOn).catch(() => {});
    ${start};
  })()`);
  await tab.goto(`${url}&second`);
  await soon(tab, IS_IN_SYNC).toBe(true);
  const tea = await sell(tab, "tea");
  await expectSaved(peer, tab, { cake, tea });
  await tab.goBack();
  await soon(tab, `[wasCached, ${SHOWN}[0]]`).toEqual([true, "cake,tea,"]);
  await expectSaved(peer, tab, { cake, tea, jam: await sell(tab, "jam") });
});

it.each(["reload", "close"])(
  "[WEB125] a stored order survives a %s while its next changes are written",
  async (end) => {
    const { peer, wire, open, openInSync } = await startDevice();
    const tab = await openInSync();
    wire.cut();
    await soon(tab, "orders.state.connection").toBe("offline");
    await tab.evaluate(`orders.patch("orders/cake", { status: "open" })`);
    // Each patch replaces the stored edit. Several loops keep a transaction queued at all times.
    await tab.evaluate(`(async () => {
    window.count = 0;
    const change = () => orders.patch("orders/cake", { count: ++count }).then(change);
    for (let loops = 0; loops < 4; loops++) await new Promise((next) => (change(), setTimeout(next)));
  })()`);
    await soon(tab, "count > 12").toBe(true);
    await tab[end]();
    wire.mode = "up";
    await soon(await open(), IS_IN_SYNC).toBe(true);
    expect(await stored(peer, "orders/cake")).toEqual({ status: "open", count: expect.any(Number) });
  },
);

it.each([false, true])(
  "[WEB121] a page that returns from the cache after a logout is closed, and changes no storage (new login: %s)",
  async (hasLoggedIn) => {
    const { wire, url, open, openInSync } = await startDevice();
    const tab = await openInSync();
    await sell(tab, "cake");
    await soon(tab, IS_IN_SYNC).toBe(true);
    await tab.goto(`${url}&second`);
    await tab.evaluate("client.logout()");
    if (hasLoggedIn) {
      const later = await openInSync();
      wire.cut();
      await sell(later, "tea");
      await later.close();
    }
    await tab.goBack();
    await soon(tab, "[wasCached, location.href]").toEqual([true, url]);
    await soon(tab, "[note.state.connection, orders.state.connection]").toEqual(["closed", "closed"]);
    if (hasLoggedIn) await soon(await open(), SHOWN).toEqual(["cake,tea,", "orders/cake", "orders/tea"]);
    else expect(await tab.evaluate(DATABASES)).toEqual([]);
  },
);
