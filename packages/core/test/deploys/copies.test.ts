/** The copy that an ephemeral peer waits for by default. */
import { expect, it } from "vitest";
import { RECORDS_UNCONFIRMED_MAX } from "../../src/features/records/limits.ts";
import { settle, until } from "../peers.ts";
import { BRIEF, namesAt, openLinks, put, start, startReady } from "./instances.ts";

const MISSING = { code: "YARROW_COPIES_MISSING" };
const problemsOf = (peer) => peer.status().problems.map(({ part }) => part);
const recordsOf = (count) => Array.from({ length: count }, (_, at) => ({ name: `records/${at}`, value: { at } }));

async function startCutOff(durability) {
  const lasting = await start();
  await put(lasting, "old");
  const instance = await startReady([lasting], { ephemeral: BRIEF, durability });
  await lasting.pauseLinks(true);
  await until(() => openLinks(instance) === 0);
  return { lasting, instance };
}

it("[EPH16] without its lasting writer, every kind of write fails at the limit, and the peer reports a problem", async () => {
  const { lasting, instance } = await startCutOff({ timeoutMs: 200 });
  const handle = await instance.open("page");
  handle.doc.getText("body").insert(0, "typed");
  await expect(handle.saved()).rejects.toMatchObject({ ...MISSING, hint: expect.stringContaining("--copies 0") });
  await expect(put(instance, "order")).rejects.toMatchObject(MISSING);
  await expect(put(instance, "order")).rejects.toMatchObject(MISSING);
  await expect(instance.delete("old")).rejects.toMatchObject(MISSING);
  await expect(instance.writeRecords(recordsOf(2))).rejects.toMatchObject({ results: [MISSING, MISSING] });
  expect(problemsOf(instance)).toContain("copies");

  await lasting.pauseLinks(false);
  await until(() => !problemsOf(instance).includes("copies"));
  await settle(lasting.peer, instance.peer);
  expect(namesAt(lasting)).toEqual(["order", "page", "records/0", "records/1"]);
});

it.each([{ copies: 0 }, { whenMissing: "degrade", timeoutMs: 50 }])("[EPH16] %o acknowledges alone", async (given) => {
  const { instance } = await startCutOff(given);
  await expect(instance.writeRecords(recordsOf(2))).resolves.toHaveLength(2);
  await expect(instance.delete("old")).resolves.toBe(true);
  await expect(put(instance, "order")).resolves.toMatchObject({ changed: true });
});

it("[EPH16] a fleet waits while it has a second writer, and keeps serving with one", async () => {
  const first = await startReady([], { ephemeral: BRIEF });
  await put(first, "alone");
  expect(first.status().copies).toMatchObject({ wanted: 0, state: "off" });
  const second = await startReady([first]);
  await until(() => first.status().copies.wanted === 1);
  await put(first, "together");
  expect(namesAt(second)).toContain("together");

  // A leaving peer confirms nothing, so these wait until it has gone.
  const closed = second.close();
  await Promise.all([put(first, "last"), first.delete("alone"), first.writeRecords(recordsOf(2)), closed]);
  await until(() => first.status().copies.state === "off");
  expect(first.status().copies.waiting).toMatchObject({ edits: 0, documents: 0 });
});

async function startVisited(options = {}) {
  const instance = await startReady([], { ephemeral: BRIEF, durability: { timeoutMs: 200 } });
  const visitor = await start([instance], options);
  await visitor.ready();
  await until(() => instance.status().copies.wanted === 1);
  return { instance, visitor };
}

it("[EPH16] a lasting writer that has left is awaited until it is forgotten", async () => {
  const { instance, visitor } = await startVisited();
  await visitor.close();
  await until(() => openLinks(instance) === 0);
  await expect(put(instance, "early")).rejects.toMatchObject(MISSING);
  await until(() => instance.status().problems.some(({ detail }) => detail.includes("yarrow link forget")));
  await instance.forgetPeer(visitor.peerId);
  await expect(put(instance, "late")).resolves.toMatchObject({ changed: true });
  expect(problemsOf(instance)).not.toContain("copies");
});

it("[EPH16] forgetting one lasting writer does not end the wait for another", async () => {
  const { instance, visitor } = await startVisited();
  const other = await start([instance]);
  await other.ready();
  await Promise.all([visitor.close(), other.close()]);
  await until(() => openLinks(instance) === 0);
  await instance.forgetPeer(visitor.peerId);
  await expect(put(instance, "order")).rejects.toMatchObject(MISSING);
});

it("[EPH16] a lasting writer is not awaited once it is demoted, and again once it is promoted", async () => {
  const { instance, visitor } = await startVisited();
  await visitor.setRole("follower");
  await until(() => instance.status().copies.wanted === 0);
  await visitor.setRole("writer");
  await expect.poll(() => instance.status().copies.wanted).toBe(1);
});

it("[EPH16] a demoted writer is not awaited although it stops at once", async () => {
  // Without an address to dial back, no second link replaces the first in the middle of the demotion.
  const { instance, visitor } = await startVisited({ listen: undefined, name: "office" });
  await visitor.setRole("follower");
  await until(() => visitor.status().demotion.state === "confirmed");
  await visitor.close();
  await expect(put(instance, "order")).resolves.toMatchObject({ changed: true });
});

it("[EPH16] a lasting writer that returns as a follower is not awaited", async () => {
  const { instance, visitor } = await startVisited();
  await visitor.close();
  await start([instance], { data: visitor.data, role: "follower" });
  await expect.poll(() => instance.status().copies.wanted).toBe(0);
});

it("[EPH16] a job that has finished is not awaited, because no list shows it", async () => {
  const { instance, visitor } = await startVisited({ listen: undefined });
  await visitor.close();
  await expect.poll(() => instance.status().copies.wanted).toBe(0);
});

it("[EPH16] a follower is no reason to wait", async () => {
  const instance = await startReady([], { ephemeral: BRIEF });
  const follower = await start([instance], { role: "follower" });
  await follower.ready();
  await put(instance, "order");
  expect(instance.status().copies.state).toBe("off");
});

it("[EPH16, BLK24] a bulk write waits once for each batch, and resolves when the writer has every record", async () => {
  const lasting = await start();
  const instance = await startReady([lasting], { durability: { timeoutMs: 120_000 } });
  let singleEdits = 0;
  instance.peer.on("fact", (fact) => {
    if (fact.kind === "copies-confirmed") singleEdits += fact.edits;
  });
  const records = recordsOf(RECORDS_UNCONFIRMED_MAX + 300);
  await instance.writeRecords(records);
  expect(lasting.status().documents.alive).toBe(records.length);
  expect(singleEdits).toBe(0);
});
