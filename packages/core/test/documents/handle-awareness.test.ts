/** The awareness of an embedded handle, among browsers and other peers. */
import { expect, it } from "vitest";
import { startLine, startPeer, until } from "../peers.ts";
import { connectSynced } from "../stock-client.ts";

it("[REL57] sees the users of local and remote browsers, and is visible once it sets its state", async () => {
  const [near, far] = await startLine(2);
  const browser = await connectSynced(near!.url ?? "", "n");
  const other = await connectSynced(far!.url ?? "", "n");
  const handle = await near!.open("n");
  const { awareness } = handle;
  browser.provider.awareness.setLocalStateField("user", "ann");
  other.provider.awareness.setLocalStateField("user", "bob");
  const users = (states: Map<number, Record<string, unknown>>): unknown[] =>
    [...states.values()].flatMap(({ user }) => user ?? []);
  await until(() => users(awareness.getStates()).length === 2);
  expect(new Set(users(awareness.getStates()))).toEqual(new Set(["ann", "bob"]));
  // Who only looks is nobody to the others.
  expect(browser.provider.awareness.getStates().has(awareness.clientID)).toBe(false);
  awareness.setLocalStateField("user", "robot");
  for (const { provider } of [browser, other]) {
    await until(() => provider.awareness.getStates().get(awareness.clientID)?.["user"] === "robot");
  }
  expect(near!.status().sessions).toBe(1);
  other.provider.destroy();
  await until(() => users(awareness.getStates()).length === 2);
  await handle.close();
  await until(() => !browser.provider.awareness.getStates().has(awareness.clientID));
  expect(() => handle.awareness).toThrow(expect.objectContaining({ code: "YARROW_PEER_CLOSED" }));
});

it("[REL57] goes on for the fresh Y.Doc of a handle whose document was deleted", async () => {
  const peer = await startPeer();
  const browser = await connectSynced(peer.url ?? "", "n");
  browser.text.insert(0, "x");
  await until(() => peer.documents().length === 1);
  const handle = await peer.open("n");
  const before = handle.awareness;
  before.setLocalStateField("user", "robot");
  await peer.delete("n");
  await until(() => handle.awareness !== before);
  expect(handle.awareness.clientID).toBe(handle.doc.clientID);
  const again = await connectSynced(peer.url ?? "", "n");
  await until(() => again.provider.awareness.getStates().get(handle.doc.clientID)?.["user"] === "robot");
});

it("[REL57] a listener that throws is reported, and affects nothing else", async () => {
  const lines: unknown[] = [];
  const peer = await startPeer({ log: (line) => lines.push(line) });
  const handle = await peer.open("n");
  handle.awareness.on("change", () => {
    throw new Error("mine");
  });
  const browser = await connectSynced(peer.url ?? "", "n");
  browser.provider.awareness.setLocalStateField("user", "ann");
  await until(() => JSON.stringify(lines).includes("awareness listener"));
  browser.text.insert(0, "x");
  await until(() => handle.doc.getText("body").toString() === "x");
  expect(peer.status().state).toBe("ready");
});
