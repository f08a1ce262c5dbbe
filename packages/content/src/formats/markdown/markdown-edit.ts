/** Turns the Markdown of a write into nodes for a stored document's editor, and reports what is stored differently. */
import { YarrowError } from "@yarrow/protocol";
import type { ContentWarning } from "../../types.ts";
import type { EditorSchema } from "../../schema/editor-schema.ts";
import { Differences, offeringLossy } from "./markdown-differences.ts";
import { fitToSchema } from "./markdown-lossy.ts";
import { toEditorNodes } from "./markdown-naming.ts";
import { parseMarkdown } from "./markdown-parser.ts";
import type { MarkdownTarget } from "./markdown-parser.ts";
import type { RichNode } from "../../model/nodes.ts";

export interface MarkdownWrite extends Pick<MarkdownTarget, "lineBreaks" | "skipsBreakTags"> {
  readonly source: string;
  readonly schema: EditorSchema;
  readonly isLossy: boolean;
  /** See {@link toEditorNodes}. */
  readonly seed: () => string;
  /** Default: the differences of a whole text. */
  readonly differences?: Differences;
}

/** `apply` edits the document and checks the edit against the schema. Errors: those of the parser and of `apply`. */
export function applyMarkdown(write: MarkdownWrite, apply: (wanted: RichNode) => void): ContentWarning[] {
  const { source, schema, isLossy, seed, lineBreaks, skipsBreakTags } = write;
  const image = schema.nodeTypeOf("image");
  // With `check=false` the schema may lack images. They are then blocks, as in Tiptap.
  const target = {
    hasBlockImages: image?.isBlock ?? !isLossy,
    hasFlatLists: schema.isBlockNote,
    lineBreaks,
    skipsBreakTags,
  };
  const differences = write.differences ?? new Differences(isLossy);
  const parsed = parseMarkdown(source, target, differences);
  try {
    apply(toEditorNodes(isLossy ? fitToSchema(parsed, schema, differences) : parsed, schema, seed));
  } catch (error) {
    if (isLossy || !(error instanceof YarrowError) || error.code !== "YARROW_CONTENT_INVALID") throw error;
    const trial = new Differences(true);
    fitToSchema(parsed, schema, trial);
    throw trial.warnings.length > 0 ? offeringLossy(error) : error;
  }
  return differences.warnings;
}
