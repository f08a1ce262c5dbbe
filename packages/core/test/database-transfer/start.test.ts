/** What a peer has after a start from a copy, and what it must not have. */
import { join } from "node:path";
import Database from "better-sqlite3";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { awaitedBy, namesAt, put, statusOf } from "../deploys/instances.ts";
import { cut } from "../features/conflicts/outage.ts";
import { settle as settlePeers, temporaryFolder, until } from "../peers.ts";
import { releasesWith, unpackStored } from "@yarrow/acceptance/releases/stored-data/stored.ts";
import { atStage, filesWith, hasStaging, outcomeOf, startGiver, startLogged, startReceiver } from "./transfers.ts";

const MARKDOWN = { format: "markdown" };

const settle = (...instances) => settlePeers(...instances.map(({ peer }) => peer));

function change(folder, sql) {
  const database = new Database(join(folder, "yarrow.db"));
  database.exec(sql);
  database.close();
}

function select(folder, sql) {
  const database = new Database(join(folder, "yarrow.db"), { readonly: true });
  const values = database.prepare(sql).pluck().all();
  database.close();
  return values;
}

it("[DBT1] has the giver's documents, queries, history, conflicts and authors", LONG, async () => {
  const options = { query: true, indexes: ["state"], authors: true };
  const giver = await startGiver(options);
  const other = await startGiver({}, [giver]);
  await giver.writeRecords(
    Array.from({ length: 300 }, (_, at) => ({ name: `orders/${at}`, value: { state: at % 3 } })),
  );
  await giver.write("notes/a", "One.", { ...MARKDOWN, principal: "ann" });
  await giver.write("notes/a", "One. Two.", { ...MARKDOWN, principal: "bob", overwrite: true });
  await giver.delete("orders/7");
  await settle(giver, other);
  await cut([giver, other]);
  await put(giver, "shop/settings", { text: "red" });
  await put(other, "shop/settings", { text: "green" });
  for (const peer of [giver, other]) await peer.pauseLinks(false);
  await settle(giver, other);

  const receiver = await startReceiver([giver], options);
  await receiver.ready();
  await settle(giver, other, receiver);
  const view = async (peer) => ({
    rows: (await peer.query("SELECT name, body, changed_at FROM documents ORDER BY name")).rows,
    found: await peer.search("two"),
    histories: [await peer.history("notes/a"), await peer.history("orders/7")],
    conflicts: await peer.conflicts(),
    authors: await peer.authors("notes/a"),
  });
  const expected = await view(giver);
  expect(outcomeOf(receiver)).toBe("copy");
  expect(expected.conflicts).toHaveLength(1);
  expect(await view(receiver)).toEqual(expected);
  expect(await receiver.verify({ deep: true })).toMatchObject({ equal: true, local: { bad: [] } });
  expect(receiver.status().problems).toEqual([]);
  expect([giver, receiver].map(hasStaging)).toEqual([false, false]);
});

it("[DBT1] projects only what the giver's projection lacks", LONG, async () => {
  const giver = await startGiver({ query: true });
  const rewrite = new Database(join(giver.data, "query.db"));
  rewrite.exec(`UPDATE documents SET body = '{"copied":true}'`);
  rewrite.close();
  atStage("end", async () => void (await put(giver, "shop/late")));
  const receiver = await startReceiver([giver], { query: true });
  await receiver.ready();
  const { rows } = await receiver.query("SELECT name, body ->> 'copied' FROM documents ORDER BY name");
  expect(rows).toEqual([
    ["shop/late", null],
    ["shop/settings", 1],
  ]);
});

it("[DBT1, QRY38] gets no rows from a projection that may have erased words", LONG, async () => {
  const earlier = await startGiver({ query: true });
  await earlier.close();
  const rewrite = new Database(join(earlier.data, "query.db"));
  rewrite.exec(`UPDATE documents SET body = '{"copied":true}'; INSERT INTO upgrade_tasks VALUES ('scrub')`);
  rewrite.close();
  const giver = await startLogged([], { data: earlier.data });
  const receiver = await startReceiver([giver], { query: true });
  await receiver.ready();
  const { rows } = await receiver.query("SELECT body ->> 'copied' FROM documents");
  expect({ outcome: outcomeOf(receiver), rows }).toEqual({ outcome: "copy", rows: [[null]] });
});

