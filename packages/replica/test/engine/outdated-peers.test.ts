/** Which peers with a retired protocol version are reported, and for how long. */
import { PROTOCOL_VERSION_MIN } from "@yarrow/protocol";
import { expect, it } from "vitest";
import { Cluster, peerIdOf } from "./cluster.ts";
import { Stranger } from "./views-scene.ts";

const MINUTE = 60_000;
const OUTDATED = { protocolMin: 3, protocolMax: PROTOCOL_VERSION_MIN - 1, release: "0.13.0" };

const keyOf = (number) => new Uint8Array(32).fill(number);
const outdatedAt = (peer) => peer.facts("link-health").at(-1)?.outdated ?? [];

/** Admits the keys below 100. */
function credentials(changes = {}) {
  return {
    publicKey: keyOf(0),
    nonce: () => new Uint8Array(16),
    sign: () => new Uint8Array(64),
    verify: () => false,
    roleOf: (key) => (key[0] < 100 ? "writer" : undefined),
    ...changes,
  };
}

/** Sends an outdated hello. With `key`, the connection has proved that key through peer TLS. */
function greet(cluster, peer, number, hello = {}, key?) {
  if (key) cluster.step(peer, { type: "link-opened", link: 10_000 + number, dialled: undefined, key });
  return new Stranger(cluster, peer, number, { ...OUTDATED, ...hello });
}

it("[HND36] the dialling and the dialled peer both report the other, until they link", () => {
  const cluster = new Cluster();
  cluster.alters = (message) => (message.type === "hello" ? { ...message, ...OUTDATED } : message);
  const office = cluster.add();
  const shop = cluster.add({ peers: [office.url], reachable: false });
  cluster.run(60 * MINUTE);
  expect(outdatedAt(office)).toEqual([{ peerId: shop.replica.peerId, release: "0.13.0", url: undefined }]);
  expect(outdatedAt(shop)).toEqual([{ peerId: office.replica.peerId, release: "0.13.0", url: office.url }]);
  expect(office.facts("link-health"), "repeated refusals are no news").toHaveLength(1);
  cluster.alters = undefined;
  cluster.run(MINUTE);
  expect([outdatedAt(office), outdatedAt(shop)]).toEqual([[], []]);
});

it("[HND36] one hello is reported, and is forgotten after 15 minutes", () => {
  const cluster = new Cluster();
  const peer = cluster.add();
  expect(greet(cluster, peer, 100).code).toBe("YARROW_PROTOCOL_UNSUPPORTED");
  cluster.run(1_000);
  expect(outdatedAt(peer)).toHaveLength(1);
  cluster.run(14 * MINUTE);
  expect(outdatedAt(peer)).toHaveLength(1);
  cluster.run(MINUTE + 1_000);
  expect(outdatedAt(peer)).toEqual([]);
});

it.each([
  ["is newer", { publicKey: keyOf(1), protocolMin: 1_000, protocolMax: 1_000 }],
  ["belongs to another cluster", { publicKey: keyOf(1), clusterId: "f".repeat(32) }],
  ["has no key", {}],
  ["has a key that is not admitted", { publicKey: keyOf(100) }, keyOf(100)],
  ["claims another key than that of its connection", { publicKey: keyOf(1) }, keyOf(100)],
  ["lacks the peer TLS that is required", { publicKey: keyOf(1) }, undefined, { whyNotClear: () => "needs TLS" }],
])("[HND36] a peer that %s is not reported", (_, hello, key?, policy?) => {
  const cluster = new Cluster();
  const peer = cluster.add({ credentials: credentials(policy) });
  greet(cluster, peer, 100, hello, key);
  cluster.run(2_000);
  expect(outdatedAt(peer)).toEqual([]);
});

it("[HND36] a key that is only claimed gets one entry, without text of the sender's choice", () => {
  const cluster = new Cluster();
  const peer = cluster.add({ credentials: credentials() });
  const hello = { publicKey: keyOf(1), release: "0.13.0-call-this-number", addresses: ["ws://visit.example:1"] };
  for (let number = 100; number < 200; number++) greet(cluster, peer, number, hello);
  cluster.run(2_000);
  expect(outdatedAt(peer)).toEqual([{ peerId: peerIdOf(100), release: "0.13.0", url: undefined }]);
});

it("[HND36] the list is bounded, and claimed keys leave half of it to proved ones", () => {
  const cluster = new Cluster();
  const peer = cluster.add({ credentials: credentials() });
  for (let key = 1; key < 100; key++) greet(cluster, peer, 100 + key, { publicKey: keyOf(key) });
  cluster.run(2_000);
  expect(outdatedAt(peer)).toHaveLength(32);
  for (let number = 200; number < 300; number++) greet(cluster, peer, number, { publicKey: keyOf(1) }, keyOf(1));
  cluster.run(2_000);
  expect(outdatedAt(peer)).toHaveLength(64);
});
