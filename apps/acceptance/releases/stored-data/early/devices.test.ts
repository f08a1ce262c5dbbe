/**
 * The offline copies of 0.2.0 and 0.3.0, which `y-indexeddb` wrote. Each device has loaded the plan from the release's
 * data folder. It has then gone offline, added " B" to the plan's heading, and created a document.
 */
import { join } from "node:path";
import { IDBFactory } from "fake-indexeddb";
import { expect, it } from "vitest";
import { outbox } from "@yarrow/client/outbox";
import { Wire, startClient, storedText } from "@yarrow/client/test/clients.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { loadIndexedDb } from "../indexed-db.mjs";
import { readStored, unpackStored } from "../stored.ts";

useIndexedDb();

it.for([
  ["0.2.0", "unlisted.db", "notes/plan"],
  ["0.3.0", "office.db", "plan"],
])("[STO38] the offline copies of %s open offline, and the outbox sends their edits", async ([release, file, name]) => {
  const data = temporaryFolder();
  unpackStored(`early/${release}`, file, join(data, "yarrow.db"));
  const peer = await startPeer({ data, cluster: "acme", authorize: () => ({ user: "ann", access: "write" }) });
  const wire = await Wire.to(peer);
  const start = () => startClient({ peers: [wire.url], token: "ann", offline: "ann" });
  globalThis.indexedDB = new IDBFactory();
  await loadIndexedDb(readStored(`early/${release}`, "indexed-db.bin"));

  wire.mode = "down";
  const offline = start();
  const plan = offline.open(name);
  await until(() => plan.state.loaded);
  expect(plan.doc.getXmlFragment("default").toJSON()).toMatch(/Plan B.*first and second/);
  offline.close();

  wire.mode = "up";
  await outbox(start()).saved();
  expect(await peer.read(name, { format: "markdown" })).toMatchObject({ content: "# Plan B\n\nfirst and second\n" });
  expect(await storedText(peer, "created")).toBe("New");
});
