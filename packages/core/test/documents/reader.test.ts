/** Every public way to read a document, against every kind of damage. Each pair has a document of its own. */
import { randomUUID } from "node:crypto";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { exportDocuments, exportStates } from "../../src/backup/export-documents.ts";
import { collection } from "../../src/client/collection.ts";
import { connect } from "../../src/client/index.ts";
import { settle, startPeer, startSharedPeer, temporaryFolder, until } from "../peers.ts";

const PATCHES = [{ item: "soup", paid: false }, { table: 4 }, { paid: true }];
const ORDER = { item: "soup", table: 4, paid: true };
const OPTIONS = { durability: "normal", authorize: () => ({ user: "ann", access: "manage" }) };

const OWN = "document = (SELECT id FROM document WHERE name = @name)";
const nthRow = (n) => `sequence = (SELECT sequence FROM update_log WHERE ${OWN} ORDER BY sequence LIMIT 1 OFFSET ${n})`;
const EXPIRE = `DELETE FROM update_log WHERE ${OWN} AND sequence <= (SELECT sequence FROM snapshot WHERE ${OWN})`;
const COUNTED = "fingerprint, last_sequence, last_arrival_ms, tail_bytes, head_bytes, checksum";
const OUTDATE = `UPDATE document SET (${COUNTED}) = (SELECT ${COUNTED} FROM old.document WHERE name = @name) WHERE name = @name`;

/** A snapshot has the first two patches. `keeps` says whether the content survives. */
const DAMAGES = {
  none: { sql: [], keeps: true },
  "last-row-missing": { sql: [`DELETE FROM update_log WHERE ${nthRow(2)}`] },
  "middle-row-missing": { sql: [`DELETE FROM update_log WHERE ${nthRow(1)}`] },
  "all-rows-missing": { sql: [`DELETE FROM update_log WHERE ${OWN}`] },
  "row-corrupt": { sql: [`UPDATE update_log SET checksum = checksum + 1 WHERE ${nthRow(2)}`] },
  "snapshot-missing": { sql: [EXPIRE, `DELETE FROM snapshot WHERE ${OWN}`] },
  "snapshot-corrupt": { sql: [EXPIRE, `UPDATE snapshot SET content_checksum = content_checksum + 1 WHERE ${OWN}`] },
  "snapshot-tail-missing": { sql: [`DELETE FROM update_log WHERE ${nthRow(2)}`] },
  "snapshot-unknown-to-record": { sql: [EXPIRE, OUTDATE], keeps: true },
  "record-outdated": { sql: [OUTDATE], keeps: true },
  "record-corrupt": { sql: ["UPDATE document SET checksum = checksum + 1 WHERE name = @name"], keeps: true },
};

const refusal = () => Object.assign(new Error("left out"), { code: "YARROW_DOCUMENT_QUARANTINED" });
const get = (peer, path) =>
  fetch(peer.url.replace("ws:", "http:") + path, { headers: { authorization: "Bearer ann" } });
const listed = async (peer, name, options) => (await Array.fromAsync(peer.records({ prefix: name, ...options })))[0];

function valueOf(update) {
  if (update === undefined) throw refusal();
  const doc = new Y.Doc();
  Y.applyUpdate(doc, update);
  return doc.getMap("data").toJSON();
}

/** Each resolves to `{ value, incomplete }`, or is refused. */
const READERS = {
  record: (peer, name) => peer.record(name),
  list: (peer, name) => listed(peer, name),
  show: (peer, name) => peer.show(name).then(({ update, incomplete }) => ({ value: valueOf(update), incomplete })),
  read: (peer, name) =>
    peer
      .read(name, { format: "json", root: "data" })
      .then(({ content, incomplete }) => ({ value: content, incomplete })),
  async http(peer, name) {
    const response = await get(peer, `/documents/${name}`);
    if (response.status === 503) throw refusal();
    return { value: (await response.json()).roots.data?.value, incomplete: response.headers.has("yarrow-incomplete") };
  },
  async past(peer, name) {
    const { update, whole } = await peer.at(new Date()).open(name);
    return { value: valueOf(update), incomplete: !whole };
  },
  async copy(peer, name) {
    const target = `copied/${randomUUID()}`;
    await peer.copy(name, target);
    return peer.record(target);
  },
  async rename(peer, name) {
    await peer.rename(name, `renamed/${name}`);
    await peer.rename(`renamed/${name}`, name);
    return peer.record(name);
  },
  where: (peer, name) => listed(peer, name, { where: { item: { $ne: "tea" } } }),
  sort: (peer, name) => listed(peer, name, { sort: "table" }),
  async sql(peer, name) {
    await settle(peer);
    const [[body, error]] = (await peer.query("SELECT body, error FROM documents WHERE name = ?", [name])).rows;
    return { value: JSON.parse(body)?.data, incomplete: error !== null };
  },
};

