/** Starts a write whose text arrives in pieces. The README of this folder explains how it works. */
import type * as Y from "yjs";
import { replacementOf } from "../formats/replace-passage.ts";
import type { IdSet } from "../model/id-sets.ts";
import { chooseRoot } from "../model/roots.ts";
import type { ContentWarning, RootEdit } from "../types.ts";
import { MarkdownStream } from "./markdown-stream.ts";
import { TextStream } from "./text-stream.ts";

export interface StreamRequest extends Pick<RootEdit, "root" | "schema" | "check" | "lossy"> {
  /** `replace` is Markdown or text, depending on the root. */
  readonly format: "markdown" | "text" | "replace";
  /** The passage to replace. Without it, the text is appended. */
  readonly find: string | undefined;
  /** Is given typing that arrived in a removed block and has been copied out of it, so that it is no conflict. */
  readonly onCarried?: (typing: IdSet) => void;
  /** Is called before about this many Yjs items are added to rich text. It may throw to prevent that. */
  readonly reserve?: (items: number) => void;
}

/** Each method edits the Y.Doc at once. Errors: those of a write, and YARROW_STREAM_STOPPED if its block is deleted. */
export interface RootStream {
  /** Whether the stream has removed a block, in which users may still be typing. It carries that while its Y.Doc lives. */
  readonly hasRemovedText: boolean;
  /** How many Yjs items the stream also holds as parsed Markdown. */
  readonly parsedItems: number;
  /** `piece` must not end inside a surrogate pair. */
  write(piece: string): void;
  /** Completes the text. After an error, call `stop`. */
  finish(): readonly ContentWarning[];
  /** Shows what has been held back, because no more text will come. */
  stop(): void;
}

export interface OpenedStream {
  readonly root: string;
  readonly others: readonly string[];
  readonly stream: RootStream;
}

/** `doc` receives everyone's edits, and must not collect garbage. Errors: those of a write of the format `replace`. */
export function openStream(doc: Y.Doc, request: StreamRequest): OpenedStream {
  const { format, find } = request;
  if (find !== undefined) replacementOf({ find, replace: "" });
  const { root, kind, others } = chooseRoot(doc, request.root, format);
  const isRich = format === "markdown" || (format === "replace" && kind === "xml");
  return {
    root,
    others,
    stream: isRich ? new MarkdownStream(doc, root, request) : new TextStream(doc.getText(root), find),
  };
}
