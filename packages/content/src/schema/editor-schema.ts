/**
 * Checks rich text against a ProseMirror schema. This matters because an editor deletes from the shared document any
 * node that violates its schema, together with everything inside it.
 *
 * The schema is first extended with the node types, marks and attributes that the document already uses. An editor
 * evidently accepts those, so a document with comments or mentions can be edited without configuring a schema.
 */
import { YarrowError } from "@yarrow/protocol";
import { Schema } from "prosemirror-model";
import type { AttributeSpec, ContentMatch, MarkSpec, MarkType, NodeSpec, NodeType } from "prosemirror-model";
import { CONTAINER, GROUP } from "./blocknote.ts";
import { detectSchema, isTiptapOnly } from "./detect-schema.ts";
import type { SchemaSpec, SchemaSubject } from "./detect-schema.ts";
import { BLOCKNOTE_NAMES, COMMON_NAMES } from "./editor-names.ts";
import type { EditorNames } from "./editor-names.ts";
import { NO_ATTRS, invalidContent, isObject, isSafeUrl, isText, quoted } from "../model/nodes.ts";
import type { Attrs, RichMark, RichNode, Where } from "../model/nodes.ts";

const HINT = "Give the peer your editor's schema with --editor-schema, or skip this check with check=false.";

/** What Markdown users call the node types that the default schema lacks. */
const MARKDOWN_NAMES: Readonly<Record<string, string>> = {
  table: "tables",
  taskList: "task lists",
  image: "images",
};

/**
 * Accepts `JSON.stringify(editor.schema.spec)`, or an object with `nodes` and `marks` as for `new Schema`. Errors:
 * YARROW_CONFIG_INVALID.
 */
export function parseSchemaSpec(json: string): SchemaSpec {
  try {
    const given: unknown = JSON.parse(json);
    if (!isObject(given) || !isObject(given["nodes"])) throw new Error('it must be an object with "nodes"');
    const topNode = typeof given["topNode"] === "string" ? given["topNode"] : "doc";
    const spec = { nodes: specsOf(given["nodes"]), marks: specsOf(given["marks"] ?? {}), topNode };
    // JSON omits a default of `undefined`, which Tiptap's extensions and BlockNote give their optional attributes.
    const types = { ...spec.nodes, ...spec.marks };
    const mayLackDefaults =
      given["hasAllDefaults"] !== true && (GROUP in types || Object.keys(types).some(isTiptapOnly));
    for (const attr of Object.values(types).flatMap(({ attrs = {} }) => Object.values(attrs))) {
      if (mayLackDefaults) attr.default ??= null;
      // The binding stores neither null nor undefined, so they mean the same.
      if (attr.default === null && typeof attr.validate === "string") attr.validate += "|null";
    }
    // The constructor validates the specification.
    void new Schema(spec);
    return spec;
  } catch (cause) {
    throw new YarrowError("YARROW_CONFIG_INVALID", `the editor schema is invalid: ${(cause as Error).message}`, {
      cause,
      hint: "Save the result of JSON.stringify(editor.schema.spec).",
    });
  }
}

/** ProseMirror serializes its ordered maps as `{ content: [name, spec, name, spec, …] }`. */
function specsOf(map: unknown): Record<string, NodeSpec & MarkSpec> {
  if (!isObject(map)) throw new Error('"marks" must be an object');
  const list: unknown = map["content"];
  const entries = Array.isArray(list)
    ? list.flatMap((name, index) => (index % 2 === 0 ? [[String(name), list[index + 1] as unknown] as const] : []))
    : Object.entries(map);
  const invalid = entries.find(([, spec]) => !isObject(spec));
  if (invalid !== undefined) throw new Error(`the specification of ${quoted(invalid[0])} must be an object`);
  return Object.fromEntries(entries) as Record<string, NodeSpec & MarkSpec>;
}

