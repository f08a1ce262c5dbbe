/** The `spaces` setting in the configuration file, as a flag and as a variable. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadConfig } from "../../src/config/load-config.ts";

const folder = mkdtempSync(join(tmpdir(), "yarrow-spaces-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function fromFile(yaml) {
  const file = join(folder, "yarrow.yaml");
  writeFileSync(file, yaml);
  return loadConfig({ flags: new Map(), environment: {}, file }).config.spaces;
}

const fromFlag = (text) => loadConfig({ flags: new Map([["spaces", text]]), environment: {} }).config.spaces;
const fromVariable = (text) => loadConfig({ flags: new Map(), environment: { YARROW_SPACES: text } }).config.spaces;

test("the file lists hosted spaces with their settings, and spaces that are away", () => {
  const yaml = `spaces:
  shop-7: { peer: ws://shop-7.peers.example:4321 }
  catalogue: { peer: ws://catalogue.peers.example:4321, role: follower }
  shop-8: away
  shop-9:
  007: &closed
    Peer: [ws://a:1, ws://b:1]
    closed: yes
  null: *closed
  alone: { peer: [] }
`;
  const closed = { peer: ["ws://a:1", "ws://b:1"], closed: true };
  expect(fromFile(yaml)).toEqual({
    "shop-7": { peer: ["ws://shop-7.peers.example:4321"] },
    catalogue: { peer: ["ws://catalogue.peers.example:4321"], role: "follower" },
    "shop-8": "away",
    "shop-9": {},
    "007": closed,
    null: closed,
    alone: { peer: [] },
  });
});

test.each([
  ["a,b", { a: {}, b: {} }],
  ["[a, b]", { a: {}, b: {} }],
  ["{}", {}],
  ["a: away", { a: "away" }],
  ["{ a: { peer: ws://hq:4321 }, b: away, c }", { a: { peer: ["ws://hq:4321"] }, b: "away", c: {} }],
  ['{"a":{"closed":true},"b":null}', { a: { closed: true }, b: {} }],
])("%s means the same as a flag, as a variable and in the file", (text, spaces) => {
  const inFile = fromFile(`spaces:\n  ${text}`);
  expect([fromFlag(text), fromVariable(text), inFile]).toEqual([spaces, spaces, spaces]);
});

test("a YAML list of spaces is accepted", () => {
  expect(fromFile("spaces:\n  - a\n  - b: away")).toEqual({ a: {}, b: "away" });
});

const many = (count) => Array.from({ length: count }, (_, index) => `s${index}`).join(",");

test.each([
  ["spaces: { Shop_7: {} }", ':1: spaces: "Shop_7" is not a valid space name; use 1 to 63 lowercase'],
  ["spaces: { ../x: {} }", '"../x" is not a valid space name'],
  ["spaces: { __proto__: {} }", '"__proto__" is not a valid space name'],
  ["spaces: [documents]", "/documents is a path of the HTTP API"],
  [`spaces: ${many(257)}`, "lists 257 spaces to host, but the limit is 256"],
  ["spaces:\n  a: away\n  a: {}", ":3: Map keys must be unique, but a appears twice"],
  ["spaces: [a, a]", "a is listed twice"],
  ["spaces: { a: { peer: ws://a:1, Peer: ws://b:1 } }", "a: peer is set twice"],
  ["spaces: { a: { close: true } }", 'a: unknown key "close"; did you mean "closed"?'],
  ["spaces: { a: { archive: x } }", "a space can have peer, role, closed, join, trust"],
  ["spaces: { a: { role: boss } }", "a: role: must be one of writer, follower"],
  ["spaces: { a: { trust: } }", "a: trust has no value"],
  ["spaces: { a: ws://hq:4321 }", "a: write { peer: ws://hq:4321 }"],
  ["spaces: { a: elsewhere }", "a: must be `away` or a map"],
  ["spaces:\n  # a: {}", "spaces: has no value"],
  ["spaces: &self { a: *self }", 'a: unknown key "a"'],
  ["space: a", 'did you mean "spaces"?'],
])("an invalid list is refused with the reason: %#", (yaml, message) => {
  expect(() => fromFile(yaml)).toThrow(message);
});

test("256 hosted spaces are accepted besides those that are away, and all errors of a list are reported together", () => {
  expect(Object.keys(fromFlag(`{ ${many(256)}, other: away }`))).toHaveLength(257);
  expect(() => fromFlag("{ A: {}, b: { closed: maybe } }")).toThrow(/2 problems[^]*"A"[^]*--spaces: b: closed/);
  expect(() => fromVariable("{ a: {")).toThrow(/^YARROW_SPACES: .* must be a list of names or a map/);
});
