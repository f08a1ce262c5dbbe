/** What lists, collections and files learn from each other about peers. The peers are not linked, to tell them apart. */
import { expect, it, onTestFinished, vi } from "vitest";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { fileUrl } from "../../src/files.ts";
import { LastingRequester } from "../../src/net/lasting-requester.ts";
import { Wire, startClient, withFakeTime } from "../clients.ts";
import { authorize, put, shown, stored } from "../collection/collections.ts";

function startDevice(peers, token = "ann") {
  const client = startClient({ peers: peers.map(({ url }) => url), token });
  client.peers.returnMs = 50;
  return client;
}

async function startSites(options = {}) {
  const [box, cloud] = await Promise.all([startPeer({ authorize, ...options }), startPeer({ authorize })]);
  await Promise.all([put(box, "pumps/box", { a: 1 }), put(cloud, "pumps/cloud", { a: 1 })]);
  return { box, cloud, wire: await Wire.to(box) };
}

it("[WEB5] [WEB131] lists, collections and writes skip a silent peer, and return to it", async () => {
  const { box, cloud, wire } = await startSites();
  wire.cut();
  const client = startDevice([wire, cloud]);
  const pumps = collection(client, "pumps/");
  await until(() => pumps.state.connection === "connected");
  const [list, valves] = [client.list("pumps/"), collection(client, "valves/")];
  const errors = [];
  for (const part of [pumps, list, valves]) part.subscribe(({ error }) => error && errors.push(error));
  await valves.patch("valves/1", { a: 1 });
  await valves.saved();
  await until(() => list.state.connection === "connected");
  wire.mode = "up";
  await until(() => "box" in shown(pumps) && list.state.documents[0].name === "pumps/box");
  await until(() => pumps.state.connection === "connected");
  await pumps.patch("pumps/box", { a: 2 });
  await pumps.saved();
  expect(await stored(box, "pumps/box")).toEqual({ a: 2 });
  expect(errors).toEqual([]);
});

it("[WEB131] files skip a peer that a list has found silent, and return to it by themselves", async () => {
  const { box, cloud, wire } = await startSites();
  let count = 0;
  for (const peer of [box, cloud]) await put(peer, "pumps/1", { a: 1 });
  const download = async () => {
    const id = `file-${count++}`;
    for (const [text, peer] of Object.entries({ box, cloud })) await peer.addFile("pumps/1", Buffer.from(text), { id });
    return (await fetch(await fileUrl(client, "pumps/1", id))).text();
  };
  wire.cut();
  const client = startDevice([wire, cloud]);
  const list = client.list("pumps/", ({ error }) => error && list.state.connection !== "closed" && list.close());
  await until(() => list.state.connection === "closed");
  wire.mode = "up";
  expect(await download()).toBe("cloud");
  await expect.poll(download).toBe("box");
});

it("[WEB131] a preferred peer that refuses one prefix disturbs neither it nor the others", async () => {
  const check = vi.fn<typeof authorize>((request) => request.prefix !== "valves/" && authorize(request));
  const { box, cloud } = await startSites({ authorize: check });
  const token = vi.fn<(scope) => unknown>(() => "ann");
  const client = startDevice([box, cloud], token);
  const valves = collection(client, "valves/");
  await until(() => valves.state.connection === "connected");
  const connections = new Set(["connected"]);
  valves.subscribe(({ connection }) => connections.add(connection));
  vi.clearAllMocks();
  await until(() => check.mock.calls.length >= 2);
  expect([...connections]).toEqual(["connected"]);
  expect(token).not.toHaveBeenCalled();
  const pumps = collection(client, "pumps/");
  await until(() => pumps.state.loaded);
  expect(Object.keys(shown(pumps))).toEqual(["box"]);
});

it("[WEB5] the timeout grows after a timeout, and not while requests fail at once", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals());
  const { peers, tokens } = startDevice([{ url: "ws://box.test" }]);
  const requester = new LastingRequester(peers, tokens.forScope({}), 1_000, new AbortController().signal, {});
  const fail = () => Promise.reject(new TypeError("offline"));
  const hang = (_url, { signal }) => new Promise((_, reject) => signal.addEventListener("abort", reject));
  const waitedMs = [];
  for (const fetch of [fail, fail, hang, hang]) {
    vi.stubGlobal("fetch", fetch);
    const startedAt = Date.now();
    await withFakeTime(requester.send("changes").catch((error) => requester.failed(error)));
    waitedMs.push(Date.now() - startedAt);
  }
  expect(waitedMs).toEqual([0, 0, 1_000, 2_000]);
});

it.for([
  [{ prefix: "pmups/" }, "denied", 'the prefix "pmups/" is denied'],
  [{ path: "/sync" }, "invalid", "check its path in peers"],
  [{ token: () => ({ token: "ann" }) }, "token", "must be a string, got object"],
])(
  "[WEB132] the error names the mistake in %o",
  async ([{ prefix = "pumps/", path = "", token = "ann" }, code, text]) => {
    const peer = await startPeer({ authorize: (request) => request.prefix !== "pmups/" && authorize(request) });
    const client = startClient({ peers: [peer.url + path], token });
    for (const part of [client.list(prefix), collection(client, prefix)])
      await expect.poll(() => part.state.error).toMatchObject({ code, message: expect.stringContaining(text) });
  },
);
