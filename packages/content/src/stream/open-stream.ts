/** Starts a write whose text arrives in pieces. The README of this folder explains how it works. */
import type * as Y from "yjs";
import { replacementOf } from "../formats/replace-passage.ts";
import { chooseRoot } from "../model/roots.ts";
import { MarkdownStream } from "./markdown-stream.ts";
import type { RootStream, StreamRequest } from "./root-stream.ts";
import { TextStream } from "./text-stream.ts";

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
