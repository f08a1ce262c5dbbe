/** The client's files on lines that drop, behind proxies, and in browsers that lose or forbid storage. */
import { randomBytes, randomUUID } from "node:crypto";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { collection } from "../../src/collection.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient } from "../clients.ts";
import { put } from "../collection/collections.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { idsOf, read, startWithDocument } from "@yarrow/core/test/features/files/helpers.ts";

useIndexedDb();

const PHOTO = randomBytes(1_000_000);
const authorize = ({ token }) =>
  token === "expired" ? { refusal: "log in again" } : { user: "ann", access: token === "reader" ? "read" : "write" };
const shown = async (client, name, id) => Buffer.from(await (await fetch(await fileUrl(client, name, id))).bytes());
const stored = (client) => until(() => uploads(client).state.pending.every((file) => file.stored));
const page = (status) => new Response("<h1>Blocked</h1>", { status });

async function startDevice() {
  const { peer } = await startWithDocument({ authorize });
  const wire = await Wire.to(peer);
  const offline = randomUUID();
  const visit = (options = {}) => startClient({ peers: [wire.url], token: "ann", offline, ...options });
  return { peer, wire, visit, offline };
}

/** Counts the bytes in one direction, and calls `drop` after every `period` of them. */
function meter(wire, isUpload, period = Infinity, drop = () => {}) {
  const counted = { bytes: 0 };
  wire.allow = (bytes, toPeer) => {
    if (toPeer !== isUpload) return bytes;
    const allowed = Math.min(bytes, period - (counted.bytes % period));
    counted.bytes += allowed;
    if (allowed < bytes) drop();
    return allowed;
  };
  return counted;
}

/** Puts a proxy before the peers. A request passes unless `answer` returns a response. */
function intercept(answer) {
  const forward = fetch;
  return vi
    .spyOn(globalThis, "fetch")
    .mockImplementation(
      async (url, init) => (url.startsWith("http") && (await answer(url, init, forward))) || forward(url, init),
    );
}

it("[WEB63] an upload and a download resume on a line that keeps dropping", LONG, async () => {
  const { peer, wire, visit } = await startDevice();
  const sent = meter(wire, true, 400_001);
  const client = visit();
  const id = addFile(client, "a", new File([PHOTO], "seal.jpg", { type: "image/jpeg" }));
  await uploads(client).saved();
  expect(await peer.files("a")).toMatchObject([{ id, filename: "seal.jpg", type: "image/jpeg" }]);
  const received = meter(wire, false, 400_001);
  expect((await shown(visit({ offline: undefined }), "a", id)).equals(PHOTO)).toBe(true);
  expect(sent.bytes).toBeLessThan(1.3 * PHOTO.length);
  expect(received.bytes).toBeLessThan(1.5 * PHOTO.length);
});

it("[WEB63] an upload reports its progress, and resumes after a reload", async () => {
  const { peer, wire, visit } = await startDevice();
  const sent = meter(wire, true, 700_001, () => wire.cut());
  const first = visit();
  const box = outbox(first);
  const id = addFile(first, "a", new Blob([PHOTO]));
  await until(() => wire.mode === "down");
  expect(box.state.items[0].sent).toBeGreaterThan(500_000);
  first.close();
  wire.mode = "up";
  await outbox(visit()).saved();
  expect((await read(peer, "a", id)).equals(PHOTO)).toBe(true);
  expect(sent.bytes).toBeLessThan(1.3 * PHOTO.length);
});

it.each([
  ["reader", "a", "denied"],
  ["ann", "missing", "unavailable"],
])("[WEB63] a file of %s for the document %s is %s before its bytes are sent", async (token, name, code) => {
  const { wire, visit } = await startDevice();
  const sent = meter(wire, true);
  const client = visit({ token });
  addFile(client, name, new Blob([PHOTO]));
  await expect.poll(() => uploads(client).state.pending[0].error?.code).toBe(code);
  expect(sent.bytes).toBeLessThan(50_000);
});

