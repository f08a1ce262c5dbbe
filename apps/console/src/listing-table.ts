/** Draws a page of folders, documents, records or search results as the head and body of a table. */
import { element } from "@yarrow/ui/element";
import { pathOf } from "./filter.ts";
import { formatBytes, formatTime, printable } from "./format.ts";
import type { NamedRecord, Page } from "./listing.ts";
import { changedHref, folderHref, readListing, readLocation } from "./location.ts";
import { badge, folderIcon } from "./render.ts";
import type { Child } from "./render.ts";
import { excerptOf, fold, isIn, spansOf } from "./search-words.ts";
import type { Word } from "./search-words.ts";
import { inDisplayOrder, isNested, summarize, valueAt } from "./values.ts";

const COLUMNS_MAX = 40;
/** About how much of a value fits into a column. */
const CELL_CHARACTERS = 36;

export function drawTable(page: Page): HTMLElement[] {
  switch (page.kind) {
    case "names":
      return frame(
        [heading("Size"), heading("Changed")],
        page.rows.map((listed) => {
          if (typeof listed === "string") return drawFolder(listed);
          const size = listed.state === "deleted" ? badge("bad", "Deleted") : formatBytes(listed.bytes);
          return drawRow(listed.name, cell(size), cell(formatTime(listed.changedAt)));
        }),
      );
    case "records":
      return drawRecords(page);
  }
}

function drawRecords({ rows, words = [], unreadable = [] }: Page & { kind: "records" }): HTMLElement[] {
  const columns = columnsOf(rows);
  const cells = rows.map(({ value }) => columns.map(([key]) => drawValue(valueAt(value, [key]), words)));
  const excerpts = rows.map(({ text = "" }, index) => excerptOf(text, wordsMissingFrom(cells[index]!, words)));
  const hasMatchColumn = rows.some(({ isDeleted }, index) => isDeleted === true || excerpts[index] !== "");
  const found = rows.map(({ name, isDeleted }, index) => {
    const match = element("small", {}, ...highlight(printable(excerpts[index]!), words));
    const matchCell = element("td", {}, ...(isDeleted === true ? [badge("bad", "Deleted"), " "] : []), match);
    return drawRow(name, ...(hasMatchColumn ? [matchCell] : []), ...cells[index]!);
  });
  return frame(
    [...(hasMatchColumn ? [heading("Match")] : []), ...columns.map(drawSorter)],
    [...found, ...unreadable.map((name) => drawRow(name, cell(badge("bad", "Unreadable"))))],
  );
}

/** The words that no cell shows, because they are elsewhere in the document, or beyond the width of a column. */
function wordsMissingFrom(cells: readonly HTMLElement[], words: readonly Word[]): Word[] {
  const shown = fold(cells.map(({ title }) => title.slice(0, CELL_CHARACTERS)).join("\n"));
  return words.filter((word) => !isIn(shown, word));
}

/** The most frequent fields, each with one of its values. */
export function columnsOf(records: readonly NamedRecord[]): [string, unknown][] {
  const found = new Map<string, { uses: number; sample: unknown }>();
  // Records without the sorted field come first, and its column must stay so that the order can be changed.
  const sorted = readListing().sort.replace(/^-/, "").replaceAll("\\.", ".");
  if (sorted !== "") found.set(sorted, { uses: records.length, sample: undefined });
  for (const [key, value] of records.flatMap((record) => Object.entries(record.value)))
    found.set(key, { uses: (found.get(key)?.uses ?? 0) + 1, sample: found.get(key)?.sample ?? value });
  const frequent = [...found].sort(([, a], [, b]) => b.uses - a.uses).slice(0, COLUMNS_MAX);
  return inDisplayOrder(frequent.map(([key, { sample }]) => [key, sample]));
}

function frame(headings: readonly HTMLElement[], rows: readonly HTMLElement[]): HTMLElement[] {
  if (rows.length === 0) return [];
  return [element("thead", {}, element("tr", {}, heading("Name"), ...headings)), element("tbody", {}, ...rows)];
}

function heading(title: Child): HTMLElement {
  return element("th", { scope: "col" }, title);
}

function cell(content: Child): HTMLElement {
  return element("td", {}, content);
}

/** Each click goes on from ascending to descending to the default order. */
function drawSorter([key, sample]: [string, unknown]): HTMLElement {
  if (isNested(sample) || key === "" || key.startsWith("-")) return heading(printable(key));
  const orders = [pathOf(key), `-${pathOf(key)}`, ""] as const;
  const now = orders.indexOf(readListing().sort);
  const href = changedHref({ sort: orders[(now + 1) % orders.length] ?? "", after: "", skipped: "" });
  const made = heading(element("a", { href, title: "Sort by this field" }, printable(key)));
  made.ariaSort = ["ascending", "descending"][now] ?? null;
  made.dataset["type"] = typeof sample;
  return made;
}

function drawFolder(folder: string): HTMLElement {
  const link = element("a", { href: folderHref(folder) }, folderIcon(), element("bdi", {}, printable(folder)));
  return element(
    "tr",
    {},
    element("th", { scope: "row" }, link),
    element("td", { class: "hint", colspan: 2 }, "Folder"),
  );
}

function drawRow(name: string, ...cells: readonly HTMLElement[]): HTMLElement {
  const label = printable(name.slice(readListing().folder.length) || name);
  const link = element("a", { href: changedHref({ name }), title: printable(name) }, element("bdi", {}, label));
  if (name === readLocation().name) link.ariaCurrent = "true";
  return element("tr", {}, element("th", { scope: "row" }, link), ...cells);
}

function drawValue(value: unknown, words: readonly Word[]): HTMLElement {
  if (typeof value === "boolean") return cell(badge(value ? "good" : "neutral", String(value)));
  const text = value === undefined ? "" : printable(summarize(value).replaceAll(/\s/g, " "));
  return element("td", { "data-type": typeof value, title: text }, ...highlight(text, words));
}

function highlight(text: string, words: readonly Word[]): Child[] {
  const spans = spansOf(text, words);
  const parts = spans.flatMap(({ start, end }, index) => [
    text.slice(spans[index - 1]?.end ?? 0, start),
    element("mark", {}, text.slice(start, end)),
  ]);
  return [...parts, text.slice(spans.at(-1)?.end ?? 0)];
}
