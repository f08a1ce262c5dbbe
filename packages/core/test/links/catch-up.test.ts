/**
 * Catch-up readiness with real peers. Pods listen on one port of several loopback addresses, and only the answers of the
 * system's resolver are replaced.
 */
import dns from "node:dns";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { callbackify } from "node:util";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { ensureKeyFile } from "../../src/members/key-file.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

const NEVER = { catchUpMs: 600_000 };
/** Without catch-up, these limits would end the initial sync at once. */
const SOON = { catchUpMs: 300, fillAloneMs: 1, fillStuckMs: 1 };

let records;
let port;
let key;
const ip = (index) => `127.0.0.${11 + index}`;
const service = () => `ws://pods.test:${port}`;
const nameOf = (index) => `ws://pod-${index}.test:${port}`;

beforeEach(async () => {
  records = new Map();
  key = join(temporaryFolder(), "key");
  ensureKeyFile(key);
  const probe = await startPeer({ listen: `${ip(0)}:0` });
  port = new URL(probe.url).port;
  await probe.close();
  const [real, realPromise] = [dns.lookup, dns.promises.lookup];
  const answer = async (host) => {
    if (!records.has(host)) throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: "ENOTFOUND" });
    return records.get(host).map((address) => ({ address, family: address.includes(":") ? 6 : 4 }));
  };
  dns.promises.lookup = (host, options) => (host.endsWith(".test") ? answer(host) : realPromise(host, options));
  dns.lookup = (host, options, done) =>
    host.endsWith(".test") ? callbackify(answer)(host, done) : real(host, options, done);
  syncBuiltinESMExports();
  onTestFinished(() => {
    [dns.lookup, dns.promises.lookup] = [real, realPromise];
    syncBuiltinESMExports();
  });
});

function publish(...indexes) {
  records.set("pods.test", indexes.map(ip));
  for (const index of indexes) records.set(`pod-${index}.test`, [ip(index)]);
}

async function startPod(index, options = {}) {
  const facts = [];
  const log = ({ fields }) => facts.push(fields.fact);
  const common = { key, cluster: "pods", catchUp: true, peers: [service()], limits: NEVER, log };
  const pod = await startPeer({ ...common, listen: `${ip(index)}:${port}`, advertise: [nameOf(index)], ...options });
  return Object.assign(pod, { facts });
}

async function write(peer, name, text = name) {
  await using note = await peer.open(name);
  note.doc.getText("body").insert(0, text);
  await note.saved();
}

async function folderWith(name) {
  const data = temporaryFolder();
  const peer = await startPeer({ data, cluster: "pods" });
  await write(peer, name);
  await peer.close();
  return data;
}

async function readiness(peer) {
  const response = await fetch(`${peer.url.replace("ws", "http")}/readyz`);
  return `${response.status} ${(await response.json()).status}`;
}

/** The counts in the status may be one disk sync old. */
const held = (peer) => peer.documents().length;
const isReady = (peer) => peer.status().state === "ready";
const awaited = (peer) => peer.status().catchingUp?.waitingFor;
const linked = (peer) => peer.status().links.filter(({ state }) => state === "open").length;

