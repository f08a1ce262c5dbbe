import { expect, test } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { compactUpdates } from "../../src/document/updates/compact.ts";
import { contentDigest } from "../../src/document/values/content-digest.ts";
import { loadDoc } from "../../src/document/values/load-doc.ts";
import { decodeDeletes, mergeUpdates } from "../../src/document/updates/merge.ts";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";
import { encodeWithoutDeleted, stripChange } from "../../src/document/updates/strip-deleted.ts";
import { createRandom, randomSession } from "./random-edits.ts";

const NOTHING = Uint8Array.of(0);
const digestOf = (...parts) => contentDigest(parts, NOTHING);

function deleteSetOf(updates) {
  const merged = mergeUpdates(updates);
  return merged.subarray(scanUpdate(merged).deleteSetOffset);
}

test(
  "stripping changes no content, for new and returning readers, and leaves nothing that the delete set lists",
  LONG,
  () => {
    for (const seed of seeds(300)) {
      const random = createRandom(seed * 13);
      const { updates } = randomSession(random, 1 + random.below(4), 40);
      const deleteSet = deleteSetOf(updates);
      const expected = digestOf(...updates);
      const sparseAboveBytes = random.pick([0, 30, Infinity]);
      const parts = random.chance(0.5) ? updates : [mergeUpdates(updates)];
      const stripped = encodeWithoutDeleted(parts, NOTHING, deleteSet, sparseAboveBytes);
      scanUpdate(stripped);
      expect(digestOf(stripped), `seed ${seed}`).toBe(expected);
      const { structs, ds } = Y.decodeUpdate(stripped);
      const withContent = structs.filter((one) => one instanceof Y.Item && !(one.content instanceof Y.ContentDeleted));
      for (const { id, length } of withContent) {
        for (let at = 0; at < length; at++) expect(Y.isDeleted(ds, Y.createID(id.client, id.clock + at))).toBe(false);
      }
      const seen = updates.slice(0, random.below(updates.length));
      const stateVector = Y.encodeStateVector(loadDoc(seen, NOTHING, { gc: true }));
      expect(digestOf(...seen, encodeWithoutDeleted(updates, stateVector, deleteSet)), `seed ${seed}`).toBe(expected);
      const rest = stripChange(mergeUpdates(updates.slice(seen.length)), decodeDeletes(deleteSet));
      expect(digestOf(...seen, rest), `seed ${seed}`).toBe(expected);
    }
  },
);

test("a snapshot has no content that the delete set lists, and implies no other deletion", () => {
  for (const seed of seeds(300)) {
    const random = createRandom(seed * 17);
    const { updates } = randomSession(random, 2 + random.below(3), 40);
    const early = updates.slice(0, 1 + random.below(updates.length));
    const parts = [compactUpdates(early, deleteSetOf(early)), ...updates.slice(early.length)];
    const snapshot = compactUpdates(parts, deleteSetOf(updates));
    expect(digestOf(snapshot), `seed ${seed}`).toBe(digestOf(...updates));
    const deadBefore = new Set(Y.decodeUpdate(mergeUpdates(updates)).structs.filter(isDead).flatMap(idsOf).map(String));
    const { structs, ds } = Y.decodeUpdate(snapshot);
    const wrong = structs.flatMap((struct) =>
      idsOf(struct).filter(
        (id) => !deadBefore.has(String(id)) && Y.isDeleted(ds, Y.createID(...id)) !== isDead(struct),
      ),
    );
    expect(wrong, `seed ${seed}`).toEqual([]);
  }
});

const isDead = (struct) => struct instanceof Y.GC || struct.content instanceof Y.ContentDeleted;
const idsOf = ({ id, length }) => Array.from({ length }, (_, at) => [id.client, id.clock + at]);

/** Three clients that exchange updates only when `sync` is called. */
function record(edit) {
  const updates = [];
  const docs = [1, 2, 3].map((clientID) => Object.assign(new Y.Doc(), { clientID }));
  for (const doc of docs) doc.on("update", (update, origin) => origin === "sync" || updates.push(update));
  const sync = () => docs.forEach((doc) => updates.forEach((update) => Y.applyUpdate(doc, update, "sync")));
  edit(docs, sync);
  return updates;
}

function paragraph(doc, text) {
  const element = new Y.XmlElement("p");
  element.insert(0, [new Y.XmlText(text)]);
  doc.getXmlFragment("x").push([element]);
  return element;
}

test.each(
  Object.entries({
    "the middle of a string": ([a]) => {
      a.getText("t").insert(0, "\ufeffé😀 SECRET 日本");
      a.getText("t").delete(5, 6);
    },
    "text next to half a surrogate pair": ([a]) => {
      a.getText("t").insert(0, "a😀SECRET😀b");
      a.getText("t").delete(2, 8);
    },
    "some elements of an array": ([a]) => {
      a.getArray("a").push([1, { SECRET: 2 }, "kept", "SECRET", [3]]);
      a.getArray("a").delete(3);
      a.getArray("a").delete(1);
    },
    "a link, an embed, bytes and a subdocument": ([a]) => {
      a.getText("t").insert(0, "x", { link: "SECRET" });
      a.getText("t").format(0, 1, { link: null });
      a.getText("t").insertEmbed(0, { image: "SECRET" });
      a.getText("t").delete(0, 1);
      a.getArray("a").push([Uint8Array.from(Buffer.from("SECRET")), new Y.Doc({ guid: "SECRET" })]);
      a.getArray("a").delete(0, 2);
    },
    "an overwritten map value": ([a]) => {
      a.getMap("m").set("k", "SECRET");
      a.getMap("m").set("k", "kept");
    },
    "the keys and values of a deleted map": ([a]) => {
      a.getMap("m").set("k", new Y.Map([["SECRET", new Y.Text("SECRET")]]));
      a.getMap("m").delete("k");
    },
    "a deleted paragraph and its attributes": ([a]) => {
      paragraph(a, "SECRET").setAttribute("SECRET", "SECRET");
      a.getXmlFragment("x").delete(0);
    },
    "text typed into a paragraph that another client deleted concurrently": ([a, b], sync) => {
      const element = paragraph(a, "start");
      sync();
      b.getXmlFragment("x").delete(0);
      element.get(0).insert(2, "SECRET");
      element.push([new Y.XmlText("SECRET")]);
    },
    "first values of a key that lost against a concurrent write": ([a, b, c]) => {
      a.getMap("m").set("k", new Y.Text("SECRET"));
      b.getMap("m").set("k", "SECRET");
      c.getMap("m").set("k", "kept");
    },
    "later values of a key that lost against a concurrent write": ([a, b], sync) => {
      b.getMap("m").set("k", 0);
      sync();
      a.getMap("m").set("k", 1);
      a.getMap("m").set("k", "SECRET");
      b.getMap("m").set("k", "kept");
    },
  }),
)("stripping removes %s", (_, edit) => {
  const updates = record(edit);
  expect(Buffer.concat(updates).includes("SECRET")).toBe(true);
  for (const parts of [updates, [Y.mergeUpdates(updates)], [...updates, ...updates]]) {
    const stripped = encodeWithoutDeleted(parts, NOTHING, deleteSetOf(updates));
    expect(Buffer.from(stripped).includes("SECRET")).toBe(false);
    expect(digestOf(stripped)).toBe(digestOf(...updates));
  }
});
