/** Conflicts: text that concurrent edits have hidden or joined. The peers keep each one until a user decides. */
import type { Conflict } from "@yarrow/client/extras";
import type { UseConflicts } from "@yarrow/client/react";
import type { MouseEvent, ReactNode } from "react";
import * as Y from "yjs";
import { Problem, Time } from "./controls.tsx";
import type { Highlight } from "./highlights.ts";
import { useAction, usePolling } from "./hooks.ts";
import { PREFIX, linkTo, titleOf } from "./names.ts";
import { resultOf } from "./requests.ts";
import { useSession } from "./session.ts";

/** A note that is closed or deleted sends no event, so the page polls one list for all notes. */
const REFRESH_MS = 5_000;

const FATES = {
  deleted: "was hidden when this note was deleted",
  orphaned: "was hidden by an edit that had not seen it",
  overwritten: "was replaced by an edit that had not seen it",
};

/** Links to the notes that have conflicts. A deleted note is in no other list. */
export function ConflictLinks(): ReactNode {
  const { api, user } = useSession();
  const load = (): Promise<{ conflicts: Conflict[] }> =>
    resultOf(api(`/conflicts?${new URLSearchParams({ prefix: PREFIX })}`));
  const conflicts = usePolling(PREFIX, load, REFRESH_MS).value?.conflicts ?? [];
  return [...Map.groupBy(conflicts, ({ name }) => name)].map(([name, ofNote]) => (
    <a key={name} className="conflict" href={linkTo(name)}>
      <span>{titleOf(name)}</span>
      <small>{summarize(ofNote, user)}</small>
    </a>
  ));
}

function summarize(conflicts: readonly Conflict[], user: string): string {
  const hidden = conflicts.filter(({ kind }) => kind !== "overwritten");
  if (hidden.length === 0) return "Has conflicting edits";
  return hidden.some(({ by }) => by === user) ? "Your text was hidden" : "Some text was hidden";
}

/** Underlines each disputed word. Its sides share one range, but each copy of a disputed paragraph has its own. */
export function underlinesOf(conflicts: readonly Conflict[]): Highlight[] {
  return conflicts.flatMap(({ word }) =>
    word ? { from: word.from, to: word.to, attributes: { "data-word": word.group } } : [],
  );
}

/** Handles a click in the text. If it was on a disputed word, that word's banner comes into view and flashes. */
export function showChoices({ target }: MouseEvent): void {
  const group = (target as Element).closest("[data-word]")?.getAttribute("data-word");
  const banner = group ? document.getElementById(group) : null;
  banner?.scrollIntoView({ block: "nearest" });
  banner?.animate({ boxShadow: ["inset 0 0 0 3px var(--warning)", "none"] }, 1_500);
}

/** One banner for each conflict, and one for all sides of a word. */
export function ConflictBanners({ conflicts, restore, dismiss }: UseConflicts): ReactNode {
  const groups = [...Map.groupBy(conflicts, ({ id, word }) => word?.group ?? id)];
  return (
    <div className="conflicts">
      {groups.length > 1 && <h2>{groups.length} conflicts</h2>}
      {groups.map(([key, sides]) => (
        <Banner key={key} sides={sides} restore={restore} dismiss={dismiss} />
      ))}
    </div>
  );
}

interface BannerProps extends Pick<UseConflicts, "restore" | "dismiss"> {
  readonly sides: readonly Conflict[];
}

function Banner({ sides, restore, dismiss }: BannerProps): ReactNode {
  const { run, error, isBusy } = useAction();
  const first = sides[0]!;
  const choices = sides.filter(({ word, unlisted }) => word?.text !== null && unlisted === undefined);
  return (
    <section id={first.word?.group} aria-label="Conflict" className="banner conflict">
      <div role="status">{first.word ? <Dispute sides={sides} /> : <Hidden conflict={first} />}</div>
      <Problem>{error}</Problem>
      {choices.map((side) => (
        <button key={side.id} aria-busy={isBusy} onClick={() => run(() => restore(side.id))}>
          <span>{labelOf(side, areCopies(sides))}</span>
        </button>
      ))}
      <button aria-busy={isBusy} onClick={() => run(() => dismiss(first.id))}>
        {first.kind === "overwritten" ? "Keep as it is" : "Discard"}
      </button>
    </section>
  );
}

function labelOf({ by, word }: Conflict, isCopy: boolean): string {
  if (!word) return "Put it back";
  if (isCopy && word.text) return `Keep ${by ?? "another user"}’s copy`;
  return `${by ?? "Other"}: ${word.text || "(nothing)"}`;
}

/** Whether several users have moved or restyled one paragraph, so that it is in several places. */
function areCopies(sides: readonly Conflict[]): boolean {
  return sides.some(({ word }) => word && !Y.compareRelativePositions(word.from, sides[0]!.word!.from));
}

function Dispute({ sides }: Pick<BannerProps, "sides">): ReactNode {
  const { word, current } = sides[0]!;
  const users = new Set(sides.map(({ by }) => by ?? "another user"));
  if (sides.length === 1) users.add("another user");
  const isRepeated = areCopies(sides);
  const result = isRepeated ? "appears more than once" : `reads “${word!.current}”`;
  return (
    <>
      Edits by {new Intl.ListFormat("en-GB").format(users)} changed the same text, which now {result}.
      {typeof current === "string" && (isRepeated || current !== word!.current) && (
        <blockquote tabIndex={0}>{current}</blockquote>
      )}
    </>
  );
}

function Hidden({ conflict: { kind, text, by, at, unlisted } }: { conflict: Conflict }): ReactNode {
  const { user } = useSession();
  if (unlisted !== undefined) return `At least ${unlisted} more words have conflicting edits. Please check the note.`;
  // In rich text, the only values that replace each other are attributes, such as a heading's level.
  const what = kind === "overwritten" ? "Formatting" : "Text";
  const whose = by === user ? `Your ${what.toLowerCase()}` : `${what} by ${by ?? "another user"}`;
  return (
    <>
      {whose} {FATES[kind]} (<Time at={at} />
      ).
      {kind !== "overwritten" && text && <blockquote tabIndex={0}>{text}</blockquote>}
    </>
  );
}
