/** The generated pages say what the results say, and where each result comes from. */
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { describeMachine } from "../src/measuring/machine.ts";
import { Figures } from "../src/report/figures.ts";
import { replaceBlock } from "../src/report/markdown.ts";
import { PLAN } from "../src/report/plan.ts";
import { REPOSITORY, generate, readRun } from "../src/report/report.ts";
import { SECTIONS } from "../src/report/sections.ts";
import { RUNS_TABLE, readResult, saveResult } from "../src/output/results.ts";
import { makeScratch } from "../src/scratch.ts";
import { FEATURE_FIGURES } from "../src/workloads/features/features.ts";
import { EVENTS } from "../src/workloads/second-year/events.ts";

const machine = {
  ...describeMachine(),
  cpu: "A processor",
  release: "1.2.3",
  commit: "abc123",
  sources: "s1",
  load: 7,
};
const head = ["measurement", "Yarrow", "One", "Two", "goal"];
/** The capacity guide needs this figure. */
const INGEST = [["CPU µs per update", 1, 2, 3, 1]];

function resultOf(rows, more = {}) {
  const tables = [{ title: "", head, rows }];
  return { workload: "test", summary: "", options: { seconds: 5 }, tables, checks: [], machine, ...more };
}

/** The benchmarks page, on one line. */
async function pageOf(results) {
  const files = await generate(Object.fromEntries(PLAN.map(({ name }) => [name, new Figures(results[name])])));
  return files.get("docs/BENCHMARKS.md").replaceAll(/\s+/g, " ");
}

test("the page shows a result's table without targets, its command, the machine, the versions and the commit", async () => {
  const page = await pageOf({ crowd: resultOf([["a|b", 1.234, null, 2, 99]]) });
  expect(page).toContain(
    "| a\\|b | 1.2 | – | 2 | Measured with release 1.2.3. Command: `npm run bench -- compare --only crowd`",
  );
  for (const words of ["A processor", "commit abc123", "load average was 7", `node ${process.version}`, "yjs 13."])
    expect(page).toContain(words);
  expect(page).not.toMatch(/NaN|undefined|measured separately|smoke test/);
});

