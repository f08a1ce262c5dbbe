/**
 * Layering check: imports may only go down. The tables below define the allowed imports. The rule checks both the
 * dependencies in each package.json and every import statement against them. It also checks that features read and
 * write documents only through the reader and the writer, and that only the client's storage uses IndexedDB.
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
  { of: "", from: /^@yarrow\/(?:testing|browsers)\// },
  // The client's tests run against real peers.
  { of: "packages/client/test/", from: /^@yarrow\/(?:core|protocol)\b/ },
  // Tests of a feature may use the data of earlier releases, and run a page of the manual.
  { of: "", from: /^@yarrow\/acceptance\/(?:releases\/stored-data\/|manual\/)/ },
  // The deployment tests build their networks as the benchmarks do.
  { of: "apps/peer/deploy/test/", from: /^@yarrow\/bench\// },
];

const CORE_SOURCES = "packages/core/src/";
const READER = "documents/reader.ts";
const CLIENT_SOURCES = "packages/client/src/";
const DOCUMENT_SOURCES = "packages/replica/src/document/";

/**
 * The folders of `packages/core/src`, from the bottom up. A folder may import only those before it, type imports
 * included. Files directly in `src` are the entry points and share the top layer with `peer`. The reader is a
 * layer of its own, because companions are read as documents are.
 */
const CORE_FOLDERS = [
  ..."client base api scopes store documents/reader.ts companions auth members links engine sessions documents".split(
    " ",
  ),
  ..."revocations authors history versions usage lineage files conflicts moves content loading query records collections consumers storing"
    .split(" ")
    .map((feature) => `features/${feature}`),
  ..."backup database-transfer repair archive http metrics server spaces settling threads peer".split(" "),
];

/** The same for each package whose folders are layers. */
const FOLDERS: Readonly<Record<string, readonly string[]>> = {
  [DOCUMENT_SOURCES]: "names encoding structs updates lattice fences values edits".split(" "),
  [CORE_SOURCES]: CORE_FOLDERS,
  [CLIENT_SOURCES]: [
    ..."wire base storage net document sqlite ended collection".split(" "),
    ..."model store rows edits sender feeds engine views".split(" ").map((part) => `collection/${part}`),
    ..."conflicts files outbox".split(" "),
  ],
};

/** The ways to change a document below the writer, each with the modules of `packages/core/src` that may use it. */
const BELOW_WRITER = [
  { use: /\bSingleEdit\b/, by: ["documents/writer.ts", "documents/single-edit.ts"] },
  { use: /\bOwnWritesTable\b/, by: ["documents/writer.ts", "documents/own-clients.ts"] },
  { use: /\bnew LiveDocument\b/, by: ["peer/peer-methods.ts", "documents/writer.ts"] },
  { use: /\btype: "(?:import|delete)"/, by: ["documents/writer.ts"] },
  { use: /\btype: "(?:attach|edit)"/, by: ["documents/single-edit.ts", "documents/document-handle.ts"] },
];

/** The same for the reader. The store may use them all. */
const BELOW_READER = [
  { use: /\breplica\.read\b/, by: [READER] },
  { use: /\b(?:readStored|readUpdates)\b(?=[^;]*from "@yarrow\/replica")/, by: [READER] },
  { use: /\bisLost\b(?=[^;]*from "@yarrow\/replica")/, by: [READER, "repair/"] },
  { use: /\bFROM (?:update_log|snapshot)\b/, by: ["repair/", "backup/"] },
  // A restore checks the store that it has built.
  {
    use: /\bnew Inspector\b/,
    by: [READER, "archive/restore-archive.ts", "backup/restore-", "backup/read-database.ts"],
  },
  // These replay or measure the history.
  {
    use: /\b(?:store\.readSnapshot\b|readRows\b(?=[^;]*from "@yarrow\/replica"))/,
    by: ["features/conflicts/read-log.ts", "features/lineage/plan-size.ts"],
  },
  // These follow single edits. Any module may look at one row.
  {
    use: /\bstore\.readLog\b(?!.*, 1\))/,
    by: [
      "authors/authorship",
      "collections/plain-edit",
      "lineage/late-edits",
      "lineage/plan-size",
      "revocations/revocations",
    ].map((module) => `features/${module}.ts`),
  },
].map(({ use, by }) => ({ use, by: [...by, "store/"] }));

