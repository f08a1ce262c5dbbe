/** What a peer does depends on what it holds now, and not on everything that ever happened. */
import * as encoding from "lib0/encoding";
import { expect, it, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Lattice } from "../../src/document/lattice/lattice.ts";
import { decodeToken } from "../../src/lag/token.ts";
import { Cluster, Editor, textOf } from "./cluster.ts";
import type { Peer } from "./cluster.ts";

const MINUTE_MS = 60_000;

/** A document to which that many clients each wrote one clock that is now deleted. */
function formerWriters(count: number): Uint8Array {
  return encoding.encode((encoder) => {
    const write = (...numbers: number[]): void => numbers.forEach((number) => encoding.writeVarUint(encoder, number));
    write(count);
    for (let client = count; client > 0; client--) write(1, 10_000 + client, 0, 0, 1);
    write(count);
    for (let client = count; client > 0; client--) write(10_000 + client, 1, 0, 1);
  });
}

function store(cluster: Cluster, peer: Peer, update: Uint8Array): void {
  const state = { name: "n", incarnation: 1, fence: [], update };
  cluster.step(peer, { type: "import", by: "peer", request: 1, ...state, force: true, copies: 0, timeoutMs: 1_000 });
  cluster.run(100);
}

it("[DOC3] a returning tab saves its edit after 70,000 sessions have deleted something", LONG, () => {
  const cluster = new Cluster();
  const peer = cluster.add();
  store(cluster, peer, formerWriters(70_000));
  const other = cluster.add({ peers: [peer.url] });
  const tab = new Editor(cluster, peer, "n");
  cluster.until(() => cluster.equal, 10_000);
  const known = tab.take().stateVector();
  tab.type("offline");
  peer.inbox.length = 0;
  other.mark();
  tab.answer(known);
  cluster.run(10);
  expect(tab.take().evicted).toBeUndefined();
  expect(textOf(other, "n", cluster.now)).toBe("offline");
  expect(other.facts("broadcast-received")[0]!.bytes).toBeLessThan(100);
});

it("a document whose writers outgrow the cache is not loaded again for each keystroke", () => {
  const cluster = new Cluster();
  const peer = cluster.add({ config: { entryCacheBytesMax: 2 * 1024 * 1024 } });
  store(cluster, peer, formerWriters(10_000));
  const editor = new Editor(cluster, peer, "n");
  cluster.run(10);
  const reads = vi.spyOn(peer.store, "readDocument");
  for (const letter of "abc") {
    editor.type(letter);
    cluster.run(10);
  }
  expect(reads).not.toHaveBeenCalled();
});

it("a token for a document with very many writers names only some of them", () => {
  const cluster = new Cluster();
  const peer = cluster.add();
  store(cluster, peer, formerWriters(3_000));
  const encode = vi.spyOn(Lattice.prototype, "encode");
  const { clocks } = decodeToken(peer.replica.stateToken("n", cluster.now)).contribution;
  expect([clocks.size > 500, new Set(clocks.values()), encode.mock.calls.length]).toEqual([true, new Set([1]), 0]);
});

it("a keystroke under a reused name leaves the stored fence alone", () => {
  const cluster = new Cluster();
  const peer = cluster.add();
  store(cluster, peer, formerWriters(10));
  const writes = vi.spyOn(peer.store, "writeDocument");
  cluster.step(peer, { type: "delete", by: "peer", request: 2, name: "n" });
  const editor = new Editor(cluster, peer, "n");
  for (const letter of "ab") {
    editor.type(letter);
    cluster.run(10);
  }
  const [deletion, first, keystroke] = writes.mock.calls as unknown as [{ fence: Uint8Array }, boolean][];
  expect([deletion![1], keystroke![1]]).toEqual([false, true]);
  expect(keystroke![0].fence).toEqual(first![0].fence);
});

it("[INC40] an idle peer does not read its tombstones again, also after a restart, and still prunes what follows them", () => {
  const cluster = new Cluster();
  const config = { historyMs: MINUTE_MS, sweepDocumentsMax: 1_000 };
  const first = cluster.add({ config });
  const update = new Uint8Array();
  const deletions = Array.from({ length: 2_500 }, (_, request) => {
    const state = { name: `d${request}`, incarnation: 2, fence: [], update };
    return { type: "import", by: "peer", request, ...state, force: true, copies: 0, timeoutMs: 1_000 } as const;
  });
  cluster.step(first, ...deletions.slice(0, 1_200));
  new Editor(cluster, first, "between").type("text");
  cluster.run(10);
  cluster.step(first, ...deletions.slice(1_200));
  cluster.run(10 * MINUTE_MS);
  expect(first.store.counts().logRows).toBe(2_500);
  const listed = vi.spyOn(first.store, "listArrivals");
  const rowsRead = (): number => listed.mock.results.reduce((rows, { value }) => rows + value.length, 0);
  cluster.run(10 * MINUTE_MS);
  expect(rowsRead()).toBe(0);

  cluster.remove(first);
  const restarted = cluster.add({ config, store: first.store });
  cluster.run(10 * MINUTE_MS);
  expect(rowsRead()).toBeLessThan(1_000);
  new Editor(cluster, restarted, "later").type("text");
  cluster.run(10 * MINUTE_MS);
  expect(restarted.store.counts().logRows).toBe(2_500);
});
