/**
 * The differential test: runs one corpus against two packed releases, and fails on each result that differs.
 * `compare/README.md` explains it.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { assertionsChangedSince } from "./compare/assertions.ts";
import { checkClaims, claims } from "./compare/claims.ts";
import type { Correction } from "./compare/claims.ts";
import { CORRECTIONS } from "./compare/corrections.ts";
import { commandsOf, compareExamples } from "./compare/manual.ts";
import { MissingCommitError, PREVIOUS, findCommit, installRelease, packRelease } from "./releases.ts";
import type { Installed } from "./releases.ts";
import { SCENARIOS, compareScenario } from "./compare/scenarios.ts";
import type { Compared } from "./compare/scenarios.ts";

const USAGE =
  "usage: node apps/acceptance/releases/compare.ts [OLDER [NEWER]] [--only=SCENARIO]. Each is a commit, a packed file, `previous` or `.`";
const LINES_SHOWN_MAX = 4;

const { values, positionals } = parseArgs({ allowPositionals: true, options: { only: { type: "string" } } });
const [older = "previous", newer = "."] = positionals;
const chosen = [...Object.keys(SCENARIOS), "examples"].filter((name) => name.startsWith(values.only ?? ""));
const folder = mkdtempSync(join(tmpdir(), "yarrow-compare-"));
process.once("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(130));

try {
  if (values.only === "assertions" && positionals.length === 0) await listAssertions();
  else if (positionals.length > 2 || chosen.length === 0) fail(USAGE);
  else await compare([await install(older), await install(newer)]);
} catch (error) {
  if (!(error instanceof MissingCommitError)) throw error;
  if (older === "previous" && !process.env["CI"]) console.log(`skipped: ${error.message}`);
  else fail(`Cannot compare the releases: ${error.message}. Fetch the whole history: git fetch --unshallow`);
}

async function install(source: string): Promise<Installed> {
  const own = mkdtempSync(join(folder, "r"));
  const release = await installRelease(await packRelease(source === "previous" ? PREVIOUS.commit : source, own), own);
  cpSync(join(import.meta.dirname, "compare/corpus"), release.project, { recursive: true });
  return release;
}

async function compare(releases: readonly [Installed, Installed]): Promise<void> {
  const corrections = releases[0].version === PREVIOUS.version ? CORRECTIONS : [];
  const changelog = readFileSync(new URL("../../../CHANGELOG.md", import.meta.url), "utf8");
  checkClaims(corrections, changelog, PREVIOUS.version).forEach(fail);
  const used = new Set<Correction>();
  const isClaimed = (observation: string, outcome: unknown): boolean => {
    const found = corrections.find((correction) => claims(correction, observation, outcome));
    if (found) used.add(found);
    return found !== undefined;
  };
  const results: Compared[] = [];
  const waiting = [...chosen];
  const work = async (): Promise<void> => {
    for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
      const startedAt = performance.now();
      const compared =
        name === "examples" ? compareExamples(releases, isClaimed) : compareScenario(name, releases, isClaimed);
      results.push(print(name, await compared, performance.now() - startedAt));
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  const verdicts = results.flatMap((result) => [...result.verdicts]);
  if (values.only === undefined && older === "previous") {
    const offered = [...results.flatMap((result) => result.offered), ...commandsOf(releases[0])];
    const names = verdicts.map(([name]) => name).join("\n");
    const isUsed = (part: string): boolean =>
      names.split(part).some((after, index) => index > 0 && !/^[\w/-]/.test(after));
    for (const part of new Set(offered)) if (!isUsed(part)) fail(`The corpus does not use ${part}.`);
    for (const { observations } of corrections.filter((correction) => !used.has(correction)))
      if (!process.exitCode) console.log(`No difference needed the correction of /${observations.source}/.`);
    if (newer === ".") await listAssertions();
  }
  const count = verdicts.filter(([, { kind }]) => kind === "different").length;
  console.log(`${verdicts.length} results of ${releases[0].version}: ${count} differ, ${used.size} corrections`);
}

/** They are for review, and fail nothing. */
async function listAssertions(): Promise<void> {
  const commit = await findCommit(PREVIOUS.commit).catch(() => undefined);
  if (commit === undefined) return console.log("? assertions: the git history lacks the previous release");
  const changed = await assertionsChangedSince(commit);
  console.log(`${changed.length} assertions of ${PREVIOUS.version} have been changed or removed`);
  for (const line of changed) console.log(`  ${line}`);
}

function print(scenario: string, compared: Compared, ms: number): Compared {
  const verdicts = [...compared.verdicts];
  const isEqual = compared.failures.length === 0 && verdicts.every(([, { kind }]) => kind !== "different");
  console.log(`${isEqual ? "✓" : "✗"} ${scenario}: ${verdicts.length} results in ${(ms / 1000).toFixed(1)} s`);
  compared.failures.forEach(fail);
  for (const [name, verdict] of verdicts) {
    if (verdict.kind === "open") console.log(`  ? ${name}\n      varies too much to be compared`);
    if (verdict.kind === "different")
      fail([`  ✗ ${name}`, ...verdict.lines.slice(0, LINES_SHOWN_MAX)].join("\n      "));
  }
  return compared;
}

function fail(message: string): void {
  process.exitCode = 1;
  console.log(message);
}
