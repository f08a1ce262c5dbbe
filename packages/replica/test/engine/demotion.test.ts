/** What a demoted writer sends, when it gives up, and what counts as confirmed. */
import { expect, it } from "vitest";
import { Cluster, Editor, textOf } from "./cluster.ts";

function pair(role = "follower") {
  const cluster = new Cluster();
  const old = cluster.add({ discovery: false });
  const next = cluster.add({ role, peers: [old.url], discovery: false });
  cluster.run(2_000);
  return { cluster, old, next };
}

function write(cluster, peer, name, text = "tea") {
  new Editor(cluster, peer, name).type(text);
  cluster.step(peer, ...peer.inbox.splice(0));
}

function setRole(cluster, peer, role) {
  cluster.step(peer, { type: "set-role", request: 1, role });
}

/** Returns the outcome, and the simulated time that it took. `meanwhile` runs ten times a second. */
function demote(cluster, peer, meanwhile = () => undefined) {
  setRole(cluster, peer, "follower");
  let ms = 0;
  for (; peer.replica.demotion.state === "sending" && ms < 120_000; ms += 100) {
    meanwhile();
    cluster.run(100);
  }
  return { ...peer.replica.demotion, ms };
}

it.each([
  ["small records, which wait in the socket", 400, 600],
  ["one large document", 1, 300_000],
])("[ROL9] it goes on sending %s", (_, count, bytes) => {
  const { cluster, old, next } = pair();
  cluster.latencyMs = 20;
  cluster.bytesPerSecond = 12_000;
  for (let index = 0; index < count; index++) write(cluster, old, `order/${index}`, "x".repeat(bytes));
  const outcome = demote(cluster, old);
  expect(outcome.state).toBe("confirmed");
  expect(outcome.ms).toBeGreaterThan(old.replica.config.roleDrainMs);
  expect(next.replica.root()).toBe(old.replica.root());
});

it.each([
  ["takes its writes", Infinity, "confirmed", 1_000],
  ["has a full disk", 0, "unconfirmed", 15_000],
])("[ROL9] another writer's traffic does not matter beside a follower that %s", (_, capacity, state, msMax) => {
  const { cluster, old, next } = pair();
  const other = cluster.add({ peers: [old.url], discovery: false });
  const typist = new Editor(cluster, other, "busy").type("first");
  cluster.run(2_000);
  cluster.latencyMs = 40;
  next.store.setCapacityBytes(capacity);
  write(cluster, old, "busy");
  const outcome = demote(cluster, old, () => {
    typist.type("x".repeat(5_000));
    typist.doc.getText("t").delete(0, 1);
  });
  expect(outcome.state).toBe(state);
  expect(outcome.ms).toBeLessThan(msMax);
  expect(outcome.peers.find(({ peerId }) => peerId === other.replica.peerId).state).toBe("confirmed");
});

it("[ROL9] a promotion ends it", () => {
  const { cluster, old, next } = pair();
  next.store.setCapacityBytes(0);
  write(cluster, old, "order");
  setRole(cluster, old, "follower");
  cluster.run(1_000);
  setRole(cluster, old, "writer");
  cluster.run(20_000);
  expect(old.replica.demotion).toBeUndefined();
  expect(old.of("close-link").map(({ code }) => code)).not.toContain("YARROW_ROLE_CHANGED");
});

it("[ROL20] a follower confirms only once it has stored a removal of text, and has synced its disk", () => {
  const { cluster, old, next } = pair();
  const editor = new Editor(cluster, old, "order").type("green tea");
  cluster.run(100);
  next.store.setCapacityBytes(0);
  editor.doc.getText("t").delete(0, 6);
  cluster.run(100);
  expect(demote(cluster, old).peers).toMatchObject([{ detail: 'has not confirmed "order", and makes no progress' }]);
  expect(next.of("sync-disk")).toEqual([]);
  next.store.setCapacityBytes(Infinity);
  expect(demote(cluster, old).state).toBe("confirmed");
  expect(next.of("sync-disk")).toHaveLength(1);
  expect(textOf(next, "order", cluster.now)).toBe("tea");
});

it("[ROL20] a dropped link is unconfirmed, and so is a peer without links, at once", () => {
  const { cluster, old, next } = pair();
  cluster.latencyMs = 200;
  const dropped = demote(cluster, old, () => cluster.cut(old, next));
  expect(dropped).toMatchObject({ state: "unconfirmed", peers: [{ detail: "lost its link before it confirmed" }] });
  expect(demote(cluster, cluster.add())).toEqual({ state: "unconfirmed", peers: [], ms: 0 });
});

it("[ROL21] a repetition waits for the link that the first demotion has just renewed", () => {
  const { cluster, old } = pair();
  cluster.latencyMs = 200;
  expect(demote(cluster, old).state).toBe("confirmed");
  expect(old.replica.status(cluster.now).links.filter(({ state }) => state === "open")).toEqual([]);
  expect(demote(cluster, old).state).toBe("confirmed");
});

it("[ROL21] after a restart, it finds that the other writer was restored, and feeds it only after a promotion", () => {
  const { cluster, old, next } = pair("writer");
  const backup = next.store.clone();
  write(cluster, old, "order");
  expect(demote(cluster, old).state).toBe("confirmed");
  for (const peer of [old, next]) cluster.remove(peer);
  const restarted = cluster.add({ store: old.store });
  const restored = cluster.add({ store: backup, peers: [restarted.url] });
  cluster.run(2_000);
  expect(demote(cluster, restarted).peers).toMatchObject([{ detail: expect.stringContaining("takes nothing") }]);
  setRole(cluster, restarted, "writer");
  cluster.run(1_000);
  expect(demote(cluster, restarted).state).toBe("confirmed");
  expect(textOf(restored, "order", cluster.now)).toBe("tea");
});
