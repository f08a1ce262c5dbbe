/** Lists the values in the maps and arrays of a root with their authors. */
import { containerMarker } from "@yarrow/replica/content";
import * as Y from "yjs";
import type { AuthorField } from "../../api/authors.ts";
import { authorOf } from "./authorship.ts";
import type { Authorship } from "./authorship.ts";
import { cutBy } from "./spans.ts";
import { forEachVisible } from "./visible-items.ts";

/** A value can take one byte in its document, and takes about a hundred in the list. */
const FIELDS_MAX = 100_000;
/** Of all paths together, because each value repeats the keys above it. */
const PATH_CHARACTERS_MAX = 10_000_000;

/** Undefined if the root exceeds the limits, so that the authors of its text can still be read. */
export function fieldsOf(doc: Y.Doc, root: string, authorship: Authorship): AuthorField[] | undefined {
  const fields: AuthorField[] = [];
  let [characters, fits] = [0, true];
  forEachVisible(doc, root, (item, path, place) => {
    if (!fits || !isField(item)) return;
    const isKey = typeof place === "string";
    const [{ client, clock }, count] = isKey ? [item.lastId, 1] : [item.id, item.length];
    characters += count * path.reduce<number>((sum, key) => sum + String(key).length + 1, String(place).length);
    fits = fields.length + count <= FIELDS_MAX && characters <= PATH_CHARACTERS_MAX;
    if (!fits) return;
    // A container repeats the values of the plain object that it replaces, whichever user wrote those.
    const spans = doc.store.clients.has(containerMarker(client)) ? [] : authorship.get(client);
    for (const { from, to, span } of cutBy(spans, { from: clock, to: clock + count })) {
      const { by, at } = authorOf(span);
      for (let index = from - clock; index < to - clock; index++)
        fields.push({ path: [...path, isKey ? place : place + index], by, at });
    }
  });
  return fits ? fields : undefined;
}

/** The attributes and embeds of rich text are not fields. */
function isField({ content, parent }: Y.Item): boolean {
  if (parent instanceof Y.Text || parent instanceof Y.XmlFragment) return false;
  return !(content instanceof Y.ContentString || content instanceof Y.ContentEmbed);
}
