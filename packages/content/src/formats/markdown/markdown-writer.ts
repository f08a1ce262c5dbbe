/**
 * Writes rich text as Markdown.
 *
 * Invariant: parsing the result gives the same Markdown view, so writing it back makes no edit. Each block is parsed
 * again to verify this. A block that would come back differently is embedded as JSON instead.
 */
import { YarrowError } from "@yarrow/protocol";
import { hasNestedBlocks, isBlockNote, toBlockNote } from "../../schema/blocknote.ts";
import { blockKey } from "./block-memo.ts";
import type { BlockMemo } from "./block-memo.ts";
import { Differences } from "./markdown-differences.ts";
import { writeInlineForFile } from "./markdown-escapes.ts";
import { STYLES, writeInline } from "./markdown-inline.ts";
import { EMBED, parseMarkdown } from "./markdown-parser.ts";
import { ALERT, isSafeVerbatim, mathBlockEnd } from "./markdown-verbatim.ts";
import { toJson } from "../../model/nodes.ts";
import type { RichNode } from "../../model/nodes.ts";
import { Views, exactNodes, isEmptyBlock, isEmptyParagraph } from "../views.ts";
import type { View } from "../views.ts";

const RULES: Readonly<Record<string, string>> = { left: ":--", center: ":-:", right: "--:" };

interface Style {
  /** Whether math on several lines and alerts are left unescaped. */
  readonly isVerbatim: boolean;
  readonly inline: (children: readonly View[], isOneLine?: boolean) => string;
}

const READ_STYLES = STYLES.map((style): Style => ({
  isVerbatim: style.isVerbatim,
  inline: (children, isOneLine) => writeInline(children, style, isOneLine),
}));

export interface FileText {
  readonly text: string;
  /** The nodes that the text has as JSON. */
  readonly embedded: readonly RichNode[];
}

export function writeMarkdown(document: RichNode, memo?: BlockMemo): string {
  return joinBlocks(markdownBlocks(document).map((block) => block.write(memo)));
}

/** A file is for other programs, and has fewer escapes, which would disable their own syntax. */
export function writeMarkdownFile(document: RichNode): FileText {
  const blocks = markdownBlocks(document).map((block) => block.writeForFile());
  return { text: joinBlocks(blocks.map(({ text }) => text)), embedded: blocks.flatMap(({ embedded }) => embedded) };
}

/** A top-level block of the Markdown. */
export interface MarkdownBlock {
  /** The stored blocks that it shows. */
  readonly sources: readonly View[];
  readonly write: (memo?: BlockMemo) => string;
  readonly writeForFile: () => FileText;
  /** Skips the verification, which takes most of the time and rarely changes the result. */
  readonly guess: () => string;
}

/** `part` is the document without some of its first blocks, if those are not needed. */
export function markdownBlocks(document: RichNode, part: RichNode = document): MarkdownBlock[] {
  const views = new Views();
  const isWrapped = isBlockNote(document);
  const target = { hasBlockImages: isWrapped || !hasInlineImage(document), hasFlatLists: isWrapped };
  const topLevel = (root: RichNode): readonly View[] => {
    const { children } = views.markdown(root);
    return isWrapped ? children.flatMap((group) => (group.isExact ? [group] : group.children)) : children;
  };
  const readsAs = (markdown: string, sources: readonly View[], use: "write" | "file"): boolean => {
    try {
      const parsed = parseMarkdown(markdown, target, new Differences(false, use));
      const read = topLevel(isWrapped ? toBlockNote(parsed, () => "") : parsed);
      return read.length === sources.length && read.every(({ key }, index) => key === sources[index]?.key);
    } catch (error) {
      if (error instanceof YarrowError) return false;
      throw error;
    }
  };
  const stored = topLevel(part);
  const blocks = isWrapped ? unwrapBlocks(stored) : stored.map((block) => ({ block, sources: [block] }));
  const alternates = alternation(blocks.map(({ block }) => block));
  const styles = { write: READ_STYLES, file: [...fileStyles(views), ...READ_STYLES] };
  return blocks.map(({ block, sources }, index) => {
    const writeIn = (style: Style): string => writeBlock(block, alternates[index] === true, style).join("\n");
    const verified = (use: "write" | "file"): string | undefined => {
      if (block.isExact) return embed(block.node);
      for (const style of styles[use]) {
        const markdown = writeIn(style);
        if (readsAs(markdown, sources, use)) return markdown;
      }
      return undefined;
    };
    const asJson = (): string => sources.map(({ node }) => embed(node)).join("\n\n");
    return {
      sources,
      write: (memo) => {
        if (memo === undefined) return verified("write") ?? asJson();
        // A new block flips the alternation of all that follow, but only lists show it.
        const isAlternate = block.role.endsWith("List") && alternates[index] === true;
        return memo(blockKey(sources, [target, isAlternate]), () => verified("write")) ?? asJson();
      },
      writeForFile: () => {
        const text = verified("file");
        return text === undefined ? { text: asJson(), embedded: [block.node] } : { text, embedded: exactNodes(block) };
      },
      guess: () => writeIn(READ_STYLES[0]!),
    };
  });
}

