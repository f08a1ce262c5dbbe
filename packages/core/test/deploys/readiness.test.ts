/** An ephemeral peer that is ready has the cluster's data: on a kept folder, behind a shared name, and in its index. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { freePort } from "@yarrow/testing/free-port";
import { LONG } from "@yarrow/testing/rounds";
import { FIRST_BUILD_MS } from "../../src/features/query/first-build.ts";
import { PROJECTION_FILE } from "../../src/features/query/projection-schema.ts";
import { schedulerOf } from "../delays.ts";
import { temporaryFolder, until } from "../peers.ts";
import { awaitedBy, BRIEF, namesAt, PATIENT, put, start, startReady, statusOf } from "./instances.ts";

const SOON_OVERDUE = { limits: { catchUpMs: 300 } };

/** Options for a peer whose only address leads to itself, as a name does that lists no other peer. */
async function alone(options) {
  const listen = `127.0.0.1:${await freePort()}`;
  return { ephemeral: BRIEF, listen, peers: [`ws://${listen}`], ...SOON_OVERDUE, ...options };
}

describe("a kept folder", () => {
  /** The folder lacks the settings, and its writer refuses links. */
  async function keepFolder(options) {
    const lasting = await start([], { spaces: options.spaces });
    const first = await startReady([lasting], options);
    await first.close();
    await put(lasting, "shop/settings");
    await lasting.pauseLinks(true);
    return { lasting, again: { ...options, ephemeral: PATIENT, data: first.data } };
  }

  const KINDS = [{}, { catchUp: true }, { spaces: { shop: {} } }];

  it.each(KINDS)("[EPH10] is ready only with the changes since its last run (%o)", async (options) => {
    const { lasting, again } = await keepFolder(options);
    const job = await start([lasting], again);
    expect(await awaitedBy(job)).toContain("a sync with its peers");
    expect([await statusOf(job, "/readyz"), await statusOf(job, "/documents/shop/settings")]).toEqual([503, 503]);
    await lasting.pauseLinks(false);
    await job.ready();
    expect(namesAt(job)).toEqual(["shop/settings"]);
    expect(await statusOf(job, "/readyz")).toBe(200);
  });

  it.each(KINDS)("[EPH11] serves users when it stays cut off, while ready() keeps waiting (%o)", async (options) => {
    const { lasting, again } = await keepFolder(options);
    const instance = await start([lasting], { ...again, ...SOON_OVERDUE });
    await until(async () => (await statusOf(instance, "/readyz")) === 200);
    expect(await statusOf(instance, "/documents/shop/settings")).toBe(404);
    expect(await awaitedBy(instance)).toContain("a sync with its peers");
    expect(instance.warnings.join()).toContain("has not synced since it started");
    await lasting.pauseLinks(false);
    await instance.ready();
    expect(namesAt(instance)).toEqual(["shop/settings"]);
  });

  it("[EPH2] asks its consumer group what was delivered while it was away", LONG, async () => {
    const delivered = [];
    const consume = (peer) => peer.consume("mail", ({ name }) => void delivered.push(name));
    const lasting = await start();
    const other = await consume(lasting);
    const first = await startReady([lasting]);
    await consume(first);
    await first.close();
    await put(lasting, "orders/1");
    await other.flush();
    await lasting.pauseLinks(true);

    const instance = await start([lasting], { ephemeral: PATIENT, data: first.data });
    const consumer = await consume(instance);
    // The consumer has now found its queue empty.
    await consumer.flush();
    await lasting.pauseLinks(false);
    await instance.ready();
    await other.stop();
    await put(instance, "orders/2");
    await consumer.flush();
    expect(delivered).toEqual(["orders/1", "orders/2"]);
  });

  it("[EPH11] makes users wait no longer for its consumers than for its sync", async () => {
    const { lasting, again } = await keepFolder({});
    const instance = await start([lasting], { ...again, ...SOON_OVERDUE });
    const release = schedulerOf(instance.peer).hold("consumers");
    await instance.consume("mail", () => undefined);
    await expect.poll(() => statusOf(instance, "/readyz")).toBe(200);
    release();
  });

  it("[EPH2] delivers for a flush without waiting for its sync", LONG, async () => {
    const { lasting, again } = await keepFolder({});
    const job = await start([lasting], { ...again, ephemeral: BRIEF, limits: { catchUpMs: 3_600_000 } });
    const delivered = [];
    const consumer = await job.consume("mail", ({ name }) => void delivered.push(name));
    await put(job, "orders/1");
    await consumer.flush();
    expect(delivered).toEqual(["orders/1"]);
  });

  it("[EPH10] does not wait in a space that its peer does not host", async () => {
    const lasting = await start([], { spaces: { shop: {} } });
    const options = { spaces: { shop: {}, wiki: {} }, limits: { catchUpMs: 3_600_000 } };
    const first = await startReady([lasting], options);
    await first.close();
    expect(await awaitedBy(await startReady([lasting], { ...options, data: first.data }))).toBeUndefined();
  });
});

