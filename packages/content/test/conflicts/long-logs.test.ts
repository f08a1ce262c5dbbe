/** The shortcuts of a replay must not change what it finds. */
import { lehmer } from "@yarrow/testing/random";
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { Replay, describeHidden, describeRivals, idSetOf, rangesOf } from "../../src/conflicts.ts";
import { LazyValues } from "../../src/conflicts/find/lazy-values.ts";
import { edited, rowOf } from "./sites.ts";

/** Three users edit a board in the layouts of React Flow, y-excalidraw and YKeyValue, and seldom catch up. */
function randomLog(seed, moreEdits = () => []) {
  const { below } = lehmer(seed + 1);
  const valueOf = () =>
    [below(2), [below(2)], null, { id: `s${below(3)}`, x: below(3), label: "é".repeat(30) }][below(4)];
  const edits = [
    (doc) => doc.getMap("nodes").set(`n${below(3)}`, valueOf()),
    (doc) => doc.getMap("nodes").delete(`n${below(9)}`),
    (doc) => doc.getArray("shapes").get(below(2))?.set("el", valueOf()),
    (doc, shapes = doc.getArray("shapes")) =>
      shapes.length > 2 ? shapes.delete(below(3)) : shapes.push([new Y.Map([["el", 0]])]),
    (doc, list = doc.getArray("list")) => {
      if (list.length > 2) list.delete(below(list.length - 1), 1 + below(2));
      list.push([valueOf(), valueOf()].slice(below(2)));
    },
    (doc, entries = doc.getArray("entries"), key = `k${below(3)}`) => {
      const at = entries.toArray().findIndex((entry) => entry.key === key);
      if (at >= 0) entries.delete(at);
      if (below(4) > 0) entries.push([below(4) > 0 ? { key, val: valueOf() } : { val: valueOf(), key }]);
    },
    ...moreEdits(below),
  ];
  const log = [];
  const users = [1, 2, 3].map((clientID) => Object.assign(new Y.Doc(), { clientID, seen: 0 }));
  for (const doc of users) doc.on("update", (update, origin) => origin === "own" && log.push(update));
  for (let turn = 0; turn < 40; turn++) {
    const [doc, edit] = [users[below(3)], edits[below(edits.length)]];
    if (below(2) > 0) while (doc.seen < log.length) Y.applyUpdate(doc, log[doc.seen++]);
    for (let frames = 1 + below(6); frames > 0; frames--)
      doc.transact(() => [edit(doc), below(4) === 0 && edits[below(edits.length)](doc)], "own");
  }
  return log;
}

/** Typing, corrections, marks and paragraphs, in a plain and a rich text. */
function typingEdits(below) {
  const type = (text) => {
    const at = below(3) > 0 ? text.length : below(text.length + 1);
    const removed = below(3) === 0 ? Math.min(at, 1 + below(3)) : 0;
    text.delete(at - removed, removed);
    if (removed === 0 || below(2) === 0) text.insert(at - removed, "abc "[below(4)]);
  };
  const plain = (doc) => type(doc.getText("title"));
  const rich = (doc, body = doc.getXmlFragment("default")) => {
    const choice = below(12);
    if (body.length === 0 || choice === 0) {
      body.push([new Y.XmlElement("paragraph")]);
      body.get(body.length - 1).push([new Y.XmlText("new")]);
    } else if (choice === 1) body.delete(0);
    else if (choice === 2) body.get(0).get(0).format(0, 1, { bold: {} });
    else type(body.get(0).get(0));
  };
  return Array.from({ length: 8 }, () => [plain, rich]).flat();
}

function resultOf(replay, found) {
  const [{ doc, removed, named, arrivals }, hidden] = [replay, idSetOf(found)];
  const { findings, replaced } = describeHidden({ doc, wanted: hidden, hidden, removed, named, replay, atMs: 0 });
  const rivals = describeRivals(
    replay.rivals.find(() => true),
    arrivals,
    0,
  );
  return { found, findings, replaced: rangesOf(replaced), rivals, state: Y.encodeStateAsUpdate(doc) };
}

