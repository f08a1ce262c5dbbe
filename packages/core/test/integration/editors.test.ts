import { expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { SECRET, startReceiver, writeMany } from "../features/consumers/receiver.ts";
import { rootsEqual, startLine, startPeer, temporaryFolder, until } from "../peers.ts";
import { byToken, syncedTab } from "./application.ts";

let edits = 0;
const edit = (peer, principal, name = "page") =>
  peer.write(name, `edit ${edits++}`, { format: "text", principal, overwrite: true });

/** Records the editors of each event for `page`. While `isDown` is set, the handler fails. */
async function follow(peer) {
  const seen = { events: [], failures: 0, isDown: false };
  const handle = ({ name, editors }) => {
    if (seen.isDown) throw new Error(`failure ${++seen.failures}`);
    if (name === "page") seen.events.push(editors);
  };
  await peer.consume("store", handle, { debounceMs: 0 });
  return seen;
}

test("[APP5] a webhook names the users who edited since the previous event, also on another peer", LONG, async () => {
  const receiver = await startReceiver();
  const a = await startPeer({ cluster: "test", authorize: byToken });
  const webhook = { url: receiver.url, secret: SECRET, debounceMs: 0 };
  const b = await startPeer({ cluster: "test", peers: [a.url], webhook });
  await edit(a, "");
  await until(() => receiver.accepted.length === 1 && b.status().filling === undefined);
  (await syncedTab(a, "page", { token: "ann" })).text.insert(0, "typed");
  await until(() => receiver.accepted.length === 2);
  (await syncedTab(a, "page", { token: "bob" })).text.delete(0, 1);
  await until(() => receiver.accepted.length === 3);
  expect(receiver.accepted.map(({ data }) => data.editors)).toEqual([[], ["ann"], ["bob"]]);
});

test("[APP5] editors accumulate over retries and a restart, the latest last", async () => {
  const data = temporaryFolder();
  const first = await startPeer({ data });
  const before = await follow(first);
  await edit(first, "delivered");
  await until(() => before.events.length === 1);
  before.isDown = true;
  for (const user of ["ann", "bob"]) await edit(first, user);
  await until(() => before.failures > 0);
  await first.close();
  const second = await startPeer({ data });
  for (const user of ["cy", "ann"]) await edit(second, user);
  const after = await follow(second);
  await until(() => after.events.length === 1);
  expect(after.events).toEqual([["bob", "cy", "ann"]]);
});

test("[APP5] an edit during a delivery is named by the next event only", async () => {
  const peer = await startPeer();
  const events = [];
  const handle = async ({ editors }) => events.push(editors) === 1 && edit(peer, "bob");
  await peer.consume("store", handle, { debounceMs: 0 });
  await edit(peer, "ann");
  await until(() => events.length === 2);
  expect(events).toEqual([["ann"], ["bob"]]);
});

test("[APP5] a backlog keeps the latest 100 editors", LONG, async () => {
  const peer = await startPeer();
  const users = Array.from({ length: 102 }, (_, index) => `user${index}`);
  for (const user of users.slice(0, -1)) await edit(peer, user);
  await writeMany(peer, "other", 600);
  await edit(peer, users.at(-1));
  const seen = await follow(peer);
  await until(() => seen.events.length === 1);
  expect(seen.events).toEqual([users.slice(2)]);
});

test("[APP5] with authors, editors from the other side of a partition are named", LONG, async () => {
  const [a, b] = await startLine(2, { authors: true });
  await edit(b, "earlier");
  const seen = await follow(a);
  await until(() => seen.events.length === 1 && rootsEqual([a, b]));
  seen.isDown = true;
  await b.pauseLinks(true);
  const document = await b.open("page", { principal: "remote" });
  document.doc.getText("text").insert(0, "cut off ");
  await document.saved();
  const { root } = b.status();
  // The ledger is written shortly after the edit.
  await until(() => b.status().root !== root);
  await b.pauseLinks(false);
  await until(() => rootsEqual([a, b]));
  seen.isDown = false;
  await until(() => seen.events.length === 2);
  expect(seen.events[1]).toEqual(["remote"]);
});
