/**
 * A real Python client, built on Yrs, edits inside text that the peer wrote. It runs only if YARROW_TEST_PYTHON names a
 * Python that has pycrdt and websockets, which `.ci/run release` installs.
 */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { askPeer } from "../../ask.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";

const CLIENT = join(import.meta.dirname, "pycrdt-client.py");
const TEXT = { format: "text" };

const WRITERS = {
  "a first write": (peer) => peer.write("a", "hello world", TEXT),
  "a plain PUT": (_peer, data) => askPeer(data, "PUT", "/documents/a", "hello world", { "content-type": "text/plain" }),
  async "a write from a base"(peer) {
    await peer.write("a", "", TEXT);
    await peer.write("a", "?", TEXT);
    await peer.write("a", "hello world", { ...TEXT, base: (await peer.read("a", TEXT)).base });
  },
  async "one of many writes"(peer) {
    for (const content of [..."123456", "hello world"]) await peer.write("a", content, { ...TEXT, overwrite: true });
  },
  async "a seed"(peer) {
    const doc = new Y.Doc();
    doc.getText("text").insert(0, "hello world");
    await peer.seed("a", doc);
  },
  async "a handle"(peer) {
    await using handle = await peer.open("a");
    handle.doc.getText("text").insert(0, "hello world");
    await handle.saved();
  },
  async "a copy"(peer) {
    await peer.write("b", "hello world", TEXT);
    await peer.copy("b", "a");
  },
  async "a restore"(peer) {
    await peer.write("a", "hello world", TEXT);
    const { id } = await peer.saveVersion("a", { label: "start" });
    await peer.write("a", "?", { ...TEXT, overwrite: true });
    await peer.restoreVersion("a", id);
  },
};

const runClient = (peer, kind) =>
  promisify(execFile)(process.env["YARROW_TEST_PYTHON"], [CLIENT, `${peer.url}/a`, kind]);

describe("pycrdt", () => {
  it.each(Object.keys(WRITERS))("edits the text of %s", async (writer) => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    await WRITERS[writer](peer, data);
    await runClient(peer, "text");
    expect((await peer.read("a", TEXT)).content).toBe("hello big world");
  });

  it("edits rich text that was written as Markdown", async () => {
    const peer = await startPeer();
    await peer.write("a", "hello **world**", { format: "markdown" });
    await runClient(peer, "xml");
    expect((await peer.read("a", { format: "markdown" })).content).toBe("hello big **world**\n");
  });
});
