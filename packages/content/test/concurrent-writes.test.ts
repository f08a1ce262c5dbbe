/** What a write does to comments, concurrent edits and shared types, judged by Tiptap's schema and binding. */
import { updateYFragment } from "@tiptap/y-tiptap";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { FULL, comment, copyOf, node, paragraph, read, text, type, typed, write, written } from "./editor.ts";
import { tiptap } from "./editors.ts";

const schema = FULL;
const blocksOf = (markdown) => tiptap.open(written(markdown, { schema })).toJSON().content;
const outline = (doc) => tiptap.open(doc).toString().slice(4, -1);
const table = (...rows) =>
  rows.map((row, at) => `| ${row} |\n${at === 0 ? `| ${row.replaceAll(/[^|]+/g, " --- ").trim()} |\n` : ""}`).join("");

/** A user edits the document, given as each state in turn, and then a write from the old base arrives. */
function race(old, states, wanted, clientID = 7) {
  const doc = typed(...(typeof old === "string" ? blocksOf(old) : old));
  const base = copyOf(doc);
  doc.clientID = clientID;
  for (const state of [states].flat()) type(doc, typeof state === "string" ? blocksOf(state) : [state]);
  write(doc, wanted, { base, schema });
  tiptap.open(doc);
  return doc;
}

