/** Tabs that Chromium freezes, as phones do in the background. They still get the messages of other tabs. */
import { expect, it, onTestFinished } from "vitest";
import { launchFreezable } from "@yarrow/browsers/freezable";
import { seeds } from "@yarrow/testing/rounds";
import { Random } from "@yarrow/core/test/faults/random.ts";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { Wire, storedText } from "./clients.ts";
import { authorize, put, stored } from "./collection/collections.ts";
import { bundle, serve } from "./site.ts";

/** `work` makes one change of each kind, and notes in `done` those that the client has taken or reported as stored. */
const PAGE = `
  import { connect } from "@yarrow/client";
  import { collection } from "@yarrow/client/collection";
  import { addFile, uploads } from "@yarrow/client/files";
  import { forget, outbox } from "@yarrow/client/outbox";

  const client = connect({ peers: [location.hash.slice(1)], token: "ann", offline: "ann" });
  const tasks = collection(client, "tasks/");
  const box = outbox(client);
  const note = client.open("note");
  const files = uploads(client);
  const done = { patches: [], words: [], files: [] };
  const troubles = [];
  for (const part of [tasks, note, files]) part.subscribe(({ storage }) => storage === "failed" && troubles.push(storage));
  box.subscribe(({ items }) => troubles.push(...items.flatMap(({ error }) => error?.message ?? [])));
  files.subscribe(({ pending }) => (done.files = [...new Set([...done.files, ...pending.flatMap((one) => (one.stored ? one.id : []))])]));

  async function work() {
    const word = "<" + crypto.randomUUID() + ">";
    note.doc.getText("body").insert(0, word);
    done.words.push(word);
    if (files.state.pending.length < 2) addFile(client, "tasks/1", new Blob([word]));
    await tasks.patch("tasks/1", { [word]: true });
    done.patches.push(word);
  }
  const isReady = () => [tasks, note].every(({ state }) => state.loaded && state.storage === "ready");
  const keepWorking = () => work().then(() => setTimeout(() => window.isDone || keepWorking(), 30));
  Object.assign(window, { client, tasks, box, done, troubles, work, keepWorking, isReady, forget, collection });`;

const soon = (tab, expression) => expect.poll(() => tab.evaluate(expression), { interval: 50, message: expression });

async function startDevice() {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, "tasks/1", { title: "One" });
  await put(peer, "old/1", { title: "Old" });
  const wire = await Wire.to(peer);
  const origin = await serve({ "/page.js": bundle(PAGE) });
  const browser = await launchFreezable(temporaryFolder());
  onTestFinished(() => browser.close());
  async function open() {
    const tab = await browser.open(`${origin}/#${wire.url}`);
    await soon(tab, "window.isReady?.()").toBe(true);
    return tab;
  }
  return { peer, wire, open };
}

async function expectSaved(peer, done) {
  const text = await storedText(peer);
  expect(done.words.filter((word) => text.split(word).length !== 2)).toEqual([]);
  expect(Object.keys(await stored(peer, "tasks/1"))).toEqual(expect.arrayContaining(done.patches));
  expect(await idsOf(peer, "tasks/1")).toEqual(expect.arrayContaining(done.files));
}

it.each(seeds(6))("[WEB1203] two tabs work beside one that is frozen at any moment (seed %i)", async (seed) => {
  const random = new Random(Math.imul(seed, 0x9e3779b1)).fork();
  const { peer, wire, open } = await startDevice();
  const [frozen, ...others] = random.shuffled([await open(), await open(), await open()]);
  for (const tab of [frozen, ...others]) await tab.evaluate("void keepWorking()");
  await frozen.evaluate(`void collection(client, "old/")`);
  if (seed % 3 === 0) wire.cut();
  await frozen.evaluate(`new Promise((resolve) => setTimeout(resolve, ${random.between(0, 500)}))`);
  await frozen.freeze();
  wire.mode = "up";

  for (const tab of others) await tab.evaluate("(window.isDone = true), work()");
  await others[0].evaluate(`forget(client, "old/")`);
  for (const tab of others) await tab.evaluate("client.reconnect(), box.saved()");
  for (const tab of [frozen, ...others]) await expectSaved(peer, await tab.evaluate("done"));
  for (const tab of others) expect(await tab.evaluate("troubles")).toEqual([]);

  if (seed % 2) return void (await frozen.close());
  await frozen.resume();
  await frozen.evaluate("(window.isDone = true), work().then(() => box.saved())");
  await expectSaved(peer, await frozen.evaluate("done"));
  await soon(frozen, "tasks.state.records[0].value").toEqual(await stored(peer, "tasks/1"));
  expect(await frozen.evaluate("troubles")).toEqual([]);
  expect(await peer.conflicts()).toEqual([]);
});

it("[WEB1203] a tab stores what it changes as it freezes, and another logs out and in beside it", async () => {
  const { peer, wire, open } = await startDevice();
  const frozen = await open();
  const other = await open();
  await frozen.evaluate(`document.addEventListener("freeze", () => void work())`);
  await frozen.freeze();
  const [word] = await frozen.evaluate("done.words");
  await other.evaluate("client.logout()");
  await expectSaved(peer, { words: [word], patches: [word], files: [] });
  expect(await idsOf(peer, "tasks/1")).toHaveLength(1);
  const countRows = `indexedDB.databases().then((all) => Promise.all(all.map(({ name }) => new Promise((resolve) => {
    indexedDB.open(name).onsuccess = ({ target: { result: database } }) => {
      const names = [...database.objectStoreNames];
      const transaction = database.transaction(names);
      const counts = names.map((store) => transaction.objectStore(store).count());
      transaction.oncomplete = () => resolve(counts.reduce((sum, { result }) => sum + result, 0));
      database.close();
    };
  }))))`;
  expect((await other.evaluate(countRows)).filter(Boolean)).toEqual([]);

  const next = await open();
  wire.cut();
  await next.evaluate("work()");
  await frozen.resume();
  await soon(frozen, "tasks.state.connection").toBe("closed");
  wire.mode = "up";
  await next.evaluate("client.reconnect(), box.saved()");
  await expectSaved(peer, await next.evaluate("done"));
  expect(await next.evaluate("troubles")).toEqual([]);
});
