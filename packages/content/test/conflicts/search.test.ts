/** The rule that finds hidden content, and how findings are put together. */
import { congruential } from "@yarrow/testing/random";
import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { Replay, assemble, encodeFinding, outlineOf, pathOf, textOf, valueOf } from "../../src/conflicts.ts";
import { cluesFor, findPosition } from "../../src/conflicts/model/clues.ts";
import { Outline } from "../../src/index.ts";
import { conflictsOf, docOf, edited, rowOf, search } from "./sites.ts";

const shown = (conflicts) => conflicts.map((one) => [one.place.kind, pathOf(one), valueOf(one)]);
const childrenOf = (type) => (type instanceof Y.Map ? [...type.values()] : type.toArray());
/** Unlike `toJSON`, it includes embeds and the names of subdocuments. */
const contentIn = (value) => {
  if (value instanceof Y.Doc) return value.guid;
  if (value instanceof Y.Text) return value.toDelta().map(({ insert }) => contentIn(insert));
  if (value instanceof Y.XmlElement) return [value.getAttributes(), childrenOf(value).map(contentIn)];
  if (value instanceof Y.AbstractType) return childrenOf(value).map(contentIn);
  return inspect(value, { depth: null });
};
const typesOf = (type) => [
  type,
  ...(type instanceof Y.Text
    ? []
    : childrenOf(type).flatMap((child) => (child instanceof Y.AbstractType ? typesOf(child) : []))),
];
const valuesIn = (json) => new Set(JSON.stringify(json).match(/[\u4e00-\u9fff]/g));

/** Three sites edit nested types, and exchange their logs now and then. Every value is a different ideograph. */
function editRandomly(seed, hasEveryKind = false) {
  let count = 0;
  const { below } = congruential(seed * 7919 + 1);
  const [written, removed] = [new Set(), new Set()];
  const value = () => [...written.add(String.fromCharCode(0x4e00 + count++))].at(-1);
  const content = () => [value, value, () => new Y.Map(), () => new Y.Array(), () => new Y.Text()][below(5)]();
  const pick = (...makers) => makers[below(makers.length)]();
  const node = () =>
    pick(
      () => new Y.XmlElement("p"),
      () => new Y.XmlText(value()),
    );
  const rareContent = () =>
    pick(
      () => new Y.Doc({ guid: value() }),
      () => new Y.Map([["id", new Y.Doc({ guid: value() })]]),
      () => ({ id: BigInt(count), list: [value(), undefined, Uint8Array.of(1)] }),
      () => [value(), Number.NaN],
      () =>
        pick(
          () => Uint8Array.of(count),
          () => null,
          () => true,
          () => count,
        ),
      () =>
        pick(
          node,
          () => new Y.XmlFragment(),
          () => new Y.XmlHook("hook"),
        ),
    );
  const addRare = (type) => {
    if (type instanceof Y.Map) return type.set(`k${below(4)}`, rareContent());
    const at = below(type.length + 1);
    if (type instanceof Y.Array) return type.insert(at, [rareContent()]);
    if (type instanceof Y.XmlElement && below(2) === 0) return type.setAttribute("title", value());
    if (type instanceof Y.XmlFragment) return type.insert(at, [node()]);
    return pick(
      () => type.insert(at, value(), { bold: true }),
      () => type.insertEmbed(at, { image: value() }),
      () => type.insertEmbed(at, new Y.Map([["formula", value()]])),
    );
  };
  const sites = [0, 1, 2].map((index) => {
    const site = { doc: Object.assign(new Y.Doc(), { clientID: 1 + index + 3 * below(100) }), log: [] };
    site.doc.on("update", (update, origin) => origin === "pulled" || site.log.push(update));
    return site;
  });
  const pull = (to, from) => {
    for (const update of from.log.filter((one) => !to.log.includes(one))) {
      to.log.push(update);
      Y.applyUpdate(to.doc, update, "pulled");
    }
  };
  for (let step = 0; step < 150; step++) {
    const site = sites[below(3)];
    if (below(8) === 0) pull(site, sites[below(3)]);
    const root = site.doc.getMap("root");
    const [before, types, removes] = [valuesIn(contentIn(root)), typesOf(root), below(6) === 0];
    const type = types[below(types.length)];
    const isRare = type instanceof Y.XmlFragment ? !removes || type.length === 0 : hasEveryKind && below(2) === 0;
    if (isRare) addRare(type);
    else if (type instanceof Y.Map && removes) type.delete(`k${below(4)}`);
    else if (type instanceof Y.Map) type.set(`k${below(4)}`, content());
    else if (removes && type.length > 0) type.delete(below(type.length), 1);
    else type.insert(below(type.length + 1), type instanceof Y.Text ? value() : [content()]);
    for (const gone of before.difference(valuesIn(contentIn(root)))) removed.add(gone);
  }
  for (let round = 0; round < 2; round++) for (const to of sites) for (const from of sites) pull(to, from);
  const visible = valuesIn(contentIn(sites[0].doc.getMap("root")));
  return { logs: sites.map(({ log }) => log), visible, lost: written.difference(visible).difference(removed) };
}

