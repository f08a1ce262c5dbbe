import { expect, it } from "vitest";
import { INTERRUPTED_BYTES_MAX, UpdateCache } from "../../src/anti-entropy/update-cache.ts";
import { peerIdOf } from "../engine/cluster.ts";

it("[LINE5] evicts the oldest update of any peer beyond the limit, and those of ended incarnations", () => {
  const cache = new UpdateCache();
  const bytes = new Uint8Array(Math.floor(INTERRUPTED_BYTES_MAX * 0.4));
  const peers = [1, 3, 5].map((incarnation) => {
    const peerId = peerIdOf(incarnation);
    cache.add({ peerId, name: "survey", incarnation, total: bytes.length, bytes });
    return peerId;
  });
  expect(peers.map((peerId) => cache.of(peerId).length)).toEqual([0, 1, 1]);
  cache.deleteBefore("survey", 5);
  expect(peers.map((peerId) => cache.of(peerId).length)).toEqual([0, 0, 1]);
});
