/** What the streams of plain and rich text have in common. */
import type { SentEdit } from "@yarrow/replica";
import type { IdSet } from "../model/id-sets.ts";
import type { ContentWarning, RootEdit } from "../types.ts";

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

/** The stream's Y.Doc does not show what users delete in a removed block. */
export interface EditListener {
  /** An edit as a client of this peer has sent it, before the Y.Doc gets it. */
  noteSent(edit: SentEdit): void;
  /** Any update that is about to be applied to the Y.Doc. */
  noteUpdate(update: Uint8Array): void;
}

/** Each method edits the Y.Doc at once. Errors: those of a write, and YARROW_STREAM_STOPPED if its block is deleted. */
export interface RootStream {
  /** Whether the stream has removed a block, in which users may still be typing. It carries that while its Y.Doc lives. */
  readonly hasRemovedText: boolean;
  /** How many Yjs items the stream also holds as parsed Markdown. */
  readonly parsedItems: number;
  /** Must be told of other users' edits if the stream can remove blocks. */
  readonly follower?: EditListener;
  /** `piece` must not end inside a surrogate pair. */
  write(piece: string): void;
  /** Completes the text. After an error, call `stop`. */
  finish(): readonly ContentWarning[];
  /** Shows what has been held back, because no more text will come. */
  stop(): void;
}
