/** The conflicts of a document or record, as a page lists and settles them. */
import { expect, it, onTestFinished } from "vitest";
import * as Y from "yjs";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { conflicts } from "../src/extras.ts";
import { Wire, openConnected, startClient, storedText, textOf } from "./clients.ts";

const NAME = "wards/../7 east";
const authorize = ({ token }) => ({ user: token, access: token === "rita" ? "read" : "write" });

function follow(peer, user, name) {
  const list = conflicts(startClient({ peers: [peer.url], token: user }), name);
  onTestFinished(() => list.close());
  return list;
}

/** Ann writes "15" and Bob, whose line is cut, writes "20". */
async function startClash() {
  const peer = await startPeer({ authorize });
  await peer.write(NAME, "Give 10 mg", { format: "text", root: "body" });
  const wire = await Wire.to(peer);
  const ann = await openConnected({ peers: [peer.url], token: "ann" }, NAME);
  const bob = await openConnected({ peers: [wire.url], token: "bob" }, NAME);
  const lists = { ann: follow(peer, "ann", NAME), bob: follow(wire, "bob", NAME) };
  await until(() => lists.ann.state.loaded && lists.bob.state.loaded && textOf(bob).length > 0);
  wire.cut();
  textOf(ann).applyDelta([{ retain: 6 }, { delete: 1 }, { insert: "5" }]);
  await ann.saved();
  textOf(bob).applyDelta([{ retain: 5 }, { delete: 1 }, { insert: "2" }]);
  wire.mode = "up";
  await until(() => Object.values(lists).every(({ state }) => state.conflicts.length === 2));
  return { peer, wire, ann, lists };
}

it("[WEB390] both users get the sides of a word with its position, and one restore settles it for both", async () => {
  const { peer, ann, lists } = await startClash();
  const sides = Object.fromEntries(lists.ann.state.conflicts.map((conflict) => [conflict.by, conflict]));
  expect([sides.ann.word.text, sides.bob.word.text]).toEqual(["15", "20"]);
  textOf(ann).insert(0, "Now: ");
  const indexOf = (position) => Y.createAbsolutePositionFromRelativePosition(position, ann.doc).index;
  expect(textOf(ann).toJSON().slice(indexOf(sides.bob.word.from), indexOf(sides.bob.word.to))).toBe("25");
  await ann.saved();

  await lists.bob.restore(sides.ann.id);
  expect(await storedText(peer, NAME)).toBe("Now: Give 15 mg");
  await until(() => Object.values(lists).every(({ state }) => state.conflicts.length === 0));
  await expect(lists.ann.restore(sides.bob.id)).rejects.toMatchObject({ code: "invalid" });
});

it("[WEB390] a reader or a user who is offline settles nothing, and keeps the list", async () => {
  const { peer, wire, lists } = await startClash();
  const [{ id }] = lists.bob.state.conflicts;
  const reader = follow(peer, "rita", NAME);
  await until(() => reader.state.conflicts.length === 2);
  await expect(reader.dismiss(id)).rejects.toMatchObject({ code: "denied" });
  wire.cut();
  await expect(lists.bob.restore(id)).rejects.toMatchObject({ code: "unavailable" });
  expect(lists.bob.state.conflicts).toHaveLength(2);

  await lists.ann.dismiss(id);
  wire.mode = "up";
  await until(() => lists.bob.state.conflicts.length === 0);
  expect(await storedText(peer, NAME)).toBe("Give 25 mg");
  lists.ann.close();
  await expect(lists.ann.dismiss(id)).rejects.toMatchObject({ code: "closed" });
});

it("[WEB390] the hidden value of a record is listed and restored", async () => {
  const peer = await startPeer({ authorize });
  await peer.writeRecords([{ name: "orders/1", value: { price: 20 } }]);
  const { base } = await peer.record("orders/1");
  const list = follow(peer, "ann", "orders/1");
  for (const price of [18, 25]) await peer.writeRecords([{ name: "orders/1", base, value: { price } }]);
  await until(() => list.state.conflicts.length === 1);
  expect(list.state.conflicts).toMatchObject([{ path: ["price"], value: 18, current: 25 }]);
  await list.restore(list.state.conflicts[0].id);
  expect((await peer.record("orders/1")).value).toEqual({ price: 18 });
});