export class EditorSchema {
  readonly isBlockNote: boolean;
  readonly topNode: string;
  readonly #allowsAnyLink: boolean;
  readonly #names: EditorNames;
  readonly #schema: Schema;
  readonly #isPartial: boolean;
  /** The node types whose rules are only guessed from the document. */
  readonly #learned: ReadonlySet<string>;
  readonly #defaults = new Map<string, Attrs>();

  /** `json` is the configured specification, if any. */
  constructor(json: string | undefined, subject: SchemaSubject) {
    const { spec, isPartial } = detectSchema(json === undefined ? undefined : parseSchemaSpec(json), subject);
    const known = new Set(Object.keys(spec.nodes));
    new SchemaExtender(spec).extend(subject.document);
    this.#learned = new Set(Object.keys(spec.nodes).filter((type) => !known.has(type)));
    this.#schema = new Schema(spec);
    this.#isPartial = isPartial;
    this.topNode = spec.topNode;
    this.#allowsAnyLink = subject.allowsAnyLink === true;
    this.isBlockNote = GROUP in spec.nodes;
    this.#names = this.isBlockNote ? BLOCKNOTE_NAMES : COMMON_NAMES;
  }

  /** The node type for a role, if the schema has one. */
  nodeTypeOf(role: string): NodeType | undefined {
    const { nodes } = this.#schema;
    return nodes[this.#names.typesOf(role).find((type) => type in nodes) ?? role];
  }

  markTypeOf(role: string): MarkType | undefined {
    const { marks } = this.#schema;
    return marks[COMMON_NAMES.typesOf(role).find((type) => type in marks) ?? role];
  }

  /** The name for a role. If the schema lacks the role, this is the name that its editor most likely uses. */
  nameOf(role: string): string {
    const [tiptap = role, classic = tiptap] = this.#names.typesOf(role);
    const isClassic = this.#isPartial || "strong" in this.#schema.marks;
    return (this.nodeTypeOf(role) ?? this.markTypeOf(role))?.name ?? (isClassic && role !== "code" ? classic : tiptap);
  }

  /** The name of an attribute of a role, if the schema has it. */
  attrOf(role: string, attr: string): string | undefined {
    const known = (this.nodeTypeOf(role) ?? this.markTypeOf(role))?.spec.attrs ?? {};
    return this.#names.attrNames(role, attr).find((name) => Object.hasOwn(known, name));
  }

  /** Whether a new link may have this URL. A link to a file share runs no code. */
  allowsLink(href: string): boolean {
    return this.#allowsAnyLink || isSafeUrl(href) || /^file:/i.test(href);
  }

  /** Whether marks of this type may overlap, in which case the binding stores each under a name with a hash. */
  overlaps(mark: string): boolean {
    const type = this.#schema.marks[mark];
    return type !== undefined && !type.excludes(type);
  }

  /** ProseMirror does not allow a node and a mark with the same name, so one lookup serves both. */
  readonly defaults = (type: string): Attrs =>
    this.#defaults.getOrInsertComputed(type, () => {
      const { attrs = {} } = (this.#schema.nodes[type] ?? this.#schema.marks[type])?.spec ?? {};
      const entries = Object.entries(attrs).map(([name, spec]) => [name, (spec.default as unknown) ?? null] as const);
      return entries.length === 0 ? NO_ATTRS : Object.fromEntries(entries);
    });

