/**
 * Seeded random writes against the real schemas and binding of three editors, while a user types. Every sentence has
 * words of its own and a comment, so the test can tell where each comment and typed word belongs.
 */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { rounds } from "@yarrow/testing/rounds";
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { comment, copyOf, read, write } from "./editor.ts";
import { blockNote, classic, tiptap } from "./editors.ts";

const FIRST_SEED = Number(process.env.YARROW_WRITES_SEED ?? 1);
const SEEDS = Number(process.env.YARROW_WRITES_SEEDS ?? rounds(30));
const COMMON = ["the", "of", "and", "is", "plan", "today"];
const PREFIXES = { paragraph: "", heading: "## ", item: "- ", quote: "> ", task: "- [ ] " };

interface Sentence {
  id: number;
  words: string[];
}

/** A document as the script sees it: blocks of sentences, and the rows of a table. */
class Story {
  blocks: { kind: string; sentences: Sentence[] }[] = [];
  rows: Sentence[] = [];
  #count = 0;

  constructor(random, kinds, hasTable) {
    Object.assign(this, { random, kinds });
    for (let left = 4 + this.below(5); left > 0; left--) this.blocks.push(this.block());
    if (hasTable) this.rows = Array.from({ length: 4 }, () => this.sentence());
  }

  below = (limit) => this.random.below(limit);
  pick = (list) => list[this.below(list.length)];
  block = () => ({
    kind: this.pick(this.kinds),
    sentences: Array.from({ length: 1 + this.below(3) }, () => this.sentence()),
  });

  sentence() {
    const id = this.#count++;
    const common = () => this.pick(COMMON);
    return { id, words: [`s${id}first`, common(), `s${id}middle`, common(), common(), `s${id}last`] };
  }

  get sentences() {
    return [...this.blocks.flatMap(({ sentences }) => sentences), ...this.rows];
  }

  get markdown() {
    const say = ({ words }) => `${words.join(" ")}.`;
    // A rule keeps a list of tasks apart from a plain list.
    const blocks = this.blocks.map(({ kind, sentences }, at) => {
      const isAnotherList = ["item,task", "task,item"].includes([kind, this.blocks[at - 1]?.kind].join());
      return `${isAnotherList ? "---\n\n" : ""}${PREFIXES[kind]}${sentences.map(say).join(" ")}`;
    });
    const rows = this.rows.map((row) => `| ${say(row)} | EUR |`);
    return [...blocks, ...(rows.length > 0 ? [["| Who | Paid |", "|---|---|", ...rows].join("\n")] : [])].join("\n\n");
  }

  change() {
    const { blocks, below, pick } = this;
    const at = below(blocks.length);
    const { sentences } = blocks[at];
    const move = (list) => list.splice(below(list.length), 0, ...list.splice(below(list.length), 1));
    const changes = {
      move: () => move(blocks),
      reverse: () => blocks.reverse(),
      sortRows: () => move(this.rows),
      moveSentence: () => sentences.length > 1 && pick(blocks).sentences.unshift(sentences.pop()),
      split: () => sentences.length > 1 && blocks.splice(at + 1, 0, { ...blocks[at], sentences: sentences.splice(1) }),
      join: () => at > 0 && blocks[at - 1].sentences.push(...blocks.splice(at, 1)[0].sentences),
      reword: () => (pick(sentences).words[pick([1, 3, 4])] = "other"),
      changeType: () => (blocks[at].kind = pick(this.kinds)),
      insert: () => blocks.splice(at, 0, this.block()),
      remove: () => blocks.length > 2 && blocks.splice(at, 1),
    };
    const name = pick(Object.keys(changes));
    changes[name]();
    return name;
  }
}

/** Applies `change` to each text node of ProseMirror JSON. It returns the nodes to use instead. */
const mapText = (node, change) => ({
  ...node,
  content: node.content?.flatMap((child) => (child.type === "text" ? change(child) : mapText(child, change))),
});

const withComments = (json) =>
  mapText(json, ({ text }) =>
    text.split(/(s\d+first[^.]*\.)/).flatMap((part) => {
      const id = /^s(\d+)first/.exec(part)?.[1];
      return part === "" ? [] : [{ type: "text", text: part, marks: id === undefined ? [] : [comment(id)] }];
    }),
  );

function textblocksOf(shown) {
  const found = [];
  shown.descendants((node) => void (node.isTextblock && found.push(node)));
  return found;
}