/** In order of preference. Brackets that are text in a paragraph alone can make a task or an alert in its container. */
function fileStyles(views: Views): Style[] {
  return [true, false].flatMap((isVerbatim) =>
    [false, true].map((escapesBrackets): Style => ({
      isVerbatim,
      inline: (children, isOneLine) => writeInlineForFile(children, { views, escapesBrackets }, isOneLine),
    })),
  );
}

function joinBlocks(blocks: readonly string[]): string {
  return blocks.length === 0 ? "" : `${blocks.join("\n\n")}\n`;
}

/** Turns BlockNote's containers into Markdown's blocks. `sources` are the containers that a block is made of. */
function unwrapBlocks(containers: readonly View[]): { readonly block: View; readonly sources: View[] }[] {
  const blocks: { readonly block: View; readonly sources: View[] }[] = [];
  let items: View[] = [];
  for (const container of containers) {
    if (isEmptyBlock(container)) continue;
    const [content = container, group] = container.isExact ? [] : container.children;
    if (content.isExact || !hasNestedBlocks(content.role)) {
      blocks.push({ block: content, sources: [container] });
      continue;
    }
    const nested = unwrapBlocks(group?.children ?? []).map(({ block }) => block);
    const item = { ...content, children: [{ ...content, role: "paragraph" }, ...nested] };
    const last = blocks.at(-1);
    if (content.role === "blockquote") blocks.push({ block: item, sources: [container] });
    else if (last?.block.role === content.role && !last.block.isExact) {
      items.push(item);
      last.sources.push(container);
    } else blocks.push({ block: { ...content, children: (items = [item]) }, sources: [container] });
  }
  return blocks;
}

function hasInlineImage({ type, content }: RichNode): boolean {
  const isTextblock = type === "paragraph" || type === "heading";
  return content.some((child) => (isTextblock ? child.type === "image" : hasInlineImage(child)));
}

function embed(node: RichNode): string {
  return `\`\`\`${EMBED}\n${JSON.stringify(toJson(node))}\n\`\`\``;
}

/** Adjacent lists would merge into one, so every second one uses the alternative marker. */
function alternation(blocks: readonly View[]): boolean[] {
  const alternates: boolean[] = [];
  const marker = (block: View | undefined): string | undefined =>
    block?.role === "taskList" ? "bulletList" : block?.role;
  for (const [index, block] of blocks.entries())
    alternates.push(marker(block) === marker(blocks[index - 1]) && alternates[index - 1] === false);
  return alternates;
}

/** Returns the lines of a block. */
function writeBlock(block: View, isAlternate: boolean, style: Style): string[] {
  const { role, roleAttrs: attrs, children } = block;
  if (block.isExact) return embed(block.node).split("\n");
  switch (role) {
    case "paragraph":
      return ((style.isVerbatim ? mathBlock(children) : undefined) ?? style.inline(children)).split("\n");
    case "image":
      return [style.inline([block])];
    case "heading":
      return [`${"#".repeat(Number(attrs["level"]))} ${style.inline(children, true).replace(/#$/, "\\#")}`.trimEnd()];
    case "horizontalRule":
      return ["---"];
    case "codeBlock":
      return writeCode(block);
    case "blockquote":
      return writeQuote(children, style);
    case "table":
      return writeTable(children, style);
    default:
      return writeList(block, isAlternate, style);
  }
}

/** The text of a paragraph that consists of math on several lines. */
function mathBlock(children: readonly View[]): string | undefined {
  if (!/^(?:\$|\\)/.test(children[0]?.text ?? "")) return undefined;
  const text = children.map((child) => (child.role === "hardBreak" ? "\n" : child.text)).join("");
  const end = mathBlockEnd(text.split("\n", 1)[0] ?? "");
  return end !== undefined && text.includes("\n") && text.endsWith(end) && isSafeVerbatim(text) ? text : undefined;
}

