/**
 * What search knows about a document besides its text: its titles, which rank it, and the keys that `loose` also matches.
 *
 * Increase `PROJECTION_VERSION` when a change here gives other fields for the same document.
 */
import { TITLE_LENGTH_MAX, TITLE_REACH_LENGTH } from "./query-limits.ts";
import { wordsOf } from "./words.ts";

/** A row of `search_fields`. */
export interface SearchFields {
  /** The terms of the end of the name, and of the title in the content. Spaces separate them. */
  readonly nameTerms: string;
  readonly titleTerms: string;
  /** The distinct integers of a record, separated by spaces. */
  readonly integers: string;
}

/** Columns of `documents`. */
export interface FieldSource {
  readonly name: string;
  readonly kinds: string | null;
  readonly body: string | null;
}

type Fields = Readonly<Record<string, unknown>>;

const FRONT_MATTER = /^---\r?\n(.*?)^---\r?$/ms;
const FRONT_MATTER_TITLE = /^title *:(.+)/m;
const MARKDOWN_HEADING = /^# +(.+)/m;
/** The innermost blocks of the usual editors. Their marks and inline nodes have other names. */
const XML_BLOCK_END = /<\/(?:heading|paragraph|title|p|h\d)>/;
const XML_HEADING = /<(heading|title|h1)\b[^>]*>(.*?)<\/\1>/;
/** Empty elements, such as line breaks, and the escapes of punctuation end a word. The tags of marks do not. */
const XML_SEPARATOR = /<[^/>][^>]*><\/[^>]*>|&#?\w+;/g;
const XML_TAG = /<[^>]*>?/g;

export function searchFieldsOf({ name, kinds, body }: FieldSource, text: string): SearchFields {
  const roots = JSON.parse(body ?? "{}") as Fields;
  const integers = new Set<number>();
  collectIntegers(roots["data"], integers);
  return {
    nameTerms: termsOf(endOfName(name)),
    titleTerms: termsOf(titleOf(roots, JSON.parse(kinds ?? "{}") as Fields, text)),
    integers: [...integers].join(" "),
  };
}

export function endOfName(name: string): string {
  return name.slice(name.lastIndexOf("/") + 1);
}

function termsOf(text: string): string {
  return Array.from(wordsOf(text), ({ term }) => term).join(" ");
}

function collectIntegers(value: unknown, integers: Set<number>): void {
  if (Number.isSafeInteger(value)) integers.add(value as number);
  else if (typeof value === "object" && value !== null)
    for (const inner of Object.values(value)) collectIntegers(inner, integers);
}

/** The first candidate that is short enough for a title. */
function titleOf(roots: Fields, kinds: Fields, text: string): string {
  for (const candidate of titleCandidates(roots, kinds, text))
    if (typeof candidate === "string" && candidate.length <= TITLE_LENGTH_MAX && /\S/.test(candidate)) return candidate;
  return "";
}

function* titleCandidates(roots: Fields, kinds: Fields, text: string): Generator {
  const record = roots["data"] as Fields | undefined;
  yield record?.["title"];
  yield record?.["name"];
  // These roots hold nothing but the title, or the front matter of rich text, so they go before the page itself.
  for (const root of new Set(["title", "frontMatter", ...Object.keys(roots)])) {
    const value = roots[root];
    if (typeof value !== "string") continue;
    const beginning = value.slice(0, TITLE_REACH_LENGTH);
    // Slate's blocks have no tags, so only the document's text shows where the first one ends.
    if (kinds[root] === "xml" && Object.keys(roots).length === 1 && !XML_BLOCK_END.test(beginning))
      yield text.split("\n", 1)[0];
    yield* kinds[root] === "xml" ? richTextTitles(beginning) : plainTextTitles(beginning);
  }
}

function* plainTextTitles(text: string): Generator<string | undefined> {
  const match = FRONT_MATTER.exec(text);
  const frontMatter = match?.index === 0 ? match : undefined;
  yield FRONT_MATTER_TITLE.exec(frontMatter?.[1] ?? "")?.[1];
  const content = text.slice(frontMatter?.[0].length).trimStart();
  const heading = MARKDOWN_HEADING.exec(content);
  // Further down, such a line is more likely to be a section's heading, or a comment in code.
  if (heading !== null && heading.index <= TITLE_LENGTH_MAX) yield heading[1];
  yield content.split("\n", 1)[0];
}

function* richTextTitles(xml: string): Generator<string | undefined> {
  const withoutMarkup = (part: string): string => part.replaceAll(XML_SEPARATOR, " ").replaceAll(XML_TAG, "");
  const heading = XML_HEADING.exec(xml);
  if (heading !== null && withoutMarkup(xml.slice(0, heading.index)).length <= TITLE_LENGTH_MAX)
    yield withoutMarkup(heading[2]!);
  yield withoutMarkup(xml.split(XML_BLOCK_END, 1)[0]!);
}
