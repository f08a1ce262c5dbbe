/** A write with a base that changes the same word or line as a user. */
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { seeds } from "@yarrow/testing/rounds";
import { describe, expect, it } from "vitest";
import { COMPARED_CHARACTERS_MAX, DISPUTED_LINE_CHARACTERS_MAX, DISPUTED_WORDS_MAX } from "../src/limits.ts";
import { copyOf, read, shown, type, write, written } from "./editor.ts";

/** Replaces only the characters that differ, as a user does with Backspace. */
function retype(doc, format, wanted) {
  if (format === "markdown") return type(doc, shown(written(wanted)).toJSON().content);
  const text = doc.getText("text");
  const old = text.toString();
  let [start, tail] = [0, 0];
  while (start < old.length && old[start] === wanted[start]) start++;
  while (tail < Math.min(old.length, wanted.length) - start && old.at(-1 - tail) === wanted.at(-1 - tail)) tail++;
  text.delete(start, old.length - start - tail);
  text.insert(start, wanted.slice(start, wanted.length - tail));
}

/** Returns a function that writes from the old base, and gives the merged text or the words of the refusal. */
function afterEdit({ format, by = "user", clientID = 7 }, old, edited) {
  const base = written(old, { format });
  const doc = Object.assign(copyOf(base), { clientID });
  if (by === "user") retype(doc, format, edited);
  else write(doc, edited, { format, base });
  return (wanted) => {
    try {
      write(doc, wanted, { format, base });
    } catch (error) {
      if (error.code !== "YARROW_BASE_UNKNOWN") throw error;
      return error.words ?? error.message;
    }
    return read(doc, format).trimEnd();
  };
}

it("[CNT740] a write is refused if its passage and a user's are too long to be compared", () => {
  const paste = (digit: string): string => `a: 0${digit.repeat(COMPARED_CHARACTERS_MAX / 2)} b`;
  expect(afterEdit({ format: "text" }, "a: 0 b", paste("7"))(paste("8"))).toContain("exceed 250000 characters");
});

const sentence = (word) => `We give ${word} units until Monday.`;
const CLASHES = [
  ["10", "15", "20"],
  ["1,000", "2,000", "1,500"],
  ["2027-01-15", "2027-02-15", "2027-01-20"],
  ["5", "-5", "7"],
  ["adress", "adresse", "place"],
  ["二十五", "二十八", "三十五"],
];
const CORRECTIONS = [...CLASHES.map(([old, one]) => [old, one]), ["100", "10"], ["10", "100"], ["1,000", "2,500"]];

describe.each([
  { what: "plain text", format: "text" },
  { what: "plain text of another write", format: "text", by: "write" },
  { what: "a paragraph", format: "markdown" },
  { what: "a paragraph of another write", format: "markdown", by: "write" },
  { what: "a paragraph that the write restyles", format: "markdown", ours: "- " },
])("a write that changes a word in $what", ({ ours = "", ...route }) => {
  it.each(CLASHES)("[CNT103] [CNT104] is refused if %s has become %s, and it writes %s", (base, current, written) => {
    const send = afterEdit(route, sentence(base), sentence(current));
    expect(send(ours + sentence(written))).toEqual([{ base, current, written, line: sentence(written), column: 8 }]);
    expect(send(`${ours + sentence(base)} Thanks.`)).toBe(`${ours + sentence(current)} Thanks.`);
  });

  it.each(CORRECTIONS)("[CNT105] counts once if both turn %s into %s", (old, fresh) => {
    for (const clientID of [1, 2 ** 32 - 1]) {
      const send = afterEdit({ ...route, clientID }, sentence(old), sentence(fresh));
      const wanted = `${ours + sentence(fresh)} Thanks.`;
      expect(send(wanted)).toBe(wanted);
    }
  });
});

it("[CNT105] two different zeros that both sides delete count once", () => {
  const base = written("limit = 100", { format: "text" });
  const doc = copyOf(base);
  doc.getText("text").delete(9, 1);
  write(doc, "limit = 10", { format: "text", base });
  expect(read(doc, "text")).toBe("limit = 10");
});

