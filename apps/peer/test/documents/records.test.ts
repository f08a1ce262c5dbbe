import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { connectControl } from "@yarrow/core/command";
import { parse } from "csv-parse/sync";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";
import { serve } from "../helpers/spaces-daemon.ts";

const bench = new Workbench();
let daemon;
let counter = 0;

beforeAll(async () => {
  daemon = await serve(bench, "peer", {});
});
afterAll(() => bench.clean());

function fileOf(content) {
  const file = join(bench.folder, `file-${++counter}`);
  writeFileSync(file, content);
  return file;
}

/** The records under a prefix that no other test uses. */
function table() {
  const prefix = `table-${++counter}/`;
  const exported = (...flags) => daemon.yarrow("records", "export", "--prefix", prefix, ...flags);
  return {
    prefix,
    exported,
    load: (content, ...flags) =>
      daemon.attempt("records", "import", fileOf(content), "--into", prefix, "--id-column", "sku", ...flags),
    values: async () => JSON.parse(await exported("--json")).map(({ value }) => value),
  };
}

const latin1 = (text) => Buffer.from(text, "latin1");
const columnOf = (cells) => `sku;v\n${cells.map((cell, at) => `r${at};${cell}\n`).join("")}`;

const CLEAN = "sku,name,price,added,supplier.country\n007,Café €,1234.5,2026-01-31,DE\n8,Größe,-2,2026-02-01,\n";
const GERMAN = "sku;name;price;added;supplier.country\r\n007;Café €;1.234,50;31.01.2026;DE\r\n8;Größe;-2;1.2.2026;\r\n";
const VALUES = [
  { sku: "007", name: "Café €", price: 1234.5, added: "2026-01-31", supplier: { country: "DE" } },
  { sku: "8", name: "Größe", price: -2, added: "2026-02-01" },
];