function writeQuote(blocks: readonly View[], style: Style): string[] {
  const [first = "", ...rest] = writeBlocks(blocks, style, false);
  const hasBreak = blocks[0]?.children.some(({ role }) => role === "hardBreak") === true;
  const title = (hasBreak ? first.replace(/(?:\\| {2})$/, "") : first).replace(/^\\(\[![\w-]+)\\\]/, "$1]");
  const isAlert = style.isVerbatim && ALERT.test(title);
  return [isAlert ? title : first, ...rest].map((line) => (line === "" ? ">" : `> ${line}`));
}

function writeBlocks(all: readonly View[], style: Style, isTight: boolean): string[] {
  const blocks = all.filter((block) => !isEmptyParagraph(block));
  const alternates = alternation(blocks);
  const lines = blocks.flatMap((block, index) => {
    const written = writeBlock(block, alternates[index] === true, style);
    return index === 0 || isTight ? written : ["", ...written];
  });
  return lines.length === 0 ? [""] : lines;
}

function writeList({ role, roleAttrs: attrs, children: items }: View, isAlternate: boolean, style: Style): string[] {
  const isTight = items.every(({ children }) => children.slice(1).every(mayInterruptParagraph));
  return items.flatMap((item, index) => {
    const number = role === "orderedList" ? Number(attrs["start"] ?? 1) + index : undefined;
    const marker = number === undefined ? (isAlternate ? "* " : "- ") : `${number}${isAlternate ? ")" : "."} `;
    const [first = "", ...rest] = writeItem(item, style, isTight);
    const indent = " ".repeat(marker.length);
    const lines = [first === "" ? marker.trimEnd() : marker + first, ...rest.map((line) => line && indent + line)];
    return index === 0 || isTight ? lines : ["", ...lines];
  });
}

function writeItem({ roleAttrs: attrs, children }: View, style: Style, isTight: boolean): string[] {
  const lines = writeBlocks(children, style, isTight);
  const startsEmpty = children[0] !== undefined && isEmptyParagraph(children[0]);
  const hasMore = startsEmpty && children.length > 1;
  // On the marker's line, a rule or an empty list would be read as a rule, and any block as the text of a task.
  if (attrs["checked"] === undefined) return hasMore && /^[-* ]+$/.test(lines[0] ?? "") ? ["", ...lines] : lines;
  const box = attrs["checked"] === true ? "[x]" : "[ ]";
  if (startsEmpty) return hasMore ? [box, "", ...lines] : [box];
  return [`${box} ${lines[0] ?? ""}`, ...lines.slice(1)];
}

/** Whether a block may follow a paragraph without a blank line. */
function mayInterruptParagraph({ role, roleAttrs: attrs, children, isExact }: View): boolean {
  if (isExact || !role.endsWith("List") || (attrs["start"] ?? 1) !== 1) return false;
  const first = children[0]?.children[0];
  return first !== undefined && !isEmptyParagraph(first);
}

function writeCode({ roleAttrs: attrs, children }: View): string[] {
  const text = children.map((run) => run.text).join("");
  const language = typeof attrs["language"] === "string" ? attrs["language"] : "";
  const character = language.includes("`") ? "~" : "`";
  let length = 3;
  for (const [run] of text.matchAll(/`{3,}|~{3,}/g)) length = Math.max(length, run.length + 1);
  const fence = character.repeat(length);
  return [fence + language.replaceAll(/[\\&]/g, "\\$&"), ...(text === "" ? [] : text.split("\n")), fence];
}

function writeTable(rows: readonly View[], style: Style): string[] {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const writeCell = ({ children }: View): string => {
    const inline = children.flatMap((block) => (block.role === "image" ? [block] : block.children));
    return style.inline(inline, true).replaceAll("|", "\\|");
  };
  const lines = rows.map(({ children }) => line(children.map(writeCell)));
  const columns = rows[0]?.children ?? [];
  const header = columns[0]?.role === "tableHeader" ? lines.shift() : undefined;
  const rules = columns.map(({ roleAttrs }) => RULES[String(roleAttrs["align"])] ?? "---");
  return [header ?? line(columns.map(() => "")), line(rules), ...lines];
}
