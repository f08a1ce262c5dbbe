/** Where restored content goes. The other user's edits are made by the editor's own binding. */
import { describe, expect, it } from "vitest";
import { yXmlFragmentToProseMirrorRootNode } from "@tiptap/y-tiptap";
import * as Y from "yjs";
import { revertUpdate } from "@yarrow/replica/src/document/revert/revert.ts";
import { Replay, assemble, describeRivals, idSetOf, restoreHidden, textOf } from "../../src/conflicts.ts";
import { FULL, fullSchema, node, paragraph, read, shown, text, type, typed } from "../editor.ts";
import { blockNote } from "../editors.ts";
import { open, writeBlocks } from "./bindings.ts";
import { conflictsOf, docOf, edited, restore, rowOf, search } from "./sites.ts";

const [FIRST, ROOF, LAST] = ["The budget is agreed.", "The roof needs a repair.", "The kitchen opens in March."];
const [first, roof, last] = [FIRST, ROOF, LAST].map((words) => paragraph(words));
const list = (...items) =>
  node(
    "bulletList",
    items.map((blocks) => node("listItem", blocks)),
  );
const table = (...rows) =>
  node(
    "table",
    rows.map((cells) =>
      node(
        "tableRow",
        cells.map((cell) => node("tableCell", [cell])),
      ),
    ),
  );

/** The log of a peer at which one user's edit meets another's. */
function meet(before, theirs, ours) {
  const base = [Y.encodeStateAsUpdate(typed(...before))];
  const [removal, typing] = [theirs, ours].map((blocks) => edited(base, (doc) => type(doc, blocks)));
  return { base, removal, typing, log: [...base, ...removal, ...typing] };
}

/** The Markdown after restoring, which the editor must accept as it is. */
function restored(log, conflicts = conflictsOf(search(log))) {
  const { doc, failed } = restore(log, conflicts, FULL);
  expect([conflicts.length > 0, failed]).toEqual([true, []]);
  shown(doc).check();
  expect(shown(doc).textContent).toBe(
    doc
      .getXmlFragment("default")
      .toJSON()
      .replaceAll(/<[^>]*>/g, ""),
  );
  return read(doc).trim();
}

describe("a sentence in a paragraph that another user", () => {
  const WHOLE = `${ROOF} It leaks.`;
  it.each([
    ["makes a heading", [first, node("heading", [ROOF], { level: 2 }), last], `${FIRST}\n\n## ${WHOLE}\n\n${LAST}`],
    ["makes a bullet", [first, list([roof]), last], `${FIRST}\n\n- ${WHOLE}\n\n${LAST}`],
    ["quotes", [first, node("blockquote", [roof]), last], `${FIRST}\n\n> ${WHOLE}\n\n${LAST}`],
    ["joins to the one above", [paragraph(FIRST + ROOF), last], `${FIRST}${WHOLE}\n\n${LAST}`],
    ["deletes", [first, last], `${FIRST}\n\n It leaks.\n\n${LAST}`.replace("\n It", "\n&#32;It")],
  ])("[CNF7] %s", (_action, theirs, expected) => {
    expect(restored(meet([first, roof, last], theirs, [first, paragraph(WHOLE), last]).log)).toBe(expected);
  });
});

