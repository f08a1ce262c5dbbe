/** Installs the package into an empty folder, in the ways that people do, and does with it what they do. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { run, withBinaries } from "./run.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const { packageManager } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { packageManager: string };

export interface Way {
  readonly name: string;
  /** Tried at every run; the others are for who changes how the package is made. */
  readonly always?: true;
  readonly from: "git" | "file";
  /** The command that installs what is named behind it. */
  readonly install: readonly string[];
  /** What stands before a command that uses what was installed, where it is not simply found. */
  readonly prefix?: readonly string[];
  /** Files that the folder has before. */
  readonly files?: Readonly<Record<string, string>>;
}

const yarn = ["npx", "-y", "--package=@yarnpkg/cli-dist@4.18.1", "--", "yarn"];
const npm = ["npm", "install", "--allow-git=root"];

export const WAYS: readonly Way[] = [
  { name: "npm, from git", always: true, from: "git", install: npm },
  { name: "pnpm, packed", always: true, from: "file", install: ["npx", "-y", packageManager, "add"] },
  { name: "npm, packed", from: "file", install: npm },
  { name: "yarn 1, packed", from: "file", install: ["npx", "-y", "yarn@1.22.22", "add"] },
  ...["node-modules", "pnp"].map((linker): Way => {
    const files = { "yarn.lock": "", ".yarnrc.yml": `nodeLinker: ${linker}\n` };
    return { name: `yarn 4 with ${linker}, packed`, from: "file", install: [...yarn, "add"], prefix: yarn, files };
  }),
];

/** Packs this work tree, as it was built last, as `npm pack` does; the path of the file. */
export async function pack(folder: string): Promise<string> {
  const command = ["env", "YARROW_BUILT=1", "npm", "pack", "--json", "--pack-destination", folder];
  const [packed] = JSON.parse(await run(command, root)) as unknown[];
  return join(folder, (packed as { filename: string }).filename);
}

/** A repository whose one commit is this work tree, as it stands; its address. */
export async function commit(folder: string): Promise<string> {
  const git = ["git", `--git-dir=${join(folder, "yarrow.git")}`, `--work-tree=${root}`];
  await run([...git, "init", "--quiet"], root);
  await run([...git, "add", "--all"], root);
  const author = ["-c", "user.name=Yarrow", "-c", "user.email=yarrow@localhost"];
  await run([...git, ...author, "commit", "--quiet", "--message", "As it stands"], root);
  return `git+file://${join(folder, "yarrow.git")}`;
}

/** Rejects with what was said when something does not work. */
export async function installAndUse(way: Way, folder: string, address: string): Promise<void> {
  mkdirSync(folder);
  const files = { "package.json": JSON.stringify({ name: "consumer", private: true, type: "module" }), ...way.files };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  await run([...way.install, `@yarrow/core@${address}`, "yjs", "y-websocket", "@types/node"], folder);
  cpSync(join(root, "scripts/packages/consumer.mjs"), join(folder, "consumer.mjs"));
  const prefix = way.prefix ?? [];
  await run([...prefix, "node", "consumer.mjs"], folder);
  if (way.from === "file") await openPlayground([...prefix, "yarrow", "demo", "--port", "0", "--json"], folder);
  else await run([...prefix, "yarrow", "--version"], folder);
}

/** The types are right for who checks those of libraries too, however modules are resolved, and for a program of release 0.1.0. */
export async function checkTypes(folder: string): Promise<void> {
  cpSync(join(root, "apps/peer/test/release/program.ts"), join(folder, "typed.ts"));
  const options = ["--noEmit", "--strict", "--skipLibCheck", "false", "--target", "es2024", "--types", "node"];
  await run(["tsc", ...options, "--module", "nodenext", "typed.ts"], folder);
  await run(["tsc", ...options, "--module", "esnext", "--moduleResolution", "bundler", "typed.ts"], folder);
}

/** Starts a demo, looks at its page and ends it. */
async function openPlayground([command = "", ...args]: readonly string[], cwd: string): Promise<void> {
  // In a group of its own, which is ended as a whole: `npx` passes no signal on.
  const demo = spawn(command, args, {
    cwd,
    detached: true,
    env: withBinaries(cwd),
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = once(demo, "exit");
  try {
    for await (const line of createInterface(demo.stdout)) {
      const { playground } = JSON.parse(line) as { playground: string };
      const page = await fetch(playground);
      if (!page.ok) throw new Error(`the playground answers ${page.status}`);
      return;
    }
    throw new Error("the demo ended before it was ready");
  } finally {
    if (demo.pid !== undefined && (demo.exitCode ?? demo.signalCode) === null) process.kill(-demo.pid);
    await ended;
  }
}
