/** The reference is generated from declarations. This compares it with what a program finds at run time. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import * as core from "../src/index.ts";
import { startPeer } from "./peers.ts";

/** See `api/internal.ts`. */
const INTERNAL_METHOD = "counters";

test("the API reference lists every export of core and every method of a peer", async () => {
  const index = readFileSync(new URL("../../../docs/reference/api.md", import.meta.url), "utf8");
  const listed = index.match(/(?<=^(?:- )?\[)[\w.]+/gm);
  const methods = Object.entries(await startPeer())
    .filter(([name, member]) => typeof member === "function" && name !== INTERNAL_METHOD)
    .map(([name]) => `peer.${name}`);
  expect(listed.filter((name) => name.startsWith("peer.")).toSorted()).toEqual(methods.toSorted());
  expect(Object.keys(core).filter((name) => !listed.includes(name))).toEqual([]);
});
