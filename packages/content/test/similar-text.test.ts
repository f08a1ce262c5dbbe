/** Lines and paragraphs that are equal or look alike, but are different things. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { copyOf, paragraph, prepare, read, type, write, written } from "./editor.ts";

const TEXT = { format: "text" };

/** Makes each change from one base. A function is a user's edit, and a string is a write. */
function merged(format, old, ...changes) {
  const base = written(old, { format });
  const doc = Object.assign(copyOf(base), { clientID: 2 ** 31 });
  try {
    for (const change of changes)
      if (typeof change === "function") change(doc);
      else write(doc, change, { format, base });
  } catch (error) {
    if (error.code === "YARROW_BASE_UNKNOWN") return "refused";
    throw error;
  }
  return read(doc, format);
}

describe.each([
  ["text", ""],
  ["markdown", "- "],
])("two different writes of %s from one read", (format, mark) => {
  const list = (items) => items.replaceAll(/(\w+) ?/g, `${mark}$1\n`);

  it.each([
    ["water", "water coffee", "water coffee cake"],
    ["water cola", "water coffee cola", "tea water coffee cola"],
    ["tea water", "tea water coffee", "water coffee"],
    ["tea water", "tea water coffee", "teas water coffee"],
  ])("[EDT17] both add a line to %j: %j and %j", (old, ...writes) => {
    for (const order of [writes, writes.toReversed()])
      expect(merged(format, ...[old, ...order, ...order].map(list)).match(/coffee\n/g)).toHaveLength(2);
  });

  const both = (old, wanted) => merged(format, `${old}\n\nEnd\n`, `${wanted}\n\nEnd\n`, `${wanted}\n\nEnd now\n`);

  it.each([
    ["tea, cake", "tea, coffee, cake", "tea, coffee, coffee, cake"],
    ["tea", "tea,coffee", "tea,coffee,coffee"],
    ["One tea.", "One tea. One coffee.", "One tea. One coffee. One coffee."],
  ])("[EDT17] both add words to %j", (old, wanted, expected) => {
    expect(both(old, wanted)).toBe(`${expected}\n\nEnd now\n`);
  });

  it.each([
    ["One tea.", "One tea. One coffee.", "One tea. One coffee. One coffee."],
    ["Say helo to Ann", "Say hello to Ann and Bob", "Say hello to Ann and Bob and Bob"],
    ["Say helo", "Say hello", "Say hello"],
  ])("[EDT17] differ only in what they delete, and change %j to %j", (old, wanted, expected) => {
    const writes = [`${wanted}\n\nThe very end\n`, `${wanted}\n\nThe end\n`];
    for (const order of [writes, writes.toReversed()])
      expect(merged(format, `${old}\n\nThe very end\n`, ...order, ...order)).toBe(`${expected}\n\nThe end\n`);
  });

  it.each([
    ["Call teh yard", "Call the yard"],
    ["Say helo now", "Say hello now"],
    ["Two seal", "Two seals"],
    ["Yes we do", "Yes, we do"],
    ["It is 4000 euros.", "It is five thousand dollars."],
    ["It is open.", "It is paid in full."],
    ["予算は未定です。", "予算は確定です。"],
  ])("[EDT17] correct %j to %j once", (old, wanted) => {
    expect(both(old, wanted)).toBe(`${wanted}\n\nEnd now\n`);
  });
});

