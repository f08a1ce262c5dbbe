/**
 * The API report: every value and type that the package exports, with its signature and without comments. The report is
 * committed and checked for freshness, so any change to the public surface shows up in a diff.
 */
import { posix } from "node:path";
import type { ModuleExportName, Node } from "oxc-parser";
import type { Module, Workspace } from "../tidy/workspace.ts";
import { page } from "./markdown.ts";

interface Export {
  readonly kind: "value" | "type";
  readonly signature: string;
}

const ENTRY_POINTS = [
  ["@yarrow/core", "packages/core/src/index.ts", "The public API. [api.md](api.md) explains its main types."],
  ["@yarrow/client", "packages/client/src/index.ts", "The [client](../guides/client.md) for pages and Node.js."],
  ["@yarrow/client/files", "packages/client/src/files.ts", "[Files](../guides/files.md) in a page."],
  ["@yarrow/client/extras", "packages/client/src/extras.ts", "Optional functions for the client."],
  ["@yarrow/client/collection", "packages/client/src/collection.ts", "[Collections](../guides/collections.md)."],
  ["@yarrow/client/outbox", "packages/client/src/outbox.ts", "The [outbox](../guides/offline.md)."],
  ["@yarrow/client/react", "packages/client/src/react.ts", "Hooks for React."],
  ["@yarrow/client/sqlite", "packages/client/src/sqlite.ts", "The store of a [native app](../guides/native.md)."],
  [
    "@yarrow/core/command",
    "packages/core/src/command.ts",
    "**Internal** to the `yarrow` command. Released names keep working, but applications should not start to use them.",
  ],
] as const;

export function exportsPage(workspace: Workspace): string {
  const parts = ENTRY_POINTS.map(([specifier, path, about]) => {
    const entries = [...exportsOf(workspace, path)]
      .toSorted(([one], [other]) => (one < other ? -1 : 1))
      .map(([name, { kind, signature }]) => `// ${kind} ${name}\n${signature}`);
    return `## ${specifier}\n\n${about}\n\n\`\`\`ts\n${entries.join("\n\n")}\n\`\`\``;
  });
  return page(
    "API report",
    "Every value and type that the packages export, by entry point. Each entry point of `@yarrow/client` is also available as `@yarrow/core/client`.",
    ...parts,
  );
}

/** Follows re-exports to the declarations. */
function exportsOf(workspace: Workspace, path: string): Map<string, Export> {
  const module = workspace.modules.get(path);
  if (module === undefined) throw new Error(`${path} is re-exported, but is not a module of the workspace`);
  const from = (specifier: string): Map<string, Export> => exportsOf(workspace, resolve(path, specifier));
  const found = new Map<string, Export>();
  const add = (name: string, one: Export | undefined, isTypeOnly: boolean): void => {
    const { kind, signature } = one ?? { kind: "value", signature: `export { ${name} };` };
    found.set(name, { kind: isTypeOnly ? "type" : kind, signature });
  };
  for (const statement of module.program.body) {
    if (statement.type === "ExportAllDeclaration") {
      for (const [name, one] of from(statement.source.value)) add(name, one, statement.exportKind === "type");
    } else if (statement.type === "ExportNamedDeclaration" && statement.declaration) {
      for (const [name, one] of declared(module, statement.declaration)) add(name, one, false);
    } else if (statement.type === "ExportNamedDeclaration") {
      const source = statement.source === null ? undefined : from(statement.source.value);
      for (const { local, exported, exportKind } of statement.specifiers)
        add(nameOf(exported), source?.get(nameOf(local)), statement.exportKind === "type" || exportKind === "type");
    }
  }
  return found;
}

function declared(module: Module, node: Node): [string, Export][] {
  const text = (start: number, end: number): string => withoutComments(module.text.slice(start, end));
  if (node.type === "TSInterfaceDeclaration" || node.type === "TSTypeAliasDeclaration")
    return [[node.id.name, { kind: "type", signature: text(node.start, node.end) }]];
  if (node.type === "FunctionDeclaration" && node.id && node.body)
    return [[node.id.name, { kind: "value", signature: `${text(node.start, node.body.start)};` }]];
  if (node.type === "ClassDeclaration" && node.id) {
    const members = node.body.body.flatMap((member) => {
      if (!("key" in member) || member.key.type === "PrivateIdentifier" || member.accessibility === "private")
        return [];
      const end = member.type === "MethodDefinition" ? member.value.body?.start : undefined;
      return `  ${text(member.start, end ?? member.end).replace(/;$/, "")};\n`;
    });
    return [
      [node.id.name, { kind: "value", signature: `${text(node.start, node.body.start)} {\n${members.join("")}}` }],
    ];
  }
  if (node.type !== "VariableDeclaration") return [];
  return node.declarations.flatMap(({ id, start, end }): [string, Export][] =>
    id.type === "Identifier" ? [[id.name, { kind: "value", signature: `const ${text(start, end)};` }]] : [],
  );
}

function withoutComments(source: string): string {
  return source.replaceAll(/^ *(?:\/\*[^]*?\*\/|\/\/.*)\n|\n(?=\n)/gm, "").trim();
}

function resolve(importer: string, specifier: string): string {
  if (specifier.startsWith(".")) return posix.join(posix.dirname(importer), specifier);
  const [, name, entry = "index"] = specifier.split("/");
  return `packages/${name}/src/${entry}.ts`;
}

function nameOf(name: ModuleExportName): string {
  return name.type === "Identifier" ? name.name : name.value;
}
