/**
 * A user splits, joins, wraps, retypes or pastes between a read and a write with its base. The moves are ProseMirror's own
 * commands, stored by its Yjs binding, and the result must equal that of making the write's change after the move.
 */
import { joinBackward, lift, setBlockType, splitBlock, wrapIn } from "@tiptap/pm/commands";
import { liftListItem, splitListItem, wrapInList } from "@tiptap/pm/schema-list";
import { EditorState, TextSelection } from "@tiptap/pm/state";
import { updateYFragment } from "@tiptap/y-tiptap";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { rounds } from "@yarrow/testing/rounds";
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { FULL, copyOf, prepare, read, write, written } from "./editor.ts";
import { blockNote, tiptap } from "./editors.ts";

const FIRST_SEED = Number(process.env.YARROW_MOVES_SEED ?? 1);
const SEEDS = Number(process.env.YARROW_MOVES_SEEDS ?? rounds(30));
const schema = FULL;
const { nodes } = tiptap.schema;

/** An open editor. Like the binding, it remembers which Yjs type belongs to which node. */
class Page {
  readonly #meta = { mapping: new Map(), isOMark: new Map() };

  constructor(markdown, clientID) {
    this.doc = Object.assign(new Y.Doc(), { clientID });
    this.state = EditorState.create({ doc: tiptap.open(written(markdown, { schema })) });
    this.dispatch(this.state.tr);
  }

