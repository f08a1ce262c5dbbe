/** The deletions that a follower's readers send. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { areRedundantMarks, findInvisible } from "../../src/document/edits/invisible-content.ts";
import { encodeDeleteSet } from "../../src/document/encoding/delete-set.ts";
import { loadDoc } from "../../src/document/values/load-doc.ts";
import { Ranges } from "../../src/document/encoding/ranges.ts";
import { Cluster, Editor, USER } from "./cluster.ts";
import { REAL_DELETIONS, RIVALS, rivalUpdates } from "./rivals.ts";

const VERDICT_MS = 5_100;

function scene(kind: keyof typeof RIVALS) {
  const cluster = new Cluster();
  const writer = cluster.add();
  const follower = cluster.add({ role: "follower", peers: [writer.url] });
  const author = new Editor(cluster, writer, "n");
  const send = ({ peer, subscriber }: Editor, update: Uint8Array) =>
    peer.inbox.push({ type: "edit", subscriber, update, by: USER, principal: "", perhapsRead: true });
  const updates = rivalUpdates(kind);
  for (const update of updates) send(author, update);
  cluster.run(1_000);
  /** A tab that has seen the edits one by one, and answers SyncStep1. */
  const view = () => {
    const session = new Editor(cluster, follower, "n", { session: true });
    const doc = new Y.Doc();
    doc.getText("t");
    for (const update of updates) Y.applyUpdate(doc, update);
    send(session, Y.encodeStateAsUpdate(doc, Y.encodeStateVector(doc)));
    doc.on("update", (update) => send(session, update));
    return doc;
  };
  follower.mark();
  const surveys = () => follower.of("work").filter(({ job }) => job.kind === "survey").length;
  return { cluster, follower, author, view, surveys };
}

describe.each(Object.keys(RIVALS))("after %s", (kind) => {
  it("[ROL14, ROL19] viewers stay and share one load, and nothing is stored or acknowledged", () => {
    const { cluster, follower, author, view, surveys } = scene(kind);
    for (let count = 0; count < 20; count++) {
      view();
      author.doc.getArray("log").push([count]);
      cluster.run(200);
    }
    cluster.run(VERDICT_MS);
    view();
    cluster.run(VERDICT_MS);
    expect(["evict", "saved", "echo"].flatMap((type) => follower.of(type))).toEqual([]);
    expect(surveys()).toBe(1);
    expect(new Set(cluster.roots()).size).toBe(1);
  });

  it.each(Object.keys(REAL_DELETIONS))("[ROL14, ROL19] only the tab that deletes %s is refused", (what) => {
    const { cluster, follower, view } = scene(kind);
    view();
    REAL_DELETIONS[what](view());
    cluster.run(VERDICT_MS);
    expect(follower.of("evict")).toMatchObject([{ reason: "read-only" }]);
  });
});

it("[ROL19] a viewer that deletes the marks that its own cleanup has left is refused", () => {
  const { cluster, follower, view } = scene("the same formatting twice");
  const doc = view();
  cluster.run(VERDICT_MS);
  expect(follower.of("evict")).toEqual([]);
  doc.getText("t").format(0, 16, { bold: null });
  cluster.run(VERDICT_MS);
  expect(follower.of("evict")).toMatchObject([{ reason: "read-only" }]);
});

it("[ROL19] marks count as redundant exactly if Yjs shows the same text without them", async () => {
  const format = fc.tuple(fc.nat(3), fc.nat(3), fc.constantFrom("a", "b"), fc.constantFrom(1, { href: "x" }));
  const holds = fc.property(fc.array(format, { maxLength: 6 }), fc.array(fc.nat(11)), (formats, picks) => {
    const first = new Y.Doc();
    first.getText().insert(0, "text");
    const parts = [Y.encodeStateAsUpdate(first)];
    const deletes = new Map<number, Ranges>();
    for (const [client, [from, to, key, value]] of formats.entries()) {
      const doc = loadDoc([parts[0]], new Uint8Array(), { gc: true });
      doc.clientID = client;
      doc.getText().format(Math.min(from, to), Math.abs(to - from) + 1, { [key]: value });
      parts.push(Y.encodeStateAsUpdate(doc));
      const clocks = [0, 1].filter((clock) => picks.includes(2 * client + clock));
      deletes.set(client, Ranges.from(clocks.flatMap((clock) => [clock, clock + 1])));
    }
    const shown = (deleteSet: Uint8Array) =>
      loadDoc(parts, deleteSet, { gc: true })
        .getText()
        .toDelta()
        .map(({ insert, attributes = {} }) => JSON.stringify([attributes.a, attributes.b]).repeat(insert.length))
        .join("");
    const none = encodeDeleteSet(new Map());
    const isRedundant = areRedundantMarks(deletes, findInvisible(parts, none).runs);
    expect(isRedundant).toBe(shown(encodeDeleteSet(deletes)) === shown(none));
  });
  await fc.assert(holds, { numRuns: 300 });
});
