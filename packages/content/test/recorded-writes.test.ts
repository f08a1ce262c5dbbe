/**
 * The bytes of an edit are a format. For each write, `recorded-writes.json` has what release 0.6.0 made of it: a hash of
 * the edit, and a hash of its merge with concurrent edits or "refused". Never change those.
 *
 * To correct a wrong result, keep the earlier edit behind `writesAs`, and run this file with TEST_ALL=1 and
 * YARROW_RECORD=1, which lists the new outcomes under "corrected".
 */
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { CONTAINERS_MAX, CONTAINERS_PER_WRITE_MAX } from "../src/limits.ts";
import * as thresholds from "../src/thresholds.ts";
import { copyOf } from "./editor.ts";
import { BOUNDARIES, LARGE_BOUNDARIES, hashOf, revision, setUp } from "./recorded-writes.ts";

const FILE = new URL("recorded-writes.json", import.meta.url);
const RECORD = JSON.parse(readFileSync(FILE, "utf8"));

function check(key, request) {
  const { base, send, merge } = setUp(request);
  const [released, [earlier, present]] = [RECORD["0.6.0"][key], [send(base, 6).update, send(base).update]];
  expect(hashOf(earlier), `${key}, beside a peer of 0.6.0`).toBe(released.split(" ")[0]);
  const outcome = `${hashOf(present)} ${merge()}`;
  if (process.env.YARROW_RECORD === "1") {
    RECORD.corrected[key] = outcome === released ? undefined : outcome;
    writeFileSync(FILE, `${JSON.stringify(RECORD, undefined, 2)}\n`);
  }
  expect(outcome, key).toBe(RECORD.corrected[key] ?? released);
  if (hashOf(earlier) === hashOf(present)) return;
  for (const [applied, release] of [[earlier], [present, 6]]) {
    const doc = copyOf(base);
    Y.applyUpdate(doc, applied);
    expect(send(doc, release).changed, `${key}, repeated in the other form`).toBe(false);
  }
}

function checkBoundary(name, [low, high, make]) {
  for (const size of [low, high]) check(`${name} ${size}`, make(size));
}

describe("the edits and refusals of release 0.6.0", () => {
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
