import { createPeer } from "@yarrow/core";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { withPeer } from "../../src/control.ts";
import { deleteRecords, findRecords } from "../../src/records/delete-records.ts";
import { run, Workbench } from "../helpers/command.ts";

const bench = new Workbench();
const data = join(bench.folder, "peer");
let peer;

beforeAll(async () => {
  peer = await createPeer({ data, log: () => {} });
});
afterAll(async () => {
  await peer.close();
  await bench.clean();
});

const records = (...words) => run(["records", ...words, "--data", data]);
const namesUnder = (prefix) => peer.documents({ prefix }).map(({ name }) => name);
const stock = (prefix, ...counts) => peer.writeRecords(counts.map((n, at) => ({ name: prefix + at, value: { n } })));

test("[BLK11] records delete counts first, and deletes only with consent", LONG, async () => {
  await stock("a/", 0, 5, 0);
  const where = ["--prefix", "a/", "--where", '{"n":{"$lt":1}}'];
  expect((await records("export", ...where)).stdout).toBe(
    '{"name":"a/0","value":{"n":0}}\n{"name":"a/2","value":{"n":0}}\n',
  );
  expect(await records("delete", ...where, "--dry-run")).toMatchObject({ code: 0, stdout: "would delete 2 records\n" });
  expect(await records("delete", ...where)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("2 records under a/"),
  });
  for (const mistake of [
    [],
    ["--prefix", ""],
    ["--prefix", "a/", "--where", "null"],
    ["--prefix", "a/", "--where", ""],
  ])
    expect((await records("delete", ...mistake, "--yes")).code, mistake.join(" ")).toBe(2);
  expect(namesUnder("a/")).toHaveLength(3);
  expect(JSON.parse((await records("delete", ...where, "--yes", "--json")).stdout)).toEqual({
    records: 2,
    deleted: 2,
    failed: 0,
  });
  expect(namesUnder("a/")).toEqual(["a/1"]);
});

test("[BLK11] records delete leaves documents without a root data alone", LONG, async () => {
  await stock("b/", 1, 2);
  await peer.writeRecords([{ name: "b/1", value: { n: null } }]);
  await peer.write("b/note", "# Note", { format: "markdown" });
  expect(await records("delete", "--prefix", "b/", "--yes")).toMatchObject({ code: 0, stdout: "deleted 2 records\n" });
  expect(namesUnder("b/")).toEqual(["b/note"]);
});

test("[BLK11] a record that starts or ceases to match after the count is kept", LONG, async () => {
  await stock("c/", 0, 0, 5);
  const selection = { prefix: "c/", where: { n: 0 } };
  await withPeer({ data }, async (client) => {
    const { names } = await findRecords(client, selection);
    await stock("c/", 0, 5, 0);
    expect(await deleteRecords(client, selection, names, { at: () => {} })).toEqual({ deleted: 1, failures: [] });
  });
  expect(namesUnder("c/")).toEqual(["c/1", "c/2"]);
});