/** These have no place for a mark. They pass on what remains, but only of a document that is in quarantine. */
const COPIERS = {
  async handle(peer, name) {
    await using handle = await peer.open(name);
    return { value: handle.doc.getMap("data").toJSON() };
  },
  async version(peer, name) {
    const { id } = await peer.saveVersion(name, { label: "now" });
    return { value: valueOf((await peer.openVersion(name, id)).update) };
  },
  async device(peer, name) {
    const client = connect({ peers: [peer.url], token: "ann" });
    onTestFinished(() => client.close());
    const records = collection(client, name);
    await until(() => records.state.loaded);
    return { value: records.state.records[0]?.value };
  },
};

const EXPORTS = {
  documents: (data) => [...exportDocuments(data)],
  states: (data) => [...exportStates(data)].map((one) => ({ ...one, update: one.state?.update })),
};

const nameOf = (reader, damage) => `${reader}/${damage}/order`;
let seed;

beforeAll(async () => {
  seed = mkdtempSync(join(tmpdir(), "yarrow-test-"));
  const readers = Object.keys({ ...READERS, ...COPIERS });
  const names = readers.flatMap((reader) => Object.keys(DAMAGES).map((damage) => nameOf(reader, damage)));
  const { peer, data, close } = await startSharedPeer(OPTIONS);
  const write = (patch, some = names) => peer.writeRecords(some.map((name) => ({ name, value: PATCHES[patch] })));
  const { compacted, plain } = Object.groupBy(names, (name) => (name.includes("snapshot") ? "compacted" : "plain"));
  const copy = (file) => {
    const source = new Database(join(data, "yarrow.db"), { readonly: true });
    source.prepare("VACUUM INTO ?").run(join(seed, file));
    source.close();
  };
  await write(0, compacted);
  copy("before-snapshots.db");
  await write(1, compacted);
  await peer.compact();
  await write(0, plain);
  copy("first-patches.db");
  await write(1, plain);
  await write(2);
  await peer.close();
  cpSync(data, join(seed, "data"), { recursive: true });
  await close();
  for (const [old, some] of Object.entries({ "before-snapshots.db": compacted, "first-patches.db": plain })) {
    const database = new Database(join(seed, "data", "yarrow.db"));
    database.prepare("ATTACH ? AS old").run(join(seed, old));
    database.transaction(() => {
      for (const name of some)
        for (const sql of DAMAGES[name.split("/")[1]].sql)
          expect(database.prepare(sql).run({ name }).changes).not.toBe(0);
    })();
    database.close();
  }
});

afterAll(() => rmSync(seed, { recursive: true, force: true }));

function damagedFolder() {
  const data = temporaryFolder();
  cpSync(join(seed, "data"), data, { recursive: true });
  return data;
}

/** `whole`, `marked`, `refused`, or `partial` for an answer that lacks content and does not say so. */
async function outcomeOf(read) {
  try {
    const { value, incomplete } = await read();
    return incomplete ? "marked" : expect.objectContaining(ORDER).asymmetricMatch(value ?? {}) ? "whole" : "partial";
  } catch (error) {
    if (!["YARROW_DOCUMENT_QUARANTINED", "YARROW_HISTORY_GONE"].includes(error.code)) throw error;
    return "refused";
  }
}

function allowed(damage) {
  if (damage === "none") return ["whole"];
  return DAMAGES[damage].keeps ? ["whole", "marked", "refused"] : ["marked", "refused"];
}

