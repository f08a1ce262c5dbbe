/**
 * A document as a Markdown file: one root of rich text, and the file's front matter in a text root of its own.
 *
 * Front matter is kept as it was written, with its delimiters. Parsing it would lose its comments, order and spelling.
 */
import { rootKinds } from "@yarrow/replica/content";
import * as Y from "yjs";
import { editRoot } from "./convert.ts";
import type { EditedRoot } from "./convert.ts";
import { FRONT_MATTER_ROOT } from "./default-root.ts";
import { editText } from "./diff/edit-text.ts";
import { omissionsOf } from "./formats/markdown/markdown-omissions.ts";
import { flattenTables } from "./formats/markdown/markdown-tables.ts";
import { writeMarkdownFile } from "./formats/markdown/markdown-writer.ts";
import { checkText } from "./formats/parse-json.ts";
import { readFragment } from "./formats/read-fragment.ts";
import type { Draft } from "./model/draft.ts";
import { countOf, invalidContent, quoted } from "./model/nodes.ts";
import type { RichNode } from "./model/nodes.ts";
import { chooseRoot, rootsWithContent } from "./model/roots.ts";
import type { MarkdownFile, RootEdit } from "./types.ts";

const FLATTENED = "a table was flattened to one header row, single cells and one paragraph in each";

/** YAML, TOML and JSON. After a blank line, `---` is a rule unless a field follows. */
const DELIMITERS = [
  { opening: /^\n*---[ \t]*\n(?=[^\n]|\n+[^\s:]+:\s)/, closing: /^(?:---|\.\.\.)[ \t]*(?:\n+|(?![^]))/m },
  { opening: /^\n*\+\+\+[ \t]*\n/, closing: /^\+\+\+[ \t]*(?:\n+|(?![^]))/m },
  { opening: /^\n*\{\n(?=\s*")/, closing: /^\}[ \t]*(?:\n+|(?![^]))/m },
];

/** Like {@link editRoot}, for Markdown that may begin with front matter. */
export function editFile(doc: Y.Doc, edit: RootEdit, draft: Draft): EditedRoot {
  const source = edit.source.replace(/^\uFEFF/, "").replaceAll(/\r\n?/g, "\n");
  const front = frontMatterOf(source);
  checkText(front, undefined);
  // Blank lines take its place, so that warnings have the line numbers of the file.
  const body = "\n".repeat(countOf(front, "\n")) + source.slice(front.length);
  const edited = editRoot(doc, { ...edit, source: body, isFile: true }, draft);
  if (front === "" && storedFrontMatter(doc) === "") return edited;
  // Without rich text, a read or write that names no root would choose the front matter.
  const fragment = doc.getXmlFragment(edited.root);
  if (fragment.length === 0) fragment.insert(0, [new Y.XmlElement("paragraph")]);
  editText(doc.getText(chooseRoot(doc, FRONT_MATTER_ROOT, "text").root), front);
  return edited;
}

/**
 * Returns undefined for a document that has other content and no rich text, such as a record. Errors:
 * YARROW_CONTENT_INVALID, YARROW_CONFIG_INVALID.
 */
export function renderFile(
  doc: Y.Doc,
  given: string | undefined,
  options: { readonly flattenTables?: boolean | undefined } = {},
): MarkdownFile | undefined {
  const kinds = rootKinds(doc);
  const stored = storedFrontMatter(doc);
  if (stored !== "") kinds.delete(FRONT_MATTER_ROOT);
  const richRoots = [...kinds.keys()].filter((name) => kinds.get(name) === "xml");
  if (richRoots.length === 0 && kinds.size > 0) return undefined;
  const root = richRoots.length === 0 ? undefined : chooseRoot(doc, given, "markdown").root;
  if (root !== undefined && !kinds.has(root))
    throw invalidContent(undefined, `the rich text is not in the root ${quoted(root)}, but in ${richRoots.join(", ")}`);
  const omissions = rootsWithContent(doc)
    .filter((name) => name !== root && kinds.has(name))
    .map((name) => `the root ${quoted(name)}`);
  const document = readFragment(root === undefined ? new Y.XmlFragment() : doc.getXmlFragment(root));
  const flattened = options.flattenTables === true ? flattenTables(document) : undefined;
  omissions.push(...omissionsOf(flattened ?? document));
  const { text, embedded } = writeMarkdownFile(flattened ?? document);
  const notes = [...new Set(embedded.map((node) => embeddedNote(node, options.flattenTables !== true)))];
  if (flattened !== undefined) notes.push(FLATTENED);
  // A first line of `---` could be taken for the start of front matter.
  const body = text.replace(/^---\n/, "***\n");
  const front = stored === "" || stored.endsWith("\n") || body === "" ? stored : `${stored}\n`;
  if (frontMatterOf(front + body) === front) return { text: front + body, omissions, notes };
  return { text: body, omissions: [...omissions, `the root "${FRONT_MATTER_ROOT}", which is not front matter`], notes };
}

function embeddedNote({ type }: RichNode, offersFlattening: boolean): string {
  const note = `the node ${quoted(type)} is written as JSON`;
  return type === "table" && offersFlattening ? `${note}; --flatten-tables writes a Markdown table` : note;
}

/** Includes the blank lines that follow it. It is empty if the file has none. */
function frontMatterOf(source: string): string {
  for (const { opening, closing } of DELIMITERS) {
    const start = opening.exec(source)?.[0].length;
    if (start === undefined) continue;
    const end = closing.exec(source.slice(start));
    if (end !== null) return source.slice(0, start + end.index + end[0].length);
  }
  return "";
}

function storedFrontMatter(doc: Y.Doc): string {
  return rootKinds(doc).get(FRONT_MATTER_ROOT) === "text" ? doc.getText(FRONT_MATTER_ROOT).toJSON() : "";
}
