import { expect, test } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { absorb } from "../../src/document/lattice/absorb.ts";
import { contentDigest } from "../../src/document/values/content-digest.ts";
import { createFingerprintKey } from "../../src/document/lattice/fingerprint.ts";
import { clusterIdOf } from "../../src/document/names/keys.ts";
import { Lattice } from "../../src/document/lattice/lattice.ts";
import { encodeDifference } from "../../src/document/updates/merge.ts";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";
import { divideUpdate } from "../../src/document/updates/update-parts.ts";
import { createRandom, randomSession } from "./random-edits.ts";

const NOTHING = Uint8Array.of(0);

function latticeOf(updates: readonly Uint8Array[]): Lattice {
  const lattice = new Lattice(createFingerprintKey(clusterIdOf("test")));
  for (const update of updates) absorb(lattice, scanUpdate(update));
  return lattice;
}

test("[AE21] the parts of a difference apply in order, each with the deletions of its own content", LONG, () => {
  for (const seed of seeds(200)) {
    const random = createRandom(seed * 19);
    const { updates } = randomSession(random, 1 + random.below(4), 60);
    const seen = updates.slice(0, random.below(updates.length / 2));
    const [whole, receiver] = [latticeOf(updates), latticeOf(seen)];
    const difference = encodeDifference(updates, receiver.encodeStateVector(), whole.encodeDeleteSet());
    const parts = divideUpdate(difference, random.pick([1, 5, 60, 300]));
    for (const part of parts) {
      const scanned = scanUpdate(part);
      expect(absorb(receiver, scanned).remainder, `seed ${seed}`).toBeUndefined();
      for (const { client, start, end } of scanned.sections) {
        const within = ({ deletes }: Lattice) => deletes.get(client)?.split(start).above.split(end).below.view() ?? [];
        expect(within(receiver), `seed ${seed}`).toEqual(within(whole));
      }
    }
    expect(receiver.encode(), `seed ${seed}`).toEqual(whole.encode());
    expect(contentDigest([...seen, ...parts], NOTHING), `seed ${seed}`).toBe(contentDigest(updates, NOTHING));
  }
});

test.each<[string, (doc: Y.Doc) => void]>([
  ["one string", (doc) => doc.getText("t").insert(0, "a😀é日".repeat(500))],
  ["one list of values", (doc) => doc.getArray("a").push(Array.from({ length: 500 }, (_, id) => ({ id })))],
  [
    "a long delete set",
    (doc) => {
      doc.getText("t").insert(0, "ab".repeat(500));
      for (let at = 0; at < 500; at++) doc.getText("t").delete(at, 1);
    },
  ],
])("[AE21] %s is divided too", (title, write) => {
  const doc = new Y.Doc();
  write(doc);
  const whole = Y.encodeStateAsUpdate(doc);
  const seen = title === "a long delete set" ? [whole] : [];
  const parts = divideUpdate(Y.encodeStateAsUpdate(doc, latticeOf(seen).encodeStateVector()), 200);
  expect(Math.max(...parts.map(({ length }) => length))).toBeLessThan(250);
  expect(contentDigest([...seen, ...parts], NOTHING)).toBe(contentDigest([whole], NOTHING));
});