describe("import", () => {
  test("[CSV1703] repeated headers are numbered, and options know those names", async () => {
    const file = "sku,tag,tag,tag 2,tag,a.b,a.b,sku\nx,red,1.10,own,blue,1,2,y\n";
    const all = table();
    const { code, stderr } = await all.load(file, "--text", "tag 3");
    expect(code).toBe(0);
    expect(stderr).toContain('column 3 repeats "tag", so it is imported as "tag 3"');
    expect(await all.values()).toEqual([
      { sku: "x", tag: "red", "tag 2": "own", "tag 3": "1.10", "tag 4": "blue", a: { b: 1, "b 2": 2 }, "sku 2": "y" },
    ]);
    const some = table();
    await some.load("sku,tag,tag,tag\nx,red,green,blue\n", "--skip", "2", "--skip", "tag 3");
    expect(await some.values()).toEqual([{ sku: "x", tag: "green" }]);
  });

  test.each([
    ["a clean file", CLEAN],
    ["semicolons and decimal commas", GERMAN],
    ["quotes around all cells", GERMAN.replaceAll(/[^;\r\n]+/g, '"$&"')],
    ["quotes in titles", `"Best" prices\r24" Geräte;\r"open\r${GERMAN}`],
    ["a sep= line", `sep=^\n${CLEAN.replaceAll(",", "^")}`],
    ["a byte order mark", `\uFEFF${CLEAN}`],
    ["UTF-16 with tabs", Buffer.from(`\uFEFF${CLEAN.replaceAll(",", "\t")}`, "utf16le")],
    ["big-endian UTF-16", Buffer.from(`\uFEFF${GERMAN}`, "utf16le").swap16()],
    ["title rows", `Prices, 2026;;\r\nSorted by;sku\r\n\r\n${GERMAN}`],
    ["empty rows and columns", CLEAN.replaceAll(/^.+$/gm, ",$&,\n,,,\n  ")],
    ["capitals and spaces", CLEAN.replace(/.+/, (header) => header.toUpperCase()).replaceAll(",", " , ")],
    ["decomposed accents and old line ends", CLEAN.normalize("NFD").replaceAll("\n", "\r")],
    ["a JSON array", JSON.stringify(VALUES, undefined, 2)],
    ["JSON lines", VALUES.map((value) => JSON.stringify(value)).join("\n")],
  ])("[CSV1] the same records result from %s", async (_title, content) => {
    const { load, values } = table();
    expect(await load(content)).toMatchObject({ code: 0, stdout: "wrote 2 records, 0 unchanged\n" });
    expect(await values()).toEqual(VALUES);
  });

  test.each([
    ["windows-1252", "5 \u0080 Caf\u00E9", "5 € Café"],
    ["windows-1250", "Ku\u00F8e", "Kuře"],
    ["windows-1251", "\u00CC\u00EE\u00F1\u00EA\u00E2\u00E0", "Москва"],
    ["shift_jis", "\u0093\u008C\u008B\u009E", "東京"],
  ])("[CSV1] a file in %s is refused without --encoding", async (encoding, bytes, name) => {
    const { load, values } = table();
    const content = latin1(`sku,name\na,${bytes}\n`);
    const refused = { code: 1, stderr: expect.stringMatching(/file-\d+ is not valid UTF-8; .*--encoding/) };
    expect(await load(content)).toMatchObject(refused);
    expect(await values()).toEqual([]);
    await load(content, "--encoding", encoding);
    expect(await values()).toEqual([{ sku: "a", name }]);
  });

  test.each([
    ["1,234|2.5|1,23,456", [1234, 2.5, 123456]],
    ["1,234|2,5|1\u00A0000|−3", [1.234, 2.5, 1000, -3]],
    ["1'234.5|1.5e3|0.30000000000000004", [1234.5, 1500, 0.1 + 0.2]],
    ["(1,234.50)|2.25-|１２．５", [-1234.5, -2.25, 12.5]],
    ["TRUE|false|WAHR", [true, false, true]],
    ["1/2/2026|1/31/2026|3 Feb 2026|March 4, 2026", ["2026-01-02", "2026-01-31", "2026-02-03", "2026-03-04"]],
    ["[1]|{}", [[1], {}]],
  ])("[CSV2] the column %s is converted", async (cells, expected) => {
    const { load, values } = table();
    await load(columnOf(cells.split("|")));
    expect((await values()).map(({ v }) => v)).toEqual(expected);
  });

  test.each([
    "1|007",
    "1|4111111111111111",
    "1|0.12345678901234567890",
    "1|+49301",
    "1|612 345 678",
    "1|12E3",
    '24" monitor|TV 32"',
    "1|1e+999",
    "1.5|1,5",
    "1.1.2026|30.2.2026",
    "[1]|[12345678901234567891]",
  ])("[CSV2] the column %s stays text", async (cells) => {
    const { load, values } = table();
    await load(columnOf(cells.split("|")));
    expect((await values()).map(({ v }) => v)).toEqual(cells.split("|"));
  });

  test("[CSV2] a note names the cell that keeps a column from being numeric", async () => {
    expect((await table().load(columnOf([1, "n/a", 3]))).stderr).toMatch(/"v" is imported as text.*"n\/a" on line 3/);
  });

  test.each([
    ["sku,ean\na,4.00638E+12", /may have lost digits.* line 2/],
    ['sku,name,price\na,"Screen,5\nb,Lamp,6\nc,TV 24",7', /may have swallowed rows.* line 2/],
    ["sku,v\na,1\nTotal,1\nb,2", /line 3 looks like a row of totals/],
  ])("[CSV2] a note points out likely damage in %j", async (content, note) => {
    expect(await table().load(content)).toMatchObject({ code: 0, stderr: expect.stringMatching(note) });
  });

  test.each([
    ["sku,ip,kg\na,10.168.178.101,7.250", [], { ip: "10.168.178.101", kg: 7.25 }, /"ip" is imported as text/],
    ["sku;ip\na;192.168.178.101", ["--decimal", "comma"], { ip: "192.168.178.101" }, /"ip" is imported as text/],
    ["sku;sum;kg\na;1.234.567;7.250", [], { sum: 1234567, kg: 7250 }, /"sum" is converted.*--text sum /],
    ["sku;sum;kg\na;8;7.250\nb;8.0;1", [], { sum: 8, kg: 7.25 }, /"kg" is converted/],
    ["sku;sum;kg\na;1.5;7.250\nb;1.50;1\nc;2.05;1", [], { sum: 1.5, kg: 7.25 }, /"kg" is converted/],
    ['sku,ids,kg\na,"4,20",7.250\nb,"4,2",1', [], { ids: "4,20", kg: 7.25 }, /"ids" .* lists.*--decimal comma/],
    ['sku,sum\na,"4,20"\nb,"4,2"', ["--decimal", "comma"], { sum: 4.2 }, /"sum" is ambiguous/],
    ["sku;sum;kg\na;555.123.456;7,250", [], { sum: 555123456, kg: 7.25 }, /"sum" is converted/],
    ['sku,sum,kg\na,1.234.567,"7,250"', [], { sum: 1234567, kg: 7.25 }, /"sum" is converted/],
    ['sku,sum,n\na,"555,123,456","7,250"', [], { sum: 555123456, n: 7250 }, /"n" is converted/],
    ['sku,price,n\na,1.5,"7,250"\nb,1.50,1', [], { price: 1.5, n: 7250 }, /"price" is ambiguous/],
    ["sku,the level\na,1.10\nb,1.1", [], { "the level": 1.1 }, /"1.10" and "1.1" on line 3 .*--text 'the level' /],
    ["sku,Level\na,1.10\nb,1.1", ["--text", "level"], { Level: "1.10" }, /^(?![^]*ambiguous)/],
    ["sku,tel,kg\na,555.123.456,7.250", ["--text", "2"], { tel: "555.123.456", kg: 7.25 }, /"kg" is converted/],
    [",sku,v\n0,a,1\n1,b,2", [], { v: 1 }, /column 1 .* is skipped/],
    [",sku,v,w\n7,a,1,2", ["--skip", "1", "--skip", "w"], { v: 1 }, /^$/],
  ])("[CSV6] %j with the flags %j has the right values and says how", async (content, flags, value, note) => {
    const { load, values } = table();
    expect(await load(content, ...flags)).toMatchObject({ code: 0, stderr: expect.stringMatching(note) });
    expect((await values())[0]).toEqual({ sku: "a", ...value });
  });

  test.each([
    ["sku,tel,kg\na,555.123.456,7.250", [], /"7.250" .* could mean[^]*--text kg/],
    ["sku|ids|kg\na|4,20|7.250\nb|4,2|1", [], /"7.250" .* could mean/],
    ["sku;level;kg\na;1.1;7.250\nb;1.10;1", [], /"7.250" .* could mean/],
    [",sku\n0,a\n2,b", [], /line 3 .* no header[^]*--skip 1/],
    ["sku,v\na,1", ["--text", "w"], /no column "w"[^]*"sku", "v"/],
    ['{"sku":"a"}', ["--skip", "v"], /apply to CSV/],
  ])("[CSV6] %j with the flags %j is refused", async (content, flags, message) => {
    const { load, values } = table();
    expect((await load(content, ...flags)).stderr).toMatch(message);
    expect(await values()).toEqual([]);
  });

  test("[CSV6] --text turns stored numbers into text", async () => {
    const { load, values } = table();
    await load(columnOf(["1.1", "1.10"]));
    await load(columnOf(["1.1", "1.10"]), "--text", "v");
    expect((await values()).map(({ v }) => v)).toEqual(["1.1", "1.10"]);
  });

  test("[CSV7] a JSON cell replaces its field, and an empty one removes it", async () => {
    const { load, values } = table();
    const first = columnOf(['{"a":{"x":1,"y":2},"b":true}', '{"a":1}', '{"a":1}', "[1, 2]"]);
    await load(first);
    expect((await load(first, "--dry-run")).stdout).toBe("would write 0 records, 4 unchanged\n");
    const { stderr } = await load(columnOf(['{"a":{"x":1}}', "", "{}", "[1, 2]"]));
    expect(stderr.match(/(?<=removes the stored key ")[^"]+/g)).toEqual(["a.y", "b", "a"]);
    expect((await values()).map(({ v }) => v)).toEqual([{ a: { x: 1 } }, undefined, {}, [1, 2]]);
  });

  test("[CNF21] marks its elements as imported", async () => {
    const { prefix, load } = table();
    await load('{"sku":"a","tags":["x"]}');
    await using peer = await connectControl(daemon.data);
    const doc = new Y.Doc();
    Y.applyUpdate(doc, (await peer.show(`${prefix}a`)).update);
    const { client } = doc.getMap("data").get("tags")._start.id;
    const importMark = 2 ** 31 + ((client + 479_909) % 2 ** 31);
    expect([...doc.store.clients.keys()]).toContain(importMark);
  });

  test("[CSV7] a new row gets the types of its own collection", async () => {
    const { prefix, values } = table();
    const load = (content) => daemon.yarrow("records", "import", fileOf(content));
    const stored = { "accounts/1": "A1", "orders/1": 5 };
    await load(JSON.stringify(Object.entries(stored).map(([id, code]) => ({ name: prefix + id, value: { code } }))));
    await load(`_name,code\n${prefix}accounts/2,7\n${prefix}orders/2,6\n`);
    expect((await values()).map(({ code }) => code)).toEqual(["A1", "7", 5, 6]);
  });

  test("[CSV2] a note says that a column may hold dates as serial numbers", async () => {
    expect((await table().load(columnOf([46053, 45000]))).stderr).toContain("if they stand for dates");
  });

  test.each([
    ["1,234", "--decimal point", 1234],
    ["1,234", "--decimal comma", 1.234],
    ["1.234", "--decimal comma", 1234],
    ["01/02/2026", "--date-order dmy", "2026-02-01"],
    ["01/02/2026", "--date-order mdy", "2026-01-02"],
  ])("[CSV2] %s needs a flag, and with %s means %s", async (cell, flag, v) => {
    const { load, values } = table();
    expect(await load(columnOf([cell]))).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`${flag} for ${v}`),
    });
    await load(columnOf([cell]), ...flag.split(" "));
    expect(await values()).toEqual([{ sku: "r0", v }]);
  });

  test.each([
    ["sku;v;w\na;1.234;2,5", 1234],
    ["sku,v\na,1.234", 1.234],
  ])("[CSV2] the rest of %j decides what 1.234 means", async (content, v) => {
    const { load, values } = table();
    await load(content);
    expect(await values()).toMatchObject([{ v }]);
  });

  test.each([
    ["sku,v\na,1\n,2", /line 3 .* has no id in "sku"/],
    ['sku,v\r\na,"x\r\ny"\r\n\r\na,2', /line 5 .* repeats the id "a" of line 2/],
    ['sku,v\na,1\nb,"x\nc,"y"\n', /line 3 .* quote/],
    ["sku,v\na,1\nb,2,5", /line 3 .* "5" in column 3, which has no header/],
    ["sku,v\na,1\nb", /line 3 .* 1 cell instead of 2/],
    ["sku,v\na,1\nsku,v", /line 3 .* repeats the header/],
    ["sku,v\na,1\nTotal,1", /line 3 .* totals/],
    ["sku,v\na,1\nTotal,1\nAs of 2026,", /line 3 .* is a row of totals/],
    ["sku,v\na,1\n4.00638E+12,1", /line 3 .* lost digits/],
    [`sku,v\na,1\n${"b".repeat(256)},1`, /line 3 .* invalid id/],
    ["sku,v.w,v\na,1,\nb,1,2", /line 3 .* fills both/],
    ["sku,__proto__.x\na,\nb,1", /line 3 .*__proto__/],
    ["id;v\na;1", /no column "sku"[^]*"id", "v"/],
    [Buffer.concat([Buffer.from("sku\né\n"), latin1("é\n")]), /is not valid UTF-8/],
    [Buffer.from("sku\na\n", "utf16le"), /NUL .* UTF-16 .*--encoding/],
    ["PK\u0003\u0004workbook", /\.xlsx[^]*CSV UTF-8/],
    ['{"sku":"a"}\n{"sku":"b",}', /line 2 .* is not JSON/],
    ['{"sku":"a"}\n{"sku":12345678901234567891}', /line 2 .* cannot be stored exactly/],
    ['[{"sku":"a"},\n', /truncated/],
    ['{"items":[{"sku":"a"}]}', /line 1 .* has no id[^]*extract that array/],
  ])("[CSV3] bad file %# writes nothing, and the message names the cause", async (content, message) => {
    const { load, values } = table();
    const { code, stderr } = await load(content);
    expect(stderr).toMatch(message);
    expect(code).not.toBe(0);
    expect(await values()).toEqual([]);
  });

  test(
    "[CSV3] a record that the peer rejects is reported with its line, and the others are written",
    LONG,
    async () => {
      const { load, values, prefix } = table();
      await daemon.yarrow("append", `${prefix}b`, "text", "--root", "data");
      expect(await load("sku\nc\nb\na")).toMatchObject({
        code: 1,
        stdout: "wrote 2 records, 0 unchanged, 1 failed\n",
        stderr: expect.stringContaining("line 3"),
      });
      expect(await values()).toEqual([{ sku: "a" }, {}, { sku: "c" }]);
    },
  );

  test("[CSV4] an update keeps the stored names and types of fields, and an empty cell removes its field", async () => {
    const { load, values } = table();
    const before = { sku: "a", zip: "01067", unitPrice: 1, gone: 1, kept: 1, code: "007", ean: "4006381333931" };
    await load(JSON.stringify(before));
    const update = "SKU,Zip,Unit Price,gone,code,ean\na,10115,2,,7,4.00638E+12\nb,80331,ask,,,";
    expect((await load(update, "--dry-run")).stdout).toBe("would write 2 records, 0 unchanged\n");
    expect(await values()).toEqual([before]);
    expect((await load(update)).stderr).toContain('line 2 has "7" for "007"');
    expect(await values()).toEqual([
      { ...before, zip: "10115", unitPrice: 2, gone: undefined },
      { sku: "b", zip: "80331", unitPrice: "ask" },
    ]);
    await load("sku,unitPrice\nc,3");
    expect(await values()).toContainEqual({ sku: "c", unitPrice: 3 });
  });

  test("[CSV4] an import that was cut short writes the rest when it is run again", LONG, async () => {
    const first = await serve(bench, "interrupted", {});
    const file = fileOf(columnOf(Array.from({ length: 1_200 }, (_, at) => at)));
    const words = ["records", "import", file, "--into", "items/", "--id-column", "sku"];
    const importing = run([...words, "--data", first.data]);
    await expect.poll(async () => (await first.attempt("show", "items/r0")).code).toBe(0);
    await first.running.end("SIGKILL");
    await importing;
    const second = await serve(bench, "interrupted", {});
    const stored = (await second.json("records", "export")).length;
    expect(await second.json(...words, "--dry-run")).toMatchObject({ changed: 1_200 - stored });
    expect(await second.json(...words)).toEqual({
      records: 1_200,
      changed: 1_200 - stored,
      failed: 0,
      skipped: 0,
      edits: [],
    });
    const records = await second.json("records", "export");
    expect(records.filter(({ name, value }) => name === `items/r${value.v}`)).toHaveLength(1_200);
  });

  test("[CSV4] each record goes to its own space, and an export never covers only some spaces", LONG, async () => {
    const host = await serve(bench, "host", { spaces: ["north", "south"] });
    const file = fileOf("sku,v\nnorth/1,1\nsouth/1,2\nnorth/2,3");
    expect(await host.json("records", "import", file, "--id-column", "sku")).toMatchObject({ changed: 3 });
    expect(await host.json("records", "export", "--prefix", "north/")).toHaveLength(2);
    expect(await host.json("records", "export", "--space", "south")).toMatchObject([{ name: "south/1" }]);
    expect((await host.attempt("records", "export")).stderr).toContain("YARROW_SPACE_REQUIRED");
  });

  test.each([CLEAN, JSON.stringify(VALUES), "PK\u0003\u0004"])(
    "[CSV3] `yarrow import` points to this command for file %#",
    async (content) => {
      expect((await say(["import", fileOf(content), "--dry-run"])).stderr).toContain("yarrow records import");
    },
  );
});

