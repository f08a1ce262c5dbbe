/** Follows exports and imports to their declarations. TypeDoc would do this, but does not support TypeScript 7. */
import { posix } from "node:path";
import type { ModuleExportName, Node } from "oxc-parser";
import type { Module, Workspace } from "../tidy/workspace.ts";
import { docAbove } from "./declared.ts";
import type { Declared } from "./declared.ts";

export interface Definition {
  readonly name: string;
  readonly module: Module;
  /** Several for an overloaded function, whose implementation comes last. */
  readonly declarations: readonly [Declared, ...Declared[]];
}

export interface Export extends Definition {
  readonly kind: "value" | "type";
}

/** The import specifiers of the published packages, each with the path of its source. */
export function entryPoints(workspace: Workspace): Map<string, string> {
  const { exports } = JSON.parse(workspace.files.get("package.json") ?? "") as { exports: object };
  const specifiers = Object.keys(exports)
    .filter((path) => path !== "./package.json")
    .map((path) => posix.join("@yarrow/core", path).replace("core/client", "client"));
  return new Map(specifiers.map((specifier) => [specifier, resolve("", specifier)]));
}

/** What a module exports, by the exported name and in source order. */
export function exportsOf(workspace: Workspace, path: string): Map<string, Export> {
  const module = workspace.modules.get(path);
  if (module === undefined) throw new Error(`${path} is re-exported, but is not a module of the workspace`);
  const found =
    known.get(module) ?? new Map(module.program.body.flatMap((node) => exportedBy(workspace, module, node)));
  known.set(module, found);
  return found;
}

/** What a name means in a module. Undefined for globals, type parameters and the names of libraries. */
export function lookUp(workspace: Workspace, module: Module, name: string): Export | undefined {
  const [first, ...overloads] = module.program.body.flatMap((statement) =>
    namedIn(statement)
      .filter((named) => named.name === name)
      .map(({ node }) => ({ name, node, doc: docAbove(module, statement.start) })),
  );
  if (first !== undefined) {
    const isType = first.node.type === "TSInterfaceDeclaration" || first.node.type === "TSTypeAliasDeclaration";
    return { name, module, declarations: [first, ...overloads], kind: isType ? "type" : "value" };
  }
  for (const statement of module.program.body) {
    if (statement.type !== "ImportDeclaration" || !/^\.|^@yarrow\//.test(statement.source.value)) continue;
    const specifier = statement.specifiers.find(({ local }) => local.name === name);
    if (specifier?.type !== "ImportSpecifier") continue;
    return exportsOf(workspace, resolve(module.path, statement.source.value)).get(nameOf(specifier.imported));
  }
  return undefined;
}

/** The source of a declaration or a member, without the body of a function. */
export function signatureOf(module: Module, node: Node): string {
  const callable = node.type === "MethodDefinition" ? node.value : node;
  const hasBody = callable.type === "FunctionDeclaration" || callable.type === "FunctionExpression";
  const end = (hasBody ? callable.body?.start : undefined) ?? node.end;
  const source = module.text.slice(node.start, end).trim().replace(/;$/, "");
  return node.type === "VariableDeclarator" ? `const ${source}` : source;
}

/** The public members of an interface, a class or an object type. */
export function publicMembers(module: Module, node: Node): Declared[] {
  return memberNodes(node).flatMap((member) => {
    const key = "key" in member ? module.text.slice(member.key.start, member.key.end) : "";
    if (key.startsWith("#") || ("accessibility" in member && member.accessibility === "private")) return [];
    return [{ name: key, doc: docAbove(module, member.start), node: member }];
  });
}

export function withoutComments(source: string): string {
  return source.replaceAll(/^ *(?:\/\*[^]*?\*\/|\/\/.*)\n|\n(?=\n)/gm, "").trim();
}

const known = new WeakMap<Module, Map<string, Export>>();

function exportedBy(workspace: Workspace, module: Module, statement: Node): [string, Export][] {
  if (statement.type !== "ExportAllDeclaration" && statement.type !== "ExportNamedDeclaration") return [];
  const source = statement.source && exportsOf(workspace, resolve(module.path, statement.source.value));
  const entry = (local: string, name = local, isTypeOnly = false): [string, Export] => {
    const found = source ? source.get(local) : lookUp(workspace, module, local);
    if (found === undefined) throw new Error(`${module.path} exports ${local}, whose declaration was not found`);
    return [name, { ...found, name, kind: isTypeOnly || statement.exportKind === "type" ? "type" : found.kind }];
  };
  if (statement.type === "ExportAllDeclaration") return [...(source?.keys() ?? [])].map((name) => entry(name));
  if (statement.declaration) return namedIn(statement).map(({ name }) => entry(name));
  return statement.specifiers.map((one) => entry(nameOf(one.local), nameOf(one.exported), one.exportKind === "type"));
}

function memberNodes(node: Node): readonly Node[] {
  if (node.type === "TSTypeLiteral") return node.members;
  return node.type === "TSInterfaceDeclaration" || node.type === "ClassDeclaration" ? node.body.body : [];
}

function namedIn(statement: Node): { name: string; node: Node }[] {
  const declaration = (statement.type === "ExportNamedDeclaration" ? statement.declaration : null) ?? statement;
  const nodes: readonly Node[] = declaration.type === "VariableDeclaration" ? declaration.declarations : [declaration];
  return nodes.flatMap((node) =>
    "id" in node && node.id?.type === "Identifier" ? [{ name: node.id.name, node }] : [],
  );
}

function resolve(importer: string, specifier: string): string {
  if (specifier.startsWith(".")) return posix.join(posix.dirname(importer), specifier);
  const [, name, entry = "index"] = specifier.split("/");
  return `packages/${name}/src/${entry}.ts`;
}

function nameOf(name: ModuleExportName): string {
  return name.type === "Identifier" ? name.name : name.value;
}
