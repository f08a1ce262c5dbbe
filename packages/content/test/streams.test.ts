import { Transform } from "@tiptap/pm/transform";
import { describe, expect, test } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { Differences } from "../src/formats/markdown/markdown-differences.ts";
import { parseMarkdown } from "../src/formats/markdown/markdown-parser.ts";
import { toJson } from "../src/model/nodes.ts";
import { MarkdownWindow } from "../src/stream/markdown-window.ts";
import { FULL, comment, copyOf, paragraph, read, shown, text, type, typed, write, written } from "./editor.ts";
import { blockNote, tiptap } from "./editors.ts";
import { cut, randomMarkdown, randomOf, streamInto, userOf } from "./stream-documents.ts";

const HOLE = "TO BE WRITTEN";
const SURROUNDINGS = [
  `# Plan\n\n${HOLE}\n\nThe **end**.`,
  `- first\n- second\n\n${HOLE}\n\n- third`,
  `Before it, ${HOLE} and *after* it.\n\nThe end.`,
  `- first\n- ${HOLE}\n- third\n\nThe end.`,
  HOLE,
];
const KEYS = /[\u4e00-\u9fff]/g;
const MARKDOWN = { schema: FULL };

function refusal(attempt: () => unknown): string | undefined {
  try {
    attempt();
    return undefined;
  } catch (error) {
    if (error.code !== "YARROW_CONTENT_INVALID") throw error;
    return error.code;
  }
}

function textsOf(doc: Y.Doc): Y.XmlText[] {
  return [...doc.getXmlFragment("default").createTreeWalker((node) => node instanceof Y.XmlText)];
}

function plain(shared: Y.XmlText): string {
  return shared.toDelta().reduce((all, { insert }) => all + insert, "");
}

/** Edits as Tiptap does. `change` gets a transform, and the position after a piece of text. */
function edit(doc: Y.Doc, change): void {
  const transform = new Transform(shown(doc));
  const after = (words: string): number => {
    let found = -1;
    transform.doc.descendants((node, at) => {
      if (node.text?.includes(words)) found = at + node.text.indexOf(words) + words.length;
    });
    return found;
  };
  change(transform, after);
  type(doc, transform.doc.toJSON().content);
}

