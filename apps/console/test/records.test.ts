import { expect, test } from "vitest";
import { isFilter, parseFilter } from "../src/filter.ts";
import { InputError, parseLike, patchOf } from "../src/values.ts";

test.each([
  ["receipt=1042", { receipt: { $in: [1042, "1042"] } }],
  ['code == "007" && paid != true', { code: { $in: ["007"] }, paid: { $ne: true } }],
  ["unit price >= -1.5 AND unit price < 2", { "unit price": { $gte: -1.5, $lt: 2 } }],
  ['a.b = Flat white and c = "x and y > 1"', { "a.b": { $in: ["Flat white"] }, c: { $in: ["x and y > 1"] } }],
  ["at > 2026-01-31", { at: { $gt: "2026-01-31" } }],
])("[CON10] the filter %s becomes a condition", (text, where) => {
  expect([isFilter(text), parseFilter(text)]).toEqual([true, where]);
});

test.each([
  "a =",
  "= 1",
  "a => 1",
  "a ~ b",
  "a = 1 or b = 2",
  "a = 1 or 2",
  "a = 1 and",
  "a = 1 and b",
  "a = 1 and a = 2",
  'a = "b',
  '{"a":1}',
])("[CON10] the filter %s is refused", (text) => {
  expect(isFilter(text)).toBe(true);
  expect(() => parseFilter(text)).toThrow(InputError);
});

test.each([
  [1, " 4.50 ", 4.5],
  ["1", "2", "2"],
  [true, "false", false],
  ["a\r\nb", "a\nc", "a\r\nc"],
  [[], "[1, 1]", [1, 1]],
])("[CON11] in place of %j, %j is read as %j", (old, text, value) => {
  expect(parseLike(old, text, "field")).toEqual(value);
});

test.each([
  [1, ""],
  [1, "1,000"],
  [1, "0x10"],
  [1, "9007199254740993"],
  [{}, '{"a":1e999}'],
  [null, "word"],
])("[CON11] in place of %j, %j is refused", (old, text) =>
  expect(() => parseLike(old, text, "field")).toThrow(InputError),
);

test("[CON11] a patch has only the user's changes, and is refused if it would lose another or store something else", () => {
  const shown = { none: null, constructor: 1, size: { a: 1, b: 1 }, list: [1, 1] };
  const edited = { none: null, size: { a: 2, b: 1 }, list: [1, 2], added: {} };
  const patch = patchOf(shown, edited, { ...shown, size: { a: 1, b: 9 } });
  expect(JSON.stringify(patch)).toBe('{"constructor":null,"size":{"a":2},"list":[1,2],"added":{}}');
  for (const other of [{ list: [1, 1, 1] }, { size: undefined }, { constructor: 2 }, { added: 1 }])
    expect(() => patchOf(shown, edited, { ...shown, ...other })).toThrow("while you were editing");
  expect(() => patchOf({}, { a: { b: null } }, {})).toThrow("a › b cannot be set to null");
});
