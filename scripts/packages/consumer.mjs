/** What people do with a peer of their own: `packages.ts` runs it in a folder that has only what was installed there. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createPeer } from "@yarrow/core";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

const here = await createPeer({ data: "./here", listen: "127.0.0.1:0", cluster: "shop" });
const there = await createPeer({ data: "./there", listen: "127.0.0.1:0", cluster: "shop", peers: [here.url] });
const connect = (peer) => new WebsocketProvider(peer.url, "notes", new Y.Doc(), { disableBc: true }).doc;
const [writer, reader] = [connect(here), connect(there)];

// Long enough for the thread that does long jobs.
const words = "buy oranges ".repeat(10_000);
writer.getText("body").insert(0, words);
while (reader.getText("body").length < words.length) await once(reader, "update");
assert.equal(reader.getText("body").toString(), words);

const note = await there.open("notes");
assert.equal(note.doc.getText("body").length, words.length);
// Queries and backups have threads and a process of their own, which take their time to start on a busy machine.
const { rows } = await there.query("SELECT name FROM documents", [], { timeoutMs: 60_000 });
assert.deepEqual(rows, [["notes"]]);
assert.equal((await there.backup("./notes.backup")).documents.alive, 1);

await there.close();
await here.close();
process.exit();