describe("random Markdown, cut at random", () => {
  test.each(seeds(40))("[STRM2] gives the document of one write, and is valid throughout (seed %i)", (seed) => {
    const random = randomOf(seed);
    const [markdown, around] = [randomMarkdown(random), random.pick([...SURROUNDINGS, undefined])];
    const stored = written(around ?? "Intro.", MARKDOWN);
    const expected = copyOf(stored);
    const refused = refusal(() =>
      around === undefined
        ? write(expected, `Intro.\n\n${markdown}`, MARKDOWN)
        : write(expected, { find: HOLE, replace: markdown }, { ...MARKDOWN, format: "replace" }),
    );
    const { doc, stream } = streamInto(stored, around === undefined ? {} : { find: HOLE });
    const outside = (around ?? "Intro.").replace(HOLE, "").match(/\w+/g) ?? [];
    const run = () => {
      for (const piece of cut(markdown, random)) {
        stream.write(piece);
        if (random.below(20) > 0) continue;
        const { textContent } = tiptap.open(doc);
        expect(outside.filter((word) => !textContent.includes(word))).toEqual([]);
      }
      stream.finish();
    };
    expect(refusal(run)).toBe(refused);
    if (refused === undefined) expect(tiptap.open(doc).toJSON()).toEqual(tiptap.open(expected).toJSON());
    expect(doc.store.clients.size).toBe(stored.store.clients.size + 1);
  });

  test.each(seeds(40))("[STRM3] loses no key of two users who type everywhere (seed %i)", (seed) => {
    const random = randomOf(seed + 1_000);
    const markdown = randomMarkdown(random);
    const stored = written(SURROUNDINGS[0], MARKDOWN);
    const { doc, stream } = streamInto(stored, { find: HOLE, lossy: true });
    const users = [userOf(doc), userOf(doc)];
    const keys: string[] = [];
    const pieces = cut(markdown, random);
    for (const piece of pieces) {
      stream.write(piece);
      if (random.below(Math.ceil(pieces.length / 60)) > 0) continue;
      const user = random.pick(users);
      if (random.below(3) > 0) user.receive();
      const texts = textsOf(user.doc);
      const target = random.pick([random.pick(texts), texts.at(-2)]);
      const content = plain(target);
      const at = random.pick([0, content.length, random.below(content.length + 1)]);
      keys.push(String.fromCodePoint(0x4e00 + keys.length));
      target.insert(/[\udc00-\udfff]/.test(content[at] ?? "") ? at - 1 : at, keys.at(-1));
      if (random.below(3) > 0) user.send();
    }
    stream.finish();
    expect(doc.getXmlFragment("default").toArray().at(-1)._item.id.client).not.toBe(doc.clientID);
    for (const user of [...users, ...users]) user.sync();

    const result = tiptap.open(doc);
    expect(result.textContent.match(KEYS)?.toSorted()).toEqual(keys);
    for (const user of users) expect(read(user.doc)).toBe(read(doc));
    // A block that had only the stream's markup stays if a user has typed in it.
    const withoutKeys = copyOf(doc);
    for (const shared of textsOf(withoutKeys))
      for (const { index } of [...plain(shared).matchAll(KEYS)].toReversed()) shared.delete(index, 1);
    write(stored, { find: HOLE, replace: markdown }, { ...MARKDOWN, format: "replace", lossy: true });
    expect(read(withoutKeys)).toBe(read(stored));
  });

  test.each(seeds(20))("[STRM3] loses and doubles no key of a user who splits blocks in Tiptap (seed %i)", (seed) => {
    const random = randomOf(seed + 3_000);
    const { doc, stream } = streamInto(written(SURROUNDINGS[0], MARKDOWN), { find: HOLE, lossy: true });
    const [user, keys] = [userOf(doc), [] as string[]];
    const pieces = cut(randomMarkdown(random), random);
    for (const [index, piece] of pieces.entries()) {
      stream.write(piece);
      user.send();
      if (index < 3 || random.below(Math.ceil(pieces.length / 12)) > 0) continue;
      user.receive();
      edit(user.doc, (change) => {
        const places: number[] = [];
        change.doc.descendants((node, at) => {
          for (const space of node.text?.matchAll(/ /g) ?? []) places.push(at + space.index);
        });
        const at = random.pick(places.slice(-6));
        keys.push(String.fromCodePoint(0x4e00 + keys.length));
        change.insert(at, change.doc.type.schema.text(keys.at(-1)));
        if (random.below(2) === 0) change.split(at);
      });
      if (random.below(2) === 0) user.send();
    }
    user.sync();
    stream.finish();
    user.sync();
    expect(tiptap.open(doc).textContent.match(KEYS)?.toSorted() ?? []).toEqual(keys);
  });

  test.each(seeds(10))("[STRM2] gives the blocks of one write in BlockNote (seed %i)", (seed) => {
    const random = randomOf(seed + 2_000);
    const markdown = randomMarkdown(random);
    const options = { root: blockNote.root, schema: undefined, lossy: true };
    const stored = seed % 2 === 0 ? new Y.Doc() : written(SURROUNDINGS[0], options);
    const { doc, stream } = streamInto(stored, seed % 2 === 0 ? options : { ...options, find: HOLE });
    for (const piece of cut(markdown, random)) stream.write(piece);
    stream.finish();
    write(stored, seed % 2 === 0 ? markdown : SURROUNDINGS[0].replace(HOLE, () => markdown), options);
    const ids: string[] = [];
    const json = (of) =>
      JSON.stringify(blockNote.open(of), (key, value) => (key === "id" ? void ids.push(value) : value));
    const streamed = json(doc);
    expect(new Set(ids).size).toBe(ids.length);
    expect(streamed).toBe(json(stored));
  });
});

