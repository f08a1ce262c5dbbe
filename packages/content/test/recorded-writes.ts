/**
 * The writes of `recorded-writes.test.ts`. The record depends on every word and random draw here, so add new writes
 * instead of changing these.
 */
import { createHash } from "node:crypto";
import * as Y from "yjs";
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { FULL, comment, copyOf, paragraph, prepare, shown, text, type, write, written } from "./editor.ts";

const times = (length, make) => Array.from({ length }, (_, at) => make(at));
const words = (length, stem, between = " ") => times(length, (at) => stem + at).join(between);
const blocks = (...list) => list.flat().join("\n\n");
const plain = (old, wanted, more?) => ({ format: "text", old, wanted, ...more });
const typing =
  (...delta) =>
  (doc) =>
    doc.getText("text").applyDelta(delta);

const WORDS = `we the a of to and is on for in it pump valve seal motor invoice budget order yard crew report Monday
  Friday checks ships replaces needs open paid late spare final supplier delivery 12 17 480 über 確認`.split(/\s+/);

/** Notes with lists and tables, a write that revises them, and what a user or another write has changed meanwhile. */
export function revision(seed) {
  const { below, pick, chance } = createRandom(seed);
  const some = (most, make) => times(1 + below(most), make);
  const phrase = (most) => some(most, () => pick(WORDS)).join(" ");
  const prose = () => some(3, () => `${phrase(9)}.`).join(" ");
  const row = () => `| ${phrase(2)} | ${phrase(4)} |`;
  const block = () =>
    pick([
      prose,
      prose,
      prose,
      () => `## ${phrase(4)}`,
      () => some(4, () => `- [ ] ${phrase(6)}`).join("\n"),
      () => ["| Part | State |", "| --- | --- |", ...some(4, row)].join("\n"),
    ])();
  const reword = (old, share) => old.replaceAll(/\w+/g, (word) => (chance(share) ? phrase(2) : word));
  const revise = (old, most) => {
    const list = [...old];
    some(most, () => {
      const at = below(list.length);
      const isProse = (index) => list[index]?.endsWith(".");
      pick([
        () => list.splice(at, 0, block()),
        () => list.length > 1 && list.splice(at, 1),
        () => (list[at] = reword(list[at], 0.15)),
        () => (list[at] = reword(list[at], 0.6)),
        () => (list[at] = list[at].replace(/ (\w+) /, " **$1** ")),
        () => list.splice(below(list.length), 0, reword(list.splice(at, 1)[0], pick([0, 0.3]))),
        () => list.splice(at, 1, ...list[at].split(/(?<=\.) /)),
        () => isProse(at) && isProse(at + 1) && list.splice(at, 2, `${list[at]} ${list[at + 1]}`),
        () => isProse(at) && (list[at] = `> ${reword(list[at], pick([0, 0.3]))}`),
      ])();
    });
    return list;
  };
  const old = [block(), block(), ...some(3, block)];
  const theirs = revise(old, 2);
  const isVersion = chance(0.25);
  const wanted = blocks(revise(isVersion ? theirs : old, 4));
  const format = seed % 4 === 0 ? "text" : "markdown";
  const meanwhile =
    format === "text" || isVersion
      ? (doc) => write(doc, blocks(theirs), { format, schema: FULL })
      : (doc) => type(doc, shown(written(blocks(theirs), { schema: FULL })).toJSON().content);
  return { format, old: blocks(old), wanted, meanwhile, isVersion };
}

/** Each key is unique only between the keys of the round before. */
function nested(depth, side) {
  if (depth === 0) return side === "a" ? "u v v v" : "v v v u";
  return `${side} ${depth === 1 ? "u" : `k${depth - 1}`} ${side} k${depth} ${side} ${nested(depth - 1, side)} ${side}`;
}

const sharedMaps = (values) => (doc) =>
  doc.getArray("data").push(values.map((value) => new Y.Map(Object.entries(value))));
/** Too much for a minimal diff. */
const LONG_WORD = "z".repeat(1_100);

