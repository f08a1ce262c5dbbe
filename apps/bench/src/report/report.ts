/** Generates BENCHMARKS, its charts and the figures on other pages from the saved results, so that none is typed in. */
import { existsSync } from "node:fs";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { readResult } from "../output/results.ts";
import { BLOCKS, HEADLINE_CHART, headlineTable } from "./blocks.ts";
import { IMAGES, drawChart } from "./chart.ts";
import { Figures, type Run } from "./figures.ts";
import { replaceBlock } from "./markdown.ts";
import { benchmarksPage } from "./page.ts";
import { PLAN } from "./plan.ts";
import { SECTIONS } from "./sections.ts";

export const REPOSITORY = fileURLToPath(new URL("../../../../", import.meta.url));
export const RESULTS = "apps/bench/results";

export function readRun(root = REPOSITORY): Promise<Run> {
  return readFigures(PLAN, root);
}

export async function readFigures<Name extends string>(
  plan: readonly { readonly name: Name }[],
  root: string,
): Promise<Record<Name, Figures>> {
  const entries = plan.map(async ({ name }) => {
    const file = resultFile(root, name);
    return [name, new Figures(existsSync(file) ? await readResult(file) : undefined)];
  });
  return Object.fromEntries(await Promise.all(entries)) as Record<Name, Figures>;
}

export function resultFile(root: string, name: string): string {
  return join(root, RESULTS, `${name}.json`);
}

/** Returns the text of each generated file by its path. The text around the blocks comes from the repository. */
export async function generate(run: Run): Promise<Map<string, string>> {
  const files = new Map([["docs/BENCHMARKS.md", benchmarksPage(run)]]);
  for (const { name, title, hasChart } of SECTIONS) {
    const [table] = run[name].tables;
    if (!hasChart || table === undefined) continue;
    files.set(`docs/${IMAGES}/${name}.svg`, drawChart({ ...table, title: `${title} (lower is better)` }));
  }
  files.set(HEADLINE_CHART, drawChart(headlineTable(run)));
  for (const { path, name, write } of BLOCKS) {
    const page = files.get(path) ?? (await readFile(join(REPOSITORY, path), "utf8"));
    files.set(path, replaceBlock(page, name, write(run).join("\n\n")));
  }
  return files;
}

export async function writeReport(root = REPOSITORY): Promise<void> {
  const files = await generate(await readRun(root));
  await rm(join(root, "docs", IMAGES), { recursive: true, force: true });
  for (const [path, text] of files) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), text);
    process.stdout.write(`wrote ${join(root, path)}\n`);
  }
}
