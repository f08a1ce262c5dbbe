/** The benchmarks page matches the committed results and names the machine behind each. */
import { existsSync } from "node:fs";
import { mkdir, readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { LONG } from "../../../scripts/test/rounds.ts";
import { describeMachine } from "../src/machine.ts";
import { RESULTS, type ReportPaths, writeReport } from "../src/report.ts";
import { type SavedResult, publish } from "../src/results.ts";
import { type Scratch, makeScratch } from "../src/scratch.ts";

const result: SavedResult = {
  workload: "readers",
  summary: "one writer",
  options: {},
  tables: [
    {
      title: "Medians",
      head: ["server", "p50 ms"],
      rows: [
        ["a|b", 1.234],
        ["c", undefined],
      ],
    },
  ],
  checks: [{ name: "fast", good: false, found: "9 ms" }],
  machine: { ...describeMachine(), cpu: "A processor", commit: "abc123" },
};

function placesIn(scratch: Scratch): ReportPaths {
  return {
    results: scratch.inside("results"),
    report: scratch.inside("BENCHMARKS.md"),
    images: scratch.inside("images"),
  };
}

test("a report shows every table, a promise that was not kept, the machine, the versions and the commit", async () => {
  await using scratch = await makeScratch("report");
  await mkdir(scratch.inside("results"));
  await writeFile(scratch.inside("results/readers.json"), JSON.stringify(result));
  const text = await readFile(await writeReport(placesIn(scratch)), "utf8");
  expect(text).toContain("| a\\|b | 1.23 |\n| c | – |");
  expect(text).toContain("**Failed check:** fast: 9 ms.");
  for (const word of [
    "A processor",
    "commit abc123",
    "`npm run bench -- readers`",
    `node ${process.version}`,
    "yjs 13.",
  ])
    expect(text).toContain(word);
});

test("BENCHMARKS shows every failed check of every committed result", async () => {
  const page = await readFile(new URL("../../../docs/BENCHMARKS.md", import.meta.url), "utf8");
  const text = page.replaceAll("\n", " ");
  for (const file of (await readdir(RESULTS)).filter((name) => name.endsWith(".json"))) {
    const { checks } = JSON.parse(await readFile(join(RESULTS, file), "utf8")) as SavedResult;
    for (const { name } of checks.filter(({ good }) => !good)) expect(text, file).toContain(`Failed check:** ${name}:`);
  }
});

const storm: SavedResult = {
  ...result,
  workload: "storm",
  summary: "3 peers; run it again with --seed 1",
  options: { peers: 3, minutes: 1, rate: 40, seed: 1 },
  tables: [
    {
      title: "Run",
      head: ["written", "echoed", "missing", "spurious", "converged after s", "dials"],
      rows: [[9, 8, 0, 0, 2, 77]],
    },
  ],
  checks: [{ name: "nothing is missing", good: true, found: "0 missing" }],
  series: [
    {
      name: "memory of peer 0",
      x: "seconds",
      y: "MiB resident",
      points: [
        [0, 100],
        [60, 101],
        [70, 900],
      ],
    },
    {
      name: "dials of all peers",
      x: "seconds",
      y: "dials per second",
      points: [
        [0, 3],
        [59, 1],
      ],
    },
  ],
  spans: [{ lane: "outage", fromSeconds: 10, toSeconds: 14 }],
};

test(
  "the docs' report and figures are those that follow from the committed results, none of which is of a small size",
  LONG,
  async () => {
    const docs = fileURLToPath(new URL("../../../docs/", import.meta.url));
    const names = existsSync(RESULTS) ? (await readdir(RESULTS)).filter((name) => name.endsWith(".json")) : [];
    expect(existsSync(join(docs, "BENCHMARKS.md"))).toBe(names.length > 0);
    if (names.length === 0) return;
    for (const name of names) {
      const saved = JSON.parse(await readFile(join(RESULTS, name), "utf8")) as SavedResult;
      expect([name, saved.small ?? false]).toEqual([name, false]);
    }
    await using scratch = await makeScratch("report");
    const images = scratch.inside("images/benchmarks");
    await writeReport({ report: scratch.inside("BENCHMARKS.md"), images });
    for (const path of [
      "BENCHMARKS.md",
      ...(existsSync(images) ? await readdir(images) : []).map((name) => `images/benchmarks/${name}`),
    ]) {
      expect(await readFile(join(docs, path), "utf8"), path).toBe(await readFile(scratch.inside(path), "utf8"));
    }
  },
);

test("the page says when a result comes from a smoke test, and repeats its notes", async () => {
  await using scratch = await makeScratch("report");
  await mkdir(scratch.inside("results"));
  const small = { ...result, small: true, notes: ["They are counted."] };
  await writeFile(scratch.inside("results/readers.json"), JSON.stringify(small));
  const page = await readFile(await writeReport(placesIn(scratch)), "utf8");
  expect(page.replaceAll("\n", " ")).toContain("They are counted. **This was a smoke test at a small size");
});

test("a result with series has its figure beside the report, and one without has none", async () => {
  await using scratch = await makeScratch("report");
  await mkdir(scratch.inside("results"));
  await writeFile(scratch.inside("results/storm.json"), JSON.stringify(storm));
  const text = await readFile(await writeReport(placesIn(scratch)), "utf8");
  expect(text).toContain("](images/storm.svg)");
  expect(text).toContain("`npm run bench -- storm --peers 3 --minutes 1 --rate 40 --seed 1`");
  expect(text).toContain("| 9 | 8 | 0 | 0 | 2 |\n");
  const svg = await readFile(scratch.inside("images/storm.svg"), "utf8");
  for (const words of ["outage", "dials per second", "MiB resident"]) expect(svg).toContain(`>${words}</text>`);
  await writeFile(scratch.inside("results/storm.json"), JSON.stringify({ ...storm, series: [] }));
  expect(await readFile(await writeReport(placesIn(scratch)), "utf8")).not.toContain("storm.svg");
});

test("a result that lacks a column of the page is refused", async () => {
  await using scratch = await makeScratch("report");
  await publish({ ...storm, tables: result.tables }, result.machine, scratch.inside("results/storm.json"));
  await expect(writeReport(placesIn(scratch))).rejects.toThrow("The storm result has no table with: written");
});

test("a saved result has one series per line, and the report mentions a busy machine", async () => {
  await using scratch = await makeScratch("report");
  const machine = { ...result.machine, cores: 2, load: 7 };
  await publish(storm, machine, scratch.inside("results/storm.json"));
  const text = await readFile(scratch.inside("results/storm.json"), "utf8");
  expect(JSON.parse(text)).toEqual({ ...storm, machine });
  expect(text).toContain(`\n    ${JSON.stringify(storm.series![0])},\n`);
  expect(await readFile(await writeReport(placesIn(scratch)), "utf8")).toMatch(/load\saverage\s7\son\s2\scores/);
});

test("without results there is no report", async () => {
  await using scratch = await makeScratch("report");
  await expect(writeReport({ ...placesIn(scratch), results: scratch.path })).rejects.toThrow("There are no results");
});

test("the comparison comes first, then the known workloads in page order, then any others", async () => {
  await using scratch = await makeScratch("report");
  await mkdir(scratch.inside("results"));
  for (const name of ["chaos", "compare-pair", "compare-fanout", "gossip"]) {
    await writeFile(scratch.inside(`results/${name}.json`), await readFile(join(RESULTS, `${name}.json`)));
  }
  for (const workload of ["another"]) {
    await writeFile(scratch.inside(`results/${workload}.json`), JSON.stringify({ ...result, workload }));
  }
  const text = await readFile(await writeReport(placesIn(scratch)), "utf8");
  expect(text.match(/(?<=^## )\w+/gm)).toEqual(["Comparison", "Update", "Repeated", "another", "Hardware"]);
  expect(text.match(/(?<=--only )\w+/g)).toEqual(["fanout", "pair"]);
});
