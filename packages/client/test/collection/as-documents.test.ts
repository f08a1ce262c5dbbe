/** Records that are also open as documents. The list sends the patches, and the document sends the typing. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, storedText, textOf } from "../clients.ts";
import {
  authorize,
  goOffline,
  intercept,
  keptValues,
  loadPumps,
  openPumps,
  put,
  shown,
  stored,
} from "./collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const PUMP = { status: "idle", note: "old", tags: ["a"], motor: { watts: 5 } };
const PATCH = { status: "scrapped", note: null, tags: ["b"], motor: { watts: 6 }, added: { by: "ann" } };
const refuseScrapping = { "": ({ after }) => (after?.data?.status === "scrapped" ? "Not allowed" : undefined) };
const dataOf = ({ doc }) => doc.getMap("data");

async function listedValues(peer) {
  await settle(peer);
  return (await peer.conflicts()).map(({ value }) => value);
}

/** Bob's value is concurrent with whatever the peer lacks. The higher client id wins. */
async function writeAsBob(peer, fields, outcome = "wins") {
  const bob = new Y.Doc();
  const { update } = (await peer.show(NAME)) ?? {};
  if (update) Y.applyUpdate(bob, update);
  bob.clientID = outcome === "wins" ? Number.MAX_SAFE_INTEGER : 1;
  for (const [key, value] of Object.entries(fields)) bob.getMap("data").set(key, value);
  await peer.importUpdate(NAME, Y.encodeStateAsUpdate(bob));
}

/** A device with a store. Its tabs share one line. */
async function startDevice(validate?) {
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, NAME, PUMP);
  const wire = await Wire.to(peer);
  const offline = crypto.randomUUID();
  const openList = async () => {
    const tab = openPumps([wire], { offline });
    await until(() => tab.pumps.state.loaded && tab.pumps.state.storage === "ready");
    return tab;
  };
  const openTab = async () => {
    const tab = await openList();
    const pump = tab.client.open(NAME);
    await until(() => pump.state.loaded && pump.state.storage === "ready");
    return { ...tab, pump };
  };
  const cut = async ({ pumps }) => {
    wire.cut();
    await until(() => pumps.state.connection === "offline");
  };
  const reconnect = async ({ client }) => {
    wire.mode = "up";
    client.reconnect();
    await outbox(client).saved();
  };
  return { peer, wire, openList, openTab, cut, reconnect };
}

describe("offline", () => {
  it("[COL10] [COL400] a stored record opens, and its typing and its patches meet only at the peer", async () => {
    const { peer, openList, openTab, cut, reconnect } = await startDevice();
    const first = await openList();
    await cut(first);
    first.client.close();
    const { client, pumps, pump } = await openTab();
    expect([dataOf(pump).toJSON(), pump.state.saved]).toEqual([PUMP, true]);

    dataOf(pump).get("motor").set("watts", 7);
    await pumps.patch(NAME, { note: "patched" });
    expect({ list: shown(pumps)[1], document: dataOf(pump).toJSON() }).toEqual({
      list: { ...PUMP, note: "patched" },
      document: { ...PUMP, motor: { watts: 7 } },
    });
    client.close();

    const next = await openTab();
    await reconnect(next);
    const expected = { ...PUMP, note: "patched", motor: { watts: 7 } };
    await expect.poll(() => [shown(next.pumps)[1], dataOf(next.pump).toJSON()]).toEqual([expected, expected]);
    expect([await stored(peer, NAME), await listedValues(peer)]).toEqual([expected, []]);
  });

  it("[COL400] a patch and typing in one field are concurrent, and the loser is listed", async () => {
    const { peer, openTab, cut, reconnect } = await startDevice();
    const tab = await openTab();
    await cut(tab);
    dataOf(tab.pump).set("note", "typed");
    await tab.pumps.patch(NAME, { note: "patched" });
    await reconnect(tab);
    const values = [(await stored(peer, NAME)).note, ...(await listedValues(peer))];
    expect(new Set(values)).toEqual(new Set(["patched", "typed"]));
  });

  it("[COL10] a new record opens without its fields, which merge with its text at the peer", async () => {
    const { peer, openList, cut, reconnect } = await startDevice();
    const tab = await openList();
    await cut(tab);
    for (const name of ["pumps/kept", "pumps/cancelled"]) {
      await tab.pumps.patch(name, { model: "CP-9" });
      const pump = tab.client.open(name);
      await until(() => pump.state.loaded);
      expect(dataOf(pump).size).toBe(0);
      textOf(pump).insert(0, "typed");
    }
    await tab.pumps.delete("pumps/cancelled");
    tab.client.close();
    await reconnect(await openList());
    expect([await stored(peer, "pumps/kept"), await storedText(peer, "pumps/kept")]).toEqual([
      { model: "CP-9" },
      "typed",
    ]);
    expect(peer.documents({ prefix: "pumps/" }).map(({ name }) => name)).toEqual([NAME, "pumps/kept"]);
  });

  it("[COL10] a new record also opens after its list has closed", async () => {
    const { client, pumps } = await goOffline(await startPeer({ authorize }), { offline: crypto.randomUUID() });
    await pumps.patch("pumps/new", { model: "CP-9" });
    pumps.close();
    const pump = client.open("pumps/new");
    await until(() => pump.state.loaded);
    expect(pump.state).toMatchObject({ saved: true, error: { code: "unavailable" } });
  });

  it("[COL10] a record is not merged with the offline copy of an earlier document of that name", async () => {
    const { peer, openTab, cut } = await startDevice();
    const first = await openTab();
    first.pump.close();
    await until(() => first.pump.state.connection === "closed");
    await peer.delete(NAME);
    await put(peer, NAME, { another: true });
    await until(() => shown(first.pumps)[1]?.another === true);
    await cut(first);
    first.client.close();

    const { pumps, pump } = await openTab();
    await until(() => pump.state.connection === "offline");
    await pumps.patch(NAME, { note: "new" });
    expect(dataOf(pump).toJSON()).toEqual(PUMP);
    expect(shown(pumps)[1]).toEqual({ another: true, note: "new" });
  });
});

