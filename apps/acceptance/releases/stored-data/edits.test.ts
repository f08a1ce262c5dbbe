/** Opens the stores that earlier releases have written with `write/edits.mjs`, whose edits must become calls. */
import { join } from "node:path";
import { IDBFactory } from "fake-indexeddb";
import { describe, expect, it } from "vitest";
import { outbox } from "@yarrow/client/outbox";
import { startClient } from "@yarrow/client/test/clients.ts";
import { inStore } from "@yarrow/client/test/collection/collections.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { loadIndexedDb } from "./indexed-db.mjs";
import { readStored, releasesWith, unpackStored } from "./stored.ts";

useIndexedDb();

const editedNames = (user) => inStore(user, async ({ edits }) => (await edits.getAll()).map(({ name }) => name));

describe.for(releasesWith("till.db"))("the edits of %s", (release) => {
  async function upgrade(user) {
    const data = temporaryFolder();
    unpackStored(release, "till.db", join(data, "yarrow.db"));
    const peer = await startPeer({ data, cluster: "corpus", authorize: () => ({ user, access: "manage" }) });
    globalThis.indexedDB = new IDBFactory();
    await loadIndexedDb(readStored(release, "till-indexed-db.bin"));
    const openOutbox = () => outbox(startClient({ peers: [peer.url], token: user, offline: user }));
    const saved = async () => {
      const records = await Array.fromAsync(peer.records({ prefix: `${user}/` }));
      return Object.fromEntries(records.map(({ name, value }) => [name, value]));
    };
    return { peer, openOutbox, saved };
  }

  it("[COL434] one that a peer has saved without an answer is not applied again", async () => {
    const { peer, openOutbox, saved } = await upgrade("ann");
    expect(await editedNames("ann")).toEqual(["ann/1"]);
    await openOutbox().saved();
    expect(await saved()).toEqual({ "ann/1": { open: true, note: "second", lines: ["tea"] } });
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[COL434] a deleted draft does not reach the peer's records", async () => {
    const { peer, openOutbox, saved } = await upgrade("bob");
    await openOutbox().saved();
    expect(await saved()).toEqual({ "bob/1": { open: true }, "bob/3": { again: true } });
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[COL435] a damaged one is reported and kept until it is discarded, and the others are sent", async () => {
    const { openOutbox, saved } = await upgrade("cleo");
    const damaged = await inStore("cleo", async ({ edits }) => {
      const edit = (await edits.getAll()).find(({ name }) => name === "cleo/1");
      edits.put({ ...edit, update: edit.update.slice(0, 5) }, edit.id);
      edits.put(null, "lost");
      return [edit.id, "lost"];
    });
    const storedKeys = () => inStore("cleo", ({ edits }) => edits.getAllKeys());

    const box = openOutbox();
    const codes = () => box.state.items.map(({ name, error }) => `${name} ${error?.code}`).sort();
    await expect.poll(codes).toEqual([" storage", "cleo/1 storage"]);
    expect(await saved()).toEqual({ "cleo/1": { open: true }, "cleo/2": { open: true, note: "x" } });
    expect(await storedKeys()).toEqual(expect.arrayContaining(damaged));
    for (const item of box.state.items) await box.discard(item);
    await box.saved();
    await expect.poll(storedKeys).toEqual([]);
  });
});
