/**
 * Turns the XML or JSON that a peer returns for rich text into plain text, with one line per block. It recognizes
 * the usual node names of Tiptap, ProseMirror, BlockNote and Lexical, and keeps the text of any other element.
 */

interface XmlElement {
  /** In lower case, without underscores or hyphens, so that `bullet_list` equals `bulletList`. */
  readonly name: string;
  readonly attributes: ReadonlyMap<string, string>;
  readonly children: XmlNode[];
  isBlock: boolean;
}
type XmlNode = XmlElement | string;
type Attribute = readonly [key: string, value: string];

interface EditorNode {
  readonly type: string;
  readonly attrs?: object;
  readonly content?: readonly EditorNode[];
  readonly text?: string;
}

/** The peer escapes every angle bracket in text and attributes, and writes no comments or self-closing tags. */
const TOKEN = /<(\/?)([^\s>]+)([^>]*)>|[^<]+/g;
const ATTRIBUTE = / ([^=]+)="([^"]*)"/g;
const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"' };
const BLOCK =
  /^(p|h[1-6]|hr|paragraph|heading|horizontalrule|divider|block\w+|\w*quote|\w+block|\w*list|\w+item|table\w*)$/;
const LINE_BREAK = /^(br|hardbreak|linebreak)$/;

/** The blocks that lines and markers already tell apart. */
const PLAIN_BLOCK = /^(|p|paragraph|heading|block(group|container)|\w*quote|\w*list|\w+item|table(row|cell)?)$/;
/** Attributes that markers show, or that only identify a block. */
const PLAIN_ATTRIBUTE = /^(id|level|tag|checked|listType|start|order)$/;
const DEFAULT_VALUE = /^(|null|false|default|left|ltr)$/;
const WORDS = new Map(
  Object.entries({
    strong: "bold",
    em: "italic",
    href: "to",
    src: "from",
    alt: "description",
    codeblock: "code",
    textstyle: "style",
    tableheader: "header",
    tablecell: "cell",
  }),
);

/** A field does not say whether it has rich text or a string. HTML has none of these tags, so it is left as it is. */
const EDITOR_XML = /^(?=<).*<\/(?:paragraph|heading)>(?:<[^<>]+>)*$/s;
const EDITOR_MARK = /<(bold|italic|underline|strike|link|color|background)\b([^<>]*)>([^<]*)<\/\1>/g;
/** How many formats of one passage are described. */
const MARKS_MAX = 8;
const NODE_KEY = /^(type|attrs|content|text|marks)$/;

/** In the `formatted` style, formatting and the attributes of blocks stay in the text, as in `[annual] (bold)`. */
export function readableText(xml: string, style: "plain" | "formatted" = "plain"): string {
  return textOf(parse(xml), style);
}

/** Whether the string in a field is the XML of an editor. */
export function isRichText(text: string): boolean {
  return EDITOR_XML.test(text);
}

/** Describes the formatting in a string that may be rich text, a text with formats, or neither. */
export function describeFormats(text: string): string {
  if (isRichText(text)) return readableText(text, "formatted");
  let described = text;
  for (let depth = 0; depth < MARKS_MAX; depth++)
    described = described.replaceAll(
      EDITOR_MARK,
      (_, name: string, attributes: string, inner: string) => `[${inner}] (${labelOf(name, attributesOf(attributes))})`,
    );
  return described;
}

/** The text of a list of an editor's JSON nodes, or undefined for any other value. */
export function readableNodes(value: unknown): string | undefined {
  if (!Array.isArray(value) || value.length === 0 || !value.every(isEditorNode)) return undefined;
  return textOf(elementOf("", [], value.map(fromJson)), "plain");
}

function textOf(root: XmlElement, style: "plain" | "formatted"): string {
  // The root of a rich text has only blocks. One with bare text is a single block with formatting.
  if (root.children.every((child) => typeof child !== "string"))
    for (const child of root.children) child.isBlock = true;
  if (style === "formatted") addLabels(root);
  return linesOf(root).join("\n");
}

function parse(xml: string): XmlElement {
  const open: XmlElement[] = [{ name: "", attributes: new Map(), children: [], isBlock: true }];
  for (const [text, closes, tag, attributes = ""] of xml.matchAll(TOKEN)) {
    const current = open.at(-1)!;
    if (tag === undefined) current.children.push(unescapeXml(text));
    else if (closes === "") {
      const element = elementOf(tag, attributesOf(attributes), []);
      current.children.push(element);
      open.push(element);
    } else if (open.length > 1) {
      open.pop();
      open.at(-1)!.isBlock ||= current.isBlock;
    }
  }
  return open[0]!;
}

function elementOf(tag: string, attributes: readonly Attribute[], children: XmlNode[]): XmlElement {
  const name = tag.toLowerCase().replaceAll(/[_-]/g, "");
  return { name, attributes: new Map(attributes), children, isBlock: BLOCK.test(name) };
}

