/** A failover between real peers, after which the old primary comes back with edits that it never sent. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";
import { connectSynced } from "../stock-client.ts";

async function append(peer, words) {
  await using handle = await peer.open("log");
  handle.doc.getText("body").insert(handle.doc.getText("body").length, words);
  await handle.saved();
}

it(
  "[ROL4, ROL12] a follower refuses a deletion of text, and once promoted merges the old primary's unsent edits",
  LONG,
  async () => {
    const options = { cluster: "test", discovery: false, data: temporaryFolder() };
    const primary = await startPeer(options);
    const follower = await startPeer({ cluster: "test", discovery: false, role: "follower", peers: [primary.url] });
    await append(primary, "first ");
    await until(() => rootsEqual([primary, follower]));
    const tab = await connectSynced(follower.url, "log");
    tab.text.delete(0, 1);
    await until(() => tab.closes.includes(4403));
    expect(await follower.verify({ deep: true })).toMatchObject({ equal: true, peers: [{ result: "equal" }] });

    await primary.pauseLinks(true);
    await append(primary, "unsent ");
    await primary.close();
    await follower.setRole("writer");
    await append(follower, "promoted ");
    const returned = await startPeer({ ...options, peers: [follower.url] });
    await until(() => rootsEqual([returned, follower]));
    const merged = () => follower.status().merged.findLast(({ peerId }) => peerId === returned.peerId);
    await expect.poll(merged).toMatchObject({ documents: 1, sinceMs: expect.any(Number) });

    await returned.setRole("follower");
    await append(follower, "demoted");
    await until(() => rootsEqual([returned, follower]));
    const words = (await returned.show("log")).roots.body.value.split(" ");
    expect(words.toSorted()).toEqual(["demoted", "first", "promoted", "unsent"]);
  },
);
