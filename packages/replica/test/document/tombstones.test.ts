import * as encoding from "lib0/encoding";
import { expect, test } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { contentDigest } from "../../src/document/values/content-digest.ts";
import { Layout } from "../../src/document/structs/layout.ts";
import { loadDoc } from "../../src/document/values/load-doc.ts";
import { decodeDeletes, mergeUpdates } from "../../src/document/updates/merge.ts";
import { Outline } from "../../src/document/updates/outline.ts";
import { readRoots } from "../../src/document/values/read-roots.ts";
import { countObjects } from "../../src/document/encoding/count-objects.ts";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";
import { prepareSeed } from "../../src/document/edits/seed.ts";
import { encodeVisible, skipTombstones } from "../../src/document/updates/skip-tombstones.ts";
import { indexSpans } from "../../src/document/structs/stored-structs.ts";
import { encodeCopy } from "../../src/document/updates/strip-deleted.ts";
import { createRandom, randomSession } from "./random-edits.ts";

const NONE = Uint8Array.of(0);
const deleteSetOf = (update) => update.subarray(scanUpdate(update).deleteSetOffset);
const layoutOf = (update) => Layout.of(indexSpans([update]), decodeDeletes(deleteSetOf(update)));
const load = (...parts) => loadDoc(parts, NONE, { gc: true });

/** The updates of a client that edits these parts. */
function edits(client, parts, edit) {
  const [doc, updates] = [load(...parts), []];
  doc.clientID = client;
  doc.on("update", (update) => updates.push(update));
  edit(doc.getMap("data"), doc);
  return updates;
}

test.each(seeds(100))(
  "[DOC92] without its tombstones, random document %i has the same content, digest and copy",
  (seed) => {
    const { updates } = randomSession(createRandom(seed), 2 + (seed % 4), 80);
    // A Y.Doc joins items and collects garbage.
    const whole = seed % 2 ? mergeUpdates(updates) : Y.encodeStateAsUpdate(load(...updates));
    const visible = encodeVisible(indexSpans([whole]), layoutOf(whole));
    expect(readRoots([visible], NONE)).toEqual(readRoots([whole], NONE));
    expect(contentDigest([visible], NONE)).toBe(contentDigest([whole], NONE));
    expect(prepareSeed(visible)).toEqual(prepareSeed(whole));
  },
);

test("[DOC92] a read skips many tombstones, and a served state keeps them for an offline edit", () => {
  const FRAMES = 60_000;
  const start = edits(5, [], (data) => ["y", "x"].forEach((key) => data.set(key, "first")));
  const drag = encoding.encode((encoder) => {
    const write = (...numbers) => numbers.forEach((number) => encoding.writeVarUint(encoder, number));
    write(1, FRAMES, 5, 2);
    for (let frame = 0; frame < FRAMES; frame++) {
      encoding.writeUint8(encoder, 0xa8);
      write(5, frame, 1);
      encoding.writeAny(encoder, frame);
    }
    write(1, 5, 1, 0, FRAMES);
  });
  const parts = [...start, drag, ...edits(1, start, (data) => data.set("x", "loser"))];
  for (const stored of [parts, [...parts, start[0]], [start[0], mergeUpdates(parts)]]) {
    const [visible, ...others] = skipTombstones(stored);
    expect([countObjects([visible]).structs, others]).toEqual([6, []]);
    expect(JSON.stringify(readRoots([visible], NONE).data.value)).toBe('{"y":59998,"x":59999}');
  }
  const served = encodeCopy(parts, deleteSetOf(drag), false);
  expect(Buffer.from(served).toString()).not.toMatch(/loser|first/);
  const [offline] = edits(9, [], (data) => data.set("z", 0));
  const late = Uint8Array.of(1, 1, 8, 0, 0xa8, 5, 100, 1, 125, 7, 0);
  expect(load(served, offline, late).getMap("data").toJSON()).toEqual({ x: 59_999, y: 7, z: 0 });
});

test.each([
  ["an unknown origin", [1, 1, 1, 0, 0x81, 2, 0, 1, 0]],
  ["an unknown parent", [1, 1, 1, 0, 1, 0, 2, 0, 1, 0]],
  ["a missing start", [1, 1, 1, 3, 0, 1, 0]],
  ["a gap", [1, 3, 1, 0, 0, 1, 10, 1, 0, 1, 0]],
  ["a cycle", [2, 1, 2, 0, 0x81, 1, 0, 1, 1, 1, 0, 0x81, 2, 0, 1, 0]],
  ["a million clocks in four bytes", [1, 1, 1, 0, 0, 0x80, 0x80, 0x40, 0]],
])("an update with %s is left to Yjs", (_, bytes) => {
  expect(layoutOf(Uint8Array.from(bytes))).toBeUndefined();
});

test("[DOC93] the earlier values of a field are served as one item, into which an offline edit still fits", () => {
  const updates = edits(5, [], (data) => {
    for (let count = 0; count < 2_000; count++) data.set("count", count % 2);
  });
  const served = encodeCopy(updates, deleteSetOf(mergeUpdates(updates)), false);
  expect(served).toEqual(Y.encodeStateAsUpdate(load(...updates)));
  const offline = edits(9, updates.slice(0, 50), (data) => data.set("count", "offline"));
  expect(
    load(served, ...offline)
      .getMap("data")
      .get("count"),
  ).toBe("offline");
});

test.each(seeds(20))("an outline that is extended by the updates of session %i matches their merge", (seed) => {
  const { updates } = randomSession(createRandom(seed), 3, 30);
  let state = updates[0];
  for (const update of updates.slice(1)) {
    const before = Outline.of(state);
    state = before.join([update, state, update]);
    const [derived, scanned] = [Outline.of(state), Outline.of(state.slice())];
    expect(derived.after(before.clocks)).toEqual(scanned.after(before.clocks));
    expect([derived.includes(before), derived.includes(scanned), scanned.includes(derived)]).toEqual([
      true,
      true,
      true,
    ]);
  }
  expect(state).toEqual(mergeUpdates(updates));
});
