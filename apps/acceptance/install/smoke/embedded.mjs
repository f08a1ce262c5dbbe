/** Uses the features of an embedded peer that depend on the operating system. It runs beside the installed package. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import { createPeer } from "@yarrow/core";

const YARROW = "node_modules/@yarrow/core/lib/peer/bin/yarrow.js";
const SLOW = { timeoutMs: 60_000 };
const warnings = [];
process.on("warning", ({ message }) => warnings.push(message));

const office = await createPeer({ data: "./first", listen: "127.0.0.1:0" });
const ship = await createPeer({ data: "./second", peers: [office.url] });
const note = await office.open("notes/today");
note.doc.getText("body").insert(0, "Hello from the office");
await note.saved({ copies: 1, ...SLOW });
assert.match((await ship.read("notes/today", { format: "text" })).content, /^Hello from the office/);
await ship.close();
await office.close();

const data = "./Zentrale Köln";
const peer = await createPeer({ data, cluster: "acme", spaces: { shop: {}, depot: {} } });
const shop = peer.space("shop");
const names = async () => (await shop.query("SELECT name FROM documents ORDER BY name", [], SLOW)).rows.flat();
await peer.write("shop/orders", "12 crates", { format: "text" });
await peer.write("shop/patient", "confidential", { format: "text" });
await peer.write("depot/stock", "3 pallets", { format: "text" });
assert.deepEqual(await names(), ["shop/orders", "shop/patient"]);
const shown = await promisify(execFile)(process.execPath, [YARROW, "show", "depot/stock", "--data", data]);
assert.match(shown.stdout, /3 pallets/);

// Large enough to pass through a temporary file.
const photo = randomBytes(3 * 2 ** 20);
const { id } = await peer.addFile("shop/orders", photo, { filename: "con.jpg" });
assert.ok(photo.equals(await buffer(await peer.readFile("shop/orders", id))));

// A query has a low priority, so beside other tests this one can time out before its memory is full. On Linux,
// `query.first.test.ts` tries it with a core of its own.
if (process.platform !== "linux") {
  const oversized = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2000)
    SELECT count(DISTINCT i || zeroblob(1000000)) FROM n`;
  await assert.rejects(shop.query(oversized, [], SLOW), { code: "YARROW_QUERY_TOO_LARGE", message: /memory/ });
}

const holders = () =>
  readdirSync(data, { recursive: true })
    .filter((file) => /(yarrow|query)\.db(-wal)?$/.test(file))
    .filter((file) => readFileSync(join(data, file)).includes("confidential"));
await peer.erase("shop/patient");
assert.deepEqual(await names(), ["shop/orders"]);
await peer.close();
assert.deepEqual(holders(), []);

if (process.platform === "win32") {
  await assert.rejects(createPeer({ data: "./refused", cluster: "acme", spaces: { con: {} } }), /Windows/);
  await assert.rejects(createPeer({ data: "./refused/data." }), /Windows/);
  assert.equal(existsSync("./refused"), false);
}
// A busy machine may cause other warnings.
assert.doesNotMatch(warnings.join("\n"), /restrict access|control socket/);
