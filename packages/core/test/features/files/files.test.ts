/** Adding, reading and removing files through the methods of a peer. */
import { createHash } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, it, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { PIECE_BYTES } from "../../../src/companions/stored-file.ts";
import { CopiesMissingError } from "../../../src/documents/document-handle.ts";
import { Writer } from "../../../src/documents/writer.ts";
import { exportStates } from "../../../src/backup/export-documents.ts";
import { FILES_BYTES_MAX, FILES_MAX, FILE_BYTES_MAX } from "../../../src/features/files/limits.ts";
import { withSnapshot } from "../../../src/store/connections/snapshots.ts";
import { startPeer, until } from "../../peers.ts";
import { append, byName, call, cut, synced } from "../versions/helpers.ts";
import { contentOf, idsOf, read, startPair, startWithDocument, stored } from "./helpers.ts";

const PHOTO = contentOf("photo");

it("[ATT1] a file of any size is read back on every peer, and a removal reaches them all", async () => {
  const { here, there, folders } = await startPair();
  const contents = [0, 1, PIECE_BYTES, 5 * PIECE_BYTES + 7].map((bytes) => contentOf("x", bytes));
  const added = [];
  for (const [index, content] of contents.entries()) {
    const chunks = Readable.from([content.subarray(0, 1_000), content.subarray(1_000)]);
    const options = { id: `f${index}`, filename: "Ünï.png", type: "image/png", principal: "ann", copies: 1 };
    added.push(await here.addFile("a", chunks, options));
  }
  expect(added[3]).toEqual({
    id: "f3",
    filename: "Ünï.png",
    type: "image/png",
    bytes: contents[3].length,
    sha256: createHash("sha256").update(contents[3]).digest("hex"),
    by: "ann",
    at: expect.any(Date),
    complete: true,
  });
  expect(await there.files("a")).toEqual(added);
  for (const [index, content] of contents.entries())
    expect(content.equals(await read(there, "a", `f${index}`))).toBe(true);
  expect(readdirSync(folders[0]).filter((name) => name.endsWith(".tmp"))).toEqual([]);

  expect([await there.removeFile("a", "f3"), await there.removeFile("a", "f3")]).toEqual([true, false]);
  await synced(here, there);
  await expect(here.readFile("a", "f3")).rejects.toMatchObject({ code: "YARROW_FILE_NOT_FOUND" });
  expect(stored(folders[0], "p")).toHaveLength(2);
});

it("[ATT2] an id is taken once, and disconnected sites that choose the same one lose nothing", async () => {
  const { here, there, folders } = await startPair();
  await cut(there);
  const add = (peer, id, content) => peer.addFile("a", content, { id });
  const [first, again] = await Promise.all([add(here, "same", PHOTO), add(here, "same", PHOTO)]);
  expect([again, stored(folders[0], "p").length]).toEqual([first, 2]);
  await expect(add(here, "same", Buffer.from("other"))).rejects.toMatchObject({ code: "YARROW_FILE_EXISTS" });
  await add(there, "same", PHOTO);
  await add(here, "clash", Buffer.from("here"));
  await add(there, "clash", Buffer.from("there"));
  await there.pauseLinks(false);
  await synced(here, there);

  const ids = await idsOf(here, "a");
  expect([ids.toSorted(), await idsOf(there, "a")]).toEqual([["clash", expect.stringMatching(/^clash~/), "same"], ids]);
  const clashing = await Promise.all(ids.filter((id) => id !== "same").map((id) => read(there, "a", id)));
  expect(clashing.map(String).sort()).toEqual(["here", "there"]);
  await here.removeFile("a", "same");
  expect(await idsOf(here, "a")).not.toContain("same");
});