it.each([
  ["does not know the route", (url) => url.includes("/uploads/") && page(404)],
  ["forbids PATCH", (_, { method }) => method === "PATCH" && page(405)],
  ["limits bodies", (_, { body }) => (body?.byteLength ?? body?.size) > 100_000 && page(413)],
  ["sends parts to another peer", (url) => url.includes("upload=") && Response.json({ error: "" }, { status: 421 })],
])("[WEB63] an upload passes a proxy that %s", async (_, answer) => {
  const { peer, visit } = await startDevice();
  intercept(answer);
  const client = visit();
  const id = addFile(client, "a", new Blob([PHOTO]));
  await uploads(client).saved();
  expect((await read(peer, "a", id)).equals(PHOTO)).toBe(true);
});

it.each([0, 100, 100_000])(
  "[WEB62] a file of %i bytes arrives whole although the browser drops a body",
  async (size) => {
    const { peer, visit } = await startDevice();
    let drops = 0;
    intercept((url, init, forward) => init.body && !drops++ && forward(url, { ...init, body: new Blob([]) }));
    const client = visit();
    const id = addFile(client, "a", new Blob([PHOTO.subarray(0, size)]));
    await uploads(client).saved();
    expect(await peer.files("a")).toMatchObject([{ id, bytes: size }]);
  },
);

it("[WEB62] after the store is cleared, a file is sent from memory, confirmed or reported", LONG, async () => {
  const { peer, wire, visit } = await startDevice();
  wire.cut();
  const first = visit();
  const [lost, unanswered] = ["lost", "sent"].map((text) => addFile(first, "a", new Blob([text])));
  await stored(first);
  first.close();
  await peer.addFile("a", Buffer.from("sent"), { id: unanswered });
  const second = visit();
  const box = outbox(second);
  await until(() => box.state.loaded);
  const held = addFile(second, "a", new Blob(["held"]));
  await stored(second);
  for (const name of await second.storage.list(second.offline)) await second.storage.delete(name);
  await expect.poll(() => uploads(second).state.pending.map((file) => file.stored)).toEqual([false, false, true]);
  wire.mode = "up";
  await expect.poll(() => box.state.items).toMatchObject([{ id: lost, error: { code: "storage" } }]);
  expect(await idsOf(peer, "a")).toEqual([unanswered, held]);
  await box.discard(box.state.items[0]);
  await box.saved();
});

it("[WEB64] downloads wait in a queue, which holds up no record", async () => {
  const { peer, visit } = await startDevice();
  const ids = [..."01234567"];
  for (const id of ids) await peer.addFile("a", Buffer.from(id), { id });
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  let started = 0;
  intercept((url) => url.includes("/files/") && ++started && released);
  const client = visit();
  const photos = Promise.all(ids.map((id) => shown(client, "a", id)));
  await until(() => started >= 3);
  const records = collection(client, "p/");
  await records.patch("p/1", { seal: "ok" }).then(records.saved);
  expect(started).toBe(3);
  release();
  expect((await photos).map(String)).toEqual(ids);
});

it("[WEB64] queued downloads do not each wait for a frozen peer", async () => {
  const { peer, wire, visit } = await startDevice();
  const ids = [..."0123456789ab"];
  for (const id of ids) await peer.addFile("a", Buffer.from(id), { id });
  const timeouts = [];
  intercept((url) => url.includes(`${wire.url.slice(2)}/`) && new Promise((_, reject) => timeouts.push(reject)));
  const client = visit({ peers: [wire.url, peer.url] });
  const photos = ids.map((id) => shown(client, "a", id));
  const timeOut = () => timeouts.forEach((reject) => reject(new Error("timeout")));
  await until(() => timeouts.length === 3);
  timeOut();
  await Promise.race(photos);
  // These began before the other peer had answered.
  timeOut();
  expect((await Promise.all(photos)).map(String)).toEqual(ids);
});

