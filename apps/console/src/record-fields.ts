/** Draws the fields of a record, as text or as controls that keep the type of each value. */
import { element } from "@yarrow/ui/element";
import { namesOf } from "./authors.ts";
import type { Authored } from "./authors.ts";
import { count, formatMinute, formatNumber, printable } from "./format.ts";
import { render } from "./render.ts";
import { isRichText, readableText } from "./rich-text.ts";
import { formatPath, inDisplayOrder, InputError, isFields, isNested, parseLike } from "./values.ts";
import type { Path } from "./values.ts";

export interface Drawn {
  readonly node: HTMLElement;
  /** Returns the edited value. If a control is invalid, it gets the focus, and this throws an {@link InputError}. */
  readonly read: () => unknown;
}

/** An object or array with more values, or at a greater depth, is shown as JSON. */
const VALUES_MAX = 200;
const DEPTH_MAX = 4;
/** A longer value is cut short, and cannot be edited. */
const CHARACTERS_MAX = 100_000;
const LINE_CHARACTERS_MAX = 40;
const TYPES: Readonly<Record<string, string>> = { string: "text", boolean: "true or false", object: "JSON" };

export function drawFields(value: unknown, isEditable: boolean, path: Path = []): Drawn {
  const size = isNested(value) ? Object.keys(value).length : 0;
  if (size === 0 || path.length > DEPTH_MAX || (path.length === 0 ? size : countValues(value)) > VALUES_MAX)
    return drawField(value, isEditable, path);
  const entries = isFields(value) ? inDisplayOrder(Object.entries(value)) : [...(value as unknown[]).entries()];
  const parts = entries.map(([key, part]) => ({ key, ...drawFields(part, isEditable, [...path, key]) }));
  const legend = path.length === 0 ? "" : element("legend", {}, formatPath(path.slice(-1)));
  return {
    node: element("fieldset", { class: "fields" }, legend, ...parts.map(({ node }) => node), authorSlot(path)),
    read: () =>
      isFields(value)
        ? Object.fromEntries(parts.map(({ key, read }) => [key, read()]))
        : parts.map(({ read }) => read()),
  };
}

/** Draws any value as one field. */
export function drawField(value: unknown, isEditable: boolean, path: Path = []): Drawn {
  const source = typeof value === "string" ? value : JSON.stringify(value, undefined, 2);
  const isRich = isRichText(source);
  const text = isRich ? readableText(source) : source;
  const name = formatPath(path) || "The record";
  const isLong = path.length === 0 || text.length > LINE_CHARACTERS_MAX || /[\r\n]/.test(text);
  const attributes = { class: isLong ? "entry wide" : "entry", "data-type": typeof value };
  const type = element("small", {}, isRich ? "rich text" : (TYPES[typeof value] ?? typeof value));
  const title = element("span", {}, element("bdi", {}, formatPath(path.slice(-1)) || "All fields"), " ", type);
  if (!isEditable || isRich || text.length > CHARACTERS_MAX) {
    const node = element("div", attributes, title, element("p", {}, text.slice(0, CHARACTERS_MAX)), authorSlot(path));
    if (text.length > CHARACTERS_MAX)
      type.append(`, the first ${formatNumber(CHARACTERS_MAX)} of ${count(text.length, "character")}`);
    return { node, read: () => value };
  }
  const common = { "aria-label": name, autocomplete: "off", autocapitalize: "off", spellcheck: "false" };
  const control =
    typeof value === "boolean"
      ? element("select", common, element("option", {}, "true"), element("option", {}, "false"))
      : element(isLong ? "textarea" : "input", common);
  if (control instanceof HTMLTextAreaElement) control.rows = text.split("\n").length + 1;
  control.value = text;
  // The browser may have normalized the text, which is no edit.
  const initial = control.value;
  const node = element("label", attributes, title, control, authorSlot(path));
  control.addEventListener("input", () => {
    node.toggleAttribute("data-changed", control.value !== initial);
    control.ariaInvalid = null;
  });
  const read = (): unknown => {
    try {
      const edited = control.value === initial ? value : parseLike(value, control.value, name);
      if (path.length === 0 && !isFields(edited)) throw new InputError("The record must be a JSON object.");
      return edited;
    } catch (error) {
      control.ariaInvalid = "true";
      control.focus();
      throw error;
    }
  };
  return { node, read };
}

/** Names the authors below the drawn fields. A plain object has one author, and its own fields have none. */
export function showAuthors(parent: HTMLElement, authors: readonly Authored[]): void {
  const byPath = new Map<string, Authored[]>();
  for (const part of authors) {
    const key = JSON.stringify(part.path);
    if (!byPath.has(key)) byPath.set(key, []);
    byPath.get(key)!.push(part);
  }
  for (const slot of parent.querySelectorAll(".author")) {
    const parts = byPath.get(slot.getAttribute("data-path")!) ?? [];
    const [names, at] = [namesOf(parts), parts.length === 1 && parts[0]!.at];
    if (names === "") render(slot);
    else render(slot, element("bdi", {}, printable(names)), at ? ` · ${formatMinute(at)}` : "");
  }
}

function authorSlot(path: Path): HTMLElement {
  return element("small", { class: "author", title: "Last changed by", "data-path": JSON.stringify(path) });
}

function countValues(value: unknown): number {
  return isNested(value) ? Object.values(value).reduce<number>((sum, part) => sum + countValues(part), 1) : 1;
}
