/** Reading and loading documents that go through a worker thread. */
import { afterEach, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { WorkerPool } from "../../src/engine/worker-pool.ts";
import { readInWorker } from "../../src/features/records/stored-records.ts";
import { caller } from "../integration/application.ts";
import { startPeer } from "../peers.ts";

afterEach(() => vi.restoreAllMocks());

const authorize = ({ token }) => ({ user: token, access: "write" });
const LONG_TEXT = "word ".repeat(60_000);

function updateOf(edit) {
  const doc = new Y.Doc();
  edit(doc);
  return Y.encodeStateAsUpdate(doc);
}

async function startWithRecords(values) {
  const peer = await startPeer({ authorize });
  for (const [name, value] of Object.entries(values))
    await peer.importUpdate(
      name,
      updateOf((doc) => doc.getMap("data").set("value", value)),
    );
  return { peer, get: (path) => caller(peer, "ann")("GET", path) };
}

/** Runs `meanwhile` after a stream has received its document, and before it has loaded it. */
function whileLoading(meanwhile) {
  const { run } = WorkerPool.prototype;
  const spy = vi.spyOn(WorkerPool.prototype, "run").mockImplementation(async function (job, ...rest) {
    if (job.module === "streams") {
      spy.mockRestore();
      await meanwhile();
    }
    return run.call(this, job, ...rest);
  });
}

it("[FAIR12] a read computes only what it returns, and values cross threads unchanged", async () => {
  const value = { text: LONG_TEXT, 'qu"ote': ["é", 1.5, null] };
  const { peer, get } = await startWithRecords({ a: value, zero: [-0] });
  const run = vi.spyOn(WorkerPool.prototype, "run");
  await (await get("/documents/a?format=update")).arrayBuffer();
  expect(await (await get("/documents/a?format=text")).json()).toEqual({ value });
  expect((await (await get("/records")).json()).records[0]).toEqual({ name: "a", value: { value } });
  expect(run.mock.calls.flatMap(([job]) => job.aspects ?? [])).toEqual(["update", "roots", "record"]);
  const { update: _, ...shown } = await peer.show("a");
  expect(await (await get("/documents/a")).text()).toBe(`${JSON.stringify(shown)}\n`);
  expect((await peer.show("zero")).roots.data.value).toEqual({ value: [-0] });
});

it("[FAIR12] a page names a record that is too large, and fails if a read only took too long", async () => {
  const { peer, get } = await startWithRecords({ a: LONG_TEXT, b: 1 });
  const run = vi
    .spyOn(WorkerPool.prototype, "run")
    .mockResolvedValue({ kind: "failed", detail: "", exceeded: "memory" });
  expect(await (await get("/records")).json()).toMatchObject({ records: [{ name: "b" }], unreadable: ["a"] });
  await expect(Array.fromAsync(peer.records())).rejects.toMatchObject({
    code: "YARROW_DOCUMENT_TOO_LARGE",
    message: expect.stringContaining("these records cannot be read"),
  });
  // A device's selection has no such list.
  await expect(readInWorker((name) => peer.show(name), "a")).rejects.toMatchObject({
    code: "YARROW_DOCUMENT_TOO_LARGE",
  });
  run.mockResolvedValue({ kind: "failed", detail: "", exceeded: "time" });
  expect(await (await get("/records")).json()).toMatchObject({ code: "YARROW_TIMEOUT" });
});

it.each([
  [
    "an edit",
    (peer) => peer.write("a", `${LONG_TEXT}edited `, { format: "text", overwrite: true }),
    `${LONG_TEXT}edited streamed`,
  ],
  ["a deletion", (peer) => peer.delete("a"), "streamed"],
])("[FAIR11] a stream that loads its document in parts does not miss %s", async (_, change, expected) => {
  const peer = await startPeer();
  await peer.importUpdate(
    "a",
    updateOf((doc) => doc.getText("text").insert(0, LONG_TEXT)),
  );
  whileLoading(() => change(peer));
  await peer.write("a", "streamed", { format: "text", append: true });
  expect((await peer.show("a")).roots.text.value).toBe(expected);
});
