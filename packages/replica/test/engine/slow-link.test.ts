/** Live edits on a slow link that also carries large transfers. All times are simulated. */
import { describe, expect, it } from "vitest";
import { LONG, sweep } from "@yarrow/testing/rounds";
import type { Peer } from "./cluster.ts";
import { Cluster, Editor, textOf } from "./cluster.ts";

const KIB = 1024;
const RATE = 128 * KIB;
const NOTES = 8;

/** Two peers with eight notes open on both. `reversed` swaps which of them drives anti-entropy. */
function scene({ link, reversed = false, latencyMs = 20 }) {
  const cluster = new Cluster();
  const first = cluster.add();
  const second = cluster.add({ peers: [first.url] });
  const [a, b] = reversed ? [second, first] : [first, second];
  cluster.latencyMs = latencyMs;
  const open = (peer: Peer) => Array.from({ length: NOTES }, (_, i) => new Editor(cluster, peer, `note/${i}`));
  const [typists, watchers] = [open(a), open(b)];
  for (const typist of typists) typist.type("start");
  cluster.run(8_000);
  if (link === "limited") cluster.step(a, { type: "limit-link", peer: b.replica.peerId, bytesPerSecond: RATE });
  else cluster.bytesPerSecond = RATE;
  const sent = { bytes: 0 };
  cluster.loses = ({ from, bytes }) => {
    if (from === a) sent.bytes += bytes;
    return false;
  };
  let unseen: { note: number; length: number; at: number }[] = [];
  let typed = 0;
  let slowestMs = 0;
  const type = () => {
    const note = typed++ % NOTES;
    unseen.push({ note, length: typists[note].type("k").text.length, at: cluster.now });
  };
  const watch = (ms: number) => {
    cluster.run(ms);
    for (const { at } of unseen) slowestMs = Math.max(slowestMs, cluster.now - at);
    unseen = unseen.filter(({ note, length }) => watchers[note].take().text.length < length);
  };
  return {
    cluster,
    a,
    b,
    sent,
    type,
    slowestMs: () => slowestMs,
    /** Stores files on the sending peer, without keeping them open. */
    upload(count: number, bytes: number) {
      const editors = Array.from({ length: count }, (_, i) =>
        new Editor(cluster, a, `file/${i}`).type("f".repeat(bytes)),
      );
      cluster.run(0);
      for (const { subscriber } of editors) a.inbox.push({ type: "detach", subscriber });
    },
    /** Types four times a second until `done`, and returns how long that took. */
    typeUntil(done: () => boolean) {
      const startedAt = cluster.now;
      while (!done()) {
        expect(cluster.now - startedAt).toBeLessThan(120_000);
        type();
        watch(250);
      }
      const ms = cluster.now - startedAt;
      for (let turn = 0; turn < 240 && unseen.length > 0; turn++) watch(250);
      return ms;
    },
    watch,
    holds: (files: number) => b.store.listDocumentsByKey("", 2_000).length === NOTES + files,
  };
}

describe.each(sweep(["limited", "slow"]))("a %s link of 128 KiB/s", (link) => {
  it.each(
    sweep([
      { files: 1 },
      { files: 1, reversed: true },
      { files: 1, latencyMs: 300 },
      { files: 8 },
      { files: 64 },
      { files: 64, reversed: true },
      { files: 512 },
    ]),
  )("[FAIR1, FAIR2] delivers keystrokes ahead of 2 MiB, which crosses the link once: %o", ({ files, ...options }) => {
    const { upload, typeUntil, holds, slowestMs, watch, sent } = scene({ link, ...options });
    upload(files, (2_048 * KIB) / files);
    const ms = typeUntil(() => holds(files));
    watch(10_000);
    expect(slowestMs()).toBeLessThanOrEqual(1_500);
    expect(ms).toBeLessThan(20_000);
    expect(sent.bytes).toBeLessThan(2_048 * KIB * 1.1);
  });

  it.each(
    sweep([
      { files: 1, reversed: false },
      { files: 1, reversed: true },
      { files: 1_100, reversed: false },
      { files: 100, reversed: true },
    ]),
  )("[FAIR3] repairs open documents ahead of the backlog after an outage: %o", ({ files, reversed }) => {
    const { cluster, b, upload, type, watch, typeUntil, holds, slowestMs, sent } = scene({ link, reversed });
    cluster.step(b, { type: "pause-links", peer: undefined, paused: true });
    cluster.run(200);
    upload(files, Math.floor((3_072 * KIB) / files));
    for (let i = 0; i < NOTES; i++) type();
    cluster.step(b, { type: "pause-links", peer: undefined, paused: false });
    // No further keystroke reveals the gaps.
    for (let i = 0; i < 24; i++) watch(250);
    typeUntil(() => holds(files));
    expect(slowestMs()).toBeLessThanOrEqual(3_000);
    expect(sent.bytes).toBeLessThan(3_072 * KIB * 1.15);
  });

  it("[FAIR1] keeps the edits of one document in order, and lets a paste overtake a larger transfer", () => {
    const { cluster, a, b } = scene({ link });
    const large = new Editor(cluster, a, "large").type("f".repeat(1_024 * KIB));
    cluster.run(100);
    large.type("after");
    new Editor(cluster, a, "pasted").type("p".repeat(10 * KIB));
    cluster.run(1_500);
    expect(textOf(b, "pasted", cluster.now)).toHaveLength(10 * KIB);
    expect(b.replica.read("large", cluster.now)).toBeUndefined();
    cluster.run(8_000);
    expect(textOf(b, "large", cluster.now)).toBe(large.text);
    expect(a.facts("push-dropped")).toEqual([]);
  });
});

it("[FAIR2] accepts a large broadcast that more broadcasts have overtaken than the receiver remembers", LONG, () => {
  const { cluster, upload, type, holds, sent } = scene({ link: "limited" });
  upload(1, 1_024 * KIB);
  for (let i = 0; i < 1_100; i++) {
    type();
    cluster.run(2);
  }
  cluster.until(() => holds(1), 10_000);
  cluster.run(10_000);
  expect(sent.bytes).toBeLessThan(1_024 * KIB * 1.2);
});
