/** The first start with a `query.db` that has another layout, or rows that this peer would not write. */
import { expect, it } from "vitest";
import { sortKeyOf } from "../../../src/features/query/sort-key.ts";
import { settle, startPeer, temporaryFolder } from "../../peers.ts";
import { secretOf, secretsIn } from "./secrets.ts";
import { inFile } from "./tables.ts";

const PATIENT = { timeoutMs: 60_000 };
const VERSION_4 =
  "DROP TABLE shown_attributes; DROP TABLE search_fields; DROP TABLE search_keys; DROP TABLE upgrade_tasks;";

it.each([
  ["version 4", `${VERSION_4} PRAGMA user_version = 4`],
  ["version 4 with unfilled indexes", `${VERSION_4} PRAGMA user_version = 1004`],
  ["an unfinished upgrade", "DELETE FROM shown_attributes; INSERT INTO upgrade_tasks VALUES ('scrub'), ('attributes')"],
])("[QRY38] a projection of %s is rebuilt without a query, and loses its erased words", async (_, change) => {
  const data = temporaryFolder();
  const earlier = await startPeer({ data, query: true });
  await earlier.write("page", "The [ticket](https://tracker.example/OPS-142)", { format: "markdown" });
  await settle(earlier);
  await earlier.close();
  inFile(data, (database) =>
    database.exec(`
      INSERT INTO search_index (rowid, terms) VALUES (1000000, '${secretOf("indexed")}');
      CREATE TABLE freed AS SELECT replace(hex(zeroblob(20000)), '00', '${secretOf("freed")}'); DROP TABLE freed;
      ${change}`),
  );
  expect(secretsIn(data, ["indexed", "freed"])).toEqual(["indexed", "freed"]);

  const peer = await startPeer({ data });
  await settle(peer);
  expect(secretsIn(data, ["indexed", "freed"])).toEqual([]);
  expect((await peer.search("ops-142", PATIENT)).results).toMatchObject([{ name: "page" }]);
  expect((await peer.query("SELECT name FROM documents_fts('ticket')", [], PATIENT)).rows).toEqual([["page"]]);
});

it("[BLK8] `\\.` is only a dot in a key, and an index loses its stored keys for another reading", async () => {
  const options = { data: temporaryFolder(), indexes: ["a\\.b"] };
  const earlier = await startPeer(options);
  await earlier.writeRecords([
    { name: "x/dot", value: { "a.b": 1 } },
    { name: "x/nested", value: { "a\\": { b: 1 } } },
  ]);
  const find = async (peer) => {
    const records = await Array.fromAsync(peer.records({ prefix: "x/", where: { "a\\.b": 1 } }));
    return records.map(({ name }) => name);
  };
  expect(await find(earlier)).toEqual(["x/dot"]);
  await earlier.close();
  const rows = () => inFile(options.data, (database) => database.prepare("SELECT * FROM field_values").all());
  const written = rows();
  const key = sortKeyOf(1);
  key[0] += 0x20;
  const insert = "INSERT INTO field_values SELECT 'x/', ?, ?, name, id FROM documents WHERE name = 'x/nested'";
  inFile(options.data, (database) => database.prepare(insert).run("a\\.b", key));

  const peer = await startPeer(options);
  expect(await find(peer)).toEqual(["x/dot"]);
  await settle(peer);
  await peer.close();
  expect(rows()).toEqual(written);
});