it("[WEB64] a file is sent where storage, locks and channels are forbidden", async () => {
  const { peer, visit } = await startDevice();
  function forbid() {
    throw new DOMException("blocked", "SecurityError");
  }
  vi.stubGlobal("navigator", { locks: { request: async () => forbid() } });
  vi.stubGlobal("indexedDB", { open: forbid, databases: forbid });
  vi.stubGlobal("BroadcastChannel", forbid);
  onTestFinished(() => void vi.unstubAllGlobals());
  const client = visit();
  const id = addFile(client, "a", new Blob(["photo"]));
  await outbox(client).saved();
  expect(await idsOf(peer, "a")).toEqual([id]);
});

it("[WEB61] a file is sent after the user has logged in again", async () => {
  const { peer, visit } = await startDevice();
  let token = "expired";
  const client = visit({ token: () => token });
  const box = outbox(client);
  const id = addFile(client, "a", new Blob(["photo"]));
  await expect(box.saved()).rejects.toMatchObject({ code: "denied" });
  token = "ann";
  await until(() => box.state.saved);
  expect(await idsOf(peer, "a")).toEqual([id]);
});

it(
  "[ATT13] a copy outlasts an expired login and a proxy's page, and follows its record to a new name",
  LONG,
  async () => {
    const { peer, wire, visit } = await startDevice();
    await put(peer, "p/1", { title: "first" });
    await peer.addFile("p/1", Buffer.from("photo"), { id: "seal" });
    const first = visit();
    await shown(first, "p/1", "seal");
    expect(String(await shown(visit({ token: "expired" }), "p/1", "seal"))).toBe("photo");
    const proxy = intercept(() => page(403));
    expect(String(await shown(first, "p/1", "seal"))).toBe("photo");
    proxy.mockRestore();
    const records = collection(first, "p/");
    await until(() => records.state.connection === "connected");
    await peer.rename("p/1", "p/2");
    await put(peer, "p/1", { title: "second" });
    await expect.poll(() => records.state.records.map(({ value }) => value.title)).toEqual(["second", "first"]);
    wire.cut();
    await expect(fileUrl(first, "p/1", "seal")).rejects.toMatchObject({ code: "unavailable" });
    expect(String(await shown(first, "p/2", "seal"))).toBe("photo");
  },
);

it("[WEB65] a device gives its file back to a cluster that has lost it, and to no other", LONG, async () => {
  const { peer, visit } = await startDevice();
  const first = visit();
  const records = collection(first, "p/");
  await records.patch("p/1", { title: "Roof" });
  const id = addFile(first, "p/1", new Blob(["photo"]));
  await outbox(first).saved();
  first.close();
  await peer.close();

  const { peer: foreign } = await startWithDocument({ authorize, cluster: "other" });
  await put(foreign, "p/1", { title: "Cellar" });
  const astray = visit({ peers: [foreign.url], checkOwner: false });
  expect([String(await shown(astray, "p/1", id)), uploads(astray).state.pending]).toEqual(["photo", []]);
  astray.close();

  // The photo is shown before its record is back.
  const { peer: restored } = await startWithDocument({ authorize });
  const client = visit({ peers: [restored.url], checkOwner: false });
  expect(String(await shown(client, "p/1", id))).toBe("photo");
  collection(client, "p/");
  await expect.poll(() => idsOf(restored, "p/1")).toEqual([id]);
  await uploads(client).saved();
  await restored.removeFile("p/1", id);
  await expect.poll(() => fileUrl(client, "p/1", id).catch(({ code }) => code)).toBe("unavailable");
  expect(uploads(client).state.pending).toEqual([]);
});

it("[WEB63] a single error page of a proxy does not make an upload give up tus", async () => {
  const { wire, visit } = await startDevice();
  const blocked = new Set(["POST", "PATCH"]);
  intercept((url, { method }) => url.includes("/uploads/") && blocked.delete(method) && page(403));
  const client = visit();
  addFile(client, "a", new Blob([PHOTO]));
  await uploads(client).saved();
  expect([blocked.size, wire.log.filter((line) => line.includes("/files/"))]).toEqual([0, []]);
});
