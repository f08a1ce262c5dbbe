/** A fast line between peers that are short of processor time, and so read their sockets only now and then. */
import { expect, it } from "vitest";
import { Cluster, Editor } from "./cluster.ts";

const STALLS_MS = [200, 600, 350, 550, 250, 600, 450];

/** Returns how long nine uploads and a keystroke in the last of them take to arrive. */
function arrivalMs(place: string, busy: string, phase: number): number {
  const cluster = new Cluster();
  cluster.locates = () => ({ [place]: true });
  const sender = cluster.add();
  const receiver = cluster.add({ peers: [sender.url] });
  cluster.run(1_000);
  const editors = Array.from({ length: 9 }, (_, index) => new Editor(cluster, sender, `upload ${index}`));
  for (const editor of editors) editor.type("x".repeat(44_000));
  editors.at(-1)!.type("y");
  const startedAt = cluster.now;
  for (let turn = phase; turn < 500; turn++) {
    cluster.flow();
    cluster.stalls = (_from, to) => to === receiver || busy === "both";
    cluster.run(0);
    if (cluster.equal) break;
    cluster.run(STALLS_MS[turn % STALLS_MS.length]!);
  }
  return cluster.now - startedAt;
}

it.each([
  { place: "local", busy: "receiver", limitMs: 2_000 },
  { place: "remote", busy: "receiver", limitMs: 4_000 },
  { place: "local", busy: "both", limitMs: 4_000 },
  { place: "remote", busy: "both", limitMs: 8_000 },
])("late acknowledgements do not throttle a fast $place line (busy: $busy)", ({ place, busy, limitMs }) => {
  const times = [0, 1, 2].map((phase) => arrivalMs(place, busy, phase));
  expect(Math.max(...times)).toBeLessThan(limitMs);
});
