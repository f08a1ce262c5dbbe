/** A user edits a CSV export and imports it, while others change the records. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

type Row = Record<string, string>;

const bench = new Workbench();
let counter = 0;

afterAll(() => bench.clean());

const LAMPS = [0, 1, 2].map((at) => ({ title: `Lamp ${at}`, stock: 10 }));

/** A peer of a new cluster, with the values as items/0, items/1 and so on. */
async function start(values: readonly object[], options = {}) {
  const data = join(bench.folder, `peer-${++counter}`);
  const peer = await createPeer({ data, cluster: `cluster-${counter}`, ...options });
  onTestFinished(() => peer.close());
  if (values.length > 0) await peer.writeRecords(values.map((value, at) => ({ name: `items/${at}`, value })));
  const exported = await say(["records", "export", "--csv", "--data", data]);
  return {
    peer,
    data,
    rows: parse<Row>(exported.stdout, { bom: true, columns: true }),
    values: async () => (await Array.fromAsync(peer.records({ prefix: "items/" }))).map(({ value }) => value),
    load: async (rows: readonly Row[], { delimiter = ",", flags = [] as string[], target = ["--data", data] } = {}) => {
      const file = join(bench.folder, `file-${++counter}.csv`);
      writeFileSync(file, stringify([...rows], { header: true, delimiter }));
      return say(["records", "import", file, ...target, ...flags]);
    },
  };
}

test("[CSV8] only edited rows are imported, also in a second run and after a further edit", async () => {
  const { peer, rows, load, values } = await start(LAMPS);
  await peer.writeRecords([
    { name: "items/1", value: { stock: 3 } },
    { name: "items/2", delete: true },
  ]);
  rows[0].title = "Desk lamp";
  expect(await load(rows)).toMatchObject({ code: 0, stdout: "wrote 1 record, 0 unchanged, 2 skipped as not edited\n" });
  expect(await load(rows)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("0 records, 1 unchanged, 2 skip"),
  });
  rows[0].stock = "";
  expect(await load(rows)).toMatchObject({ code: 0 });
  expect(await values()).toEqual([{ title: "Desk lamp" }, { title: "Lamp 1", stock: 3 }]);
});

test("[CSV8] an edited row fails if its record has changed or gone, and --all overwrites it", async () => {
  const { peer, rows, load, values } = await start(LAMPS);
  await peer.writeRecords([
    { name: "items/1", value: { sold: true } },
    { name: "items/2", delete: true },
  ]);
  const edited = rows.map((row) => ({ ...row, stock: "5" }));
  expect(await load(edited, { flags: ["--dry-run"] })).toMatchObject({ code: 1 });
  expect(await load(edited)).toMatchObject({
    code: 1,
    stdout: "wrote 1 record, 0 unchanged, 2 failed\n",
    stderr: expect.stringMatching(/line 3 .*"items\/1" has changed[^]*line 4 .*"items\/2" has been deleted/),
  });
  expect(await values()).toMatchObject([{ stock: 5 }, { stock: 10 }]);
  expect(await load(edited, { flags: ["--all"] })).toMatchObject({ code: 0 });
  expect(await values()).toMatchObject([{ stock: 5 }, { stock: 5 }, { stock: 5 }]);
});

test("[CSV8] rows and columns may be moved, removed, added and copied", async () => {
  const { peer, rows, load, values } = await start(LAMPS);
  await peer.writeRecords([{ name: "items/1", value: { title: "Floor lamp" } }]);
  const [first, second] = rows.map(({ _yarrow, title, _name }) => ({ _yarrow, title, colour: "", _name }));
  const added = { _yarrow: "", title: "Bulb", colour: "", _name: "items/4" };
  const file = [added, { ...second, _name: "items/3" }, second, { ...first, colour: "red" }];
  expect(await load(file, { delimiter: "\t" })).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("1 skipped"),
  });
  expect(await values()).toEqual([
    { ...LAMPS[0], colour: "red" },
    { title: "Floor lamp", stock: 10 },
    LAMPS[2],
    { title: "Lamp 1" },
    { title: "Bulb" },
  ]);
});