function attributesOf(source: string): Attribute[] {
  return Array.from(source.matchAll(ATTRIBUTE), ([, key = "", value = ""]) => [key, unescapeXml(value)]);
}

/** A record may have a `type` too, so only a paragraph counts as a node without one of the other keys. */
function isEditorNode(value: unknown): value is EditorNode {
  const { type, content = [], text } = (value ?? {}) as Record<string, unknown>;
  const keys = Object.keys(value ?? {});
  if (typeof type !== "string" || !keys.every((key) => NODE_KEY.test(key))) return false;
  if (text !== undefined) return type === "text" && typeof text === "string";
  return (keys.length > 1 || type === "paragraph") && Array.isArray(content) && content.every(isEditorNode);
}

function fromJson({ type, attrs = {}, content = [], text }: EditorNode): XmlNode {
  const attributes = Object.entries(attrs ?? {}).map(([key, value]): Attribute => [key, String(value ?? "")]);
  return text ?? elementOf(type, attributes, content.map(fromJson));
}

function unescapeXml(text: string): string {
  return text.replaceAll(/&(#?)(\w+);/g, (all, isCode: string, name: string) =>
    isCode === "" ? (ENTITIES[name] ?? all) : String.fromCodePoint(Number(name)),
  );
}

function addLabels({ name, attributes, children, isBlock }: XmlElement): void {
  for (const child of children) if (typeof child !== "string") addLabels(child);
  const telling = [...attributes].filter(
    ([key, value]) => !DEFAULT_VALUE.test(value) && !(isBlock && PLAIN_ATTRIBUTE.test(key)),
  );
  if (telling.length === 0 && (PLAIN_BLOCK.test(name) || children.length === 0)) return;
  const label = labelOf(name, telling);
  if (children.length === 0) children.push(`[${label}]`);
  else if (isBlock) children.unshift(`[${label}] `);
  else children.splice(0, children.length, "[", ...children, `] (${label})`);
}

/** As in "link, to https://example.com" or "paragraph, text align center". */
function labelOf(name: string, attributes: readonly Attribute[]): string {
  const wordsOf = (key: string): string =>
    WORDS.get(key) ?? key.replaceAll(/(?<=[a-z])(?=[A-Z])|_/g, " ").toLowerCase();
  return [wordsOf(name), ...attributes.map(([key, value]) => `${wordsOf(key)} ${value}`)].join(", ");
}

function linesOf({ name, attributes, children }: XmlElement): string[] {
  if (/^(hr|horizontalrule|divider)$/.test(name)) return ["———"];
  const isOrdered = name === "orderedlist" || attributes.get("listType") === "number";
  let number = Number(attributes.get("start") ?? attributes.get("order")) || 1;
  const blocks: string[][] = [];
  let inline: string | undefined;
  for (const child of children) {
    if (typeof child === "string" || !child.isBlock) {
      inline = (inline ?? "") + inlineText(child);
      continue;
    }
    if (inline !== undefined) blocks.push(inline.split("\n"));
    inline = undefined;
    const marker = markerOf(child, isOrdered ? `${number++}. ` : "• ");
    const isNested = name === "blockcontainer" && child.name === "blockgroup";
    const indent = isNested ? "  " : marker === "> " ? marker : " ".repeat(marker.length);
    blocks.push(linesOf(child).map((line, index) => (index === 0 && !isNested ? marker : indent) + line));
  }
  if (inline !== undefined) blocks.push(inline.split("\n"));
  if (blocks.length === 0) return [placeholderOf(name, attributes)];
  return name === "tablerow" ? [blocks.map((cell) => cell.join(" ")).join(" | ")] : blocks.flat();
}

function markerOf({ name, attributes }: XmlElement, bullet: string): string {
  if (name.endsWith("quote")) return "> ";
  if (name === "heading") {
    const level = Number((attributes.get("level") ?? attributes.get("tag"))?.match(/[1-6]/)?.[0] ?? 1);
    return `${"#".repeat(level)} `;
  }
  if (!name.endsWith("item")) return "";
  if (attributes.has("checked")) return attributes.get("checked") === "true" ? "☑ " : "☐ ";
  return bullet;
}

function inlineText(node: XmlNode): string {
  if (typeof node === "string") return node;
  if (LINE_BREAK.test(node.name)) return "\n";
  return node.children.length === 0
    ? placeholderOf(node.name, node.attributes)
    : node.children.map(inlineText).join("");
}

/** Stands for an element without text, such as an image or a mention. An empty paragraph stays empty. */
function placeholderOf(name: string, attributes: XmlElement["attributes"]): string {
  if (name === "" || BLOCK.test(name)) return "";
  const label = ["alt", "label", "name", "src", "url"].map((key) => attributes.get(key)).find(Boolean);
  return label === undefined ? `[${name}]` : `[${name}: ${label}]`;
}
