/**
 * Turns the XML that a peer returns for rich text into plain text, with one line per block. It recognizes the usual
 * node names of Tiptap, ProseMirror, BlockNote and Lexical, and keeps the text of any other element.
 */

interface XmlElement {
  /** In lower case, without underscores or hyphens, so that `bullet_list` equals `bulletList`. */
  readonly name: string;
  readonly attributes: ReadonlyMap<string, string>;
  readonly children: XmlNode[];
  isBlock: boolean;
}
type XmlNode = XmlElement | string;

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

/** In the `formatted` style, formatting and the attributes of blocks stay in the text as tags. */
export function readableText(xml: string, style: "plain" | "formatted" = "plain"): string {
  const root = parse(xml);
  // The root of a rich text has only blocks. One with bare text is a single block with formatting.
  if (root.children.every((child) => typeof child !== "string"))
    for (const child of root.children) child.isBlock = true;
  if (style === "formatted") addTags(root);
  return linesOf(root).join("\n");
}

function parse(xml: string): XmlElement {
  const open: XmlElement[] = [{ name: "", attributes: new Map(), children: [], isBlock: true }];
  for (const [text, closes, tag, attributes = ""] of xml.matchAll(TOKEN)) {
    const current = open.at(-1)!;
    if (tag === undefined) current.children.push(unescapeXml(text));
    else if (closes === "") {
      const name = tag.toLowerCase().replaceAll(/[_-]/g, "");
      const pairs = Array.from(
        attributes.matchAll(ATTRIBUTE),
        ([, key = "", value = ""]) => [key, unescapeXml(value)] as const,
      );
      const element = { name, attributes: new Map(pairs), children: [], isBlock: BLOCK.test(name) };
      current.children.push(element);
      open.push(element);
    } else if (open.length > 1) {
      open.pop();
      open.at(-1)!.isBlock ||= current.isBlock;
    }
  }
  return open[0]!;
}

function unescapeXml(text: string): string {
  return text.replaceAll(/&(#?)(\w+);/g, (all, isCode: string, name: string) =>
    isCode === "" ? (ENTITIES[name] ?? all) : String.fromCodePoint(Number(name)),
  );
}

function addTags({ name, attributes, children, isBlock }: XmlElement): void {
  for (const child of children) if (typeof child !== "string") addTags(child);
  const telling = [...attributes].filter(
    ([key, value]) => !DEFAULT_VALUE.test(value) && !(isBlock && PLAIN_ATTRIBUTE.test(key)),
  );
  if (telling.length === 0 && (PLAIN_BLOCK.test(name) || children.length === 0)) return;
  const isEmpty = children.length === 0;
  children.unshift(`<${name}${telling.map(([key, value]) => ` ${key}="${value}"`).join("")}>`);
  if (!isBlock && !isEmpty) children.push(`</${name}>`);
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
