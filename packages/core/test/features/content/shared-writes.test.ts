/** Shared JSON writes at real peers: outages, renames, deletions and imports. */
import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { exportStates } from "../../../src/index.ts";
import { askPeer } from "../../ask.ts";
import { cut, heal, patch, split } from "../conflicts/outage.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";

const SHARED = { shared: true };
const valueOf = async (peer, name) => (await peer.read(name, { format: "json" })).content;

async function stored(peer, name) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, (await peer.show(name)).update);
  return doc;
}

describe("shared writes", () => {
  it("[REC2] [REC3] merge after an outage, also in documents that were renamed or created again", LONG, async () => {
    const peers = await split();
    const [a, b] = peers;
    await patch(a, "plain", { checks: { seal: "todo", motor: "todo" } });
    await patch(a, "old", { n: 1 }, SHARED);
    for (const name of ["again", "renamed"]) {
      await patch(a, name, { checks: { gone: true } }, SHARED);
      await a.delete(name);
    }
    await heal(peers);
    await cut(peers);
    await a.rename("old", "renamed");
    const names = ["plain", "new", "again", "renamed"];
    for (const name of names) {
      await patch(a, name, { checks: { seal: "failed" } }, SHARED);
      await patch(b, name === "renamed" ? "old" : name, { checks: { motor: "failed" } }, SHARED);
    }
    await heal(peers);
    await until(async () => (await valueOf(a, "renamed")).checks.motor !== undefined);
    for (const name of names) expect((await valueOf(a, name)).checks).toEqual({ seal: "failed", motor: "failed" });
    expect(await a.conflicts()).toEqual([]);
  });

  it("[REC2] leave a conflict if sites set the same field, or one removes the object", async () => {
    const peers = await split();
    const [a, b] = peers;
    await patch(a, "field", { checks: { seal: "one" } }, SHARED);
    await patch(b, "field", { checks: { seal: "two" } }, SHARED);
    await patch(a, "removed", { checks: {} }, SHARED);
    await patch(a, "removed", { checks: null }, SHARED);
    await patch(b, "removed", { checks: { seal: "three" } }, SHARED);
    await heal(peers);
    const listed = async (name) => (await a.conflicts({ name })).map(({ text }) => text).join();
    const { seal } = (await valueOf(a, "field")).checks;
    expect(await listed("field")).toContain(seal === "one" ? "two" : "one");
    expect([await valueOf(a, "removed"), await listed("removed")]).toEqual([{}, expect.stringContaining("three")]);
  });

  it("[REC1] [EDT7] work over HTTP, and under the client ids that a frequent writer reuses", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    await askPeer(data, "PUT", "/documents/a?shared=true", { list: [] });
    for (let n = 0; n < 8; n++) await askPeer(data, "PATCH", "/documents/a?shared=true", { [`k${n}`]: { n } });
    const doc = await stored(peer, "a");
    const types = [...doc.getMap("data").values()].map((value) => value.constructor);
    expect(types.filter((type) => type === Y.Map || type === Y.Array)).toHaveLength(9);
    for (let n = 0; n < 8; n++) await patch(peer, "a", { k7: { n } }, SHARED);
    expect((await stored(peer, "a")).store.clients.size).toBeLessThanOrEqual(doc.store.clients.size + 1);
    expect((await askPeer(data, "PATCH", "/documents/a?shared=maybe", {})).status).toBe(400);
  });

  it("[REC3] do not make documents of different clusters look related to an import", async () => {
    const data = temporaryFolder();
    const [here, there] = [await startPeer(), await startPeer({ data })];
    await patch(here, "a", { checks: { seal: "ours" } }, SHARED);
    await patch(there, "a", { checks: { seal: "theirs" } }, SHARED);
    await there.delete("a");
    await there.close();
    const [{ state }] = exportStates(data);
    await expect(here.importState("a", state)).rejects.toMatchObject({ code: "YARROW_DOCUMENT_EXISTS" });
  });

  it("[REC2] [OPS20] merge the examples of the guide to modelling data, run at two disconnected sites", async () => {
    const guide = readFileSync(new URL("../../../../../docs/guides/model-your-data.md", import.meta.url), "utf8");
    const code = [...guide.matchAll(/^```js\n([^]*?)^```$/gm)].map(([, block]) => block).join("");
    const run = runInThisContext(`async (peer) => { ${code}; return { total, totalOf }; }`);
    const peers = await split();
    const [{ total, totalOf }] = await Promise.all(peers.map(run));
    await heal(peers);
    const [a] = peers;
    expect([total, totalOf(await valueOf(a, "stock/bolts"))]).toEqual([-3, -6]);
    expect(Object.values((await valueOf(a, "rounds/monday")).steps).map(({ order }) => order)).toEqual([1.5, 1.5]);
    expect(await a.conflicts()).toEqual([]);
  });
});