it("[ATT3] a peer that lacks a piece says so, and the same upload completes the file", async () => {
  const source = await startWithDocument();
  await source.peer.addFile("a", PHOTO, { id: "photo" });
  const peer = await startPeer({ query: false, authorize: byName });
  for (const { name, state } of exportStates(source.data))
    if (!state.companion?.endsWith("/1")) await peer.importState(name, state);
  expect(await peer.files("a")).toMatchObject([{ id: "photo", complete: false }]);
  await expect(peer.readFile("a", "photo")).rejects.toMatchObject({ code: "YARROW_FILE_INCOMPLETE" });
  await expect(peer.copy("a", "b")).rejects.toMatchObject({ code: "YARROW_FILE_INCOMPLETE" });
  expect((await call(peer, "GET", "/files/a?file=photo")).status).toBe(503);
  await peer.addFile("a", PHOTO, { id: "photo" });
  expect([PHOTO.equals(await read(peer, "a", "photo")), await peer.show("b")]).toEqual([true, undefined]);
});

it("[ATT4] an upload that is invalid, too large, cut off or aborted stores nothing", async () => {
  const { peer } = await startWithDocument();
  const { root } = peer.status();
  const stop = new AbortController();
  const after = async function* (then) {
    yield contentOf("x", 6 * PIECE_BYTES);
    yield await then();
  };
  const refusals = [
    ["missing", PHOTO, {}, { code: "YARROW_DOCUMENT_NOT_FOUND" }],
    ["a", "text", {}, { code: "YARROW_CONFIG_INVALID" }],
    ["a", Readable.from(["text"]), {}, { code: "YARROW_CONFIG_INVALID" }],
    ...[{ id: "a/b" }, { id: "" }, { id: 7 }, { filename: "a\r\nb" }, { filename: "\ud800" }, { type: "png" }].map(
      (options) => ["a", PHOTO, options, { code: "YARROW_CONFIG_INVALID" }],
    ),
    ["a", after(() => Buffer.alloc(FILE_BYTES_MAX)), {}, { code: "YARROW_FILE_TOO_LARGE" }],
    ["a", after(() => Promise.reject(new Error("cut off"))), {}, { message: "cut off" }],
    ["a", after(() => new Promise(() => stop.abort())), { signal: stop.signal }, { name: "AbortError" }],
  ];
  for (const [name, content, options, error] of refusals)
    await expect(peer.addFile(name, content, options)).rejects.toMatchObject(error);
  expect(peer.status().root).toBe(root);
});

it.each(["is aborted", "is interrupted by a stop"])(
  "[ATT4] an upload that %s between two pieces removes itself",
  async (how) => {
    const { peer, data } = await startWithDocument();
    await peer.addFile("a", Buffer.from("kept"), { id: "kept" });
    const stop = new AbortController();
    const submit = Reflect.get(Writer.prototype, "submit");
    const spy = vi.spyOn(Writer.prototype, "submit").mockImplementation(async function (name, ...rest) {
      if (name.endsWith("/1")) await (how === "is aborted" ? stop.abort() : peer.close());
      if (name.endsWith("/1")) throw new Error("stopped");
      return submit.call(this, name, ...rest);
    });
    await expect(peer.addFile("a", PHOTO, { signal: stop.signal })).rejects.toThrow(/abort|closed|stopped/);
    spy.mockRestore();
    expect(stored(data, "p")).toHaveLength(how === "is aborted" ? 1 : 2);
    const running = how === "is aborted" ? peer : await startPeer({ cluster: "test", query: false, data });
    await until(() => stored(data, "u").length === 0);
    expect([stored(data, "p").length, await idsOf(running, "a")]).toEqual([1, ["kept"]]);
  },
);