/** Returns what both replays have found. */
function compareReplays(seed) {
  const log = randomLog(seed);
  const earlier = log.splice(0, (seed % 2) * 40);
  const rows = log.map((update) => rowOf(update));
  const fast = new Replay(earlier);
  const result = resultOf(fast, fast.applyAll(rows));
  using _extract = vi.spyOn(LazyValues.prototype, "extract").mockImplementation((update) => update);
  using _resolve = vi.spyOn(LazyValues.prototype, "resolve").mockReturnValue();
  const plain = new Replay([]);
  for (const update of earlier) Y.applyUpdate(plain.doc, update);
  const found = rows.flatMap((row) => plain.apply(row));
  expect(result, `TEST_SEEDS=${seed}`).toEqual(resultOf(plain, found));
  return result.findings;
}

it("[CNF30] a replay finds the same as if Yjs had decoded and applied each update", () => {
  const findings = seeds(60).map(compareReplays);
  // A random log can lack conflicts, but the comparison proves little unless most have some.
  expect(findings.filter(({ length }) => length > 0).length).toBeGreaterThan(findings.length / 2);
});

it("[CNF30] the frames of a drag share transactions, and only those that a conflict needs are decoded", () => {
  const frame = (x, y = 0) => ({ x, y, label: "the label of a shape, which every frame repeats" });
  const log = edited([], (doc) => Array.from({ length: 600 }, (_, x) => doc.getMap("nodes").set("a", frame(x))), 2);
  log.push(...edited(log.slice(0, 300), (doc) => doc.getMap("nodes").set("a", frame(299, 7)), 1));
  using decode = vi.spyOn(TextDecoder.prototype, "decode");
  const [replay, transactions] = [new Replay([]), vi.fn<() => void>()];
  replay.doc.on("afterTransaction", transactions);
  const hidden = idSetOf(replay.applyAll([rowOf(...log.slice(0, -1)), rowOf(log.at(-1))]));
  const { doc, removed, named } = replay;
  const { findings } = describeHidden({ doc, wanted: hidden, hidden, removed, named, replay, atMs: 0 });
  expect(findings.map(({ place }) => place.changes.map(([path]) => path))).toEqual([[["y"]]]);
  expect(decode.mock.results.filter(({ value }) => value === "label")).toHaveLength(3);
  expect(transactions.mock.calls.length).toBeLessThan(12);
});

it("[CNF30] an update that waits for an earlier one keeps its values", () => {
  const log = edited([], (doc) => [[0], [1], [2]].map((value) => doc.getArray("list").push([value])));
  const replay = new Replay([log[0], log[2]]);
  replay.applyAll([rowOf(log[0], log[1])]);
  expect(replay.doc.getArray("list").toJSON()).toEqual([[0], [1], [2]]);
});

it.each(seeds(60))("[CNF30] typing in shared transactions gives the same findings (seed %i)", (seed) => {
  const rows = randomLog(seed, typingEdits).map((update, at) => ({
    ...rowOf(update),
    arrivedMs: 300 * at,
    isLive: true,
  }));
  const [fast, plain] = [new Replay([]), new Replay([])];
  expect(resultOf(fast, fast.applyAll(rows))).toEqual(
    resultOf(
      plain,
      rows.flatMap((row) => plain.apply(row)),
    ),
  );
});

it("[CNF30] keystrokes and backspaces share transactions, each of which takes time for every client", () => {
  const log = edited([], (doc, text = doc.getText("text")) => {
    for (let key = 1; key <= 500; key++) {
      if (key % 7 === 0) text.delete(text.length - 1, 1);
      else text.insert(text.length, "k");
    }
  });
  const [replay, transactions] = [new Replay([]), vi.fn<() => void>()];
  replay.doc.on("afterTransactionCleanup", transactions);
  expect(replay.applyAll(log.map((update) => rowOf(update)))).toEqual([]);
  expect(transactions).toHaveBeenCalledTimes(3);
});
