/**
 * The examples of the API reference, by the title of their section. `apps/acceptance/manual/manual-examples.e2e.test.ts`
 * type-checks them, and `apps/acceptance/manual/api-examples.test.ts` runs them with a `peer` and a `client`. The comment
 * after a `console.log` is the value that it must print.
 */
export const EXAMPLES: Readonly<Record<string, string>> = {
  "createPeer()": `
import { createPeer } from "@yarrow/core";

const office = await createPeer({ data: "./office" });
console.log(office.status().role); // "writer"
await office.close();`,

  "peer.open()": `
const handle = await peer.open("notes/today", { principal: "ann" });
handle.doc.getText("body").insert(0, "Hello");
await handle.saved();
await handle.close();`,

  "peer.show()": `
await peer.write("settings", { theme: "dark" }, { format: "json" });
const settings = await peer.show("settings");
console.log(settings?.state); // "alive"
console.log(settings?.roots.data?.value); // { theme: "dark" }`,

  "peer.read()": `
await peer.write("notes/plan", "Meet on **Monday**.", { format: "markdown" });
const { content } = await peer.read("notes/plan", { format: "markdown" });
console.log(content.trim()); // "Meet on **Monday**."`,

  "peer.write()": `
await peer.write("notes/trip", "Leave on Monday.", { format: "markdown" });

// With the base of a read, the write keeps what users have typed since that read.
const { content, base } = await peer.read("notes/trip", { format: "markdown" });
const result = await peer.write("notes/trip", content.replace("Monday", "Friday"), { format: "markdown", base });
console.log(result.changed); // true`,

  "peer.delete()": `
await peer.write("notes/draft", "An idea", { format: "text" });
console.log(await peer.delete("notes/draft")); // true
console.log(await peer.delete("notes/draft")); // false`,

  "peer.record()": `
await peer.writeRecords([{ name: "users/ann", value: { town: "Rome" } }]);
const ann = await peer.record("users/ann");
console.log(ann?.value); // { town: "Rome" }
console.log(await peer.record("users/bob")); // undefined`,

  "peer.records()": `
await peer.writeRecords([
  { name: "articles/tea", value: { price: 3 } },
  { name: "articles/pot", value: { price: 25 } },
]);
for await (const { name } of peer.records({ prefix: "articles/", where: { price: { $lt: 20 } }, sort: "-price" })) {
  console.log(name); // "articles/tea"
}`,

  "peer.writeRecords()": `
const results = await peer.writeRecords([
  { name: "invoices/1", value: { status: "paid", reminder: null } },
  { name: "invoices/2", delete: true },
]);
console.log(results.map(({ changed }) => changed)); // [true, false]`,

  "peer.on()": `
const stop = peer.on("conflict", ({ name }) => console.warn("New conflict in", name));
stop(); // removes the listener`,

  "peer.consume()": `
const changed = new Set();
const consumer = await peer.consume("index", ({ name }) => void changed.add(name), { prefix: "pages/" });
await peer.write("pages/home", "Welcome", { format: "text" });
await consumer.flush();
console.log([...changed]); // ["pages/home"]
await consumer.stop();`,

  "peer.conflicts()": `
await peer.write("prices/tea", { cents: 300 }, { format: "json" });
const { base } = await peer.read("prices/tea", { format: "json" });
// The second write has not seen the first.
await peer.write("prices/tea", { cents: 320 }, { format: "json", base });
await peer.write("prices/tea", { cents: 350 }, { format: "json", base });

for (const { name, id, path, value, current } of await peer.conflicts({ prefix: "prices/" })) {
  console.log({ path, value, current }); // { path: ["cents"], value: 320, current: 350 }
  await peer.dismissConflict(name, id);
}`,

  "peer.saveVersion()": `
await peer.write("contract", "Pay in 30 days.", { format: "text" });
const { id } = await peer.saveVersion("contract", { label: "Signed" });
await peer.write("contract", "Pay in 60 days.", { format: "text", overwrite: true });
const signed = await peer.read("contract", { format: "text", version: id });
console.log(signed.content); // "Pay in 30 days."`,

  "peer.versions()": `
await peer.write("offer", "Ten chairs", { format: "text" });
await peer.saveVersion("offer", { label: "Sent" });
const versions = await peer.versions("offer");
console.log(versions.map(({ label }) => label)); // ["Sent"]`,

  "settled()": `
import { createPeer, settled } from "@yarrow/core";

const north = await createPeer({ data: "./north", listen: "127.0.0.1:0" });
const south = await createPeer({ data: "./south", peers: [north.url] });
await north.writeRecords([{ name: "stock/tea", value: { count: 4 } }]);
await settled([north, south]);
console.log((await south.record("stock/tea"))?.value); // { count: 4 }
await Promise.all([north.close(), south.close()]);`,

  "connect()": `
import { connect } from "@yarrow/client";

// The option offline keeps this user's documents and unsent changes on the device.
const client = connect({ peers: ["wss://sync.example"], token: "token-of-ann", offline: "ann" });
client.close();`,

  "client.open()": `
const note = client.open("notes/shopping");
note.doc.getText("body").insert(0, "Milk");
await note.saved();
console.log(note.state.saved); // true
note.close();`,

  "collection()": `
import { collection } from "@yarrow/client/collection";

const open = collection(client, "orders/", { where: { status: "open" }, sort: "-total" });
await open.patch("orders/1", { status: "open", total: 12 });
await open.patch("orders/2", { status: "open", total: 30 });
console.log(open.state.records.map(({ name }) => name)); // ["orders/2", "orders/1"]
open.close();`,

  "record()": `
import { record } from "@yarrow/client/collection";

const order = record(client, "orders/3");
await order.patch({ status: "open", total: 8 });
await order.saved();
console.log(order.state.value.total); // 8
order.close();`,

  "collection.patch()": `
import { collection } from "@yarrow/client/collection";

const pumps = collection(client, "pumps/");
await pumps.patch("pumps/7", { note: "Leaks", checks: { seal: "failed" } });
await pumps.patch("pumps/7", { note: null, checks: { motor: "ok" } });
console.log(pumps.state.records[0]?.value); // { checks: { seal: "failed", motor: "ok" } }
pumps.close();`,

  "collection.saved()": `
import { collection } from "@yarrow/client/collection";

const sales = collection(client, "sales/");
await sales.patch("sales/1", { total: 12 }); // applied on the device
await sales.saved(); // on a peer's disk
sales.close();`,

  "addFile()": `
import { collection } from "@yarrow/client/collection";
import { addFile, uploads } from "@yarrow/client/files";

const visits = collection(client, "visits/");
const id = addFile(client, "visits/1", new File(["All is well."], "report.txt", { type: "text/plain" }));
await visits.patch("visits/1", { report: id });
await uploads(client).saved();
visits.close();`,

  "useCollection()": `
import { useCollection } from "@yarrow/client/react";

export function useOpenOrders() {
  const { records, loaded, patch } = useCollection(client, "orders/", { where: { status: "open" } });
  return { records, loaded, pay: (name) => patch(name, { status: "paid" }) };
}`,

  "outbox()": `
import { outbox } from "@yarrow/client/outbox";

const box = outbox(client);
await box.saved(); // waits for all documents, records and files of this user on the device
console.log(box.state.items); // []
box.close();`,

  "client.logout()": `
try {
  await client.logout();
} catch (error) {
  if (error.code !== "unsaved") throw error;
  console.log("Some work stays on this device until the next login.");
}`,
};
