/** The queue of calls in real browsers, whose transactions end with their page and wait for those of other tabs. */
import { describe, expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { FIREFOX, launchFirefox } from "@yarrow/browsers/firefox";
import { launchWebKit } from "@yarrow/browsers/webkit";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { Wire } from "../clients.ts";
import { bundle, serve } from "../site.ts";
import { authorize, put, stored } from "./collections.ts";

const OPEN_LIST = `
  import { connect } from "@yarrow/client";
  import { collection } from "@yarrow/client/collection";

  const peers = new URLSearchParams(location.search).getAll("peer");
  const list = collection(connect({ peers, token: "ann", offline: "ann" }), "forms/");
  const isReady = ({ loaded, storage }) => loaded && storage === "ready";
  const ready = new Promise((resolve) => list.subscribe((state) => isReady(state) && resolve()));`;

const PAGE = `${OPEN_LIST}
  window.list = list;
  window.storageStates = new Set();
  void ready.then(() => {
    window.isReady = true;
    list.subscribe(({ storage }) => storageStates.add(storage));
  });`;

/** To the store, a worker is another tab. It stops with open writes of its queue and rows, until the site answers. */
const STOPPING_WORKER = `${OPEN_LIST}
  function stop() {
    const request = new XMLHttpRequest();
    request.open("GET", "/stop", false);
    request.send();
  }

  const { transaction } = IDBDatabase.prototype;
  let records;
  let isDue = false;
  IDBDatabase.prototype.transaction = function (names, mode, options) {
    const started = transaction.call(this, names, mode, options);
    if (this.name.endsWith("records")) records = this;
    if (!isDue || mode !== "readwrite" || !this.name.endsWith("queue")) return started;
    isDue = false;
    started.objectStore(names[0]).get(0).onsuccess = () => {
      transaction.call(records, [...records.objectStoreNames], "readwrite").objectStore("rows").get(0);
      stop();
    };
    return started;
  };
  void ready.then(() => {
    isDue = true;
    return list.patch("forms/2", { by: "worker" });
  });`;

/** Each calls `save` and leaves the page. */
const WAYS_TO_LEAVE = {
  "before a reload": "save(); location.reload()",
  "before a link": "save(); location.href += '&next'",
  "in beforeunload": "addEventListener('beforeunload', () => void save()); location.reload()",
  "in pagehide, at a reload": "addEventListener('pagehide', save); location.reload()",
  "in pagehide, at a link": "addEventListener('pagehide', save); location.href += '&next'",
};
/** WebKit sends a transaction's requests only after its storage process has answered, which can be too late for the page. */
const WAYS_TO_LEAVE_WEBKIT = {
  "before a reload": "save().then(() => location.reload())",
  "before a link": "save().then(() => (location.href += '&next'))",
};
const ROUNDS = 2;

/** Each resolves to something with `newPage` and `close`. */
const BROWSERS = {
  Chromium: async () => withProfile(await launchBrowser()),
  ...(FIREFOX && { Firefox: async () => withProfile(await launchFirefox()) }),
  ...(process.env["YARROW_TEST_WEBKIT"] && { WebKit: () => launchWebKit(temporaryFolder()) }),
};

async function withProfile(browser) {
  const profile = await browser.newContext();
  return { newPage: () => profile.newPage(), close: () => browser.close() };
}

const soon = (tab, expression) => expect.poll(() => tab.evaluate(expression), { interval: 50, message: expression });

describe.each(Object.keys(BROWSERS))("%s", (name) => {
  async function openForm(paths = {}) {
    const peer = await startPeer({ authorize });
    await put(peer, "forms/1", { title: "Visit" });
    const wire = await Wire.to(peer);
    const origin = await serve({ "/page.js": bundle(PAGE), ...paths });
    const browser = await BROWSERS[name]();
    onTestFinished(() => browser.close());
    const tab = await browser.newPage();
    await tab.goto(`${origin}/?peer=${wire.url}`);
    await soon(tab, "window.isReady").toBe(true);
    return { peer, wire, tab };
  }

  it("[COL431] a patch that a page makes as it leaves is kept", async () => {
    const { peer, wire, tab } = await openForm();
    // The next page needs the stored row, and a saved patch shows that it has been written.
    await tab.evaluate(`list.patch("forms/1", { title: "Form" }).then(() => list.saved())`);
    wire.cut();
    const expected = { title: "Form" };
    for (const [way, leave] of Object.entries(name === "WebKit" ? WAYS_TO_LEAVE_WEBKIT : WAYS_TO_LEAVE)) {
      for (let round = 0; round < ROUNDS; round++) {
        const patch = { [`${way} ${round}`]: true };
        Object.assign(expected, patch);
        const save = `const save = () => list.patch("forms/1", ${JSON.stringify(patch)})`;
        await tab.evaluate(`void (window.isReady = false, setTimeout(() => { ${save}; ${leave} }))`);
        await soon(tab, "window.isReady").toBe(true);
      }
    }
    expect(await tab.evaluate("list.state.records[0].value")).toEqual(expected);
    wire.mode = "up";
    await tab.reload();
    await expect.poll(() => stored(peer, "forms/1")).toEqual(expected);
  });

  it("[COL432] a patch is stored and sent beside a tab that has stopped in a write", async () => {
    const { promise: stopped, resolve } = Promise.withResolvers();
    const { peer, tab } = await openForm({ "/worker.js": bundle(STOPPING_WORKER), "/stop": resolve });
    await tab.evaluate(`void (window.worker = new Worker("/worker.js" + location.search))`);
    const response = await stopped;
    await tab.evaluate(`list.patch("forms/1", { by: "page" })`);
    await expect.poll(() => stored(peer, "forms/1")).toEqual({ title: "Visit", by: "page" });
    expect(await tab.evaluate("[...storageStates]")).toEqual(["ready"]);

    response.end();
    await expect.poll(() => stored(peer, "forms/2")).toEqual({ by: "worker" });
    await tab.evaluate("list.saved()");
    expect(await tab.evaluate("[...storageStates]")).toEqual(["ready"]);
    expect(await peer.conflicts()).toEqual([]);
  });
});
