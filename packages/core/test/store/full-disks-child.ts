/** Runs in a mount namespace of its own, and gives each peer a small file system. See `full-disks.e2e.test.ts`. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { createConnection, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "../../src/client/index.ts";
import { createPeer } from "../../src/peer/create-peer.ts";

const [root, scenario] = process.argv.slice(2);
const DISK_MIB = 24;
const WAIT_MS = 120_000;
const TEXT = { format: "text" };
const sites = [];

async function startSite(label, options) {
  const disk = join(root, label);
  mkdirSync(disk);
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_MIB}m`, "tmpfs", disk]);
  const lines = [];
  const settings = {
    data: join(disk, "data"),
    listen: "127.0.0.1:0",
    cluster: "disks",
    peers: sites.map((site) => site.peer.url),
    query: false,
    authorize: ({ token }) => (token ? { user: token, access: "manage" } : undefined),
    limits: { roundBackoffMaxMs: 1_000 },
    log: ({ message }) => lines.push(message),
    ...options,
  };
  const site = {
    peer: await createPeer(settings),
    restartFull: async (more) => {
      site.fill();
      await site.peer.close();
      site.fill();
      site.peer = await createPeer({ ...settings, ...more });
    },
    fill: () => assert.throws(() => appendFileSync(join(disk, "filler"), Buffer.alloc(DISK_MIB * 2 ** 20)), /ENOSPC/),
    free: () => rmSync(join(disk, "filler")),
    count: (text) => lines.filter((line) => line.includes(text)).length,
    saysAway: () => site.peer.status().problems.some(({ detail }) => detail.includes("turns users away")),
    get: async (path) =>
      (await fetch(site.peer.url.replace("ws", "http") + path, { headers: { authorization: "Bearer ann" } })).status,
  };
  sites.push(site);
  return site;
}

async function until(what, condition) {
  for (const end = Date.now() + WAIT_MS; !(await condition()); await sleep(50))
    assert(Date.now() < end, `timed out waiting until ${what}`);
}

const statuses = (path, some = sites) => Promise.all(some.map((site) => site.get(path)));
const untilReady = (what, ...expected) =>
  until(what, async () => (await statuses("/readyz")).join() === expected.join());

/** Fills the disk, and uses up the space that its write-ahead log still has with writes at `source`. */
async function exhaust(site, source, prefix = "") {
  site.fill();
  const before = site.count("failed to commit");
  await until("a commit fails", async () => {
    await source.peer.write(`${prefix}ballast/${crypto.randomUUID()}`, "x".repeat(100_000), TEXT).catch(() => {});
    return site.count("failed to commit") > before;
  });
}

async function oneThenAll() {
  const options = { failoverWhenFull: true };
  const [rome, oslo] = [await startSite("rome", options), await startSite("oslo", options)];
  const bern = await startSite("bern", { ...options, role: "follower" });
  const write = (site, text) => site.peer.write("note", text, { ...TEXT, root: "body", overwrite: true });
  await write(oslo, "running");
  await until("all are equal", () => new Set(sites.map(({ peer }) => peer.status().root)).size === 1);
  const page = connect({ peers: sites.map(({ peer }) => peer.url), token: "ann" }).open("note");
  const shows = (text) => until(`the page shows ${text}`, () => page.doc.getText("body").toJSON() === text);
  await shows("running");
  assert.equal(rome.peer.status().sessions, 1);

  await exhaust(rome, oslo);
  await untilReady("rome steps aside", 503, 200, 200);
  assert.deepEqual([rome.saysAway(), oslo.saysAway()], [true, false]);
  await write(oslo, "leaking");
  await shows("leaking");
  assert.deepEqual(await statuses("/documents/note"), [503, 200, 200]);
  assert.equal(rome.peer.status().sessions, 0);
  assert.notEqual(await rome.peer.show("note"), undefined);
  assert.equal(rome.peer.status().links.filter(({ state }) => state === "open").length, 2);
  assert.equal((await rome.peer.metrics()).includes("yarrow_follower_ahead_total 0"), true);

  await exhaust(bern, oslo);
  await untilReady("bern steps aside", 503, 200, 503);
  await exhaust(oslo, oslo);
  // Users go on trying, and every attempt must find a peer that reads.
  const isReadable = async () => {
    await oslo.peer.write("large", "x".repeat(200_000), TEXT).catch(() => {});
    const found = await statuses("/documents/note");
    assert(found.includes(200), "no peer serves reads");
    return found;
  };
  await until("all serve reads", async () => (await isReadable()).every((status) => status === 200));
  assert.equal(rome.saysAway(), false);
  // Two probes of the disk let each peer find that a small write fits.
  const failures = oslo.count("failed to commit");
  for (const end = Date.now() + 11_000; Date.now() < end; await sleep(200))
    assert.deepEqual(await isReadable(), [200, 200, 200]);
  assert(oslo.count("failed to commit") > failures);

  rome.free();
  await untilReady("only bern steps aside", 200, 200, 503);
  await write(rome, "repaired ".repeat(20_000));
  await untilReady("rome takes the users", 200, 503, 503);
  await shows("repaired ".repeat(20_000));
  for (const site of [oslo, bern]) site.free();
  await untilReady("all take users again", 200, 200, 200);
  const turns = sites.map((site) => site.count("turning clients away"));
  assert.deepEqual(turns, [1, 1, 2]);
  assert.deepEqual(
    sites.map((site) => site.count("promote the follower")),
    [0, 0, 0],
  );
}

