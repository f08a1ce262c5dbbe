import { congruential } from "@yarrow/testing/random";
import { expect, test } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { decodeStateVector } from "../../src/document/encoding/state-vector.ts";
import { WithheldUpdate } from "../../src/document/updates/withheld-update.ts";

const clocksOf = (doc: Y.Doc): Map<number, number> => decodeStateVector(Y.encodeStateVector(doc));

function docOf(...updates: Uint8Array[]): Y.Doc {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update);
  return doc;
}

function contentOf(doc: Y.Doc): unknown {
  return [doc.getText("text").toDelta(), doc.getArray("list").toJSON(), doc.getMap("map").toJSON(), clocksOf(doc)];
}

function partsOf(withheld: WithheldUpdate, bytes: number, countMax = Infinity): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let part; parts.length < countMax && (part = withheld.nextPart(bytes));) parts.push(part);
  return parts;
}

/** The states of a document after each of its edits, which several authors make in turn. */
function history(seed: number): { states: Uint8Array[]; below: (limit: number) => number } {
  const { below } = congruential(seed);
  const doc = new Y.Doc();
  const [text, list, map] = [doc.getText("text"), doc.getArray("list"), doc.getMap("map")];
  const words = () => Array.from({ length: 1 + below(60) }, () => ["a", "é", "漢", "😀"][below(4)]).join("");
  const place = () => [...text.toString()].slice(0, below(text.length + 1)).join("").length;
  const edits = [
    () => text.insert(text.length, words()),
    () => text.insert(place(), words(), { bold: below(2) === 0 || null }),
    () => text.delete(0, Math.min(place(), place())),
    () => list.push(Array.from({ length: 1 + below(9) }, words)),
    () => list.insert(below(list.length + 1), [new Y.Text(words())]),
    () => list.length > 0 && list.delete(below(list.length)),
    () => map.set(String(below(4)), new Uint8Array(below(300))),
  ];
  doc.clientID = 1;
  const states = Array.from({ length: 40 }, () => {
    if (below(3) === 0) doc.clientID = 1 + below(8);
    edits[below(edits.length)]!();
    return Y.encodeStateAsUpdate(doc);
  });
  return { states, below };
}

test("[PART2] the parts change nothing, and the closing update applies everything in one transaction", () => {
  for (const seed of seeds(90)) {
    const { states, below } = history(seed);
    const whole = docOf(states.at(-1)!);
    const copy = states[below(states.length - 1)]!;
    // A tab has no copy, has announced one, or loads one after it has asked for everything.
    const kind = ["none", "announced", "late"][seed % 3];
    const tab = kind === "announced" ? docOf(copy) : new Y.Doc();
    const answer = Y.encodeStateAsUpdate(whole, Y.encodeStateVector(tab));
    const interrupted = kind === "late" ? [] : partsOf(new WithheldUpdate(answer, clocksOf(tab)), 50, below(9));
    const withheld = new WithheldUpdate(answer, clocksOf(tab));
    if (kind === "late") {
      Y.applyUpdate(tab, copy);
      withheld.receiverSent(copy);
    }
    let transactions = 0;
    tab.on("update", () => transactions++);
    for (const part of [...interrupted, ...partsOf(withheld, 1 + below(400))]) Y.applyUpdate(tab, part);
    expect(transactions, `seed ${seed}`).toBe(0);
    Y.applyUpdate(tab, withheld.closing());
    expect(transactions, `seed ${seed}`).toBeLessThanOrEqual(1);
    expect([tab.store.pendingStructs, tab.store.pendingDs], `seed ${seed}`).toEqual([null, null]);
    expect(contentOf(tab), `seed ${seed}`).toEqual(contentOf(whole));
  }
});

test("[PART2] a copy that loads between the parts still ends as the whole document", () => {
  for (const seed of seeds(40)) {
    const { states, below } = history(seed);
    const withheld = new WithheldUpdate(states.at(-1)!, new Map());
    const tab = docOf(...partsOf(withheld, 100, below(12)));
    tab.once("update", (update: Uint8Array) => withheld.receiverSent(update));
    Y.applyUpdate(tab, states[below(states.length)]!);
    for (const part of [...partsOf(withheld, 100), withheld.closing()]) Y.applyUpdate(tab, part);
    expect(contentOf(tab), `seed ${seed}`).toEqual(contentOf(docOf(states.at(-1)!)));
  }
});

test("[PART1] long texts and lists are divided, also as an author's first edit, and a large value travels alone", () => {
  const doc = new Y.Doc();
  for (let author = 1; author <= 5; author++) {
    doc.clientID = author;
    if (author % 2 === 0) doc.getText("text").insert(0, "é".repeat(5_000));
    else doc.getArray("list").push(Array.from({ length: 1_000 }, () => "value"));
  }
  doc.getMap("map").set("picture", new Uint8Array(3_000));
  const withheld = new WithheldUpdate(Y.encodeStateAsUpdate(doc), new Map());
  const sizes = partsOf(withheld, 1_000).map(({ length }) => length);
  expect(sizes.filter((size) => size > 1_100)).toEqual([expect.closeTo(3_000, -2)]);
  expect(withheld.closing().length).toBeLessThan(300);
});