describe("export", () => {
  const FORMULAS = ["=1+1", "+1", "-1+1", "@SUM(A1)", "\t=1", " =1", "'=1", "a;=1", "a\n=1", 'a;"=1', "＝1"];

  test("[CSV5] no cell is a formula with any separator, and an import restores the text", async () => {
    const [from, to] = [table(), table()];
    await from.load(JSON.stringify(FORMULAS.map((text, sku) => ({ sku, "=header": text, n: -1 }))));
    const csv = await from.exported("--csv");
    const cells = [...parse(csv, { bom: true }).flat(), ...csv.split(/[;\t\r\n]"*/)];
    expect(new Set(cells.filter((cell) => /^\s*[-=+@＝]/.test(cell)))).toEqual(new Set(["-1"]));
    await to.load(csv);
    expect(await to.values()).toEqual(await from.values());
  });

  test("[CSV7] text that looks like a number or a boolean stays text in another collection", async () => {
    const [from, to] = [table(), table()];
    const cells = ["1.10", "1.1", 1.1, "-5", -5];
    await from.load(JSON.stringify(cells.map((v, sku) => ({ sku, v, w: "true" }))));
    await to.load(await from.exported("--csv"));
    expect(await to.values()).toEqual(await from.values());
  });

  test(
    "[QRY22] query --csv prints no formula, and fails unless it has all rows that were asked for",
    LONG,
    async () => {
      const query = (sql, ...flags) => daemon.attempt("query", sql, "--csv", "--timeout", "60s", ...flags);
      const { stdout } = await query(`SELECT ? AS "=a", -1 AS b, -9007199254740993 AS c`, "--param", "=1\u2028+1");
      expect(stdout).toBe("'=a,b,c\r\n'=1\u2028+1,-1,-9007199254740993\r\n");
      const signed = await query("VALUES ('-0.50', '+1 (555) 010-99', '-2+3', '-E1', '+1-A1')");
      expect(signed.stdout.split("\r\n")[1]).toBe("-0.50,+1 (555) 010-99,'-2+3,'-E1,'+1-A1");
      const numbers = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1200) SELECT i";
      expect(await query(`${numbers} FROM n`)).toMatchObject({ code: 0, stdout: expect.stringMatching(/1200\r\n$/) });
      expect(await query(`${numbers} FROM n`, "--max-rows", "1")).toMatchObject({ code: 0, stdout: "i\r\n1\r\n" });
      const large = await query(`${numbers}, hex(zeroblob(10000)) FROM n`);
      expect([large.code, large.stderr]).toEqual([1, expect.stringContaining("has only the first")]);
    },
  );

  test.each([[[]], [["--json"]], [["--csv"]]])("[CSV5] importing an export %j changes nothing", async (flags) => {
    const data = join(bench.folder, `embedded-${++counter}`);
    await using peer = await createPeer({ data });
    const texts = [
      "",
      " a ",
      "1,234",
      "12",
      "true",
      "01/02/2026",
      "[1]",
      '"a",\r\n"b"',
      "e\u0301",
      "=1",
      '"',
      "\u00A0",
    ];
    const values = [
      ...[...texts, null, 1.234, 1e21, true, [], [null], {}, { w: null }, { w: 1 }].map((v) => ({ v })),
      { "a.b": 1, a: { b: 2 }, A: 3, " a": 4, "": 5, _name: 6, _yarrow: 8, '["a"]': 7, sku: "other" },
      ["a list"],
    ];
    for (const [at, value] of values.entries())
      await peer.write(`items/${at} e\u0301 `, value, { format: "json", root: "data" });
    const file = fileOf((await say(["records", "export", "--data", data, ...flags])).stdout);
    for (const options of [[], ["--into", "items/", "--id-column", "sku"]]) {
      const outcome = await say(["records", "import", file, "--data", data, "--all", ...options]);
      expect(outcome).toMatchObject({ code: 0, stdout: `wrote 0 records, ${values.length} unchanged\n` });
    }
    const skipped = flags.includes("--csv") ? values.length : 0;
    const { stdout } = await say(["records", "import", file, "--data", data, "--json"]);
    expect(JSON.parse(stdout)).toEqual({ records: values.length, changed: 0, failed: 0, skipped, edits: [] });
  });
});