/** Its globals, its types and the libraries that wrap it. Comments may name it. */
const INDEXED_DB = /^(?!\s*(?:\/?\*|\/\/)).*?\b(indexedDB|IDB[A-Z]\w*|indexeddb)\b/m;

/** The pure layers are those whose libraries are listed. */
const PURE = LAYERS.filter((layer) => layer.libraries !== undefined).map((layer) => layer.name);

export const layers: Rule = (workspace) => [
  ...workspace.packages.flatMap((owner) => checkManifest(owner)),
  ...[...workspace.modules.values()].flatMap((module) => checkImports(workspace, module)),
  ...[...workspace.modules.values()].flatMap((module) => checkOwner(module, "writer", BELOW_WRITER)),
  ...[...workspace.modules.values()].flatMap((module) => checkOwner(module, "reader", BELOW_READER)),
  ...[...workspace.modules.values()].flatMap((module) => checkStorage(module)),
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
    if (!isSource && FOR_TESTS.some(({ of, from }) => module.path.startsWith(of) && from.test(found.specifier)))
      return [];
    const parts = found.specifier.split("/");
    const target = found.specifier.startsWith("@") ? parts.slice(0, 2).join("/") : (parts[0] ?? "");
    return complain(layer, target, where, !isSource);
  });
}

function checkOwner({ path, text }: Module, owner: "reader" | "writer", ways: typeof BELOW_WRITER): Violation[] {
  if (!path.startsWith(CORE_SOURCES)) return [];
  return ways.flatMap(({ use, by }) => {
    const found = by.some((allowed) => path.startsWith(CORE_SOURCES + allowed)) ? null : use.exec(text);
    if (found === null) return [];
    const where = `${path}:${text.slice(0, found.index).split("\n").length}`;
    return [{ rule: "layers", where, message: `${found[0]} bypasses the ${owner}: use documents/${owner}.ts` }];
  });
}

function checkStorage({ path, text }: Module): Violation[] {
  const isBarred = path.startsWith(CLIENT_SOURCES) && !path.startsWith(`${CLIENT_SOURCES}storage/`);
  const found = isBarred ? INDEXED_DB.exec(text) : null;
  if (found === null) return [];
  const where = `${path}:${text.slice(0, found.index + found[0].length).split("\n").length}`;
  return [{ rule: "layers", where, message: `${found[1]} bypasses the owner of storage: use client.storage` }];
}

/** A relative import must stay in its package. Only the configuration of a build may use scripts/. */
function checkRelative(module: Module, owner: Package, { specifier, line }: Import): Violation[] {
  const target = posix.join(posix.dirname(module.path), specifier);
  const where = `${module.path}:${line}`;
  if (target.startsWith(`${owner.folder}/`)) return checkFolders(module.path, target, where);
  if (module.path.endsWith(".config.ts") && target.startsWith("scripts/")) return [];
  return [{ rule: "layers", where, message: `${specifier} leaves the package` }];
}

function checkFolders(importer: string, target: string, where: string): Violation[] {
  const [sources, folders] = Object.entries(FOLDERS).find(([path]) => importer.startsWith(path)) ?? [];
  if (sources === undefined || folders === undefined) return [];
  // The other folders of the replica have no order.
  if (sources === DOCUMENT_SOURCES && !target.startsWith(sources)) return [];
  const folderOf = (path: string): string =>
    folders.find((layer) => sources + layer === path) ??
    /^(?:features\/|collection\/)?[^/]+(?=\/)/.exec(path.slice(sources.length))?.[0] ??
    folders.at(-1)!;
  const [from, to] = [folderOf(importer), folderOf(target)];
  const unknown = [from, to].find((folder) => !folders.includes(folder));
  if (unknown !== undefined) return [{ rule: "layers", where, message: `${unknown}/ is not in the table of layers` }];
  if (folders.indexOf(to) <= folders.indexOf(from)) return [];
  return [
    {
      rule: "layers",
      where,
      message: `${from}/ may not import ${target.slice(sources.length)}: imports go down only`,
    },
  ];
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