describe("restoring", () => {
  it("[CNF7] keeps the formatting, unless the block no longer allows it", () => {
    const ours = [paragraph("The roof needs a ", text("quick ", "bold"), "repair."), last];
    expect(restored(meet([roof, last], [node("heading", [ROOF], { level: 1 }), last], ours).log)).toMatch(
      /^# The roof needs a \*\*quick/,
    );
    expect(restored(meet([roof, last], [node("codeBlock", [ROOF]), last], ours).log)).toContain(
      "```\nThe roof needs a quick repair.",
    );
  });

  it("[CNF4] does not bring back the URL of a deleted link", () => {
    const link = (words) => paragraph(text(words, { type: "link", attrs: { href: "https://secret.test/" } }));
    expect(restored(meet([link("ab"), last], [last], [link("aNEWb"), last]).log)).toBe(`NEW\n\n${LAST}`);
  });

  it("[CNF7] gives a deleted list item a new one, and a deleted table row a block after the table", () => {
    const more = paragraph(`${ROOF}Soon`);
    expect(
      restored(meet([list([first], [roof], [last])], [list([first], [last])], [list([first], [more], [last])]).log),
    ).toBe(`- ${FIRST}\n- Soon\n- ${LAST}`);
    const { log } = meet(
      [table([first, last], [roof, last])],
      [table([first, last])],
      [table([first, last], [more, last])],
    );
    expect(restored(log)).toMatch(/\n\nSoon$/);
  });

  it("[CNF7] leaves out a list item that would lack its first paragraph", () => {
    const nested = (inner) => [list([first, list([inner])]), last];
    expect(restored(meet(nested(roof), [last], nested(paragraph(`${ROOF}Soon`))).log)).toBe(`- Soon\n\n${LAST}`);
  });

  it("[CNF7] puts new blocks of a deleted quote into a new quote", () => {
    const quote = (...blocks) => [node("blockquote", blocks), last];
    expect(restored(meet(quote(roof), [last], quote(roof, first, list([paragraph("x")]))).log)).toBe(
      `> ${FIRST}\n>\n> - x\n\n${LAST}`,
    );
  });

  it("[CNF7] appends text whose block was garbage-collected", () => {
    const { base, removal, typing } = meet([roof, last], [last], [paragraph(`${ROOF}Soon`), last]);
    expect(restored([Y.encodeStateAsUpdate(docOf([...base, ...removal])), ...typing])).toBe(`${LAST}\n\nSoon`);
  });

  it("[CNF7] appends such text to a BlockNote document in a block of its own", () => {
    const base = [
      Y.encodeStateAsUpdate(blockNote.fromBlocks([ROOF, LAST].map((content) => ({ type: "paragraph", content })))),
    ];
    const group = (doc) => doc.getXmlFragment("document-store").get(0);
    const removal = edited(base, (doc) => group(doc).delete(0));
    const typing = edited(base, (doc) => group(doc).get(0).get(0).get(0).insert(3, "Soon"));
    const log = [Y.encodeStateAsUpdate(docOf([...base, ...removal])), ...typing];
    const { doc } = restore(log, conflictsOf(search(log)));
    expect(
      group(doc)
        .toArray()
        .map((block) => [block.nodeName, block.get(0).get(0).toString()]),
    ).toEqual([
      ["blockContainer", LAST],
      ["blockContainer", "Soon"],
    ]);
  });

  it.each([
    ["moved", [node("heading", [ROOF], { level: 1 }), last], " Soon", `# ${ROOF} Soon now\n\n${LAST}`],
    ["deleted", [last], "Soon", `Soon now\n\n${LAST}`],
  ])(
    "[CNF7] at two sites gives the text of a %s block once, even if one has more of it",
    (_what, theirs, word, expected) => {
      const base = [Y.encodeStateAsUpdate(typed(roof, last))];
      const typing = edited(base, (doc) => {
        const own = doc.getXmlFragment("default").get(0).get(0);
        for (const words of [word, " now"]) own.insert(own.length, words);
      });
      const log = [...base, ...edited(base, (doc) => type(doc, theirs)), ...typing];
      const updates = [log.slice(0, -1), log].map((own) => restore(own, conflictsOf(search(own))).update);
      expect(read(docOf([...log, ...updates])).trim()).toBe(expected);
    },
  );

  it("[CNF7] at two sites gives a removed object with its typing once", () => {
    const cell = new Y.Map([
      ["id", 1],
      ["source", new Y.Text("a = 1")],
    ]);
    const base = edited([], (doc) => doc.getArray("cells").push([cell]));
    const removal = edited(base, (doc) => doc.getArray("cells").delete(0));
    const typing = edited(base, (doc) => {
      for (const [at, key] of [" ", "x"].entries())
        doc
          .getArray("cells")
          .get(0)
          .get("source")
          .insert(1 + at, key);
    });
    const logs = [
      [...base, ...removal, Y.mergeUpdates(typing)],
      [...base, ...typing, ...removal],
    ];
    const updates = logs.map((log) => restore(log, conflictsOf(search(log))).update);
    expect(
      docOf([...logs[0], ...updates])
        .getArray("cells")
        .toJSON(),
    ).toEqual([{ id: 1, source: "a x = 1" }]);
  });

  it("[CNF7] recreates a removed object around a field, but replaces no other value for it", () => {
    const base = edited([], (doc) => doc.getMap("data").set("pump", new Y.Map([["old", 1]])));
    const change = edited(base, (doc) =>
      doc
        .getMap("data")
        .get("pump")
        .set("notes", Y.Array.from(["x"])),
    );
    const outcome = (other) => {
      const log = [...base, ...edited(base, (doc) => other(doc.getMap("data"))), ...change];
      const { doc, failed } = restore(log, conflictsOf(search(log)));
      return [doc.getMap("data").toJSON(), failed.length];
    };
    expect(outcome((data) => data.delete("pump"))).toEqual([{ pump: { old: 1, notes: ["x"] } }, 0]);
    expect(outcome((data) => data.set("pump", new Y.Map([["new", 2]])))).toEqual([
      { pump: { new: 2, notes: ["x"] } },
      0,
    ]);
    expect(outcome((data) => data.set("pump", "sold"))).toEqual([{ pump: "sold" }, 1]);
  });
});