describe("a write that meets concurrent edits", () => {
  it.each([
    [
      "a split",
      "One is here. Two is there.",
      "One is here. Two is over there.",
      "One is here.\n\nTwo is there.",
      "One is here.\n\nTwo is over there.",
    ],
    [
      "a split and a rewording",
      "We have it. It ships on Monday.",
      "We have it. It ships on, say, Monday.",
      "We have it.\n\nIt leaves on Monday.",
      "We have it.\n\nIt leaves on, say, Monday.",
    ],
    ["a line break", "Ann Ito, Elm Road", "Ann Ito, Elm Road 4", "Ann Ito,\\\nElm Road", "Ann Ito,\\\nElm Road 4"],
    ["a join", "One is here.\n\nTwo.", "One is here.\n\nTwo or 3.", "One is here. Two.", "One is here. Two or 3."],
    [
      "swapped sentences",
      "Ann is here. Bo is there.",
      "Ann is here. Bo is there. Hi",
      "Bo is there. Ann is here.",
      "Bo is there. Hi Ann is here.",
    ],
    ["a new type", "tea", "tea, milk", "# tea", "# tea, milk"],
    [
      "a move with bold",
      "one\n\ntwo\n\nthree four",
      "one\n\ntwo\n\n**three** four",
      "three four\n\none\n\ntwo",
      "**three** four\n\none\n\ntwo",
    ],
    [
      "a move of deleted words",
      "one\n\ntwo\n\nthree four",
      "one\n\ntwo\n\nthree",
      "three four\n\none\n\ntwo",
      "three\n\none\n\ntwo",
    ],
    ["a deleted paragraph that becomes a list", "one\n\ntwo", "one", "one\n\n- two", "one"],
    [
      "a moved list with a new item",
      "A\n\nB\n\n- x\n- y",
      "A\n\nB\n\n- x\n- y\n- z",
      "- x\n- y\n\nA\n\nB",
      "- x\n- y\n- z\n\nA\n\nB",
    ],
    [
      "repeated text under moved headings",
      "# A\n\nnone\n\n# B\n\nnone",
      "# A\n\nnone yet\n\n# B\n\nnone",
      "# B\n\nnone\n\n# A\n\nnone",
      "# B\n\nnone\n\n# A\n\nnone yet",
    ],
    [
      "sorted tasks",
      "- [ ] c\n- [ ] b\n- [ ] a",
      "- [x] c\n- [ ] b\n- [ ] a",
      "- [ ] a\n- [ ] b\n- [ ] c",
      "- [ ] a\n- [ ] b\n- [x] c",
    ],
    [
      "a replaced task",
      "- [ ] Water the plants",
      "- [x] Water the plants",
      "- [ ] Give the medicine",
      "- [ ] Give the medicine",
    ],
    ["the same correction", "The adress.", "The address.", "The address.", "The address."],
    ["a completed word", "See you tomor", "See you tomorrow.", "See you tomorrow.", "See you tomorrow."],
  ])("[EDT1] keeps them with their text after %s", (_, old, edited, wanted, expected) => {
    expect(read(race(old, edited, wanted))).toBe(`${expected}\n`);
  });

  it.each([
    [
      "sorted rows",
      ["Zoe | ", "Kim | ", "Ada | "],
      ["Zoe | 500", "Kim | ", "Ada | "],
      ["Ada | ", "Kim | ", "Zoe | "],
      ["Ada | ", "Kim | ", "Zoe | 500"],
    ],
    ["a replaced row", ["Zoe | §"], ["Zoe | §5"], ["Bob | §"], ["Bob | §", " | 5"]],
  ])("[EDT1] keeps a cell in its row after %s", (_, ...states) => {
    const [old, edited, wanted, expected] = states.map((rows) => table("Name | Paid", ...rows));
    expect(read(race(old, edited, wanted))).toBe(read(written(expected, { schema })));
  });

  it("[EDT1] keeps a cell in its column, and [EDT91] refuses to move columns past a new row", () => {
    const [old, wanted] = [table("Due | Paid | Name", " |  | Zoe"), table("Paid | Due | Name", " |  | Zoe")];
    const doc = race(old, table("Due | Paid | Name", "9 |  | Zoe"), wanted);
    expect(read(doc)).toBe(read(written(table("Paid | Due | Name", " | 9 | Zoe"), { schema })));
    expect(() => race(old, `${old}| 1 | 2 | Kim |`, wanted)).toThrow("the base is out of date");
  });

  it("[EDT91] refuses to make code of text that a user has formatted", () => {
    expect(() => race("let a = 1", "let **a** = 1", "```\nlet a = 1\n```")).toThrow("do not fit together");
  });

  it.each([2 ** 27, 2 ** 31, 2 ** 32 - 2 ** 27])("[EDT1] adds a sentence after the typing of client %d", (clientID) => {
    const doc = race("We got it.", "We got it. It shi", "We got it. Thanks.", clientID);
    const run = doc.getXmlFragment("default").get(0).get(0);
    run.insert("We got it. It shi".length, "ps.");
    expect(read(doc)).toBe("We got it. It ships. Thanks.\n");
    const start = race("Last one.", "So: Last one.", "First one. Last one.", clientID);
    expect(read(start)).toBe("First one. So: Last one.\n");
  });

  it("[EDT90] adds a sentence once if different users type at that place at two peers", () => {
    const base = typed(paragraph("Start."));
    const sites = [2 ** 32 - 2 ** 27, 2 ** 32 - 2 ** 28].map((clientID, at) => {
      const doc = Object.assign(copyOf(base), { clientID });
      write(type(doc, [paragraph(`Start. ${at}`)]), "Start. End.", { base });
      return doc;
    });
    Y.applyUpdate(sites[0], Y.encodeStateAsUpdate(sites[1]));
    expect(read(sites[0])).toBe("Start. 1 0 End.\n");
  });

  it("[EDT1] carries a comment that was added to a block that moves", () => {
    const doc = typed(paragraph("a"), paragraph("b"), paragraph("c d"));
    const base = copyOf(doc);
    type(doc, [paragraph("a"), paragraph("b"), paragraph("c ", text("d", comment("1")))]);
    write(doc, "c d\n\na\n\nb", { base });
    expect(outline(doc)).toBe('paragraph("c ", comment("d")), paragraph("a"), paragraph("b")');
  });

  it("[EDT90] keeps typing in a removed block when the write is repeated where that typing is unknown", () => {
    const base = typed(paragraph("Keep."), paragraph("Drop."));
    const [here, there] = [type(copyOf(base), [paragraph("Keep."), paragraph("Note: Drop.")]), copyOf(base)];
    write(here, "Keep.", { base });
    Y.applyUpdate(here, write(there, "Keep.", { base }));
    expect(read(here)).toBe("Keep.\n\nNote:\n");
  });

  it("[EDT90] keeps typing in a removed block once if only one peer knows the typing before it", () => {
    const base = typed(paragraph("Keep."), paragraph("Give 10 mg until Monday."));
    const user = copyOf(base);
    const dose = user.getXmlFragment("default").get(1).get(0);
    dose.insert(17, "Friday ");
    const here = copyOf(user);
    dose.insert(24, "or ");
    dose.insert(10, " daily");
    const there = copyOf(user);
    write(here, "Keep.", { base });
    write(there, "Keep.", { base });
    Y.applyUpdate(here, Y.encodeStateAsUpdate(there));
    expect(outline(here)).toBe('paragraph("Keep."), paragraph(" daily Friday or ")');
  });
});