it("[CNT103] a write is refused if it doubles a word that a user has added", () => {
  const send = afterEdit({ format: "markdown" }, "Do give it.", "Do not give it.");
  expect(send("Do not give it now.")).toMatchObject([{ base: "", current: "not", written: "not" }]);
});

it.each(["The here.", "Next.", "# The here."])(
  "[CNT103] a write of %j leaves no part of a corrected word",
  (wanted) => {
    const send = afterEdit({ format: "markdown" }, "The adress here.", "The adresse here.");
    expect(send(wanted)).toMatchObject([{ current: expect.stringContaining("adresse") }]);
  },
);

it.each([
  ["split", "Rest. We give\n\n2,000 units until Monday."],
  ["restyled", "# Rest. We give 1,000,000 units until Monday."],
  ["restyled and corrected", "# Rest. We give -1,000 units until Monday."],
])("[CNT103] a write joins no word in a block that a user has %s", (_how, edited) => {
  const send = afterEdit({ format: "markdown" }, `Rest. ${sentence("1,000")}`, edited);
  const result = send(`Rest. ${sentence("1,500")}`);
  expect(Array.isArray(result) ? "nothing was written" : result).toContain("nothing was written");
});

describe("a line of plain text that one side deletes and the other adds to", () => {
  it.each([
    ["bread\nmilk\ntea", "bread\noat milk\ntea", "bread\ntea"],
    ["bread\nmilk", "bread\noat milk", "bread"],
    ["bread\nmilk\n", "bread\noat milk\n", "bread\n"],
  ])("[CNT106] refuses the write in %j", (old, added, deleted) => {
    expect(afterEdit({ format: "text" }, old, added)(deleted)).toMatchObject([
      { base: "milk", current: "oat milk", written: "" },
    ]);
    expect(afterEdit({ format: "text" }, old, deleted)(added)).toMatchObject([
      { base: "milk", current: "", written: "oat milk" },
    ]);
  });

  it("[CNT106] is no obstacle to deleting another line", () => {
    const send = afterEdit({ format: "text" }, "bread\nmilk\ntea", "bread\noat milk\ntea");
    expect(send("milk\ntea")).toBe("oat milk\ntea");
  });
});

it("[CNT104] the list of words and each line have a limit", () => {
  const prices = (price) => Array.from({ length: DISPUTED_WORDS_MAX + 1 }, (_, at) => `item${at} ${price}`).join(" ");
  const words = afterEdit({ format: "markdown", by: "write" }, prices(10), prices(15))(prices(20));
  expect(words).toHaveLength(DISPUTED_WORDS_MAX);
  expect(words[500].line).toHaveLength(2 * DISPUTED_LINE_CHARACTERS_MAX + 2);
  expect(words[500].line.slice(words[500].column)).toMatch(/^20 item501/);
});

it.each(seeds(300))(
  "[CNT103] random corrections are refused or whole, and other words never clash (seed %i)",
  (seed) => {
    const { below, pick, chance } = createRandom(seed);
    const number = () => pick([`${below(200)}`, `${1 + below(9)},${100 + below(900)}`, `${below(20)}.${below(10)}`]);
    const old = ["dose", number(), "room", number(), "price", number(), "until", "Monday"];
    const change = (at) => old.with(at, pick([number(), `${old[at]}${below(10)}`, old[at].replace(/\d/, below(10))]));
    const [here, there] = [pick([1, 3, 5]), pick([1, 3, 5])];
    const [theirs, ours] = [change(here), change(there)];
    const format = pick(["text", "markdown"]);
    const style = format === "markdown" && chance(0.4) ? "# " : "";
    const route = { format, by: pick(["user", "write"]), clientID: pick([1, 2 ** 32 - 1]) };
    const result = afterEdit(route, old.join(" "), theirs.join(" "))(style + ours.join(" "));
    const textOf = (words) => style + words.join(" ");
    if (here !== there) expect(result).toBe(textOf(theirs.with(there, ours[there])));
    else if (typeof result === "string") expect([textOf(theirs), textOf(ours)]).toContain(result);
    else {
      expect(result).toMatchObject([{ base: old[here], current: theirs[here], written: ours[here] }]);
      expect(result[0].line.slice(result[0].column).startsWith(ours[here])).toBe(true);
      expect(new Set([old[here], theirs[here], ours[here]]).size).toBe(3);
    }
  },
);
