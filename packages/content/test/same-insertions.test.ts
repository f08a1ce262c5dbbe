/** Accepting one change of a draft, and then the whole draft, from the same base. */
import { lehmer } from "@yarrow/testing/random";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { FULL, copyOf, read, write, written } from "./editor.ts";
import { tiptap } from "./editors.ts";

const PLAN = "We ship soon.\n\nThe budget is 4000 euros.\n\n- one\n- two\n\nThe end.\n";
const withOther = (markdown) => markdown.replace("soon", "on Friday");

const INSERTIONS = [
  ["a sentence", "euros.", "euros. It includes training."],
  ["a word", "The budget", "The whole budget"],
  ["replaced words", "4000 euros", "five thousand dollars"],
  ["formatted text", "euros.", "euros. It **includes** [training](/t)."],
  ["a paragraph", "euros.\n", "euros.\n\nIt includes training.\n"],
  ["several blocks", "euros.\n", "euros.\n\n## Risks\n\n> None.\n\n---\n\n![chart](/c.png)\n"],
  ["a list item", "- two", "- two\n- three"],
];

function start(markdown = PLAN, format = "markdown") {
  const doc = written(markdown, { format, schema: FULL });
  const base = copyOf(doc);
  return {
    doc,
    base,
    accept: (content, site = doc) =>
      write(site, content, { base, format, schema: FULL, place: { baseKind: "version" } }),
  };
}

/** Types a key after the first letter of a word. */
function typeInto(doc, word) {
  const isText = (node) => node instanceof Y.XmlText;
  const texts = doc.share.has("text") ? [doc.getText("text")] : doc.getXmlFragment("default").createTreeWalker(isText);
  for (const text of texts) {
    const at = text
      .toDelta()
      .reduce((all, { insert }) => all + insert, "")
      .indexOf(word);
    if (at >= 0) text.insert(at + 1, "一");
  }
}

describe.each(["markdown", "text"])("in %s", (format) => {
  const expected = (content) => read(written(content, { format, schema: FULL }), format);

  it.each(INSERTIONS)("[AGT14] %s counts once, in either order and after healing", (_, find, replace) => {
    const one = PLAN.replace(find, replace);
    const { base, accept } = start(PLAN, format);
    const sites = [
      [one, withOther(one)],
      [withOther(one), one],
    ].map((order) => {
      const site = copyOf(base);
      for (const content of [...order, ...order]) accept(content, site);
      expect(read(site, format)).toBe(expected(withOther(one)));
      return site;
    });
    Y.applyUpdate(sites[0], Y.encodeStateAsUpdate(sites[1]));
    expect(read(sites[0], format)).toBe(expected(withOther(one)));
    if (format === "markdown") tiptap.open(sites[0]);
  });

  it.each(INSERTIONS)("[AGT14] %s survives opposite orders at two sites with typing at one", (_, find, replace) => {
    const word = replace.match(/\w+/g).find((one) => !PLAN.includes(one));
    const one = PLAN.replace(find, replace);
    const { base, accept } = start(PLAN, format);
    for (const typist of [0, 1]) {
      const sites = [one, withOther(one)].map((first, at) => {
        const site = copyOf(base);
        accept(first, site);
        if (at === typist) typeInto(site, word);
        accept(first === one ? withOther(one) : one, site);
        return site;
      });
      const typed = expected(withOther(one)).replace(word, `${word[0]}一${word.slice(1)}`);
      expect(read(sites[typist], format)).toBe(typed);
      Y.applyUpdate(sites[0], Y.encodeStateAsUpdate(sites[1]));
      // The text may appear twice now. A key in a block that the other site has dropped is a conflict.
      expect(read(sites[0], format).replace("一", "")).toContain(replace.replace(find, "").trim());
    }
  });

  it.each([
    ["sentences", "euros.", ["euros. First.", "euros. Second."], "euros. First. Second. Third."],
    ["paragraphs", "euros.\n", ["euros.\n\nSecond\n"], "euros.\n\nFirst\n\nSecond\n\nThird\n"],
  ])("[AGT14] %s count once as part of a longer insertion", (_, find, parts, whole) => {
    for (const order of [
      [...parts, whole],
      [whole, ...parts],
    ]) {
      const { doc, accept } = start(PLAN, format);
      for (const replace of order) accept(PLAN.replace(find, replace));
      expect(read(doc, format)).toBe(expected(PLAN.replace(find, whole)));
    }
  });

  it.each([
    ["different text", ["euros. It is final.", "euros. It is not final."]],
    ["the start of a sentence", ["euros. It is", "euros. It is not final."]],
  ])("[AGT14] %s at the same place stays", (_, replacements) => {
    const { doc, accept } = start(PLAN, format);
    for (const replace of replacements) accept(PLAN.replace("euros.", replace));
    expect(read(doc, format).match(/It is/g)).toHaveLength(2);
  });

  it("[AGT14] the same text at another place stays", () => {
    const { doc, accept } = start(PLAN, format);
    accept(PLAN.replace("euros.", "euros. Agreed."));
    accept(PLAN.replace("end.", "end. Agreed."));
    expect(read(doc, format).match(/Agreed/g)).toHaveLength(2);
  });

  it("[AGT14] a change that was accepted and then removed is inserted again", () => {
    const { doc, accept } = start(PLAN, format);
    const one = PLAN.replace("euros.", "euros. It includes training.");
    accept(one);
    write(doc, PLAN, { format });
    accept(withOther(one));
    expect(read(doc, format)).toBe(expected(withOther(one)));
  });

  it.each(["euros. It includes training.", "euros.\n\nIt includes training."])(
    "[AGT14] typing in the accepted change %j stays, and a longer insertion is then refused",
    (replace) => {
      for (const word of ["some", "more", "all", "no"]) {
        const { doc, accept } = start(PLAN, format);
        const one = PLAN.replace("euros.", replace);
        const typed = one.replace("includes", `includes ${word}`);
        accept(one);
        write(doc, typed, { format });
        expect(() => accept(one.replace("training.", "training. And travel."))).toThrow("and edited since");
        accept(withOther(one));
        expect(read(doc, format)).toBe(expected(withOther(typed)));
      }
    },
  );
});

