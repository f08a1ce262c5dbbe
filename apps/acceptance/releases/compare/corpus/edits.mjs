/**
 * The documents of the seeded scenarios, the edits that users make to them, and the ways to write an edit.
 *
 * An edit takes a view, which changes either plain data or a Y.Doc, and the position that its case is about. Values
 * come from short lists and repeat, so that two users often write the same thing in the same place.
 */
import * as Y from "yjs";
import { inEditor } from "./sites.mjs";

/** Returns a function that picks from a list, the same way for the same seed. */
export function chooser(seed) {
  let state = seed;
  return (list) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return list[Math.floor(((Math.imul(state ^ (state >>> 15), 2_246_822_507) >>> 0) / 2 ** 32) * list.length)];
  };
}

/** Every pair of the items, once. An item is also paired with itself. */
export function pairsOf(items) {
  return items.flatMap((first, index) => items.slice(index).map((second) => [first, second]));
}

/** The elements of each kind of array. The last one is not in the record at first. */
const ELEMENTS = {
  tags: ["red", "blue", "red", "green"],
  lines: ["tea", "cake", "milk", "jam"].map((item) => ({ item, count: 1 })),
  parts: ["bolt", "bolt", "nut", "seal"].map((item, id) => ({ id: `p${id}`, item, count: 1 })),
  jobs: ["oil", "test", "paint", "wash"].map((item, id) => ({ item, count: 1, owner: { id: `u${id}` } })),
  labels: ["new", "small", "heavy", "urgent"],
};
const RECORD = {
  title: "pump",
  address: { town: "Rome", floor: 1, flat: null, note: "", lifts: 0, isLocked: false },
  ...Object.fromEntries(Object.entries(ELEMENTS).map(([key, elements]) => [key, elements.slice(0, -1)])),
};
const LINES = [
  "The pump in the cellar was checked on Monday by the day shift.",
  "Order two seals on Monday.",
  "Nothing to report.",
  "Nothing to report.",
];

function editsOfArray(key) {
  const added = ELEMENTS[key].at(-1);
  const edits = {
    append: (view) => view.insert([key], Infinity, added),
    repeat: (view, at) => view.insert([key], at, ELEMENTS[key][at]),
    remove: (view, at) => view.remove([key], at),
    move: (view, at) => view.insert([key], Infinity, view.remove([key], at)),
  };
  const hasObjects = typeof added === "object";
  if (!hasObjects) edits.replace = (view, at) => (view.remove([key], at), view.insert([key], at, added));
  else edits.change = (view, at, user) => view.set([key, at], "count", user.length);
  if (hasObjects) edits.annotate = (view, at) => view.set([key, at], "note", "urgent");
  if (key === "jobs") edits.reassign = (view, at) => view.set([key, at, "owner"], "id", "u9");
  return Object.entries(edits).map(([title, apply]) => ({ title: `${title} in ${key}`, apply }));
}

const listed = (edits) => Object.entries(edits).map(([title, apply]) => ({ title, apply }));

export const FIELD_EDITS = listed({
  "set a field": (view, _, user) => view.set([], "title", user),
  "set a nested field": (view, _, user) => view.set(["address"], "town", user),
  "add a nested field": (view) => view.set(["address"], "street", "Via Appia"),
  "remove an object": (view) => view.set([], "address", undefined),
  "add an array": (view) => view.set([], "sizes", [1, 1]),
});

/** The edits of one list touch the same part of a record. */
export const RECORD_EDITS = [FIELD_EDITS, ...Object.keys(ELEMENTS).map(editsOfArray)];

export const TEXT_EDITS = listed({
  "replace a word": (view, at, user) => view.replace(at, "Monday", `${user}day`),
  "delete words": (view, at) => view.replace(at, " on Monday", ""),
  "add a sentence": (view, at) => view.replace(at, /$/, " Call us."),
  "add a line": (view, at) => view.insert(at + 1, "Nothing to report."),
  "remove a line": (view, at) => view.remove(at),
  "move a line": (view, at) => view.insert(1 - at, view.remove(at)),
  "move a line to the end": (view, at) => view.insert(Infinity, view.remove(at)),
});

const textKind = (format, separator, inDoc) => ({
  title: format,
  options: { format },
  initial: `${LINES.join(separator)}\n`,
  inDoc,
  edited(content, change) {
    const lines = content.split(/\n+/).filter(Boolean);
    change(lineView(() => lines, { splice: (...rest) => lines.splice(...rest) }));
    return `${lines.join(separator)}\n`;
  },
});

function editedRecord(content, change) {
  const root = new Y.Doc().getMap("copy").set("data", toShared(content));
  change(recordView(root));
  return root.toJSON();
}

