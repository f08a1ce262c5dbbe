/** The forms in which callers read and write content. `@yarrow/core` exports all but the last. */

/** A node of a ProseMirror document, as Tiptap's `editor.getJSON()` returns it. */
export interface ProseMirrorNode {
  readonly type: string;
  readonly attrs?: Readonly<Record<string, unknown>> | undefined;
  readonly content?: readonly ProseMirrorNode[] | undefined;
  readonly text?: string | undefined;
  readonly marks?: readonly ProseMirrorMark[] | undefined;
}

export interface ProseMirrorMark {
  readonly type: string;
  readonly attrs?: Readonly<Record<string, unknown>> | undefined;
}

/** The content of a Quill editor, as `quill.getContents()` returns it. */
export interface Delta {
  readonly ops: readonly DeltaInsert[];
}

export interface DeltaInsert {
  /** Text, or an embed such as `{ image: url }`. */
  readonly insert: string | Readonly<Record<string, unknown>>;
  readonly attributes?: Readonly<Record<string, unknown>> | undefined;
}

/** The content of a write with the format `replace`. For rich text, both strings are Markdown. */
export interface Replacement {
  /** A passage that occurs exactly once. */
  readonly find: string;
  readonly replace: string;
}

/** A difference between the rich text of a write and what was stored. */
export interface ContentWarning {
  /** The line in the Markdown, from 1. For JSON it is 1, and the message begins with the path. */
  readonly line: number;
  readonly message: string;
}

/**
 * The content type of each format. `json` is for maps and arrays, `text` and `delta` are for a Y.Text, and the others
 * are for rich text.
 */
export interface ContentFormats {
  readonly markdown: string;
  readonly prosemirror: ProseMirrorNode;
  readonly json: unknown;
  readonly text: string;
  readonly delta: Delta;
}

export type ContentFormat = keyof ContentFormats;

export interface MarkdownFile {
  readonly text: string;
  /** What the document has and the file lacks. */
  readonly omissions: readonly string[];
  /** What the file has in another form than the document. */
  readonly notes: readonly string[];
}

/** A request to make one root equal to new content. */
export interface RootEdit {
  readonly root: string | undefined;
  /** `any-json` is ProseMirror JSON or plain JSON, depending on the root. `append` adds to the end of a text. */
  readonly format: ContentFormat | "merge-patch" | "replace" | "any-json" | "append";
  /** The new content. JSON is given as text. */
  readonly source: string;
  /** A ProseMirror schema specification as JSON text. Undefined selects the default schema. */
  readonly schema: string | undefined;
  readonly check: boolean;
  readonly lossy: boolean | undefined;
  /** For Markdown: a line end inside a paragraph is a line break instead of a space. */
  readonly lineBreaks?: boolean | undefined;
  /** The source is an imported file, which may have front matter. */
  readonly isFile?: boolean | undefined;
  /** Set for content that the application has stored, whose links its editor has accepted already. */
  readonly allowsAnyLink?: boolean | undefined;
}
