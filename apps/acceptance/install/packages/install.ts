/** Installs the package into an empty folder with each supported package manager, and runs smoke tests there. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { run, withBinaries } from "@yarrow/testing/run";

const root = fileURLToPath(new URL("../../../..", import.meta.url));
const { packageManager } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { packageManager: string };

export interface InstallMethod {
  readonly name: string;
  /** Tried on every run. Try the others with `--everywhere` after changing how the package is built. */
  readonly always?: boolean;
  readonly from: "git" | "file";
  /** The install command. Package names are appended to it. */
  readonly install: readonly string[];
  /** The prefix needed to run installed commands, if they are not on the PATH. */
  readonly prefix?: readonly string[];
  /** Files to create in the folder before installing. */
  readonly files?: Readonly<Record<string, string>>;
}

const yarn = ["npx", "-y", "--package=@yarnpkg/cli-dist@4.19.0", "--", "yarn"];
const npm = ["npm", "install", "--allow-git=root"];

export const INSTALL_METHODS: readonly InstallMethod[] = [
  { name: "npm, from git", always: true, from: "git", install: npm },
  { name: "pnpm, packed", always: true, from: "file", install: ["npx", "-y", packageManager, "add"] },
  { name: "npm, packed", from: "file", install: npm },
  { name: "yarn 1, packed", from: "file", install: ["npx", "-y", "yarn@1.22.22", "add"] },
  ...["node-modules", "pnp"].map((linker): InstallMethod => {
    const files = { "yarn.lock": "", ".yarnrc.yml": `nodeLinker: ${linker}\n` };
    const name = `yarn 4 with ${linker}, packed`;
    return { name, always: linker === "pnp", from: "file", install: [...yarn, "add"], prefix: yarn, files };
  }),
];

/** Runs `npm pack` on the last build of this working tree and returns the tarball's path. */
export async function pack(folder: string, project = "."): Promise<string> {
  const command = ["env", "YARROW_BUILT=1", "npm", "pack", "--json", "--pack-destination", folder];
  const [packed] = JSON.parse(await run(command, join(root, project))) as unknown[];
  return join(folder, (packed as { filename: string }).filename);
}

/** Creates a repository with the current working tree as its only commit, and returns its URL. */
export async function commit(folder: string): Promise<string> {
  const git = ["git", `--git-dir=${join(folder, "yarrow.git")}`, `--work-tree=${root}`];
  await run([...git, "init", "--quiet"], root);
  await run([...git, "add", "--all"], root);
  const author = ["-c", "user.name=Yarrow", "-c", "user.email=yarrow@localhost"];
  await run([...git, ...author, "commit", "--quiet", "--message", "As it stands"], root);
  return `git+file://${join(folder, "yarrow.git")}`;
}

/** Rejects with the output of the command that failed. */
export async function installAndUse(method: InstallMethod, folder: string, address: string): Promise<void> {
  mkdirSync(folder);
  const files = {
    "package.json": JSON.stringify({ name: "consumer", private: true, type: "module" }),
    ...method.files,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  await run([...method.install, `@yarrow/core@${address}`, "yjs", "y-websocket", "@types/node"], folder);
  cpSync(join(root, "apps/acceptance/install/packages/consumer.mjs"), join(folder, "consumer.mjs"));
  const prefix = method.prefix ?? [];
  await run([...prefix, "node", "consumer.mjs"], folder);
  if (method.from === "file") await openPlayground([...prefix, "yarrow", "demo", "--port", "0", "--json"], folder);
  else await run([...prefix, "yarrow", "--version"], folder);
}

/** Compiles a server and a page, with library checks and both module resolution modes. */
export async function checkTypes(folder: string): Promise<void> {
  const server = `import { createPeer, restoreBackup, YarrowError } from "@yarrow/core";
    import type { DocumentHandle, Peer, PeerOptions, PeerStatus } from "@yarrow/core";
    import * as Y from "yjs";
    const options: PeerOptions = { data: "data", listen: "127.0.0.1:0", role: "writer" };
    await restoreBackup("notes.backup", "data").catch((error) => error instanceof YarrowError && error.code);
    const peer: Peer = await createPeer(options);
    const note: DocumentHandle = await peer.open("note");
    export const text: Y.Text = note.doc.getText("body");
    export const token: string = await note.saved({ copies: 1 });
    export const status: PeerStatus = peer.status();
    // @ts-expect-error -- this fails if the declarations have become \`any\`
    await peer.open(1);`;
  writeFileSync(join(folder, "typed.ts"), server);
  const page = `import { connect } from "@yarrow/core/client";
    export const saved: boolean = connect({ peers: [] }).open("a").state.saved;`;
  writeFileSync(join(folder, "page.ts"), page);
  const options = [
    "page.ts",
    "--noEmit",
    "--strict",
    "--skipLibCheck",
    "false",
    "--target",
    "es2024",
    "--types",
    "node",
  ];
  await run(["tsc", ...options, "--module", "nodenext", "typed.ts"], folder);
  await run(["tsc", ...options, "--module", "esnext", "--moduleResolution", "bundler", "typed.ts"], folder);
}

/** Starts the demo, fetches its playground and a console, and stops it. */
async function openPlayground([command = "", ...args]: readonly string[], cwd: string): Promise<void> {
  // Use a process group and kill the whole group, because `npx` does not forward signals.
  const demo = spawn(command, args, {
    cwd,
    detached: true,
    env: withBinaries(cwd),
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = once(demo, "exit");
  try {
    for await (const line of createInterface(demo.stdout)) {
      const { playground, peers } = JSON.parse(line) as { playground: string; peers: { admin: string }[] };
      for (const url of [playground, `${peers[0]?.admin}/console/`]) {
        const page = await fetch(url);
        if (!page.ok) throw new Error(`${url} returned HTTP ${page.status}`);
      }
      return;
    }
    throw new Error("the demo exited before it was ready");
  } finally {
    if (demo.pid !== undefined && (demo.exitCode ?? demo.signalCode) === null) process.kill(-demo.pid);
    await ended;
  }
}
