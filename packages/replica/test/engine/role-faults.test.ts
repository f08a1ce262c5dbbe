/** A follower that is ahead is a fault only if no writer will repair it. */
import { expect, it } from "vitest";
import { Cluster, Editor } from "./cluster.ts";

it("[ROL22] a partition between writers is no fault, neither while it lasts nor while it heals", () => {
  const cluster = new Cluster();
  const a = cluster.add({ discovery: false });
  const b = cluster.add({ peers: [a.url], discovery: false });
  cluster.add({ role: "follower", peers: [a.url, b.url], discovery: false });
  cluster.run(3_000);
  cluster.loses = ({ from, to }) => [a, b].includes(from) && [a, b].includes(to);
  for (const writer of [a, b]) new Editor(cluster, writer, "note").type("x");
  cluster.run(60_000);
  expect(a.facts("follower-ahead")).toHaveLength(1);
  cluster.loses = () => false;
  cluster.until(() => cluster.equal, 120_000);
  cluster.run(5_000);
  expect([...a.facts("role-faults"), ...b.facts("role-faults")]).toEqual([]);
  expect([...a.facts("only-follower-has"), ...b.facts("only-follower-has")]).toEqual([]);
});

it.each([1, 2])("[ROL22] data that all of %i writers lack is a fault until the follower is promoted", (count) => {
  const cluster = new Cluster();
  const lost = cluster.add();
  new Editor(cluster, lost, "note").type("x");
  cluster.run(100);
  cluster.remove(lost);
  const writers = [cluster.add()];
  if (count === 2) writers.push(cluster.add({ peers: [writers[0].url] }));
  const follower = cluster.add({ role: "follower", store: lost.store, peers: writers.map(({ url }) => url) });
  const reported = () => writers.map((writer) => writer.facts("role-faults").at(-1)?.ahead);
  cluster.until(() => reported().every((ahead) => ahead?.[0] === follower.replica.peerId), 120_000);
  cluster.run(60_000);
  for (const writer of writers) expect(writer.facts("only-follower-has")).toHaveLength(1);
  cluster.step(follower, { type: "set-role", request: 1, role: "writer" });
  cluster.run(6_000);
  expect(reported()).toEqual(writers.map(() => []));
});
