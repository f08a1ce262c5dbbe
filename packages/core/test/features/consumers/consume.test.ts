import fs from "node:fs";
import { join } from "node:path";
import { RESERVED_PREFIX } from "@yarrow/replica";
import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { restoreBackup } from "../../../src/backup/offline.ts";
import { ServedNames } from "../../../src/scopes/served-names.ts";
import { Backlog } from "../../../src/features/consumers/backlog.ts";
import { CONSUMER_PAGE_ROWS, CONSUMER_QUEUE_MAX } from "../../../src/features/consumers/consumer-limits.ts";
import { rootsEqual, settle, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { byName, statusOf, write, writeMany } from "./receiver.ts";

/** Consumes on each peer into one list. `isDown` makes the handler fail. */
function recorder(options = {}) {
  const record = {
    events: [],
    isDown: (_peer) => false,
    names: () => record.events.map(({ name }) => name).sort(byName),
    join: (peer, more = {}) => {
      const handler = (event) => {
        if (record.isDown(peer)) throw new Error("down");
        record.events.push(event);
      };
      return peer.consume("index", handler, { debounceMs: 0, ...options, ...more });
    },
  };
  return record;
}

async function startGroup(count, record) {
  const peers = await startLine(count);
  for (const peer of peers) await record.join(peer);
  await until(() => peers.every((peer) => statusOf(peer).peers === count));
  await settle(...peers);
  return peers;
}

describe("one peer", () => {
  test("a new group gets the changes of this run under its prefix, and older documents only on request", async () => {
    const data = temporaryFolder();
    const first = await startPeer({ data });
    await write(first, "team/old");
    await first.close();
    const peer = await startPeer({ data });
    await Promise.all([write(peer, "team/new"), write(peer, "other")]);
    const record = recorder({ prefix: "team/" });
    await record.join(peer);
    await settle(peer);
    expect(record.names()).toEqual(["team/new"]);
    const all = [];
    await peer.consume("all", ({ name }) => all.push(name), { existing: true });
    await settle(peer);
    expect(all).toHaveLength(3);
    expect(all).toContain("team/old");
  });

  test("a burst of edits is one event, and a document that never rests is reported after maxWaitMs", async () => {
    const peer = await startPeer();
    const record = recorder({ debounceMs: 3_600_000, maxWaitMs: 1_000 });
    await record.join(peer);
    let edits = 0;
    await until(async () => (await write(peer, "a"), edits++, record.events.length > 0));
    expect(record.events.length).toBeLessThan(edits);
  });

  test("a change made while its event is being handled is reported afterwards", async () => {
    const peer = await startPeer();
    const seen = [];
    const handler = async ({ fingerprint }) => void (seen.push(fingerprint) === 1 && (await write(peer, "a", "y")));
    await peer.consume("index", handler, { debounceMs: 0 });
    await write(peer, "a");
    await settle(peer);
    expect(seen).toHaveLength(2);
    expect(seen[1]).toBe(peer.documents()[0].fingerprint);
  });

  test("[HOOK3] undelivered events survive a restart, and delivered ones are not repeated", async () => {
    const data = temporaryFolder();
    const record = recorder();
    const first = await startPeer({ data });
    await record.join(first);
    await write(first, "delivered");
    await settle(first);
    record.isDown = (peer) => peer === first;
    await write(first, "failed");
    await until(() =>
      first.status().problems.some(({ detail }) => detail === "group index: cannot deliver failed: down"),
    );
    await first.close();
    const second = await startPeer({ data });
    await record.join(second);
    await settle(second);
    expect(record.names()).toEqual(["delivered", "failed"]);
  });

  test("[HOOK3] changes that have left the history window are still reported, and only those", async () => {
    const peer = await startPeer({ historyMs: 0 });
    const record = recorder();
    const consumer = await record.join(peer);
    await Promise.all([write(peer, "unchanged"), write(peer, "deleted")]);
    await settle(peer);
    await consumer.stop();
    const since = peer.cursor();
    await Promise.all([write(peer, "changed"), peer.delete("deleted")]);
    await until(async () => {
      await peer.compact();
      const first = peer.changes({ since })[Symbol.asyncIterator]().next();
      return (await first.catch(({ code }) => code)) === "YARROW_CURSOR_LOST";
    });
    record.events = [];
    await record.join(peer);
    await settle(peer);
    expect(record.names()).toEqual(["changed", "deleted"]);
  });

  test("[HOOK3] a damaged cursor reports everything, and a rolled-back database misses nothing", async () => {
    const [data, old] = [temporaryFolder(), temporaryFolder()];
    const record = recorder();
    const run = async (folder, names) => {
      const peer = await startPeer({ data: folder });
      record.events = [];
      for (const name of names) await write(peer, name);
      await record.join(peer);
      await settle(peer);
      await peer.close();
      return record.names();
    };
    await run(data, ["a"]);
    fs.cpSync(data, old, { recursive: true });
    await run(data, ["b", "c", "d"]);
    fs.copyFileSync(join(data, "consumer-index.json"), join(old, "consumer-index.json"));
    expect(await run(old, ["e"])).toEqual(["a", "e"]);
    fs.writeFileSync(join(data, "consumer-index.json"), "");
    expect(await run(data, [])).toEqual(["a", "b", "c", "d"]);
  });

  test(
    "[HOOK5] a restored copy delivers nothing while isolated, and everything once it is the only peer",
    LONG,
    async () => {
      const [file, data] = [join(temporaryFolder(), "backup.db"), join(temporaryFolder(), "restored")];
      const original = await startPeer();
      await write(original, "a");
      await original.backup(file);
      await restoreBackup(file, data);
      const peer = await startPeer({ data });
      const record = recorder();
      await record.join(peer);
      await until(() => statusOf(peer).waiting === 1 && peer.status().problems.length > 0);
      expect(statusOf(peer)).toMatchObject({ heldBy: "apart", delivered: 0 });
      await peer.pauseLinks(false);
      await until(() => record.events.length === 1 && peer.status().problems.length === 0);
    },
  );

  test("[HOOK4] the queue stays bounded while the handler hangs, and everything arrives afterwards", LONG, async () => {
    const peer = await startPeer({ durability: "normal" });
    const { promise, resolve } = Promise.withResolvers();
    const started = [];
    await peer.consume("index", ({ name }) => (started.push(name), promise), { timeoutMs: 600_000 });
    const names = await writeMany(peer, "a", CONSUMER_QUEUE_MAX + 2 * CONSUMER_PAGE_ROWS);
    await until(() => statusOf(peer).waiting >= CONSUMER_QUEUE_MAX && started.length > 0);
    expect(statusOf(peer).waiting).toBeLessThan(CONSUMER_QUEUE_MAX + CONSUMER_PAGE_ROWS);
    expect(started).toHaveLength(8);
    resolve();
    await until(() => started.length >= names.length);
    expect(started.sort(byName)).toEqual(names);
  });

  test("[HOOK5] reserved documents are never queued", () => {
    const rows = ["a", `${RESERVED_PREFIX}c/1`].map((name) => ({ name, key: name, incarnation: 1, lastSequence: 1 }));
    const store = {
      listBoots: () => [{ epoch: "1", firstSequence: 2 }],
      lastSequence: () => 1,
      readPhase: () => undefined,
      listDocuments: () => rows,
      countQuarantined: () => 0,
    };
    const backlog = new Backlog(
      { store, names: new ServedNames(), file: join(temporaryFolder(), "c"), scope: "", prefix: "", existing: true },
      0,
    );
    backlog.read(0);
    expect([...backlog.queue.keys()]).toEqual(["a"]);
  });

  test("closing the peer aborts a running handler, and bad calls are rejected", LONG, async () => {
    const peer = await startPeer();
    const signals = [];
    await peer.consume("index", (_, { signal }) => new Promise(() => signals.push(signal)), { debounceMs: 0 });
    const nothing = () => {};
    for (const call of [
      ["Index", nothing],
      ["webhook", nothing],
      ["a/b", nothing],
      ["a"],
      ["a", nothing, { prefx: "" }],
    ]) {
      await expect(peer.consume(...call)).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
    }
    await write(peer, "a");
    await until(() => signals.length === 1);
    await peer.close();
    expect(signals[0].aborted).toBe(true);
    await expect(peer.consume("late", nothing)).rejects.toMatchObject({ code: "YARROW_PEER_CLOSED" });
  });
});

describe("several peers", () => {
  test("[HOOK8] a closing peer tells its group of a whole burst of deliveries", async () => {
    const [leaving, staying] = await startLine(2);
    const burst = 200;
    const allStarted = Promise.withResolvers();
    let started = 0;
    const handler = () => {
      if (++started === burst) allStarted.resolve();
      return allStarted.promise;
    };
    const waiting = { debounceMs: 3_600_000 };
    await leaving.consume("index", handler, { ...waiting, concurrency: burst });
    const record = recorder(waiting);
    const consumer = await record.join(staying);
    await until(() => statusOf(leaving).peers === 2 && statusOf(staying).peers === 2);
    await writeMany(leaving, "orders/", burst);
    await until(() => statusOf(staying).waiting === burst);
    await leaving.close();
    await consumer.flush();
    expect(started).toBe(burst);
    expect(record.names()).toEqual([]);
  });

  test(
    "[HOOK6] another peer repeats the final state for a site that can no longer reach the receiver",
    LONG,
    async () => {
      const record = recorder();
      const [here, there] = await startGroup(2, record);
      await write(here, "a");
      await settle(here, there);
      await there.pauseLinks(true);
      await here.delete("a");
      await settle(here);
      expect(record.events.at(-1).type).toBe("document.deleted");
      await write(there, "a");
      await settle(there);
      expect(record.events.at(-1).type).toBe("document.updated");
      record.isDown = (peer) => peer === there;
      await there.pauseLinks(false);
      await until(() => record.events.at(-1).type === "document.deleted" && statusOf(there).waiting === 0);
      expect(new Set(record.events.map(({ id }) => id)).size).toBe(record.events.length);
    },
  );

  test("[HOOK6] a deletion has an id of its own if another site may have reported it before this site's edit", async () => {
    const record = recorder();
    const [here, there] = await startGroup(2, record);
    await write(here, "a");
    await settle(here, there);
    await there.pauseLinks(true);
    await here.delete("a");
    await settle(here);
    expect(record.events.at(-1).type).toBe("document.deleted");
    await write(there, "a");
    await settle(there);
    expect(record.events.at(-1).type).toBe("document.updated");
    await there.delete("a");
    await settle(there);
    expect(record.events.at(-1).type).toBe("document.deleted");
    expect(new Set(record.events.map(({ id }) => id)).size).toBe(record.events.length);
  });

  test(
    "[HOOK6] a deletion is repeated after an outage, even if the consumer that reported it has restarted",
    LONG,
    async () => {
      const record = recorder();
      const [here, there] = await startLine(2);
      const consumers = [await record.join(here), await record.join(there)];
      await write(here, "a");
      await settle(here, there);
      await there.pauseLinks(true);
      await here.delete("a");
      await settle(here);
      expect(record.events.at(-1).type).toBe("document.deleted");
      await write(there, "a");
      await settle(there);
      expect(record.events.at(-1).type).toBe("document.updated");
      await Promise.all(consumers.map((consumer) => consumer.stop()));
      await there.pauseLinks(false);
      await settle(here, there);
      for (const peer of [here, there]) await record.join(peer);
      await settle(here, there);
      expect(record.events.at(-1)).toMatchObject({ name: "a", type: "document.deleted" });
    },
  );

  test(
    "[HOOK2] a group gets each event once, also across a partition, and coordination stores nothing",
    LONG,
    async () => {
      const record = recorder({ debounceMs: 1_000 });
      const [a, b, c] = await startGroup(3, record);
      const names = (await Promise.all([a, b, c].map((peer, index) => writeMany(peer, `p${index}/`, 200)))).flat();
      await settle(a, b, c);
      await c.pauseLinks(true);
      await until(() => statusOf(c).peers === 1 && statusOf(a).peers === 2 && statusOf(b).peers === 2);
      names.push(...(await writeMany(a, "left", 50)), ...(await writeMany(c, "right", 50)));
      await Promise.all([settle(a, b), settle(c)]);
      await c.pauseLinks(false);
      await settle(a, b, c);
      expect(record.names()).toEqual(names.sort(byName));
      expect(a.status()).toMatchObject({ sessions: 0, documents: { alive: names.length } });
    },
  );

  test("[HOOK2, HOOK90] a follower takes over from a writer that cannot reach the receiver", LONG, async () => {
    const record = recorder();
    const [writer, follower] = await startGroup(2, record);
    await follower.setRole("follower");
    await until(() => writer.status().links.some(({ role }) => role === "follower") && statusOf(writer).peers === 2);
    record.isDown = (peer) => peer === writer;
    const names = await writeMany(writer, "a", 100);
    await settle(writer, follower);
    expect(record.names()).toEqual(names);
    await until(() => writer.status().problems.length === 0);
  });

  test(
    "[HOOK5, HOOK90] a joining peer repeats nothing, but takes over what was undelivered when it joined",
    LONG,
    async () => {
      const data = temporaryFolder();
      const before = await startPeer({ data, cluster: "test" });
      await writeMany(before, "older-than-the-group", 300);
      await before.close();
      const first = await startPeer({ data, cluster: "test" });
      const record = recorder();
      await record.join(first);
      const delivered = await writeMany(first, "delivered", 300);
      await settle(first);
      record.isDown = (peer) => peer === first;
      await write(first, "undelivered");
      const joiner = await startPeer({ peers: [first.url] });
      await record.join(joiner);
      await settle(first, joiner);
      expect(record.names()).toEqual([...delivered, "undelivered"]);
    },
  );

  test("[HOOK90] a peer that lost its folder and has no group to ask reports every document", LONG, async () => {
    const source = await startPeer({ cluster: "test" });
    const names = await writeMany(source, "a", 20);
    const peer = await startPeer({ peers: [source.url] });
    const record = recorder();
    await record.join(peer);
    await until(() => record.events.length >= names.length);
    expect(record.names()).toEqual(names);
  });

  test("a peer that enables a group later does not confirm events that it never delivered", LONG, async () => {
    const data = temporaryFolder();
    const first = await startPeer({ cluster: "test" });
    const record = recorder();
    record.isDown = () => true;
    await record.join(first);
    await write(first, "a");
    const before = await startPeer({ data, peers: [first.url] });
    await until(() => rootsEqual([first, before]) && before.status().filling === undefined);
    await before.close();
    await record.join(await startPeer({ data, peers: [first.url] }));
    await until(() => statusOf(first).peers === 2);
    const { failures } = statusOf(first);
    await until(() => statusOf(first).failures > failures);
    record.isDown = () => false;
    await until(() => record.events.length > 0);
    expect(record.names()).toEqual(["a"]);
  });

  test("[HOOK1] an event's token makes another peer wait for that state", LONG, async () => {
    const [a, b] = await startLine(2);
    const record = recorder();
    await record.join(a);
    await write(a, "a", "hello");
    await settle(a, b);
    expect(record.events).toHaveLength(1);
    for (const change of [(doc) => doc.getText("text").delete(0, 1), () => a.delete("a")]) {
      await b.pauseLinks(true);
      await using handle = await a.open("a");
      record.events = [];
      await change(handle.doc);
      await settle(a);
      expect(record.events).toHaveLength(1);
      const [{ token, fingerprint }] = record.events;
      await expect(b.waitFor(token, { timeoutMs: 0 })).rejects.toMatchObject({ code: "YARROW_TIMEOUT" });
      await b.pauseLinks(false);
      await b.waitFor(token, { timeoutMs: 100_000 });
      expect(b.documents({ deleted: true })[0].fingerprint).toBe(fingerprint);
    }
  });
});