async function spaces() {
  const listed = { spaces: { a: {}, b: {} } };
  const office = await startSite("office", listed);
  const [host, shop] = [
    await startSite("host", { ...listed, failoverWhenFull: true }),
    await startSite("shop", listed),
  ];
  for (const name of ["a/1", "b/1"]) await office.peer.write(name, "tea", TEXT);
  const isEverywhere = async (name) => (await statuses(`/documents/${name}`)).every((status) => status === 200);
  await until("all have both", async () => (await isEverywhere("a/1")) && isEverywhere("b/1"));
  for (const site of [shop, host]) await exhaust(site, office, "b/");
  await untilReady("only the peer with the option steps aside", 200, 503, 200);
  assert.deepEqual(await statuses("/documents/b/1"), [200, 503, 200]);
  assert.equal(host.peer.status().state, "ready");
  const healthOfHost = () =>
    office.peer
      .space("a")
      .status()
      .links.map(({ health }) => health?.state);
  await until("its other space invites no users", () => healthOfHost().includes("read-only"));
  await until("both spaces lack space", () => host.peer.space("a").status().problems.length > 0);
  assert.deepEqual([host.saysAway(), shop.saysAway()], [true, false]);
  host.free();
  await untilReady("it takes users again", 200, 200, 200);
  assert.equal(host.saysAway(), false);
}

/** A direct link on loopback is never metered. */
async function tunnelTo(peer) {
  const port = Number(new URL(peer.url).port);
  const server = createServer((near) => pipeline(near, createConnection(port, "127.0.0.1"), near, () => undefined));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `ws://127.0.0.1:${server.address().port}`;
}

async function siblings() {
  const key = join(root, "peer.key");
  const pem = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });
  writeFileSync(key, pem, { mode: 0o600 });
  const office = await startSite("office", { key, discovery: false });
  const shop = { key, discovery: false, peers: [office.peer.url] };
  const full = [
    await startSite("refusing", { ...shop, failoverWhenFull: false }),
    await startSite("metered", { ...shop, metered: true, peers: [await tunnelTo(office.peer)] }),
    await startSite("sibling", shop),
  ];
  await office.peer.write("note", "tea", TEXT);
  await until("all have it", async () => (await statuses("/documents/note")).every((status) => status === 200));
  for (const site of full) await exhaust(site, office);
  await untilReady("only the sibling steps aside", 200, 200, 200, 503);
  assert.deepEqual(
    full.map((site) => site.count("turning clients away")),
    [0, 0, 1],
  );
}

async function restart() {
  const site = await startSite("alone", { spaces: { a: {} }, keepUnlisted: true });
  const names = ["a/note", "note"];
  for (const name of names) await site.peer.write(name, "tea", TEXT);
  // These commits fit into the logs, but the database files can no longer grow to take them.
  for (const name of names) await site.peer.write(`${name}s`, "x".repeat(600_000), TEXT);
  await site.restartFull({ admin: "127.0.0.1:0", authors: true });
  for (const name of names) assert.equal(await site.get(`/documents/${name}s`), 200);
  site.free();
  for (const name of names) await site.peer.write(`${name}-later`, "x".repeat(100_000), TEXT);
}

await { oneThenAll, spaces, siblings, restart }[scenario]();
process.exit(0);