it.each([
  ["size", [FILES_BYTES_MAX - 10]],
  ["number", Array.from({ length: FILES_MAX - 1 }, () => 0)],
])("[ATT5] the %s of a document's files is limited, also for concurrent uploads", LONG, async (_limit, sizes) => {
  const { peer } = await startWithDocument();
  // The names of descriptions carry the sizes, so the bytes are not needed.
  const describe = (bytes, index) => {
    const hex = index.toString(16).padStart(24, "0");
    const state = { incarnation: 1, fence: [], update: Uint8Array.of(0, 0) };
    return peer.importState("a", { ...state, companion: `0/file/1/${hex}/${hex}-${bytes}` });
  };
  await Promise.all(sizes.map(describe));
  const outcomes = await Promise.allSettled([1, 2].map(() => peer.addFile("a", Buffer.alloc(10))));
  expect(
    outcomes
      .map(({ reason }) => reason?.code ?? "added")
      .map(String)
      .sort(),
  ).toEqual(["YARROW_FILE_LIMIT", "added"]);
});

it("[ATT1] a file is stored whole even if replica acknowledgements are missing, and a retry waits for them", async () => {
  const { here, there } = await startPair();
  await cut(there);
  const submit = Reflect.get(Writer.prototype, "submit");
  // A real timeout could also expire before the local commit.
  const spy = vi.spyOn(Writer.prototype, "submit").mockImplementation(async function (name, edit, options) {
    await submit.call(this, name, edit, { copies: 0 });
    if (options.copies > 0) throw new CopiesMissingError("late", 1, []);
    return { state: "saved" };
  });
  await expect(here.addFile("a", PHOTO, { id: "p", copies: 1 })).rejects.toMatchObject({
    code: "YARROW_COPIES_MISSING",
  });
  spy.mockRestore();
  expect(await here.files("a")).toMatchObject([{ complete: true }]);
  await there.pauseLinks(false);
  await here.addFile("a", PHOTO, { id: "p", copies: 1, timeoutMs: 120_000 });
  expect(await there.files("a")).toMatchObject([{ complete: true }]);
});

it("[ATT1] a new follower gets files with its initial sync, and changes none", async () => {
  const { peer } = await startWithDocument();
  await peer.addFile("a", PHOTO, { id: "photo" });
  const { peer: follower } = await startWithDocument({ role: "follower", peers: [peer.url] });
  await synced(peer, follower);
  expect(PHOTO.equals(await read(follower, "a", "photo"))).toBe(true);
  await expect(follower.addFile("a", PHOTO)).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
  await expect(follower.removeFile("a", "photo")).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
});

it("[ATT1] files are in no list of documents, change feed, query or search", LONG, async () => {
  const { peer } = await startWithDocument({ query: true });
  const since = peer.cursor();
  await peer.addFile("a", Buffer.from("walrus"), { filename: "walrus.txt", type: "text/plain" });
  await append(peer, "b", "text");
  for await (const { name } of peer.changes({ since })) {
    expect(name).toBe("b");
    break;
  }
  expect(peer.documents({ deleted: true }).map(({ name }) => name)).toEqual(["a", "b"]);
  const patient = { timeoutMs: 60_000 };
  await expect
    .poll(async () => (await peer.query("SELECT name FROM documents ORDER BY name", [], patient)).rows)
    .toEqual([["a"], ["b"]]);
  expect(JSON.stringify(await peer.search("walrus", patient))).not.toContain("walrus");
});

it("[ATT15] a file is on disk once, before and after its history expires", LONG, async () => {
  const { peer, data } = await startWithDocument();
  const content = contentOf("video", 16 * PIECE_BYTES);
  await peer.addFile("a", content, { id: "video" });
  await peer.compact();
  await peer.close();
  const share = () => statSync(join(data, "yarrow.db")).size / content.length;
  expect(share()).toBeLessThan(1.3);

  const later = await startPeer({ data, query: false, historyMs: 1, limits: { sweepIntervalMs: 10 } });
  const isRetired = (store) => (row) => store.readLog(row.id, row.incarnation, 0, 1).length === 0;
  const pieces = stored(data, "p");
  await until(() => withSnapshot(data, (store) => pieces.every(isRetired(store))));
  expect(content.equals(await read(later, "a", "video"))).toBe(true);
  await later.compact();
  await later.close();
  expect(share()).toBeLessThan(1.3);
});