it("[DBT1] merges a write on a base from before the deploy", LONG, async () => {
  const giver = await startGiver();
  await giver.write("trip", "Leave on Monday.\n\nBring a tent.", MARKDOWN);
  const { content, base } = await giver.read("trip", MARKDOWN);
  await giver.write("trip", content.replace("tent", "hammock"), { ...MARKDOWN, overwrite: true });
  const receiver = await startReceiver([giver]);
  await receiver.ready();
  await receiver.write("trip", content.replace("Monday", "Friday"), { ...MARKDOWN, base });
  expect((await receiver.read("trip", MARKDOWN)).content).toMatch(/Friday[^]*hammock/);
});

it("[DBT1] works for each space, and again from a peer that started that way", LONG, async () => {
  const spaces = { north: {}, south: {}, west: {} };
  let giver = await startGiver({ spaces });
  for (const space of Object.keys(spaces)) await put(giver, `${space}/a`);
  for (let deploy = 0; deploy < 2; deploy++) {
    const receiver = await startReceiver([giver], { spaces });
    await until(() => receiver.status().spaces.every(({ state }) => state !== "starting"));
    await receiver.ready();
    const copied = receiver.logged("starting from a copy").map(({ fields }) => fields.space);
    expect(copied.toSorted()).toEqual(Object.keys(spaces));
    expect(namesAt(receiver)).toEqual(["north/a", "south/a", "west/a"]);
    giver = receiver;
  }
});

it("[DBT1] takes a folder that the earliest stored release has written", LONG, async () => {
  const data = temporaryFolder();
  unpackStored(releasesWith("office.db").at(-1), "office.db", join(data, "yarrow.db"));
  const giver = await startGiver({ data, cluster: undefined });
  await settle(giver);
  expect(outcomeOf(await startReceiver([giver], { cluster: undefined }))).toBe("copy");
});

it("[DBT3] has its own identity, and none of the giver's own state", LONG, async () => {
  const first = await startGiver({ authors: true });
  await first.close();
  change(
    first.data,
    `DELETE FROM meta WHERE key = 'origins';
     INSERT INTO meta VALUES ('of-a-later-release', 'giversecret');
     INSERT INTO damaged VALUES (1, 0, 'log', 1, 1, 1, CAST('giversecret' AS BLOB))`,
  );
  const giver = await startGiver({ data: first.data });
  const cursor = select(giver.data, "SELECT epoch || '.1' FROM boot").at(-1);
  const receiver = await startReceiver([giver], { authors: false });
  await receiver.ready();
  expect(outcomeOf(receiver)).toBe("copy");
  expect(receiver.peerId).not.toBe(giver.peerId);
  expect(receiver.status().publicKey).not.toBe(giver.status().publicKey);
  const changes = receiver.changes({ since: cursor })[Symbol.asyncIterator]();
  await expect(changes.next()).rejects.toThrow("not issued by this peer");
  expect(filesWith(receiver.data, "giversecret")).toBe("");
  const keys = select(receiver.data, "SELECT key FROM meta");
  expect(keys).toContain("origins");
  expect(keys).not.toContain("recording_from");
});

it("[DBT3] delivers what its consumer group has not, also if it joins the group late", LONG, async () => {
  const giver = await startGiver();
  const receiver = await startReceiver([giver]);
  await receiver.ready();
  const delivered = [];
  await receiver.consume("mail", ({ name }) => void delivered.push(name), { debounceMs: 0 });
  await until(() => delivered.length > 0);
  expect([outcomeOf(receiver), delivered]).toEqual(["copy", ["shop/settings"]]);
});

it("[DBT4] gets no erased text, and serves no user before later erasures and revocations", LONG, async () => {
  const giver = await startGiver({ query: true });
  for (const word of ["earlysecret", "latesecret"]) await put(giver, word.slice(0, 4), { word });
  await giver.query("SELECT 1 FROM documents_fts");
  await giver.erase("earl");
  await settle(giver);
  atStage("end", () => giver.pauseLinks(true));
  const receiver = await startReceiver([giver], { query: true });
  expect(outcomeOf(receiver)).toBe("copy");
  expect(filesWith(receiver.data, "earlysecret")).toBe("");
  await giver.erase("late");
  const revoked = await giver.revoke({ user: "eve" });
  expect(await awaitedBy(receiver)).toContain("initial sync");
  expect([await statusOf(receiver, "/readyz"), await statusOf(receiver, "/documents/late")]).toEqual([503, 503]);

  await giver.pauseLinks(false);
  await receiver.ready();
  expect(namesAt(receiver)).toEqual(["shop/settings"]);
  await receiver.waitFor(revoked, { timeoutMs: 1 });
  await settle(giver, receiver);
  expect(filesWith(receiver.data, "latesecret")).toBe("");
});
