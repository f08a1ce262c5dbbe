/** Writes that meet each other at one peer. */
import { expect, it, onTestFinished, vi } from "vitest";
import { Writer } from "../../src/documents/writer.ts";
import * as Y from "yjs";
import { askPeer } from "../ask.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";

const textOf = async (peer, name) => (await peer.read(name, { format: "text" })).content;
const send = (data, method, text) =>
  askPeer(data, method, `/documents/a${method === "PUT" ? "?overwrite=true" : ""}`, text, {
    "content-type": "text/plain",
  });

it("[EDT13] concurrent plain-text PUTs and content writes leave one whole text", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const texts = ["Status: approved by Ann", "Status: rejected by Bob", "Status: deferred by Cy"];
  for (let round = 0; round < 5; round++) {
    await send(data, "PUT", "Status: open");
    const [first, second] = await Promise.all([
      send(data, "PUT", texts[0]),
      send(data, "PUT", texts[1]),
      peer.write("a", texts[2], { format: "text", overwrite: true }),
    ]);
    expect([first.status, second.status]).toEqual([200, 200]);
    expect(texts).toContain(await textOf(peer, "a"));
  }
});

it("[EDT13] concurrent plain-text POSTs add each line once, under one client id", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const lines = Array.from({ length: 20 }, (_, at) => `line ${at}`);
  await Promise.all(lines.map((line) => send(data, "POST", line)));
  expect((await textOf(peer, "a")).trimEnd().split("\n").sort()).toEqual(lines.toSorted());
  expect(Y.parseUpdateMeta((await peer.show("a")).update).to.size).toBe(1);
});

it("[EDT13] the same line counts twice if two disconnected sites append it", async () => {
  const folders = [temporaryFolder(), temporaryFolder()];
  const here = await startPeer({ cluster: "test", data: folders[0] });
  const there = await startPeer({ cluster: "test", data: folders[1], peers: [here.url] });
  await send(folders[0], "POST", "start");
  await until(() => rootsEqual([here, there]));
  await there.pauseLinks(true);
  for (const data of folders) await send(data, "POST", "ping");
  await there.pauseLinks(false);
  await expect.poll(() => textOf(here, "a")).toBe("start\nping\nping\n");
});

it("[API22] a write whose peer closes before it is submitted fails instead of waiting", async () => {
  const peer = await startPeer();
  const submit = Reflect.get(Writer.prototype, "submit");
  const spy = vi.spyOn(Writer.prototype, "submit").mockImplementationOnce(async function (...request) {
    await peer.close();
    return submit.apply(this, request);
  });
  onTestFinished(() => spy.mockRestore());
  await expect(peer.write("a", "text", { format: "text" })).rejects.toMatchObject({ code: "YARROW_PEER_CLOSED" });
});
