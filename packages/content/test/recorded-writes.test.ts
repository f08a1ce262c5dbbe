/**
 * The bytes of an edit are a format. For each write, `recorded-writes.json` has a hash of the edit, and a hash of its
 * merge with concurrent edits, or "refused", or "disputed" for a refusal that lists words. Peers that differ in an edit
 * would apply a repeated request twice.
 *
 * To record writes that have no entry yet, run this file with TEST_ALL=1 and YARROW_RECORD=1.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { CONTAINERS_MAX, CONTAINERS_PER_WRITE_MAX } from "../src/limits.ts";
import * as thresholds from "../src/thresholds.ts";
import { BOUNDARIES, LARGE_BOUNDARIES, hashOf, revision, setUp } from "./recorded-writes.ts";

const FILE = new URL("recorded-writes.json", import.meta.url);
const RECORD = JSON.parse(readFileSync(FILE, "utf8"));

function check(key, request) {
  const { base, send, merge } = setUp(request);
  const outcome = `${hashOf(send(base).update)} ${merge()}`;
  if (process.env.YARROW_RECORD === "1") {
    RECORD.writes[key] ??= outcome;
    writeFileSync(FILE, `${JSON.stringify(RECORD, undefined, 2)}\n`);
  }
  expect(outcome, key).toBe(RECORD.writes[key]);
}

function checkBoundary(name, [low, high, make]) {
  for (const size of [low, high]) check(`${name} ${size}`, make(size));
}

describe("the recorded edits and refusals", () => {
  it("[CNT5] are kept for revisions of notes", () => {
    for (const seed of seeds(200)) check(`revision ${seed}`, revision(seed));
  });

  it.each(Object.keys(BOUNDARIES))("[CNT5] are kept on both sides of %s", (name) =>
    checkBoundary(name, BOUNDARIES[name]),
  );

  it.each(Object.keys(LARGE_BOUNDARIES))("[CNT5] are kept for large writes on both sides of %s", LONG, (name) =>
    checkBoundary(name, LARGE_BOUNDARIES[name]),
  );

  // The writes above notice a halved or doubled weight, but not every small step.
  it("[CNT5] come from the same thresholds", () => expect({ ...thresholds }).toEqual(RECORD.thresholds));

  it("[CNT5] come from the same limits on containers, beyond which a shared write uses other ids", () => {
    expect([CONTAINERS_MAX, CONTAINERS_PER_WRITE_MAX]).toEqual([2_000, 250]);
  });
});