test("[CSV8] a cell that a spreadsheet has respelled is not an edit", async () => {
  const respelled = [
    [1234.5, "1.234,50"],
    [1.234, "1,234"],
    [0.1 + 0.2, "0,3"],
    [1 / 3, "0,333333333"],
    [1767225600123, "1,76723E+12"],
    [true, "WAHR"],
    ["True", "TRUE"],
    ["007", "7"],
    ["1.10", "1,1"],
    ["4006381333931", "4,00638E+12"],
    ["2026-01-31", "31.01.2026"],
    ["2026-01-02", "1/2/2026"],
    ["1987-01-31", "1/31/87"],
    ["01/02/2026", "1/2/2026"],
    ["2026-01-31 15:04:05", "31.01.2026 15:04"],
    ["2026-01-31T15:04:05", "1/31/2026 3:04:05 PM"],
    ["09:30", "9:30:00"],
    ["a\r\nb", "a\nb"],
  ] as const;
  const fields = (side: 0 | 1) => Object.fromEntries(respelled.map((pair, at) => [`field${at}`, pair[side]]));
  const { peer, rows, load, values } = await start([fields(0), fields(0)]);
  await peer.delete("items/1");
  const saved = rows.map((row) => ({ ...row, ...fields(1) }) as Row);
  saved[0].field0 = "99,5";
  const stdout = "wrote 1 record, 0 unchanged, 1 skipped as not edited\n";
  expect(await load(saved, { delimiter: ";" })).toMatchObject({ code: 0, stdout });
  expect(await values()).toEqual([{ ...fields(0), field0: 99.5 }]);
});

test("[CSV8] an edit that resembles a respelling is imported", async () => {
  const old = { code: "7", version: "1.1", weight: 1234, due: "2026-01-02", added: "2026-01-31" };
  const { rows, load, values } = await start([old]);
  const edits = { code: "007", version: "1.10", weight: "1.234", due: "01/02/2026", added: "31/01/2026" };
  await load([{ ...rows[0], ...edits }]);
  expect(await values()).toEqual([{ ...old, code: "007", version: "1.10", weight: 1.234, due: "2026-02-01" }]);
});

test("[CSV8] an export of another cluster is imported whole", async () => {
  const from = await start(LAMPS);
  const to = await start([{ stock: 1 }]);
  expect(await to.load(from.rows)).toMatchObject({ code: 0, stdout: "wrote 3 records, 0 unchanged\n" });
  expect(await to.values()).toEqual(LAMPS);
});

test("[CSV8] a token that may not read the status still imports only edited rows", async () => {
  const authorize = () => ({ user: "ann", access: "write" });
  const { peer, rows, load, values } = await start(LAMPS, { listen: "127.0.0.1:0", authorize });
  await peer.writeRecords([{ name: "items/1", value: { stock: 3 } }]);
  rows[0].stock = "4";
  const target = ["--url", peer.url.replace("ws:", "http:"), "--admin-token", "ann"];
  expect(await load(rows, { target })).toMatchObject({ code: 0 });
  expect(await values()).toMatchObject([{ stock: 4 }, { stock: 3 }, { stock: 10 }]);
});

test("[CSV8] a changed checksum stops the import", async () => {
  const { rows, load, values } = await start(LAMPS);
  rows[0].stock = "5";
  rows[1]._yarrow = rows[1]._yarrow.toLowerCase();
  expect(await load(rows)).toMatchObject({ code: 1, stderr: expect.stringMatching(/line 3 .*_yarrow[^]*--all/) });
  expect(await values()).toEqual(LAMPS);
});

test("[CSV3] a record that the peer rejects is listed, and the others are written", async () => {
  const { peer, load } = await start([]);
  await peer.write("items/0", "text", { format: "text", root: "data" });
  const rows = ["items/0", "items/1"].map((_name) => ({ _name, stock: "1" }));
  expect(await load(rows)).toMatchObject({ code: 1, stdout: "wrote 1 record, 0 unchanged, 1 failed\n" });
});

test.each(["export -", "records export"])("[CSV9] `%s` refuses an empty prefix", async (command) => {
  const { data } = await start(LAMPS);
  const outcome = await say([...command.split(" "), "--prefix", "", "--data", data]);
  expect(outcome).toMatchObject({ code: 2, stdout: "", stderr: expect.stringContaining("omit --prefix") });
});
