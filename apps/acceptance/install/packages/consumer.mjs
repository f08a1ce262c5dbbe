/** A typical program with embedded peers. `packages.ts` runs it in a folder that has only the installed package. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { pathToFileURL } from "node:url";
import { createPeer, restoreArchive, settled } from "@yarrow/core";
import { connect as connectClient } from "@yarrow/core/client";
import { addFile, uploads } from "@yarrow/core/client/files";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

const here = await createPeer({ data: "./here", listen: "127.0.0.1:0", admin: "127.0.0.1:0", cluster: "shop" });
const there = await createPeer({ data: "./there", listen: "127.0.0.1:0", cluster: "shop", peers: [here.url] });
const connect = (peer) => new WebsocketProvider(peer.url, "notes", new Y.Doc(), { disableBc: true }).doc;
const [writer, reader] = [connect(here), connect(there)];

// Large enough to be processed in a worker thread.
const words = "buy oranges ".repeat(10_000);
writer.getText("body").insert(0, words);
while (reader.getText("body").length < words.length) await once(reader, "update");
assert.equal(reader.getText("body").toString(), words);

const note = await there.open("notes");
assert.equal(note.doc.getText("body").length, words.length);
// Queries and backups start their own threads and a process, which is slow on a busy machine.
const { rows } = await there.query("SELECT name FROM documents", [], { timeoutMs: 60_000 });
assert.deepEqual(rows, [["notes"]]);
assert.equal((await there.backup("./notes.backup")).documents.alive, 1);
assert.match(await (await fetch(`${here.adminUrl}/console/`)).text(), /<title>Yarrow console/);

const client = connectClient({ peers: [here.url, there.url] });
const draft = client.open("draft");
draft.doc.getText("body").insert(0, "saved");
await draft.saved();
assert.equal((await here.show("draft")).roots.body.value, "saved");
client.close();

// A resumable upload and an archive in a folder sync their files through handles, which Yarn's Plug'n'Play replaces.
const url = pathToFileURL("archive").href;
const authorize = () => ({ user: "ann", access: "write" });
const office = await createPeer({ data: "./office", listen: "127.0.0.1:0", authorize, archive: { url } });
await office.write("notes", "archived", { format: "text" });
const device = connectClient({ peers: [office.url], token: "ann" });
addFile(device, "notes", new Blob([new Uint8Array(200_000)]));
const late = setTimeout(() => assert.fail("the upload does not end"), 120_000);
await uploads(device).saved();
clearTimeout(late);
device.close();
assert.equal((await office.files("notes")).length, 1);
await settled([office], { timeoutMs: 120_000 });
await office.close();
assert.equal((await restoreArchive(url, "./restored")).documents.alive, 1);

// The bundled AWS SDK fetches a role's keys, with which the archive's thread then signs an upload.
const upload = Promise.withResolvers();
const keys = { AccessKeyId: "fake-key", SecretAccessKey: "fake", Token: "fake", Expiration: "2999-01-01T00:00:00Z" };
const aws = createServer(({ method, url, headers }, response) => {
  if (url === "/role") return response.end(JSON.stringify(keys));
  if (method === "PUT") upload.resolve(headers.authorization);
  else if (!url.includes("prefix=")) response.statusCode = 404;
  response.end("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
});
await once(aws.listen(0, "127.0.0.1"), "listening");
const endpoint = `http://127.0.0.1:${aws.address().port}`;
for (const name of Object.keys(process.env)) if (name.startsWith("AWS_")) delete process.env[name];
Object.assign(process.env, {
  AWS_CONFIG_FILE: "./none",
  AWS_SHARED_CREDENTIALS_FILE: "./none",
  AWS_EC2_METADATA_DISABLED: "true",
  AWS_CONTAINER_CREDENTIALS_FULL_URI: `${endpoint}/role`,
});
const archived = await createPeer({ data: "./archived", archive: { url: `s3://notes?endpoint=${endpoint}` } });
await archived.importUpdate("notes", Y.encodeStateAsUpdate(writer));
assert.match(await upload.promise, /Credential=fake-key/);
await archived.close();

await there.close();
await here.close();
process.exit();
