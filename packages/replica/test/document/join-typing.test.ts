import { congruential } from "@yarrow/testing/random";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { compactUpdates } from "../../src/document/updates/compact.ts";
import { joinTyping } from "../../src/document/updates/join-typing.ts";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";

/** Updates of editors who type into one text, each in bursts, seeing some of what the others typed. */
function typing(seed: number, clients: number, strokes: number): { base: Uint8Array; updates: Uint8Array[] } {
  const next = congruential(seed).fraction;
  const docs = Array.from({ length: clients }, (_, i) => {
    const doc = new Y.Doc();
    doc.clientID = i === 0 ? 2 ** 40 + seed : 500 - i;
    return doc;
  });
  docs[0]!.getText("t").insert(0, "start");
  const base = Y.encodeStateAsUpdate(docs[0]!);
  for (const doc of docs) Y.applyUpdate(doc, base);
  const updates: Uint8Array[] = [];
  for (const doc of docs) doc.on("update", (update, origin) => void (origin !== "seen" && updates.push(update)));
  for (let i = 0; i < strokes; i++) {
    const doc = docs[Math.floor(next() * clients)]!;
    const text = doc.getText("t");
    const at = Math.floor(next() * (text.length + 1));
    for (let k = 0; k < 1 + next() * 5; k++) text.insert(at + k, ["a", "é", "日", "x y"][Math.floor(next() * 4)]!);
    if (next() < 0.3) for (const other of docs) Y.applyUpdate(other, Y.encodeStateAsUpdate(doc), "seen");
  }
  return { base, updates };
}

function stateAfter(updates: readonly Uint8Array[]): Uint8Array {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update);
  return Y.encodeStateAsUpdate(doc);
}

describe("merging plain typing at the byte level", () => {
  it("gives the same content as Yjs's merge, in fewer bytes", () => {
    let joined = 0;
    for (const seed of seeds(150)) {
      const { base, updates } = typing(seed, 1 + (seed % 4), 1 + (seed % 30));
      const mine = joinTyping(updates);
      if (mine === undefined) continue;
      joined++;
      scanUpdate(mine);
      expect(mine.length).toBeLessThanOrEqual(Y.mergeUpdates(updates).length);
      expect(stateAfter([base, mine])).toEqual(stateAfter([base, Y.mergeUpdates(updates)]));
    }
    expect(joined).toBe(seeds(150).length);
  });

  it("gives the same content as Yjs for full states and log rows", () => {
    for (const seed of seeds(60)) {
      const { base, updates } = typing(seed, 1 + (seed % 3), 2 + (seed % 20));
      const half = updates.length >> 1;
      const rows = [joinTyping([base, ...updates.slice(0, half)])!, joinTyping(updates.slice(half))!];
      const compact = compactUpdates(rows, Uint8Array.of(0));
      expect(compact).toEqual(joinTyping(rows));
      scanUpdate(compact);
      expect(stateAfter([compact])).toEqual(stateAfter([base, ...updates]));
    }
  });

  it.each([
    { differs: "client", client: 3, rightOrigin: Y.createID(3, 0) },
    { differs: "clock", client: 1, rightOrigin: Y.createID(1, 2) },
  ])("keeps consecutive letters apart if their right origins differ in the $differs", ({ client, rightOrigin }) => {
    const typist = Object.assign(new Y.Doc(), { clientID: 2 });
    const other = Object.assign(new Y.Doc(), { clientID: 1 });
    other.getText("t").insert(0, "()");
    Y.applyUpdate(typist, Y.encodeStateAsUpdate(other));
    const typed: Uint8Array[] = [];
    typist.on("update", (update, origin) => void (origin !== "seen" && typed.push(update)));
    typist.getText("t").insert(0, "a");
    // Another user types directly behind the "a", and the typist goes on between the two.
    Y.applyUpdate(other, typed[0]!);
    other.clientID = client;
    other.getText("t").insert(1, "x");
    Y.applyUpdate(typist, Y.encodeStateAsUpdate(other), "seen");
    typist.getText("t").insert(1, "b");
    expect(Y.decodeUpdate(joinTyping(typed)!).structs).toMatchObject([
      { content: { str: "a" }, rightOrigin: Y.createID(1, 0) },
      { content: { str: "b" }, rightOrigin },
    ]);
  });

  it("leaves truncated text to the code that reports damage", () => {
    expect(joinTyping([Uint8Array.of(1, 1, 1, 0, 4, 1, 1, 116, 200, 1, 97, 0)])).toBeUndefined();
  });

  it("leaves anything else to Yjs: deletions, gaps, other content, whole states", () => {
    const doc = new Y.Doc();
    const updates: Uint8Array[] = [];
    doc.on("update", (update) => updates.push(update));
    doc.getText("t").insert(0, "abc");
    doc.getText("t").insert(3, "d");
    doc.getText("t").insert(4, "e");
    const [first, second, third] = updates as [Uint8Array, Uint8Array, Uint8Array];
    doc.getText("t").delete(1, 1);
    doc.getMap("m").set("k", 1);
    doc.getText("t").format(0, 2, { bold: true });
    for (const other of updates.slice(3)) expect(joinTyping([first, second, third, other])).toBeUndefined();
    expect(joinTyping([first, third])).toBeUndefined();
    expect(joinTyping([second, first])).toBeUndefined();
    expect(joinTyping([first, first])).toBeUndefined();
    expect(joinTyping([Y.encodeStateAsUpdate(doc), first])).toBeUndefined();
    const joined = joinTyping([first, second, third])!;
    expect(stateAfter([joined])).toEqual(stateAfter([first, second, third]));
    expect(joined).toEqual(stateAfter([joined]));
  });
});