describe("catch-up", () => {
  it("[POD4] waits for a round with every address of the name, and then ignores link loss", LONG, async () => {
    publish(0, 1, 2);
    const b = await startPod(1, { data: await folderWith("b"), discovery: false });
    const a = await startPod(0, { data: await folderWith("a"), discovery: false });
    await expect.poll(() => awaited(a)).toEqual([{ url: service(), address: ip(2), state: "unlinked" }]);
    expect(await readiness(a)).toBe("503 catching up: waiting for 1 peer to link");
    const c = await startPod(2, { data: await folderWith("c"), peers: [], discovery: false });
    await until(() => isReady(a));
    expect([held(a), a.status().catchingUp]).toEqual([3, undefined]);
    await expect.poll(() => a.facts).toContain("caught-up");
    await Promise.all([b.close(), c.close()]);
    await until(() => linked(a) === 0);
    expect(await readiness(a)).toBe("200 ready");
  });

  it("[POD4] does not count a link until its round has finished", async () => {
    publish(0, 1);
    const b = await startPod(1, { peers: [] });
    await write(b, "large", "x".repeat(2_000_000));
    await b.limitLink(nameOf(0), 16_384);
    const a = await startPod(0, { data: await folderWith("a") });
    await expect.poll(() => awaited(a)).toMatchObject([{ address: ip(1), state: "syncing" }]);
    await b.limitLink(nameOf(0), undefined);
    await until(() => isReady(a));
    expect(held(a)).toBe(2);
  });

  it("[POD5] lets a folder with data go ahead after the time limit", async () => {
    const a = await startPod(0, { data: await folderWith("a"), limits: SOON });
    await until(() => isReady(a));
    await expect.poll(() => a.facts).toContain("catch-up-timed-out");
  });

  it("[POD5] lets a folder that was restored from the archive go ahead too", LONG, async () => {
    const archive = { url: pathToFileURL(temporaryFolder()).href, restoreIfEmpty: true };
    const lost = await startPeer({ cluster: "pods", archive });
    await write(lost, "archived");
    await until(() => lost.status().archive.isComplete);
    await lost.close();
    const a = await startPod(0, { archive, limits: SOON });
    await until(() => isReady(a));
    expect(held(a)).toBe(1);
  });

  it.each([
    ["has an address", [0, 1, 2], () => [service()], "1 peer to link"],
    ["has no DNS record", [0, 1], () => [0, 1, 2].map(nameOf), "1 host name to resolve"],
  ])(
    "[POD5] keeps two empty pods unready while the pod with data is down and %s",
    LONG,
    async (_, up, peers, reason) => {
      publish(...up);
      const options = { peers: peers(), limits: SOON };
      const empty = [await startPod(0, options), await startPod(1, options)];
      await until(() => empty.every((pod) => linked(pod) === 1 && pod.facts.includes("catch-up-overdue")));
      for (const pod of empty) await expect.poll(() => readiness(pod)).toBe(`503 catching up: waiting for ${reason}`);
      publish(0, 1, 2);
      const c = await startPod(2, { ...options, data: await folderWith("c") });
      await until(() => empty.every(isReady));
      expect([...empty, c].map(held)).toEqual([1, 1, 1]);
    },
  );

  it("[POD5] keeps an isolated empty pod unready across a restart, until it has had one round", async () => {
    publish(0, 1, 2);
    const options = { data: temporaryFolder(), limits: SOON };
    const first = await startPod(0, options);
    await until(() => first.facts.includes("catch-up-overdue"));
    await first.close();
    const a = await startPod(0, options);
    await until(() => a.facts.includes("catch-up-overdue"));
    expect(isReady(a)).toBe(false);
    await startPod(1, { data: await folderWith("b") });
    await until(() => isReady(a));
    expect(held(a)).toBe(1);
  });

  it("[POD5] does not take an empty peer outside the release for the pods' data", async () => {
    publish(0, 1);
    const a = await startPod(0, { limits: SOON });
    const outsider = await startPeer({ key, cluster: "pods", peers: [a.url] });
    await outsider.skipInitialSync();
    await until(() => isReady(outsider) && a.status().links.some(({ equal }) => equal));
    await until(() => a.facts.includes("catch-up-overdue"));
    expect(a.status().filling).toBeDefined();
  });

  it.each([1, 3])("[POD6] makes %i new pods ready without the time limit if each is listed by name", async (count) => {
    const indexes = [0, 1, 2].slice(0, count);
    const pods = await Promise.all(indexes.map((index) => startPod(index, { peers: indexes.map(nameOf) })));
    if (count > 1) publish(...indexes);
    for (const pod of pods) await expect.poll(() => readiness(pod)).toBe("200 ready");
  });

  it.each([1, 3])("[POD6] makes %i new pods behind one name ready after the time limit", async (count) => {
    const indexes = [0, 1, 2].slice(0, count);
    publish(...indexes);
    const pods = await Promise.all(indexes.map((index) => startPod(index, { limits: SOON })));
    for (const pod of pods) await expect.poll(() => readiness(pod)).toBe("200 ready");
  });

  it("[POD6] waits for a DNS record that appears late", async () => {
    publish(0, 1);
    const empty = [await startPod(0), await startPod(1)];
    await startPod(2, { data: await folderWith("c"), peers: [] });
    await until(() => empty.every((pod) => linked(pod) === 1 && awaited(pod)?.length === 0));
    expect(await readiness(empty[0])).toContain("confirmation that all peers are new");
    publish(0, 1, 2);
    await until(() => empty.every(isReady));
    expect(empty.map(held)).toEqual([1, 1]);
  });

  it("ignores an address family in which no pod listens", async () => {
    publish(0, 1);
    records.set("pods.test", ["::1", ip(0), ip(1)]);
    await startPod(1, { data: await folderWith("b") });
    const a = await startPod(0);
    await until(() => isReady(a));
    expect(held(a)).toBe(1);
  });

  it("fills a follower from the writers, and does not make a writer wait for a round with a follower", async () => {
    publish(0, 1);
    const writer = await startPod(0, { data: await folderWith("a") });
    const follower = await startPod(1, { role: "follower" });
    await until(() => isReady(writer) && isReady(follower));
    expect(held(follower)).toBe(1);
  });

  it("[POD91] makes a process with spaces wait for every space, over links with the shared key", async () => {
    publish(0, 1);
    const options = { spaces: { one: {}, two: {} }, peers: [0, 1].map(nameOf) };
    const a = await startPod(0, options);
    expect(await readiness(a)).toMatch(/^503 /);
    const b = await startPod(1, options);
    for (const pod of [a, b]) await expect.poll(() => readiness(pod)).toBe("200 ready");
    for (const name of ["one/x", "two/x"]) await write(b, name);
    await a.close();
    const replaced = await startPod(0, { ...options, peers: [service()] });
    await expect.poll(() => readiness(replaced)).toBe("200 ready");
    expect(held(replaced)).toBe(2);
    expect(replaced.space("one").status().links).toContainEqual(expect.objectContaining({ protection: "peers" }));
  });

  it("has nothing to wait for without peers, or in isolated mode", async () => {
    expect(isReady(await startPod(0, { peers: [] }))).toBe(true);
    expect(isReady(await startPod(1, { apart: true }))).toBe(true);
  });
});
