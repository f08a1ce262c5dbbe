/** The slots for long polls, with Node's Web Locks and the globals of a page. */
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { Poller } from "../../src/net/long-poll.ts";
import { startClient } from "../clients.ts";
import { authorize, intercept, put } from "../collection/collections.ts";

const longPoll = (url, poll) => new Poller(() => {}).run(url, poll);

it.each([
  ["a visible tab", { document: { hidden: false } }, 4],
  ["a hidden tab", { document: { hidden: true } }, 2],
  ["a worker", {}, 4],
  ["a visible tab without Web Locks", { document: { hidden: false }, navigator: {} }, 4],
  ["a hidden tab without Web Locks", { document: { hidden: true }, navigator: {} }, 0],
  ["Node.js", { location: undefined }, 6],
])("[WEB40] %s holds a limited number of polls per host", async (what, globals, count) => {
  for (const [name, value] of Object.entries({ location: {}, ...globals })) vi.stubGlobal(name, value);
  onTestFinished(() => void vi.unstubAllGlobals());
  const url = `ws://${what.replaceAll(" ", "-")}.test`;
  const { promise: answered, resolve: answer } = Promise.withResolvers<void>();
  const held: boolean[] = [];
  const polls = Array.from({ length: 6 }, (_, index) =>
    longPoll(`${url}/${index}`, (mayHold) => (held.push(mayHold), answered)),
  );
  await expect.poll(() => held).toHaveLength(6);
  expect(held.filter(Boolean)).toHaveLength(count);
  expect(await longPoll(`${url}:81`, async (mayHold) => mayHold)).toBe(count > 0);
  answer();
  await Promise.all(polls);
  await expect.poll(() => longPoll(url, async (mayHold) => mayHold)).toBe(count > 0);
});

it("[WEB141] a busy list keeps its slot from other lists, but not from documents", async () => {
  vi.stubGlobal("location", {});
  onTestFinished(() => void vi.unstubAllGlobals());
  const holds = (poller) => poller.run("ws://busy.test", async (mayHold) => mayHold);
  const busy = Array.from({ length: 4 }, () => new Poller(() => {}));
  for (const poller of busy) await poller.run("ws://busy.test", async () => poller.noteChange());
  const idle = new Poller(() => {});
  expect({ idle: await holds(idle), busy: await holds(busy[0]) }).toEqual({ idle: false, busy: true });
  busy[0].close();
  await expect.poll(() => holds(idle)).toBe(true);
  idle.noteChange();
  await expect.poll(() => holds(idle)).toBe(true);
  expect(await holds(new Poller())).toBe(true);
});

it.for([
  ["collection", (client, prefix) => collection(client, prefix)],
  ["list", (client, prefix) => client.list(prefix)],
])("[WEB141] a busy %s takes the slot of an idle one, which stays connected", LONG, async ([, open]) => {
  const peer = await startPeer({ authorize, query: false });
  vi.stubGlobal("location", {});
  const held = new Set();
  const interrupted = [];
  intercept((url, body, send) => {
    const { prefix, waitMs } = Object.fromEntries(new URL(url).searchParams);
    const answer = send();
    if (Number(waitMs)) held.add(prefix);
    const ended = body?.includes('"stay"') ? answer.then((response) => response.clone().text()) : answer;
    ended.catch(() => interrupted.push(prefix));
    return answer;
  });
  const client = startClient({ peers: [peer.url], token: "ann" });
  const idle = ["a/", "b/", "c/", "d/"].map((prefix) => open(client, prefix));
  await until(() => held.size === idle.length);
  const board = open(client, "board/");
  await until(() => board.state.connection === "connected");
  const errors = [];
  for (const list of idle) list.subscribe(({ error }) => error && errors.push(error));
  await put(peer, "board/1", { step: 1 });
  await until(() => held.has("board/") && interrupted.length > 0);
  expect({ interrupted: interrupted.length, errors }).toEqual({ interrupted: 1, errors: [] });
});

it("[WEB1600] an open response keeps its slot from other lists, and leaves the last slots to ordinary polls", async () => {
  vi.stubGlobal("location", {});
  onTestFinished(() => void vi.unstubAllGlobals());
  const lists = Array.from({ length: 4 }, () => {
    const list = { isOpen: false };
    const close = () => (list.isOpen = false);
    return Object.assign(list, { poller: new Poller(close, () => list.isOpen) });
  });
  const poll = (list, hasChange = false) =>
    list.poller.run("ws://open.test", async (mayHold) => {
      if (hasChange) list.poller.noteChange();
      list.isOpen = mayHold && list.poller.mayStay;
    });
  const areOpen = () => lists.map(({ isOpen }) => isOpen);
  for (const list of lists) await poll(list);
  expect(areOpen()).toEqual([true, true, false, false]);
  for (const list of lists) await expect.poll(() => poll(list, true).then(() => list.isOpen)).toBe(true);
  const holds = (poller) => poller.run("ws://open.test", async (mayHold) => mayHold);
  expect(await holds(new Poller(() => {}))).toBe(false);
  // A document takes a slot even while its list waits for the next answer.
  const { promise: answered, resolve: answer } = Promise.withResolvers<void>();
  const waiting = lists.map(({ poller }) => poller.run("ws://open.test", () => answered));
  expect(await holds(new Poller())).toBe(true);
  expect(areOpen().filter(Boolean)).toHaveLength(3);
  answer();
  await Promise.all(waiting);
});
