import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { eventually, run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

test("[QRY17, CLI1] yarrow query prints a table, JSON or CSV, and refuses what does not read", async () => {
  const data = join(bench.folder, "query");
  const peer = await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0", "--query", "--index", "a.b"]);
  const query = (...words: string[]) => say(["query", "--data", data, ...words]);
  const table = await run([
    "query",
    "--timeout",
    "1m",
    "--data",
    data,
    "SELECT 7 AS seven, 'a\u001b[2J' AS word, NULL AS none",
  ]);
  expect(table.stderr).toBe("");
  expect(table.stdout.split("\n").slice(0, 2)).toEqual(["seven  word        none", "    7  a\\u{1b}[2J  null"]);
  expect(table.stdout).toMatch(/1 row; up to date, [\d.]+ m?s/);
  const plan = await query("EXPLAIN QUERY PLAN SELECT 1 FROM documents WHERE json_extract(body, '$.data.a.b') = 1");
  expect(plan.stdout).toContain("SEARCH");
  const named = await query("SELECT :word, :n + 1", "--param", "word=x,y", "--param", "n=1", "--csv");
  expect(named.stderr).toMatch(/^1 row; up to date, [\d.]+ m?s\n$/);
  expect(named.stdout).toBe(':word,:n + 1\r\n"x,y",2\r\n');
  const positional = await query("SELECT ?, ?", "--param", "a=b", "--param", "1", "--json");
  expect(JSON.parse(positional.stdout)).toMatchObject({ columns: ["?", "?"], rows: [["a=b", 1]], truncated: false });
  const numbered = await query("SELECT ?2, ?1, '?3', ?2 -- ?4", "--param", "a", "--param", "b", "--json");
  expect(JSON.parse(numbered.stdout)).toMatchObject({ rows: [["b", "a", "?3", "b"]] });
  for (const values of [["a"], ["a", "b", "c"]]) {
    const wrong = await query("SELECT ?2, ?1", ...values.flatMap((value) => ["--param", value]));
    expect([wrong.code, wrong.stderr]).toEqual([2, expect.stringMatching(/YARROW_QUERY_INVALID .*param/)]);
  }
  const refused = await run(["query", "--data", data, "DELETE FROM documents"]);
  expect([refused.code, refused.stdout]).toEqual([2, ""]);
  expect(refused.stderr).toMatch(/^yarrow: YARROW_QUERY_INVALID /);
  const nothing = await query();
  expect([nothing.code, nothing.stderr]).toEqual([2, expect.stringMatching(/--rebuild/)]);
  expect((await query("--rebuild")).code).toBe(0);
  expect(JSON.parse((await query("SELECT count(*) FROM documents", "--json", "--timeout", "1m")).stdout)).toMatchObject(
    { rows: [[0]] },
  );
  expect(await peer.end()).toBe(0);
});

test("[QRY20] yarrow query reports a disconnected follower's lag next to the age of the projection", async () => {
  const data = join(bench.folder, "cut-off");
  await using writer = await createPeer({ data: join(bench.folder, "writer"), listen: "127.0.0.1:0" });
  await using follower = await createPeer({ data, role: "follower", peers: [writer.url ?? ""] });
  await follower.ready();
  await eventually(
    async () => follower.status().lag.lagMs,
    (lagMs) => lagMs !== undefined,
  );
  await follower.pauseLinks(true);
  await eventually(
    async () => follower.status().lag.lagMs ?? 0,
    (lagMs) => lagMs > 50,
  );
  // On a busy machine the projection may not be whole in the time that a query has.
  const query = (...words: string[]) =>
    eventually(
      () => say(["query", "--timeout", "1m", "--data", data, "SELECT 1 AS one", ...words]),
      ({ code }) => code === 0,
    );
  // Milliseconds, or seconds on a busy machine.
  const line = /^1 row; (index [\d.]+ m?s behind this peer, )?replication lag at most [\d.]+ m?s, [\d.]+ m?s$/;
  expect((await query()).stdout.split("\n")[2]).toMatch(line);
  const csv = await query("--csv");
  expect([csv.stdout, csv.stderr.trimEnd()]).toEqual(["one\r\n1\r\n", expect.stringMatching(line)]);
});