function play(editor, kinds, hasTable, seed) {
  const story = new Story(createRandom(seed), kinds, hasTable);
  const options = { root: editor.root, schema: editor.spec };
  const parse = (markdown) => {
    const parsed = new Y.Doc();
    write(parsed, markdown, options);
    return editor.open(parsed);
  };
  const doc = new Y.Doc();
  // The lowest and highest ids are those for which the order of two insertions at one place is left to Yjs.
  doc.clientID = 2 ** 26 + story.below(2 ** 32 - 2 ** 27);
  let content = withComments(parse(story.markdown).toJSON());
  editor.type(doc, content);
  const base = copyOf(doc);
  const before = structuredClone(story.sentences);

  // The other peer is cut off in the middle of the typing.
  let elsewhere;
  const typed = [...new Set([1, 2, 3].map(() => story.pick(before)))];
  for (const { id } of typed) {
    let after = story.pick([`s${id}first`, `s${id}middle`, `s${id}last.`]);
    for (const key of ` typed${id} w`) {
      const insert = (node) => ({ ...node, text: node.text.replace(after, after + key) });
      editor.type(doc, (content = mapText(content, insert)));
      after += key;
      if (key === "p") elsewhere ??= copyOf(doc);
    }
  }
  const typedBlocks = story.blocks
    .map(({ sentences }) => sentences.map(({ id }) => id))
    .filter((ids) => typed.some(({ id }) => ids.includes(id)));
  const changes = Array.from({ length: 1 + story.below(4) }, () => story.change());
  const { markdown } = story;
  try {
    write(doc, markdown, { ...options, base });
  } catch (error) {
    // EDT19 rejects a write that moves and rewords a block with typing. Dropping a sentence rewords its block too.
    const wordsOf = (sentences, id) => sentences.find((sentence) => sentence.id === id)?.words.join();
    const isDropped = (id) => wordsOf(story.sentences, id) === undefined;
    const isChanged = (id) => wordsOf(story.sentences, id) !== wordsOf(before, id);
    const isReworded = typedBlocks.some((ids) => ids.some(isChanged) && !ids.every(isDropped));
    if (isReworded && error.message.includes("both moves and rewords")) return;
    throw error;
  }

  const context = () => `YARROW_WRITES_SEED=${seed} (${changes.join()})\n${read(base)}\n=== became\n${read(doc)}`;
  const expected = textblocksOf(parse(markdown)).map(({ textContent }) => textContent);
  const verify = (shown) => {
    const blocks = textblocksOf(shown);
    const lines = blocks.map(({ textContent }) => textContent);
    const plain = (all) => all.map((line) => line.replaceAll(/ ?typed\d+ w/g, "").trim()).filter(Boolean);
    expect(plain(lines)).toEqual(plain(expected));
    const all = lines.join("\n");
    expect(all.match(/typ/g)).toHaveLength(typed.length);
    const surviving = new Map(story.sentences.map((sentence) => [sentence.id, sentence]));
    for (const { id } of typed) {
      expect(all.match(new RegExp(`typed${id}(?!\\d)\\w* ?\\w*`, "g"))).toEqual([`typed${id} w`]);
      if (surviving.has(id)) expect(all).toMatch(new RegExp(`s${id}(first|middle|last\\.) typed${id} w`));
    }
    const commented = new Map();
    for (const { marks, text } of blocks.flatMap(({ children }) => children))
      for (const { attrs } of marks) commented.set(attrs.id, `${commented.get(attrs.id) ?? ""} ${text}`);
    for (const { id } of before) {
      const named = commented.get(String(id))?.match(/s\d+\w+/g) ?? [];
      expect(named).toEqual(surviving.has(id) ? [`s${id}first`, `s${id}middle`, `s${id}last`] : []);
    }
  };
  try {
    verify(editor.open(doc));
    const once = Y.snapshot(doc);
    write(doc, markdown, { ...options, base });
    expect(Y.equalSnapshots(Y.snapshot(doc), once)).toBe(true);
    write(elsewhere, markdown, { ...options, base });
    Y.applyUpdate(elsewhere, Y.encodeStateAsUpdate(doc));
    Y.applyUpdate(doc, Y.encodeStateAsUpdate(elsewhere));
    verify(editor.open(doc));
    expect(editor.open(elsewhere).toJSON()).toEqual(editor.open(doc).toJSON());
  } catch (error) {
    error.message += `\n${context()}`;
    throw error;
  }
}

describe("random writes that reorder, split, join and reword", () => {
  const prose = ["paragraph", "paragraph", "heading", "item", "quote"];
  it.each([
    ["Tiptap", tiptap, [...prose, "task"], true],
    ["BlockNote", blockNote, [...prose, "task"], true],
    ["ProseMirror", classic, prose, false],
  ])("[EDT1] [EDT2] keep comments and typing with their sentence in %s, also when repeated", (_, ...rest) => {
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) expect(() => play(...rest, seed)).not.toThrow();
  });
});