describe("a user who edits the streamed text", () => {
  function start(first: string) {
    const { doc, stream } = streamInto(written(`${HOLE}\n\nEnd.`), { find: HOLE });
    stream.write(first);
    const user = userOf(doc);
    const finish = (rest: string): string => {
      stream.write(rest);
      stream.finish();
      user.sync();
      return read(user.doc);
    };
    return { stream, user, finish };
  }

  test.each([
    ["before the passage", "", "Pre ", "Pre 一Alpha beta gamma post.\n"],
    ["after the passage", "", HOLE, "Pre Alpha beta gamma一 post.\n"],
    ["in an unfinished link", "[link](https://e.", "link", "Pre [link](https://e.com)一 Alpha beta gamma post.\n"],
  ])("[STRM3] finds text that they typed %s in its place", (_where, first, words, expected) => {
    const { doc, stream } = streamInto(written(`Pre ${HOLE} post.`), { find: HOLE });
    stream.write(first);
    const user = userOf(doc);
    edit(user.doc, (change, after) => change.insert(after(words), change.doc.type.schema.text("一")));
    user.sync();
    for (const piece of [first === "" ? "" : "com) ", "Alpha", " beta", " gamma"]) stream.write(piece);
    stream.finish();
    expect(read(doc)).toBe(expected);
  });

  test("[STRM3] does not get back what they deleted, when the stream formats or moves it", () => {
    const { user, finish } = start("Some **very old news");
    edit(user.doc, (change, after) => change.delete(after("very"), after("old")));
    user.sync();
    expect(finish("** here\n===\n")).toBe("# Some **very news** here\n\nEnd.\n");
  });

  test.each([
    ["in its middle", "One two. ", "One two.\n\nThree four five six.\n\nNext.\n\nEnd.\n"],
    ["at its end", "four", "One two. Three four five six.\n\nNext.\n\nEnd.\n"],
  ])("[STRM3] can split the open block %s", (_where, words, expected) => {
    const { user, finish } = start("One two. Three four");
    edit(user.doc, (change, after) => change.split(after(words)));
    user.sync();
    expect(finish(" five six.\n\nNext.")).toBe(expected);
  });

  test("[STRM3] keeps the order of the text if the stream writes while the split is under way", () => {
    const { stream, user, finish } = start("- One two three four");
    edit(user.doc, (change, after) => change.split(after("One two "), 2));
    stream.write(" five");
    user.sync();
    expect(finish(" six\n- seven")).toBe("- One two\n- three four five six\n- seven\n\nEnd.\n");
  });

  test("[STRM3] can turn the open block into a heading", () => {
    const { stream, user, finish } = start("One two three");
    edit(user.doc, (change) => change.setBlockType(1, 1, change.doc.type.schema.nodes.heading, { level: 2 }));
    stream.write(" four");
    user.sync();
    expect(finish(" five\n\nNext.")).toBe("## One two three four five\n\nNext.\n\nEnd.\n");
  });

  test("[STRM3] keeps a list item that they split off, when its only paragraph becomes a heading", () => {
    const { user, finish } = start("- One\n\n  Two and three");
    edit(user.doc, (change, after) => change.split(after("Two "), 2));
    user.sync();
    edit(user.doc, (change, after) => change.insert(after("and"), change.doc.type.schema.text("一")));
    user.sync();
    finish("\n  ---\n");
    expect(shown(user.doc).textContent).toContain("and一 three");
  });

  test("[STRM3] ends the stream by deleting the open block, but not a finished one", () => {
    const { stream, user } = start("One.\n\nTwo");
    const deleteFirst = () => {
      user.doc.getXmlFragment("default").delete(0);
      user.sync();
    };
    deleteFirst();
    stream.write(" more");
    deleteFirst();
    expect(() => stream.write(" and more")).toThrow(expect.objectContaining({ code: "YARROW_STREAM_STOPPED" }));
    user.sync();
    expect(read(user.doc)).toBe("End.\n");
  });
});

test("[STRM1] a block's type is known before it is shown, and an open fence leaves the following text alone", () => {
  const stored = typed(paragraph(text("Before", comment("a")), ` ${HOLE} `, text("after", comment("b"))));
  const { doc, stream } = streamInto(stored, { find: HOLE });
  const after = (piece: string): string => {
    stream.write(piece);
    return shown(doc)
      .children.map((block) => `${block.type.name}:${block.textContent.trim()}`)
      .join(" ");
  };
  expect(after("it")).toBe("paragraph:Before it after");
  expect(after("\n\n#")).toBe("paragraph:Before it paragraph:after");
  expect(after("# Code\n\n``")).toBe("paragraph:Before it heading:Code paragraph:after");
  expect(after("`\nlet x")).toBe("paragraph:Before it heading:Code codeBlock:let x paragraph:after");
  expect(shown(doc).lastChild.lastChild.marks.map((mark) => mark.toJSON())).toEqual([comment("b")]);
  expect(() => stream.finish()).not.toThrow();
});

