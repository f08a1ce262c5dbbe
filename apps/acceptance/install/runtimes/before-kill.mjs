/** Uses two linked peers and their clients, and then kills its own process. The argument is a folder for the data. */
import assert from "node:assert/strict";
import { generateKeyPairSync, randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync, writeSync } from "node:fs";
import { connect } from "@yarrow/client";
import { addFile, uploads } from "@yarrow/client/files";
import { createPeer } from "@yarrow/core";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

const [folder] = process.argv.slice(2);
const SLOW = { timeoutMs: 60_000 };
// With a key, the link uses TLS on the same port as the clients' plain connections.
const key = `${folder}.key`;
writeFileSync(key, generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }), { mode: 0o600 });
const options = { listen: "127.0.0.1:0", cluster: "acme", key, authorize: () => ({ user: "ann", access: "write" }) };
const office = await createPeer({ ...options, data: `${folder}/office` });
const shop = await createPeer({ ...options, data: `${folder}/shop`, peers: [office.url] });

// The client's edit crosses the link to a stock provider. It is large enough to be processed in a worker thread.
const words = "buy oranges ".repeat(10_000);
const client = connect({ peers: [office.url], token: "ann" });
const note = client.open("notes/today");
note.doc.getText("body").insert(0, words);
const { doc } = new WebsocketProvider(shop.url, "notes/today", new Y.Doc(), { disableBc: true });
while (doc.getText("body").length < words.length) await once(doc, "update");
assert.equal(doc.getText("body").toString(), words);

await office.writeRecords([
  { name: "orders/1", value: { status: "open" } },
  { name: "orders/2", value: { status: "paid" } },
]);
const found = await Array.fromAsync(office.records({ prefix: "orders/", where: { status: "open" }, ...SLOW }));
assert.deepEqual(namesOf(found), ["orders/1"]);
const { rows } = await office.query("SELECT name FROM documents ORDER BY name", [], SLOW);
assert.deepEqual(rows.flat(), ["notes/today", "orders/1", "orders/2"]);
const { results } = await office.search("oranges", SLOW);
assert.deepEqual(namesOf(results), ["notes/today"]);

const photo = randomBytes(3 * 2 ** 20);
writeFileSync(`${folder}/photo`, photo);
addFile(client, "orders/1", new Blob([photo]));
await uploads(client).saved();

await office.backup(`${folder}/office.backup`);

note.doc.getText("body").insert(0, "last words: ");
await note.saved();
writeSync(1, "passed\n");
process.kill(process.pid, "SIGKILL");

function namesOf(documents) {
  return documents.map(({ name }) => name);
}
