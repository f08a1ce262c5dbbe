/** Checks what `before-kill.mjs` has left in the given folder. The process must end by itself once the peer has closed. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { createPeer, restoreBackup } from "@yarrow/core";

const [folder] = process.argv.slice(2);

const office = await createPeer({ data: `${folder}/office`, listen: "127.0.0.1:0", key: `${folder}.key` });
await assert.rejects(createPeer({ data: `${folder}/office` }), /this process is using the data folder/);
// This leaves an idle connection, which must not keep the peer from closing.
assert.equal((await fetch(`${office.url.replace("ws", "http")}/healthz`)).status, 200);
assert.match((await office.read("notes/today", { format: "text" })).content, /^last words: buy oranges/);
const { results } = await office.search("last words", { timeoutMs: 60_000 });
assert.equal(results.length, 1);
await assertHasPhoto(office);
await office.close();

await restoreBackup(`${folder}/office.backup`, `${folder}/restored`);
const restored = await createPeer({ data: `${folder}/restored` });
await assertHasPhoto(restored);
await restored.close();
console.log("passed");

async function assertHasPhoto(peer) {
  const [{ id }] = await peer.files("orders/1");
  const photo = await buffer(await peer.readFile("orders/1", id));
  assert.ok(photo.equals(readFileSync(`${folder}/photo`)), "the uploaded file has other bytes");
}
