/**
 * The stored data of release 0.3.0 (e8bc9f3b), which produced the files in `0.3.0/`. The office has renamed
 * `draft` to `plan`, deleted `gone` and kept its unseen edits, erased `secret`, moved a block of `list`, and revoked
 * bob's tokens. The ship was cut off before the rename, and has edited `draft` since. In `moved.db`, typing arrived
 * after a write had moved its block, and was kept as a version.
 */
import { join } from "node:path";
import { authorizeByToken, createPeer, restoreBackup } from "@yarrow/core";
import { createApplicationKey, signToken } from "@yarrow/core/command";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { Workbench, run } from "@yarrow/peer/test/helpers/command.ts";
import { fixturesOf } from "./fixtures.ts";

const bench = new Workbench();
afterAll(() => bench.clean());
afterEach(() => vi.useRealTimers());

const { held, unpack, folderOf } = fixturesOf("0.3.0", bench.folder);
const OPTIONS = { cluster: "acme", authors: true, historyMs: 1e13, listen: "127.0.0.1:0" };
const PLAN = "# Plan\n\nfirst and second\n";
const contentOf = async (peer, name) => (await peer.read(name, { format: "markdown" })).content;

async function expectHeld(peer) {
  expect(peer.documents({ deleted: true })).toMatchObject(held.documents);
  expect(await contentOf(peer, "plan")).toBe(PLAN);
  expect(await peer.versions("plan")).toMatchObject([{ id: held.version, label: "first", by: "ann" }]);
  expect((await peer.authors("plan")).runs).toMatchObject(held.runs);
  expect(await peer.conflicts()).toMatchObject(held.kept.map(({ name, id }) => ({ name, kind: "deleted", id })));
  await peer.restoreConflict("gone", held.kept[0].id);
  expect(await contentOf(peer, "gone")).toContain("Minutes. Unseen.");
}

test.each(["data folder", "backup"])(
  "[STO38] a %s of 0.3.0 keeps its renames, versions, authors, kept edits and revocations",
  async (source) => {
    // Tokens and revocations expire, so the test runs at the time when the files were made.
    vi.setSystemTime(held.madeMs - 60_000);
    const key = createApplicationKey();
    const sign = (user) => signToken({ ...key, user, documents: { "*": "read" }, forMs: 3_600_000 });
    const tokens = [await sign("ann"), await sign("bob")];
    vi.setSystemTime(held.madeMs + 60_000);
    const data = source === "backup" ? join(bench.folder, "restored") : folderOf("office", "opened");
    if (source === "backup") await restoreBackup(unpack("office.backup", "office.backup"), data);
    const authorize = authorizeByToken({ issuers: [{ keys: [key.publicKey] }] });
    await using peer = await createPeer({ ...OPTIONS, data, authorize });
    await expectHeld(peer);
    expect(await peer.renamedTo("draft")).toMatchObject({ to: "plan" });
    const ask = (token) =>
      peer.fetch(new Request("http://127.0.0.1/documents", { headers: { authorization: `Bearer ${token}` } }));
    expect((await Promise.all(tokens.map(ask))).map(({ status }) => status)).toEqual([200, 401]);
  },
);

test("[STO38] a rename by 0.3.0 forwards the edits that a cut-off site made with 0.3.0", async () => {
  await using office = await createPeer({ ...OPTIONS, data: folderOf("office", "office") });
  await using ship = await createPeer({ ...OPTIONS, data: folderOf("ship", "ship"), peers: [office.url] });
  for (const peer of [office, ship])
    await expect.poll(() => contentOf(peer, "plan").catch(String)).toBe(`${PLAN}\nfrom the ship\n`);
});

test("[STO38] typing in a block that 0.3.0 has moved is not lost when it arrives after the upgrade", async () => {
  await using peer = await createPeer({ ...OPTIONS, data: folderOf("office", "late") });
  await peer.importUpdate("list", Buffer.from(held.lateTyping, "base64"));
  await expect.poll(() => peer.conflicts({ name: "list" })).toMatchObject([{ kind: "orphaned", text: " Late" }]);
});

test("[STO38] typing in a moved block that 0.3.0 has kept as a version is listed and restored", async () => {
  await using peer = await createPeer({ ...OPTIONS, data: folderOf("moved", "moved") });
  const moved = "Two.\n\nThree.\n\nFour.\n\nOne day.\n";
  expect(await contentOf(peer, "list")).toBe(moved);
  const conflicts = await peer.conflicts();
  expect(conflicts).toMatchObject([{ name: "list", kind: "orphaned", text: expect.stringContaining(" Late") }]);
  await peer.restoreConflict("list", conflicts[0].id);
  expect(await contentOf(peer, "list")).toBe(moved.replace("One day.", "One day. Late"));
  expect(await peer.conflicts()).toEqual([]);
});

test("[STO38] a full export of 0.3.0 imports with its deletions, versions, authors and kept edits", async () => {
  const data = join(bench.folder, "imported");
  await using peer = await createPeer({ ...OPTIONS, data });
  expect(await run(["import", unpack("office.jsonl", "office.jsonl"), "--data", data])).toMatchObject({ code: 0 });
  await expectHeld(peer);
});
