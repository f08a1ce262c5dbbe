import * as prng from "lib0/prng";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";
import { contributionOf } from "../../src/document/lattice/absorb.ts";
import { stripUndone } from "../../src/document/updates/strip-undone.ts";

const wordsIn = (content) =>
  new Set(
    Buffer.from(content)
      .toString("latin1")
      .match(/<\d{3}>/g),
  );

it("[HIS19] keystrokes, replaced values and a state without deleted content are not rewritten", () => {
  const doc = new Y.Doc();
  const updates = [];
  doc.on("update", (update) => updates.push(update));
  doc.getText("body").insert(0, "typing");
  for (const index of [1, 3]) doc.getText("body").delete(index, 1);
  for (const value of [new Y.Text("first"), "second"]) doc.getMap("data").set("key", value);
  for (const update of [...updates, Y.encodeStateAsUpdate(doc)]) {
    const scanned = scanUpdate(update);
    expect(stripUndone(scanned)).toBe(scanned);
  }
});

it("[HIS19] an undone object loses its keys too", () => {
  const data = new Y.Doc().getMap("data");
  const history = new Y.UndoManager(data);
  data.set("<000>", new Y.Map([["<001>", "<002>"]]));
  history.undo();
  expect(wordsIn(stripUndone(scanUpdate(Y.encodeStateAsUpdate(data.doc))).bytes)).toEqual(new Set(["<000>"]));
});

it.each(seeds(50))("[HIS19] merged edits keep exactly the words that no user has removed, with seed %i", (seed) => {
  const random = prng.create(seed);
  const docs = [1, 2, 3].slice(seed % 3).map((clientID) => Object.assign(new Y.Doc(), { clientID }));
  const updates = [];
  for (const doc of docs) doc.on("update", (update, origin) => origin === "sync" || updates.push(update));
  const owed = new Set();
  const remove = (value) => wordsIn(JSON.stringify(value ?? "")).forEach((word) => owed.delete(word));
  for (let step = 100; step < 200; step++) {
    const doc = prng.oneOf(random, docs);
    const section = doc.getMap("data").get("section");
    const word = `<${step}>`;
    const choice = prng.int32(random, 0, 9);
    if (choice < 2) Y.applyUpdate(doc, Y.mergeUpdates(updates), "sync");
    else if (choice === 2 || !section) {
      remove(section);
      doc.getMap("data").set("section", new Y.Map([["text", new Y.Text()]]));
    } else if (choice < 5 && section.get("text").length > 0) {
      remove(section.get("text").toString().slice(0, word.length));
      section.get("text").delete(0, word.length);
    } else if (choice < 7) {
      remove(section.get("field"));
      section.set("field", word);
      owed.add(word);
    } else {
      section.get("text").insert(0, `${word}.....`);
      owed.add(word);
    }
  }
  const whole = scanUpdate(Y.mergeUpdates(updates));
  const stripped = stripUndone(whole);
  expect(wordsIn(stripped.bytes)).toEqual(owed);
  expect(contributionOf(stripped)).toEqual(contributionOf(whole));
  const receiver = new Y.Doc();
  Y.applyUpdate(receiver, stripped.bytes);
  Y.applyUpdate(docs[0], whole.bytes, "sync");
  expect(receiver.getMap("data").toJSON()).toEqual(docs[0].getMap("data").toJSON());
});
