/** The hand-over of an ephemeral peer: to a full disk, and what it costs. */
import { expect, it } from "vitest";
import { Cluster, Editor, textOf } from "./cluster.ts";

function pair() {
  const cluster = new Cluster();
  const lasting = cluster.add();
  const instance = cluster.add({ ephemeral: true, peers: [lasting.url] });
  cluster.run(2_000);
  return { cluster, lasting, instance };
}

function write(cluster, peer, name, text = "tea") {
  new Editor(cluster, peer, name).type(text);
  cluster.step(peer, ...peer.inbox.splice(0));
}

function leave(cluster, peer) {
  cluster.records = true;
  cluster.step(peer, { type: "leave", endsWrites: true }, { type: "hand-over", request: 1 });
  return () => peer.of("handed-over").length > 0;
}

it("[EPH4] a writer confirms only what its disk has taken", () => {
  const { cluster, lasting, instance } = pair();
  lasting.store.setCapacityBytes(0);
  write(cluster, instance, "order");
  const isDone = leave(cluster, instance);
  cluster.run(3_000);
  expect(isDone()).toBe(false);
  expect(instance.replica.handOverObstacles().peers[0].obstacle).toContain('has not confirmed "order"');
  lasting.store.setCapacityBytes(Infinity);
  cluster.until(isDone, 500);
  expect(textOf(lasting, "order", cluster.now)).toBe("tea");
  expect(cluster.sent.some(({ message }) => message.type === "custody-ask")).toBe(true);
});

it("[EPH4] it ends although the two peers are never equal, and asks only about what differs", () => {
  const { cluster, lasting, instance } = pair();
  for (let count = 0; count < 200; count++) write(cluster, lasting, `quiet/${count}`);
  const typist = new Editor(cluster, lasting, "busy").type("a");
  cluster.run(2_000);
  cluster.latencyMs = 40;
  write(cluster, instance, "busy", "last");
  const isDone = leave(cluster, instance);
  for (let keystroke = 0; keystroke < 60 && !isDone(); keystroke++) {
    typist.type("a");
    cluster.run(10);
    expect(cluster.equal).toBe(false);
  }
  expect(isDone()).toBe(true);
  const asked = cluster.sent.flatMap(({ message }) => message.summaries ?? []);
  expect(new Set(asked.map(({ name }) => name))).toEqual(new Set(["busy"]));
});

it("[EPH5] a leaving peer does not count as a copy", () => {
  const { cluster, lasting, instance } = pair();
  const editor = new Editor(cluster, lasting, "order");
  for (const request of [1, 2]) {
    editor.type("tea");
    cluster.run(0);
    cluster.step(lasting, {
      type: "await-copies",
      request,
      subscriber: editor.subscriber,
      copies: 1,
      timeoutMs: 1_000,
    });
    cluster.run(2_000);
    leave(cluster, instance);
  }
  expect(lasting.of("copies").map(({ reached }) => reached.length)).toEqual([1, 0]);
});