it("[CNF11] a block that the editor deletes because the merge has made it invalid is listed for each author", () => {
  const item = (...blocks) => [list([...blocks]), last];
  const inner = (words) => list([paragraph(words)]);
  const { log } = meet(item(first, roof, inner("x")), item(roof, inner("x")), item(first, inner("xSoon")));
  const cleanup = edited(log, (doc) => yXmlFragmentToProseMirrorRootNode(doc.getXmlFragment("default"), fullSchema));
  expect([read(docOf(log)).includes("Soon"), read(docOf([...log, ...cleanup])).includes("Soon")]).toEqual([
    true,
    false,
  ]);
  expect(
    conflictsOf(search([...log, ...cleanup]))
      .map(textOf)
      .sort(),
  ).toEqual(["Soon", "x"]);
  expect(restored([...log, ...cleanup])).toBe(`- xSoon\n\n${LAST}`);
});

it("[CNF11] a user's deletion of a block that another edit has made invalid lists only that edit", () => {
  const bullet = (...children) => ({ id: "b", type: "bulletListItem", content: "Pump", children });
  const base = edited([], (doc) => writeBlocks(doc, [bullet(), { id: "e" }]));
  const [one, other] = ["Seen", "Unseen"].map((id) =>
    edited(base, (doc) => writeBlocks(doc, [bullet({ id, content: id }), { id: "e" }])),
  );
  const deletion = edited([...base, ...one], (doc) => writeBlocks(doc, [{ id: "e" }]));
  expect(conflictsOf(search([...base, ...one, ...other, ...deletion])).map(textOf)).toEqual(["Unseen"]);
});

it.each([
  ["the same text", ROOF],
  ["the same ending", `Next year: ${ROOF}`],
])("[CNF13] text from a removed block does not go into another block with %s", (_what, words) => {
  const other = paragraph(words);
  const { log } = meet([other, first, roof], [other, first], [other, first, paragraph(`${ROOF}Soon`)]);
  expect(restored(log)).toBe(`${words}\n\n${FIRST}\n\nSoon`);
});

it("[CNF11] the second of two BlockNote pages that sites have begun under one name is listed and restored", () => {
  const pages = ["One", "Two"].flatMap((id, at) =>
    edited([], (doc) => writeBlocks(doc, [{ id, content: id }]), at + 1),
  );
  const log = [...pages, ...edited(pages, (doc) => writeBlocks(doc, [{ id: "One", content: "One" }]))];
  const { update } = restore(log, conflictsOf(search(log)));
  expect(open("BlockNote", [...log, update], 9).text()).toBe("OneTwo");
});