const isQuarantined = (peer, name) => peer.quarantined().some((one) => one.name === name);

for (const [reader, read] of Object.entries(READERS)) {
  const tier = ["record", "list"].includes(reader) ? {} : LONG;
  test(
    `[INC90, INC100] ${reader} never shows a part as the whole, and has the document quarantined`,
    tier,
    async () => {
      const peer = await startPeer({ ...OPTIONS, data: damagedFolder() });
      for (const [damage, { keeps }] of Object.entries(DAMAGES)) {
        const name = nameOf(reader, damage);
        expect(allowed(damage), `first read, ${damage}`).toContain(await outcomeOf(() => read(peer, name)));
        if (!keeps) await until(() => isQuarantined(peer, name));
        expect(allowed(damage), `second read, ${damage}`).toContain(await outcomeOf(() => read(peer, name)));
      }
      expect(isQuarantined(peer, nameOf(reader, "none"))).toBe(false);
    },
  );
}

for (const [reader, read] of Object.entries(COPIERS)) {
  test(`[INC90, INC100] a ${reader} gets a part only of a document that is in quarantine`, LONG, async () => {
    const unnoticed = [];
    const peer = await startPeer({ ...OPTIONS, data: damagedFolder() });
    for (const [damage, { keeps }] of Object.entries(DAMAGES)) {
      const name = nameOf(reader, damage);
      const outcome = await outcomeOf(() => read(peer, name));
      if ((!keeps || outcome === "partial") && !isQuarantined(peer, name)) unnoticed.push(damage);
      if (damage === "none" && outcome !== "whole") unnoticed.push(outcome);
    }
    expect(unnoticed).toEqual([]);
  });
}

test.each([
  { row: 1, isDeleted: true },
  { row: 2, isDeleted: false },
])("[INC103] a revert is refused if row $row of the history is damaged", async ({ row, isDeleted }) => {
  const [data, name] = [temporaryFolder(), "order"];
  const first = await startPeer({ ...OPTIONS, data });
  for (const value of PATCHES.slice(0, 2)) await first.writeRecords([{ name, value }]);
  const [{ at }] = (await first.history(name)).entries;
  await until(() => Date.now() > at.getTime() + 5);
  await first.writeRecords([{ name, value: PATCHES[2] }]);
  await (isDeleted ? first.delete(name) : first.compact());
  await first.close();
  const database = new Database(join(data, "yarrow.db"));
  database.prepare(`UPDATE update_log SET checksum = checksum + 1 WHERE ${nthRow(row)}`).run({ name });
  database.close();
  const peer = await startPeer({ ...OPTIONS, data });
  await expect(peer.revert(name, at)).rejects.toThrow("the history of order is damaged");
  expect((await peer.record(name))?.value).toEqual(isDeleted ? undefined : ORDER);
});

test.each(Object.keys(EXPORTS))("[INC90] an export of %s never shows a part as the whole", async (kind) => {
  const exported = EXPORTS[kind](damagedFolder());
  for (const damage of Object.keys(DAMAGES)) {
    const { update, incomplete } = exported.find(({ name }) => name === nameOf("record", damage));
    expect(allowed(damage), damage).toContain(await outcomeOf(() => ({ value: valueOf(update), incomplete })));
  }
});

test("[INC101] SQL marks the rest of a document as incomplete until it is released", LONG, async () => {
  const peer = await startPeer({ ...OPTIONS, data: damagedFolder(), query: true });
  const name = nameOf("sql", "last-row-missing");
  const row = async () => {
    await settle(peer);
    return (await peer.query("SELECT error, body ->> '$.data.table' FROM documents WHERE name = ?", [name])).rows[0];
  };
  await expect.poll(row).toEqual(["incomplete", 4]);
  expect((await peer.search("soup", { prefix: name })).total).toBe(1);
  expect(await Array.fromAsync(peer.records({ prefix: name, sort: "table" }))).toMatchObject([{ incomplete: true }]);
  await peer.release(name);
  expect(await row()).toEqual([null, 4]);
});