it("[AGT14] equal values that two writes add to an array both stay", () => {
  const doc = written([1, 2], { format: "json" });
  const base = copyOf(doc);
  write(doc, [1, 2, "x"], { format: "json", base });
  write(doc, [0, 2, "x"], { format: "json", base });
  expect(doc.getArray("data").toJSON()).toEqual([0, 2, "x", "x"]);
});

describe.each(["markdown", "text"])("random drafts in %s", (format) => {
  const WORDS = "the a plan budget ships on Friday with training and travel for all of our team".split(" ");

  it("[AGT14] read the same when some changes are accepted first, and then the rest", () => {
    const { below } = lehmer(1);
    const words = (count) => Array.from({ length: count }, () => WORDS[below(WORDS.length)]).join(" ");
    const changes = [
      (line) => `${line} Also ${words(4)}.`,
      (line) => `${line}\n\nNew ${words(5)}.`,
      (line) => line.replace(" ", ` ${words(2)} `),
      (line) => line.replace(/\S+ \S+\.$/, `${words(3)}.`),
    ];
    for (let round = 0; round < 60; round++) {
      const old = Array.from({ length: 5 }, (_, at) => `Item${at} ${words(7)}.`);
      // Plain text is compared by character, so changes in neighbouring lines can blend into one.
      const draft = old.map((line, at) => (at % 2 === 0 ? changes[below(changes.length)](line) : line));
      const { doc, accept } = start(`${old.join("\n\n")}\n`, format);
      for (const at of [0, 2 + 2 * below(2)]) accept(`${old.with(at, draft[at]).join("\n\n")}\n`);
      accept(`${draft.join("\n\n")}\n`);
      expect(read(doc, format)).toBe(`${draft.join("\n\n")}\n`);
    }
  });
});

/** Accepts the changed lines at `first` one by one. The result accepts the whole draft. */
function acceptSome(format, old, draft, first) {
  const { doc, accept } = start(`${old.join("\n\n")}\n`, format);
  for (const at of first) accept(`${old.with(at, draft[at]).join("\n\n")}\n`);
  return () => (accept(`${draft.join("\n\n")}\n`), read(doc, format).trim().split("\n\n"));
}

it.each([[[0, 2]], [[0]]])("[AGT14] words that one change removes and another adds are no move (%j first)", (first) => {
  const old = ["One all training a on plan.", "Two stays.", "Three and for team training."];
  const draft = ["One all training a budget ships for.", "Two stays.", "Three on plan and for team training."];
  expect(acceptSome("markdown", old, draft, first)()).toEqual(draft);
});

it("[AGT14] the rest of a draft is refused if merging it would give a line that the draft does not have", () => {
  const old = ["Item2 our team training.", "Item3 on all training travel.", "Item4 all and team all and plan budget."];
  const draft = [`${old[0]}\n\nNew plan all budget team all.`, old[1], "Item4 all and team all and with travel team."];
  expect(acceptSome("markdown", old, draft, [2])).toThrow("the base is out of date");
  const { accept } = start("Call Ann.\n\nThe end.\n");
  accept("Call Bob.\n\nThe end.\n");
  expect(() => accept("Call Ann.\n\nCall Bob.\n\nThe end.\n")).toThrow("have been made already");
});

it("[AGT14] a word that an accepted change shifts within its line of plain text is no move", () => {
  const old = [
    "Item0 the training Friday ships of the training.",
    "Item1 travel.",
    "Item2 for travel our the of a for.",
  ];
  const draft = [
    "Item0 the training Friday ships of training with team.",
    old[1],
    "Item2 Friday all for travel our the of a for.",
  ];
  expect(acceptSome("text", old, draft, [0])()).toEqual(draft);
});
