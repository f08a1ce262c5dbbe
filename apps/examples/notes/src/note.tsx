/** The open note: its header, its text or a saved version of it, and the history or review panel. */
import type { ClientDocument, DocumentState } from "@yarrow/client";
import { useConflicts } from "@yarrow/client/react";
import { ChevronLeft, Copy, Download, Ellipsis, History, PenLine, SpellCheck, Trash2 } from "lucide-react";
import { useEffect, useEffectEvent, useMemo, useRef, useState } from "react";
import type { ReactNode, RefObject } from "react";
import { ConflictBanners, showChoices, underlinesOf } from "./conflicts.tsx";
import { Dialog, IconButton, Problem } from "./controls.tsx";
import type { Question } from "./controls.tsx";
import { TextEditor } from "./editor.tsx";
import type { Highlight } from "./highlights.ts";
import { HistoryPanel, VersionView, colorsOf, useAuthors } from "./history.tsx";
import type { Version } from "./history.tsx";
import { useAction, useIsEmpty, useLive } from "./hooks.ts";
import { linkTo, titleOf } from "./names.ts";
import { copyOrRename, deleteNote, exportMarkdown } from "./note-actions.ts";
import { People } from "./people.tsx";
import { pathOf, resultOf } from "./requests.ts";
import { ReviewPanel, useReview } from "./review.tsx";
import { useSession } from "./session.ts";
import { Status } from "./status.tsx";

export function Note({ note }: { note: ClientDocument }): ReactNode {
  const state = useLive(note);
  const isEmpty = useIsEmpty(note);
  const isMissing = state.loaded && isEmpty;
  useRedirect(note, isMissing);
  const [showsHistory, setShowsHistory] = useState(false);
  const [version, setVersion] = useState<Version>();
  const authors = useAuthors(showsHistory ? note.name : undefined, version);
  const conflictList = useConflicts(useSession().client, note.name);
  const { conflicts } = conflictList;
  const highlights = useMemo(() => [...colorsOf(authors), ...underlinesOf(conflicts)], [authors, conflicts]);
  const exists = state.connection !== "deleted";
  const closeHistory = (): void => {
    setShowsHistory(false);
    setVersion(undefined);
  };
  const historyButton = useRef<HTMLButtonElement>(null);
  useEscape(showsHistory, historyButton, closeHistory);
  const review = useReview(note);
  const proofread = (): void => {
    closeHistory();
    review.start();
  };
  return (
    <main className="note" tabIndex={-1}>
      <header>
        <a className="icon back" href="#" aria-label="All notes">
          <ChevronLeft />
        </a>
        <Status note={note} isMissing={isMissing} />
        <People note={note} />
        {exists && (
          <>
            <button
              ref={historyButton}
              className="quiet"
              aria-expanded={showsHistory}
              onClick={showsHistory ? closeHistory : () => setShowsHistory(true)}
            >
              <History /> <span>History</span>
            </button>
            <Actions note={note} onProofread={proofread} />
          </>
        )}
      </header>
      <article>
        <Problem>{problemOf(state)}</Problem>
        {!version && <ConflictBanners {...conflictList} />}
        {version && (
          <VersionView key={version.id} {...{ note, version, authors }} onClose={() => setVersion(undefined)} />
        )}
        {/* The editor stays mounted behind a version, so that it keeps its selection and its undo history. */}
        <Page note={note} isMissing={isMissing} isHidden={version !== undefined} highlights={highlights} />
      </article>
      {exists && showsHistory && (
        <HistoryPanel note={note} authors={authors} selected={version} onSelect={setVersion} />
      )}
      {exists && !showsHistory && <ReviewPanel note={note} review={review} />}
    </main>
  );
}

interface PageProps {
  readonly note: ClientDocument;
  readonly isMissing: boolean;
  readonly isHidden: boolean;
  readonly highlights: readonly Highlight[];
}

function Page({ note, isMissing, isHidden, highlights }: PageProps): ReactNode {
  const { connection, loaded, readOnly } = useLive(note);
  const isEmpty = useIsEmpty(note);
  // A note that was created offline has content, although none has been loaded.
  const hasText = loaded || !isEmpty;
  const exists = connection !== "deleted";
  const editable = exists && !readOnly;
  return (
    <div className="page" hidden={isHidden} onClick={showChoices}>
      <h1>{titleOf(note.name)}</h1>
      {isMissing && exists && <p className="hint">No note has this title. Start writing to create one.</p>}
      {hasText && (
        <TextEditor note={note} doc={note.doc} provider={note.provider} editable={editable} highlights={highlights} />
      )}
      {!hasText && connection === "offline" && (
        <p className="hint">This note is not on this device yet. It will load when you are online.</p>
      )}
    </div>
  );
}

/** Closes an open panel on Escape, and returns the focus to its button unless the user is typing. */
function useEscape(isOpen: boolean, button: RefObject<HTMLElement | null>, onClose: () => void): void {
  const close = useEffectEvent(onClose);
  useEffect(() => {
    if (!isOpen) return undefined;
    const onKey = (event: KeyboardEvent): void => {
      // Escape closes a dialog or menu first.
      if (event.key !== "Escape" || document.querySelector("dialog[open], :popover-open")) return;
      if (!document.activeElement?.closest(".tiptap, .sidebar")) button.current?.focus();
      close();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [isOpen, button]);
}

/** Sends an old link on to the note's new title. */
function useRedirect(note: ClientDocument, isMissing: boolean): void {
  const { api } = useSession();
  useEffect(() => {
    if (!isMissing) return undefined;
    const abort = new AbortController();
    resultOf<{ to: string | null }>(api(pathOf("rename", note.name), { signal: abort.signal })).then(
      ({ to }) => to && location.replace(linkTo(to)),
      // The page already says that the note is missing.
      () => {},
    );
    return () => abort.abort();
  }, [api, note, isMissing]);
}

function problemOf({ connection, saved, storage, error }: DocumentState): string | undefined {
  if (connection === "deleted") return `This note was deleted.${saved ? "" : " Your unsaved edits have been kept."}`;
  if (connection === "refused") return `The server refused this note: ${error?.message}`;
  if (storage === "failed") return "This browser cannot store notes. Keep this tab open until your edits are saved.";
  return undefined;
}

function Actions({ note, onProofread }: { note: ClientDocument; onProofread: () => void }): ReactNode {
  const session = useSession();
  const [question, setQuestion] = useState<Question>();
  const download = useAction();
  return (
    <>
      <button className="quiet" onClick={onProofread}>
        <SpellCheck /> <span>Proofread</span>
      </button>
      <IconButton icon={Ellipsis} label="More" popoverTarget="more" />
      <div id="more" className="menu" popover="auto" onClick={(event) => event.currentTarget.hidePopover()}>
        <button onClick={() => download.run(() => exportMarkdown(session, note))}>
          <Download /> Export as Markdown
        </button>
        <button onClick={() => setQuestion(copyOrRename("rename", session, note))}>
          <PenLine /> Rename
        </button>
        <button onClick={() => setQuestion(copyOrRename("copy", session, note))}>
          <Copy /> Duplicate
        </button>
        <button onClick={() => setQuestion(deleteNote(session, note))}>
          <Trash2 /> Delete
        </button>
      </div>
      <div role="status">{download.error && <p className="toast">{download.error}</p>}</div>
      {question && <Dialog question={question} onClose={() => setQuestion(undefined)} />}
    </>
  );
}
