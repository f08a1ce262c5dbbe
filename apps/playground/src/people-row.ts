/** Shows the users in a document as a row of initials. A long row ends with a count of the rest. */
import { element } from "@yarrow/ui/element";
import type { Person } from "./people.ts";

const SHOWN_MAX = 5;

export function peopleRow(people: readonly Person[]): HTMLElement[] {
  const row = people.slice(0, SHOWN_MAX).map(({ name, color }) => {
    const initial = element("span", { "aria-hidden": "true" }, name.slice(0, 1));
    const item = element("li", { title: name }, initial, element("span", { class: "visually-hidden" }, name));
    // The colour comes from another client, so it is used only as a CSS value and never as markup.
    item.style.setProperty("--person", color);
    return item;
  });
  const more = people.length - row.length;
  return more > 0 ? [...row, element("li", { class: "more" }, `+${more}`)] : row;
}
