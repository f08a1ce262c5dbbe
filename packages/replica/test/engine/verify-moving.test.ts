/** Comparing peers while one document is edited without a pause. */
import { expect, it } from "vitest";
import { Cluster, Editor } from "./cluster.ts";

/** Two peers 150 ms apart. Each writer types and deletes in the document "busy". */
function scene(role: "writer" | "follower" = "writer") {
  const cluster = new Cluster();
  const a = cluster.add();
  const b = cluster.add({ peers: [a.url], role });
  const quiet = new Editor(cluster, a, "quiet");
  const typists = (role === "writer" ? [a, b] : [a]).map((peer) => new Editor(cluster, peer, "busy"));
  for (const editor of [quiet, ...typists]) editor.type("some text");
  cluster.run(3_000);
  cluster.latencyMs = 75;
  const compare = (peer, options = { acceptMoving: true }) => {
    for (let tick = 0; tick < 70; tick++) {
      if (tick === 5) cluster.step(peer, { type: "verify", request: 1, deep: false, timeoutMs: 3_000, ...options });
      for (const { doc } of typists) {
        const [text] = doc.share.values();
        text.insert(0, "xy");
        text.delete(0, 1);
      }
      cluster.run(50);
    }
    return peer.of("verified")[0].report.peers[0];
  };
  return { cluster, a, b, quiet, compare };
}

const ACCEPTED = { result: "equal", documents: [{ name: "busy" }] };

it("[CLI71] a document that is never equal is accepted, and named, only on request", () => {
  const strict = scene();
  expect(strict.compare(strict.a, { perDocument: true }).result).toBe("moving");
  const { a, compare } = scene();
  expect(compare(a)).toMatchObject(ACCEPTED);
});

it.each(["a", "b"])("[CLI71] it is accepted between a writer and its follower, asked at %s", (side) => {
  const pair = scene("follower");
  expect(pair.compare(pair[side]).result).toBe("equal");
});

it.each([
  ["writer", "a", "a"],
  ["writer", "a", "b"],
  ["follower", "a", "b"],
  ["follower", "b", "b"],
])("[CLI71] beside a %s, it is not accepted at %s while the disk of %s is full", (role, asking, full) => {
  const pair = scene(role);
  pair[full].store.setCapacityBytes(0);
  expect(pair.compare(pair[asking]).result).toBe("moving");
});

it("[CLI71] it is not accepted while the other peer lacks only a deletion", () => {
  const { cluster, a, compare } = scene();
  const editor = new Editor(cluster, a, "busy");
  editor.type("secret");
  cluster.run(1_000);
  cluster.loses = ({ messages }) => messages().some(({ type }) => type === "broadcast" || type === "nodes-ask");
  const [text] = editor.doc.share.values();
  text.delete(String(text.toJSON()).indexOf("secret"), 6);
  cluster.run(10);
  cluster.loses = ({ messages }) => messages().some(({ type }) => ["nodes-ask", "graft"].includes(type));
  expect(compare(a).result).toBe("moving");
});

it("[CLI71] a document that differs without changing is never accepted", () => {
  const { cluster, a, quiet, compare } = scene();
  cluster.loses = ({ messages }) => messages().some(({ type, name }) => type === "nodes-ask" || name === "quiet");
  quiet.type("lost");
  expect(compare(a).result).toBe("moving");
});