describe("a discard", () => {
  const SECRET = "for another customer";

  /** Returns whether a frame or a request body that pages send from now on has a text. */
  function watchTraffic() {
    const bodies = [];
    intercept(async (_url, body, send) => {
      const response = await send();
      bodies.push(body ?? "");
      return response;
    });
    const frames = vi.spyOn(WebSocket.prototype, "send");
    onTestFinished(() => frames.mockRestore());
    const decode = (sent) =>
      typeof sent === "string" ? sent.split('"').map((field) => Buffer.from(field, "base64")) : [Buffer.from(sent)];
    return (text) => [...bodies, ...frames.mock.calls.flat()].flatMap(decode).some((bytes) => bytes.includes(text));
  }

  it("[COL400] a refused patch holds up neither typing nor, once it is discarded, the next patch", async () => {
    const { peer, openTab } = await startDevice(refuseScrapping);
    const { pumps, pump } = await openTab();
    await pumps.patch(NAME, PATCH);
    await until(() => pumps.state.records[0].refused !== undefined);
    textOf(pump).insert(0, "typed");
    dataOf(pump).get("motor").set("watts", 7);
    await pump.saved();
    await pumps.discard(NAME);
    await pumps.patch(NAME, { hours: 1 });
    await pumps.saved();
    expect(await stored(peer, NAME)).toEqual({ ...PUMP, motor: { watts: 7 }, hours: 1 });
    expect([await storedText(peer, NAME), await listedValues(peer)]).toEqual(["typed", []]);
  });

  it.each(["the same tab", "another tab"])("[COL77] an offline patch that %s discards is never sent", async (where) => {
    const { peer, openList, openTab, cut, reconnect } = await startDevice();
    const tab = await openTab();
    await cut(tab);
    await tab.pumps.patch(NAME, { note: SECRET });
    textOf(tab.pump).insert(0, "typed by Ann");
    await (where === "the same tab" ? tab : await openList()).pumps.discard(NAME);
    await until(() => shown(tab.pumps)[1].note === "old");
    const wasSent = watchTraffic();
    await reconnect(tab);
    expect({ typed: wasSent("typed by Ann"), patched: wasSent(SECRET) }).toEqual({ typed: true, patched: false });
    expect([await stored(peer, NAME), await listedValues(peer)]).toEqual([PUMP, []]);
  });

  it("[COL77] an offline patch that is discarded is not sent with an earlier one whose answer was lost", async () => {
    const { peer, wire, openTab, reconnect } = await startDevice();
    const tab = await openTab();
    await until(() => tab.pumps.state.connection === "connected");
    const { promise: isLost, resolve: lose } = Promise.withResolvers();
    intercept(async (_url, body, send) => {
      const response = await send();
      if (!body?.includes('"update"')) return response;
      wire.cut();
      lose();
      throw new TypeError("fetch failed");
    });
    await tab.pumps.patch(NAME, { status: "running" });
    await isLost;
    await until(() => tab.pumps.state.connection === "offline");
    vi.unstubAllGlobals();
    await tab.pumps.patch(NAME, { note: SECRET });
    await tab.pumps.discard(NAME);
    const wasSent = watchTraffic();
    await reconnect(tab);
    await until(() => shown(tab.pumps)[1].status === "running");
    expect([await stored(peer, NAME), await listedValues(peer)]).toEqual([{ ...PUMP, status: "running" }, []]);
    expect(wasSent(SECRET)).toBe(false);
  });

  it.each(["at once", "before a reload", "after a reload", "in another tab"])(
    "[COL77] a refused patch that has lost to a colleague is not sent again if it is discarded %s",
    async (when) => {
      const { peer, openList, openTab, cut, reconnect } = await startDevice(refuseScrapping);
      let tab = await openTab();
      await tab.pumps.patch(NAME, { status: "scrapped", note: SECRET, contact: { name: SECRET } });
      await until(() => tab.pumps.state.records[0].refused !== undefined);
      await writeAsBob(peer, { note: "Bob's", contact: "Bob's" });
      await until(() => dataOf(tab.pump).get("note") === "Bob's");
      await cut(tab);
      dataOf(tab.pump).set("remark", "typed by Ann");
      if (when === "after a reload") tab.client.close();
      const discarding = ["after a reload", "in another tab"].includes(when) ? await openList() : tab;
      await discarding.pumps.discard(NAME);
      if (when.endsWith("reload")) {
        discarding.client.close();
        tab = await openTab();
      }
      await until(() => shown(tab.pumps)[1].status === "idle");
      const wasSent = watchTraffic();
      await reconnect(tab);
      expect({ typed: wasSent("typed by Ann"), patched: wasSent(SECRET) }).toEqual({ typed: true, patched: false });
      expect(await listedValues(peer)).toEqual([]);
    },
  );

  it("[COL400] of a refused new record leaves a colleague's newer value in the record of that name", async () => {
    const { peer, openList, cut, reconnect } = await startDevice(refuseScrapping);
    await peer.delete(NAME);
    const tab = await openList();
    const pump = tab.client.open(NAME);
    await until(() => pump.state.connection === "connected");
    await tab.pumps.patch(NAME, { status: "scrapped", note: "Ann's" });
    await until(() => tab.pumps.state.records[0].refused !== undefined);
    await writeAsBob(peer, { note: "older", guest: "Bob" }, "loses");
    await until(() => shown(tab.pumps)[1].guest && dataOf(pump).has("guest"));
    await cut(tab);
    await tab.pumps.discard(NAME);
    await writeAsBob(peer, { note: "newer" }, "loses");
    await reconnect(tab);
    await expect.poll(() => dataOf(pump).get("note")).toBe("newer");
    expect([await stored(peer, NAME), await listedValues(peer)]).toEqual([{ note: "newer", guest: "Bob" }, []]);
  });
});

