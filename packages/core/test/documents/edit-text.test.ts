import { array, assert, constantFrom, nat, property } from "fast-check";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { editText } from "@yarrow/content/src/diff/edit-text.ts";

const RUNS = { numRuns: 300 };

function textWith(content: string): Y.Text {
  const text = new Y.Doc().getText("body");
  text.insert(0, content);
  return text;
}

/** Texts that share much, with characters of two units among them. */
const words = array(constantFrom("a", "b", "\n", "ü", "😀", "😁", "word "), { maxLength: 30 });

describe("the smallest edit", () => {
  it("makes any text any other, whole characters only", async () => {
    await assert(
      property(words, words, (before, after) => {
        const text = textWith(before.join(""));
        editText(text, after.join(""));
        expect(text.toString()).toBe(after.join(""));
      }),
      RUNS,
    );
  });

  it("leaves alone what stands between the characters", async () => {
    await assert(
      property(words, words, nat(), (before, after, place) => {
        const text = textWith(before.join(""));
        const at = before.slice(0, place % (before.length + 1)).join("").length;
        text.insertEmbed(at, { image: "x" });
        editText(text, after.join(""));
        expect(text.toString()).toBe(after.join(""));
        expect(text.toDelta()).toContainEqual({ insert: { image: "x" } });
      }),
      RUNS,
    );
  });

  it("touches nothing that stays", () => {
    const text = textWith("one two three\nfour\nfive six\n");
    const changed: unknown[] = [];
    text.observe((event) => changed.push(...event.delta));
    text.doc!.transact(() => editText(text, "one 2 three\nfour\nfive 6\n"));
    expect(changed).toEqual([
      { retain: 4 },
      { delete: 3 },
      { insert: "2" },
      { retain: 17 },
      { delete: 3 },
      { insert: "6" },
    ]);
  });

  it("goes by lines where characters would take too long, and takes no longer for a text that is all new", () => {
    const lines = Array.from({ length: 5_000 }, (_, index) => `line ${index}\n`);
    const text = textWith(lines.join(""));
    const place = Y.createRelativePositionFromTypeIndex(text, lines.slice(0, 2_500).join("").length + 3);
    const next = lines.with(10, "x".repeat(3_000)).with(4_000, "y".repeat(3_000)).join("");
    editText(text, next);
    expect(text.toString()).toBe(next);
    const found = Y.createAbsolutePositionFromRelativePosition(place, text.doc!);
    expect(next.slice(found?.index, (found?.index ?? 0) + 6)).toBe("e 2500");
    const other = lines.map((line) => line.toUpperCase().split("").toReversed().join("")).join("");
    editText(text, other);
    expect(text.toString()).toBe(other);
  });
});