/** A record whose objects and arrays are plain values. An editor can only replace a whole field of it. */
export const PLAIN_RECORD = {
  title: "plain record",
  options: { format: "json" },
  initial: RECORD,
  inDoc(doc) {
    const data = doc.getMap("data");
    const viewOf =
      (method) =>
      (path, ...rest) => {
        const field = path[0] ?? rest[0];
        let result;
        const { [field]: value } = editedRecord(data.toJSON(), (view) => (result = view[method](path, ...rest)));
        if (value === undefined) data.delete(field);
        else data.set(field, value);
        return result;
      };
    return { set: viewOf("set"), insert: viewOf("insert"), remove: viewOf("remove") };
  },
  edited: editedRecord,
};

/** `edited` returns changed content, and `inDoc` returns a view of a Y.Doc. */
export const KINDS = {
  record: {
    title: "record",
    options: { format: "json", shared: true },
    initial: RECORD,
    inDoc: (doc) => recordView(doc.getMap("data")),
    edited: editedRecord,
  },
  text: textKind("text", "\n", (doc) => plainTextView(doc.getText("text"))),
  markdown: textKind("markdown", "\n\n", (doc) => richTextView(doc.getXmlFragment("default"))),
};

/** The ways in which a user changes a document on a peer. `change` takes a view. */
export const WRITERS = {
  editor: (peer, name, kind, principal, change) => inEditor(peer, name, principal, (doc) => change(kind.inDoc(doc))),
  async write(peer, name, kind, principal, change) {
    const { content } = await peer.read(name, { format: kind.options.format });
    return peer.write(name, kind.edited(content, change), { ...kind.options, principal });
  },
  async "based write"(peer, name, kind, principal, change) {
    const { content, base } = await peer.read(name, { format: kind.options.format });
    return peer.write(name, kind.edited(content, change), { ...kind.options, principal, base });
  },
  async patch(peer, name, kind, principal, change) {
    const { content } = await peer.read(name, { format: "json" });
    return peer.writeRecords([{ name, value: patchFor(content, kind.edited(content, change)) }], { principal });
  },
};

export function patchFor(before, after) {
  if (before?.constructor !== Object || after?.constructor !== Object) return after ?? null;
  const keys = Object.keys({ ...before, ...after });
  const changed = keys.filter((key) => JSON.stringify(before[key]) !== JSON.stringify(after[key]));
  return Object.fromEntries(changed.map((key) => [key, patchFor(before[key], after[key])]));
}

/** An edit of something that an earlier one has removed does nothing. */
function recordView(root) {
  const find = (path) => path.reduce((parent, key) => parent?.get?.(key), root);
  return {
    set: (path, key, value) => (value === undefined ? find(path)?.delete(key) : find(path)?.set(key, toShared(value))),
    insert: (path, at, value) => value && find(path)?.insert(Math.min(at, find(path).length), [toShared(value)]),
    remove(path, at) {
      const value = find(path)?.toJSON()[at];
      if (value) find(path).delete(at);
      return value;
    },
  };
}

function toShared(value) {
  if (Array.isArray(value)) return Y.Array.from(value.map(toShared));
  if (typeof value !== "object" || value === null) return value;
  return new Y.Map(Object.entries(value).map(([key, inner]) => [key, toShared(inner)]));
}

/** `splice` changes whole lines. Without `type`, a change within a line replaces it. */
function lineView(lines, { splice, type }) {
  return {
    insert: (at, line) => line && splice(Math.min(at, lines().length), 0, line),
    remove(at) {
      const line = lines()[at];
      if (line) splice(at, 1);
      return line;
    },
    replace(at, passage, text) {
      const found = lines()[at]?.match(passage);
      if (!found) return;
      if (type) type(at, found.index, found[0].length, text);
      else splice(at, 1, lines()[at].replace(passage, text));
    },
  };
}

function plainTextView(text) {
  const lines = () => text.toString().split("\n").slice(0, -1);
  const type = (at, column, length, added) => {
    const index = lines().slice(0, at).join("").length + at + column;
    text.delete(index, length);
    text.insert(index, added);
  };
  const splice = (at, count, line) => type(at, 0, count ? lines()[at].length + 1 : 0, line ? `${line}\n` : "");
  return lineView(lines, { splice, type });
}

function richTextView(blocks) {
  const lines = () => blocks.toArray().map((block) => block.get(0)?.toString() ?? "");
  const type = (at, column, length, added) => {
    blocks.get(at).get(0).delete(column, length);
    blocks.get(at).get(0).insert(column, added);
  };
  const splice = (at, count, line) => {
    if (count) return blocks.delete(at);
    const paragraph = new Y.XmlElement("paragraph");
    paragraph.insert(0, [new Y.XmlText(line)]);
    blocks.insert(at, [paragraph]);
  };
  return lineView(lines, { splice, type });
}
