/** Restores or dismisses a conflict. Both fail if the document is no longer as the dialog showed it. */
import { element } from "@yarrow/ui/element";
import { ask, change } from "./api.ts";
import { drawChanges } from "./changes-table.ts";
import { changesOf } from "./conflict-changes.ts";
import type { Conflict } from "./conflict-changes.ts";
import { confirmAction } from "./dialog.ts";
import { readListed, unlessChanged } from "./document-content.ts";
import { printable } from "./format.ts";
import { InputError } from "./values.ts";

interface Choice {
  readonly conflict: Conflict;
  /** All conflicts that the choice closes. A word has one for each side. */
  readonly sides: readonly Conflict[];
  readonly send: <Result>(method: "POST" | "DELETE") => Promise<Result>;
}

export async function readConflicts(name: string, signal: AbortSignal): Promise<readonly Conflict[]> {
  return (await ask<{ conflicts: Conflict[] }>("conflicts/", { query: { name }, signal })).conflicts;
}

export async function offerConflictRestore(listed: Conflict, signal: AbortSignal): Promise<void> {
  const { conflict, sides, send } = await readChoice(listed, signal);
  const sentences = [`This changes ${printable(conflict.name)} on all peers.`];
  if (conflict.kind === "deleted") sentences.push("A deleted document comes back with it.");
  if (conflict.kind === "overwritten" && !["current", "changes", "word"].some((key) => key in conflict))
    sentences.push("The present value is gone or too long to list, so only the edit's own part is shown.");
  if (sides.length > 1) sentences.push("The other edits of this word are discarded.");
  await confirmAction({
    title: "Restore this edit?",
    body: [element("p", {}, sentences.join(" ")), drawChanges(changesOf(conflict), "After restoring")],
    action: "Restore",
    write: async () => {
      await send("POST");
      return "The edit is restored.";
    },
  });
}

export async function offerDismissal(listed: Conflict, signal: AbortSignal): Promise<void> {
  const { conflict, sides, send } = await readChoice(listed, signal);
  const discarded = sides.length > 1 ? "All edits of this word are" : "The hidden edit is";
  await confirmAction({
    title: "Dismiss this conflict?",
    body: [
      element("p", {}, `${printable(conflict.name)} stays as it is now. ${discarded} discarded on all peers.`),
      drawChanges(sides.flatMap(changesOf), "Discarded"),
    ],
    action: "Dismiss",
    isDestructive: true,
    write: async () => {
      const { dismissed } = await send<{ dismissed: boolean }>("DELETE");
      return dismissed ? "The conflict is dismissed." : "This conflict had already been resolved.";
    },
  });
}

/** The fingerprint is read first, so that it is never newer than the values in the dialog. */
async function readChoice({ name, id }: Conflict, signal: AbortSignal): Promise<Choice> {
  const headers = unlessChanged(await readListed(name, signal));
  const all = await readConflicts(name, signal);
  const conflict = all.find((one) => one.id === id);
  if (conflict === undefined) throw new InputError("This conflict has already been resolved.");
  const group = conflict.word?.group;
  return {
    conflict,
    sides: group === undefined ? [conflict] : all.filter(({ word }) => word?.group === group),
    send: (method) => change("conflicts/", { method, query: { name, conflict: id }, headers }),
  };
}
