/** The order that the simulated network keeps even in adversarial mode. */
import { REVOCATIONS_ROUND, encodeFrame, encodeMessage } from "@yarrow/protocol";
import { expect, test } from "vitest";
import { Cluster } from "../src/cluster.ts";

const ORDINARY = encodeFrame([encodeMessage({ type: "fragment-taken", transfer: 1 })]);
const ABOUT_REVOCATIONS = encodeFrame([
  encodeMessage({ type: "nodes-ask", round: REVOCATIONS_ROUND, paths: [""], sums: [] }),
]);
const CONNECTIONS = 2_000;
const LATER_FRAMES = 20;

/** For each connection, the positions of its frames in the order of arrival. Frame 0 is about revocations. */
function arrivals({ breaksInFirst = false } = {}): number[][] {
  const cluster = new Cluster({ seed: 1, adversarial: true, replicaConfig: {} });
  const all = Array.from({ length: CONNECTIONS }, (_, index) => {
    const arrived: number[] = [];
    const connection = cluster.network.connect("office", `site-${index}`, true);
    connection.listen(1, { frame: (_bytes, position) => arrived.push(position), closed: () => {} });
    if (breaksInFirst) connection.breakInNextFrame();
    connection.send(0, ABOUT_REVOCATIONS, 0);
    for (let position = 1; position <= LATER_FRAMES; position++) connection.send(0, ORDINARY, position);
    return arrived;
  });
  cluster.run(60_000);
  return all;
}

test("no frame overtakes one about revocations", () => {
  expect(arrivals().filter((arrived) => arrived.indexOf(0) > 0)).toEqual([]);
});

test("no frame arrives after one in which the connection broke", () => {
  expect(arrivals({ breaksInFirst: true }).flat()).toEqual([]);
});

test("a frame that is under way when a block ends does not overtake the held ones", () => {
  const cluster = new Cluster({ seed: 1, adversarial: false, replicaConfig: {} });
  const arrived: number[] = [];
  const connection = cluster.network.connect("office", "ship", true);
  connection.listen(1, { frame: (_bytes, position) => arrived.push(position), closed: () => {} });
  connection.setReading(1, false);
  connection.send(0, ABOUT_REVOCATIONS, 0);
  cluster.run(10_000);
  connection.send(0, ORDINARY, 1);
  connection.setReading(1, true);
  cluster.run(10_000);
  expect(arrived).toEqual([0, 1]);
});

test("other frames are lost, duplicated and reordered", () => {
  const all = arrivals().filter((arrived) => arrived.includes(0));
  const distinct = all.map((arrived) => [...new Set(arrived)]);
  expect({
    lost: distinct.some(({ length }) => length <= LATER_FRAMES),
    duplicated: all.some((arrived) => new Set(arrived).size < arrived.length),
    reordered: distinct.some((arrived) => arrived.some((position, index) => position < (arrived[index - 1] ?? 0))),
  }).toEqual({ lost: true, duplicated: true, reordered: true });
});
