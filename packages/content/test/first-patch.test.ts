/** The direct encoder of a new record, compared with the edit of a Y.Doc. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { editRoot, recordEdit, recordFirstPatch } from "../src/algorithms.ts";
import { CONTAINERS_PER_WRITE_MAX, JSON_DEPTH_MAX } from "../src/limits.ts";

const NO_PARTS = [];
const NEW = {
  name: "pumps/1",
  incarnation: 1,
  fence: new Set(),
  current: NO_PARTS,
  base: NO_PARTS,
  shared: true,
  mark: "import",
};
const patchOf = (source) => ({ format: "merge-patch", root: "data", source, check: true });
const direct = (source, target = NEW) => recordFirstPatch(target, patchOf(source));
const withDoc = (source, target = NEW) => recordEdit(target, (doc, draft) => editRoot(doc, patchOf(source), draft));
const containers = (count) =>
  JSON.stringify({ ...Object.fromEntries(Array.from({ length: count }, (_, index) => [index, {}])), z: 1 });

const ODD = [
  "",
  " ",
  "0",
  "10",
  "9",
  "-1",
  "a.b",
  "id",
  "data",
  "toString",
  "yarrow:empty",
  "\0",
  "\uFEFF",
  "\uE000",
  "😀",
];
const NUMBERS = ["-0", "0.5", "0.1", "1e21", "1e-7", "2147483647", "2147483648", "-2147483648", "9007199254740991"];
/** Long texts have a longer length prefix, and outgrow the encoder's buffer. */
const LONG_TEXTS = ["é".repeat(64), "x".repeat(5_000), "€".repeat(11_000)];
const text = fc.oneof(
  { arbitrary: fc.constantFrom(...ODD), weight: 30 },
  { arbitrary: fc.string({ unit: "binary" }), weight: 30 },
  { arbitrary: fc.constantFrom(...LONG_TEXTS), weight: 1 },
);
const key = text.filter((one) => one !== "__proto__" && one !== "constructor").map((one) => JSON.stringify(one));
const objectOf = (value) =>
  fc.array(fc.tuple(key, value), { maxLength: 5 }).map((entries) => entries.map((entry) => entry.join(":")));
/** JSON as text, which can have -0 and a key twice. */
const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 4, depthSize: "large" },
    fc.oneof(
      fc.constantFrom("null", "true", "false", ...NUMBERS),
      fc.integer().map(String),
      fc.double({ min: -1e9, max: 1e9, noNaN: true }).map((number) => number.toExponential(10)),
      text.map((one) => JSON.stringify(one)),
    ),
    fc.array(tie("json"), { maxLength: 5 }).map((elements) => `[${elements.join(",")}]`),
    objectOf(tie("json")).map((entries) => `{${entries.join(",")}}`),
  ),
}));

describe("the first patch of a record", () => {
  it("has the same bytes with and without a Y.Doc", async () => {
    const equal = fc.property(text, objectOf(json), (name, entries) => {
      const [source, target] = [`{${[...entries, '"serial":7'].join(",")}}`, { ...NEW, name }];
      const [found, wanted] = [direct(source, target), withDoc(source, target)];
      expect(Buffer.from(found.update).toString("hex")).toBe(Buffer.from(wanted.update).toString("hex"));
      expect({ ...found, update: undefined }).toEqual({ ...wanted, update: undefined });
    });
    await fc.assert(equal, { numRuns: 300 });
  });

  it("has the same bytes at the limits", () => {
    const deep = `{"a":${"[".repeat(JSON_DEPTH_MAX - 1)}1${"]".repeat(JSON_DEPTH_MAX - 1)}}`;
    for (const source of [containers(CONTAINERS_PER_WRITE_MAX), deep]) expect(direct(source)).toEqual(withDoc(source));
  });

  it.each([
    ["has no value", '{"a":{},"b":null}', {}],
    ["is no object", "[1]", {}],
    ["has too many containers", containers(CONTAINERS_PER_WRITE_MAX + 1), {}],
    ["follows a deletion", '{"a":1}', { incarnation: 3, fence: new Set([1]) }],
    ["is not shared", '{"a":1}', { shared: false }],
  ])("needs a Y.Doc if it %s", (_, source, target) => {
    expect(direct(source, { ...NEW, ...target })).toBeUndefined();
  });

  it.each(["{", '{"a":"\\ud800"}', '{"a":{"constructor":1}}', '{"a":1e999}', '{"a":12345678901234567890}'])(
    "is refused with the same error if it is %s",
    (source) => {
      const errorOf = (record) => {
        try {
          return record(source);
        } catch ({ code, message }) {
          return { code, message };
        }
      };
      expect(errorOf(direct)).toEqual({ ...errorOf(withDoc), code: "YARROW_CONTENT_INVALID" });
    },
  );
});