  dispatch = (transaction) => {
    this.state = this.state.apply(transaction);
    const fragment = this.doc.getXmlFragment("default");
    this.doc.transact(() => updateYFragment(this.doc, fragment, this.state.doc, this.#meta));
  };

  find(words) {
    let found;
    this.state.doc.descendants(({ text }, at) => void (text?.includes(words) && (found = at + text.indexOf(words))));
    return found;
  }

  /** Puts the cursor before the words, and runs the first command that applies. */
  run(words, ...commands) {
    this.dispatch(this.state.tr.setSelection(TextSelection.create(this.state.doc, this.find(words))));
    return commands.some((command) => command(this.state, this.dispatch));
  }
}

const COMMON = ["the", "of", "and", "is", "plan"];
const start = (id) => `${["The", "This", "We"][id % 3]} first${id}`;

/** Each takes the page, a sentence, and another sentence. */
const MOVES = {
  split: (page, id) => page.run(start(id), splitListItem(nodes.listItem), splitBlock),
  "split within a sentence": (page, id) => page.run(`middle${id}`, splitListItem(nodes.listItem), splitBlock),
  join: (page, id) => page.run(start(id), joinBackward),
  wrap: (page, id, other) => page.run(start(id), other % 2 ? wrapIn(nodes.blockquote) : wrapInList(nodes.bulletList)),
  lift: (page, id) => page.run(start(id), liftListItem(nodes.listItem), lift),
  "change of type": (page, id) =>
    page.run(start(id), setBlockType(nodes.heading, { level: 2 }), setBlockType(nodes.paragraph)),
  "cut and paste of a sentence"(page, id, other) {
    const [from, to] = [page.find(start(id)), page.find(`last${id}.`) + `last${id}.`.length];
    const slice = page.state.doc.slice(from, to);
    page.dispatch(page.state.tr.delete(from, to));
    const at = page.find(`last${other}.`) + `last${other}.`.length;
    page.dispatch(page.state.tr.replace(at, at, slice).insertText(" ", at));
    return true;
  },
  "cut and paste of a block": (page, id, other) => moveBlock(page, id, other, false),
  "drag of a block": (page, id, other) => moveBlock(page, id, other, true),
};

function moveBlock(page, id, other, isOneStep) {
  const [from, to] = [id, other].map((each) => page.state.doc.resolve(page.find(start(each))));
  if (from.node(1) === to.node(1)) return false;
  const cut = page.state.tr.delete(from.before(1), from.after(1));
  const at = cut.mapping.map(to.after(1));
  if (!isOneStep) page.dispatch(cut);
  page.dispatch((isOneStep ? cut : page.state.tr).insert(at, from.node(1)));
  return true;
}

/** Each changes one sentence, wherever it is in the Markdown. */
const CHANGES = {
  reword: (text, id) => text.replace(`last${id}.`, "by Friday."),
  "reword the start": (text, id) => text.replace(start(id), "Our own"),
  insert: (text, id) => text.replace(`first${id} `, `first${id} very much `),
  append: (text, id) => text.replace(`last${id}.`, `last${id}, I hope.`),
  delete: (text, id) => text.replace(`first${id} `, ""),
  bold: (text, id) => text.replace(`first${id}`, `**first${id}**`),
  link: (text, id) => text.replace(`middle${id}`, "[the page](/page)"),
};

function play(move, seed) {
  const { below } = createRandom(seed);
  const pick = (list) => list[below(list.length)];
  let count = 0;
  const sentence = (id = count++) => `${start(id)} ${pick(COMMON)} middle${id} ${pick(COMMON)} last${id}.`;
  const block = () =>
    pick(["", "", "", "## ", "- ", "> "]) + Array.from({ length: 1 + below(3) }, () => sentence()).join(" ");
  const page = new Page([block(), block(), block()].join("\n\n"), 1 + below(2 ** 32 - 1));
  const base = copyOf(page.doc);
  if (below(2) === 0) page.doc.clientID = 1 + below(2 ** 32 - 1);
  const moved = below(count);
  if (!MOVES[move](page, moved, (moved + 1 + below(count - 1)) % count)) return "unused";
  const hasTyped = below(3) === 0;
  if (hasTyped) page.dispatch(page.state.tr.insertText("typed ", page.find(`last${below(count)}`)));

  const [name, id] = [pick(Object.keys(CHANGES)), below(3) === 0 ? below(count) : moved];
  const inOrder = copyOf(page.doc);
  write(inOrder, CHANGES[name](read(inOrder), id), { schema });
  const sites = [copyOf(page.doc), copyOf(page.doc), copyOf(base)];
  const context = `YARROW_MOVES_SEED=${seed}: ${name} ${id}\n${read(base)}\n=== after the move\n${read(page.doc)}`;
  const request = [CHANGES[name](read(base), id), { base, schema }];
  try {
    // Nothing of the write or of the user's text may be left over as a conflict.
    expect(prepare(sites[0], ...request).hidden?.clients.size ?? 0, context).toBe(0);
  } catch (error) {
    if (error.code !== "YARROW_BASE_UNKNOWN") throw error;
    // Text that is both in another place and reworded is not followed.
    return hasTyped && /paste|drag/.test(move) ? "reworded" : `refused ${context}`;
  }
  for (const site of sites) write(site, ...request);
  expect(read(sites[0]), context).toBe(read(inOrder));
  expect(prepare(sites[0], ...request).changed, context).toBe(false);
  for (const site of sites) Y.applyUpdate(sites[0], Y.encodeStateAsUpdate(site));
  tiptap.open(sites[0]);
  expect(read(sites[0]), `repeated at other peers: ${context}`).toBe(read(inOrder));
  return "merged";
}

describe("a write whose text a user has moved since its base", () => {
  it.each(Object.keys(MOVES))("[EDT14] gives the same result as after a %s", (move) => {
    const outcomes = Array.from({ length: SEEDS }, (_, at) => play(move, FIRST_SEED + at));
    const refused = outcomes.filter((outcome) => outcome.startsWith("refused"));
    // The binding stores these by rewriting other text, and may keep letters that the write deletes.
    const mayRefuse = move.includes("drag") || move.includes("of a sentence");
    expect(refused.slice(mayRefuse ? Math.ceil(SEEDS / 4) : 0)).toEqual([]);
  });

  const blocks = (text) => text.replaceAll("¶", "\n\n");
  function race(editor, old, edited, wanted, clientID) {
    const options = { root: editor.root, schema: editor.spec };
    const doc = written(blocks(old), options);
    const base = copyOf(doc);
    doc.clientID = clientID;
    editor.type(doc, editor.open(written(blocks(edited), options)));
    write(doc, blocks(wanted), { ...options, base });
    editor.open(doc);
    return doc;
  }
  const [A, B, C] = ["Ann has checked the pump.", "Its seal is worn out.", "Call Bob about one."];

  it.each([
    [
      "adds a block after a split one",
      `${A} ${B}¶${C}`,
      `${A}¶${B}¶${C}`,
      `${A} ${B}¶New.¶${C}`,
      `${A}¶${B}¶New.¶${C}`,
    ],
    ["adds a block at the end", `${A} ${B}`, `${A}¶${B}`, `${A} ${B}¶*New.*`, `${A}¶${B}¶*New.*`],
    ["adds a block before a new heading", `${A}¶${B}`, `${A}¶# ${B}`, `${A}¶New.¶${B}`, `${A}¶New.¶# ${B}`],
    ["continues a joined block", `${A}¶${B}`, `${A} ${B}`, `${A} Good.¶${B}`, `${A} Good. ${B}`],
    ["deletes a sentence that was split off", `${A} ${B}¶${C}`, `${A}¶${B}¶${C}`, `${A}¶Call Bo.`, `${A}¶Call Bo.`],
    ["deletes a block that became an item", `${A}¶${B}¶${C}`, `${A}¶- ${B}¶${C}`, `${A}¶Call Bo.`, `${A}¶Call Bo.`],
    ["changes repeated words", "no no no no", "no no¶no no", "no no no yes", "no no¶no yes"],
    ["changes a word that was joined to another", "Title¶Body", "TitleBody", "Title¶Body text", "TitleBody text"],
    ["changes a word whose first letter was kept", "One. Two. Three.", "One. Three.", "One. Two. 3.", "One. 3."],
    ["removes bold", `${A} **Now** go.`, `${A}¶**Now** go.`, `${A} Now go.`, `${A}¶Now go.`],
  ])("[EDT14] is merged if it %s", (_, old, edited, wanted, expected) => {
    for (const clientID of [1, 2 ** 32 - 1]) {
      const doc = race(tiptap, old, edited, wanted, clientID);
      expect(tiptap.open(doc).toString()).toBe(tiptap.open(written(blocks(expected))).toString());
    }
  });

  it("[EDT14] does not format a reworded sentence that was pasted before its words", () => {
    const [seal, sealant] = ["The seal is worn out.", "The sealant has not come yet."];
    const reworded = sealant.replace("not", "still not");
    const doc = written(blocks(`${A} ${seal}¶${sealant} ${C}`));
    const base = copyOf(doc);
    for (const pasted of ["", `${sealant} `, `${reworded} `])
      tiptap.type(doc, tiptap.open(written(blocks(`${A} ${pasted}${seal}¶${C}`))));
    write(doc, read(base).replace("seal is", "**seal is**"), { base });
    expect(read(doc)).toBe(blocks(`${A} ${reworded} The **seal is** worn out.¶${C}\n`));
  });

  it("[EDT14] is merged in BlockNote", () => {
    const doc = race(blockNote, `${A} ${B}¶${C}`, `${A}¶${B}¶# ${C}`, `${A} Its seal is new.¶Call Eve about one.`, 7);
    expect(read(doc)).toBe(blocks(`${A}¶Its seal is new.¶# Call Eve about one.\n`));
  });

  it.each([
    ["replaces a word that was split", "It is replaced soon.", "It is repla¶ced soon.", "It is swapped soon."],
    ["adds a block between two that were joined", `${A}¶${B}`, `${A} ${B}`, `${A}¶New.¶${B}`],
    ["moves the text too", `${A} ${B}¶${C}`, `${A}¶${B}¶${C}`, `${C}¶# ${A} ${B}`],
    ["ticks a task that has moved", `- [ ] ${A}\n- [ ] ${B}`, `- [ ] ${B}\n- [ ] ${A}`, `- [x] ${A}\n- [ ] ${B}`],
    ["only deletes a block that has another type", `${A}¶${B}`, `${A}¶# ${B}`, A],
    ["formats text that has become code", `${A}¶${B}`, `${A}¶\`\`\`\n${B}\n\`\`\``, `${A}¶**${B}**`],
  ])("[EDT3] is refused if it %s", (_, old, edited, wanted) => {
    expect(() => race(tiptap, old, edited, wanted, 7)).toThrow("the base is out of date");
  });

  it.each([`${A} ${B}`, `${A}¶${B}`])("[EDT2] does not delete again what a user has restored in %j", (old) => {
    const doc = written(blocks(old));
    const base = copyOf(doc);
    write(doc, A, { base });
    tiptap.type(doc, tiptap.open(base));
    expect(prepare(doc, A, { base }).changed).toBe(false);
  });

  it("[EDT2] deletes a word of a moved sentence once, also if a user has typed it again", () => {
    const doc = written(blocks(`${A} ${B}¶${C}`));
    const base = copyOf(doc);
    const moved = blocks(`${A}¶${C} ${B}`);
    for (const text of [blocks(`${A}¶${C}`), moved]) tiptap.type(doc, tiptap.open(written(text)));
    const wanted = blocks(`${A} ${B}¶${C}`).replace("worn ", "");
    write(doc, wanted, { base });
    expect(read(doc).trim()).toBe(moved.replace("worn ", ""));
    expect(prepare(doc, wanted, { base }).changed).toBe(false);

    tiptap.type(doc, tiptap.open(written(moved)));
    expect(prepare(doc, wanted, { base }).changed).toBe(false);
  });

  it.each([
    [`${A} ${B}`, A, A],
    [`${A}¶${B}¶${C}`, `${A}¶${C}`, `${A}¶${C}`],
    [`${A} ${B} ${C}`, `${A} ${C}`, `${A} Its seal is worn. ${C}`],
  ])("[EDT14] deletes from %j or is refused, after a user has cut text and pasted it back", (old, cut, wanted) => {
    const doc = written(blocks(old));
    const base = copyOf(doc);
    for (const text of [cut, old]) tiptap.type(doc, tiptap.open(written(blocks(text))));
    let result;
    try {
      write(doc, blocks(wanted), { base });
      result = read(doc).trim();
    } catch (error) {
      result = error.code;
    }
    expect([blocks(wanted), "YARROW_BASE_UNKNOWN"]).toContain(result);
  });

  it("[EDT14] is refused if it only deletes plain text that a user has cut and pasted back", () => {
    const doc = written(`${A}\n${B}\n${C}`, { format: "text" });
    const [base, text] = [copyOf(doc), doc.getText("text")];
    text.delete(A.length + 1, B.length + 1);
    text.insert(A.length + 1, `${B}\n`);
    expect(() => write(doc, `${A}\n${C}`, { format: "text", base })).toThrow("the base is out of date");
  });

  it("[EDT14] formats new words at their place in a Quill text", () => {
    const doc = written("Ann has checked it.\nBob calls the shop now.\n", { format: "text" });
    const base = copyOf(doc);
    doc.getText("text").applyDelta([{ delete: 20 }, { retain: 24 }, { insert: "Ann has checked it.\n" }]);
    const bold = { insert: "just ", attributes: { bold: true } };
    const wanted = [{ insert: "Ann has " }, bold, { insert: "checked it.\nBob calls the shop now.\n" }];
    write(doc, wanted, { format: "delta", root: "text", base });
    expect(doc.getText("text").toDelta()).toEqual([
      { insert: "Bob calls the shop now.\nAnn has " },
      bold,
      { insert: "checked it.\n" },
    ]);
  });

  it("[EDT14] follows lines that were cut and pasted in plain text", () => {
    const lines = ["let total = 0;\n", "print(total);\n", "close(file);\n"];
    const doc = written(lines.join(""), { format: "text" });
    const base = copyOf(doc);
    doc.getText("text").delete(0, lines[0].length);
    doc.getText("text").insert(lines[1].length, lines[0]);
    write(doc, lines.join("").replace("= 0", "= 10 * rate"), { format: "text", base });
    expect(read(doc, "text")).toBe("print(total);\nlet total = 10 * rate;\nclose(file);\n");
  });
});
