/** Exports documents as Markdown files, from the same sources as `export-documents.ts`. */
import type { MarkdownFile } from "@yarrow/content";
import { renderFile, renderTextFile } from "@yarrow/content/algorithms";
import { loadDoc } from "@yarrow/replica/content";
import { messageOf } from "../base/errors/error-message.ts";
import { exportWithFileCounts } from "./export-documents.ts";
import type { ExportOptions } from "./export-documents.ts";

interface FileOptions {
  /** Whether the files are made from rich text, which is the default, or from plain text. */
  readonly format?: "markdown" | "text" | undefined;
  readonly root: string | undefined;
  readonly flattenTables?: boolean | undefined;
}

export type MarkdownRendering =
  | ({ readonly kind: "markdown" } & MarkdownFile)
  /** It has no text of the requested kind. */
  | { readonly kind: "other" }
  | { readonly kind: "failed"; readonly reason: string };

export interface ExportedMarkdown {
  readonly name: string;
  readonly rendering: MarkdownRendering;
  /** How many files are attached to the document. */
  readonly files: number;
}

/** Yields the live documents by name. Errors: those of `exportDocuments`. */
export function* exportMarkdown(
  source: string,
  prefix: string,
  options: ExportOptions & FileOptions,
): Generator<ExportedMarkdown, void> {
  for (const { name, state, incomplete, files = 0 } of exportWithFileCounts(source, prefix, options))
    yield { name, files, rendering: render(state?.update, options, incomplete === true) };
}

function render(update: Uint8Array | undefined, options: FileOptions, isIncomplete: boolean): MarkdownRendering {
  if (update === undefined) return { kind: "failed", reason: "it is damaged" };
  try {
    const doc = loadDoc([update], new Uint8Array(), { gc: true });
    const file = options.format === "text" ? renderTextFile(doc, options.root) : renderFile(doc, options.root, options);
    if (file === undefined) return { kind: "other" };
    const lost = isIncomplete ? ["any content that this peer has lost; the document is quarantined"] : [];
    return { kind: "markdown", ...file, omissions: [...file.omissions, ...lost] };
  } catch (error) {
    // One document that cannot be converted must not end the export of the others.
    return { kind: "failed", reason: messageOf(error) };
  }
}
