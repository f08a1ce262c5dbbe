import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { SetWriter } from "@yarrow/replica";
import { expect, it } from "vitest";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { ArchiveReader } from "../../../src/archive/archive-reader.ts";
import { eraseArchived } from "../../../src/archive/erase-archived.ts";
import { listArchived, restoreArchive } from "../../../src/archive/offline.ts";
import { openArchive } from "../../../src/archive/open-archive.ts";
import { readDocuments } from "../../../src/archive/read-archive.ts";
import { restoreBackup } from "../../../src/backup/offline.ts";
import { VERSION_BYTES_MAX, VERSIONS_MAX } from "../../../src/base/limits.ts";
import { readAlive } from "../../../src/documents/reader.ts";
import { withSnapshot } from "../../../src/store/connections/snapshots.ts";
import { openSqliteStore } from "../../../src/store/open-store.ts";
import { archived } from "../../archive/archived.ts";
import { settle, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { append, byName, call, cut, edit, filesWith, synced, textOf } from "./helpers.ts";

const labelsOf = async (peer, name) => (await peer.versions(name)).map(({ label }) => label).sort();
const changesOf = async (peer, name, options) =>
  (await peer.authors(name, options)).runs.map(({ text, change }) => [change, text]);

it("[VER1] a version is saved, listed, read, compared, restored and removed", async () => {
  const peer = await startPeer();
  await append(peer, "a", "one secret two three");
  await edit(peer, "a", (body) => body.delete(4, 7));
  const first = await peer.saveVersion("a", { label: "first", principal: "ann" });
  expect(first).toMatchObject({ label: "first", by: "ann", fingerprint: peer.documents()[0].fingerprint });
  const { contentDigest } = await peer.show("a");
  await edit(peer, "a", (body) => {
    body.delete(4, 4);
    body.insert(body.length, " four");
  });
  const second = await peer.saveVersion("a", { label: "second" });
  expect(await peer.versions("a")).toEqual([second, first]);

  const opened = await peer.openVersion("a", first.id);
  expect([opened.doc.getText("body").toJSON(), opened.contentDigest]).toEqual(["one two three", contentDigest]);
  expect(Buffer.from(opened.update).includes("secret")).toBe(false);
  const forward = [
    [undefined, "one "],
    ["removed", "two "],
    [undefined, "three"],
    ["added", " four"],
  ];
  expect(await changesOf(peer, "a", { since: first.id })).toEqual(forward);
  const backward = [
    [undefined, "one "],
    ["added", "two "],
    [undefined, "three"],
    ["removed", " four"],
  ];
  expect(await changesOf(peer, "a", { since: second.id, version: first.id })).toEqual(backward);

  expect(await peer.restoreVersion("a", first.id)).toEqual({ changed: true, recreated: false });
  expect(await changesOf(peer, "a", { since: first.id })).toEqual([[undefined, "one two three"]]);
  expect(await peer.restoreVersion("a", first.id)).toEqual({ changed: false, recreated: false });
  await expect(peer.restoreVersion("a", second.id, { expects: first.fingerprint })).rejects.toMatchObject({
    code: "YARROW_DOCUMENT_CHANGED",
  });
  await peer.delete("a");
  expect(await peer.restoreVersion("a", second.id)).toEqual({ changed: true, recreated: true });
  expect(await textOf(peer, "a")).toBe("one three four");

  expect([await peer.removeVersion("a", first.id), await peer.removeVersion("a", first.id)]).toEqual([true, false]);
  expect(await peer.versions("a")).toEqual([second]);
  await expect(peer.openVersion("a", first.id)).rejects.toMatchObject({ code: "YARROW_VERSION_NOT_FOUND" });
  await expect(peer.openVersion("b", second.id)).rejects.toMatchObject({ code: "YARROW_VERSION_NOT_FOUND" });
});

it(
  "[VER2] versions from both sides of a partition outlive the history, and reach a follower that joins later",
  LONG,
  async () => {
    const [a, b] = await startLine(2, { historyMs: 1, limits: { sweepIntervalMs: 20 } });
    await append(a, "a", "shared");
    const before = Date.now();
    await synced(a, b);
    await cut(a);
    await append(b, "a", " and more");
    const [ofA, ofB] = [await a.saveVersion("a", { label: "final" }), await b.saveVersion("a", { label: "final" })];
    await edit(b, "a", (body) => body.delete(0, body.length));
    await a.pauseLinks(false);
    await synced(a, b);
    await b.compact();
    await until(() =>
      b
        .at(before)
        .open("a")
        .then(
          () => false,
          ({ code }) => code === "YARROW_HISTORY_GONE",
        ),
    );
    const late = await startPeer({ cluster: "test", peers: [b.url], role: "follower" });
    await synced(a, late);
    for (const peer of [a, b, late]) expect(await peer.versions("a")).toEqual([ofB, ofA]);
    expect((await late.openVersion("a", ofB.id)).roots.body.value).toBe("shared and more");
    for (const write of [
      late.saveVersion("a", { label: "x" }),
      late.restoreVersion("a", ofA.id),
      late.removeVersion("a", ofA.id),
    ])
      await expect(write).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
    await b.restoreVersion("a", ofB.id);
    expect(await textOf(b, "a")).toBe("shared and more");
  },
);

it.each(
  sweep([
    ["a version", false, true],
    ["a time", false, false],
    ["a version of a deleted document", true, true],
    ["a time of a deleted document", true, false],
  ]),
)("[VER4] restoring %s at two sites during an outage gives the text once", async (_, isDeleted, byVersion) => {
  const [a, b] = await startLine(2);
  await append(a, "a", "keep me");
  const { id } = await a.saveVersion("a", { label: "good" });
  await synced(a, b);
  const at = Date.now() + 5;
  await until(() => Date.now() > at + 5);
  await (isDeleted ? a.delete("a") : edit(a, "a", (body) => body.delete(0, body.length)));
  await synced(a, b);
  await cut(a);
  await append(b, "a", "what happened here");
  for (const peer of [a, b]) await (byVersion ? peer.restoreVersion("a", id) : peer.revert("a", at));
  await a.pauseLinks(false);
  await synced(a, b);
  expect([await textOf(a, "a"), await textOf(b, "a")]).toEqual(["keep me", "keep me"]);
  expect((await a.verify({ deep: true })).equal).toBe(true);
});

it("[VER5] erasing a document erases its versions and authors on every peer, also those made during a partition", async () => {
  const folders = [temporaryFolder(), temporaryFolder()];
  const a = await startPeer({ cluster: "test", authors: true, data: folders[0] });
  const b = await startPeer({ cluster: "test", authors: true, data: folders[1], peers: [a.url] });
  await append(a, "a", "SECRET text", "SECRET user");
  await append(a, "kept", "other text");
  await a.saveVersion("kept", { label: "kept" });
  await a.saveVersion("a", { label: "SECRET label" });
  await a.removeVersion("a", (await a.saveVersion("a", { label: "SECRET removed" })).id);
  await settle(a, b);
  expect((await b.authors("a")).runs[0].by).toBe("SECRET user");
  await cut(a);
  await b.saveVersion("a", { label: "SECRET late" });
  await a.erase("a");
  expect([await a.versions("a"), filesWith(folders[0], "SECRET")]).toEqual([[], []]);
  await append(a, "a", "new text");
  await a.saveVersion("a", { label: "new" });
  await a.pauseLinks(false);
  await synced(a, b);
  for (const peer of [a, b])
    expect([await labelsOf(peer, "a"), await labelsOf(peer, "kept")]).toEqual([["new"], ["kept"]]);
  expect(folders.flatMap((folder) => filesWith(folder, "SECRET"))).toEqual([]);
  expect(filesWith(folders[1], "other text")).not.toEqual([]);
});

it(
  "[VER6] backups and the archive carry versions and authors, and erasure removes them from the archive",
  LONG,
  async () => {
    const folder = temporaryFolder();
    const url = pathToFileURL(join(folder, "archive")).href;
    const peer = await startPeer({ cluster: "test", authors: true, archive: { url } });
    for (const name of ["erased", "deleted", "kept"]) {
      await append(peer, name, `${name}-text`, `${name}-user`);
      await peer.saveVersion(name, { label: `${name}-label` });
    }
    await peer.delete("deleted");
    const found = async () => {
      const rows = (
        await Array.fromAsync(readDocuments(new ArchiveReader((await openArchive(url)).storage), Infinity))
      ).flat();
      const bytes = Buffer.concat(rows.flatMap((document) => document.rows.map(({ update }) => update)));
      return [...new Set(bytes.toString("latin1").match(/(erased|deleted|kept)-(text|user|label)/g))].sort();
    };
    await archived(peer);
    expect((await found()).filter((word) => !word.endsWith("-user"))).toHaveLength(6);
    expect(await found()).toHaveLength(9);
    expect((await listArchived(url)).map(({ name }) => name)).toEqual(["erased", "kept"]);
    await peer.erase("erased");
    expect(await found()).toHaveLength(6);
    await peer.backup(join(folder, "backup.db"));
    await peer.close();
    await eraseArchived(url, "deleted");
    expect(await found()).toEqual(["kept-label", "kept-text", "kept-user"]);

    await restoreBackup(join(folder, "backup.db"), join(folder, "b"));
    await restoreArchive(url, join(folder, "c"));
    for (const data of ["b", "c"]) {
      const restored = await startPeer({ data: join(folder, data) });
      expect([await labelsOf(restored, "kept"), await labelsOf(restored, "erased")]).toEqual([["kept-label"], []]);
      expect((await restored.authors("kept")).runs[0].by).toBe("kept-user");
    }
  },
);

it("[VER7] input beyond a limit is refused and changes nothing", LONG, async () => {
  const peer = await startPeer({ authorize: byName });
  await append(peer, "a", "text");
  const saves = await Promise.allSettled(
    Array.from({ length: VERSIONS_MAX + 5 }, () => peer.saveVersion("a", { label: "x" })),
  );
  expect(saves.filter(({ status }) => status === "fulfilled")).toHaveLength(VERSIONS_MAX);
  expect(saves.at(-1).reason.code).toBe("YARROW_VERSION_LIMIT");
  await append(peer, "large", "x".repeat(VERSION_BYTES_MAX));
  await append(peer, "b", "text");
  await peer.compact();
  const { root } = peer.status();
  const label = (text) => ({ body: JSON.stringify({ label: text }) });
  const unknown = `v${"0".repeat(24)}`;
  for (const [status, method, path, request] of [
    [409, "POST", "/versions/a", label("one more")],
    [409, "POST", "/versions/large", label("large")],
    [404, "POST", "/versions/missing", label("x")],
    [400, "POST", "/versions/b", label("")],
    [400, "POST", "/versions/b", label("x".repeat(257))],
    [400, "POST", "/versions/b", label(7)],
    [400, "POST", "/versions/b", { body: "{" }],
    [404, "GET", `/past/b?version=${unknown}`],
    [404, "GET", "/past/b?version=../authors"],
    [400, "GET", "/past/b"],
    [400, "POST", `/revert/b?at=-1&version=${unknown}`],
    [404, "POST", `/revert/b?version=${unknown}`],
    [404, "GET", `/authors/b?since=${unknown}`],
    [404, "GET", "/authors/missing"],
  ]) {
    expect([method, path, (await call(peer, method, path, request)).status]).toEqual([method, path, status]);
  }
  expect(peer.status().root).toBe(root);
  await peer.removeVersion("a", saves[0].value.id);
  const saved = await call(peer, "POST", "/versions/a?principal=bob", label("😀".repeat(256)));
  expect(saved.json).toMatchObject({ label: "😀".repeat(256), by: "ann" });
});

it("[VER8] a version can be restored before the edits in it have arrived", async () => {
  const [first, second] = [temporaryFolder(), temporaryFolder()];
  const source = await startPeer({ cluster: "test", data: first });
  await append(source, "a", "old");
  const early = (await source.show("a")).update;
  await append(source, "a", " and new", "ann");
  const { id } = await source.saveVersion("a", { label: "ahead" });
  // A store that has received the version, but only the first edit.
  const store = openSqliteStore({ folder: second, durability: "normal", now: Date.now });
  const writer = new SetWriter(store, source.status().clusterId, Date.now());
  withSnapshot(first, (from) => {
    for (const { name, key } of from.listDocumentsByKey("", 9)) {
      const update = name === "a" ? early : readAlive(from, name).parts()[0];
      writer.write([{ name, key, incarnation: 1, fence: [], update }]);
    }
  });
  store.close();
  const peer = await startPeer({ cluster: "test", data: second, authors: true });
  await append(peer, "a", " local");
  await peer.restoreVersion("a", id, { principal: "bob" });
  expect((await peer.authors("a")).runs).toMatchObject([{ text: "old and new", by: undefined }]);
  await peer.importUpdate("a", (await source.show("a")).update);
  expect(await textOf(peer, "a")).toBe("old and new");
});

it("[VER2] a version is readable as Markdown, and is a base for writes, on another peer", async () => {
  const [a, b] = await startLine(2, { authorize: byName, authors: true });
  await a.write("a", "# Title\n\nFirst.\n", { format: "markdown", principal: "ann" });
  const { id } = await a.saveVersion("a", { label: "draft" });
  await a.write("a", "# Title\n\nFirst.\n\nTyped later.\n", { format: "markdown", principal: "ann", overwrite: true });
  await synced(a, b);
  const headers = { authorization: "Bearer bot" };
  const markdown = await (
    await b.fetch(new Request(`http://b/past/a?version=${id}&format=markdown`, { headers }))
  ).text();
  expect(markdown).toBe("# Title\n\nFirst.\n");
  const body = markdown.replace("Title", "Better");
  await call(b, "PUT", `/documents/a?base=${id}`, { user: "bot", type: "text/markdown", body });
  expect((await b.read("a", { format: "markdown" })).content).toBe("# Better\n\nFirst.\n\nTyped later.\n");
  expect((await b.authors("a")).runs[0]).toMatchObject({ by: "bot", text: "Better" });
});

it("a version is saved only if the document matches If-Match", async () => {
  const peer = await startPeer({ authorize: byName });
  const save = async (fingerprint) => {
    const headers = { authorization: "Bearer ann", "content-type": "application/json", "if-match": `"${fingerprint}"` };
    const request = { method: "POST", headers, body: '{"label":"approved"}' };
    return (await peer.fetch(new Request("http://localhost/versions/a", request))).status;
  };
  await append(peer, "a", "reviewed");
  const reviewed = peer.documents()[0].fingerprint;
  expect(await save(reviewed)).toBe(200);
  await append(peer, "a", " and changed");
  expect(await save(reviewed)).toBe(412);
  expect(await peer.versions("a")).toMatchObject([{ fingerprint: reviewed }]);
});
