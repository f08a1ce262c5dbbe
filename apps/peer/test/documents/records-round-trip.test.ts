/** A user edits a CSV export and imports it, while others change the records. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { crc32 } from "node:zlib";
import { createPeer, restoreArchive, restoreBackup, settled } from "@yarrow/core";
import { parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

type Row = Record<string, string>;

const bench = new Workbench();
let counter = 0;

afterAll(() => bench.clean());

const LAMPS = [0, 1, 2].map((at) => ({ title: `Lamp ${at}`, stock: 10 }));

/** A peer of a new cluster, with the values as items/0, items/1 and so on. */
async function start(values: readonly object[], options = {}) {
  const { data = join(bench.folder, `peer-${++counter}`) } = options;
  const peer = await createPeer({ data, cluster: `cluster-${counter}`, ...options });
  onTestFinished(() => peer.close());
  if (values.length > 0) await peer.writeRecords(values.map((value, at) => ({ name: `items/${at}`, value })));
  const exported = await say(["records", "export", "--csv", "--data", data]);
  return {
    peer,
    data,
    exported,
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
  expect(await load(rows)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("wrote 1 record, 0 unchanged, 2 skipped as not edited\n"),
  });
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
    stdout: '1 edited cell in "stock": line 2 changes 10 to 5\nwrote 1 record, 0 unchanged, 2 failed\n',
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
    [1.375, "1375"],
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
  const stdout =
    '1 edited cell in "field0": line 2 changes 1234.5 to 99.5\nwrote 1 record, 0 unchanged, 1 skipped as not edited\n';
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

test("[CSV1700] the edited cells are counted by column, also in a dry run", async () => {
  const { rows, load, values } = await start(LAMPS.map((lamp) => ({ ...lamp, size: { width: 1 } })));
  const file = [{ ...rows[2], stock: "7" }, { ...rows[1], stock: "8", "size.width": "" }, rows[0]];
  const lines =
    '2 edited cells in "stock": line 2 changes 10 to 7\n1 edited cell in "size.width": line 3 changes 1 to empty\n';
  const counts = "2 records, 0 unchanged, 1 skipped as not edited\n";
  expect(await load(file, { flags: ["--dry-run"] })).toMatchObject({ stdout: `${lines}would write ${counts}` });
  const { stdout } = await load(file, { flags: ["--dry-run", "--json"] });
  expect(JSON.parse(stdout).edits).toEqual([
    { column: "stock", cells: 2, line: 2, old: 10, new: 7 },
    { column: "size.width", cells: 1, line: 3, old: 1, new: null },
  ]);
  expect(await values()).toMatchObject(LAMPS);
  expect(await load(file)).toMatchObject({ stdout: `${lines}wrote ${counts}` });
});

test.each([[[]], [["--all"]]])("[CSV1701] respelled cells keep their values, with a note (%j)", async (flags) => {
  const old = { weight: 1.375, size: "1/2", discount: "10%", stock: 10 };
  const { rows, load, values } = await start([old, old, old]);
  const saved = rows.map((row) => ({ ...row, weight: "1375", size: "01.02.27", discount: "10,00 %" }));
  Object.assign(saved[2], { weight: "2,5", stock: "9" });
  const { code, stderr } = await load(saved, { flags });
  expect(code, stderr).toBe(0);
  expect(stderr).toContain(
    '"weight" keeps 2 stored values that a spreadsheet may have respelled: line 2 has "1375" for 1.375',
  );
  expect(stderr).toContain('"size" keeps 3 stored values');
  expect(await values()).toEqual([old, old, { ...old, weight: 2.5, stock: 9 }]);
});

test("[CSV1702] the checksums show neither a cell nor whether it is filled", async () => {
  const staff = [{ desk: 1, salary: 91_350, leave: "2026-03-01" }, { desk: 1 }, { desk: 1 }];
  const { rows, data, exported } = await start(staff);
  const stamps = rows.map(({ _yarrow }) => Buffer.from(_yarrow.slice(2), "base64url"));
  const known = ["\u00001", "\u000091350", "2026-03-01", "items/0"].map((text) =>
    crc32(text).toString(16).padStart(8, "0"),
  );
  expect(known.filter((checksum) => stamps[0].includes(checksum, "hex"))).toEqual([]);
  expect(new Set(stamps.map(({ length }) => length)).size).toBe(1);
  expect(stamps[1].subarray(-16)).not.toEqual(stamps[2].subarray(-16));
  expect((await say(["records", "export", "--csv", "--data", data])).stdout).toBe(exported.stdout);
});

test("[CSV1702] without the key, an import writes nothing and names the exporting peer", async () => {
  const from = await start(LAMPS, { name: "office" });
  const to = await start([{ stock: 1 }]);
  const file = [{ _name: "items/", title: "Bulb", stock: "1", _yarrow: "" }, ...from.rows];
  expect(await to.load(file)).toMatchObject({ code: 1, stderr: expect.stringMatching(/the peer office[^]*--all/) });
  expect(await to.values()).toEqual([{ stock: 1 }]);
  expect(await to.load(from.rows, { flags: ["--into", "copies/"] })).toMatchObject({ code: 0 });
  expect(await to.load(from.rows, { flags: ["--all"] })).toMatchObject({ code: 0 });
  expect(await to.values()).toEqual(LAMPS);
});

test("[CSV1702] the key survives a restart, a backup and the archive", LONG, async () => {
  const [backup, fromBackup, fromArchive, folder] = ["a.backup", "b", "c", "d"].map((one) => join(bench.folder, one));
  mkdirSync(folder);
  const archive = { url: pathToFileURL(folder).href };
  const { peer, data, rows } = await start(LAMPS, { cluster: "kept", archive });
  await peer.backup(backup);
  await settled(peer);
  await peer.close();
  await restoreBackup(backup, fromBackup);
  await restoreArchive(archive.url, fromArchive);
  rows[0].stock = "4";
  for (const restored of [data, fromBackup, fromArchive]) {
    const { load } = await start([], { data: restored, cluster: "kept" });
    expect((await load(rows)).stdout, restored).toContain("wrote 1 record, 0 unchanged, 2 skipped");
  }
});

test("[CSV1702] a follower's export imports at a writer once the cluster has a key", LONG, async () => {
  const writer = await start([], { cluster: "linked", listen: "127.0.0.1:0" });
  await writer.peer.writeRecords([{ name: "items/0", value: LAMPS[0] }]);
  const follower = await start([], { cluster: "linked", name: "standby", role: "follower", peers: [writer.peer.url] });
  const exportAt = async ({ data }) => {
    await settled([writer.peer, follower.peer]);
    const { stdout, stderr } = await say(["records", "export", "--csv", "--data", data]);
    return { stderr, rows: parse<Row>(stdout, { bom: true, columns: true }).map((row) => ({ ...row, stock: "4" })) };
  };
  const early = await exportAt(follower);
  expect(early.stderr).toContain("an import of this file needs --all");
  expect(await writer.load(early.rows)).toMatchObject({ code: 1, stderr: expect.stringContaining("peer standby") });
  await exportAt(writer);
  expect(await writer.load((await exportAt(follower)).rows)).toMatchObject({ code: 0 });
  expect(await writer.values()).toMatchObject([{ stock: 4 }]);
});

test("[CSV1702] a user gets the keys of the records that they may read, and no others", async () => {
  const authorize = ({ name, prefix }) =>
    (name ?? prefix)?.startsWith("items/") ? { user: "ann", access: "write" } : undefined;
  const { peer, rows, load } = await start(LAMPS, { name: "office", listen: "127.0.0.1:0", authorize });
  const url = peer.url.replace("ws:", "http:");
  const ask = (prefix, name) =>
    fetch(`${url}/records/keys?prefix=${prefix}`, {
      method: "POST",
      headers: { authorization: "Bearer ann", "content-type": "application/json" },
      body: JSON.stringify({ names: [name] }),
    });
  expect((await ask("staff/", "staff/bob")).status).toBeOneOf([401, 403]);
  expect((await ask("items/", "staff/bob")).status).toBe(400);
  expect(await (await ask("items/", "items/0")).text()).not.toContain("office");
  rows[0].stock = "4";
  const { stdout } = await load(rows, { target: ["--url", url, "--admin-token", "ann"] });
  expect(stdout).toContain("wrote 1 record, 0 unchanged, 2 skipped");
});

test("[CSV8] [STO38] an export of 0.16.0 is imported by its edits, and into another cluster whole", async () => {
  const lamps = [0, 1].map((at) => ({ title: `Lamp ${at}`, weight: 1.375 }));
  const file = [
    { _name: "items/0", title: "Desk lamp", weight: "1375", _yarrow: "y1T0rGNkHFy53pHZC0NnhrQ-pmyc1VQY3310Y" },
    { _name: "items/1", title: "Lamp 1", weight: "1.375", _yarrow: "y1bIL7GUHFy52eGqAiNnhrNO1WX81VQY3310Y" },
  ];
  const shop = await start(lamps, { cluster: "shop" });
  await shop.peer.writeRecords([{ name: "items/1", value: { weight: 2 } }]);
  expect(await shop.load(file)).toMatchObject({ code: 0 });
  expect(await shop.values()).toEqual([
    { title: "Desk lamp", weight: 1.375 },
    { title: "Lamp 1", weight: 2 },
  ]);
  const other = await start([]);
  expect(await other.load(file)).toMatchObject({ code: 0, stdout: "wrote 2 records, 0 unchanged\n" });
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

test("[CSV3] a row of totals below an export stops the import", async () => {
  const { rows, load } = await start(LAMPS);
  const file = [...rows, { _name: "Total", title: "", stock: "30", _yarrow: "" }];
  expect(await load(file)).toMatchObject({ code: 1, stderr: expect.stringMatching(/line 5 .* is a row of totals/) });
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
  expect(await load(rows)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("wrote 1 record, 0 unchanged, 1 failed\n"),
  });
});

test.each(["export -", "records export"])("[CSV9] `%s` refuses an empty prefix", async (command) => {
  const { data } = await start(LAMPS);
  const outcome = await say([...command.split(" "), "--prefix", "", "--data", data]);
  expect(outcome).toMatchObject({ code: 2, stdout: "", stderr: expect.stringContaining("omit --prefix") });
});
