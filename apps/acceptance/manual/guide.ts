/**
 * Follows a page of the manual as its reader does: every `sh` block, in order, in one bash. The folder is outside the
 * checkout, and has the packed `@yarrow/core`, installed as install.md says. The page must install anything else itself.
 *
 * - `# exit code N` at the end of a command: it must end with that code instead of 0.
 * - `# on NAME`: `yarrow` and `curl` now run on that machine, if the test provides it. All machines share one folder.
 * - A block with a file name after its language is saved under that name, before the first command.
 * - A `console` block after an `sh` block: its lines must be among what that block printed, in this order. A line of `…`
 *   stands for any lines, and a final `…` for the rest of a line. Ids, times, sizes and dates are not compared.
 *
 * The page's loopback ports are replaced by free ones.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { freePort } from "@yarrow/testing/free-port";
import { installedProject, readerEnvironment } from "./reader-project.ts";

/** A page's commands, with what it shows of their output. */
interface Step {
  /** Of the opening fence, 1 is the first. */
  readonly line: number;
  readonly script: string;
  readonly shown: readonly string[];
}

interface Command {
  readonly text: string;
  readonly exitCode: number;
}

type Machines = Readonly<Record<string, { command(words: readonly string[]): readonly string[] }>>;

const INSTALL_GUIDE = readFileSync(new URL("../../../docs/guides/install.md", import.meta.url), "utf8");
const [INSTALL_CORE] = /^npm init .*\nnpm pkg .*\nnpm install .*$/m.exec(INSTALL_GUIDE)!;

/** Below the runner's own bound for a hang, so that what the page has started is ended too. */
const PAGE_MS_MAX = 420_000;
const PORT = /(?<=127\.0\.0\.\d:|PORT=|port: )4\d{3}\b/g;
const BLOCK = /^```(\w*)(?: (\S+))?\n([^]*?)^```$/gm;

function readSteps(markdown: string): Step[] {
  const steps: { line: number; script: string; shown: string[] }[] = [];
  for (const { 1: language, 3: body = "", index } of markdown.matchAll(BLOCK)) {
    const line = markdown.slice(0, index).split("\n").length;
    if (language === "sh") steps.push({ line, script: body, shown: [] });
    if (language !== "console") continue;
    const step = steps.at(-1);
    if (step === undefined) throw new Error(`line ${line}: shows the output of nothing`);
    step.shown.push(...body.split("\n").filter((text) => text.trim() !== ""));
  }
  return steps;
}