describe("the marks of a write", () => {
  it("[EDT1] do not pass a comment to text that replaces all of its words", () => {
    const doc = typed(paragraph(text("Apples are safe.", comment("1"))));
    write(doc, "Bleach is toxic.");
    expect(outline(doc)).toBe('paragraph("Bleach is toxic.")');
  });

  it("[EDT1] do not pass a tick to a task that shares only the words of its neighbours", () => {
    const tasks = (...names) =>
      names
        .map((name) => `- [${name.endsWith("!") ? "x" : " "}] Call ${name.replace("!", "")} about the invoice\n`)
        .join("");
    const doc = race(tasks("Ann", "Bob"), tasks("Ann!", "Bob"), tasks("Bob", "Dan"));
    expect(read(doc)).toContain(tasks("Bob", "Dan"));
  });

  it("[EDT1] do not pass a comment to a paragraph that shares only short words", () => {
    const doc = typed(paragraph("Lunch is at the ", text("harbour inn", comment("c")), ". We booked twelve seats."));
    write(doc, "Parking is at the north gate. We paid for two cars.", { schema });
    expect(outline(doc)).toBe('paragraph("Parking is at the north gate. We paid for two cars.")');
  });

  it("[EDT1] keep a comment on a corrected word, also in a passage that moves", () => {
    const doc = typed(paragraph("This one stays where it is now. ", text("That is teh one to go.", comment("1"))));
    write(doc, "This one stays where it is now.\n\nThat is the one to go.");
    expect(outline(doc)).toBe(
      'paragraph("This one stays where it is now."), paragraph(comment("That is the one to go."))',
    );
  });

  it("keep their looks in a replaced value and in a renamed row", () => {
    const cell = (kind, ...content) => node(kind, [paragraph(...content)], { colwidth: [90] });
    const row = (kind, name, value) => node("tableRow", [cell(kind, name), cell(kind, text(value, "underline"))]);
    const rows = (name, value) =>
      node("table", [
        row("tableHeader", "Item", "Cost"),
        row("tableCell", "Tent", value),
        row("tableCell", name, "45"),
      ]);
    const doc = typed(rows("Stove", "120"));
    write(doc, read(doc).replace("Stove", "Lamp").replace("120", "about 130"), { schema });
    expect(tiptap.open(doc).toJSON()).toEqual(tiptap.open(typed(rows("Lamp", "about 130"))).toJSON());
  });

  it("have the binding's names, so that concurrent comments overlap", () => {
    const base = typed(paragraph("word"));
    const doc = copyOf(base);
    const content = (id) => node("doc", [paragraph(text("word", comment(id)))]);
    for (const id of ["a", "b"]) write(doc, content(id), { base, schema, format: "prosemirror" });
    const shown = tiptap.open(doc);
    expect(new Set(shown.firstChild.firstChild.marks.map(({ attrs }) => attrs.id))).toEqual(new Set(["a", "b"]));
    const byEditor = new Y.Doc();
    updateYFragment(byEditor, byEditor.getXmlFragment("default"), shown, { mapping: new Map(), isOMark: new Map() });
    const formats = (one) => one.getXmlFragment("default").get(0).get(0).toDelta();
    expect(formats(doc)).toEqual(formats(byEditor));
  });

  it.each(["Join us today.", "Join [the call](/public) today.", "x\n\ny\n\nJoin us today."])(
    "[EDT4] leave no trace of a link in %j",
    (wanted) => {
      const doc = written("Join [the call](/secret) today.\n\nx\n\ny");
      write(doc, wanted);
      expect(Buffer.from(Y.encodeStateAsUpdate(doc)).includes("secret")).toBe(false);
    },
  );
});

