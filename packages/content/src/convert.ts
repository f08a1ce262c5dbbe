/** Reads a root of a Y.Doc in a format, and edits a root to match content in a format. */
import { createHash } from "node:crypto";
import { YarrowError } from "@yarrow/protocol";
import { rootValue } from "@yarrow/replica/content";
import * as Y from "yjs";
import { editText } from "./diff/edit-text.ts";
import { withLineEndsOf } from "./formats/line-ends.ts";
import type { ContentFormat, ContentWarning, RootEdit } from "./types.ts";
import { editDelta, readDelta } from "./formats/delta.ts";
import type { Draft } from "./model/draft.ts";
import { editFragment } from "./diff/edit-fragment.ts";
import { editValue } from "./diff/edit-value.ts";
import { EditorSchema } from "./schema/editor-schema.ts";
import { ITEMS_MAX } from "./limits.ts";
import type { BlockMemo } from "./formats/markdown/block-memo.ts";
import { hasBreakTagsAsText } from "./formats/markdown/markdown-checks.ts";
import { Differences } from "./formats/markdown/markdown-differences.ts";
import { applyMarkdown } from "./formats/markdown/markdown-edit.ts";
import { writeMarkdown } from "./formats/markdown/markdown-writer.ts";
import { isText, quoted, toJson, tooLarge } from "./model/nodes.ts";
import type { RichNode } from "./model/nodes.ts";
import { checkText, documentFromJson, isProseMirrorDocument, parseJson } from "./formats/parse-json.ts";
import { readFragment } from "./formats/read-fragment.ts";
import { replacePassage, replacementOf } from "./formats/replace-passage.ts";
import { chooseRoot, emptyKind, hasRoot } from "./model/roots.ts";

export interface EditedRoot {
  readonly root: string;
  /** If the edit creates the root: the roots that already exist. */
  readonly others: readonly string[];
  readonly warnings?: readonly ContentWarning[] | undefined;
  /** For a file: the differences that every import accepts. */
  readonly notes?: readonly ContentWarning[] | undefined;
  /** For a lossy write of Markdown: whether a line end inside a paragraph became a space. */
  readonly joinsLines?: boolean | undefined;
}

/** Errors: YARROW_DOCUMENT_NOT_FOUND for a missing root, YARROW_CONTENT_INVALID, YARROW_CONFIG_INVALID. */
export function renderRoot(
  doc: Y.Doc,
  given: string | undefined,
  format: ContentFormat,
  memo?: BlockMemo,
): { root: string; text: string } {
  const { root, kind, others } = chooseRoot(doc, given, format);
  if (others.length > 0) throw missingRoot(root, others);
  if (format === "text") return { root, text: doc.getText(root).toJSON() };
  if (format === "delta") return { root, text: JSON.stringify(readDelta(doc.getText(root))) };
  if (format === "json") {
    const shared = sharedRoot(doc, root);
    return { root, text: JSON.stringify(rootValue(shared, kind ?? emptyKind(shared))) };
  }
  const document = readFragment(doc.getXmlFragment(root));
  return { root, text: format === "markdown" ? writeMarkdown(document, memo) : JSON.stringify(toJson(document)) };
}

/** Like {@link renderRoot}, but a root that only the `later` state has reads as empty. */
export function renderEarlier(
  doc: Y.Doc,
  later: () => Y.Doc,
  given: string | undefined,
  format: ContentFormat,
): { root: string; text: string } {
  if (hasRoot(doc, given, format)) return renderRoot(doc, given, format);
  const { root, kind, others } = chooseRoot(later(), given, format);
  if (doc.share.has(root)) return renderRoot(doc, root, format);
  if (others.length > 0) throw missingRoot(root, others);
  return format === "json" ? { root, text: kind === "array" ? "[]" : "{}" } : renderRoot(new Y.Doc(), root, format);
}

/** Renders the root that an edit has written, in the format that corresponds to the edit's. */
export function renderEdited(doc: Y.Doc, root: string, edit: RootEdit): { format: ContentFormat; text: string } {
  const format = formatShown(doc, root, edit);
  // Empty content does not create a root.
  return { format, text: renderRoot(doc.share.has(root) ? doc : new Y.Doc(), root, format).text };
}

function formatShown(doc: Y.Doc, root: string, { format, source }: RootEdit): ContentFormat {
  if (format === "any-json") return jsonFormat(doc, root, parseJson(source));
  if (format === "replace") return chooseRoot(doc, root, format).kind === "xml" ? "markdown" : "text";
  return format === "merge-patch" ? "json" : format === "append" ? "text" : format;
}

