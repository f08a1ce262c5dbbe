/** Deletes a document or restores an earlier state. Both fail if the document is no longer as the user saw it. */
import { element } from "@yarrow/ui/element";
import { change } from "./api.ts";
import { drawChanges } from "./changes-table.ts";
import { confirmAction } from "./dialog.ts";
import { compareRoots, readContent, unlessChanged } from "./document-content.ts";
import type { Content, Moment } from "./document-content.ts";
import { printable } from "./format.ts";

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
      drawChanges(compareRoots(shown.roots, {}), "After deleting"),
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
  const [now, past] = await Promise.all([
    readContent(name, undefined, signal, "formatted"),
    readContent(name, moment, signal, "formatted"),
  ]);
  await confirmAction({
    title: `Restore ${label}?`,
    body: [
      element("p", {}, `This is a new edit of ${printable(name)}, so its present state stays in the history.`),
      drawChanges(compareRoots(now.roots, past.roots), "After restoring"),
    ],
    action: "Restore",
    write: async () => {
      const request = { method: "POST", query: { name, ...moment }, headers: unlessChanged(now) } as const;
      const { changed } = await change<{ changed: boolean }>("revert/", request);
      return changed ? "The document is restored." : "The document already had this content.";
    },
  });
}