/** Whole commands: a line that ends in `\` goes on, and so does one in quotes that are still open. */
function commandsOf(script: string): Command[] {
  const lines = script.replaceAll("\\\n", "").split("\n");
  return lines
    .filter((line) => line.trim() !== "")
    .map((text) => ({ text, exitCode: Number(/# exit code (\d+)$/.exec(text)?.[1] ?? 0) }));
}

/** What went wrong, one line each with where; empty when the page is right. */
export async function followGuide(markdown: string, machines: Machines = {}): Promise<string[]> {
  const switchMachine = (_line: string, name: string): string =>
    `export ON_MACHINE='${machines[name]?.command([]).join(" ") ?? ""}'`;
  const steps = readSteps(markdown.replaceAll(/^# on (\w+)$/gm, switchMachine));
  if (steps.length === 0) return ["no commands"];
  const folder = mkdtempSync(join(tmpdir(), "yarrow-guide-"));
  try {
    const ports = await freePorts([...new Set(markdown.match(PORT))]);
    const project = join(folder, "page");
    await createProject(project, withPorts(markdown, ports));
    const ended = await runInBash(bashOf(steps, ports, folder), project, folder);
    return [...ended, ...steps.flatMap((step, index) => judge(step, readOutput(folder, index), ports))];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function createProject(project: string, markdown: string): Promise<void> {
  const installed = await installedProject(INSTALL_CORE);
  mkdirSync(project);
  // Only a page that runs npm can change the installation, so the others are spared a copy of it.
  if (/^npm /m.test(markdown)) cpSync(installed, project, { recursive: true, verbatimSymlinks: true });
  else symlinkSync(join(installed, "node_modules"), join(project, "node_modules"));
  for (const { 2: file, 3: body = "" } of markdown.matchAll(BLOCK)) {
    if (file === undefined) continue;
    mkdirSync(dirname(join(project, file)), { recursive: true });
    writeFileSync(join(project, file), body);
  }
}

function withPorts(text: string, ports: ReadonlyMap<string, string>): string {
  return text.replace(PORT, (port) => ports.get(port) ?? port);
}

function bashOf(steps: readonly Step[], ports: ReadonlyMap<string, string>, folder: string): string {
  const blocks = steps.map(({ script, line }, index) => {
    const commands = commandsOf(withPorts(script, ports));
    return [
      `exec > ${folder}/${index}.out 2>&1`,
      ...commands.flatMap(({ text, exitCode }) => [text, check(line, text, exitCode, folder, index)]),
    ];
  });
  return [...blocks.flat(), ""].join("\n");
}

/** The rest of a page makes no sense once a step has failed. */
function check(line: number, text: string, exitCode: number, folder: string, index: number): string {
  const what = `'line ${line}: ${text.replaceAll("'", "’")}'`;
  return `code=$?; [ $code = ${exitCode} ] || { echo ${what} "ended with $code, not ${exitCode}" | cat - ${folder}/${index}.out > ${folder}/failure; exit; }`;
}

/** What failed; empty when everything ended as it should. */
async function runInBash(script: string, project: string, folder: string): Promise<string[]> {
  const env = readerEnvironment();
  const path = [join(project, "node_modules/.bin"), env["PATH"]].join(delimiter);
  const wrappers = join(folder, "bin");
  mkdirSync(wrappers);
  for (const name of ["yarrow", "curl"])
    writeFileSync(join(wrappers, name), `#!/bin/sh\nPATH='${path}'\nexec $ON_MACHINE ${name} "$@"\n`, { mode: 0o755 });
  writeFileSync(join(folder, "script"), `trap 'kill -9 $(jobs -p); wait' EXIT\n${script}`);
  const child = spawn("bash", ["--noprofile", "--norc", join(folder, "script")], {
    cwd: project,
    env: { ...env, PATH: [wrappers, path].join(delimiter), XDG_CONFIG_HOME: join(folder, "config") },
    stdio: "ignore",
  });
  // SIGTERM runs the trap, so that nothing that was started outlives a page that hangs.
  const limit = setTimeout(() => child.kill("SIGTERM"), PAGE_MS_MAX);
  const [code, signal] = (await once(child, "exit")) as [number | null, string | null];
  clearTimeout(limit);
  const failure = readIfThere(join(folder, "failure"));
  if (failure !== undefined) return [failure.trim()];
  return code === 0 ? [] : [`the page ended with ${code ?? signal}`];
}

function readOutput(folder: string, index: number): string | undefined {
  return readIfThere(join(folder, `${index}.out`));
}

function readIfThere(file: string): string | undefined {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return undefined;
  }
}

/** Looks for every shown line behind the one before it. */
function judge({ line, shown }: Step, output: string | undefined, ports: ReadonlyMap<string, string>): string[] {
  if (output === undefined) return [`line ${line}: was not reached`];
  let said = output;
  for (const [onPage, real] of ports) said = said.replaceAll(`:${real}`, `:${onPage}`);
  const lines = said.split("\n").map(steady);
  let from = 0;
  for (const wanted of shown) {
    if (wanted.trim() === "…") continue;
    const beginning = steady(wanted.replace(/…$/, ""));
    const isIt = (text: string): boolean => (wanted.endsWith("…") ? text.startsWith(beginning) : text === beginning);
    const at = lines.findIndex((text, index) => index >= from && isIt(text));
    if (at < 0) return [`line ${line}: "${wanted}" is not in what was printed:\n${said}`];
    from = at + 1;
  }
  return [];
}

/** Without what differs from run to run, and however wide the columns are. */
function steady(text: string): string {
  return text
    .replaceAll(/ed25519:[\w-]{43}/g, "ed25519:KEY")
    .replaceAll(/\b[0-9a-f]{12,64}\b/g, "ID")
    .replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/g, "DATE")
    .replaceAll(/\b[\d.,]+ (?:ms|s|min|h|d)\b/g, "TIME")
    .replaceAll(/\b[\d.,]+ (?:B|[KMG]iB)\b/g, "SIZE")
    .replaceAll(/\s+/g, " ")
    .trim();
}

/** A free port for each port of the page. */
async function freePorts(wanted: readonly string[]): Promise<Map<string, string>> {
  return new Map(await Promise.all(wanted.map(async (port) => [port, String(await freePort())] as const)));
}
