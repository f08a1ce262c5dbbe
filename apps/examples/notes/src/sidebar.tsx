/** The sidebar: the live list of notes, search, and the user's account. */
import type { ListedDocument } from "@yarrow/client";
import { LogOut, Search, SquarePen } from "lucide-react";
import { useEffect, useRef, useState } from "react";
import type { ReactNode } from "react";
import { Dialog, IconButton, Problem, Time } from "./controls.tsx";
import type { Question } from "./controls.tsx";
import { useLive } from "./hooks.ts";
import { ConflictLinks } from "./conflicts.tsx";
import { linkTo, titleOf } from "./names.ts";
import { newNote } from "./note-actions.ts";
import { Avatar } from "./people.tsx";
import { SearchResults } from "./search.tsx";
import { useSession } from "./session.ts";
import type { Session } from "./session.ts";

/** Older notes are found by searching. */
const LISTED_MAX = 200;

export function Sidebar({ current, onSignOut }: { current: string | undefined; onSignOut: () => void }): ReactNode {
  const session = useSession();
  const { documents, connection, error } = useLive(session.list);
  const [words, setWords] = useState("");
  const [question, setQuestion] = useState<Question>();
  const search = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (event.key !== "k" || !(event.ctrlKey || event.metaKey)) return;
      event.preventDefault();
      search.current?.focus();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, []);
  return (
    <aside className="sidebar">
      <header>
        <img src="/icon.svg" alt="" width={26} height={26} />
        <strong>Yarrow Notes</strong>
        <IconButton icon={SquarePen} label="New note" onClick={() => setQuestion(newNote(session))} />
      </header>
      <label className="search">
        <Search />
        <input
          ref={search}
          type="search"
          aria-label="Search"
          placeholder="Search"
          maxLength={256}
          value={words}
          onChange={(event) => setWords(event.target.value)}
        />
        <kbd>Ctrl K</kbd>
      </label>
      <nav aria-label="Notes">
        {words.trim() === "" ? (
          <>
            <ConflictLinks />
            <Recent documents={documents} current={current} />
          </>
        ) : (
          <SearchResults words={words.trim()} documents={documents} current={current} />
        )}
        {connection === "connected" && documents.length === 0 && <p className="hint">There are no notes yet.</p>}
        {connection === "refused" && <Problem>{`The server refused the list of notes: ${error?.message}`}</Problem>}
      </nav>
      <footer>
        <Avatar user={session.user} />
        <span>{session.user}</span>
        <IconButton icon={LogOut} label="Sign out" onClick={() => setQuestion(signOut(session, current, onSignOut))} />
      </footer>
      {question && <Dialog question={question} onClose={() => setQuestion(undefined)} />}
    </aside>
  );
}

function Recent(props: { documents: readonly ListedDocument[]; current: string | undefined }): ReactNode {
  const timeOf = ({ changedAt }: ListedDocument): number => (changedAt ? Date.parse(changedAt) : Number.MAX_VALUE);
  const newestFirst = props.documents.toSorted((a, b) => timeOf(b) - timeOf(a));
  return newestFirst.slice(0, LISTED_MAX).map(({ name, changedAt }) => (
    <a key={name} href={linkTo(name)} aria-current={name === props.current && "page"}>
      <strong>{titleOf(name)}</strong>
      <small>{changedAt ? <Time at={changedAt} /> : "On this device"}</small>
    </a>
  ));
}

function signOut({ client }: Session, current: string | undefined, submit: () => void): Question {
  const note = current === undefined ? undefined : client.open(current);
  const unsent = note?.state.storage === "failed" ? "are lost, because this browser cannot store them" : "stay here";
  note?.close();
  return {
    title: "Sign out?",
    text: `This sends your last edits, and then removes your notes from this device. Edits that cannot be sent ${unsent}.`,
    button: "Sign out",
    submit,
  };
}
