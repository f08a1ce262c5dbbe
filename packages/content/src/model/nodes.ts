/** The rich text tree that all formats are converted to and from, and the errors that point into it. */
import { YarrowError } from "@yarrow/protocol";
import { canonicalJson } from "@yarrow/replica/content";
import type * as Y from "yjs";
import type { ProseMirrorNode } from "../types.ts";
import { NODES_MAX } from "../limits.ts";

export { canonicalJson };

export type Attrs = Readonly<Record<string, unknown>>;

export interface RichMark {
  readonly type: string;
  readonly attrs: Attrs;
  /** For a stored mark: the name of its Y.Text formatting attribute. */
  readonly format?: string;
}

/** A ProseMirror node. A run of text has the type `text`. */
export interface RichNode {
  readonly type: string;
  readonly attrs: Attrs;
  readonly content: readonly RichNode[];
  readonly text: string;
  readonly marks: readonly RichMark[];
  /** For a stored node: its element, or the Y.XmlText that contains the run. */
  readonly shared?: Y.XmlElement | Y.XmlText;
  /** For a node from a request: its line in Markdown, or its path in JSON. */
  readonly where?: Where | undefined;
  /** For a node from Markdown: it was embedded as JSON, so it includes what Markdown cannot express. */
  readonly isEmbedded?: boolean;
}

export type Where = number | string;

export const NO_ATTRS: Attrs = Object.freeze({});
export const NONE: readonly never[] = Object.freeze([]);

export function element(type: string, attrs: Attrs, content: readonly RichNode[], where?: Where): RichNode {
  return { type, attrs, content, text: "", marks: NONE, where };
}

export function textRun(text: string, marks: readonly RichMark[], where?: Where): RichNode {
  return { type: "text", attrs: NO_ATTRS, content: NONE, text, marks, where };
}

export function isText(node: { readonly type: string }): boolean {
  return node.type === "text";
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** ProseMirror's JSON form of a node, which leaves out empty fields. */
export function toJson({ type, attrs, content, text, marks }: RichNode): ProseMirrorNode {
  if (type !== "text")
    return { type, ...withAttrs(attrs), ...(content.length > 0 && { content: joinRuns(content).map(toJson) }) };
  if (marks.length === 0) return { type, text };
  return { type, text, marks: marks.map((mark) => ({ type: mark.type, ...withAttrs(mark.attrs) })) };
}

/** Whether a URL cannot run code or open local files. Browsers ignore control characters and spaces in a scheme. */
export function isSafeUrl(url: string): boolean {
  const bare = url.replaceAll(/[\p{Cc}\s]/gu, "");
  return !/^(?:javascript|vbscript|file|data):/i.test(bare) || /^data:image\/(?:gif|png|jpeg|webp|avif);/i.test(bare);
}

export function invalidContent(where: Where | undefined, problem: string, hint?: string): YarrowError {
  const place = typeof where === "number" ? `line ${where}` : where;
  const message = place === undefined || place === "" ? problem : `${place}: ${problem}`;
  return new YarrowError("YARROW_CONTENT_INVALID", message, hint === undefined ? {} : { hint });
}

/** `limit` is a number with its unit. */
export function tooLarge(limit: string): YarrowError {
  return new YarrowError("YARROW_UPDATE_TOO_LARGE", `the content has more than ${limit}`, {
    hint: "Split it across several documents.",
  });
}

export function tooManyNodes(): YarrowError {
  return tooLarge(`${NODES_MAX} nodes`);
}

/** Counts a character without allocating anything. */
export function countOf(text: string, character: string): number {
  let count = 0;
  for (let at = text.indexOf(character); at >= 0; at = text.indexOf(character, at + 1)) count++;
  return count;
}

/** Quotes a value from the request for an error message, shortened if necessary. */
export function quoted(value: string): string {
  return JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value);
}

/** ProseMirror joins adjacent runs with equal marks. Yjs may store them apart. */
function joinRuns(content: readonly RichNode[]): RichNode[] {
  const joined: RichNode[] = [];
  const describe = ({ marks }: RichNode): string =>
    marks
      .map(({ type, attrs }) => type + canonicalJson(attrs))
      .sort()
      .join();
  for (const node of content) {
    const last = joined.at(-1);
    if (last === undefined || !isText(last) || !isText(node) || describe(last) !== describe(node)) joined.push(node);
    else joined[joined.length - 1] = textRun(last.text + node.text, last.marks);
  }
  return joined;
}

function withAttrs(attrs: Attrs): { readonly attrs?: Attrs } {
  return Object.keys(attrs).length > 0 ? { attrs } : {};
}

export function unlessInvalid<T>(attempt: () => T): T | undefined {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof YarrowError && error.code === "YARROW_CONTENT_INVALID") return undefined;
    throw error;
  }
}