describe("a name that lists only new instances", () => {
  it.each([undefined, { shop: {} }])("[EPH12] starts a cluster only with catchUp (spaces: %o)", async (spaces) => {
    const waiting = await start([], await alone({ spaces }));
    await until(async () => (await awaitedBy(waiting)).includes("set catchUp"));
    const first = await start([], await alone({ spaces, catchUp: true }));
    await first.ready();
    expect(first.warnings.join()).toContain("remove catchUp after the first deploy");
    expect(await awaitedBy(waiting)).toContain("set catchUp");
  });

  it("[EPH12] an instance with catchUp starts the cluster for those that are waiting without it", async () => {
    const options = await alone();
    const waiting = await start([], options);
    const first = await start([waiting], { ephemeral: BRIEF, catchUp: true });
    await Promise.all([first.ready(), waiting.ready()]);
    expect([first, waiting].map(({ warnings }) => warnings.join().includes("empty cluster"))).toEqual([true, false]);
  });

  it("[EPH12] a space that is added later needs no catchUp, while the host runs or at its next start", async () => {
    const options = await alone({ spaces: { shop: {} } });
    const first = await start([], { ...options, catchUp: true });
    await first.ready();
    await first.close();
    const host = await start([], { ...options, data: first.data, spaces: { shop: {}, wiki: {} } });
    await host.ready();

    const lasting = await start([], { spaces: { shop: {} } });
    const { listen, peers } = await alone();
    const instance = await startReady([lasting], { listen, spaces: { shop: {} }, ...SOON_OVERDUE });
    await instance.setSpaces({ shop: {}, wiki: { peers } });
    await instance.ready();
    expect([await statusOf(host, "/wiki/readyz"), await statusOf(instance, "/wiki/readyz")]).toEqual([200, 200]);
  });
});

describe("the index of an ephemeral peer", () => {
  /** The projection makes no pass after its first one until `release` is called. */
  async function startHeld(options) {
    const lasting = await start();
    await put(lasting, "orders/1", { state: "open" });
    await lasting.pauseLinks(true);
    const instance = await start([lasting], { ephemeral: PATIENT, ...options });
    await until(() => instance.status().query.state === "ready");
    const release = schedulerOf(instance.peer).hold("projection");
    await lasting.pauseLinks(false);
    await until(async () => (await awaitedBy(instance))?.includes("its index for queries"));
    return { instance, release };
  }

  it.each([{ indexes: ["state"] }, { query: true }])("[EPH13] is built before it is ready (%o)", async (options) => {
    const { instance, release } = await startHeld(options);
    expect(await statusOf(instance, "/readyz")).toBe(503);
    release();
    await instance.ready();
    expect(instance.status().query).toMatchObject({ state: "ready", lagMs: 0 });
    schedulerOf(instance.peer).hold("projection");
    await put(instance, "orders/2", { state: "open" });
    expect(await statusOf(instance, "/readyz")).toBe(200);
  });

  it("[EPH13] holds back readiness for a minute at most", async () => {
    const { instance } = await startHeld({ indexes: ["state"] });
    // The minute begins once the last batch of the sync is on the disk.
    await put(instance, "orders/2");
    schedulerOf(instance.peer).advance(FIRST_BUILD_MS);
    expect(await awaitedBy(instance)).toBeUndefined();
  });

  it("[EPH13] does not hold back a close", async () => {
    const { instance } = await startHeld({ indexes: ["state"] });
    await expect(instance.close()).resolves.toBeUndefined();
  });

  it("[EPH13] holds nothing back if it fails", async () => {
    const data = temporaryFolder();
    await (await start([], { data })).close();
    mkdirSync(join(data, PROJECTION_FILE, "in-the-way"), { recursive: true });
    const instance = await startReady([], { data, indexes: ["state"] });
    expect(instance.status().query.state).toBe("failing");
  });

  it("[EPH13] is still built on demand at other peers", async () => {
    const peers = [await start([], { indexes: ["state"] }), await startReady([])];
    expect(peers.map((peer) => peer.status().query.state)).toEqual(["idle", "idle"]);
  });
});