describe("edits to different lines of plain text", () => {
  it.each(["\n", ""])("[EDT18] are both applied to lines that look alike, in a text that ends with %j", (end) => {
    const outcomes = seeds(400).map((seed) => {
      const { below, pick } = createRandom(seed);
      let number = 10 + below(40);
      const line = () => `Invoice ${(number += 1 + below(11))} is open`;
      const old = Array.from({ length: 6 }, line);
      const free = [...old.keys()];
      const edit = () => {
        const [at] = free.splice(below(free.length), 1);
        const own = old[at];
        return [at, pick([[], [line(), own], [own.replace("open", "paid")], [`Late: ${own}`], [`${own} again`]])];
      };
      const sides = [
        [edit(), edit()],
        [edit(), edit()],
      ];
      const textOf = (edits) => old.flatMap((own, at) => Object.fromEntries(edits)[at] ?? own).join("\n") + end;
      const result = merged("text", textOf([]), ...sides.map(textOf));
      return { seed, texts: [textOf([]), ...sides.map(textOf)], result, expected: textOf(sides.flat()) };
    });
    const applied = outcomes.filter(({ result }) => result !== "refused");
    expect(applied.filter(({ result, expected }) => result.trimEnd() !== expected.trimEnd())).toEqual([]);
    expect(applied.length / outcomes.length).toBeGreaterThan(0.9);
  });

  it("[EDT18] are both applied at two disconnected sites", () => {
    const lines = (...numbers) => numbers.map((number) => `Order ${number} is due\n`).join("");
    const base = written(lines(11, 23, 33), TEXT);
    const updates = [lines(11, 43, 23, 33), lines(11, 33)].map((wanted) => prepare(base, wanted, TEXT).update);
    for (const update of updates) Y.applyUpdate(base, update);
    expect(read(base, "text")).toBe(lines(11, 43, 33));
  });

  it.each([600, 1_200])("[EDT18] are both applied if one write adds lines and changes %i others", (count) => {
    const groups = (lines) => Array.from({ length: count }, (_, at) => lines(`Order ${at}`)).join("");
    const textOf = (isWritten, isDeleted) =>
      groups((order) => {
        const written = isWritten ? `${order} is paid\nTea 2 is due\n` : `${order} is due\n`;
        return isDeleted && order.endsWith("00") ? written : `${written}Tea 1 is due\n`;
      });
    const base = written(textOf(false, false), TEXT);
    const updates = [textOf(true, false), textOf(false, true)].map((wanted) => prepare(base, wanted, TEXT).update);
    for (const update of updates) Y.applyUpdate(base, update);
    expect(read(base, "text")).toBe(textOf(true, true));
  });

  it("[EDT18] delete nothing from a new line beside the line that they delete", () => {
    const lines = (numbers) => numbers.replaceAll(/(\d+) ?/g, "Invoice $1 is open\n");
    const texts = ["93 10 18 97 63 85", "93 52 10 18 63 85", "93 18 97 63 856"].map(lines);
    expect(merged("text", ...texts)).toBe(lines("93 52 18 63 856"));
  });

  it.each([
    ["12 12 21 21 11 12", "12 21 21 12", "12 12 21 21 21 11 12 12", "12 21 21 21 12 12"],
    ["12 21 12 11 12 21", "12 11 21 12 11 11 12 21", "21 12 11 21", "11 21 12 11 11 21"],
    ["12 12 12 12 11 11", "12 12 11 11", "12 12 21 12 12 11 11 11", "12 12 21 11 11 11"],
  ])("[EDT18] are both applied to a code block, and to a paragraph with hard breaks, with the lines %s", (...texts) => {
    const blocks = texts.map((numbers) => `\`\`\`\n${numbers.replaceAll(/(\d+) ?/g, "Order $1 is due\n")}\`\`\`\n`);
    expect(merged("markdown", ...blocks.slice(0, 3))).toBe(blocks[3]);
    const broken = texts.map((numbers) => `${numbers.replaceAll(/(\d+) ?/g, "Order $1 is due\\\n")}End\n`);
    expect(merged("markdown", ...broken.slice(0, 3))).toBe(broken[3]);
  });

  it("[EDT18] are refused if a new line of a code block or a paragraph would lose its line end", () => {
    const blocks = ["tea\ncake", "tea\ncoffee\ncake", "tea"].map((code) => `~~~\n${code}\n~~~\n`);
    expect(merged("markdown", ...blocks)).toBe("refused");
    expect(merged("markdown", "tea\\\ncake", "tea\\\ncoffee\\\ncake", "tea")).toBe("refused");
  });

  it("[EDT18] are refused if a typed line would lose its line end", () => {
    expect(merged("text", "tea\ncake\n", (doc) => doc.getText("text").insert(3, "\ncoffee"), "cake\n")).toBe("refused");
  });

  describe("after a user has changed a line", () => {
    const [ANN, BOB, END] = ["Ann sends the contract on Monday\n", "Bob orders parts\n", "Next meeting in May\n"];
    const replace = (from, to) => (doc) => {
      const text = doc.getText("text");
      const at = text.toString().indexOf(from);
      text.delete(at, from.length);
      text.insert(at, to);
    };
    const typings = [replace("Monday", "Tuesday"), (doc) => doc.getText("text").insert(ANN.length - 1, "!")];

    it.each([BOB + ANN + END, BOB + END + ANN, `Zed\n${BOB}${END}${ANN}`])(
      "[EDT18] refuse to move it: %j",
      (wanted) => {
        for (const change of [...typings, replace("the ", "")])
          expect(merged("text", ANN + BOB + END, change, wanted)).toBe("refused");
      },
    );

    it.each([`${BOB}${END}Zed\n`, BOB + END + ANN.replace("sends", "posts")])(
      "[EDT18] refuse to leave the typing in the next line: %j",
      (wanted) => {
        for (const typing of typings) expect(merged("text", ANN + BOB + END, typing, wanted)).toBe("refused");
      },
    );

    it("[EDT18] move other lines, and add a line that equals a deleted one", () => {
      expect(merged("text", ANN + BOB + END, typings[0], ANN + END + BOB)).toBe(
        ANN.replace("Monday", "Tuesday") + END + BOB,
      );
      expect(merged("text", ANN + BOB + END, typings[0], ANN + BOB + END + ANN)).toBe(
        ANN.replace("Monday", "Tuesday") + BOB + END + ANN,
      );
      expect(merged("text", ANN + BOB + END, replace(ANN, ""), BOB + END + ANN)).toBe(BOB + END + ANN);
    });
  });

  it("[EDT15] keep typing with its words when a write wraps the lines differently", () => {
    const typing = (doc) => doc.getText("text").insert("call the yard ab".length, "-");
    expect(merged("text", "call the yard about\nthe seal\n", typing, "call the\nyard about the seal\n")).toBe(
      "call the\nyard ab-out the seal\n",
    );
  });
});