/** For each threshold: a size at which a lower value would show, one at which a higher would, and the write. */
export const BOUNDARIES = {
  COMPARISONS_MAX: [
    20,
    21,
    (n) => ({
      old: blocks(
        times(n, (at) => `${words(40, "same")} a${at}`),
        "One",
        "Two",
      ),
      wanted: blocks(
        times(n, (at) => `${words(40, "same")} ${"!".repeat(at + 1)}`),
        "One",
        "Two",
      ).replace(/^(.*)\n\n([^]*)/, "$2\n\n$1"),
    }),
  ],
  HOLDERS_MAX: [
    8,
    9,
    (n) => ({
      old: blocks(
        times(n, (at) => `spare seal ${"?".repeat(at + 1)}`),
        words(12, "stays", "\n\n"),
        words(21, "a", "\n\n"),
      ),
      wanted: blocks(
        words(12, "stays", "\n\n"),
        words(21, "b", "\n\n"),
        times(n, (at) => `spare seal ${"!".repeat(at + 1)}`),
      ),
    }),
  ],
  SAMPLE_MAX: [
    49,
    50,
    (n) => ({
      old: `- [ ] ${words(n, "task", "\n- [ ] ")}\n- [ ] order spare seals\n- [ ] order spare seals today`,
      wanted: `- [ ] ${words(n, "task", "\n- [ ] ")}\n- [ ] order spare seals\n- [ ] order spare seals later`,
    }),
  ],
  ID_WEIGHT: [
    330,
    340,
    (n) => {
      const callout = (stem) => ({ type: "callout", attrs: { id: "a" }, content: [paragraph(words(n, stem))] });
      const rest = [paragraph("One"), paragraph("Two")];
      return {
        format: "prosemirror",
        old: { type: "doc", content: [callout("a"), ...rest] },
        wanted: { type: "doc", content: [...rest, callout("b")] },
      };
    },
  ],
  EDIT_DISTANCE_MAX: [
    100,
    101,
    (n) => plain(`${"a ".repeat(n)}${"b ".repeat(n)}x`, `${"b ".repeat(n)}${"a ".repeat(n)}${LONG_WORD}`),
  ],
  ROUNDS_MAX: [7, 8, (n) => plain(nested(n, "a"), `${nested(n, "b")} ${LONG_WORD}`)],
  EXAMPLES_MAX: [
    63,
    64,
    (n) => ({
      format: "json",
      old: (doc) => (sharedMaps(times(n, (at) => ({ at })))(doc), doc.getArray("data").push([{ at: n }])),
      wanted: times(n + 2, (at) => ({ at })),
    }),
  ],
  COMMON_KEYS_SHARE: [
    2,
    3,
    (n) => {
      const record = (common) => Object.fromEntries(times(4, (at) => [`${at < common ? "a" : "b"}${at}`, at]));
      return {
        format: "json",
        old: (doc) => doc.getMap("data").set("first", new Y.Map(Object.entries(record(4)))),
        wanted: { first: record(4), second: record(n) },
      };
    },
  ],
  WORD_LETTERS_MAX: [255, 256, (n) => ({ old: `${"a".repeat(n)}x`, wanted: `${"a".repeat(n)}y` })],
  CORRECTION_TOKENS_MAX: [
    3,
    4,
    (n) => ({
      old: (doc) => type(doc, [paragraph("Order the ", text("seal", comment("a")), " today")]),
      wanted: `Order the ${words(n, "part")} today`,
    }),
  ],
  PROSE_SHARE: [5, 4, (n) => ({ old: `seal ${words(n, "a")}`, wanted: blocks("New", `seal ${words(n, "b")}`) })],
  KEPT_SHARE: [23, 22, (n) => ({ old: `seal ${"a".repeat(n)}`, wanted: `seal ${"b".repeat(n)}` })],
  REWRITTEN_WORDS: [3, 4, (n) => ({ old: words(n, "old", " and "), wanted: words(n, "new", " and ") })],
  CHANGED_TOKENS_MAX: [
    3,
    4,
    (n) => ({
      old: (doc) =>
        type(doc, [paragraph(text(`Order the spare seal ${words(n, "a")} from the yard today`, comment("a")))]),
      wanted: `# Order the spare seal ${words(n, "b")} from the yard today`,
    }),
  ],
  CHARACTER_EDITS_MAX: [999, 1_000, (n) => plain("xseal", `seal${"z".repeat(n)}`)],
  CHANGED_CHARACTERS_MAX: [
    29,
    31,
    (n) => {
      const [first, last] = ["a".repeat(40), "b".repeat(40)];
      return plain(`x ${first} ${last} x\nOne\n`, `x ${first}! ${last} x\nOne\n`, {
        meanwhile: typing({ delete: 86 }, { retain: 4 }, { insert: `y ${first} ${"c".repeat(n)} ${last} y` }),
      });
    },
  ],
  RETYPED_SHARE: [
    28,
    16,
    (n) => {
      const [first, last] = ["a".repeat(10), "b".repeat(10)];
      return plain(`x ${first} ${last} x\nOne\n`, `x ${first}! ${last} x\nOne\n`, {
        meanwhile: typing({ delete: 26 }, { retain: 4 }, { insert: `y ${first} ${"c".repeat(n)} ${last} y` }),
      });
    },
  ],
  REPLACED_CHARACTERS_MAX: [
    200,
    201,
    (n) => plain("a".repeat(n), "b", { meanwhile: typing({ retain: 9 }, { insert: "x" }) }),
  ],
  CONTEXT_CHARACTERS: [
    60,
    110,
    (n) => {
      // The binding keeps the equal middle of two swapped paragraphs in place.
      const [one, other] = ["Ann", "Bob"].map((name) => `${words(5, name)} ${words(n, "w")}`);
      return {
        old: blocks(one, other),
        wanted: blocks(one.replace(` w${n / 2} `, ` w${n / 2} new `), other),
        meanwhile: (doc) =>
          doc
            .getXmlFragment("default")
            .forEach(({ firstChild }, at) =>
              firstChild.applyDelta([{ delete: 24 }, { insert: words(5, at === 0 ? "Bob" : "Ann") }]),
            ),
      };
    },
  ],
  CARRIED_RUNS_MAX: [
    1_000,
    1_001,
    (n) => ({
      old: "Seal\n\nOne\n\nTwo",
      wanted: "One\n\nTwo\n\nSeal",
      meanwhile: (doc) => times(n, () => doc.getXmlFragment("default").firstChild.firstChild.insert(4, "x")),
    }),
  ],
};

