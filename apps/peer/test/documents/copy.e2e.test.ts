import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

test("yarrow copy, rename and search work on a running peer", async () => {
  const data = join(bench.folder, "copy");
  const peer = await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0"]);
  const yarrow = (...words: string[]) => say([...words, "--data", data]);
  await yarrow("append", "a", "plum \u001b[2J tart");
  expect((await yarrow("copy", "a", "notes/b")).stdout).toBe("copied a to notes/b\n");
  const refused = await yarrow("rename", "a", "notes/b");
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining("YARROW_DOCUMENT_EXISTS")]);
  expect(JSON.parse((await yarrow("rename", "a", "x/../c", "--json")).stdout)).toMatchObject({
    from: "a",
    to: "x/../c",
  });
  expect((await yarrow("search", "tart", "plum", "--limit", "1")).stdout).toBe(
    "notes/b\n  plum [2J tart\n1 of 2 matching documents\n",
  );
  const found = JSON.parse((await yarrow("search", "plum", "--prefix", "x/", "--json")).stdout);
  expect(found).toMatchObject({ total: 1, results: [{ name: "x/../c", highlights: [{ start: 0, end: 4 }] }] });
  expect(await peer.end()).toBe(0);
});
