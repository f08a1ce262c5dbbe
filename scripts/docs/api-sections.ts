/** Divides a definition into the sections of the API reference: one for itself, and one for each method. */
import type { Node } from "oxc-parser";
import { visit } from "../tidy/workspace.ts";
import type { Module } from "../tidy/workspace.ts";
import { EXAMPLES } from "./api-examples.ts";
import { LISTED_ELSEWHERE, receiverOf } from "./api-topics.ts";
import type { Declared } from "./declared.ts";
import { publicMembers, signatureOf, withoutComments } from "./exported.ts";
import type { Definition } from "./exported.ts";
import { code } from "./markdown.ts";

export interface Section {
  readonly title: string;
  /** Empty if it has none. */
  readonly comment: string;
  /** Markdown blocks. */
  readonly body: readonly string[];
  /** The names of the types that the body mentions. */
  readonly types: readonly string[];
}

export function sectionsOf({ name, module, declarations }: Definition): [Section, ...Section[]] {
  const [{ node, doc }] = declarations;
  const elsewhere = LISTED_ELSEWHERE[name];
  if (elsewhere !== undefined) return [{ title: name, comment: elsewhere, body: [elsewhere], types: [] }];
  if (node.type === "FunctionDeclaration") return [signatureSection(`${name}()`, module, declarations)];
  if (node.type === "TSDeclareFunction") return [signatureSection(`${name}()`, module, declarations.slice(0, -1))];
  if (node.type !== "TSInterfaceDeclaration" && node.type !== "ClassDeclaration") {
    return [signatureSection(name, module, declarations)];
  }

  const members = publicMembers(module, node);
  const methods = members.filter((member) => isMethod(name, member));
  const fields = members.filter((member) => !methods.includes(member));
  const head = oneLine(module.text.slice(node.start, node.body.start));
  const parents = node.type === "TSInterfaceDeclaration" ? node.extends : [];
  const own: Section = {
    title: name,
    comment: doc,
    body: [doc, /<| extends /.test(head) ? code(head) : "", fieldList(module, fields).join("\n")],
    types: [...parents, ...fields.map((field) => field.node)].flatMap(typesIn),
  };
  const overloads = [...Map.groupBy(methods, (method) => method.name)];
  return [own, ...overloads.map(([method, all]) => signatureSection(`${receiverOf(name)}.${method}()`, module, all))];
}

/** A property with a function type is a method too, unless the application supplies it. */
function isMethod(owner: string, { node }: Declared): boolean {
  if (/(?:Options|Module)$/.test(owner)) return false;
  if (node.type === "TSMethodSignature" || node.type === "MethodDefinition") return node.kind === "method";
  if (node.type !== "TSPropertySignature") return false;
  return node.typeAnnotation?.typeAnnotation.type === "TSFunctionType";
}

function signatureSection(title: string, module: Module, overloads: readonly Declared[]): Section {
  const body = overloads.flatMap(({ node, doc }) => {
    const lineStart = module.text.lastIndexOf("\n", node.start) + 1;
    const indent = " ".repeat(module.text.slice(lineStart, node.end).search(/\S/));
    const source = forReaders(signatureOf(module, node)).replaceAll(`\n${indent}`, "\n");
    return [doc.replace(" Errors: ", "\n\nErrors: "), `\`\`\`ts\n${source}\n\`\`\``];
  });
  const example = EXAMPLES[title];
  if (example !== undefined) body.push("Example:", `\`\`\`js${example}\n\`\`\``);
  const comment = overloads.find(({ doc }) => doc !== "")?.doc ?? "";
  return { title, comment, body, types: overloads.flatMap(({ node }) => typesIn(node)) };
}

/** An object type whose fields have comments is shown as `{…}`, with a nested list. */
function fieldList(module: Module, fields: readonly Declared[]): string[] {
  return fields.flatMap(({ node, doc }) => {
    let source = signatureOf(module, node);
    const nested: string[] = [];
    visit(node, (inner) => {
      if (inner.type !== "TSTypeLiteral") return;
      const text = signatureOf(module, inner);
      if (!text.includes("/**") || !source.includes(text)) return;
      source = source.replace(text, "{…}");
      nested.push(...fieldList(module, publicMembers(module, inner)));
    });
    const signature = oneLine(source).replace(/^(\w+\?: .*) \| undefined$/, "$1");
    return [`- ${code(signature)}${doc && `: ${doc}`}`, ...nested.map((line) => `  ${line}`)];
  });
}

/** Drops what only the compiler and the linter need. */
function forReaders(source: string): string {
  return source.replaceAll(/\b(?:override )?readonly (?=[\w$"-]+\??[:=])|^ *\/\/.*\n/gm, "");
}

function oneLine(source: string): string {
  return forReaders(withoutComments(source))
    .replaceAll(/\s+/g, " ")
    .replaceAll(/(?<=[:,]) \||(?<=[<(]) |,? (?=[>)])/g, "");
}

function typesIn(declaration: Node): string[] {
  const names: string[] = [];
  let bodyStart = declaration.end;
  visit(declaration, (node) => {
    if (node.type === "BlockStatement") bodyStart = Math.min(bodyStart, node.start);
    if (node.start >= bodyStart) return;
    if (node.type === "TSTypeReference" && node.typeName.type === "Identifier") names.push(node.typeName.name);
    if (node.type === "TSInterfaceHeritage" && node.expression.type === "Identifier") names.push(node.expression.name);
  });
  return names;
}
