/** Plain-text writes that change too much for a minimal diff, and replacements that would reach past their passage. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { findChanges } from "../src/diff/align-plain.ts";
import { FULL, copyOf, read, write, written } from "./editor.ts";

const TEXT = { format: "text" };
const lines = (count, line) => Array.from({ length: count }, (_, at) => `${line(at)}\n`).join("");

describe("a large plain-text write", () => {
  const format = (code) => code.replaceAll(/^ +/gm, "\t").replaceAll("'", '"').replaceAll(/\)$/gm, ");");

  it.each([
    ["differ", (at) => `  send('item ${at} 😀', total)`],
    ["are all alike", (at) => `  send('item', total)${at % 2 === 0 ? ";" : ""}`],
  ])("[EDT15] keeps typing and the cursor in their place if its lines %s", (_, line) => {
    const source = lines(1_500, line);
    const doc = written(source, TEXT);
    const base = copyOf(doc);
    const at = source.indexOf("total", source.length / 2);
    doc.getText("text").insert(at, "1 + ");
    const cursor = Y.createRelativePositionFromTypeIndex(doc.getText("text"), at + "1 + to".length);
    write(doc, format(source), { ...TEXT, base });
    doc.getText("text").insert(Y.createAbsolutePositionFromRelativePosition(cursor, doc).index, "|");
    expect(read(doc, "text")).toBe(format(`${source.slice(0, at)}1 + to|${source.slice(at + 2)}`));
  });

  it("[EDT15] is refused if it replaces a long passage around a user's typing", () => {
    const doc = written("a".repeat(3_000), TEXT);
    const base = copyOf(doc);
    doc.getText("text").insert(1_500, " typed ");
    expect(() => write(doc, "b".repeat(1_000), { ...TEXT, base })).toThrow("typed in a long passage");
  });

  it("is made of changes that give the new text, and divide no character", async () => {
    const text = fc.array(fc.constantFrom("a", "bc", " ", "\n", ";", "😀", "😁", "𝒜", "字"), { maxLength: 40 });
    const property = fc.property(text, text, (old, wanted) => {
      const [before, after] = [old.join(""), wanted.join("")];
      const parts = findChanges(before, after).flatMap(({ from, to, toEnd }, at, all) => [
        before.slice(all[at - 1]?.fromEnd ?? 0, from),
        after.slice(to, toEnd),
      ]);
      parts.push(before.slice(findChanges(before, after).at(-1)?.fromEnd ?? 0));
      expect(parts.join("")).toBe(after);
      expect(parts.filter((part) => !part.isWellFormed())).toEqual([]);
    });
    await fc.assert(property);
  });
});

describe("a replacement in Markdown", () => {
  function replaced(markdown, find, replace) {
    const doc = written(markdown, { schema: FULL });
    write(doc, { find, replace }, { format: "replace", schema: FULL });
    return read(doc);
  }

  it.each([
    ["Here\n\n## Budget", "Here", "```sh\nscan", 'a code fence open, and it would extend over line 3, "## Budget"'],
    ["Here\n\nRest", "Here\n\n", "~~~\n", "a code fence open"],
    ["Here\n\nRest", "Here", "<!-- note", "an HTML block open"],
    ["```\ncode\n```\n\nRest", "code\n```", "code", "a code fence open"],
    ["```sh\ncode\n```\n\nRest", "```sh\n", "", "a code fence open"],
    ["> Here\n>\n> Rest", "Here", "```", "a code fence open"],
    ["- one\n- two", "- two", "two", 'would change the block in line 1, "- one"'],
    ["| a |\n| --- |\n| b |\n| c |", "| b |", "\nText", "would change the block in line 4"],
  ])("[EDT16] in %j of %j by %j is refused", (markdown, find, replace, message) => {
    expect(() => replaced(markdown, find, replace)).toThrow(message);
  });

  it.each([
    ["Here\n\nRest", "Here", "```sh\nscan\n```", "```sh\nscan\n```\n\nRest\n"],
    ["Start\n\nHere", "Here", "```sh\nscan", "Start\n\n```sh\nscan\n```\n"],
    ["One.\n\nTwo.\n\nThree.", "One.\n\n", "One. ", "One. Two.\n\nThree.\n"],
    ["One.\n\nTwo.\n\nThree.", "Two.\n\n", "", "One.\n\nThree.\n"],
    ["- one\n- two\n- three", "- two", "- 2\n  - a\n- 2.5", "- one\n- 2\n  - a\n- 2.5\n- three\n"],
    ["- one\n- two\n\nRest", "\n- two", "", "- one\n\nRest\n"],
    ["| a |\n| --- |\n| b |\n\nRest", "| b |", "| b |\n| c |", "| a |\n| --- |\n| b |\n| c |\n\nRest\n"],
  ])("[EDT16] in %j of %j by %j is applied", (markdown, find, replace, expected) => {
    expect(replaced(markdown, find, replace)).toBe(expected);
  });
});
