/** What the operator sees of a peer whose protocol version is retired. */
import { PROTOCOL_VERSION_MIN } from "@yarrow/protocol";
import { expect, it } from "vitest";
import { startPeer, until } from "../peers.ts";
import { helloOf, RawClient } from "../raw-clients.ts";

const problemOf = (peer) => peer.status().problems.find(({ part }) => part === "replication")?.detail;

it("[HND36] the status and the log name a peer that is too old, and the step, until it links", async () => {
  const lines = [];
  const peer = await startPeer({ cluster: "fleet", log: (line) => lines.push(line) });
  const hello = helloOf(peer.status().clusterId, { addresses: ["ws://127.0.0.1:1"] });
  const connect = async (...messages) => {
    const link = await RawClient.link(peer.url);
    link.say(...messages);
    return link;
  };
  const named = await connect(hello, { type: "name", name: "harbour" });
  await until(() => peer.status().links.some(({ name }) => name === "harbour"));
  named.say({ type: "refuse", code: "YARROW_LINK_PAUSED", detail: "" });
  await named.closed;

  const outdated = await connect({
    ...hello,
    protocolMin: 3,
    protocolMax: PROTOCOL_VERSION_MIN - 1,
    release: "0.13.0",
  });
  expect((await outdated.closed).reason).toMatch(/^YARROW_PROTOCOL_UNSUPPORTED peer 0123.* versions 3 to 9/);
  await until(() => problemOf(peer) !== undefined);
  const detail = problemOf(peer);
  expect(detail).toContain(`peer ${hello.peerId} "harbour" at ws://127.0.0.1:1 (Yarrow 0.13.0) is too old to link`);
  expect(detail).toContain("upgrade it to this peer's release");
  expect(lines).toContainEqual(expect.objectContaining({ level: "error", fields: { detail } }));

  await connect(hello);
  await until(() => problemOf(peer) === undefined);
});
