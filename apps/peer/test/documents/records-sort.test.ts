import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { run, Workbench } from "../helpers/command.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

test("[BLK21] [BLK22] records export sorts by a field, and serve takes a folded index", LONG, async () => {
  const data = join(bench.folder, "peer");
  const yarrow = (...words) => run([...words, "--data", data]);
  await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0", "--folded-index", "name"]);
  const file = join(bench.folder, "customers.csv");
  await writeFile(file, "id,name\n1,de Vries\n2,Zimmer\n3,Álvarez\n");
  await yarrow("records", "import", file, "--into", "a/", "--id-column", "id");
  const exported = async (...words) => {
    const { stdout } = await yarrow("records", "export", "--prefix", "a/", "--json", ...words);
    return JSON.parse(stdout).map(({ value }) => value.name);
  };
  expect(await exported("--sort", "name")).toEqual(["Zimmer", "de Vries", "Álvarez"]);
  expect(await exported("--sort", "name", "--fold")).toEqual(["Álvarez", "de Vries", "Zimmer"]);
  const where = ["--where", '{"name":{"$ne":"de Vries"}}'];
  expect(await exported("--sort", "-name", "--fold", ...where)).toEqual(["Zimmer", "Álvarez"]);
  expect(await yarrow("records", "export", "--fold")).toMatchObject({
    code: 2,
    stderr: expect.stringMatching("--sort"),
  });
  const indexed = await yarrow("query", "SELECT count(*) FROM field_values", "--json");
  expect(JSON.parse(indexed.stdout).rows).toEqual([[3]]);
});
