/**
 * Imports one Markdown file as a document with rich or plain text.
 *
 * 1. The whole file is one edit, so an interrupted import leaves no partial document.
 * 2. The outcome is decided under the document's lock, from the state that the edit was computed on. The writer
 *    refuses the edit if the document has been created or deleted since, and the outcome is then decided again.
 */
import { YarrowError, isAlive, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { ContentWarning } from "../../api/content.ts";
import type { PreparedEdit } from "./content-work.ts";
import type { PeerContent, SourceOptions } from "./peer-content.ts";

export const MARKDOWN_OUTCOMES = ["created", "replaced", "equal", "differs", "deleted", "erased", "lossy"] as const;
type Outcome = (typeof MARKDOWN_OUTCOMES)[number];

export interface MarkdownImportOptions extends Omit<SourceOptions, "format"> {
  readonly format?: "markdown" | "text" | undefined;
  readonly replace?: boolean | undefined;
}

export interface ImportedMarkdown {
  readonly outcome: Outcome;
  readonly warnings: readonly ContentWarning[];
  readonly notes: readonly ContentWarning[];
  readonly joinsLines: boolean;
}

/** How often an import is attempted while other writers create the document. */
const ATTEMPTS = 5;

/** Stops a write before it is submitted. */
class Declined extends Error {}

/** Errors: those of `Peer.write`. */
export async function importMarkdown(
  content: PeerContent,
  name: string,
  source: string,
  options: MarkdownImportOptions,
): Promise<ImportedMarkdown> {
  const { format = "markdown" } = options;
  let result!: ImportedMarkdown;
  const approve = (edit: PreparedEdit): string | undefined => {
    const outcome = outcomeOf(edit, options);
    result = { outcome, warnings: edit.warnings ?? [], notes: edit.notes ?? [], joinsLines: edit.joinsLines === true };
    if (outcome !== "created" && outcome !== "replaced" && outcome !== "equal") throw new Declined();
    return isAlive(edit.incarnation) ? "*" : "";
  };
  for (let attempt = 1; ; attempt++) {
    try {
      // A lossy conversion finds every difference, whereas a strict one stops at the first.
      await content.writeSource(name, source, { ...options, format, isFile: true, lossy: true, approve });
      return result;
    } catch (error) {
      if (error instanceof Declined) return result;
      const wasOvertaken = error instanceof YarrowError && error.code === "YARROW_DOCUMENT_CHANGED";
      if (!wasOvertaken || attempt === ATTEMPTS) throw error;
    }
  }
}

function outcomeOf({ incarnation, changed, warnings = [] }: PreparedEdit, options: MarkdownImportOptions): Outcome {
  const exists = isAlive(incarnation);
  if (!exists && incarnation > 0) return isErasure(incarnation) ? "erased" : "deleted";
  if (exists && changed && options.replace !== true) return "differs";
  if (warnings.length > 0 && options.lossy !== true) return "lossy";
  if (!exists) return "created";
  return changed ? "replaced" : "equal";
}

function isErasure(incarnation: Incarnation): boolean {
  return lastErasure(incarnation) === incarnation;
}
