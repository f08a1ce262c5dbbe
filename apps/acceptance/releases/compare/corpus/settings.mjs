/** One story of an outage, without and with options that change what a peer stores, reports or answers. */
import * as Y from "yjs";
import { attempt, exact, inOrder, pick, sample } from "./observe.mjs";
import { duringOutage, editAs, settle, site } from "./sites.mjs";

const SETTINGS = [
  {},
  { ignoreConflicts: ["size"], authors: false, keepDeleted: true, allowOrigins: ["https://app.example"] },
];
const RECORD = { size: 1, box: { size: 1, lid: 1 }, parts: [{ id: "a", size: 1 }] };

export async function all(select) {
  for (const { title, name, options } of select(
    SETTINGS.map((one) => ({ title: `an outage with ${exact(one)}`, options: one })),
  )) {
    const office = await site(`${name}/office`, options);
    const shop = await site(`${name}/shop`, { ...options, peers: [office.url] });
    sample(title, await story(office, shop));
    await Promise.all([office.close(), shop.close()]);
  }
}

function setEveryField(doc, value) {
  const data = doc.getMap("data");
  for (const map of [data, data.get("box"), data.get("parts").get(0)]) map.set("size", value);
  data.get("box").set("lid", value);
}

async function story(office, shop) {
  const events = [];
  for (const kind of ["conflict", "kept"])
    office.on(kind, (event) => events.push([kind, pick(event, "name kind path")]));
  const names = ["dismissed", "restored", "renamed", "copied", "deleted", "erased", "changed"];
  for (const name of [...names, "late"]) await office.write(name, RECORD, { format: "json", shared: true });
  await duringOutage(office, shop, async () => {
    for (const name of names) {
      await editAs(office, name, 2, "ann", (doc) => setEveryField(doc, 2));
      await editAs(shop, name, 1, "guest", (doc) => setEveryField(doc, 3));
    }
    await office.delete("late");
    await editAs(shop, "late", 1, "bob", (doc) => setEveryField(doc, 3));
    await shop.addFile("late", Buffer.from("photo"), { id: "photo", principal: "bob" });
  });
  const seen = { events: inOrder(events), listed: inOrder(await office.conflicts({ name: "restored" })), results: [] };
  // With `keepDeleted`, a user without the right to history is refused from any origin.
  seen.origin = await Array.fromAsync(["ann", "guest"], async (user) => {
    const headers = { authorization: `Bearer ${user}`, origin: "https://app.example" };
    const response = await fetch(`${office.url.replace("ws", "http")}/conflicts/restored`, { headers });
    return [response.status, response.headers.get("access-control-allow-origin")];
  });
  for (const field of ["box", "size"]) seen.results.push(await office.dismissConflicts({ prefix: "dismissed", field }));
  await office.rename("renamed", "renamed-new");
  await office.copy("copied", "copied-new");
  await office.delete("deleted");
  await office.erase("erased");
  await office.writeRecords([{ name: "changed", value: { size: 3, box: null } }]);
  await settle(office, shop);
  seen.left = inOrder(await shop.conflicts());
  for (const { name, id } of seen.left) seen.results.push(await attempt(() => shop.restoreConflict(name, id)));
  await settle(office, shop);
  await office.compact();
  const { structs } = Y.decodeUpdate((await office.show("dismissed")).update);
  return {
    ...seen,
    records: await Array.fromAsync(office.records()),
    files: await attempt(() => office.files("late")),
    conflicts: office.status().conflicts,
    hasCollected: structs.some(({ content }) => content instanceof Y.ContentDeleted),
  };
}
