/** Measures how the memory of importing and exporting a folder of Markdown files depends on the number of files. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { atMost } from "./backend/backend.ts";
import { PeerProcess, YARROW, freePort, launch } from "../servers/processes.ts";
import type { Progress } from "../output/progress.ts";
import { peakResidentMB } from "../measuring/resident-memory.ts";
import type { Result } from "../output/results.ts";
import { makeScratch } from "../scratch.ts";

export interface MarkdownOptions {
  readonly files: number;
  readonly progress: Progress;
}

/** Peak resident memory in MB. */
interface Peaks {
  readonly import: number;
  readonly export: number;
  readonly peer: number;
}

const FILES_PER_FOLDER = 250;
const GROWTH_MAX = 1.2;
/** Makes a command print its peak resident memory last. `resourceUsage` would include that of the parent process. */
const PRINT_PEAK = `
  import { readFileSync } from "node:fs";
  process.on("exit", () => console.log(/VmHWM:\\s*(\\d+)/.exec(readFileSync("/proc/self/status", "utf8"))[1]));`;

export async function runMarkdown({ files, progress }: MarkdownOptions): Promise<Result> {
  const few = Math.ceil(files / 10);
  const small = await measure(few, progress);
  const large = await measure(files, progress);
  const growth = (part: keyof Peaks): number => large[part] / small[part];
  const rows = (["import", "export", "peer"] as const).map((part) => [part, small[part], large[part], growth(part)]);
  return {
    workload: "markdown",
    summary: `a folder of ${few} Markdown files and one of ${files}, each imported into a new peer and exported`,
    notes: ["The peer's memory includes its caches, which fill up to their limits as with any other writes."],
    options: { files },
    tables: [{ title: "Peak memory", head: ["process", `${few} files, MB`, `${files} files, MB`, "ratio"], rows }],
    checks: (["import", "export"] as const).map((command) =>
      atMost(`the memory of the ${command} with ten times the files`, growth(command), GROWTH_MAX, "times"),
    ),
  };
}

async function measure(files: number, progress: Progress): Promise<Peaks> {
  progress.say(`${files} files`);
  await using scratch = await makeScratch("markdown");
  const data = scratch.inside("data");
  for (let index = 0; index < files; index++) {
    const folder = join(scratch.inside("in"), `part ${Math.floor(index / FILES_PER_FOLDER)}`);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, `Page ${index}.md`), pageOf(index));
  }
  await using peer = await PeerProcess.start({ data, port: await freePort() });
  const imported = await transfer("import", scratch.inside("in"), data);
  const exported = await transfer("export", scratch.inside("out"), data);
  assert.deepEqual([imported.result["created"], exported.result["documents"]], [files, files]);
  return { import: imported.peakMB, export: exported.peakMB, peer: peakResidentMB(peer.pid) };
}

async function transfer(
  command: "import" | "export",
  folder: string,
  data: string,
): Promise<{ readonly result: Record<string, unknown>; readonly peakMB: number }> {
  const node = ["--import", `data:text/javascript,${encodeURIComponent(PRINT_PEAK)}`, YARROW];
  const child = launch(
    process.execPath,
    [...node, command, folder, "--format", "markdown", "--data", data, "--json"],
    {},
  );
  const [stdout, stderr] = await Promise.all([text(child.stdout!), text(child.stderr!), once(child, "exit")]);
  assert.equal(child.exitCode, 0, stdout + stderr);
  const [result = "", peakKiB] = stdout.split("\n");
  return { result: JSON.parse(result) as Record<string, unknown>, peakMB: (Number(peakKiB) * 1024) / 1e6 };
}

/** About 2 KB, with front matter, headings, marks and lists. */
function pageOf(index: number): string {
  const sentence = `Pump ${index} needs a **new seal** before [the next check](../checks/${index}.md), says the manual. `;
  const section = (number: number): string => `## Step ${number}\n\n${sentence.repeat(4).trim()}\n\n- open\n- close\n`;
  return `---\ntitle: Page ${index}\ntags: [pumps]\n---\n\n${[1, 2, 3, 4, 5].map(section).join("\n")}`;
}
