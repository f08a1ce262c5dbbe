/**
 * `node apps/acceptance/releases/previous-manual.ts [PACKED-FILE]` compiles the examples of the previous release's
 * manual against a packed file, by default of the working tree. `previous/broken-examples.ts` lists those that may fail.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { examplesOfManual, typeCheckExamples } from "../manual/examples.ts";
import { BREAKS } from "./previous/broken-examples.ts";
import { judgeExamples } from "./previous/judge-examples.ts";
import { PREVIOUS, installRelease, packRelease } from "./releases.ts";
import type { Installed } from "./releases.ts";

const folder = mkdtempSync(join(tmpdir(), "yarrow-manual-"));
try {
  const previous = await install(PREVIOUS.commit);
  const current = await install(process.argv[2] ?? ".");
  // The separate package of the client is the same code.
  const examples = examplesOfManual(previous.manual).map((example) => ({
    ...example,
    code: example.code.replaceAll('"@yarrow/client', '"@yarrow/core/client'),
  }));
  if (examples.length === 0) throw new Error(`${previous.manual} has no examples`);
  const changelog = readFileSync(new URL("../../../CHANGELOG.md", import.meta.url), "utf8");
  const faults = judgeExamples({
    before: await typeCheckExamples(previous.project, examples, true),
    after: await typeCheckExamples(current.project, examples, true),
    breaks: BREAKS,
    changes: changelog.split(`\n## ${PREVIOUS.version}`)[0]!,
  });
  for (const fault of faults) console.log(fault);
  console.log(`${examples.length} examples of ${PREVIOUS.version}: ${faults.length} faults`);
  if (faults.length > 0) process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}

async function install(source: string): Promise<Installed> {
  const own = mkdtempSync(join(folder, "release-"));
  return installRelease(await packRelease(source, own), own);
}
