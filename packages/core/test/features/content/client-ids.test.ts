/** The Yjs client ids that a peer writes under: their size, their number, and retries. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { editRoot } from "@yarrow/content/src/convert.ts";
import { recordEdit } from "@yarrow/content/src/record-edit.ts";
import { OwnClients, OwnWritesTable } from "../../../src/documents/own-clients.ts";
import { askPeer } from "../../ask.ts";
import { openCaches } from "../../caches.ts";
import { rootsEqual, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";

const MARKDOWN = { format: "markdown" };
const PATCH = { format: "merge-patch" };
const TEXT = { "content-type": "text/plain" };

async function stored(peer, name) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, (await peer.show(name)).update);
  return doc;
}
const clientsOf = async (peer, name) => [...(await stored(peer, name)).store.clients.keys()];
const contentOf = async (peer, name, options = MARKDOWN) => (await peer.read(name, options)).content;

describe("the client ids of a peer", () => {
  it("[EDT6] have 32 bits in writes, seeds and handles", LONG, async () => {
    const peer = await startPeer();
    const seed = new Y.Doc();
    seed.getText("text").insert(0, "seed");
    await peer.seed("a", seed);
    const { base } = await peer.read("a", { format: "text" });
    await peer.write("a", "seed one", { format: "text", base });
    await peer.write("b", "first", MARKDOWN);
    await using handle = await peer.open("a");
    const all = [...(await clientsOf(peer, "a")), ...(await clientsOf(peer, "b")), handle.doc.clientID];
    expect(Math.max(...all)).toBeLessThan(2 ** 32);
  });

  it("[EDT7] are reused, so that patching the same keys does not grow a document", async () => {
    const peer = await startPeer();
    const patch = async (from, to) => {
      for (let n = from; n < to; n++) await peer.write("a", { status: `s${n}`, done: n, at: { n } }, PATCH);
      return Y.decodeUpdate(Y.encodeStateAsUpdate(await stored(peer, "a"))).structs.length;
    };
    expect(await patch(0, 10)).toBe(await patch(10, 40));
    expect(await contentOf(peer, "a", { format: "json" })).toEqual({ status: "s39", done: 39, at: { n: 39 } });
  });

  // The worker thread, which patches the larger document, keeps it loaded.
  it.each([0, 5_000])(
    "[EDT7] continue from what is stored when a series of patches is interrupted: %i bytes",
    async (bytes) => {
      const peer = await startPeer();
      const patch = (value, options?) => peer.write("a", value, { ...PATCH, ...options });
      const padding = "x".repeat(bytes);
      await patch({ padding });
      let n = 0;
      const series = async () => {
        for (const end = n + 6; n < end;) await patch({ at: { n: ++n } });
      };
      await series();
      await expect(patch({ at: { refused: 1 } }, { expects: "0".repeat(32) })).rejects.toThrow("fingerprint");
      await series();
      const doc = await stored(peer, "a");
      doc.getMap("data").set("at", { ...doc.getMap("data").get("at"), other: 1 });
      await peer.importUpdate("a", Y.encodeStateAsUpdate(doc));
      await series();
      expect(await contentOf(peer, "a", { format: "json" })).toEqual({ padding, at: { n: 18, other: 1 } });
    },
  );

  it("[EDT7] are reused for Markdown and plain text, also after a failed precondition", LONG, async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    const round = async (n) => {
      await peer.write("a", `Step ${n}`, { ...MARKDOWN, overwrite: true });
      await expect(peer.write("a", "no", { ...MARKDOWN, expects: "0".repeat(32) })).rejects.toThrow("fingerprint");
      await askPeer(data, "PUT", "/documents/b?overwrite=true", `Step ${n}\n`, TEXT);
      expect((await askPeer(data, "PUT", "/documents/b", "no", { ...TEXT, "if-match": '"other"' })).status).toBe(412);
      await askPeer(data, "POST", "/documents/b", "line", TEXT);
    };
    for (let n = 0; n < 6; n++) await round(n);
    const before = await clientsOf(peer, "a");
    for (let n = 6; n < 12; n++) await round(n);
    expect(await clientsOf(peer, "a")).toEqual(before);
    expect(await clientsOf(peer, "b")).toHaveLength(1);
    expect(await contentOf(peer, "b", { format: "text" })).toBe("Step 11\nline\n");
  });

  it("[EDT7] are never shared by overlapping requests, by two peers, or across a deletion", async () => {
    const data = temporaryFolder();
    const here = await startPeer({ data, cluster: "test" });
    const there = await startPeer({ cluster: "test", peers: [here.url] });
    const lines = Array.from({ length: 30 }, (_, n) => `line ${n}`);
    for (const some of [lines.slice(0, 10), lines.slice(10)])
      await Promise.all(some.map((line) => askPeer(data, "POST", "/documents/log", line, TEXT)));
    expect((await contentOf(here, "log", { format: "text" })).trim().split("\n").sort()).toEqual(lines.sort());
    for (const life of [1, 2]) {
      await here.delete("map");
      await there.waitFor((await here.write("map", { life }, PATCH)).token);
      for (let n = 0; n < 8; n++)
        await Promise.all([here.write("map", { here: n }, PATCH), there.write("map", { there: n }, PATCH)]);
      await until(() => rootsEqual([here, there]));
      for (const peer of [here, there])
        expect(await contentOf(peer, "map", { format: "json" })).toEqual({ life, here: 7, there: 7 });
    }
  });

  it("[EDT7] are not continued from a document that lacks their last edit", async () => {
    const [table, doc] = [new OwnWritesTable(openCaches()), new Y.Doc()];
    const first = new OwnClients(doc, 1, table.get("a"));
    doc.clientID = first.main;
    doc.getText().insert(0, "lost");
    await table.record("a", 1, first.ends(), async () => {});
    expect(new OwnClients(doc, 1, table.get("a")).main).toBe(first.main);
    expect(new OwnClients(doc, 3, table.get("a")).main).not.toBe(first.main);
    expect(new OwnClients(new Y.Doc(), 1, table.get("a")).main).not.toBe(first.main);
  });

  it("[EDT6] are derived again if the document has fenced them off or uses them for something else", () => {
    const edit = { format: "text", source: "new" };
    const record = (target) =>
      recordEdit({ name: "a", incarnation: 1, fence: new Set(), current: [], base: [], ...target }, (doc, draft) =>
        editRoot(doc, edit, draft),
      );
    const { client } = record({});
    const other = new Y.Doc();
    other.clientID = client;
    other.getText("text").insert(0, "something else");
    expect(record({}).client).toBe(client);
    expect(record({ fence: new Set([client]) }).client).not.toBe(client);
    expect(record({ current: [Y.encodeStateAsUpdate(other)] }).client).not.toBe(client);
  });
});

describe("a repeated write", () => {
  it("[CNT3] appears once if it creates a document on both sides of a partition", async () => {
    const [here, there] = await startLine(2);
    await here.pauseLinks(true);
    for (const peer of [here, there]) await peer.write("a", "# Plan", MARKDOWN);
    await here.pauseLinks(false);
    await until(() => rootsEqual([here, there]));
    expect(await contentOf(there, "a")).toBe("# Plan\n");
  });

  it("[CNT3] undoes no later patch if a frequent writer repeats it across a partition", LONG, async () => {
    const [here, there] = await startLine(2);
    const baseOf = async (name) => (await here.read(name, { format: "json" })).base;
    const patch = async (name, n) => here.write(name, { n }, { ...PATCH, base: await baseOf(name) });
    const names = [..."abcdef"];
    for (const name of names) {
      await here.write(name, { n: 0 }, PATCH);
      for (let n = 1; n <= 5; n++) await there.waitFor((await patch(name, n)).token);
    }
    await here.pauseLinks(true);
    for (const name of names) {
      await there.write(name, { n: 6 }, { ...PATCH, base: await baseOf(name) });
      for (const n of [6, 7]) await patch(name, n);
    }
    await here.pauseLinks(false);
    await until(() => rootsEqual([here, there]));
    for (const name of names) expect(await contentOf(there, name, { format: "json" })).toEqual({ n: 7 });
  });

  it("[EDT2] reports no change, also after a restore and under a new name", async () => {
    const peer = await startPeer();
    await peer.write("a", "One.", MARKDOWN);
    const { id: base } = await peer.saveVersion("a", { label: "start" });
    const repeat = async (name) => (await peer.write(name, "One.\n\nTwo.", { ...MARKDOWN, base })).changed;
    expect([await repeat("a"), await repeat("a")]).toEqual([true, false]);
    await peer.rename("a", "b");
    expect([await repeat("b"), await contentOf(peer, "b")]).toEqual([false, "One.\n\nTwo.\n"]);
    await peer.restoreVersion("b", base);
    expect([await repeat("b"), await contentOf(peer, "b")]).toEqual([false, "One.\n"]);
  });

  it("[EDT2] reports no change if a user has deleted the only block that it changes", async () => {
    const peer = await startPeer();
    await peer.write("a", "One.\n\nTwo words.", MARKDOWN);
    const { base } = await peer.read("a", MARKDOWN);
    await peer.write("a", "One.", { ...MARKDOWN, overwrite: true });
    expect((await peer.write("a", "One.\n\nTwo more words.", { ...MARKDOWN, base })).changed).toBe(false);
  });
});
