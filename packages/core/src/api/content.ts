/** Public types: reading and writing rich text, JSON and text without a Y.Doc. */
import type { ContentFormat, ContentFormats, ContentWarning } from "@yarrow/content";
import type { WriteOptions } from "./documents.ts";

export type {
  ContentFormat,
  ContentFormats,
  ContentWarning,
  Delta,
  DeltaInsert,
  ProseMirrorMark,
  ProseMirrorNode,
  Replacement,
} from "@yarrow/content";

export interface ReadOptions<Format extends ContentFormat = ContentFormat> {
  readonly format: Format;
  /** The root to read. Default: the document's only root that fits the format. */
  readonly root?: string | undefined;
  /**
   * Reads an earlier state: the id of a named version, the `base` of a read, or the `baseBefore` or `baseAfter` of a
   * write. Default: the current state.
   */
  readonly version?: string | undefined;
  /** Cancels a wait, such as that for the initial sync. */
  readonly signal?: AbortSignal | undefined;
}

export interface ReadResult<Format extends ContentFormat = ContentFormat> {
  readonly root: string;
  readonly content: ContentFormats[Format];
  /** Identifies the state that was read. Pass it to `write` to preserve the edits that others make in the meantime. */
  readonly base: string;
  /** The document's fingerprint, for {@link WriteOptions.expects}. */
  readonly fingerprint: string;
  /** Set while the document is quarantined, and may lack part of its content. */
  readonly incomplete?: true | undefined;
}

export interface ContentWriteOptions extends WriteOptions {
  /**
   * The format of the content. `merge-patch` is a JSON merge patch (RFC 7396) for a map. `replace` takes a
   * {@link Replacement}, and changes one passage of text or rich text.
   */
  readonly format: ContentFormat | "merge-patch" | "replace";
  /**
   * The root to write. Default: the document's only root that fits the format. In an empty document it is `default` for
   * rich text, `data` for JSON, `text` for text and `quill` for a Delta.
   */
  readonly root?: string | undefined;
  /**
   * The `base` of an earlier read, or the id of a named version. Only the differences from that state are written, so
   * later edits by others are preserved. Whole content needs it, `expects` or `overwrite`, unless the root is empty.
   */
  readonly base?: string | undefined;
  /** Without a `base`: replaces whatever the root has, including edits that the caller has not seen. Default false. */
  readonly overwrite?: boolean | undefined;
  /**
   * For `markdown` and `text`: adds the content to the end of the root. Markdown starts a new block. The content is a
   * string, or an async iterable of strings that is written while it arrives. For such a stream, `timeoutMs` is also how
   * long it may send no text, by default 120,000.
   */
  readonly append?: boolean | undefined;
  /**
   * For JSON: stores the nested objects and arrays that the write adds or changes as `Y.Map` and `Y.Array`, so that
   * concurrent writes merge field by field. Strings stay plain. Default false.
   */
  readonly shared?: boolean | undefined;
  /** Checks rich text against the peer's `editorSchema`. Default true. */
  readonly check?: boolean | undefined;
  /** Stores the closest match for Markdown that the editor cannot represent, instead of rejecting it. Default false. */
  readonly lossy?: boolean | undefined;
  /** Stores nothing, but fails as the write would, and otherwise returns {@link WriteResult.content}. Default false. */
  readonly dryRun?: boolean | undefined;
}

export interface WriteResult {
  readonly root: string;
  /** False if the write made no visible difference, for example because it had already been applied. */
  readonly changed: boolean;
  /** A consistency token. Pass it to `waitFor` on any peer to read this write there. */
  readonly token: string;
  /** If this write created the root: the roots that already existed. An editor may display only those. */
  readonly others: readonly string[];
  /** For rich text: each place that was stored differently. Without `lossy`, absent if there is none. */
  readonly warnings?: readonly ContentWarning[] | undefined;
  /**
   * With `dryRun`: what a read in the write's format would return afterwards. That is JSON for a merge patch, and
   * Markdown or text for a replacement.
   */
  readonly content?: unknown;
  /**
   * The state immediately before the write. To undo the write, read this state and write it with `baseAfter` as the
   * base. Both are absent if the write changed nothing, or if others' edits were stored together with it.
   */
  readonly baseBefore?: string | undefined;
  /** The state immediately after the write. */
  readonly baseAfter?: string | undefined;
}
