/** Conflicts: text that a concurrent edit or a deletion has hidden. The peers keep it until a user decides. */
import type { ClientDocument } from "@yarrow/client";
import type { Conflict } from "@yarrow/client/extras";
import { useConflicts } from "@yarrow/client/react";
import type { UseConflicts } from "@yarrow/client/react";
import type { ReactNode } from "react";
import { Problem, Time } from "./controls.tsx";
import { useAction, usePolling } from "./hooks.ts";
import { PREFIX, linkTo, titleOf } from "./names.ts";
import { resultOf } from "./requests.ts";
import { useSession } from "./session.ts";

/** A note that is closed or deleted sends no event, so the page polls one list for all notes. */
const REFRESH_MS = 5_000;

/** Links to the notes that have conflicts. A deleted note is in no other list. */
export function ConflictLinks(): ReactNode {
  const { api, user } = useSession();
  const load = (): Promise<{ conflicts: Conflict[] }> =>
    resultOf(api(`/conflicts?${new URLSearchParams({ prefix: PREFIX })}`));
  const conflicts = usePolling(PREFIX, load, REFRESH_MS).value?.conflicts ?? [];
  return [...new Set(conflicts.map(({ name }) => name))].map((name) => (
    <a key={name} className="conflict" href={linkTo(name)}>
      <span>{titleOf(name)}</span>
      <small>
        {conflicts.some((one) => one.name === name && one.by === user) ? "Your text" : "Some text"} was hidden
      </small>
    </a>
  ));
}

/** One banner for each hidden text, and one for all sides of a word. */
export function ConflictBanners({ note }: { note: ClientDocument }): ReactNode {
  const { conflicts, restore, dismiss } = useConflicts(useSession().client, note.name);
  return [...Map.groupBy(conflicts, ({ id, word }) => word?.group ?? id)].map(([key, sides]) => {
    const Banner = sides[0]!.word ? WordBanner : HiddenTextBanner;
    return <Banner key={key} sides={sides} restore={restore} dismiss={dismiss} />;
  });
}

interface BannerProps extends Pick<UseConflicts, "restore" | "dismiss"> {
  readonly sides: readonly Conflict[];
}

function HiddenTextBanner({ sides, restore, dismiss }: BannerProps): ReactNode {
  const { user } = useSession();
  const { run, error, isBusy } = useAction();
  const { id, kind, text, by, at } = sides[0]!;
  const whose = by === user ? "Your text" : by === null ? "This text" : `Text by ${by}`;
  return (
    <section aria-label="Conflict">
      <div className="banner conflict" role="status">
        <div>
          {whose} was hidden {kind === "deleted" ? "when this note was deleted" : "by an edit that had not seen it"} (
          <Time at={at} />
          ).
          <blockquote tabIndex={0}>{text}</blockquote>
        </div>
        <button onClick={() => run(() => dismiss(id))}>Discard</button>
        <button className="primary" aria-busy={isBusy} onClick={() => run(() => restore(id))}>
          Put it back
        </button>
      </div>
      <Problem>{error}</Problem>
    </section>
  );
}

function WordBanner({ sides, restore, dismiss }: BannerProps): ReactNode {
  const { run, error, isBusy } = useAction();
  const { id, word, current } = sides[0]!;
  return (
    <section aria-label="Conflict">
      <div className="banner conflict" role="status">
        <div>
          Two people changed one word at once, and it now reads “{word!.current}”.
          {typeof current === "string" && <blockquote tabIndex={0}>{current}</blockquote>}
        </div>
        <button onClick={() => run(() => dismiss(id))}>Keep it</button>
        {sides
          .filter((side) => side.word!.text !== null)
          .map((side) => (
            <button key={side.id} className="primary" aria-busy={isBusy} onClick={() => run(() => restore(side.id))}>
              {side.by ?? "Other"}: {side.word!.text || "(nothing)"}
            </button>
          ))}
      </div>
      <Problem>{error}</Problem>
    </section>
  );
}