  /** Whether a node may have these children. Nothing is known against a type that the schema lacks. */
  allows(type: string, children: readonly string[]): boolean {
    const { nodes } = this.#schema;
    if (![type, ...children].every((name) => name in nodes) || this.#learned.has(type)) return true;
    let match: ContentMatch | null = nodes[type]!.contentMatch;
    for (const child of children) {
      match = match.matchType(nodes[child]!);
      if (match === null) return !this.isBlockNote && this.#learned.has(child);
    }
    return match.validEnd;
  }

  /** Whether a node never has children, like an image. */
  isLeaf(type: string): boolean {
    return this.#schema.nodes[type]?.isLeaf ?? true;
  }

  /** Errors: YARROW_CONTENT_INVALID. */
  checkType({ type, where }: RichNode): void {
    if (this.#schema.nodes[type] !== undefined) return;
    const name = typeof where === "number" && Object.hasOwn(MARKDOWN_NAMES, type) ? MARKDOWN_NAMES[type] : undefined;
    const missing = this.#lacks(`node type ${quoted(type)}`);
    throw invalidContent(where, name === undefined ? missing : `${name} cannot be stored, because ${missing}`, HINT);
  }

  /**
   * Checks a node's attributes, the sequence of its children and the marks on its text, but not the children's content.
   * Errors: YARROW_CONTENT_INVALID.
   */
  checkNode(node: RichNode, isTop: boolean): void {
    const type = isTop ? this.#schema.topNodeType : this.#schema.nodes[node.type];
    if (type === undefined) return this.checkType(node);
    if (!isTop) this.#checkAttrs(node, type, node.where);
    let match = type.contentMatch;
    for (const child of node.content) {
      this.checkType(child);
      const where = child.where ?? node.where;
      const childType = this.#schema.nodes[child.type];
      const next = childType && match.matchType(childType);
      if (!next) throw invalidContent(where, misplaced(type, child.type), HINT);
      match = next;
      if (child.marks.length > 0) this.#checkMarks(child.marks, type, where);
    }
    // An empty root is what an editor starts with.
    if (match.validEnd || (isTop && node.content.length === 0)) return;
    const problem = `${quoted(type.name)} is incomplete: its content must match "${type.spec.content}"`;
    throw invalidContent(node.where, problem, HINT);
  }

  #lacks(what: string): string {
    if (!this.#isPartial) return `the editor schema has no ${what}`;
    return `the document does not appear to be from Tiptap, and does not show that its editor has the ${what}`;
  }

  #checkMarks(marks: readonly RichMark[], parent: NodeType, where: Where | undefined): void {
    const seen: MarkType[] = [];
    for (const mark of marks) {
      const type = this.#schema.marks[mark.type];
      const name = quoted(mark.type);
      if (type === undefined) throw invalidContent(where, this.#lacks(`mark ${name}`), HINT);
      if (!parent.allowsMarkType(type))
        throw invalidContent(where, `the editor schema does not allow the mark ${name} in "${parent.name}"`, HINT);
      const other = seen.find((earlier) => earlier.excludes(type) || type.excludes(earlier));
      if (other !== undefined)
        throw invalidContent(where, `the editor schema does not allow "${other.name}" and ${name} together`, HINT);
      this.#checkAttrs(mark, type, where);
      seen.push(type);
    }
  }

  #checkAttrs({ attrs }: RichNode | RichMark, type: NodeType | MarkType, where: Where | undefined): void {
    const known = type.spec.attrs;
    for (const name in attrs) {
      if ((attrs[name] ?? null) === null || (known !== undefined && Object.hasOwn(known, name))) continue;
      throw invalidContent(where, `the editor schema has no attribute ${quoted(name)} for "${type.name}"`, HINT);
    }
    if (known === undefined) return;
    try {
      const json = { type: type.name, attrs };
      if (type.name in this.#schema.marks) this.#schema.markFromJSON(json);
      else this.#schema.nodeFromJSON(json);
    } catch (error) {
      throw invalidContent(where, `"${type.name}" has invalid attributes: ${(error as Error).message}`, HINT);
    }
  }
}

function misplaced(parent: NodeType, child: string): string {
  if (child === "image" && parent.inlineContent)
    return "an image must be on a line of its own, because images are blocks in the editor schema";
  const rule = parent.isLeaf ? "it has no content" : `its content must match "${parent.spec.content}"`;
  return `the editor schema does not allow ${quoted(child)} at this position in "${parent.name}": ${rule}`;
}

/** The group of a custom node type inside these BlockNote nodes. */
const BLOCKNOTE_GROUPS = new Map([
  [GROUP, "blockGroupChild"],
  [CONTAINER, "blockContent"],
]);

/** Adds to a specification what a stored document shows to be valid. */
class SchemaExtender {
  readonly #spec: SchemaSpec;
  readonly #original: Schema;
  /** For each added node type, whether it is inline and the terms of its content expression. */
  readonly #added = new Map<string, { readonly inline: boolean; readonly terms: Set<string> }>();

  constructor(spec: SchemaSpec) {
    this.#spec = spec;
    this.#original = new Schema(spec);
  }

  extend(document: RichNode): void {
    for (const child of document.content) this.#visit(child, { ...document, type: this.#spec.topNode });
    for (const [name, { terms }] of this.#added) {
      // A content expression cannot mix inline and block nodes.
      const usable = terms.has("text") ? [...terms].filter((term) => this.#isInline(term)) : [...terms];
      const spec = this.#spec.nodes[name];
      if (spec !== undefined && usable.length > 0) spec.content = `(${usable.join(" | ")})*`;
    }
  }

  #visit(node: RichNode, parent: RichNode): void {
    const { nodes, marks } = this.#spec;
    if (isText(node)) {
      for (const mark of node.marks) {
        if (Object.hasOwn(nodes, mark.type) || mark.type in Object.prototype) continue;
        const spec = (marks[mark.type] ??= {});
        if (mark.format !== mark.type && !(mark.type in this.#original.marks)) spec.excludes = "";
        addAttrs(spec, mark.attrs);
        this.#allowTogether(mark.type, node.marks);
      }
    } else if (!Object.hasOwn(nodes, node.type) && !this.#add(node, parent)) return;
    else addAttrs(nodes[node.type] ?? {}, node.attrs);
    this.#allow(node.type, parent.type);
    for (const child of node.content) this.#visit(child, node);
  }

  /** Text with both inline code and a link, for example, shows that the editor does not make them exclude each other. */
  #allowTogether(name: string, marks: readonly RichMark[]): void {
    const [type, spec] = [this.#original.marks[name], this.#spec.marks[name]];
    if (type === undefined || spec?.excludes === undefined || marks.length < 2) return;
    const others = marks.map((mark) => mark.type).filter((other) => other !== name);
    const excluded = spec.excludes === "_" ? Object.keys(this.#original.marks) : spec.excludes.split(" ");
    spec.excludes = excluded.filter((other) => !others.includes(other)).join(" ");
  }

  /** Returns false for a name that a schema cannot have. */
  #add({ type }: RichNode, parent: RichNode): boolean {
    if (!/^\w+$/.test(type) || type in this.#spec.marks) return false;
    const inline = this.#original.nodes[parent.type]?.inlineContent ?? parent.content.some(isText);
    this.#added.set(type, { inline, terms: new Set() });
    this.#spec.nodes[type] = { inline };
    return true;
  }

  #allow(type: string, parent: string): void {
    const added = this.#added.get(type);
    const terms = this.#added.get(parent)?.terms;
    const spec = this.#spec.nodes[type] ?? {};
    if (terms === undefined) {
      if (added !== undefined) spec.group = added.inline ? "inline" : (BLOCKNOTE_GROUPS.get(parent) ?? "block");
      return;
    }
    const group = this.#isInline(type) ? "inline" : "block";
    if (group === "inline") terms.add("text");
    terms.add(spec.group?.split(" ").includes(group) === true ? group : type);
  }

  #isInline(term: string): boolean {
    return term === "inline" || term === "text" || this.#spec.nodes[term]?.inline === true;
  }
}

function addAttrs(spec: { attrs?: Record<string, AttributeSpec> }, attrs: Attrs): void {
  for (const name in attrs) {
    if (spec.attrs === undefined || !Object.hasOwn(spec.attrs, name))
      spec.attrs = { ...spec.attrs, [name]: { default: null } };
  }
}