describe("text that was both moved and reworded", () => {
  const OLD = "Order 17 for the north yard is open";
  const REST = ["Call Ann", "Check the pump"];
  const SIMILAR = [
    "Order 18 for the north yard is open",
    "Order 170 for the north yard is open",
    "Order 17 for the far north yard is open",
    "Order -17 for the north yard is open",
    "Offer 17 for the north yard is open",
    "Second Order 17 for the north yard is open",
    "Order for the north yard is open",
  ];
  const blocks = (...lines) => `${lines.flat().join("\n\n")}\n`;
  const replace = (format, similar) => (doc) => {
    if (format === "text")
      doc
        .getText("text")
        .applyDelta([{ delete: OLD.length + 2 }, { retain: blocks(REST).length }, { insert: `\n${similar}\n` }]);
    else
      for (const lines of [REST, [...REST, similar]])
        type(
          doc,
          lines.map((line) => paragraph(line)),
        );
  };

  it.each(SIMILAR)("[EDT19] is not changed or deleted by a write if a user has typed %j", (similar) => {
    for (const format of ["markdown", "text"])
      for (const wanted of [blocks(OLD.replace("open", "paid"), REST), blocks("Call Bob", REST[1])])
        expect(merged(format, blocks(OLD, REST), replace(format, similar), wanted), format).toBe("refused");
  });

  it("[EDT19] gets neither a user's typing nor their deletion if a write has added it", () => {
    const typing = (doc) => doc.getXmlFragment("default").firstChild.firstChild.insert(OLD.length, " and paid");
    const deletion = (doc) => doc.getXmlFragment("default").delete(0);
    for (const edit of [typing, deletion])
      expect(merged("markdown", blocks(OLD, REST), edit, blocks(REST, SIMILAR[0]))).toBe("refused");
  });
});
