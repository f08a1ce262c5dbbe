/** Reads, compares and draws the roots of a document. */
import { element } from "@yarrow/ui/element";
import { ask } from "./api.ts";
import type { Listed, ListPage } from "./folders.ts";
import { count, formatNumber } from "./format.ts";
import { badge, withCode } from "./render.ts";
import { describeFormats, readableText } from "./rich-text.ts";
import { differences, formatPlace, isFields } from "./values.ts";
import type { Difference, Fields } from "./values.ts";

type Roots = Readonly<Record<string, { readonly kind: string; readonly value: unknown }>>;

export interface Content {
  readonly name: string;
  readonly state: "alive" | "deleted" | "absent";
  readonly incarnation: number;
  readonly fingerprint: string;
  readonly roots: Roots;
  readonly whole?: boolean;
}

export type Moment = { readonly at: number } | { readonly version: string };

/** Laying out more text than this would make the slider stutter. */
const CHARACTERS_MAX = 100_000;
const ROOTS_MAX = 100;
const KINDS: Readonly<Record<string, string>> = { text: "plain text", map: "fields", array: "list", xml: "rich text" };

/** The name goes in the query, because a browser would rewrite a path such as `a/../b`. */
export function readContent(
  name: string,
  moment?: Moment,
  signal?: AbortSignal,
  style: "plain" | "formatted" = "plain",
): Promise<Content> {
  const query = { name, ...moment, formatting: style === "formatted" ? true : undefined };
  return ask(moment === undefined ? "documents/" : "past/", { query, signal });
}

/** The document's entry in the list of names, which costs less than its content. */
export async function readListed(name: string, signal: AbortSignal): Promise<Listed | undefined> {
  const { documents } = await ask<ListPage>("documents", { query: { prefix: name, limit: 1, deleted: true }, signal });
  return documents.find((found) => found.name === name);
}

/** What turning the roots `now` into `wanted` changes. Rich text is compared as a person reads it, with its formatting. */
export function compareRoots(now: Roots, wanted: Roots): Difference[] {
  return Object.keys({ ...now, ...wanted }).flatMap((name) => {
    const roots = [now, wanted].map((side) => (Object.hasOwn(side, name) ? side[name] : undefined));
    // A map that only one side has is compared field by field too.
    const missing = roots.some((root) => root?.kind === "map") ? {} : undefined;
    const stored = roots.map((root) => root?.value ?? missing);
    const isXml = roots.some((root) => root?.kind === "xml");
    return differences(stored[0], stored[1], [name]).map((difference) => withReadableText(difference, isXml));
  });
}

function withReadableText(difference: Difference, isXml: boolean): Difference {
  const readable = (side: unknown): unknown => {
    if (typeof side !== "string") return side;
    return isXml ? readableText(side, "formatted") : describeFormats(side);
  };
  const current = readable(difference.current);
  const value = readable(difference.value);
  // The XML itself shows a difference that the readable form omits.
  return current === value ? difference : { ...difference, current, value };
}

/** Undefined unless the document is a record. */
export function fieldsOf({ roots: { data } }: Content): Fields | undefined {
  return isFields(data?.value) ? data.value : undefined;
}

/** The headers with which a write fails unless the document is still in this state. */
export function unlessChanged(shown: Pick<Content, "state" | "fingerprint"> | undefined): Record<string, string> {
  return shown?.state === "alive" ? { "if-match": `"${shown.fingerprint}"` } : { "if-none-match": "*" };
}

/** Leaves out the fields of a record, which have a form. */
export function drawContent(content: Content): HTMLElement[] {
  const { state, roots, whole } = content;
  if (state === "deleted") return [note("The document is deleted at this point in its history.")];
  if (state === "absent") return [note("This peer did not have the document yet.")];
  if (Object.keys(roots).length === 0) return [note("The document is empty.")];
  const all = Object.entries(roots).filter(([name]) => name !== "data" || fieldsOf(content) === undefined);
  const shown = all.slice(0, ROOTS_MAX);
  const share = Math.floor(CHARACTERS_MAX / shown.length);
  const parts = shown.map(([name, { kind, value }]) => {
    const source = typeof value === "string" ? value : JSON.stringify(value, undefined, 2);
    const text = kind === "xml" ? readableText(source) : source;
    const cut = `Showing ${formatNumber(share)} of ${count(text.length, "character")}. \`yarrow show\` prints them all.`;
    return element(
      "section",
      {},
      element("h3", {}, element("bdi", {}, formatPlace([name])), badge("neutral", KINDS[kind] ?? kind)),
      element("pre", { "data-kind": kind }, text.slice(0, share)),
      ...(text.length > share ? [note(cut)] : []),
    );
  });
  if (all.length > shown.length) parts.push(note(`Showing ${ROOTS_MAX} of ${count(all.length, "part")}.`));
  if (whole === false) parts.unshift(note("Some content is missing, because part of the history is damaged."));
  return parts;
}

function note(text: string): HTMLElement {
  return element("p", { class: "hint" }, ...withCode(text));
}
