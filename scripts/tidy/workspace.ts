/**
 * Loads the repository once for all rules: its packages, its text files and the syntax tree of each module. A rule is a
 * function from this snapshot to violations and never reads the disk itself.
 */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { parseSync, rawTransferSupported, visitorKeys } from "oxc-parser";
import type { Node, Program } from "oxc-parser";

export interface Violation {
  /** The rule's name, as the report shows it. */
  readonly rule: string;
  /** Path from the root of the repository, with forward slashes; with `:line` where one is known. */
  readonly where: string;
  readonly message: string;
}

export type Rule = (workspace: Workspace) => Violation[];

/** One package or app of the workspace. */
export interface Package {
  /** The last part of its name: `replica` for `@yarrow/replica`. */
  readonly name: string;
  /** Its folder from the root, like `packages/replica`. */
  readonly folder: string;
  readonly manifest: Manifest;
}

export interface Manifest {
  readonly name: string;
  readonly version?: string;
  readonly description?: string;
  readonly files?: readonly string[];
  readonly exports?: Readonly<Record<string, string | { readonly "yarrow-src"?: string }>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

export interface Module {
  readonly path: string;
  readonly text: string;
  readonly program: Program;
  readonly imports: readonly Import[];
  /** The 1-based line of an offset in the text. */
  lineOf(offset: number): number;
}

export interface Import {
  /** As written: `./codec.ts`, `@yarrow/core`, `node:fs`. */
  readonly specifier: string;
  readonly line: number;
  /** Set for an `import()`. */
  readonly isDynamic?: true;
}

export interface Workspace {
  readonly packages: readonly Package[];
  /** The root manifest, which describes the published package. */
  readonly manifest: Manifest;
  /** Every text file's path and content, except the lock file. */
  readonly files: ReadonlyMap<string, string>;
  /** Every TypeScript or JavaScript module by path. */
  readonly modules: ReadonlyMap<string, Module>;
}

export const ROOTS = ["packages", "apps", "scripts", "docs", ".ci"];
const IGNORED_FOLDERS = new Set(["node_modules", "dist", ".next", ".temp", "coverage", "test-results"]);
const TEXT = /\.(?:ts|tsx|js|mjs|cjs|json|yaml|yml|md|html|css|sh|py)$|^(?:run|LICENSE|llms\.txt)$/;
const MODULE = /\.(?:ts|tsx|js|mjs)$/;

/** Reads the workspace below `root`. Accessing `modules` throws if a module has a syntax error. */
export function readWorkspace(root: string): Workspace {
  const paths = ROOTS.flatMap((folder) => walk(root, folder));
  for (const entry of readdirSync(root, { withFileTypes: true })) {
    if (entry.isFile() && TEXT.test(entry.name) && entry.name !== "pnpm-lock.yaml") paths.push(entry.name);
  }
  const files = new Map(paths.toSorted().map((path) => [path, readFileSync(join(root, path), "utf8")]));
  const manifest = JSON.parse(files.get("package.json") ?? "{}") as Manifest;
  let modules: Map<string, Module> | undefined;
  return {
    packages: readPackages(files),
    manifest,
    files,
    // Parsed on first use, because parsing takes seconds.
    get modules() {
      return (modules ??= parseModules(files));
    },
  };
}

function parseModules(files: ReadonlyMap<string, string>): Map<string, Module> {
  const modules = new Map<string, Module>();
  for (const [path, text] of files) if (MODULE.test(path)) modules.set(path, parseModule(path, text));
  return modules;
}

/** Parses one module and lists its static imports, re-exports and dynamic imports. */
export function parseModule(path: string, text: string): Module {
  // Raw transfer builds the same tree without JSON, in half the time.
  const { program, module, errors } = parseSync(path, text, { rawTransfer: rawTransferSupported() });
  const [error] = errors;
  if (error !== undefined) throw new Error(`${path} does not parse: ${error.message}`);
  const lineStarts = [0];
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) lineStarts.push(at + 1);
  const lineOf = (offset: number): number => lineStarts.findLastIndex((start) => start <= offset) + 1;

  const imports: Import[] = [];
  for (const found of module.staticImports) {
    imports.push({ specifier: found.moduleRequest.value, line: lineOf(found.start) });
  }
  for (const found of module.staticExports) {
    const specifier = found.entries[0]?.moduleRequest?.value;
    if (specifier !== undefined) imports.push({ specifier, line: lineOf(found.start) });
  }
  if (module.dynamicImports.length > 0) {
    visit(program, (node) => {
      const specifier = node.type === "ImportExpression" ? literal(node.source) : undefined;
      if (specifier !== undefined) imports.push({ specifier, line: lineOf(node.start), isDynamic: true });
    });
  }
  return { path, text, program, imports, lineOf };
}

/** Calls `see` for each node below and including `node`, parents first, with the parent and its key for the child. */
export function visit(node: Node, see: (node: Node, parent: Node | undefined, key: string) => void): void {
  const descend = (current: Node, parent: Node | undefined, key: string): void => {
    see(current, parent, key);
    for (const name of visitorKeys[current.type] ?? Object.keys(current)) {
      const value = (current as unknown as Record<string, Node | (Node | null)[] | null>)[name];
      if (Array.isArray(value)) {
        for (const child of value) if (child !== null) descend(child, current, name);
      } else if (isNode(value)) descend(value, current, name);
    }
  };
  descend(node, undefined, "");
}

/** The innermost package that a path belongs to; undefined for the root's own files. */
export function packageOf(workspace: Workspace, path: string): Package | undefined {
  const around = workspace.packages.filter(({ folder }) => path.startsWith(`${folder}/`));
  return around.toSorted((outer, inner) => outer.folder.length - inner.folder.length).at(-1);
}

function walk(root: string, folder: string): string[] {
  if (!existsSync(join(root, folder))) return [];
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = relative(root, join(root, folder, entry.name)).replaceAll(sep, "/");
    if (entry.isDirectory()) return IGNORED_FOLDERS.has(entry.name) ? [] : walk(root, path);
    return entry.isFile() && TEXT.test(entry.name) ? [path] : [];
  });
}

function readPackages(files: ReadonlyMap<string, string>): Package[] {
  const packages: Package[] = [];
  for (const [path, text] of files) {
    const folder = /^((?:packages|apps|apps\/examples|apps\/acceptance)\/[^/]+)\/package\.json$/.exec(path)?.[1];
    if (folder === undefined) continue;
    const manifest = JSON.parse(text) as Manifest;
    packages.push({ name: manifest.name.replace("@yarrow/", ""), folder, manifest });
  }
  return packages;
}

function literal(node: Node | undefined): string | undefined {
  return node?.type === "Literal" && typeof node.value === "string" ? node.value : undefined;
}

function isNode(value: unknown): value is Node {
  return typeof value === "object" && value !== null && "type" in value && typeof value.type === "string";
}
