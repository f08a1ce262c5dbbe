/** Generates a page, and what two users do to it in Tiptap while they cannot reach each other. */
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { node, paragraph, type } from "./editor.ts";

/** The page's words, and each user's. No word is in two lists, so each says who wrote it. */
const VOCABULARIES = [
  "we give the pump valve seal order Monday checks late spare room until water nurse 10 250 1,000 2.5 May".split(" "),
  "Kim June north crate early boiler paint 4 37 Friday tank hose".split(" "),
  "Stone July south barrel noon ladder glue 5 68 Sunday fan wire".split(" "),
];
const STYLES = {
  paragraph: (text) => paragraph(text),
  heading: (text) => node("heading", [text], { level: 2 }),
  bullet: (text) => node("bulletList", [node("listItem", [paragraph(text)])]),
  quote: (text) => node("blockquote", [paragraph(text)]),
};
const KINDS = ["quiet", "quiet", "retyped", "retyped", "removed", "copied"];

/**
 * Each side is the list of states through which its user takes the page. `results` has the contested block's text after
 * each side's choice, or null if that removes it.
 */
export function pageOf(seed) {
  const random = createRandom(seed);
  const { below, pick, chance } = random;
  const phrase = (writer, count) => Array.from({ length: count }, () => pick(VOCABULARIES[writer]));
  const blocks = Array.from({ length: 4 + below(3) }, (_, id) => ({
    id,
    style: "paragraph",
    text: `${phrase(0, 6 + below(5)).join(" ")}.`,
  }));
  const kind = pick(KINDS);
  const at = below(blocks.length);
  const next = (at + 1 + below(blocks.length - 1)) % blocks.length;
  // Equal text alone is no conflict. Of two equal neighbours, the binding may delete the one that its user has kept.
  if (kind === "quiet" && chance(0.3) && Math.abs(next - at) > 1) blocks[next].text = blocks[at].text;
  const users = [0, 1].map(() => new User(blocks, random));
  const words = blocks[at].text.slice(0, -1).split(" ");
  const additions = users.map((_, side) => (chance(0.4) ? `${phrase(side + 1, 2).join(" ")}.` : ""));
  const withAdditions = (text) => [additions[0], text, additions[1]].filter((part) => part !== "").join(" ");
  const add = (side) => {
    if (additions[side] === "") return;
    if (side === 0) users[0].typeOver(at, 0, 0, `${additions[0]} `);
    else users[1].typeOver(at, users[1].textOf(at).length, 0, ` ${additions[1]}`);
  };
  const start = 1 + below(words.length - 4);
  const count = 1 + below(3);
  const retype = (side, id) => {
    const own = users[side].textOf(id).slice(0, -1).split(" ");
    const fresh = phrase(side + 1, chance(0.7) ? count : 1 + below(count));
    const offset = own.slice(0, start).join(" ").length + 1;
    users[side].typeOver(id, offset, own.slice(start, start + count).join(" ").length, fresh.join(" "));
    return users[side].textOf(id);
  };

  let results = [];
  if (kind === "quiet")
    for (const [side, id] of [at, next].entries())
      pick([
        () => users[side].copy(id),
        () => users[side].remove(id),
        () => users[side].insert(blocks[side === 0 ? next : at].text),
        () => blocks[id].text.split(" ").length > start + count && retype(side, id),
      ])();
  else if (kind === "retyped") {
    results = [0, 1].map((side) => withAdditions(retype(side, at)));
    for (const side of [0, 1]) add(side);
  } else {
    const remover = kind === "removed" ? below(2) : undefined;
    if (remover !== undefined) additions[remover] = "";
    for (const side of [0, 1]) {
      const steps = side === remover ? [() => users[side].remove(at)] : [() => users[side].copy(at), () => add(side)];
      for (const step of chance(0.5) ? steps : steps.toReversed()) step();
    }
    results = remover === undefined ? [withAdditions(blocks[at].text)] : [withAdditions("") || null];
  }
  const others = blocks.filter(({ id }) => id !== at).map(({ text }) => text);
  return { kind, blocks, sides: users.map(({ states }) => states), results, others };
}

/** Takes a document through these states, with one update for each. */
export function perform(doc, states) {
  for (const blocks of states)
    type(
      doc,
      blocks.map(({ style, text }) => STYLES[style](text)),
    );
  return doc;
}

class User {
  states = [];
  #blocks;
  readonly #random;

  constructor(blocks, random) {
    this.#blocks = blocks;
    this.#random = random;
  }

  textOf(id) {
    return this.#blocks.find((block) => block.id === id).text;
  }

  /** Selects some characters, and types over them key by key. */
  typeOver(id, offset, length, keys) {
    const old = this.textOf(id);
    for (let typed = 1; typed <= keys.length; typed++)
      this.#change(id, { text: old.slice(0, offset) + keys.slice(0, typed) + old.slice(offset + length) });
  }

  /** Restyles the block, or cuts and pastes it. */
  copy(id) {
    const { pick, chance } = this.#random;
    if (chance(0.6)) return this.#change(id, { style: pick(["heading", "bullet", "quote"]) });
    const text = this.textOf(id);
    this.remove(id);
    return this.insert(text, id);
  }

  remove(id) {
    this.#show(this.#blocks.filter((block) => block.id !== id));
  }

  insert(text, id = -1) {
    this.#show(
      this.#blocks.toSpliced(this.#random.below(this.#blocks.length + 1), 0, { id, style: "paragraph", text }),
    );
  }

  #change(id, change) {
    this.#show(this.#blocks.map((block) => (block.id === id ? { ...block, ...change } : block)));
  }

  #show(blocks) {
    this.#blocks = blocks;
    this.states.push(blocks);
  }
}
