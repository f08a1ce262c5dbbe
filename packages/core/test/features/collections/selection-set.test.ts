import { encodeNameFilter, probesOf } from "@yarrow/client/wire";
import { matcherOf, parseWhere } from "@yarrow/content/where";
import { congruential } from "@yarrow/testing/random";
import { seeds } from "@yarrow/testing/rounds";
import { expect, it } from "vitest";
import { SelectionSet } from "../../../src/features/collections/pull/selection-set.ts";
import { Selection } from "../../../src/features/collections/pull/selection.ts";

function selectionOf(where, names = [], hearsEnds = false) {
  const conditions = parseWhere(where, (message) => new Error(message));
  return new Selection({ prefix: "", after: 0 }, { conditions, held: encodeNameFilter(names), hearsEnds });
}

const stateOf = (name, value, more = {}) => ({ asOf: 1, probes: probesOf(name), incarnation: 1, value, ...more });

it.each(seeds(20))("[DEV4] a change finds each selection that it concerns, and none that has left: seed %i", (seed) => {
  const { below } = congruential(seed);
  const oneOf = (list) => list[below(list.length)];
  const scalar = () => oneOf([0, 1, 2, "1", "x", true, null]);
  const anyName = () => `a/${below(200)}`;
  const set = new SelectionSet();
  const members = [];
  for (let step = 0; step < 600; step++) {
    // The set grows, and then shrinks.
    if (members.length > 0 && below(600) < step) {
      set.delete(members.splice(below(members.length), 1)[0]);
    } else {
      const pair = [scalar(), scalar()];
      const condition = oneOf([scalar(), { $eq: scalar() }, { $in: pair }, { $all: pair }, { $gt: 0 }]);
      const held = Array.from({ length: below(4) }, anyName);
      members.push(selectionOf({ [oneOf(["n", "deep.n"])]: condition }, held, below(5) === 0));
      set.add(members.at(-1));
    }
    const name = anyName();
    const field = oneOf([scalar(), [scalar(), scalar(), scalar()]]);
    const value = oneOf([{ n: field }, { deep: { n: field } }, { "deep.n": field }, undefined]);
    const incarnation = value === undefined ? 2 : 1;
    const found = set.candidatesFor(name, stateOf(name, value, { incarnation }));
    const concerned = members.filter(
      ({ conditions, filter, hearsEnds }) =>
        matcherOf(conditions)(value) || filter.has(name) || (hearsEnds && incarnation > 1),
    );
    expect(concerned.filter((one) => !found.has(one))).toEqual([]);
    expect([...found].filter((one) => !members.includes(one))).toEqual([]);
  }
});

it.each([1, { $eq: 1 }, { $in: [1, 2] }, { $all: [1, 2] }])("[DEV3] another value does not find %j", (n) => {
  const set = new SelectionSet();
  set.add(selectionOf({ n }, ["a/held"]));
  expect(set.candidatesFor("a/other", stateOf("a/other", { n: 3 })).size).toBe(0);
});

it("[DEV3] a condition that all selections share does not make them all candidates", () => {
  const set = new SelectionSet();
  for (let crew = 0; crew < 1_000; crew++) set.add(selectionOf({ active: true, crew, status: "open" }));
  const found = set.candidatesFor("a/job", stateOf("a/job", { active: true, crew: 500, status: "open" }));
  expect([...found].map(({ conditions }) => conditions[1].operand)).toContain(500);
  expect(found.size).toBeLessThanOrEqual(3);
});

it("[DEV4] a state that was read slowly does not replace a later one", () => {
  const selection = selectionOf({ n: 1 }, ["a/job"]);
  selection.examine("a/job", stateOf("a/job", { n: 1 }, { asOf: 8 }));
  selection.examine("a/job", stateOf("a/job", { n: 0 }, { asOf: 7 }));
  expect([...selection.matching]).toEqual(["a/job"]);
  expect([...selection.outside]).toEqual([]);
});
