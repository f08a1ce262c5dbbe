/**
 * Seeded content for `recorded-bytes.test.ts`. The record depends on every random draw here, so add new kinds of
 * content instead of changing these.
 */
import * as Y from "yjs";
import type { Random } from "@yarrow/replica/test/document/random-edits.ts";

const WORDS = "the of and pump valve seal motor Monday Friday draft final check 12 über 漢字 😀".split(" ");
const MARKS = ["**W**", "_W_", "`W`", "~~W~~", "[W](https://example.com/a)"];
const PREFIXES = ["", "", "", "# ", "## ", "- ", "1. ", "> "];
const TABLE = "| Part | State |\n| --- | --- |\n| seal | new |\n| motor | worn |";

const some = (random: Random, least: number, most: number, make) =>
  Array.from({ length: least + random.below(most - least + 1) }, make);
const word = (random: Random) => `${random.pick(WORDS)}${random.chance(0.4) ? random.below(100) : ""}`;
const words = (random: Random) => some(random, 3, 7, () => word(random)).join(" ");

/** Moves, inserts, removes or changes some elements. */
function rearranged(random: Random, old, create, change) {
  const list = [...old];
  for (let left = 1 + random.below(3); left > 0; left--) {
    const [at, kind] = [random.below(list.length), random.below(6)];
    if (kind === 0 || list.length === 0) list.splice(at, 0, create());
    else if (kind === 1) list.splice(random.below(list.length), 0, ...list.splice(at, 1));
    else if (kind === 2 && list.length > 2) list.splice(at, 1);
    else list.splice(at, 1, ...change(list[at]));
  }
  return list;
}

function reworded(random: Random, text: string): string {
  const parts = text.split(" ");
  parts.splice(1 + random.below(parts.length), random.below(2), word(random));
  return parts.join(" ");
}