function missingRoot(root: string, others: readonly string[]): YarrowError {
  const message = `the document has no root ${quoted(root)}; it has ${others.join(", ")}`;
  return new YarrowError("YARROW_DOCUMENT_NOT_FOUND", message);
}

/**
 * Must run inside the draft's transaction. After an error the Y.Doc must be discarded. Errors:
 * YARROW_CONTENT_INVALID, YARROW_UPDATE_TOO_LARGE, YARROW_CONFIG_INVALID.
 */
export function editRoot(doc: Y.Doc, edit: RootEdit, draft: Draft): EditedRoot {
  const { source } = edit;
  checkText(source, undefined);
  const value = ["markdown", "text", "append"].includes(edit.format) ? undefined : parseJson(source);
  const format = edit.format === "any-json" ? jsonFormat(doc, edit.root, value) : edit.format;
  const chosen = chooseRoot(doc, edit.root, format);
  const { root, others } = chosen;
  if (format === "replace") {
    const shown = chosen.kind === "xml" ? "markdown" : "text";
    const replaced = replacePassage(renderRoot(doc, root, shown).text, replacementOf(value), shown);
    return editRoot(doc, { ...edit, root, format: shown, source: replaced }, draft);
  }
  if (format === "text") editText(doc.getText(root), withLineEndsOf(doc.getText(root).toJSON(), source));
  else if (format === "append") appendText(doc.getText(root), source);
  else if (format === "delta") editDelta(doc.getText(root), value);
  else if (format === "json" || format === "merge-patch") editValue(chosen, value, format === "merge-patch", draft);
  else {
    const fragment = doc.getXmlFragment(root);
    const stored = readFragment(fragment);
    const isLossy = edit.lossy === true;
    const schema = new EditorSchema(edit.schema, {
      document: stored,
      root,
      format,
      isLossy,
      allowsAnyLink: edit.allowsAnyLink,
    });
    const apply = (wanted: RichNode): void => {
      // A document that is already larger than the limit can still be changed, but not enlarged.
      const items = itemsOf(wanted, schema);
      if (items > ITEMS_MAX && items > itemsOf(stored, schema))
        throw tooLarge(`${ITEMS_MAX} nodes, attributes and marks`);
      editFragment({ fragment, stored, wanted, format, schema, check: edit.check, draft });
    };
    if (format === "prosemirror") {
      const differences = new Differences(true);
      apply(documentFromJson(value, schema.topNode, (message) => differences.warn(undefined, message)));
      if (differences.warnings.length > 0) return { root, others, warnings: differences.warnings };
    } else {
      const differences = new Differences(isLossy, edit.isFile === true ? "file" : "write");
      // A document that has the tags as text must stay equal to its file.
      const skipsBreakTags = differences.isFile && !hasBreakTagsAsText(stored);
      const seed = (): string => idSeed(doc, source);
      const warnings = applyMarkdown(
        { source, schema, isLossy, seed, differences, lineBreaks: edit.lineBreaks, skipsBreakTags },
        apply,
      );
      if (isLossy) return { root, others, warnings, notes: differences.notes, joinsLines: differences.joinsLines };
      if (warnings.length > 0) return { root, others, warnings };
    }
  }
  return { root, others };
}

function appendText(text: Y.Text, added: string): void {
  text.insert(text.length, withLineEndsOf(added.includes("\r") ? text.toJSON() : "", added));
}

/** How many Yjs items a node takes, with the attributes that the schema adds to it. */
export function itemsOf(node: RichNode, schema: EditorSchema): number {
  if (isText(node)) return 2 + 2 * node.marks.length;
  const attrs = Object.values({ ...schema.defaults(node.type), ...node.attrs }).filter((value) => value !== null);
  return node.content.reduce((sum, child) => sum + itemsOf(child, schema), 1 + attrs.length);
}

/** Differs between writes, but not between attempts of one write, which must produce the same update. */
function idSeed(doc: Y.Doc, source: string): string {
  return createHash("sha256").update(Y.encodeStateVector(doc)).update(source).digest("hex");
}

/** The named root's kind decides what JSON means. Without one, the shape of the JSON does. */
function jsonFormat(doc: Y.Doc, root: string | undefined, value: unknown): "prosemirror" | "json" {
  const kind = root === undefined ? undefined : chooseRoot(doc, root, "any-json").kind;
  return (kind === undefined ? isProseMirrorDocument(value) : kind === "xml") ? "prosemirror" : "json";
}

function sharedRoot(doc: Y.Doc, root: string): Parameters<typeof rootValue>[0] {
  return doc.get(root) as Parameters<typeof rootValue>[0];
}
