/** The bindings of real editors, on a document that arrives in several messages. */
import { congruential } from "@yarrow/testing/random";
import { WithheldUpdate, decodeStateVector } from "@yarrow/replica";
import { expect, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { divideUpdate } from "@yarrow/replica/src/document/updates/update-parts.ts";
import { EDITORS, editApart, open } from "./conflicts/bindings.ts";

const AUTHORS = 25;
const PART_BYTES = 40;

/** The updates of a page that many authors have edited in turn. */
function logOf(editor) {
  const { below } = congruential(1);
  const words = () => String.fromCharCode(0x5000 + below(9_000), 0x5000 + below(9_000));
  const random = { below, words, pick: (list) => list[below(list.length)] };
  const log = [...editApart(editor, 1).base];
  for (let author = 0; author < AUTHORS; author++) {
    const user = open(editor, log, 100 + ((author * 7) % AUTHORS));
    for (let edit = 0; edit < 3; edit++) user.edit(random);
    log.push(...user.updates);
  }
  return log;
}

/** Lets the editor render after each message. Returns what it shows in the end, and the edits that it made itself. */
function receive(editor, copy, messages) {
  const [doc, edits] = [new Y.Doc(), []];
  doc.on("update", (update, origin) => origin === "peer" || edits.push(update));
  const apply = (update) => Y.applyUpdate(doc, update, "peer");
  // Lexical's binding observes the document. The others are asked to render.
  const shown =
    editor === "Lexical"
      ? EDITORS[editor](doc, () => [copy, ...messages].forEach(apply))
      : [copy, ...messages].map((update) => EDITORS[editor](doc, () => apply(update))).at(-1);
  return { text: shown.text(), edits: edits.length };
}

test.each(Object.keys(EDITORS))("[PART2] %s opens the parts as it opens one message", LONG, (editor) => {
  const log = logOf(editor);
  const whole = new Y.Doc();
  for (const update of log) Y.applyUpdate(whole, update);
  for (const copy of [Y.encodeStateAsUpdate(new Y.Doc()), Y.mergeUpdates(log.slice(0, log.length / 2))]) {
    const stateVector = Y.encodeStateVectorFromUpdate(copy);
    const answer = Y.encodeStateAsUpdate(whole, stateVector);
    const withheld = new WithheldUpdate(answer, decodeStateVector(stateVector));
    const parts = [];
    for (let part; (part = withheld.nextPart(PART_BYTES));) parts.push(part);
    expect(parts.length).toBeGreaterThan(5);
    const expected = receive(editor, copy, [answer]);
    expect(expected.text).not.toBe("");
    expect(receive(editor, copy, [...parts, withheld.closing()])).toEqual(expected);
  }
});

test("[PART2] control: parts that Yjs can apply make an editor delete content", () => {
  const log = editApart("Tiptap", 1).base;
  const [empty, answer] = [Y.encodeStateAsUpdate(new Y.Doc()), Y.mergeUpdates(log)];
  expect(receive("Tiptap", empty, [answer]).edits).toBe(0);
  expect(receive("Tiptap", empty, divideUpdate(answer, PART_BYTES)).edits).toBeGreaterThan(0);
});
