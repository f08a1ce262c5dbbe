/** Reading a record without a Y.Doc gives the same value as Yjs. */
import { ReadableDocument, encodeCopy } from "@yarrow/replica";
import { create, oneOf, uint32 } from "lib0/prng";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { readRoot } from "../../src/collection/reader.ts";
import { load } from "../../src/collection/updates.ts";
import { valueOf } from "../../src/collection/values.ts";

const KEYS = ["a", "b", "größe", "7", ""];
const PLAIN = ["ok", "", 'a longer "text"\n', "naïve 🙂", 1, -2.5, true, null, [1, ["x"]], { z: 1, y: { x: "é" } }];

/** Changes a random map or array of the document. */
function edit(random, doc) {
  let type = doc.getMap(oneOf(random, ["data", "data", "data", "other"]));
  for (;;) {
    const nested = [...(type instanceof Y.Map ? type.values() : type)].filter((one) => one?._item);
    const next = oneOf(random, [undefined, ...nested]);
    if (next === undefined || next instanceof Y.Text) break;
    type = next;
  }
  const choice = uint32(random, 0, 39);
  const value = choice < 28 ? oneOf(random, PLAIN) : choice < 39 ? new [Y.Map, Y.Array][choice % 2]() : new Y.Text("t");
  const action = uint32(random, 0, 5);
  if (type instanceof Y.Map) {
    if (action === 0) type.delete(oneOf(random, KEYS));
    else type.set(oneOf(random, KEYS), value);
  } else if (action === 0 && type.length > 0) type.delete(uint32(random, 0, type.length - 1));
  else if (action === 1) type.insert(uint32(random, 0, type.length), [value]);
  else type.push([value, oneOf(random, PLAIN)]);
}

it("[COL1, QRY2] a record has the value and the projection that Yjs gives it, also after concurrent edits", () => {
  const paths = new Set();
  for (const seed of seeds(1_000)) {
    const random = create(seed);
    const docs = [1, 2].map((clientID) => Object.assign(new Y.Doc({ gc: seed % 2 === 0 }), { clientID }));
    const updates = [];
    for (const doc of docs) doc.on("update", (update, _origin, _doc, { local }) => local && updates.push(update));
    for (let step = uint32(random, 1, 30); step > 0; step--) {
      const [own, other] = oneOf(random, [docs, docs.toReversed()]);
      if (uint32(random, 0, 3) > 0) Y.applyUpdate(own, Y.encodeStateAsUpdate(other));
      edit(random, own);
    }
    const merged = Y.mergeUpdates([Uint8Array.of(0, 0), ...updates]);
    const deleteSet = Y.diffUpdate(merged, Y.encodeStateVectorFromUpdate(merged)).subarray(1);
    for (const state of [merged, encodeCopy([merged], deleteSet, false), Y.encodeStateAsUpdate(docs[0])]) {
      expect(valueOf(state), `seed ${seed}`).toEqual(load(state).getMap("data").toJSON());
      paths.add(readRoot(state, "data") === undefined ? "Yjs" : "direct");
      const alone = readRoot(state, "data", true);
      if (!alone?.size) continue;
      expect(ReadableDocument.readMap("data", alone), `seed ${seed}`).toEqual(new ReadableDocument([state]).read());
      paths.add("projected");
    }
  }
  expect(paths).toEqual(new Set(["Yjs", "direct", "projected"]));
});

it("[QRY2] values that JSON lacks are projected as through a Y.Doc", () => {
  const doc = new Y.Doc();
  const values = [
    undefined,
    NaN,
    -0,
    1e21,
    2n ** 60n,
    [Uint8Array.of(1)],
    { 10: "a", 9: "b", c: undefined },
    "\uFEFFx",
  ];
  for (const [at, value] of values.entries()) doc.getMap("data").set(`${at + 5}`, value);
  doc.getMap("data").set("__proto__", Y.Array.from([values]));
  const state = Y.encodeStateAsUpdate(doc);
  expect(ReadableDocument.readMap("data", readRoot(state, "data", true))).toEqual(new ReadableDocument([state]).read());
});
