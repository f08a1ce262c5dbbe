/** A list of names behind a balancer that picks a peer for each request. */
import { once } from "node:events";
import { createServer, request } from "node:http";
import { expect, it, onTestFinished } from "vitest";
import { settle, startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import { startClient } from "../clients.ts";

const authorize = () => ({ user: "ann", access: "manage" });
const write = (peer, name) => peer.write(name, { name }, { format: "json" });

/** `pick` returns the peer for a path, or a status to answer with. */
async function listBehind(pick) {
  const loads = [];
  const balancer = createServer((incoming, response) => {
    const { url: path, method, headers } = incoming;
    const peer = pick(path);
    if (typeof peer === "number") return void response.writeHead(peer).end('{"error":"unknown parameter cursor"}');
    const { port } = new URL(peer.url);
    const forwarded = request({ host: "127.0.0.1", port, path, method, headers, agent: false }, (answer) => {
      if (path.startsWith("/documents") && answer.statusCode === 200) loads.push(peer);
      answer.pipe(response.writeHead(answer.statusCode, answer.headers));
    });
    response.on("close", () => forwarded.destroy());
    incoming.pipe(forwarded.on("error", () => response.destroy()));
  });
  await once(balancer.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => balancer.close().closeAllConnections());
  const list = startClient({ peers: [`ws://127.0.0.1:${balancer.address().port}`], token: "ann" }).list("notes/");
  await until(() => list.state.connection === "connected");
  const connections = new Set();
  list.subscribe(({ connection }) => connections.add(connection));
  return { loads, connections, names: () => list.state.documents.map(({ name }) => name) };
}

it("[WEB351] a long list takes few requests", async () => {
  const peer = await startPeer({ authorize });
  await peer.writeRecords(Array.from({ length: 450 }, (_, index) => ({ name: `notes/${index}`, value: {} })));
  const { loads, names } = await listBehind(() => peer);
  expect([names().length, loads.length]).toEqual([450, 2]);
});

it.each([undefined, { notes: {} }])(
  "[WEB190] it stays connected, and loads the names once (spaces: %o)",
  async (spaces) => {
    const options = { authorize, spaces, cluster: "fleet" };
    const peers = [await startPeer(options)];
    while (peers.length < 3) peers.push(await startPeer({ ...options, peers: [peers[0].url] }));
    await Promise.all(peers.map((peer) => peer.ready()));
    let requests = 0;
    const { loads, connections, names } = await listBehind(() => peers[requests++ % peers.length]);
    for (const [index, peer] of peers.entries()) {
      await write(peer, `notes/${index}`);
      await until(() => names().includes(`notes/${index}`));
    }
    expect(loads).toEqual([peers[0]]);
    expect([...connections]).toEqual(["connected"]);
  },
);

it("[WEB190] it takes no names from a peer that is behind the one whose changes it follows", async () => {
  const peers = await startLine(2, { authorize });
  await settle(...peers);
  await peers[1].pauseLinks(true);
  await write(peers[0], "notes/early");
  let requests = 0;
  const { names } = await listBehind(() => peers[requests++ % peers.length]);
  expect(names()).toEqual(["notes/early"]);
});

it("[WEB190] it loads the names again, without an outage, when its peer has been replaced", async () => {
  const [old, next] = await Promise.all([startPeer({ authorize }), startPeer({ authorize })]);
  await write(next, "notes/new");
  let current = old;
  const { loads, connections, names } = await listBehind(() => current);
  current = next;
  // This ends a poll that the old peer may be holding.
  await write(old, "notes/old");
  await expect.poll(names).toEqual(["notes/new"]);
  expect(loads).toEqual([old, next]);
  expect([...connections]).toEqual(["connected"]);
});