test("every measurement in which another system did better is listed as a weakness, and no other", async () => {
  const rows = [
    ["higher", 5, 4, 3, 1],
    ["lower", 2, 4, null, 1],
    ["equal", 0, 0, 0, 0],
    ["cut off", "over 5,000", 40, null, 1],
    ["others cut off", 20, "over 15", "unfinished", 1],
    ["unfinished", "unfinished", null, 9, 1],
    ["absent", null, 8, 9, 1],
    ["updates per second", 900, 1, 1, 1],
    ["printed alike", 2.94, 2.86, null, 1],
  ];
  const page = await pageOf({ ingest: resultOf([...rows, ...INGEST]) });
  expect(page.match(/(?<=\(#write-throughput\) \| )\w.*?\)/g)).toEqual([
    "higher | 5 | 3 (Two)",
    "cut off | over 5,000 | 40 (One)",
    "unfinished | unfinished | 9 (Two)",
    "absent | – | 8 (One)",
  ]);
});

test("a median is listed only against a system whose runs were all better, and the runs are not printed", async () => {
  const medians = {
    title: "Medians",
    head,
    rows: ["apart", "overlapping", "noisy best"].map((label) => [label, 9, 3, 5]),
  };
  const runs = [
    ["apart, run 1", 8, 2, 5],
    ["apart, run 2", 10, 4, 5],
    ["overlapping, run 1", 4, 2, 5],
    ["overlapping, run 2", 14, 4, 5],
    ["noisy best, run 1", 8, 1, 5],
    ["noisy best, run 2", 10, 9, 5],
  ];
  const page = await pageOf({ crowd: resultOf([], { tables: [medians, { title: RUNS_TABLE, head, rows: runs }] }) });
  expect(page.match(/(?<=\(#a-crowded-document\) \| )\w.*?\)/g)).toEqual([
    "apart | 9 | 3 (One)",
    "noisy best | 9 | 5 (Two)",
  ]);
  expect(page).not.toContain("run 1");
});

test("a cost below zero is printed as 0, and the size of the noise without its sign", async () => {
  const page = await pageOf({
    crowd: resultOf([
      ["heap", -1_492, 7, null],
      [EVENTS.nothing.label, -357, 18, null],
    ]),
  });
  expect(page).toContain("| heap | 0 | 7 | – | | no event, which shows the noise | 357 | 18 | – |");
});

test("the page names the processor once if all results share it, and a later commit of the same product is no difference", async () => {
  const later = resultOf([], { machine: { ...machine, commit: "def456" } });
  expect(await pageOf({ ingest: resultOf(INGEST), crowd: later })).not.toMatch(/measured separately|other conditions/);
  const crowd = resultOf([], { machine: { ...machine, system: "another kernel" } });
  const page = await pageOf({ ingest: resultOf(INGEST), crowd });
  expect(page.match(/A processor/g)).toHaveLength(1);
  expect(page).toMatch(/Of the 2 results, 1 had other conditions.*measured separately, .*another kernel/);
});

test("the page has measurements, and not the project's goals and targets", async () => {
  const checks = [{ name: "slow: at most 1 ms", good: false, found: "7 ms" }];
  const page = await pageOf({ crowd: resultOf([], { checks }) });
  expect(page).not.toMatch(/## Goals|slow: at most/);
});

test("the page says when a result is missing, comes from a smoke test or another commit, and repeats its notes", async () => {
  const odd = { small: true, notes: ["They are counted."], machine: { ...machine, commit: "def456", sources: "s2" } };
  const page = await pageOf({ ingest: resultOf(INGEST), crowd: resultOf([], odd) });
  expect(page).toContain("They are counted. This result was measured separately, at commit def456.");
  expect(page).toContain("**This was a smoke test at a small size");
  expect(page).toContain("## Large files **This result was not measured.**");
});

test("the page names the machine of a result that was measured on another one", async () => {
  const crowd = resultOf([], { machine: { ...machine, cpu: "Another processor" } });
  const page = await pageOf({ ingest: resultOf(INGEST), crowd });
  expect(page).toContain("measured separately, at commit abc123, on this machine: Another processor");
});

test("the page names the stolen time once", async () => {
  const stolen = (percent) => ({
    notes: [`The virtual machine's host took ${percent} % of the CPU time, so timings are rough.`],
  });
  const page = await pageOf({ ingest: resultOf(INGEST, stolen("10.5")), crowd: resultOf([], stolen("2.0")) });
  expect(page.match(/timings are rough/g)).toHaveLength(1);
  expect(page).toContain("During 2 of the results, the virtual machine's host took up to 10.5 %");
});

test("the README and each section name the release of their own result", async () => {
  const run = await readRun();
  const { result } = run["day-cluster"];
  const later = { ...result.machine, release: "4.5.6", measuredAt: "9999" };
  const dayCluster = new Figures({ ...result, machine: later });
  const files = await generate({ ...run, "day-cluster": dayCluster });
  expect(files.get("README.md").replaceAll("\n", " ")).toContain("peers of release 4.5.6");
  expect(files.get("docs/BENCHMARKS.md").match(/(?<=release 4\.5\.6\.\s+Command: ).*/g)).toEqual([
    expect.stringContaining("--only day-cluster"),
  ]);
});

test("a feature is planned only with a load at which 99 % of the keystrokes took at most 100 ms", async () => {
  const run = await readRun();
  const result = structuredClone(run.features.result);
  const setDelays = (label, ...delaysMs) => {
    for (const [at, { head: columns, rows }] of result.tables.entries())
      rows.find(([first]) => first === label)[columns.indexOf(FEATURE_FIGURES.key)] = delaysMs[at];
  };
  setDelays("tokens", 101, 100);
  setDelays("none", 101, 101);
  const guide = (await generate({ ...run, features: new Figures(result) })).get("docs/guides/capacity-planning.md");
  expect(guide).toContain("| tokens | 375 | 750 |");
  expect(guide).toContain("| none | – | – |");
});

test("a new result names the release in package.json", async () => {
  const { version } = JSON.parse(await readFile(`${REPOSITORY}package.json`, "utf8"));
  expect(describeMachine().release).toBe(version);
});

test("a result that lacks a figure or an option of the page is refused", async () => {
  await expect(pageOf({ files: resultOf([]) })).rejects.toThrow('no option "mebibytes"');
  await expect(pageOf({ files: resultOf([], { options: { mebibytes: 1 } }) })).rejects.toThrow('no row "slowest');
});

test("without results there is no report", async () => {
  await expect(pageOf({})).rejects.toThrow("There are no results");
});

test("every result of the run has one section", () => {
  expect(SECTIONS.map(({ name }) => name).sort()).toEqual(PLAN.map(({ name }) => name).sort());
});

test("only the named block of a page is replaced, and a missing marker is refused", () => {
  const block = (name, text) => `Before\n<!-- generated: ${name} -->\n\n${text}\n\n<!-- end generated -->\nAfter\n`;
  expect(replaceBlock(block("a", "1") + block("b", "2"), "b", "$&")).toBe(block("a", "1") + block("b", "$&"));
  expect(() => replaceBlock(block("a", "1"), "b", "")).toThrow("<!-- generated: b -->");
});

test("a saved result has one table per line", async () => {
  await using scratch = await makeScratch("report");
  const [result, path] = [resultOf([["a", 1]]), scratch.inside("results/one.json")];
  await saveResult(result, path);
  expect(await readResult(path)).toEqual(result);
  expect(await readFile(path, "utf8")).toContain(`\n    ${JSON.stringify(result.tables[0])}\n`);
});

test("the manual's figures follow from the committed results, none of which is missing or of a small size", async () => {
  const run = await readRun();
  for (const [path, text] of await generate(run))
    expect(await readFile(REPOSITORY + path, "utf8"), `${path}: run "npm run bench -- report"`).toBe(text);
  expect(PLAN.map(({ name }) => name).filter((name) => run[name].result?.small !== false)).toEqual([]);
});
