/** Compressed, resumed and slow transfers on real sockets. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { deflateRawSync } from "node:zlib";
import { encodeMessage, FEATURE_COMPRESSION } from "@yarrow/protocol";
import type { Message } from "@yarrow/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import * as Y from "yjs";
import type { Peer } from "../../src/api/peer.ts";
import { watchArrivals } from "../../src/links/arrivals.ts";
import { rootsEqual, startLine, startPeer, until } from "../peers.ts";
import { helloOf, RawClient } from "../raw-clients.ts";

const doc = new Y.Doc();
doc.getText("text").insert(0, "survey ".repeat(1_000));
const update = Y.encodeStateAsUpdate(doc);
const header = { name: "survey", incarnation: 1, fence: [] };
const documents = [{ ...header, update, summary: undefined }];
const batch = encodeMessage({ type: "documents", round: 0, reply: true, documents, omitted: [] });
const total = batch.length;
const deflated = { type: "deflated", transfer: 1, total, length: total, bytes: deflateRawSync(batch) } as const;

const isStored = (peer: Peer) => peer.status().documents.alive > 0;

async function linkTo(peer: Peer, changes = {}): Promise<RawClient> {
  const link = await RawClient.link(peer.url!);
  link.say(helloOf(peer.status().clusterId, { features: FEATURE_COMPRESSION, ...changes }));
  await heard(link, "digest");
  return link;
}

async function heard<Type extends Message["type"]>(link: RawClient, type: Type) {
  await until(() => link.messages.some((message) => message.type === type));
  return link.messages.find((message) => message.type === type) as Extract<Message, { type: Type }>;
}

async function expectRefused(peer: Peer, link: RawClient, message: Message, code = "YARROW_FRAME_INVALID") {
  link.say(message);
  expect((await link.closed).reason).toContain(code);
  expect(isStored(peer)).toBe(false);
}

describe("a compressed fragment", () => {
  it("[LINE8] closes only its link unless it inflates to its stated size", async () => {
    const [peer, neighbour] = (await startLine(2)) as [Peer, Peer];
    const zeros = deflateRawSync(new Uint8Array(4_000_000));
    for (const change of [
      { bytes: zeros },
      { bytes: zeros, length: 4_000_000, total: 4_000_000 },
      { bytes: zeros, length: 0 },
      { length: total + 1, total: total + 1 },
      { total: total - 1 },
      { bytes: deflated.bytes.subarray(0, 20) },
      { bytes: Uint8Array.of(0xff) },
    ]) {
      await expectRefused(peer, await linkTo(peer), { ...deflated, ...change });
    }
    await expectRefused(peer, await RawClient.link(peer.url!), deflated);
    (await linkTo(peer)).say(deflated);
    await until(() => isStored(neighbour) && rootsEqual([peer, neighbour]));
  });

  it("[LINE7, LINE8] is neither offered nor accepted when compression is off", async () => {
    const peer = await startPeer({ cluster: "test", compression: false });
    const link = await linkTo(peer);
    expect((await heard(link, "hello")).features & FEATURE_COMPRESSION).toBe(0);
    await expectRefused(peer, link, deflated);
  });
});

it("[LINE4, LINE8] a remainder is stored only if it fits what was kept from that writer", async () => {
  const peer = await startPeer({ cluster: "test" });
  const first = await linkTo(peer);
  first.say({ type: "fragment", transfer: 1, total, bytes: batch.subarray(0, 3_000) });
  await heard(first, "fragment-taken");
  // The second link replaces the first, as after a drop that the peer has not noticed yet.
  const offset = (await heard(await linkTo(peer), "kept")).updates[0]!.length;
  const remainder = { type: "remainder", ...header, offset, bytes: update.subarray(offset) } as const;
  for (const change of [
    { offset: offset + 1, bytes: update.subarray(offset + 1) },
    { bytes: update },
    { bytes: update.subarray(offset + 1) },
    { name: "other" },
    { incarnation: 3 },
  ]) {
    await expectRefused(peer, await linkTo(peer), { ...remainder, ...change });
  }
  await expectRefused(peer, await linkTo(peer, { peerId: "ab".repeat(16) }), remainder);
  await expectRefused(peer, await linkTo(peer, { role: "follower" }), remainder, "YARROW_NOT_A_WRITER");
  (await linkTo(peer)).say(remainder);
  await until(() => isStored(peer));
  expect((await peer.open("survey")).doc.getText("text").toString()).toBe(doc.getText("text").toString());
});

it("[LINE1] the first bytes of a frame count as heard", async () => {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  await once(server, "listening");
  const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const [[accepted, request], [response]] = await Promise.all([once(server, "connection"), once(client, "upgrade")]);
  onTestFinished(() => {
    client.terminate();
    server.close();
  });
  let count = 0;
  watchArrivals(accepted, request.socket, () => count++, 5);
  // The header of a masked binary frame of 100 bytes.
  response.socket.write(Uint8Array.of(0x82, 0x80 | 100, 0, 0, 0, 0));
  await until(() => count > 0);
  expect(count).toBe(1);
});
