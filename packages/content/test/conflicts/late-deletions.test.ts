/** A paragraph with earlier corrections, which another site moves or restyles while a user deletes something in it. */
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { seeds } from "@yarrow/testing/rounds";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { Replay, findLateDeletions } from "../../src/conflicts.ts";
import { copyOf, write, written } from "../editor.ts";

const WORDS = "we the a not give pump valve seal order Monday checks late spare 10 100 1,000 2.5 über 確認".split(" ");

it.each(seeds(200))("[CNT101] a deletion is listed only if the moving site lacked it (seed %i)", (seed) => {
  const { below, pick, chance } = createRandom(seed);
  const sentence = () => `${Array.from({ length: 6 + below(8) }, () => pick(WORDS)).join(" ")}.`;
  const rest = `${sentence()}\n\n${sentence()}`;
  const doc = written(`Now ${sentence()}\n\n${rest}`);
  const rowOf = (update, source) => ({ arrivedMs: 0, isLive: false, segments: [{ update, source, principal: "ann" }] });
  const rows = [rowOf(Y.encodeStateAsUpdate(doc), "local")];
  doc.on("update", (update) => rows.push(rowOf(update, "local")));
  const text = doc.getXmlFragment("default").get(0).get(0);
  const backspace = (end, count) => Array.from({ length: count }, (_, at) => text.delete(end - 1 - at, 1));
  const someWord = () => pick([...text.toString().matchAll(/(?<= )[^ ]+(?= )/g)]);
  for (let corrections = below(4); corrections > 0; corrections--) {
    const { 0: word, index } = someWord();
    if (chance(0.5)) text.insert(index, `${word} `);
    backspace(index + word.length, 1 + below(word.length));
    text.insert(index, pick(WORDS));
  }
  const [office, seen, clocks] = [copyOf(doc), text.toString(), Y.encodeStateVector(doc)];
  write(office, pick([`- ${seen}\n\n${rest}`, `# ${seen}\n\n${rest}`, `${rest}\n\n${seen}`]));
  if (chance(0.5)) {
    const { 0: word, index } = someWord();
    if (chance(0.5)) backspace(index + word.length, 1);
    else backspace(index + word.length + 1, word.length + 1);
  }

  const replay = new Replay([], undefined, () => false);
  replay.applyAll([...rows, rowOf(Y.encodeStateAsUpdate(office, clocks), "repair")]);
  const repaired = findLateDeletions(replay, () => true, []).map(({ start, merged, sides: [side] }) => {
    const copy = Y.createAbsolutePositionFromRelativePosition({ item: Y.createID(...start), assoc: 0 }, replay.doc);
    const shown = copy.type.toJSON();
    return (
      shown.slice(0, copy.index) + side.runs.map((run) => run.text).join("") + shown.slice(copy.index + merged.length)
    );
  });
  expect(repaired).toEqual(text.toString() === seen ? [] : [text.toString()]);
});

it("[CNT101] many late moves read each copy as often as a few do", () => {
  const search = (moves) => {
    const lines = Array.from({ length: moves }, (_, at) => `Do not open valve ${at} today.`);
    const doc = written(lines.join("\n\n"));
    const office = copyOf(doc);
    const rows = [];
    const log = (update, source) =>
      rows.push({ arrivedMs: 0, isLive: false, segments: [{ update, source, principal: "ann" }] });
    log(Y.encodeStateAsUpdate(doc), "local");
    doc.on("update", (update) => log(update, "local"));
    office.on("update", (update) => log(update, "repair"));
    for (const block of doc.getXmlFragment("default").toArray()) block.get(0).delete(3, "not ".length);
    const blocks = office.getXmlFragment("default");
    for (let count = 0; count < moves; count++)
      office.transact(() => {
        blocks.push([blocks.get(0).clone()]);
        blocks.delete(0, 1);
      });

    const replay = new Replay([], undefined, () => false);
    replay.applyAll(rows);
    const lastCopy = replay.doc.getXmlFragment("default").toArray().at(-1).get(0);
    const start = lastCopy._start;
    let reads = 0;
    Object.defineProperty(lastCopy, "_start", {
      get() {
        reads++;
        return start;
      },
    });
    const found = findLateDeletions(replay, () => true, []).map(({ merged }) => merged.trim());
    expect(found).toEqual(lines.map(() => "not"));
    return reads;
  };
  expect(search(40)).toBe(search(4));
});
