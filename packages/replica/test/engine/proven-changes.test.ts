/** Which changes each peer reports as proven, so that they need no search for conflicts. */
import { toHex } from "@yarrow/protocol";
import { expect, it } from "vitest";
import { Cluster, Editor } from "./cluster.ts";

/** Three peers in a line, each with an editor of the same record. */
function startLine() {
  const cluster = new Cluster();
  const { peers } = cluster;
  while (peers.length < 3) cluster.add({ peers: peers.slice(-1).map(({ url }) => url), discovery: false });
  cluster.run(3_000);
  const editors = peers.map((peer) => new Editor(cluster, peer, "n"));
  editors[0].type("x").doc.getMap("data").set("status", "new");
  cluster.run(50);
  for (const editor of editors) editor.take().peer.mark();
  cluster.records = true;
  /** For each peer, what it has reported about its commits. */
  const verdicts = () => {
    cluster.run(50);
    return peers.map((peer) => peer.facts("merged").map(verdictOf).join());
  };
  return { cluster, editors, verdicts };
}

function verdictOf({ isProven, mayHide }) {
  return [isProven && "proven", mayHide && "may hide"].filter(Boolean).join(" and ") || "unproven";
}

/** Queues a write that was computed from the peer's committed state. */
function patch({ doc, peer }, status, more?) {
  doc.getMap("data").set("status", status);
  Object.assign(peer.inbox.at(-1), { madeOn: toHex(peer.store.readDocument("n").fingerprint), ...more });
}

it("[CNF33] patches are proven behind a relay, also if they arrive in one batch", () => {
  const { cluster, editors, verdicts } = startLine();
  cluster.stalls = () => true;
  for (const status of ["sold", "paid"]) {
    patch(editors[0], status);
    cluster.run(1);
  }
  cluster.flow();
  expect(verdicts()).toEqual(["proven,proven", "proven", "proven"]);
});

it("[CNF33] patches that cross are not proven where they meet", () => {
  const { cluster, editors, verdicts } = startLine();
  cluster.stalls = () => true;
  patch(editors[0], "sold");
  patch(editors[2], "lost");
  cluster.run(1);
  cluster.flow();
  expect(verdicts()).toEqual(["proven,may hide", "may hide", "proven,may hide"]);
});

it.each([
  ["a second patch of the same state", (editor) => patch(editor, "lost"), "may hide"],
  ["typing, which may be next to hidden text", (editor) => editor.type("y"), "unproven"],
])("[CNF33] the proof of a patch does not cover %s in its batch", (_, edit, verdict) => {
  const { cluster, editors, verdicts } = startLine();
  const other = new Editor(cluster, editors[0].peer, "n");
  cluster.run(1);
  patch(editors[0], "sold");
  edit(other.take());
  expect(verdicts()).toEqual([verdict, verdict, verdict]);
});

it("[CNF33] the proof of a patch does not cover a pending update that it releases", () => {
  const { cluster, editors, verdicts } = startLine();
  const [{ doc, peer }] = editors;
  patch(editors[0], "sold");
  const overtaken = peer.inbox.pop();
  doc.getMap("data").set("status", "paid");
  cluster.run(1);
  peer.inbox.push(overtaken);
  expect(verdicts()).toEqual(["may hide", "may hide", "may hide"]);
});

it("[CNF33] a relay that leaves out an invalid first update drops its proof", () => {
  const { cluster, editors, verdicts } = startLine();
  cluster.alters = (message) => {
    if (message.type !== "broadcast") return message;
    cluster.alters = undefined;
    return { ...message, segments: [{ principal: "", update: Uint8Array.of(9) }, ...message.segments] };
  };
  patch(editors[0], "sold");
  expect(verdicts()).toEqual(["proven", "may hide", "may hide"]);
});

it.each([
  ["typing", (editor) => editor.type("y")],
  ["a write on another state", (editor) => patch(editor, "sold", { madeOn: "00".repeat(16) })],
  ["a write that removes blocks", (editor) => patch(editor, "sold", { removesBlocks: true })],
])("[CNF33] %s is sent without a fingerprint", (_, edit) => {
  const { cluster, editors, verdicts } = startLine();
  edit(editors[0]);
  expect(verdicts()).not.toContain("proven");
  const broadcasts = cluster.sent.filter(({ message }) => message.type === "broadcast");
  expect(broadcasts.map(({ message }) => message.madeOn)).toEqual([undefined, undefined]);
});
