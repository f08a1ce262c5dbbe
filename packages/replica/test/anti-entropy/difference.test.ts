/** What a replica answers to the summary of a document. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { differenceFor, isNothing, summarise } from "../../src/anti-entropy/difference.ts";
import type { Encoder } from "../../src/catalog/encoder.ts";
import { Entry } from "../../src/catalog/entry.ts";
import { absorb } from "../../src/document/lattice/absorb.ts";
import { createFingerprintKey } from "../../src/document/lattice/fingerprint.ts";
import { clusterIdOf, documentKey } from "../../src/document/names/keys.ts";
import { Lattice } from "../../src/document/lattice/lattice.ts";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";

const KEY = createFingerprintKey(clusterIdOf("test"));

function entryOf(doc: Y.Doc): Entry {
  const lattice = new Lattice(KEY);
  absorb(lattice, scanUpdate(Y.encodeStateAsUpdate(doc)));
  return new Entry({ name: "n", key: documentKey("n"), row: undefined, incarnation: 1, fence: new Set(), lattice });
}

/** What is answered, and how often the stored updates were read for it. */
function answer(ours: Y.Doc, theirs: Y.Doc) {
  let reads = 0;
  const encoder = {
    difference: (_entry, _stateVector, _deleteSet, done) => {
      reads++;
      done(Uint8Array.of(1, 2, 3));
    },
  } as Pick<Encoder, "difference"> as Encoder;
  const answers: boolean[] = [];
  differenceFor(1, entryOf(ours), summarise(entryOf(theirs)), encoder, (difference) =>
    answers.push(difference !== undefined && isNothing(difference)),
  );
  return { nothing: answers, reads };
}

describe("[AE2] reading stored updates for an answer", () => {
  const ours = new Y.Doc();
  ours.getText("t").insert(0, "some text");
  const theirs = new Y.Doc();
  Y.applyUpdate(theirs, Y.encodeStateAsUpdate(ours));

  it("is skipped if the other peer has the same content or more", () => {
    expect(answer(ours, theirs)).toEqual({ nothing: [true], reads: 0 });
    const more = new Y.Doc();
    Y.applyUpdate(more, Y.encodeStateAsUpdate(ours));
    more.getText("t").insert(0, "more ");
    expect(answer(ours, more)).toEqual({ nothing: [false], reads: 0 });
  });

  it("happens if the other peer lacks text, or only a deletion", () => {
    const written = new Y.Doc();
    Y.applyUpdate(written, Y.encodeStateAsUpdate(ours));
    written.getText("t").insert(0, "new ");
    expect(answer(written, theirs)).toEqual({ nothing: [false], reads: 1 });
    const cut = new Y.Doc();
    Y.applyUpdate(cut, Y.encodeStateAsUpdate(ours));
    cut.getText("t").delete(0, 4);
    expect(answer(cut, theirs)).toEqual({ nothing: [false], reads: 1 });
  });
});
