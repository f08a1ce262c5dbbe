/** Deletes a document or restores an earlier state. Both fail if the document is no longer as the user saw it. */
import { element } from "@yarrow/ui/element";
import { change } from "./api.ts";
import { drawChanges } from "./changes-table.ts";
import { confirmAction } from "./dialog.ts";
import { readContent, unlessChanged } from "./document-content.ts";
import type { Content, Moment } from "./document-content.ts";
import { printable } from "./format.ts";
import { readableText } from "./rich-text.ts";
import { differences, isFields } from "./values.ts";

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
  const changes = Object.keys({ ...now.roots, ...past.roots }).flatMap((root) => {
    const [current, value] = [rootOf(now, root), rootOf(past, root)];
    return differences(current ?? (isFields(value) ? {} : undefined), value, [root]);
  });
  await confirmAction({
    title: `Restore ${label}?`,
    body: [
      element("p", {}, `This is a new edit of ${printable(name)}, so its present state stays in the history.`),
      changes.length > 0
        ? drawChanges(changes)
        : element("p", { class: "hint" }, "Its text and values are the same as now."),
    ],
    action: "Restore",
    write: async () => {
      const request = { method: "POST", query: { name, ...moment }, headers: unlessChanged(now) } as const;
      const { changed } = await change<{ changed: boolean }>("revert/", request);
      return changed ? "The document is restored." : "The document already had this content.";
    },
  });
}

function rootOf({ roots }: Content, name: string): unknown {
  const { kind, value } = roots[name] ?? {};
  return kind === "xml" && typeof value === "string" ? readableText(value) : value;
}