describe("findings without their optional fields", () => {
  const asOld = ({ place: { id, kind, root, route }, pieces, users, atMs }) => {
    const steps = route?.map((step) => ({ id: step.id, shape: step.shape, at: step.at, attributes: {} })) ?? null;
    return { place: { id, kind, root, route: steps }, pieces, users, atMs };
  };
  const oldConflicts = (findings) => assemble(findings.map(asOld), idSetOf([]));

  it("[CNF13] recreate a removed object for a changed field", () => {
    const base = edited([], (doc) => doc.getMap("data").set("pump", new Y.Map([["bar", 1]])));
    const edits = [(data) => data.delete("pump"), (data) => data.get("pump").set("bar", 2)];
    const log = [...base, ...edits.flatMap((edit) => edited(base, (doc) => edit(doc.getMap("data"))))];
    expect(
      restore(log, oldConflicts(search(log).findings))
        .doc.getMap("data")
        .toJSON(),
    ).toEqual({ pump: { bar: 2 } });
  });

  const addTag = (map) => map.set("tag", "new");
  const retype = (map) => map.get("text").insert(1, "x");

  it.each([
    ["an id", () => ({ id: "a" }), addTag],
    ["an id in a shared text", () => ({ id: new Y.Text("a") }), retype],
    ["a nested id", () => ({ el: { id: "a" } }), retype],
  ])("[CNF13] bring back an element with %s whole, and not at all without the history", (_what, identity, change) => {
    const card = new Y.Map(Object.entries({ ...identity(), text: new Y.Text("ab") }));
    const base = edited([], (doc) => doc.getArray("cards").push([card]));
    const own = [...base, ...edited(base, (doc) => change(doc.getArray("cards").get(0)))];
    const log = [...own, ...edited(base, (doc) => doc.getArray("cards").delete(0))];
    const conflicts = oldConflicts(search(log).findings);
    expect(restore(log, conflicts).doc.getArray("cards").toJSON()).toEqual(docOf(own).getArray("cards").toJSON());
    expect(restoreHidden(docOf(log), conflicts, { fence: new Set() }).failed).toHaveLength(1);
  });

  it("[CNF13] recreate a removed object that was empty", () => {
    const base = edited([], (doc) => doc.getMap("data").set("pump", new Y.Map()));
    const edits = [(data) => data.delete("pump"), (data) => addTag(data.get("pump"))];
    const log = [...base, ...edits.flatMap((edit) => edited(base, (doc) => edit(doc.getMap("data"))))];
    const { doc } = restore(log, oldConflicts(search(log).findings));
    expect(doc.getMap("data").toJSON()).toEqual({ pump: { tag: "new" } });
  });

  it("[CNF26] do not bring back a removed object with a part of a revert", () => {
    const past = edited([], (doc) => doc.getMap("data").set("pump", new Y.Map([["text", new Y.Text("one two")]])));
    const parts = edited(past, (doc) => doc.getMap("data").get("pump").get("text").delete(0, 7));
    const { update } = revertUpdate({ past, present: { incarnation: "same", parts }, fence: new Set() });
    const log = [...past, ...parts, update, ...edited([...past, ...parts], (doc) => doc.getMap("data").delete("pump"))];
    expect(restore(log, oldConflicts(search(log).findings).slice(1, 2)).failed).toHaveLength(1);
  });

  it.each([false, true])("[CNF13] are visible in Lexical (garbage-collected: %s)", (isCollected) => {
    const { begin, updates: base } = open("Lexical", [], 1);
    begin({ words: () => "Old" });
    const rootOf = (doc) => doc.get("root", Y.XmlText);
    const removed = [...base, ...edited(base, (doc) => rootOf(doc).delete(0, 1))];
    const typing = edited(base, (doc) => rootOf(doc).toDelta()[0].insert.insert(4, "New"));
    const log = [...(isCollected ? [Y.encodeStateAsUpdate(docOf(removed))] : removed), ...typing];
    const { update } = restore(log, oldConflicts(search(log).findings));
    expect(open("Lexical", [...log, update], 9).text()).toMatch(/^New$/m);
  });

  it("[CNF12] have nothing to restore if they are about rivals", () => {
    const replay = new Replay([]);
    for (const client of [1, 2])
      replay.apply(rowOf(...edited([], (doc) => doc.getArray("lines").push([{ id: 7 }]), client)));
    const findings = describeRivals(
      replay.rivals.find(() => true),
      replay.arrivals,
      0,
    );
    expect([findings.length, oldConflicts(findings)]).toEqual([1, []]);
  });
});
