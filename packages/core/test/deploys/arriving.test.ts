import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { readAdminToken } from "../../src/http/admin-token.ts";
import { restoreBackup } from "../../src/index.ts";
import { settle, temporaryFolder, until } from "../peers.ts";
import {
  awaitedBy,
  BRIEF,
  namesAt,
  NOWHERE,
  openLinks,
  PATIENT,
  put,
  start,
  startReady,
  statusOf,
} from "./instances.ts";

async function startPaused(options) {
  const old = await start([], options);
  await put(old, "shop/settings");
  await old.pauseLinks(true);
  return old;
}

describe("ready", () => {
  it("[FIL6] resolves at once without peers, and otherwise with the documents", async () => {
    const old = await startPaused();
    expect(await awaitedBy(old)).toBeUndefined();
    const next = await start([old]);
    expect(await awaitedBy(next)).toContain(`its initial sync (${old.url}`);
    await old.pauseLinks(false);
    await next.ready();
    expect(namesAt(next)).toEqual(["shop/settings"]);
  });

  it("[FIL6] ends with a signal, a timeout or the peer", async () => {
    const peer = await start([NOWHERE]);
    await expect(peer.ready({ signal: AbortSignal.abort("enough") })).rejects.toBe("enough");
    await expect(peer.ready({ signal: AbortSignal.timeout(1) })).rejects.toThrow(NOWHERE);
    await expect(peer.ready({ timeoutMs: 1 })).rejects.toMatchObject({ code: "YARROW_TIMEOUT" });
    await expect(peer.ready({ timeoutMs: "1s" })).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
    await Promise.all([expect(peer.ready()).rejects.toMatchObject({ code: "YARROW_PEER_CLOSED" }), peer.close()]);
  });

  it("[FIL7] giving up is not completing: not after a restart, and not for those that sync with that peer", async () => {
    const old = await startPaused();
    const first = await start([old]);
    await first.skipInitialSync();
    await first.close();
    const again = await start([old], { data: first.data });
    const lasting = await start([again]);
    const instance = await start([again], { ephemeral: PATIENT });
    await until(() => [lasting, instance].every((one) => one.status().links.some(({ equal }) => equal)));
    expect([again, lasting, instance].map((one) => one.status().state)).toEqual(["ready", "joining", "joining"]);
    for (const one of [again, lasting, instance]) expect(await awaitedBy(one)).toContain("initial sync");

    await old.pauseLinks(false);
    for (const one of [again, lasting, instance]) {
      await one.ready();
      expect(namesAt(one)).toEqual(["shop/settings"]);
    }
    await again.close();
    expect(await awaitedBy(await start([NOWHERE], { data: first.data }))).toBeUndefined();
  });

  it.each([false, BRIEF])(
    "[FIL3, FIL7] new peers start a cluster although one came much earlier (%o)",
    async (ephemeral) => {
      const first = await start([NOWHERE], { ephemeral });
      if (!ephemeral) await first.skipInitialSync();
      await put(first, "early");
      const second = await start([first], { advertise: [NOWHERE], ephemeral });
      await Promise.all([first.ready(), second.ready()]);
      expect(namesAt(second)).toEqual(["early"]);
    },
  );

  it("[FIL8] a close with writes that no peer has warns", async () => {
    const all = await Promise.all([start([NOWHERE]), start(), start([NOWHERE])]);
    for (const writing of all.slice(0, 2)) await put(writing, "a");
    await Promise.all(all.map((one) => one.close()));
    const counts = all.map(({ warnings }) => warnings.filter((line) => line.includes("without having linked")).length);
    expect(counts).toEqual([1, 0, 0]);
  });

  it("[FIL9] the first scheduled backup has the documents, and history does not deny an older one", async () => {
    const old = await startPaused();
    const folder = temporaryFolder();
    const next = await start([old], { backups: { folder, everyMs: 86_400_000, keep: 1 } });
    const before = new Date();
    await until(() => next.status().links[0].trouble !== undefined);
    await old.pauseLinks(false);
    await until(() => next.status().backup.taken > 0);
    const data = join(temporaryFolder(), "restored");
    await restoreBackup(join(folder, readdirSync(folder)[0]), data);
    expect(namesAt(await start([], { data, apart: true }))).toEqual(["shop/settings"]);
    await expect(next.revert("shop/settings", before)).rejects.toThrow("this peer did not have shop/settings");
  });
});

