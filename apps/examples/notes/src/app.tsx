/** The main screen: the sidebar and the open note. */
import type { ClientError } from "@yarrow/client";
import { NotebookPen } from "lucide-react";
import { useState, useSyncExternalStore } from "react";
import type { MouseEvent, ReactNode } from "react";
import { useDocument, useLive } from "./hooks.ts";
import { Login } from "./login.tsx";
import { nameInUrl, onUrlChange, titleOf } from "./names.ts";
import { Note } from "./note.tsx";
import { RequestError } from "./requests.ts";
import { useSession } from "./session.ts";
import { Sidebar } from "./sidebar.tsx";

export function App({ onSignOut }: { onSignOut: () => void }): ReactNode {
  const name = useSyncExternalStore(onUrlChange, nameInUrl);
  const { user, list } = useSession();
  const { error } = useLive(list);
  /** The error that the user has answered by logging in again. It stays in the state until the client retries. */
  const [answered, setAnswered] = useState<ClientError>();
  const hasExpired = error !== answered && error?.cause instanceof RequestError && error.cause.status === 401;
  return (
    <>
      <title>{name ? `${titleOf(name)} – Yarrow Notes` : "Yarrow Notes"}</title>
      <div className="app" data-screen={name ? "note" : "list"} inert={hasExpired}>
        <a className="skip" href="#note" onClick={skipToNote}>
          Skip to the note
        </a>
        <Sidebar current={name} onSignOut={onSignOut} />
        {name ? (
          <OpenNote name={name} />
        ) : (
          <main className="empty" tabIndex={-1}>
            <NotebookPen />
            <p>Choose a note, or start a new one.</p>
          </main>
        )}
      </div>
      {hasExpired && (
        <div className="login">
          <Login user={user} onDone={() => setAnswered(error)}>
            <button type="button" onClick={onSignOut}>
              Sign out
            </button>
          </Login>
        </div>
      )}
    </>
  );
}

/** The key is the document and not its name, so that a rename leaves the editor and its cursor alone. */
function OpenNote({ name }: { name: string }): ReactNode {
  const note = useDocument(name);
  return note ? <Note key={note.doc.guid} note={note} /> : <main />;
}

function skipToNote(event: MouseEvent): void {
  // The URL's fragment selects the note, so the link must not change it.
  event.preventDefault();
  const editor = document.querySelector<HTMLElement>('.page:not([hidden]) [contenteditable="true"]');
  (editor ?? document.querySelector("main"))?.focus();
}
