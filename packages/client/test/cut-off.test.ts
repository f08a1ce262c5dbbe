/** A page learns that its site is cut off. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { settle, startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { collection, record } from "../src/collection.ts";
import { Wire, startClient } from "./clients.ts";
import { authorize, post, put } from "./collection/collections.ts";

const PING_MS = 500;
const SITE = {
  authorize,
  insecureLinks: true,
  discovery: false,
  limits: { pingIntervalMs: PING_MS, linkSilentMs: 4 * PING_MS },
};

async function cutOffSince(peer, prefix = "") {
  const lines = await (await post(peer, `/changes?prefix=${prefix}`, { wanted: [] })).text();
  return JSON.parse(lines.trim().split("\n").at(-1)).cutOffSince;
}

/** Nobody can dial the site. */
async function startBehind(upstream, options = {}) {
  const wire = await Wire.to(upstream);
  const settings = { ...SITE, data: temporaryFolder(), peers: [wire.url], advertise: ["ws://127.0.0.1:1"], ...options };
  const peer = await startPeer(settings);
  await until(() => peer.status().state === "ready" && peer.status().links.some(({ equal }) => equal));
  return { peer, wire, settings };
}

it(
  "[COL1502] every state says since when its peer is cut off, until the link or the page's own connection changes",
  LONG,
  async () => {
    const office = await startPeer(SITE);
    await put(office, "pumps/1", { n: 1 });
    const { peer: truck, wire } = await startBehind(office);
    const air = await Wire.to(truck);
    const client = startClient({ peers: [air.url], token: "ann" });
    const views = [client.open("note"), client.list("pumps/"), collection(client, "pumps/"), record(client, "pumps/1")];
    const said = () => [...new Set(views.map(({ state }) => state.cutOffSince))];
    await until(() => views.every(({ state }) => state.connection === "connected"));

    const before = Date.now();
    wire.cut();
    await expect.poll(said).toEqual([expect.any(Number)]);
    expect(said()).toEqual([await cutOffSince(truck)]);
    expect(said()[0]).toBeLessThan(before + PING_MS);
    expect(await cutOffSince(office)).toBeUndefined();

    air.cut();
    await expect.poll(said).toEqual([undefined]);
    air.mode = "up";
    await expect.poll(said).toEqual([expect.any(Number)]);
    wire.mode = "up";
    await expect.poll(said).toEqual([undefined]);
  },
);

it("[COL1502] a site whose link hangs is cut off, and knows since when after a restart", async () => {
  const office = await startPeer(SITE);
  const { peer, wire, settings } = await startBehind(office);
  wire.hang();
  await expect.poll(() => cutOffSince(peer)).toBeDefined();
  const since = await cutOffSince(peer);
  await peer.close();
  const again = await startPeer(settings);
  await expect.poll(() => cutOffSince(again)).toBe(since);
});

it("[COL1502] a site is cut off since its link has ended, and not at once", async () => {
  const office = await startPeer(SITE);
  const { peer, wire } = await startBehind(office);
  const linkedAt = Date.now();
  await until(() => Date.now() - linkedAt > 2 * PING_MS);
  const writtenAt = Date.now();
  await put(office, "pumps/1", { n: 1 });
  await settle(office, peer);
  wire.cut();
  await expect.poll(() => cutOffSince(peer)).toBeDefined();
  const since = await cutOffSince(peer);
  expect(since).toBeGreaterThan(writtenAt - PING_MS);
  expect(Date.now() - since).toBeGreaterThan(PING_MS);
});

it("[COL1502] a follower hears a writer through another follower, and a writer does not miss its followers", async () => {
  const data = temporaryFolder();
  const office = await startPeer({ ...SITE, data });
  const { peer: near } = await startBehind(office, { role: "follower" });
  const { peer: far } = await startBehind(near, { role: "follower", advertise: ["ws://127.0.0.1:2"] });
  await settle(office, near, far);
  await office.close();
  const again = await startPeer({ ...SITE, data, peers: [near.url] });
  await settle(again, near, far);
  await until(async () => (await cutOffSince(far)) === undefined);
  await again.pauseLinks(true);
  await expect.poll(() => cutOffSince(near)).toBeDefined();
  await expect.poll(() => cutOffSince(far)).toBeDefined();
  expect(await cutOffSince(again)).toBeUndefined();
});

it("[COL1502] two writers of one site that reach each other are not cut off, unlike a third one", async () => {
  const office = await startPeer(SITE);
  const { peer: first, wire } = await startBehind(office);
  const { peer: second } = await startBehind(first, { advertise: ["ws://127.0.0.1:2"] });
  const { peer: lone, wire: loneWire } = await startBehind(office, { advertise: ["ws://127.0.0.1:3"] });
  wire.cut();
  loneWire.cut();
  await expect.poll(() => cutOffSince(lone)).toBeDefined();
  expect([await cutOffSince(first), await cutOffSince(second)]).toEqual([undefined, undefined]);
});