test.each([
  ["> q\n>\n> HOLE\n>\n> r", "HOLE", "a\n## 😀😀😀"],
  ["a\n\n| h | i |\n|---|---|\n| HOLE | c |\n| d | e |", "HOLE", "one **two**"],
  ["```js\na\nHOLE\nb\n```\n\nz", "HOLE", "one\n\n# two"],
  ["a HO\n\nLE b\n\nz", "HO\n\nLE", "one\n\n- two\n\nthree"],
  ["a\n\nHOLE\n\nz", "HOLE\n", "one\n"],
  ["a\n\nHOLE\n\nz", "HOLE", ""],
  ["HOLE", "HOLE", "```\nopen\n"],
])("[STRM2] in %j, replacing %j by %j equals one write", (around, find, replace) => {
  const stored = written(around, MARKDOWN);
  const { doc, stream } = streamInto(stored, { find });
  for (const piece of replace) stream.write(piece);
  stream.finish();
  write(stored, { find, replace }, { ...MARKDOWN, format: "replace" });
  expect(tiptap.open(doc).toJSON()).toEqual(tiptap.open(stored).toJSON());
});

test("[STRM2] a finished block that a write refuses ends the stream, with the line of the whole text", () => {
  const { stream } = streamInto(new Y.Doc(), { schema: undefined });
  for (const piece of "One.\n\nTwo.\n\n- [x] done\n\nNex") stream.write(piece);
  expect(() => stream.write("t.\n")).toThrow(/^line 5: task lists cannot be stored/);
});

test.each([
  ["a list", "- an item with some words\n"],
  ["a nested list", "  - an item with some words\n"],
  ["a fence", "const value = compute(words);\n"],
  ["a table", "| a cell | some words |\n"],
  ["a paragraph", "a sentence with **some** words, "],
])("[STRM4] the text that is parsed for a piece does not grow with %s", (kind, line) => {
  const parse = (source) => parseMarkdown(source, { hasBlockImages: true, hasFlatLists: false }, new Differences(true));
  let longest = 0;
  const window = new MarkdownWindow({
    parse: (source) => ((longest = Math.max(longest, source.length)), parse(source)),
    check: () => {},
  });
  const start = { "a nested list": "- top\n", "a fence": "```\n", "a table": "| a | b |\n|---|---|\n" }[kind] ?? "";
  const whole = start + line.repeat(200);
  for (const piece of whole.match(/[^]{1,17}/g)) {
    window.add(piece);
    window.shorten();
  }
  expect(longest).toBeLessThan(1_000);
  expect(toJson(window.parse(""))).toEqual(toJson(parse(whole)));
});

test.each(seeds(20))("[STRM2] plain text equals one write, with the document's line ends (seed %i)", (seed) => {
  const random = randomOf(seed);
  const added = random.many(30, () => random.pick(["a", "😀", "\r\n", "\r", "\n", "**"])).join("");
  const stored = written(`one${random.pick(["\n", " "])}${HOLE} two`, { format: "text" });
  if (seed % 3 === 0) stored.getText("text").insert(0, "\r\n");
  const { doc, stream } = streamInto(stored, { find: HOLE });
  for (const piece of added) stream.write(piece);
  stream.finish();
  write(stored, { find: HOLE, replace: added }, { format: "replace" });
  expect(read(doc, "text")).toBe(read(stored, "text"));
});

test("[STRM5] text that has left the window counts towards the limit of Markdown syntax", () => {
  const parsed = parseMarkdown("a", { hasBlockImages: true, hasFlatLists: false }, new Differences(true));
  const window = new MarkdownWindow({ parse: () => parsed, check: () => {} });
  const addQuote = () => {
    window.add(`${">".repeat(90)}${"a\n".repeat(4_000)}\nb\n\n`);
    window.shorten();
  };
  for (let quotes = 0; quotes < 8; quotes++) addQuote();
  expect(addQuote).toThrow("pieces of Markdown syntax");
});
