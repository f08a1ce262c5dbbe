/** The client learns of the conflicts of its documents. */
import { describe, expect, it } from "vitest";
import { LONG, sweep } from "@yarrow/testing/rounds";
import {
  PLAN,
  MARKDOWN,
  edit,
  offlineUser,
  orphan,
  removeRoof,
  typing,
} from "@yarrow/core/test/features/conflicts/outage.ts";
import { startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import { TRANSPORTS, Wire, openConnected, useTransport } from "../clients.ts";

/** Records the number of conflicts at each event. */
function countsOf(note) {
  const counts = [];
  note.on("conflicts", () => counts.push(note.state.conflicts));
  return counts;
}

/** Writes the plan at another peer, so that the peer under test has not started a worker thread. */
async function planAsUpdate() {
  const elsewhere = await startPeer();
  await elsewhere.write("a", PLAN, MARKDOWN);
  return (await elsewhere.show("a")).update;
}

describe.each(TRANSPORTS)("over %s", (transport) => {
  useTransport(transport);

  it("[WEB28] a page hears when a conflict at another peer begins, grows and is dismissed", LONG, async () => {
    const [here, there] = await startLine(2);
    await there.write("a", PLAN, MARKDOWN);
    const note = await openConnected({ peers: [here.url] }, "a");
    const counts = countsOf(note);
    const user = await offlineUser(there);
    await edit(there, removeRoof);
    await user.send(typing(" Late"));
    await expect.poll(() => counts).toEqual([1]);
    await user.send(typing(" words."));
    await expect.poll(() => counts).toEqual([1, 1]);
    const later = await openConnected({ peers: [here.url] }, "a");
    await until(() => later.state.conflicts === 1);
    await here.dismissConflict("a", (await here.conflicts({ name: "a" }))[0].id);
    await expect.poll(() => counts).toEqual([1, 1, 0]);
  });
});

describe.each(sweep(TRANSPORTS))("a page that returns, over %s", (transport) => {
  useTransport(transport);

  it("[WEB28] [WEB27] hears of the conflict that its own offline typing causes", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    await peer.write("a", PLAN, MARKDOWN);
    const note = await openConnected({ peers: [wire.url] }, "a");
    wire.cut();
    typing(" Offline.")(note.doc);
    await edit(peer, removeRoof);
    wire.mode = "up";
    await until(() => note.state.conflicts === 1);
    expect(await peer.conflicts({ name: "a" })).toMatchObject([{ text: " Offline." }]);
  });

  it("[CNF2] does not count as online, even if another editor has only just removed its paragraph", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    await peer.write("a", PLAN, MARKDOWN);
    const [note, other] = await Promise.all([wire, peer].map(({ url }) => openConnected({ peers: [url] }, "a")));
    wire.cut();
    typing(" Offline.")(note.doc);
    removeRoof(other.doc);
    await other.saved();
    wire.mode = "up";
    await note.saved();
    expect(await peer.conflicts({ name: "a" })).toMatchObject([{ text: " Offline." }]);
  });
});

it("[CNF2] an edit that arrives while a search is starting does not count as online", async () => {
  const peer = await startPeer();
  await peer.importUpdate("a", await planAsUpdate());
  const [user, other] = await Promise.all([offlineUser(peer), openConnected({ peers: [peer.url] }, "a")]);
  removeRoof(other.doc);
  await other.saved();
  // The search waits for its worker thread to start.
  await Promise.all([peer.conflicts({ name: "a" }), user.send(typing(" Offline."))]);
  expect(await peer.conflicts({ name: "a" })).toMatchObject([{ text: " Offline." }]);
});

it("[WEB28] a user without the right to history hears only of their own conflicts", async () => {
  let history = false;
  const peer = await startPeer({ authors: true, authorize: () => ({ user: "ann", access: "write", history }) });
  await orphan(peer, " Bob's.", { principal: "bob" });
  const note = await openConnected({ peers: [peer.url] }, "a");
  const counts = countsOf(note);
  const user = await offlineUser(peer);
  await edit(peer, removeRoof);
  await user.send(typing(" Ann's."), { principal: "ann" });
  await until(() => note.state.conflicts === 1);
  history = true;
  await peer.recheck();
  await expect.poll(() => counts).toEqual([1, 2]);
});
