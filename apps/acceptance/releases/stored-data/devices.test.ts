/**
 * Opens the stores that earlier releases have written with `write/main.mjs`, which have unsent work of every kind.
 * It uses only the client's public interface, so it holds whatever becomes of the stored format.
 */
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { IDBFactory } from "fake-indexeddb";
import { describe, expect, it } from "vitest";
import { isSince, readStored, releasesWith, unpackStored } from "./stored.ts";
import { loadIndexedDb } from "./indexed-db.mjs";
import { sweep } from "@yarrow/testing/rounds";
import { settle, startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { collection } from "@yarrow/client/collection";
import { outbox } from "@yarrow/client/outbox";
import { Wire, startClient } from "@yarrow/client/test/clients.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { bytesOnDisk, newFile, openStorage } from "@yarrow/client/test/sqlite/databases.ts";

useIndexedDb();

/** Each gives the client's option `storage`. */
const STORES = {
  async "indexed-db.bin"(release) {
    globalThis.indexedDB = new IDBFactory();
    await loadIndexedDb(readStored(release, "indexed-db.bin"));
  },
  "device.db": (release) => openStorage(unpackStored(release, "device.db", newFile())).storage,
};
const CASES = Object.keys(STORES).flatMap((file) => releasesWith(file).map((release) => [file, release]));

const ORDER = { count: 1, box: { size: 1, lid: true } };
const PATCHED = { count: 2, box: { size: 1 }, tags: ["a"] };
const COMMON_ORDERS = { created: { count: 2 }, recreated: { count: 3 }, untouched: ORDER };
const OFFLINE_ORDERS = {
  ...COMMON_ORDERS,
  ended: { ...ORDER, count: 2 },
  patched: PATCHED,
  refused: { ...ORDER, count: -1 },
  renamed: { ...ORDER, count: 2 },
};
const SAVED_ORDERS = {
  ...COMMON_ORDERS,
  patched: { ...PATCHED, table: 4 },
  refused: ORDER,
  "renamed-2": { ...ORDER, count: 2 },
};
const OPEN_JOBS = {
  created: { open: true, by: "ann" },
  left: { open: true, by: "ann", title: "left" },
  patched: { open: true, by: "ann", title: "patched" },
};
const UNSENT = [
  "deletion orders/deleted",
  "document notes/created",
  "document notes/edited",
  "file orders/created",
  ...["closed", "created", "left", "patched"].map((key) => `record jobs/${key}`),
  ...["created", "ended", "patched", "recreated", "refused", "renamed"].map((key) => `record orders/${key}`),
  "record unloaded/created",
];

/** Since 0.9.0, a store also has an orphaned edit, and a removal from a record that has then moved. */
const UNSENT_SINCE_0_9 = [...UNSENT, "record cards/moved", "record jobs/erased"].sort();
/** Since 0.10.0, it also has a patch of a record whose document is open. */
const UNSENT_SINCE_0_10 = [...UNSENT_SINCE_0_9, "record tasks/hidden"].sort();
const REFUSED = { name: "orders/refused", error: { code: "invalid" } };
const ORPHAN = { name: "jobs/erased", error: { code: "deleted" } };

/** This release forgot a row that had left its selection, and so made the patch of `jobs/left` on nothing. */
const FORGETS_ROWS = "0.7.0";

const byKey = (records) => Object.fromEntries(records.map(({ name, value }) => [name.split("/")[1], value]));
const listed = (box) => box.state.items.map(({ kind, name }) => `${kind} ${name}`).sort();

/** In these releases, an open document took the unsent patches of its record. */
const takesPatches = (release) => isSince("0.10.0", release) && !isSince("0.16.0", release);

function unsentOf(release) {
  if (takesPatches(release)) return [...UNSENT_SINCE_0_10, "document tasks/hidden"].sort();
  if (isSince("0.10.0", release)) return UNSENT_SINCE_0_10;
  return isSince("0.9.0", release) ? UNSENT_SINCE_0_9 : UNSENT;
}

async function upgrade(file, release) {
  const data = temporaryFolder();
  unpackStored(release, "office.db", join(data, "yarrow.db"));
  const validate = { "orders/": ({ after }) => (after?.data?.count < 0 ? "negative" : undefined) };
  const authorize = ({ token }) => ({ user: token, access: "manage" });
  const peer = await startPeer({ data, cluster: "corpus", validate, authorize });
  const wire = await Wire.to(peer);
  const storage = await STORES[file](release);
  const start = (user = "ann") => startClient({ peers: [wire.url], token: user, offline: user, storage });
  return { peer, wire, start };
}

async function expectSent(release, peer, box, orders) {
  const kept = () => box.state.items.toSorted((left, right) => left.name.localeCompare(right.name));
  await expect.poll(kept).toMatchObject(isSince("0.9.0", release) ? [ORPHAN, REFUSED] : [REFUSED]);
  await settle(peer);
  if (isSince("0.9.0", release)) {
    expect(kept()[0].value).toEqual({ by: "ann" });
    // Without the marks of the move, the removal would be dropped, or the moved file would be listed as late.
    expect(await peer.conflicts({ prefix: "cards/" })).toMatchObject([{ by: "ann", value: [{ path: ["phone"] }] }]);
  }
  const under = async (prefix) => byKey(await Array.fromAsync(peer.records({ prefix })));
  expect(await under("orders/")).toEqual(orders);
  expect(await under("jobs/")).toEqual({ ...OPEN_JOBS, closed: { open: false, title: "closed" } });
  expect(await under("unloaded/")).toEqual({ created: { count: 4 } });
  const conflicts = await peer.conflicts({ prefix: "orders/" });
  expect(conflicts).toMatchObject([{ name: "orders/ended", value: [{ path: ["count"], value: 2 }] }]);
  expect(await peer.conflicts({ prefix: "jobs/" })).toMatchObject(
    release === FORGETS_ROWS ? [{ name: "jobs/left", path: ["open"] }] : [],
  );
  expect(await peer.read("notes/edited", { format: "text" })).toMatchObject({ content: "Since Monday" });
  expect(await peer.read("notes/created", { format: "text" })).toMatchObject({ content: "New" });
  const files = await peer.files("orders/created");
  expect(files).toMatchObject([{ filename: "photo.png", type: "image/png" }]);
  expect(await text(await peer.readFile("orders/created", files[0].id))).toBe("photo".repeat(60_000));
}

describe.for(sweep(CASES))("%s of %s", ([file, release]) => {
  it("[STO38] shows its work offline, takes more, and sends it after a restart", async () => {
    const { peer, wire, start } = await upgrade(file, release);
    wire.mode = "down";
    const offline = start();
    const orders = collection(offline, "orders/");
    const jobs = collection(offline, "jobs/", { where: { open: true } });
    const note = offline.open("notes/edited");
    await until(() => [orders, note, outbox(offline)].every(({ state }) => state.loaded));
    expect(byKey(orders.state.records)).toEqual(OFFLINE_ORDERS);
    const left = release === FORGETS_ROWS ? { open: true, by: "ann" } : OPEN_JOBS.left;
    await expect.poll(() => byKey(jobs.state.records)).toEqual({ ...OPEN_JOBS, left });
    expect(note.doc.getText("text").toJSON()).toBe("Since Monday");
    expect(listed(outbox(offline))).toEqual(unsentOf(release));
    await orders.patch("orders/created", { count: 5 });
    offline.close();

    wire.mode = "up";
    const online = start();
    const shown = collection(online, "orders/");
    const saved = { ...SAVED_ORDERS, created: { count: 5 } };
    await expectSent(release, peer, outbox(online), saved);
    await shown.discard("orders/refused");
    await expect.poll(() => byKey(shown.state.records)).toEqual(saved);
  });

  it("[STO38] sends its work although only the outbox is opened", async () => {
    const { peer, start } = await upgrade(file, release);
    await expectSent(release, peer, outbox(start()), SAVED_ORDERS);
  });
});

describe.for(sweep(CASES.filter(([, release]) => isSince("0.10.0", release))))("%s of %s", ([file, release]) => {
  it("[STO38] gives back a withheld row once the user may write", async () => {
    const { peer, wire, start } = await upgrade(file, release);
    wire.mode = "down";
    const offline = start();
    const prices = collection(offline, "prices/");
    await until(() => prices.state.loaded);
    expect(byKey(prices.state.records)).toEqual({ tea: { cents: 1 } });
    offline.close();

    wire.mode = "up";
    collection(start(), "prices/");
    await expect.poll(async () => (await peer.record("prices/tea")).value).toEqual({ cents: 2 });
  });

  it("[STO38] sends a patch that has lost, through its document alone if that has taken it", async () => {
    const { peer, start } = await upgrade(file, release);
    await (takesPatches(release) ? start().open("tasks/hidden") : collection(start(), "tasks/")).saved();
    await settle(peer);
    expect((await peer.record("tasks/hidden")).value).toEqual({ owner: "bob" });
    expect(await peer.conflicts({ prefix: "tasks/" })).toMatchObject([{ path: ["owner"], value: "ann" }]);
  });

  it("[STO38] has nothing of a forgotten prefix until it is opened online", async () => {
    const { wire, start } = await upgrade(file, release);
    const openTeam = async (mode) => {
      wire.mode = mode;
      const client = start();
      const [team, plan] = [collection(client, "team/"), client.open("team/plan")];
      await until(() => [team, plan].every(({ state }) => state.storage === "ready"));
      return { client, shown: () => [byKey(team.state.records), plan.doc.getMap("data").toJSON()] };
    };
    const offline = await openTeam("down");
    expect(offline.shown()).toEqual([{}, {}]);
    offline.client.close();
    const online = await openTeam("up");
    await expect.poll(online.shown).toEqual([{ plan: { title: "Forgotten" } }, { title: "Forgotten" }]);
  });
});

describe.for(CASES.filter(([, release]) => isSince("0.11.0", release)))("%s of %s", ([file, release]) => {
  it("[STO38] sends the content that a merge has hidden, which becomes a conflict", async () => {
    const { peer, start } = await upgrade(file, release);
    await start("cleo").open("drafts/hidden").saved();
    await settle(peer);
    expect((await peer.record("drafts/hidden")).value).toEqual({ count: -1, owner: "bob" });
    expect(await peer.conflicts({ prefix: "drafts/" })).toMatchObject([{ path: ["owner"], value: "cleo" }]);
  });
});

it.for(releasesWith("device.db").filter((release) => isSince("0.9.0", release)))(
  "[STO38] a logout that was interrupted in %s is finished, and another user's work stays",
  async (release) => {
    const file = unpackStored(release, "device.db", newFile());
    expect(bytesOnDisk(file).includes("Bob's diary")).toBe(true);
    const wire = await Wire.to(await startPeer());
    wire.mode = "down";
    const box = outbox(startClient({ peers: [wire.url], offline: "ann", storage: openStorage(file).storage }));
    await until(() => box.state.loaded);
    expect(listed(box)).toEqual(unsentOf(release));
    expect(bytesOnDisk(file).includes("Bob's diary")).toBe(false);
  },
);
