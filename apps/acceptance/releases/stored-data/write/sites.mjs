/** Embedded peers, outages between them, and lines to devices that can be cut. All listen on loopback. */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import * as core from "@yarrow/core";
import * as Y from "yjs";

/** It only catches a hang. */
const WAIT_MS = 90_000;
const POLL_MS = 10;
/** Longer than any pause of the background work in the releases before 0.7.0, which have no `settled`. */
const QUIET_MS = 5_000;

export async function until(condition) {
  const deadline = performance.now() + WAIT_MS;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`never came true: ${condition}`);
    await delay(POLL_MS);
  }
}

/** A token is a user's name. */
export function authorize({ token }) {
  return token ? { user: token, access: "manage", history: true } : undefined;
}

export function site(name, options = {}) {
  return core.createPeer({
    data: name,
    name,
    cluster: "corpus",
    listen: "127.0.0.1:0",
    discovery: false,
    durability: "normal",
    authors: true,
    authorize,
    insecureLinks: true,
    log() {},
    ...options,
  });
}

export async function settle(...peers) {
  if (core.settled) return core.settled(peers, { timeoutMs: WAIT_MS });
  let last = { roots: [], atMs: 0 };
  await until(() => {
    const roots = peers.map((peer) => peer.status().root);
    if (roots.some((root) => root !== last.roots[0])) last = { roots, atMs: performance.now() };
    return performance.now() - last.atMs > QUIET_MS;
  });
}

/** Runs `work` while two peers are cut off from each other, and lets them settle afterwards. */
async function duringOutage(office, shop, work) {
  await settle(office, shop);
  await shop.pauseLinks(true);
  await until(() => office.status().links.every(({ state }) => state !== "open"));
  await work();
  await shop.pauseLinks(false);
  await settle(office, shop);
}

/** Two linked sites, with a conflict in the field `cents` of each of the given records. */
export async function sitesWithConflicts(names, options) {
  const office = await site("office", options);
  const shop = await site("shop", { peers: [office.url] });
  await office.writeRecords(names.map((name) => ({ name, value: { cents: 1, box: { size: 1 } } })));
  await office.writeRecords([{ name: "ended", value: { note: "old" } }]);
  await duringOutage(office, shop, async () => {
    for (const name of names) {
      // The higher client id wins.
      await editAs(office, name, 2, "ann", (doc) => doc.getMap("data").set("cents", 2));
      await editAs(shop, name, 1, "bob", (doc) => doc.getMap("data").set("cents", 3));
    }
    await office.delete("ended");
    await shop.writeRecords([{ name: "ended", value: { note: "late" } }], { principal: "bob" });
  });
  return { office, shop };
}

export async function editAs(peer, name, client, principal, edit) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, (await peer.show(name)).update);
  const before = Y.encodeStateVector(doc);
  doc.clientID = client;
  edit(doc);
  await peer.importUpdate(name, Y.encodeStateAsUpdate(doc, before), { principal });
}

/** A TCP relay to a peer, which drops all connections while it is cut. */
export async function lineTo(peer) {
  const sockets = new Set();
  let isCut = false;
  let dropsAnswers = false;
  const server = createServer((near) => {
    if (isCut) return void near.destroy();
    const far = connect(Number(new URL(peer.url).port), "127.0.0.1");
    for (const [from, to] of [
      [near, far],
      [far, near],
    ]) {
      sockets.add(from.setNoDelay());
      from.on("error", () => {}).on("close", () => sockets.delete(from) && to.destroySoon());
    }
    near.pipe(far);
    far.on("data", (bytes) => dropsAnswers || near.write(bytes));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `ws://127.0.0.1:${server.address().port}`,
    cut() {
      isCut = true;
      for (const socket of sockets) socket.destroy();
    },
    heal: () => void (isCut = false),
    dropAnswers: () => void (dropsAnswers = true),
  };
}
