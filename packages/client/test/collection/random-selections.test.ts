/** Devices with overlapping selections go offline, reload and move between cut-off peers. The seed fixes their actions. */
import { setMaxListeners } from "node:events";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { randomOf } from "@yarrow/content/test/stream-documents.ts";
import { heal } from "@yarrow/core/test/features/conflicts/outage.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startLine, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { Wire, startClient } from "../clients.ts";
import { authorize, put, stored } from "./collections.ts";

useIndexedDb();

const STEPS = 120;
const STATUSES = ["open", "paid", "void"];
const WHERES = [
  { status: "open" },
  { status: { $in: ["open", "paid"] } },
  { status: { $ne: "open" }, total: { $lt: 2 } },
  {},
];
/** Only the latter are ever deleted, so the former must end with every edit. */
const [LASTING, PASSING] = ["abcde", "vwxyz"].map((letters) => letters.split("").map((letter) => `orders/${letter}`));

it.each(seeds(3))("[COL30] each list ends equal to the peer's, and no edit is lost (seed %i)", LONG, async (seed) => {
  const { below, pick } = randomOf(seed);
  const peers = await startLine(2, { authorize, indexes: ["status"] });
  // The browser's event ends the delay before the next attempt.
  const network = new EventTarget();
  setMaxListeners(0, network);
  vi.stubGlobal("addEventListener", network.addEventListener.bind(network));
  onTestFinished(() => void vi.unstubAllGlobals());
  const marks = [];
  const write = async (patch, name = pick([...LASTING, ...PASSING])) => {
    const mark = `mark${marks.length}`;
    const text = below(10) ? {} : { text: "x".repeat(1000) };
    await patch(name, {
      [mark]: 1,
      ...text,
      ...pick([{}, { total: below(3) }, ...STATUSES.map((status) => ({ status }))]),
    });
    marks.push([name, mark]);
  };
  for (const name of [...LASTING.slice(1), ...PASSING]) await put(peers[0], name, { status: pick(STATUSES), total: 1 });
  await settle(...peers);

  const reload = async (tab) => {
    tab.client?.close();
    tab.client = startClient({ peers: tab.wires.map(({ url }) => url), token: "ann", offline: tab.offline });
    tab.lists = [pick(WHERES), pick(WHERES)].map((where) => ({
      where,
      list: collection(tab.client, "orders/", { where }),
    }));
    await until(() => tab.lists.every(({ list }) => list.state.connection !== "connecting"));
  };
  const move = (tab, to) => {
    tab.wires.forEach((wire, index) => (index === to ? (wire.mode = "up") : wire.cut()));
    network.dispatchEvent(new Event("online"));
  };
  const [one, other] = [crypto.randomUUID(), crypto.randomUUID()];
  const tabs = [];
  for (const offline of [one, one, other])
    tabs.push({ offline, wires: [await Wire.to(peers[0]), await Wire.to(peers[1])] });
  for (const tab of tabs) await reload(tab);

  for (let step = 0; step < STEPS; step++) {
    const [tab, peer, action] = [pick(tabs), pick(peers), below(20)];
    const { list } = pick(tab.lists);
    if (action < 7) await write(list.patch);
    else if (action < 10) await write((name, patch) => put(peer, name, patch));
    else if (action < 11) await list.delete(pick(PASSING)).catch(({ code }) => expect(code).toBe("unavailable"));
    else if (action < 12) await peer.writeRecords([{ name: pick(PASSING), delete: true }]);
    else if (action < 15) move(tab, below(3));
    else if (action < 18) await reload(tab);
    else if (action < 19) await peers[1].pauseLinks(below(3) > 0);
    else await until(() => list.state.saved || !!list.state.error);
  }

  await heal(peers);
  for (const tab of tabs) move(tab, below(2));
  const lists = tabs.flatMap((tab) => tab.lists);
  await Promise.all(lists.map(({ list }) => list.saved()));
  await settle(...peers);
  for (const { where, list } of lists) {
    const expected = await Array.fromAsync(peers[0].records({ prefix: "orders/", where }));
    await expect.poll(() => list.state.records.map(({ name, value }) => ({ name, value }))).toEqual(expected);
  }
  for (const [name, mark] of marks)
    if (LASTING.includes(name)) expect(await stored(peers[0], name), name).toHaveProperty(mark);
});
