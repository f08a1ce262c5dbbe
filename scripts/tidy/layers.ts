/**
 * Layering check: imports may only go down. The table below defines the allowed imports. The rule checks both the
 * dependencies in each package.json and every import statement against them.
 * `folders.ts` does the same within a package.
 */
import { posix } from "node:path";
import { packageOf } from "./workspace.ts";
import type { Import, Module, Package, Rule, Violation, Workspace } from "./workspace.ts";

interface Layer {
  readonly name: string;
  /** The Yarrow packages it may import. */
  readonly below: readonly string[];
  /** For a pure layer, the npm packages its sources may import. Other layers may import any declared dependency. */
  readonly libraries?: readonly string[];
}

/** From the bottom up. A package that is not listed here is itself a violation. */
const LAYERS: readonly Layer[] = [
  { name: "testing", below: [] },
  { name: "browsers", below: [] },
  { name: "protocol", below: [], libraries: ["lib0"] },
  { name: "replica", below: ["protocol"], libraries: ["diff", "lib0", "yjs"] },
  { name: "relay", below: ["protocol", "replica"], libraries: ["lib0", "yjs", "y-protocols"] },
  {
    name: "content",
    below: ["protocol", "replica"],
    libraries: ["diff", "lib0", "markdown-it", "node:buffer", "node:crypto", "prosemirror-model", "yjs"],
  },
  { name: "client", below: ["protocol", "replica", "content"] },
  { name: "core", below: ["protocol", "replica", "relay", "content", "client"] },
  { name: "simulator", below: ["protocol", "replica", "relay"] },
  { name: "peer", below: ["protocol", "replica", "relay", "core"] },
  { name: "bench", below: ["protocol", "replica", "relay", "client", "core"] },
  { name: "examples", below: ["client", "core"] },
  { name: "notes", below: ["client", "core"] },
  { name: "ui", below: [] },
  { name: "console", below: ["protocol", "content", "core", "ui"] },
  // It shows that stock providers are enough.
  { name: "playground", below: ["ui"] },
  { name: "acceptance", below: ["protocol", "client", "core", "peer", "notes", "scripts"] },
  { name: "native", below: ["client", "core"] },
  { name: "site", below: [] },
];

/** Packages export their files under their paths, so that tests can share helpers and reach inner parts. */
const PRIVATE_EXPORT = /^@yarrow\/.+\.ts$/;

/** What the tests of a folder may import besides the layers below them. */
const FOR_TESTS = [
  { of: "", from: ["@yarrow/testing/", "@yarrow/browsers/"] },
  // The client's tests run against real peers.
  { of: "packages/client/test/", from: ["@yarrow/core/", "@yarrow/protocol/"] },
  // Tests of a feature may use the data of earlier releases, and run a page of the manual.
  { of: "", from: ["@yarrow/acceptance/releases/stored-data/", "@yarrow/acceptance/manual/"] },
  // The deployment tests build their networks as the benchmarks do.
  { of: "apps/peer/deploy/test/", from: ["@yarrow/bench/"] },
];

/** The pure layers are those whose libraries are listed. */
const PURE = LAYERS.filter((layer) => layer.libraries !== undefined).map((layer) => layer.name);

export const PATHS_OF_LAYERS = [
  ...LAYERS.flatMap(({ name, below }) => [name, ...below]).map((name) => `@yarrow/${name}/`),
  ...FOR_TESTS.flatMap(({ of, from }) => [of, ...from]),
];

export const layers: Rule = (workspace) => [
  ...workspace.packages.flatMap((owner) => checkManifest(owner)),
  ...[...workspace.modules.values()].flatMap((module) => checkImports(workspace, module)),
];

/** The dependency graph from the manifests, one line per package: `relay → protocol, replica · lib0, y-protocols, yjs`. */
export function drawLayers(workspace: Workspace): string {
  const width = Math.max(...workspace.packages.map(({ name }) => name.length));
  const known = LAYERS.flatMap((layer) => workspace.packages.filter(({ name }) => name === layer.name));
  const lines = known.map(({ name, manifest }) => {
    const dependencies = Object.keys(manifest.dependencies ?? {});
    const own = dependencies.filter((dependency) => dependency.startsWith("@yarrow/"));
    const libraries = dependencies.filter((dependency) => !own.includes(dependency));
    const arrow = own.length === 0 ? "" : `→ ${own.map((dependency) => dependency.replace("@yarrow/", "")).join(", ")}`;
    const kind = PURE.includes(name) ? "pure " : "     ";
    return `  ${kind} ${name.padEnd(width)}  ${arrow.padEnd(34)} ${libraries.join(" ")}`.trimEnd();
  });
  return lines.join("\n");
}

function checkManifest({ name, folder, manifest }: Package): Violation[] {
  const where = `${folder}/package.json`;
  const layer = LAYERS.find((each) => each.name === name);
  if (layer === undefined) return [{ rule: "layers", where, message: `${name} is not in the table of layers` }];
  return Object.keys(manifest.dependencies ?? {}).flatMap((dependency) => complain(layer, dependency, where, false));
}

function checkImports(workspace: Workspace, module: Module): Violation[] {
  const owner = packageOf(workspace, module.path);
  const layer = LAYERS.find(({ name }) => name === owner?.name);
  if (owner === undefined || layer === undefined) return [];
  const isSource = module.path.startsWith(`${owner.folder}/src/`);
  return module.imports.flatMap((found) => {
    const where = `${module.path}:${found.line}`;
    if (found.specifier.startsWith(".")) return checkRelative(module, owner, found);
    if (isSource && PRIVATE_EXPORT.test(found.specifier))
      return [{ rule: "layers", where, message: `${found.specifier} is private: only tests may import it` }];
    if (!isSource && isForTests(module.path, found.specifier)) return [];
    const parts = found.specifier.split("/");
    const target = found.specifier.startsWith("@") ? parts.slice(0, 2).join("/") : (parts[0] ?? "");
    return complain(layer, target, where, !isSource);
  });
}

function isForTests(importer: string, specifier: string): boolean {
  return FOR_TESTS.some(
    ({ of, from }) => importer.startsWith(of) && from.some((start) => `${specifier}/`.startsWith(start)),
  );
}

/** A relative import must stay in its package. Only the configuration of a build may use scripts/. */
function checkRelative(module: Module, owner: Package, { specifier, line }: Import): Violation[] {
  const target = posix.join(posix.dirname(module.path), specifier);
  const where = `${module.path}:${line}`;
  if (target.startsWith(`${owner.folder}/`)) return [];
  if (module.path.endsWith(".config.ts") && target.startsWith("scripts/")) return [];
  return [{ rule: "layers", where, message: `${specifier} leaves the package` }];
}

function complain(layer: Layer, target: string, where: string, lenient: boolean): Violation[] {
  const own = target.startsWith("@yarrow/") ? target.replace("@yarrow/", "") : undefined;
  if (own !== undefined) {
    if (layer.below.includes(own) || (lenient && own === layer.name)) return [];
    return [{ rule: "layers", where, message: `${layer.name} may not import ${own}: imports run one way` }];
  }
  if (lenient || layer.libraries === undefined || layer.libraries.includes(target)) return [];
  return [{ rule: "layers", where, message: `${layer.name} is pure and may not import ${target}` }];
}