describe("random edits of nested types at three sites", () => {
  const runs = seeds(50).flatMap((seed) => [false, true].map((hasEveryKind) => [seed, hasEveryKind]));

  it.each(runs)(
    "[CNF1] every hidden value is in a conflict, and no visible one (seed %i, %s)",
    (seed, hasEveryKind) => {
      const { logs, visible, lost } = editRandomly(seed, hasEveryKind);
      // One site searches twice, and another has collected its garbage halfway.
      const half = logs[1].length >> 1;
      const compacted = [Y.encodeStateAsUpdate(docOf(logs[1].slice(0, half))), ...logs[1].slice(half)];
      const searches = [
        [search(logs[0].slice(0, half)), search(logs[0], half)],
        [search(logs[1].slice(0, half)), search(compacted)],
        [search(logs[2])],
      ];
      for (const own of [...searches, searches.flat()]) {
        const conflicts = conflictsOf(...own);
        // ProseMirror JSON has no place for an embed in an XML text, so only the conflict's text shows it.
        const reported = valuesIn([conflicts.map(valueOf), hasEveryKind ? conflicts.map(textOf) : []]);
        expect([lost.difference(reported), visible.intersection(reported)]).toEqual([new Set(), new Set()]);
      }
    },
  );

  it.each(runs)("[CNF10] an outline admits no update that hides anything (seed %i, %s)", (seed, hasEveryKind) => {
    const replay = new Replay([]);
    let [outline, admitted] = [new Outline(outlineOf(replay.doc)), 0];
    const [log] = editRandomly(seed, hasEveryKind).logs;
    for (const update of log) {
      const hidden = replay.apply(rowOf(update));
      const passes = outline.admits(update);
      expect(passes ? hidden : []).toEqual([]);
      if (passes) admitted++;
      else outline = new Outline(outlineOf(replay.doc));
    }
    expect(admitted).toBeGreaterThan(0);
  });
});

describe("typing in a text that another site has removed", () => {
  const base = edited([], (doc) => doc.getMap("data").set("note", new Y.Text("The secret plan.")));
  const removal = edited(base, (doc) => doc.getMap("data").delete("note"));
  const typing = edited(base, (doc) => {
    const note = doc.getMap("data").get("note");
    for (const [at, words] of [
      [16, " It"],
      [19, " leaks"],
      [19, " still"],
    ])
      note.insert(at, words);
  });
  const log = [...base, ...removal, ...typing];

  it("[CNF3] is one conflict with one id, in whichever chunks and order it is found", () => {
    const chunks = typing.map((_, index) => search(log.slice(0, index + 3), index + 2));
    const merged = search([...base, Y.mergeUpdates(typing), ...removal]);
    const lists = [chunks, [merged], [merged, ...chunks.toReversed()]].map((one) => conflictsOf(...one));
    for (const list of lists) expect(shown(list)).toEqual([["orphaned", ["note"], " It still leaks"]]);
    expect(new Set(lists.map(([{ id }]) => id)).size).toBe(1);
  });

  it("[CNF3] reopens a resolved conflict with only the new text", () => {
    const [first] = conflictsOf(search(log.slice(0, 3)));
    const [again] = assemble(search(log).findings, first.ids);
    expect([again.id, textOf(again)]).toEqual([first.id, " still leaks"]);
    expect(assemble(search(log).findings, again.ids)).toEqual([]);
  });

  it("[CNF1] is found without its place if the text was garbage-collected, until another peer adds that", () => {
    const late = search([Y.encodeStateAsUpdate(docOf([...base, ...removal])), ...typing]);
    expect(shown(conflictsOf(late))).toEqual([["orphaned", null, " It still leaks"]]);
    expect(shown(conflictsOf(late, search(log)))).toEqual([["orphaned", ["note"], " It still leaks"]]);
  });

  it("[CNF4] is stored without the words around it", () => {
    expect(Buffer.concat(search(log).findings.map(encodeFinding)).toString("latin1")).not.toMatch(/secret|plan/);
  });

  it("[CNF1] is found although its author lists it as deleted in the same commit", () => {
    const replay = new Replay([...base, ...removal]);
    expect(replay.apply(rowOf(typing[0], Y.encodeStateAsUpdate(docOf(log.slice(0, 3)))))).toHaveLength(1);
  });
});

