/** Shows what a restore would change: each field with its value now and afterwards. */
import { element } from "@yarrow/ui/element";
import { formatNumber } from "./format.ts";
import { table } from "./render.ts";
import { formatPath } from "./values.ts";
import type { Difference } from "./values.ts";

const ROWS_MAX = 100;
const CHARACTERS_MAX = 2_000;
/** How much of the beginning and the end that two values share is shown. */
const CONTEXT_CHARACTERS = 80;

/** Each path starts with the name of its root. */
export function drawChanges(changes: readonly Difference[], heading = "After restoring"): HTMLElement {
  const rows = changes.slice(0, ROWS_MAX).map(drawChange);
  const rest = `and ${formatNumber(changes.length - rows.length)} more`;
  if (changes.length > rows.length) rows.push(element("tr", {}, element("td", { colspan: 3 }, rest)));
  return element("div", { class: "changes" }, table("Changes", ["Field", "Now", heading], rows));
}

function drawChange({ path, current, value }: Difference): HTMLElement {
  const sides = [current, value];
  // Quotes tell 5 from "5", and make an empty text visible.
  const isText = sides.every((side) => side === undefined || (typeof side === "string" && side !== ""));
  const [old = "", wanted = ""] = sides.map((side) =>
    isText ? (side as string | undefined) : JSON.stringify(side, undefined, 1),
  );
  const shorter = Math.min(old.length, wanted.length);
  let [head, tail] = [0, 0];
  while (head < shorter && old[head] === wanted[head]) head++;
  while (head + tail < shorter && old.at(-1 - tail) === wanted.at(-1 - tail)) tail++;
  const cells = [old, wanted].map((text) => {
    if (text === "") return element("td", { class: "hint" }, "–");
    const start = Math.max(0, head - CONTEXT_CHARACTERS);
    const end = Math.min(start + CHARACTERS_MAX, text.length - tail + CONTEXT_CHARACTERS);
    return element(
      "td",
      {},
      element("bdi", {}, `${start > 0 ? "…" : ""}${text.slice(start, end)}${end < text.length ? "…" : ""}`),
    );
  });
  const field = formatPath(path[0] === "data" && path.length > 1 ? path.slice(1) : path);
  return element("tr", {}, element("th", { scope: "row" }, field || "Document"), ...cells);
}
