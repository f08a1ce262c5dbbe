/** An operation writes several documents, and a peer may have any part of them; see README.md. */
import { expect, it } from "vitest";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { deliverInOrders } from "./orders.ts";
import { Random } from "./random.ts";

const SEED = Number(process.env["TEST_SEED"] ?? 1);
/** A rename writes two documents and three records. */
const ORDERS_OF_A_RENAME = 120;
const SAMPLE = Number(process.env["TEST_ORDERS"] ?? 3);

const SHARED = ["A: create a", "A: open a"];
const SAVED = ["A: create a", "A: save a version a"];
const CHAIN = ["A: rename a b", "A: type b", "A: open b", "A: rename b c", "A: type c"];
const BACK = ["A: rename a b", "A: rename b a", "A: type a"];
const REMOVALS = ["B: remove a version a", "B: remove a version b", "C: remove a version a"];

/** The steps before, the operation, and the steps in between. */
const SCENES = {
  "two renames, and an erasure": [SHARED, CHAIN, ["B: erase a"]],
  "a rename to a deleted name, and an erasure": [
    ["A: create b", "A: erase b", ...SHARED],
    ["A: rename a b"],
    ["B: erase a"],
  ],
  "an erasure, and renames": [SAVED, ["C: rename a c", "A: erase a"], ["B: rename a b", "B: rename b d"]],
  "two renames, and tabs that fail over": [
    SHARED,
    CHAIN,
    ["B: type a", "B: bring the tab of a", "B: bring the tab of b"],
  ],
  "a new document, its rename, and a tab": [[], [...SHARED, "A: rename a b"], ["B: bring the tab of a"]],
  "a new document, its erasure, and a tab": [[], [...SHARED, "A: erase a"], ["B: bring the tab of a", "B: rename a b"]],
  "a rename, and a further one": [SHARED, ["C: type a", "A: rename a b", "A: type b"], ["B: type a", "B: rename b c"]],
  "a rename, and a new use of the name": [
    SHARED,
    ["A: rename a b", "A: create a", "A: type a"],
    ["B: bring the tab of a"],
  ],
  "a rename and back, and a tab": [SHARED, BACK, ["B: type a", "B: bring the tab of a"]],
  "two renames, and removals of a version": [SAVED, CHAIN, REMOVALS],
  "a rename and back, and removals of a version": [SAVED, BACK, REMOVALS],
  "renames around a deletion, and removals of a version": [
    SAVED,
    ["A: rename a b", "A: delete b", "A: create b", "A: rename b c"],
    REMOVALS,
  ],
  "the removal of a version, and renames": [
    SAVED,
    ["C: remove a version a", "A: remove a version a"],
    ["B: rename a b", "B: rename b c"],
  ],
  "two renames, and an erasure in the middle": [SAVED, CHAIN, ["B: erase b"]],
  "a rename, an erasure of the new name, and a tab": [
    SAVED,
    ["A: rename a b", "A: open b", "A: erase b"],
    ["B: bring the tab of b", "B: rename b c"],
  ],
  "a new document, and its rename where a tab brought it": [
    [],
    [...SHARED, "A: type a", "A: save a version a"],
    ["B: bring the tab of a", "B: rename a b"],
  ],
  "a seed, two renames, and a tab": [[], ["A: seed a", "A: open a", ...CHAIN], ["B: bring the tab of a"]],
  "a seed, and its renames where a tab brought it": [
    [],
    ["A: seed a", "A: open a", "A: type a"],
    ["B: bring the tab of a", "B: rename a b", "B: rename b c"],
  ],
  "the same rename at two sites": [
    [...SAVED, "A: open a"],
    CHAIN,
    ["B: type a", "B: rename a b", "C: remove a version a"],
  ],
};

it("[LIN12] an erasure among the documents of a rename leaves no text that it does not report", async () => {
  const scene = { before: SHARED, operation: ["B: type a", "A: rename a b"], between: ["B: erase a"] };
  // A step of 49 visits every order, and spreads the first tenth among them.
  const scenes = seeds(ORDERS_OF_A_RENAME).map((number) => ({ ...scene, order: (number * 49) % ORDERS_OF_A_RENAME }));
  expect(await deliverInOrders(scenes, SEED)).toEqual([]);
});

it("[LIN12] renames, erasures and removals of versions are right in any order of arrival", LONG, async () => {
  const random = new Random(SEED);
  const scenes = Object.values(SCENES).flatMap(([before, operation, between]) =>
    Array.from({ length: SAMPLE }, () => ({ before, operation, between, order: Math.floor(random.next() * 2 ** 32) })),
  );
  expect(await deliverInOrders(scenes, SEED)).toEqual([]);
});

it("[LIN14] an erasure follows or reports the rename of a copy that a stock provider has brought", LONG, async () => {
  const random = new Random(SEED);
  const bring = "B: bring the stock tab of a";
  const typedSeed = ["A: seed a", "A: open a", "A: bring the stock tab of a"];
  const scenes = [SHARED, typedSeed]
    .flatMap((creation) => [
      { operation: [...creation, bring, "A: rename a b"], between: ["B: erase a"] },
      { operation: [...creation, bring, "B: rename a b", "A: erase a"], between: [] },
      { operation: [...creation, bring, "B: rename a b", "A: delete a", "A: erase a"], between: [] },
    ])
    .flatMap((scene) =>
      Array.from({ length: SAMPLE }, () => ({ ...scene, before: [], order: Math.floor(random.next() * 2 ** 32) })),
    );
  expect(await deliverInOrders(scenes, SEED)).toEqual([]);
});