// Two releases that found different places for one conflict would restore its text twice.
describe("the words by which hidden text finds its place", () => {
  it("[CNT5] have their recorded lengths", () => {
    const clues = cluesFor("a".repeat(200), "b".repeat(200), "");
    expect(clues.flatMap(([before, , after]) => [before, after])).toEqual([64, 64, 20, 20]);
  });

  it("[CNT5] need twelve characters if only one side fits, including the start of the text", () => {
    const fits = (before) => {
      const text = new Y.Doc().getText();
      text.insert(0, `${before} is new`);
      return findPosition(text, cluesFor(before, " was old", "")) !== undefined;
    };
    expect([fits("a".repeat(10)), fits("a".repeat(11))]).toEqual([false, true]);
  });
});

describe("two values for one key", () => {
  const set = (clientID, ...values) =>
    edited([], (doc) => values.forEach((value) => doc.getMap("data").set("key", value)), clientID);

  it("[CNF1] list only the last value of the losing side", () => {
    const log = [...set(2, "won"), ...set(1, "first", "second")];
    expect(shown(conflictsOf(search(log.slice(0, 2)), search(log, 2)))).toEqual([["overwritten", ["key"], "second"]]);
  });

  it.each([
    ["strings", () => "same"],
    ["objects", () => ({ a: [1, 2] })],
    ["shared maps", () => new Y.Map([["title", new Y.Text("Untitled")]])],
  ])("[CNF1] are no conflict if they are equal %s", (_kind, make) => {
    expect(conflictsOf(search([...set(1, make()), ...set(2, make())]))).toEqual([]);
  });

  it("[CNF1] list a losing shared map with the fields that it gets later", () => {
    const loser = set(1, new Y.Map([["a", 1]]));
    const more = edited(loser, (doc) => doc.getMap("data").get("key").set("b", Uint8Array.of(1)), 1);
    const log = [...set(2, new Y.Map()), ...loser, ...more];
    const conflicts = conflictsOf(search(log.slice(0, 2)), search(log, 2));
    expect(shown(conflicts)).toEqual([["overwritten", ["key"], { a: 1, b: "AQ==" }]]);
  });

  it("[CNF1] list a field that lost before its author overwrote the losing shared map around it", () => {
    const setField = (log, clientID, key, value) =>
      edited(log, (doc) => doc.getMap("data").get("key").set(key, value), clientID);
    const map = set(1, new Y.Map([["seen", "removed on purpose"]]));
    const merged = [...map, ...setField(map, 1, "field", "lost"), ...setField(map, 2, "field", "won")];
    const overwrite = edited(merged, (doc) => doc.getMap("data").set("key", "last"), 1);
    // The winner of the outer key has reached only one of two sites.
    const [early, late] = [search([...set(3, "won"), ...merged, ...overwrite]), search([...merged, ...overwrite])];
    const field = ["overwritten", ["key", "field"], "lost"];
    expect(shown(conflictsOf(early))).toContainEqual(field);
    expect(shown(conflictsOf(early, late))).toContainEqual(field);
    expect(JSON.stringify(shown(conflictsOf(early, late)))).not.toContain("on purpose");
  });
});
