/** Packs a release from a commit or from the working tree, and installs it into a folder. */
import { createHash } from "node:crypto";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { symlinkSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "@yarrow/testing/run";

export interface Packed {
  readonly tarball: string;
  /** The folder of its Markdown pages. A packed file has none, and gets those of the working tree. */
  readonly manual: string;
}

export interface Installed extends Packed {
  readonly version: string;
  /** A project in which `@yarrow/core` is this release. */
  readonly project: string;
}

/** The last release. Its peers, its clients and the examples of its manual must work with the working tree. */
export const PREVIOUS = { version: "0.16.0", commit: "e2f388463138fa32ae72e5fcd29999885c4b88d2" };

const root = fileURLToPath(new URL("../../..", import.meta.url));
const CACHE = join(process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"), "yarrow-ci", "releases");
/** What the writers of stored data and the manual's examples import. Each release gets the version that this workspace has installed. */
const LIBRARIES = ["@types/node", "@types/react", "fake-indexeddb", "react", "y-websocket", "yjs"];

/** `source` is a commit, a packed file, or `.` for the working tree, which is packed into `folder`. */
export async function packRelease(source: string, folder: string): Promise<Packed> {
  if (source === ".") return { tarball: await pack(root, folder), manual: root };
  if (source.endsWith(".tgz")) return { tarball: resolve(source), manual: root };
  const commit = existsSync(join(CACHE, source, "package.tgz")) ? source : await findCommit(source);
  const built = await cached(commit, async (entry) => {
    console.log(`Building ${commit}, which is not in the cache.`);
    const checkout = mkdtempSync(join(folder, "checkout-"));
    await run(["git", "archive", `--output=${checkout}.tar`, commit], root);
    await run(["tar", "xf", `${checkout}.tar`], checkout);
    await run(["tar", "xf", `${checkout}.tar`, "--wildcards", "*.md"], entry);
    // A checkout has no build to reuse, whatever the working tree has.
    cpSync(await pack(checkout, checkout, ["env", "-u", "YARROW_BUILT"]), join(entry, "package.tgz"));
    rmSync(checkout, { recursive: true });
  });
  return { tarball: join(built, "package.tgz"), manual: built };
}

/** The dependencies that the package declares come from the registry, and are cached in a folder above the project. */
export async function installRelease(packed: Packed, folder: string): Promise<Installed> {
  const project = join(folder, "project");
  const target = join(project, "node_modules/@yarrow/core");
  mkdirSync(target, { recursive: true });
  await run(["tar", "xzf", packed.tarball, "--strip-components=1"], target);
  const { version, dependencies } = readManifest(target);
  const libraries = LIBRARIES.map((name) => [name, workspaceVersion(name)] as const);
  const manifest = JSON.stringify({ dependencies: { ...dependencies, ...Object.fromEntries(libraries) } });
  const installed = await cached(`libraries-${createHash("sha256").update(manifest).digest("hex")}`, async (entry) => {
    writeFileSync(join(entry, "package.json"), manifest);
    await run(["npm", "install", "--ignore-scripts"], entry);
  });
  symlinkSync(join(installed, "node_modules"), join(folder, "node_modules"));
  return { ...packed, version, project };
}

async function findCommit(name: string): Promise<string> {
  try {
    return (await run(["git", "rev-parse", "--verify", "--end-of-options", `${name}^{commit}`], root)).trim();
  } catch (cause) {
    throw new Error(`this checkout does not have the commit ${name}; run git fetch --unshallow`, { cause });
  }
}

async function pack(checkout: string, destination: string, prefix: readonly string[] = []): Promise<string> {
  const output = await run([...prefix, "npm", "pack", "--pack-destination", destination], checkout);
  return join(destination, output.trim().split("\n").at(-1)!);
}

/** An entry appears whole or not at all, so an interrupted run leaves none, and concurrent runs can share the cache. */
async function cached(key: string, fill: (entry: string) => Promise<void>): Promise<string> {
  const entry = join(CACHE, key);
  if (existsSync(entry)) return entry;
  mkdirSync(dirname(entry), { recursive: true });
  const draft = mkdtempSync(`${entry}.draft-`);
  try {
    await fill(draft);
    if (!existsSync(entry)) renameSync(draft, entry);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return entry;
}

function workspaceVersion(name: string): string {
  const folders = ["packages/client", "."].map((project) => join(root, project, "node_modules", name));
  return readManifest(folders.find((folder) => existsSync(folder))!).version;
}

function readManifest(folder: string): { version: string; dependencies: Record<string, string> } {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as ReturnType<typeof readManifest>;
}
