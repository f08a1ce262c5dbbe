/** Restores or dismisses a conflict. Both fail if the document is no longer as the dialog showed it. */
import { element } from "@yarrow/ui/element";
import { ApiError, ask, change } from "./api.ts";
import { drawChanges } from "./changes-table.ts";
import { changesOf } from "./conflict-changes.ts";
import type { Conflict } from "./conflict-changes.ts";
import { confirmAction } from "./dialog.ts";
import { compareRoots, readContent, readListed, unlessChanged } from "./document-content.ts";
import type { Content } from "./document-content.ts";
import { printable } from "./format.ts";
import { InputError } from "./values.ts";
import type { Difference } from "./values.ts";

interface Choice {
  readonly conflict: Conflict;
  /** All conflicts that the choice closes. A word has one for each side. */
  readonly sides: readonly Conflict[];
  readonly isAlive: boolean;
  readonly send: (method: "POST" | "DELETE") => Promise<void>;
}

const RESOLVED = "This conflict has already been resolved elsewhere, so nothing was changed.";

export async function readConflicts(name: string, signal: AbortSignal): Promise<readonly Conflict[]> {
  return (await ask<{ conflicts: Conflict[] }>("conflicts/", { query: { name }, signal })).conflicts;
}

/** False if the conflict is open, or if the peer cannot tell. */
export async function isResolved({ name, id }: Conflict, signal?: AbortSignal): Promise<boolean> {
  try {
    const listed = await ask<{ conflicts: Conflict[]; unreadable?: string[] }>("conflicts/", {
      query: { name },
      signal,
    });
    return listed.unreadable === undefined && !listed.conflicts.some((one) => one.id === id);
  } catch (error) {
    if (error instanceof ApiError) return false;
    throw error;
  }
}

export async function offerConflictRestore(listed: Conflict, signal: AbortSignal): Promise<void> {
  const { conflict, sides, isAlive, send } = await readChoice(listed, signal);
  const changes = await previewOf(conflict, isAlive, signal);
  const sentences = [`This changes ${printable(conflict.name)} on all peers.`];
  if (!isAlive) sentences.push("The deleted document comes back with it.");
  if (changes === undefined) sentences.push("The peer cannot preview the result, so only the edit itself is shown.");
  if (sides.length > 1) sentences.push("The other edits of this text are discarded.");
  await confirmAction({
    title: "Restore this edit?",
    body: [element("p", {}, sentences.join(" ")), drawChanges(changes ?? changesOf(conflict), "After restoring")],
    action: "Restore",
    write: async () => {
      await send("POST");
      return "The edit is restored.";
    },
  });
}

export async function offerDismissal(listed: Conflict, signal: AbortSignal): Promise<void> {
  const { conflict, sides, isAlive, send } = await readChoice(listed, signal);
  // Restoring would bring back all of a deleted document, but dismissing discards only the edit.
  const previews = isAlive ? await Promise.all(sides.map((side) => previewOf(side, isAlive, signal))) : [];
  const changes = sides.flatMap((side, index) => (previews[index]?.length ? previews[index] : changesOf(side)));
  const discarded = sides.length > 1 ? "All edits of this text are" : "The edit is";
  await confirmAction({
    title: "Dismiss this conflict?",
    body: [
      element("p", {}, `${printable(conflict.name)} stays as it is now. ${discarded} discarded on all peers.`),
      drawChanges(changes, "Discarded"),
    ],
    action: "Dismiss",
    isDestructive: true,
    write: async () => {
      await send("DELETE");
      return "The conflict is dismissed.";
    },
  });
}

/** The fingerprint is read first, so that it is never newer than the values in the dialog. */
async function readChoice({ name, id }: Conflict, signal: AbortSignal): Promise<Choice> {
  const document = await readListed(name, signal);
  const headers = unlessChanged(document);
  const all = await readConflicts(name, signal);
  const conflict = all.find((one) => one.id === id);
  if (conflict === undefined) throw new InputError(RESOLVED);
  const group = conflict.word?.group;
  return {
    conflict,
    sides: group === undefined ? [conflict] : all.filter(({ word }) => word?.group === group),
    isAlive: document?.state === "alive",
    send: async (method) => {
      const request = { method, query: { name, conflict: id }, headers };
      const { dismissed } = await change<{ dismissed?: boolean }>("conflicts/", request).catch(
        async (error: unknown) => {
          throw isOutdated(error) && (await isResolved(conflict)) ? new InputError(RESOLVED) : error;
        },
      );
      if (dismissed === false) throw new InputError(RESOLVED);
    },
  };
}

/** After another user's choice, the peer answers that the document has changed, or that the conflict is unknown. */
function isOutdated(error: unknown): boolean {
  return error instanceof ApiError && (error.status === 412 || error.code === "YARROW_CONFLICT_NOT_FOUND");
}

/**
 * What restoring would change in the document, which a listed conflict shows without formatting or long surroundings.
 * Undefined if the peer refuses, as for an edit that has no place. The user must still be able to dismiss that.
 */
async function previewOf(
  { name, id }: Conflict,
  isAlive: boolean,
  signal: AbortSignal,
): Promise<Difference[] | undefined> {
  try {
    const [now, restored] = await Promise.all([
      isAlive ? readContent(name, undefined, signal, "formatted") : undefined,
      ask<Pick<Content, "roots">>("conflicts/", { query: { name, preview: id }, signal }),
    ]);
    return compareRoots(now?.roots ?? {}, restored.roots);
  } catch (error) {
    if (error instanceof ApiError) return undefined;
    throw error;
  }
}