describe("an ephemeral peer that arrives", () => {
  it.each([undefined, { shop: {} }])(
    "[EPH1] serves only operators until its initial sync (spaces: %o)",
    async (spaces) => {
      const old = await startPaused({ spaces });
      const next = await start([old, NOWHERE], { ephemeral: PATIENT, spaces, admin: "127.0.0.1:0", catchUp: true });
      const paths = ["/healthz", "/readyz", "/documents/shop/settings", "/documents"];
      const statuses = () => Promise.all(paths.map((path) => statusOf(next, path)));
      expect(await statuses()).toEqual([200, 503, 503, 503]);
      const headers = { authorization: `Bearer ${readAdminToken(next.data)}` };
      expect((await fetch(`${next.adminUrl}/links`, { headers })).status).toBe(200);
      await old.pauseLinks(false);
      await next.ready();
      expect(await statuses()).toEqual([200, 200, 200, 200]);
      expect(next.warnings.join()).not.toContain("ready anyway");
    },
  );

  it.each([false, BRIEF])(
    "[FIL6, EPH1] waits for every space, except one that no peer hosts (%o)",
    async (ephemeral) => {
      const old = await start([], { spaces: { shop: {} } });
      const adding = await start([old], { ephemeral, spaces: { shop: {}, wiki: {} } });
      await adding.ready();
      expect(await statusOf(adding, "/documents/wiki/home")).toBe(404);

      const unsure = await start([old], { ephemeral, spaces: { shop: {}, wiki: { peers: [old.url, NOWHERE] } } });
      await unsure.space("shop").ready();
      await until(() =>
        unsure
          .space("wiki")
          .status()
          .links.every(({ trouble }) => trouble),
      );
      expect(await awaitedBy(unsure)).toContain("space wiki: its initial sync");
      expect(await statusOf(unsure, "/readyz")).toBe(ephemeral ? 503 : 200);
    },
  );

  it("[EPH9] finds the other new instances in a space that their configured peer does not host", async () => {
    const old = await start([], { spaces: { shop: {} } });
    const options = { spaces: { shop: {}, wiki: {} } };
    const first = await startReady([old], options);
    await put(first, "wiki/home");
    const second = await startReady([old], { ...options, ephemeral: BRIEF });
    await first.close();
    expect(namesAt(second, "wiki/")).toEqual(["wiki/home"]);
    await expect
      .poll(() =>
        second
          .space("wiki")
          .status()
          .links.map(({ url }) => url),
      )
      .toEqual([`${old.url}/wiki`]);
  });

  it("[FIL6] takes neither a failed space nor a wrong cluster name for a space that is not hosted", async () => {
    const data = temporaryFolder();
    await start([], { data: join(data, "spaces", "locked") });
    const old = await start([], { data, spaces: { locked: {}, shop: {} } });
    const waiting = await start([old], { ephemeral: BRIEF, spaces: { locked: {} } });
    const mistyped = await start([old], { ephemeral: BRIEF, cluster: "servcie", spaces: { shop: {} } });
    let refusals = 0;
    mistyped.on("fact", ({ kind }) => (refusals += Number(kind === "link-refused")));
    await until(() => refusals > 5 && waiting.space("locked").status().links[0].trouble?.code === "HTTP_503");
    for (const one of [waiting, mistyped]) expect(await awaitedBy(one)).toContain("initial sync");
  });

  it("[EPH2] asks its consumer group before it is ready, whatever the deliveries do", LONG, async () => {
    const delivered = [];
    const handle = ({ name }) => (name === "orders/7" ? Promise.reject(new Error("no")) : void delivered.push(name));
    let old = await start();
    await old.consume("mail", handle, { debounceMs: 0 });
    await old.writeRecords(Array.from({ length: 600 }, (_, at) => ({ name: `orders/${at}`, value: { at } })));
    await until(() => delivered.length === 599);
    const witness = await start([old]);
    let consumer;
    for (const isLate of [false, true]) {
      const next = await start([old, witness], { ephemeral: PATIENT });
      if (isLate) await next.ready();
      consumer = await next.consume("mail", handle, { debounceMs: 0 });
      expect(next.status().state).toBe("joining");
      await next.ready();
      expect(next.status().consumers[0].waiting).toBe(1);
      await old.close();
      old = next;
    }
    await put(old, "orders/new");
    await consumer.flush("orders/new");
    expect(delivered.slice(599)).toEqual(["orders/new"]);
  });
});

it.each([true, false])(
  "[EPH8] an ephemeral peer is not remembered once it has gone (discovery: %s)",
  async (discovery) => {
    const lasting = await start([], { discovery });
    const [closed, vanished] = await Promise.all(["a", "b"].map((name) => startReady([lasting], { discovery, name })));
    const next = await startReady([lasting, closed, vanished], { discovery });
    await until(() => openLinks(next) === 3);
    await settle(lasting.peer, closed.peer, vanished.peer, next.peer);
    await closed.close();
    // Without a farewell, as after a kill.
    await vanished.pauseLinks(true);
    await vanished.close();
    for (const one of [lasting, next]) {
      await expect.poll(() => one.status().links.map(({ state }) => state)).toEqual(["open"]);
      expect((await one.verify()).missing).toEqual([]);
    }
    await lasting.close();
    expect((await start([], { data: lasting.data, discovery })).status().links).toEqual([]);
  },
);