/** The same for boundaries that only a large write reaches. */
export const LARGE_BOUNDARIES = {
  BATCH_BLOCKS_MAX: [
    9_999,
    10_000,
    (n) => ({
      old: (doc) => type(doc, [paragraph(text("Order the spare seal today.", comment("a")))]),
      wanted: blocks(
        "# Order the spare seal today!",
        times(n - 1, () => "# a"),
      ),
    }),
  ],
  COMPARED_CHARACTERS_MAX: [1_999_998, 1_999_999, (n) => plain(`a${"x".repeat(n)}a`, `b${"x".repeat(n)}b`)],
  CHANGES_MAX: [30_000, 30_001, (n) => plain("a,".repeat(n), "a;".repeat(n))],
  COMPARED_TOKENS_MAX: [
    499_990,
    500_000,
    (n) => plain(`(${"a ".repeat(n)}x seal, y`, `[${"a ".repeat(n)}, seal ${LONG_WORD}`),
  ],
  LINE_EDITS_MAX: [500, 501, (n) => plain(words(n, "old", "a\n\n"), `${words(n, "new", "b\n\n")}.`)],
};

export function hashOf(update) {
  return update === undefined ? "unchanged" : createHash("sha256").update(update).digest("hex").slice(0, 10);
}

/** Returns the base, and functions that prepare the write: for a given document, and after the concurrent edits. */
export function setUp({ format = "markdown", old, wanted, meanwhile, isVersion }) {
  const options = { format, schema: FULL };
  const base = Object.assign(new Y.Doc(), { clientID: 1 });
  if (typeof old === "function") old(base);
  else write(base, old, options);
  const send = (doc) =>
    prepare(doc, wanted, {
      ...options,
      base,
      place: { baseKind: isVersion ? "version" : "read" },
    });
  const merge = () => {
    if (meanwhile === undefined) return "alone";
    const doc = Object.assign(copyOf(base), { clientID: 2 ** 31 });
    meanwhile(doc);
    try {
      return hashOf(send(doc).update);
    } catch (error) {
      if (error.code === "YARROW_BASE_UNKNOWN") return error.words === undefined ? "refused" : "disputed";
      throw error;
    }
  };
  return { base, send, merge };
}
