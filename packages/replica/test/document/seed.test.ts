/** A document that several peers begin at once: there once, and exactly as it was given. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";
import { revertUpdate } from "../../src/document/revert/revert.ts";
import { markSeed, prepareSeed, seedUpdate } from "../../src/document/edits/seed.ts";
import { createRandom, randomSession, visibleContent } from "./random-edits.ts";

function load(...updates: readonly Uint8Array[]): Y.Doc {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update);
  return doc;
}

function seedOf(update: Uint8Array, name = "n", incarnation = 1): Uint8Array {
  return seedUpdate(prepareSeed(update) ?? new Uint8Array(), name, incarnation);
}

const writerOf = (update: Uint8Array): number | undefined => scanUpdate(update).sections[0]?.client;

it("[API38] a seed has exactly its content, as Yjs itself would write it under that id", () => {
  for (let round = 1; round <= 25; round++) {
    const { docs, updates } = randomSession(createRandom(round), 3, 40);
    const whole = Y.encodeStateAsUpdate(load(...updates));
    const seed = seedOf(whole);
    expect(visibleContent(load(seed)), `round ${round}`).toEqual(visibleContent(load(whole)));
    const clientId = writerOf(seed) ?? 0;
    const written = revertUpdate({ past: [whole], present: { incarnation: "other", parts: [] }, clientId });
    expect(seed, `round ${round}`).toEqual(markSeed(written.update));
    // Begun twice, and edited in between, it is there once.
    const edited = load(seed);
    edited.getText("text").insert(0, "more ");
    const both = Y.encodeStateAsUpdate(edited);
    expect(Y.encodeStateAsUpdate(load(seed, both, seed))).toEqual(both);
    docs.forEach((doc) => doc.destroy());
  }
});

it("[API38] the same content gives the same seed, regardless of author, order and deletions", () => {
  const one = new Y.Doc();
  one.getText("body").insert(0, "Agenda:\n");
  one.getMap("meta").set("a", 1);
  one.getMap("meta").set("b", new Y.Text("x"));
  const two = new Y.Doc();
  two.getMap("meta").set("b", new Y.Text("x"));
  two.getText("body").insert(0, "a secret\n");
  const other = load(Y.encodeStateAsUpdate(two));
  other.getText("body").delete(0, 9);
  other.getText("body").insert(0, "nda:\n");
  other.getMap("meta").set("a", 2);
  const third = load(Y.encodeStateAsUpdate(other));
  third.getText("body").insert(0, "Age");
  third.getMap("meta").set("a", 1);
  const [left, right] = [seedOf(Y.encodeStateAsUpdate(one)), seedOf(Y.encodeStateAsUpdate(third))];
  expect(right).toEqual(left);
  expect(Buffer.from(right).includes("secret")).toBe(false);
});

it("[API38] each incarnation of each document, and each content, gets its own client id", () => {
  const update = (text: string): Uint8Array => {
    const doc = new Y.Doc();
    doc.getText("body").insert(0, text);
    return Y.encodeStateAsUpdate(doc);
  };
  const seeds = [seedOf(update("a")), seedOf(update("a"), "m"), seedOf(update("a"), "n", 3), seedOf(update("b"))];
  const writers = new Set(seeds.map(writerOf));
  expect(writers.size).toBe(seeds.length);
  for (const id of writers) expect(id).toBeLessThan(2 ** 32);
  // Peers of different releases have to agree on it.
  expect(writerOf(seeds[0]!)).toBe(34846569);
});

it("[API38] empty content gives no seed, and a partial document is rejected", () => {
  expect(prepareSeed(Y.encodeStateAsUpdate(new Y.Doc()))).toBeUndefined();
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "one");
  const before = Y.encodeStateVector(doc);
  doc.getText("body").insert(3, " two");
  const part = Y.encodeStateAsUpdate(doc, before);
  expect(() => prepareSeed(part)).toThrow(expect.objectContaining({ code: "YARROW_UPDATE_INVALID" }));
  doc.getText("body").delete(0, 7);
  expect(prepareSeed(Y.encodeStateAsUpdate(doc))).toBeUndefined();
});