describe("a JSON write", () => {
  const json = { format: "json", root: "cells" };
  const cell = (id, source) =>
    new Y.Map([
      ["id", id],
      ["source", new Y.Text(source)],
      ["metadata", new Y.Map()],
      ["size", { x: 1 }],
    ]);
  function notebook() {
    const doc = new Y.Doc();
    const cells = doc.getArray("cells");
    cells.push([cell("a", "one"), cell("b", "two"), cell("c", "three")]);
    return { doc, cells, base: copyOf(doc), content: cells.toJSON() };
  }

  it("[EDT5] stores a new value in the same way as its neighbours", () => {
    const { doc, cells, content } = notebook();
    write(doc, [...content, { id: "d", source: "four", metadata: { a: 1 }, size: { x: 2 }, outputs: [] }], json);
    const types = ["id", "source", "metadata", "size"].map((key) => cells.get(3).get(key).constructor);
    expect(types).toEqual([String, Y.Text, Y.Map, Object]);
    doc.getMap("shapes").set(
      "s1",
      new Y.Map([
        ["x", 1],
        ["y", 2],
      ]),
    );
    write(doc, { s2: { x: 3, y: 4 }, owner: { name: "ann" } }, { format: "merge-patch", root: "shapes" });
    expect(["s2", "owner"].map((key) => doc.getMap("shapes").get(key).constructor)).toEqual([Y.Map, Object]);
  });

  it("[EDT1] moves a shared value together with concurrent edits", () => {
    const { doc, cells, base, content } = notebook();
    cells.get(0).get("source").insert(3, " more");
    cells.get(0).get("metadata").set("seen", true);
    cells.get(0).delete("size");
    write(doc, [content[1], content[2], { ...content[0], source: "the one" }], { ...json, base });
    expect(cells.toJSON()).toEqual([
      content[1],
      content[2],
      { id: "a", source: "the one more", metadata: { seen: true } },
    ]);
    expect(cells.get(2).get("source")).toBeInstanceOf(Y.Text);
  });

  it("[EDT91] is refused if it replaces an object that someone has edited", () => {
    const { doc, cells, base, content } = notebook();
    cells.get(1).get("source").insert(0, "x");
    const wanted = content.with(1, { ...content[1], id: "z" });
    expect(() => write(doc, wanted, { ...json, base })).toThrow("the base is out of date");
  });

  it("[EDT5] is refused if a new value would have to be XML", () => {
    const doc = new Y.Doc();
    doc.getArray("cells").push([new Y.Map([["body", new Y.XmlFragment()]])]);
    const [first] = JSON.parse(read(doc, "json"));
    expect(() => write(doc, [first, { body: "new" }], json)).toThrow(
      "cells[1].body: the values in this place are nested XML",
    );
  });

  it("[EDT5] stores a string beside other keys that hold XML", () => {
    const doc = new Y.Doc();
    for (const key of ["a", "b"]) doc.getMap("data").set(key, new Y.XmlText(key));
    write(doc, { title: "new" }, { format: "merge-patch" });
    expect(doc.getMap("data").get("title")).toBe("new");
  });

  it("[EDT5] is refused if it gives a shared field of a cell another type", () => {
    const { doc, content } = notebook();
    for (const wanted of [content.with(0, { ...content[0], source: ["one"] }), [...content, { id: "d", source: [] }]])
      expect(() => write(doc, wanted, json)).toThrow("source: this field holds a shared string");
  });

  it.each([[7], [true], [["red", "blue"]], [{ unit: "kg" }]])(
    "[EDT5] stores %j in a field that is shared text elsewhere",
    (source) => {
      const { doc, content } = notebook();
      write(doc, [...content, { id: "d", source }], json);
      expect(doc.getArray("cells").toJSON().at(-1)).toEqual({ id: "d", source });
    },
  );

  it("[EDT5] leaves values that JSON cannot express as they are", () => {
    const doc = new Y.Doc();
    const others = { bytes: Uint8Array.of(1), big: 10n, list: [Infinity, Uint8Array.of(2)], unset: undefined };
    doc.getMap("data").set("file", { name: "a", ...others });
    write(doc, { file: { name: "b" } }, { format: "merge-patch" });
    expect(doc.getMap("data").get("file")).toStrictEqual({ name: "b", ...others });
    doc.getArray("cells").push([Uint8Array.of(3), "x", "y"]);
    write(doc, ["x", "y", "Aw=="], json);
    expect(doc.getArray("cells").toArray()).toEqual(["x", "y", Uint8Array.of(3)]);
  });
});