it("[COL400] a refused new record gives nothing to a colleague's record that is open under its name", async () => {
  const peer = await startPeer({ authorize, validate: refuseScrapping, query: false });
  const { client, pumps } = await loadPumps([peer], { offline: crypto.randomUUID() });
  await pumps.patch(NAME, { status: "scrapped" });
  await until(() => !!pumps.state.records[0].refused);
  await put(peer, NAME, { owner: "Bob" });
  await until(() => pumps.state.records[0].value.owner === "Bob");
  const form = client.open(NAME);
  await until(() => form.state.connection === "connected");
  await pumps.patch(NAME, { owner: "Ann" });
  await form.saved();
  expect(await stored(peer, NAME)).toEqual({ owner: "Bob" });
  await pumps.patch(NAME, { status: "idle" });
  await pumps.saved();
  await expect.poll(() => dataOf(form).toJSON()).toEqual({ owner: "Ann", status: "idle" });
});

describe("a list that lags behind the document", () => {
  /** The list's requests and answers wait until `release` is called. */
  async function startLagging({ template, validate } = {}) {
    const peer = await startPeer({ authorize, validate, query: false });
    if (template) await peer.importUpdate(NAME, Y.encodeStateAsUpdate(template));
    await put(peer, NAME, PUMP);
    const line = Promise.withResolvers();
    let held = Promise.resolve();
    intercept(async (_url, _body, send) => {
      await held;
      return send().finally(() => held);
    });
    const { client, pumps } = await loadPumps([peer]);
    const pump = client.open(NAME);
    await until(() => pump.state.connection === "connected");
    held = line.promise;
    const release = () => {
      line.resolve();
      return pumps.saved();
    };
    return { peer, client, pumps, pump, release };
  }

  it.each([
    ["a value", { note: "Bob" }, { note: "Ann" }],
    ["a value with nothing", { note: "Bob" }, { note: null }],
    ["a nested value", { motor: { watts: "Bob" } }, { motor: { watts: "Ann" } }],
    ["an object with nothing", { motor: { watts: "Bob" } }, { motor: null }],
    ["an array", { tags: ["a", "Bob"] }, { tags: ["a", "Ann"] }],
  ])("[COL400] loses nothing if it replaces %s", async (_, unseen, patch) => {
    const { peer, pumps, pump, release } = await startLagging();
    await put(peer, NAME, unseen);
    await expect.poll(() => dataOf(pump).toJSON()).toMatchObject(unseen);
    await pumps.patch(NAME, patch);
    await release();
    const reachable = JSON.stringify([await stored(peer, NAME), await listedValues(peer)]);
    for (const word of JSON.stringify([unseen, patch]).match(/Ann|Bob/g)) expect(reachable).toContain(word);
  });

  it.each([
    ["changes a template's array", { tags: ["Ann", "a"] }, { tags: ["Ann", "a", "Bob"] }, []],
    ["changes a template's text", { note: "Ann old" }, { note: "Ann old Bob" }, []],
    ["removes a template's array", { tags: null }, { tags: undefined }, [["Bob"]]],
  ])("[COL400] %s, and the unseen change is kept", async (_, patch, merged, listed) => {
    const template = Object.assign(new Y.Doc(), { clientID: 0 });
    template.getMap("data").set("tags", Y.Array.from(PUMP.tags));
    template.getMap("data").set("note", new Y.Text(PUMP.note));
    const { peer, pumps, pump, release } = await startLagging({ template });
    const unseen = { tags: ["a", "Bob"], note: "old Bob" };
    await put(peer, NAME, unseen);
    await expect.poll(() => dataOf(pump).toJSON()).toMatchObject(unseen);
    await pumps.patch(NAME, patch);
    await release();
    expect(await stored(peer, NAME)).toEqual({ ...PUMP, ...unseen, ...merged });
    expect(await listedValues(peer)).toEqual(listed);
  });

  it("[COL400] keeps the unseen value if it deletes the record", async () => {
    const { peer, pumps, pump, release } = await startLagging();
    await put(peer, NAME, { note: "Bob" });
    await until(() => dataOf(pump).get("note") === "Bob");
    await pumps.delete(NAME);
    await release();
    expect(await stored(peer, NAME)).toBeUndefined();
    expect(await listedValues(peer)).toEqual([[{ root: "data", path: ["note"], value: "Bob" }]]);
  });

  it("[COL400] keeps its unsent patch if the record is changed and deleted", async () => {
    const { peer, pumps, release } = await startLagging();
    await pumps.patch(NAME, { note: "Ann" });
    await writeAsBob(peer, { note: "Bob" });
    await peer.delete(NAME);
    await release();
    await settle(peer);
    expect((await keptValues(peer)).map(({ note }) => note)).toContain("Ann");
  });

  it.each([
    ["wins", "Ann"],
    ["loses", "Bob"],
  ])(
    "[COL400] has its refused patch corrected after an unseen value that %s, and the loser is listed",
    async (outcome, loser) => {
      const validate = { [NAME]: ({ after }) => (after.data.hours > 24 ? "Too many hours" : undefined) };
      const { peer, pumps, release } = await startLagging({ validate });
      await pumps.patch(NAME, { note: "Ann", hours: 25 });
      await writeAsBob(peer, { note: "Bob" }, outcome);
      await expect(release()).rejects.toMatchObject({ code: "invalid" });
      await pumps.patch(NAME, { hours: 1 });
      await pumps.saved();
      expect(await listedValues(peer)).toEqual([loser]);
    },
  );

  it("[COL73] has its patch follow the record's rename, also after typing in a document that has not loaded", async () => {
    const { peer, client, pumps, pump, release } = await startLagging();
    pump.close();
    await until(() => pump.state.connection === "closed");
    await peer.rename(NAME, "pumps/2");
    await put(peer, NAME, { note: "unrelated" });
    const unloaded = client.open(NAME);
    unloaded.doc.getText("text").insert(0, "typed");
    await pumps.patch(NAME, { hours: 3 });
    await unloaded.saved();
    await release();
    expect(await stored(peer, NAME)).toEqual({ note: "unrelated" });
    expect(await stored(peer, "pumps/2")).toEqual({ ...PUMP, hours: 3 });
  });
});
