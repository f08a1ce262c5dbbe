/** Validating, cutting and merging work on bytes, and agree with the libraries that build the values. */
import { expect, onTestFinished, test, vi } from "vitest";
import * as Y from "yjs";
import { seedsUpTo } from "@yarrow/testing/rounds";
import { checkJson } from "../../src/document/encoding/check-json.ts";
import { encodeDifference, mergeUpdates } from "../../src/document/updates/merge.ts";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";
import { createRandom, randomSession, visibleContent } from "./random-edits.ts";

function docOf(updates) {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update);
  return doc;
}

function idsIn(update) {
  const structs = Y.decodeUpdate(update).structs.filter((struct) => !(struct instanceof Y.Skip));
  return structs.flatMap(({ id, length }) => Array.from({ length }, (_, at) => `${id.client}:${id.clock + at}`));
}

function succeeds(work) {
  try {
    work();
    return true;
  } catch {
    return false;
  }
}

test("[DOC5] an overlapping update is validated, cut and merged without building a value", () => {
  const doc = new Y.Doc();
  doc.getArray("sales").push([{ 1000: 1 }]);
  const stored = Y.encodeStateAsUpdate(doc);
  const clocks = Y.encodeStateVector(doc);
  doc.getArray("sales").push([{ 1000: 2 }, { 1000: 3 }]);
  doc.getText("text").insertEmbed(0, { chart: [1, 2] });
  const whole = Y.encodeStateAsUpdate(doc);

  const builders = [vi.spyOn(Y.UpdateDecoderV1.prototype, "readAny"), vi.spyOn(JSON, "parse")];
  onTestFinished(() => void vi.restoreAllMocks());
  const difference = encodeDifference([whole], clocks, Uint8Array.of(0));
  const merged = mergeUpdates([stored, whole]);
  for (const builder of builders) expect(builder).not.toHaveBeenCalled();
  expect(difference).toEqual(Y.diffUpdate(whole, clocks));
  expect(merged).toEqual(Y.mergeUpdates([stored, whole]));
});

test("[DOC5] updates with overlaps and gaps merge in any order, as they do in Yjs", () => {
  for (const seed of seedsUpTo(25)) {
    const random = createRandom(seed);
    const { updates } = randomSession(random, 3, 25);
    const withGaps = () => Y.mergeUpdates(updates.filter(() => random.chance(0.4)));
    const state = () => Y.encodeStateAsUpdate(docOf(updates.slice(0, random.below(updates.length))));
    const parts = Array.from({ length: 4 }, () => random.pick([withGaps, withGaps, state])());
    const ours = scanUpdate(mergeUpdates(parts)).bytes;
    const theirs = Y.mergeUpdates(parts);
    expect(idsIn(ours), `seed ${seed}`).toEqual(idsIn(theirs));
    expect(Y.decodeUpdate(ours).ds, `seed ${seed}`).toEqual(Y.decodeUpdate(theirs).ds);
    const completed = mergeUpdates([ours, ...updates]);
    expect(visibleContent(docOf([completed])), `seed ${seed}`).toEqual(visibleContent(docOf(updates)));
  }
});

test("[DOC5] exactly the texts that JSON.parse accepts are valid", () => {
  const random = createRandom(1);
  const samples = [String.raw`{"a": [0, -1.5e+10, true], "é\n\u00aF" :{ }}`, "[null,false,[ ]]", "10.0E2", '"/"', ""];
  const noise = ["", ...Array.from(' \t\n\f\0\u007f\ufeff"\\/,:[]{}+-.019eEubtg')];
  const fail = (reason) => {
    throw new Error(reason);
  };
  for (let round = 0; round < 3_000; round++) {
    const sample = random.pick(samples);
    const at = random.below(sample.length + 1);
    const text = sample.slice(0, at) + random.pick(noise) + sample.slice(at + random.below(3));
    const bytes = new TextEncoder().encode(`"${text}"`);
    const isValid = succeeds(() => checkJson({ bytes, fail }, 1, bytes.length - 1));
    expect(isValid, text).toBe(succeeds(() => JSON.parse(text)));
  }
});
