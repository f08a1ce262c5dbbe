/** Deletes a document or restores an earlier state. Both fail if the document is no longer as the user saw it. */
import { element } from "@yarrow/ui/element";
import { change } from "./api.ts";
import { drawChanges } from "./changes-table.ts";
import { confirmAction } from "./dialog.ts";
import { readContent, readMarkup, unlessChanged } from "./document-content.ts";
import type { Content, Moment } from "./document-content.ts";
import { printable } from "./format.ts";
import { readableText, unescapeXml } from "./rich-text.ts";
import { differences, isFields } from "./values.ts";
import type { Difference } from "./values.ts";

export function offerDeletion(shown: Content): Promise<boolean> {
  const { name } = shown;
  return confirmAction({
    title: "Delete this document?",
    body: [
      element(
        "p",
        {},
        `${printable(name)} will be deleted on all peers. You can restore it for as long as its history is kept.`,
      ),
      drawChanges(
        Object.entries(shown.roots).flatMap(([root, { kind, value }]) =>
          compareRoot(root, kind === "xml" ? readableText(value as string) : value, undefined),
        ),
        "After deleting",
      ),
    ],
    action: "Delete",
    isDestructive: true,
    write: async () => {
      await change("documents/", { method: "DELETE", query: { name }, headers: unlessChanged(shown) });
      return "The document is deleted.";
    },
  });
}

export async function offerRestore(name: string, moment: Moment, label: string, signal: AbortSignal): Promise<void> {
  const [now, past] = await Promise.all([readContent(name, undefined, signal), readContent(name, moment, signal)]);
  const changes: Difference[] = [];
  for (const root of Object.keys({ ...now.roots, ...past.roots })) {
    const current = now.roots[root];
    const earlier = past.roots[root];
    let sides = [current?.value, earlier?.value];
    if (current?.kind === "xml" || earlier?.kind === "xml") {
      const readable = sides.map((side) => (typeof side === "string" ? readableText(side, "formatted") : side));
      // The XML itself shows a difference that the readable form omits.
      if (readable[0] !== readable[1]) sides = readable;
    } else if (current?.kind === "text" && earlier?.kind === "text") {
      const markup = await Promise.all([undefined, moment].map((when) => readMarkup(name, root, when, signal)));
      if (markup[0] !== markup[1] && markup.some((xml) => xml.includes("<"))) sides = markup.map(unescapeXml);
    }
    changes.push(...compareRoot(root, sides[0], sides[1]));
  }
  const hasFields = Object.values(past.roots).some(({ kind }) => kind === "map" || kind === "array");
  const same = hasFields
    ? "Its text and values are the same as now. The formatting of a Y.Text within a field is not compared."
    : "Its text and formatting are the same as now.";
  await confirmAction({
    title: `Restore ${label}?`,
    body: [
      element("p", {}, `This is a new edit of ${printable(name)}, so its present state stays in the history.`),
      changes.length > 0 ? drawChanges(changes, "After restoring") : element("p", { class: "hint" }, same),
    ],
    action: "Restore",
    write: async () => {
      const request = { method: "POST", query: { name, ...moment }, headers: unlessChanged(now) } as const;
      const { changed } = await change<{ changed: boolean }>("revert/", request);
      return changed ? "The document is restored." : "The document already had this content.";
    },
  });
}

/** A map that only one side has is compared field by field too. */
function compareRoot(root: string, current: unknown, value: unknown): Difference[] {
  const missing = isFields(current ?? value) ? {} : undefined;
  return differences(current ?? missing, value ?? missing, [root]);
}
