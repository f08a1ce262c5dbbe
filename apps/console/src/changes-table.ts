/** Shows the difference that a choice makes: each field with both values, in which the differing words are marked. */
import { element } from "@yarrow/ui/element";
import { count } from "./format.ts";
import { table } from "./render.ts";
import type { Child } from "./render.ts";
import { compareTexts, revealInvisible } from "./text-comparison.ts";
import { formatPlace } from "./values.ts";
import type { Difference } from "./values.ts";

/** Further fields share one row. */
const ROWS_MAX = 100;
/** How much of each end of an unchanged stretch is shown before the user asks for all of it. */
const CONTEXT_CHARACTERS = 80;
/** The same for a marked stretch. Laying out more would stall a list of conflicts. */
const MARKED_CHARACTERS = 10_000;
/** On a phone, longer values stand below each other. */
const NARROW_CHARACTERS_MAX = 20;

type Sides = readonly [current: string | undefined, wanted: string | undefined];

/** Each path starts with the name of its root. */
export function drawChanges(changes: readonly Difference[], heading: string): HTMLElement {
  if (changes.length === 0) return element("p", { class: "hint" }, "This changes no text, value or formatting.");
  const fields = changes.map((change) => ({ field: formatPlace(change.path), sides: textsOf(change) }));
  const rest = fields.splice(ROWS_MAX);
  const listRest = (side: 0 | 1): string =>
    rest.map(({ field, sides }) => `${field}: ${sides[side] ?? "–"}`).join("\n");
  if (rest.length > 0) fields.push({ field: count(rest.length, "more field"), sides: [listRest(0), listRest(1)] });
  const rows = fields.map(({ field, sides }) => drawRow(field, sides, heading));
  const drawn = element("div", { class: "changes" }, table("Changes", ["Field", "Now", heading], rows));
  const isLong = fields.some(({ sides }) => sides.some((text = "") => text.length > NARROW_CHARACTERS_MAX));
  drawn.classList.toggle("long", isLong);
  if (drawn.querySelector(".folded") !== null)
    drawn.append(element("label", { class: "check" }, element("input", { type: "checkbox" }), "Show the whole values"));
  return drawn;
}

function textsOf({ current, value }: Difference): Sides {
  // Quotes tell 5 from "5", and make an empty text visible. Indentation would be marked like a value's white space.
  const isText = [current, value].every((side) => side === undefined || (typeof side === "string" && side !== ""));
  const textOf = (side: unknown) => (isText ? (side as string | undefined) : JSON.stringify(side));
  return [textOf(current), textOf(value)];
}

function drawRow(field: string, sides: Sides, heading: string): HTMLElement {
  const stretches = compareTexts(sides[0] ?? "", sides[1] ?? "");
  const drawCell = (side: 0 | 1, tag: "del" | "ins", title: string): HTMLElement => {
    if (sides[side] === undefined) return element("td", { class: "hint", "data-title": title }, "–");
    const value = element("bdi");
    for (const stretch of stretches) {
      if (typeof stretch === "string") value.append(...fold(stretch, CONTEXT_CHARACTERS));
      else if (stretch[side] !== "")
        value.append(element(tag, {}, ...fold(revealInvisible(stretch[side]), MARKED_CHARACTERS)));
    }
    return element("td", { "data-title": title }, value);
  };
  const name = element("th", { scope: "row" }, field);
  return element("tr", {}, name, drawCell(0, "del", "Now"), drawCell(1, "ins", heading));
}

/** The style sheet shows either the middle of a long text or its length. */
function fold(text: string, endCharacters: number): Child[] {
  if (text.length <= 3 * endCharacters) return [text];
  // A cut must not separate a surrogate pair.
  const cutAt = (index: number): number => (text.codePointAt(index - 1)! > 0xff_ff ? index + 1 : index);
  const start = cutAt(endCharacters);
  const end = cutAt(text.length - endCharacters);
  return [
    text.slice(0, start),
    element("span", { class: "fold" }, count(end - start, "more character")),
    element("span", { class: "folded" }, text.slice(start, end)),
    text.slice(end),
  ];
}
