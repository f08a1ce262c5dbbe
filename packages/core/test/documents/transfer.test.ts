/** Documents out of one set and into another, as Yjs updates. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { DOCUMENT_BYTES_MAX, fromHex } from "@yarrow/protocol";
import { contentDigest } from "@yarrow/replica";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { connectControl } from "../../src/http/control-client.ts";
import type { Peer } from "../../src/api/peer.ts";
import { countDocuments, exportDocuments } from "../../src/backup/export-documents.ts";
import type { ExportedDocument } from "../../src/backup/export-documents.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { RawClient, syncFrame } from "../raw-clients.ts";
import { flipBit } from "../store/flip-bits.ts";

async function write(peer: Peer, name: string, text: string): Promise<void> {
  await using handle = await peer.open(name);
  const body = handle.doc.getText("body");
  body.insert(body.length, text);
  await handle.saved();
}

const textOf = async (peer: Peer, name: string) => (await peer.show(name))?.roots["body"]?.value;

it("bytes and dates of another realm, as test runners make them, are bytes and dates", async () => {
  const peer = await startPeer();
  const document = new Y.Doc();
  document.getText("body").insert(0, "from a sandbox");
  const update = runInNewContext("Uint8Array.from(bytes)", { bytes: [...Y.encodeStateAsUpdate(document)] });
  await peer.importUpdate("n", update as Uint8Array);
  expect(await peer.seed("m", update as Uint8Array)).toBe(true);
  expect(await textOf(peer, "m")).toBe("from a sandbox");
  const now = runInNewContext("new Date(ms)", { ms: Date.now() }) as Date;
  expect((await peer.at(now).open("n")).name).toBe("n");
});

it.each([undefined, null, 5])("[BAD4] %s is not a valid document name", async (name) => {
  const peer = await startPeer();
  await expect(peer.open(name as never)).rejects.toMatchObject({ code: "YARROW_NAME_INVALID" });
});

const updateIn = (documents: readonly ExportedDocument[], name: string): Uint8Array =>
  documents.find((document) => document.name === name)?.update ?? new Uint8Array();

it(
  "[API33] live documents are exported from a peer's folder or backup, and imported elsewhere as writes that merge",
  LONG,
  async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    for (let index = 0; index < 120; index++)
      await write(peer, `notes/${String(index).padStart(3, "0")}`, `text ${index}`);
    await write(peer, "gone", "x");
    await peer.delete("gone");
    const file = join(temporaryFolder(), "a.backup");
    await peer.backup(file);
    await write(peer, "notes/007", ", and more");
    expect(countDocuments(data)).toBe(120);
    const names = [...exportDocuments(data)].map(({ name }) => name);
    expect(names).toEqual(peer.documents({ limit: 1_000 }).map(({ name }) => name));
    expect([...exportDocuments(data, "notes/11")]).toHaveLength(10);
    const now = [...exportDocuments(data)];
    const then = [...exportDocuments(file)];
    const other = await startPeer();
    await write(other, "notes/007", "here: ");
    await other.importUpdate("notes/007", updateIn(then, "notes/007"));
    await other.importUpdate("notes/007", updateIn(now, "notes/007"), { principal: "importer" });
    const merged = String(await textOf(other, "notes/007"));
    expect(merged).toContain("here: ");
    expect(merged).toContain("text 7, and more");
    // The same bytes again are nothing new.
    const { root } = other.status();
    const cursor = other.cursor();
    for (const { name, update } of now.slice(0, 9)) await other.importUpdate(name, update ?? new Uint8Array());
    for (const { name, update } of now.slice(0, 8)) await other.importUpdate(name, update ?? new Uint8Array());
    expect(other.cursor()).not.toBe(cursor);
    const after = other.cursor();
    for (const { name, update } of now.slice(0, 9)) await other.importUpdate(name, update ?? new Uint8Array());
    expect(other.cursor()).toBe(after);
    expect(other.status().root).not.toBe(root);
  },
);

it(
  "[API37] a V2-encoded update is imported with its content, and rejected if it expands beyond the limit",
  LONG,
  async () => {
    const peer = await startPeer();
    const doc = new Y.Doc();
    doc.getText("body").insert(0, "from another server");
    doc.getMap("map").set("nested", new Y.Array());
    await peer.importUpdate("n", Y.encodeStateAsUpdateV2(doc));
    expect(await textOf(peer, "n")).toBe("from another server");
    expect((await peer.show("n"))?.contentDigest).toBe(contentDigest([Y.encodeStateAsUpdate(doc)], new Uint8Array()));
    const [tooLarge, invalid] = ["YARROW_UPDATE_TOO_LARGE", "YARROW_UPDATE_INVALID"];
    const bomb = fromHex("0000010100000100010000000541fed9c4090180dac4090000");
    await expect(peer.importUpdate("n", bomb)).rejects.toMatchObject({ code: tooLarge });
    const cut = Y.encodeStateAsUpdateV2(doc).slice(0, -3);
    await expect(peer.importUpdate("n", cut)).rejects.toMatchObject({ code: invalid });
  },
);

it("a session that uses encoding V2 gets that as its close reason", async () => {
  const peer = await startPeer();
  const client = await RawClient.attached(peer.url ?? "", "n");
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "text");
  client.send(syncFrame(2, Y.encodeStateAsUpdateV2(doc)));
  expect(await client.closed).toEqual({
    code: 4400,
    reason: expect.stringMatching(/^this Yjs update uses encoding V2.*forms$/),
  });
});

it("[API33] an import keeps what the bytes said when it was called", async () => {
  const peer = await startPeer();
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "text");
  const buffer = Buffer.from(Y.encodeStateAsUpdate(doc));
  const imported = peer.importUpdate("n", buffer);
  buffer.fill(0);
  await imported;
  expect(await textOf(peer, "n")).toBe("text");
});

describe("[API34] an import is refused", () => {
  it("if the update or name is invalid, or the peer is a follower or closed", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    const good = Y.encodeStateAsUpdate(new Y.Doc());
    const invalid = { code: "YARROW_UPDATE_INVALID" };
    await expect(peer.importUpdate("n", new Uint8Array([1, 2, 3]))).rejects.toMatchObject(invalid);
    await expect(peer.importUpdate("n", new Uint8Array([9, 9, 9, 9, 9, 0]))).rejects.toMatchObject(invalid);
    await expect(peer.importUpdate("n", "text" as never)).rejects.toMatchObject(invalid);
    await expect(peer.importUpdate("", good)).rejects.toMatchObject({ code: "YARROW_NAME_INVALID" });
    await expect(peer.importUpdate("n", good, { principal: "p".repeat(300) })).rejects.toMatchObject({
      code: "YARROW_CONFIG_INVALID",
    });
    await write(peer, "n", "text");
    await peer.setRole("follower");
    await until(() => peer.status().role === "follower");
    const doc = new Y.Doc();
    doc.getText("body").insert(0, "mine");
    await expect(peer.importUpdate("n", Y.encodeStateAsUpdate(doc))).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
    // Even what the follower holds already.
    const [held] = [...exportDocuments(data)];
    for (const update of [held?.update ?? new Uint8Array(), Uint8Array.of(1, 2, 3)]) {
      await expect(peer.importUpdate("n", update)).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
    }
    expect(await textOf(peer, "n")).toBe("text");
    await peer.close();
    await expect(peer.importUpdate("n", good)).rejects.toMatchObject({ code: "YARROW_PEER_CLOSED" });
  });

  it("if it belongs to a deleted incarnation, but not under another name", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    await write(peer, "n", "text");
    const [exported] = [...exportDocuments(data)];
    await peer.delete("n");
    const update = exported?.update ?? new Uint8Array();
    await expect(peer.importUpdate("n", update)).rejects.toMatchObject({ code: "YARROW_DOCUMENT_DELETED" });
    expect([...exportDocuments(data)]).toEqual([]);
    await peer.importUpdate("again", update);
    expect(await textOf(peer, "again")).toBe("text");
  });

  it("if it exceeds the document size limit, and later imports succeed", async () => {
    const data = temporaryFolder();
    await startPeer({ data });
    await using control = await connectControl(data);
    const tooLarge = control.ask("POST /documents/{name}", { name: "a", body: new Uint8Array(DOCUMENT_BYTES_MAX + 1) });
    await expect(tooLarge).rejects.toMatchObject({ code: "YARROW_UPDATE_TOO_LARGE" });
    await control.ask("POST /documents/{name}", { name: "a", body: Y.encodeStateAsUpdate(new Y.Doc()) });
  });
});

it("[API33] a path that is neither a data folder nor a backup is rejected with a clear message", () => {
  const folder = temporaryFolder();
  const file = join(folder, "a.backup");
  const refusal = (source: string): unknown => {
    try {
      return [...exportDocuments(source)];
    } catch (error) {
      return error;
    }
  };
  for (const text of ["", "x".repeat(10_000)]) {
    writeFileSync(file, text);
    expect(refusal(file)).toMatchObject({ code: "YARROW_BACKUP_DAMAGED" });
  }
  expect(refusal(folder)).toMatchObject({ code: "YARROW_CONFIG_INVALID" });
});

it("[API33] a damaged document is exported as such", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await write(peer, "a", "text");
  await write(peer, "b", "text");
  await peer.close();
  flipBit(data, "update_log", "segments", "sequence = 1");
  expect([...exportDocuments(data)]).toEqual([
    { name: "a", update: undefined },
    { name: "b", update: expect.any(Uint8Array) },
  ]);
});
