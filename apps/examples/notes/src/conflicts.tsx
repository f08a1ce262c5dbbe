/** Conflicts: text that a concurrent edit or a deletion has hidden. The peers keep it until a user decides. */
import type { ClientDocument } from "@yarrow/client";
import { useEffect, useState } from "react";
import type { ReactNode } from "react";
import { Problem, Time } from "./controls.tsx";
import { useAction, usePolling } from "./hooks.ts";
import { PREFIX, linkTo, titleOf } from "./names.ts";
import { pathOf, resultOf, succeeded } from "./requests.ts";
import { useSession } from "./session.ts";

export interface Conflict {
  readonly id: string;
  readonly name: string;
  readonly kind: "orphaned" | "overwritten" | "deleted";
  readonly text: string;
  readonly by: string | null;
  readonly at: string;
}

/** A note that is closed or deleted sends no event, so the page polls one list for all notes. */
const REFRESH_MS = 5_000;

/** The conflicts of all notes, and a function that reloads them at once. */
export function useConflicts(): readonly [readonly Conflict[], () => void] {
  const { api } = useSession();
  const [round, setRound] = useState(0);
  const [reload] = useState(() => () => setRound((before) => before + 1));
  const load = (): Promise<{ conflicts: Conflict[] }> =>
    resultOf(api(`/conflicts?${new URLSearchParams({ prefix: PREFIX })}`));
  return [usePolling(String(round), load, REFRESH_MS).value?.conflicts ?? [], reload];
}

/** Links to the notes that have conflicts. A deleted note is in no other list. */
export function ConflictLinks({ conflicts }: { conflicts: readonly Conflict[] }): ReactNode {
  const { user } = useSession();
  return [...new Set(conflicts.map(({ name }) => name))].map((name) => (
    <a key={name} className="conflict" href={linkTo(name)}>
      <span>{titleOf(name)}</span>
      <small>
        {conflicts.some((one) => one.name === name && one.by === user) ? "Your text" : "Some text"} was hidden
      </small>
    </a>
  ));
}

interface BannersProps {
  readonly note: ClientDocument;
  readonly conflicts: readonly Conflict[];
  readonly onChanged: () => void;
}

export function ConflictBanners({ note, conflicts, onChanged }: BannersProps): ReactNode {
  useEffect(() => note.on("conflicts", onChanged), [note, onChanged]);
  return conflicts
    .filter(({ name }) => name === note.name)
    .map((conflict) => <Banner key={conflict.id} conflict={conflict} onResolved={onChanged} />);
}

function Banner({ conflict, onResolved }: { conflict: Conflict; onResolved: () => void }): ReactNode {
  const { api, user } = useSession();
  const { run, error, isBusy } = useAction();
  const { id, name, kind, text, by, at } = conflict;
  const resolve = (method: "POST" | "DELETE") => (): void =>
    run(() => succeeded(api(pathOf("conflicts", name, { conflict: id }), { method })).then(onResolved));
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
        <button onClick={resolve("DELETE")}>Discard</button>
        <button className="primary" aria-busy={isBusy} onClick={resolve("POST")}>
          Put it back
        </button>
      </div>
      <Problem>{error}</Problem>
    </section>
  );
}