function markdown(prefixes: string[], others: string[]) {
  const block = (random: Random) => {
    if (random.chance(0.2)) return random.pick(others);
    const marked = random.chance(0.5) ? ` ${random.pick(MARKS).replace("W", word(random))}` : "";
    return `${random.pick(prefixes)}${words(random)}${marked}. ${words(random)}.`;
  };
  const changeBlock = (random: Random, old: string) => {
    if (/^[|`-]{3}|^\|/.test(old)) return [old.replace(/seal|let/, word(random))];
    if (random.chance(0.25)) return old.split(/(?<=\D\.) /);
    return [
      random.chance(0.2) ? `${random.pick(prefixes)}${old.replace(/^(#+|-|\d\.|>) /, "")}` : reworded(random, old),
    ];
  };
  return {
    create: (random: Random) => some(random, 4, 7, () => block(random)).join("\n\n"),
    change(random: Random, old: string) {
      const blocks = old.trim().split("\n\n");
      const text = rearranged(
        random,
        blocks,
        () => block(random),
        (one) => changeBlock(random, one),
      ).join("\n\n");
      return random.chance(0.2) ? text.replace(/\.\n\n(?=\p{L})/u, ". ") : text;
    },
  };
}

function richBlock(random: Random) {
  const run = () => {
    const marks = random.pick([[], [], [{ type: "bold" }], [{ type: "comment", attrs: { id: word(random) } }]]);
    return { type: "text", text: `${words(random)} `, marks };
  };
  const inline = () => (random.chance(0.15) ? { type: "mention", attrs: { id: word(random) } } : run());
  const paragraph = () => ({ type: "paragraph", content: some(random, 1, 3, inline) });
  const item = () => ({ type: "listItem", content: [paragraph()] });
  return random.pick([
    paragraph,
    paragraph,
    () => ({ ...paragraph(), type: "heading", attrs: { level: 1 + random.below(3) } }),
    () => ({ type: "bulletList", content: some(random, 2, 3, item) }),
    () => ({ type: "callout", attrs: { tone: word(random) }, content: [paragraph()] }),
  ])();
}

function changedNode(random: Random, node) {
  if (node.type === "text") return { ...node, text: reworded(random, node.text) };
  if (node.content === undefined) return node;
  const at = random.below(node.content.length);
  return { ...node, content: node.content.with(at, changedNode(random, node.content[at])) };
}

function operation(random: Random) {
  if (random.chance(0.1)) return { insert: { image: `https://example.com/${random.below(100)}.png` } };
  if (random.chance(0.2)) return { insert: "\n", attributes: { header: 1 } };
  return { insert: `${words(random)} `, ...(random.chance(0.4) && { attributes: { bold: true } }) };
}

const task = (random: Random) => ({ id: random.below(10_000), title: words(random), done: random.chance(0.5) });
const record = (random: Random) => ({
  title: words(random),
  count: random.below(100),
  checks: { seal: word(random), motor: word(random) },
  tasks: some(random, 3, 5, () => task(random)),
});
const changedTasks = (random: Random, tasks) =>
  rearranged(
    random,
    tasks,
    () => task(random),
    (old) => [{ ...old, title: reworded(random, old.title), done: !old.done }],
  );
const patch = (random: Random, old) =>
  random.pick([
    () => ({ title: reworded(random, old.title) }),
    () => ({ count: random.below(100), [word(random)]: random.pick([null, 1.5, [1, 2], { a: "b" }]) }),
    () => ({ checks: { ...old.checks, [random.pick(["seal", "motor", "valve"])]: word(random) } }),
    () => ({ tasks: changedTasks(random, old.tasks) }),
  ])();

function shared(value) {
  if (typeof value === "string") return new Y.Text(value);
  if (Array.isArray(value)) return Y.Array.from(value.map(shared));
  return typeof value === "object" ? new Y.Map(Object.entries(value).map(([key, part]) => [key, shared(part)])) : value;
}

/** A record whose nested values are all shared types. */
export function sharedRecord(random: Random): Y.Doc {
  const doc = Object.assign(new Y.Doc(), { clientID: 1 + random.below(2 ** 31) });
  for (const [key, value] of Object.entries(record(random))) doc.getMap("data").set(key, shared(value));
  return doc;
}

function replacement(random: Random, old: string) {
  const find = random.pick(old.match(/[\p{L}\d]+ [\p{L}\d]+ [\p{L}\d]+/gu) ?? ["absent"]);
  return { find, replace: reworded(random, find) };
}

const tiptap = markdown(PREFIXES, ["---", "```js\nlet a = 1;\n```"]);
const text = {
  create: (random: Random) => some(random, 3, 6, () => words(random)).join("\n"),
  change: (random: Random, old: string) =>
    rearranged(
      random,
      old.split("\n"),
      () => words(random),
      (line) => [reworded(random, line)],
    ).join("\n"),
};
const json = { create: record, change: (random: Random, old) => ({ ...old, ...patch(random, old) }) };

/**
 * `create` makes content in `format`. `change` gets what a read returns, and makes the content of a write in
 * `changeFormat`, or else in `format`.
 */
export const KINDS = {
  Markdown: { format: "markdown", root: "default", ...tiptap },
  "lossy Markdown": {
    format: "markdown",
    root: "default",
    options: { lossy: true },
    ...markdown([...PREFIXES, "- [x] "], [TABLE, "![plan](https://example.com/plan.png)"]),
  },
  BlockNote: { format: "markdown", root: "document-store", ...markdown([...PREFIXES, "- [ ] "], [TABLE]) },
  "ProseMirror JSON": {
    format: "prosemirror",
    root: "default",
    options: { check: false },
    create: (random: Random) => ({ type: "doc", content: some(random, 4, 6, () => richBlock(random)) }),
    change: (random: Random, old) => ({
      type: "doc",
      content: rearranged(
        random,
        old.content,
        () => richBlock(random),
        (node) => [changedNode(random, node)],
      ),
    }),
  },
  Delta: {
    format: "delta",
    root: "quill",
    create: (random: Random) => ({ ops: [...some(random, 4, 7, () => operation(random)), { insert: "end" }] }),
    change(random: Random, { ops }) {
      const change = (op) => [typeof op.insert === "string" ? { insert: reworded(random, op.insert) } : op];
      return { ops: [...rearranged(random, ops, () => operation(random), change), { insert: "." }] };
    },
  },
  text: { format: "text", root: "text", ...text },
  JSON: { format: "json", root: "data", ...json },
  "a JSON array": {
    format: "json",
    root: "list",
    create: (random: Random) => record(random).tasks,
    change: changedTasks,
  },
  "shared JSON": { format: "json", root: "data", ...json, template: sharedRecord },
  "a merge patch": { format: "json", root: "data", changeFormat: "merge-patch", create: record, change: patch },
  "a merge patch of shared JSON": {
    format: "json",
    root: "data",
    changeFormat: "merge-patch",
    template: sharedRecord,
    change: patch,
  },
  "a replacement in Markdown": {
    format: "markdown",
    root: "default",
    changeFormat: "replace",
    create: tiptap.create,
    change: replacement,
  },
  "a replacement in text": {
    format: "text",
    root: "text",
    changeFormat: "replace",
    create: text.create,
    change: replacement,
  },
};

/** Types, deletes, formats or sets something in a root, as a user would. */
export function editAsUser(random: Random, doc: Y.Doc, { format, root }): void {
  doc.clientID = 1 + random.below(2 ** 32 - 1);
  const type = { text: Y.Text, delta: Y.Text, json: root === "list" ? Y.Array : Y.Map }[format] ?? Y.XmlFragment;
  const types = [doc.get(root, type)];
  for (const parent of types) {
    const children =
      parent instanceof Y.Map ? [...parent.keys()].sort().map((key) => parent.get(key)) : parent.toArray?.();
    types.push(...(children ?? []).filter((child) => child instanceof Y.AbstractType));
  }
  const editable = types.filter((one) => !(one instanceof Y.XmlFragment) && one.length !== 0);
  for (const target of some(random, 1, 3, () => random.pick(editable))) {
    if (target instanceof Y.Map) target.set(random.pick(["count", "note"]), random.below(100));
    else if (target instanceof Y.Array) target.insert(random.below(target.length), [task(random)]);
    else editText(random, target, format !== "text" && format !== "json");
  }
}

function editText(random: Random, target: Y.Text, isRich: boolean): void {
  const characters = target
    .toDelta()
    .map(({ insert }) => (typeof insert === "string" ? insert : "?"))
    .join("");
  const { index, 0: found } = random.pick([...characters.matchAll(/\S+/g)]) ?? { index: 0, 0: "" };
  const kind = random.below(5);
  if (kind === 0) target.delete(index, found.length);
  else if (kind === 1 && isRich) target.format(index, found.length, { italic: {} });
  else target.insert(index + found.length, ` typed${random.below(100)}`);
}
