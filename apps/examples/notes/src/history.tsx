/** Version history: the panel with authors and saved versions, and the read-only view of one version. */
import type { ClientDocument } from "@yarrow/client";
import type { PeerFetch } from "@yarrow/client/extras";
import { Plus } from "lucide-react";
import { useEffect, useMemo, useState } from "react";
import type { ReactNode } from "react";
import * as Y from "yjs";
import { Dialog, IconButton, Problem, Time } from "./controls.tsx";
import type { Question } from "./controls.tsx";
import { TextEditor } from "./editor.tsx";
import type { Highlight } from "./highlights.ts";
import { useAction, usePolling } from "./hooks.ts";
import { titleOf } from "./names.ts";
import { restoreVersion, saveVersion } from "./note-actions.ts";
import { colorOf } from "./people.tsx";
import { pathOf, resultOf } from "./requests.ts";
import { useSession } from "./session.ts";

export interface Version {
  readonly id: string;
  readonly label: string;
  readonly by: string | null;
  readonly at: string;
  /** Whether it holds edits that a deletion had not seen. */
  readonly kept: boolean;
}

/** A passage by one user, from a peer's `/authors` route. */
interface AuthorRun {
  readonly by: string | null;
  readonly text: string;
  readonly start: unknown;
  readonly end: unknown;
}

type Runs = readonly AuthorRun[] | undefined;

/** Authors and versions are not part of the Yjs document, so the open panel polls for them. */
const REFRESH_MS = 2_000;

/** The authors of a version, or of the current text. Without a name, nothing is requested. */
export function useAuthors(name: string | undefined, version: Version | undefined): Runs {
  const { api } = useSession();
  const path = name ? pathOf("authors", name, version && { version: version.id }) : "";
  const load = async (): Promise<{ runs?: Runs }> => (path ? resultOf(api(path)) : {});
  return usePolling(path, load, REFRESH_MS).value?.runs;
}

/** Colours each passage by its author. */
export function colorsOf(runs: Runs = []): Highlight[] {
  return runs.flatMap(({ by, start, end }) => {
    if (by === null) return [];
    const attributes = { class: "author", title: by, style: `--author: ${colorOf(by)}` };
    return { from: Y.createRelativePositionFromJSON(start), to: Y.createRelativePositionFromJSON(end), attributes };
  });
}

interface PanelProps {
  readonly note: ClientDocument;
  readonly authors: Runs;
  readonly selected: Version | undefined;
  readonly onSelect: (version: Version | undefined) => void;
}

export function HistoryPanel({ note, authors, selected, onSelect }: PanelProps): ReactNode {
  const { api } = useSession();
  const [question, setQuestion] = useState<Question>();
  const load = (): Promise<{ versions: Version[] }> => resultOf(api(pathOf("versions", note.name)));
  // Reload at once when the dialog or a version closes, because either may have added a version.
  const { value, error } = usePolling(`${question?.title}/${selected?.id}`, load, REFRESH_MS);
  const save: Question = {
    title: "Save version",
    field: { label: "Name", value: "", maxLength: 100 },
    button: "Save",
    submit: (label) => saveVersion(api, note, label),
  };
  return (
    <aside className="history" aria-label="History">
      <header>
        <h2>Versions</h2>
        <IconButton icon={Plus} label="Save version" onClick={() => setQuestion(save)} />
      </header>
      <Problem>{error}</Problem>
      <div className="versions">
        <button aria-current={selected === undefined} onClick={() => onSelect(undefined)}>
          <strong>Current text</strong>
          <small>Now</small>
        </button>
        {value?.versions.map((version) => (
          <button key={version.id} aria-current={version.id === selected?.id} onClick={() => onSelect(version)}>
            <strong>{version.label}</strong>
            <small>
              <Time at={version.at} /> {version.by && `by ${version.by}`}
            </small>
          </button>
        ))}
      </div>
      {authors && authors.length > 0 && <Authors runs={authors} />}
      {question && <Dialog question={question} onClose={() => setQuestion(undefined)} />}
    </aside>
  );
}

/** The legend for the colours, with each author's share of the text. */
function Authors({ runs }: { runs: readonly AuthorRun[] }): ReactNode {
  const lengths = new Map<string | null, number>();
  for (const { by, text } of runs) lengths.set(by, (lengths.get(by) ?? 0) + text.length);
  const total = [...lengths.values()].reduce((sum, length) => sum + length, 0);
  const largestFirst = [...lengths].sort((a, b) => b[1] - a[1]);
  return (
    <>
      <header>
        <h2>Authors</h2>
      </header>
      <ul className="authors">
        {largestFirst.map(([by, length]) => (
          <li key={by ?? ""}>
            <i style={by === null ? undefined : { background: colorOf(by) }} />
            <span>{by ?? "Unknown"}</span>
            <small>{Math.max(1, Math.round((100 * length) / total))}%</small>
          </li>
        ))}
      </ul>
    </>
  );
}

interface VersionProps {
  readonly note: ClientDocument;
  readonly version: Version;
  readonly authors: Runs;
  readonly onClose: () => void;
}

export function VersionView({ note, version, authors, onClose }: VersionProps): ReactNode {
  const { api } = useSession();
  const [doc, setDoc] = useState<Y.Doc>();
  const [loadError, setLoadError] = useState<string>();
  const { run, error, isBusy } = useAction();
  useEffect(() => {
    readVersion(api, note.name, version.id).then(setDoc, ({ message }: Error) => setLoadError(message));
  }, [api, note, version.id]);
  const highlights = useMemo(() => colorsOf(authors), [authors]);
  const restore = (): void => run(() => restoreVersion(api, note, version).then(onClose));
  return (
    <>
      <div className="banner">
        <span>
          Viewing <strong>{version.label}</strong>
        </span>
        <button onClick={onClose}>Back</button>
        <button className="primary" aria-busy={isBusy} onClick={restore}>
          Restore
        </button>
      </div>
      <Problem>{error ?? loadError}</Problem>
      <div className="page">
        <h1>{titleOf(note.name)}</h1>
        {doc && <TextEditor note={note} doc={doc} editable={false} highlights={highlights} />}
      </div>
    </>
  );
}

async function readVersion(api: PeerFetch, name: string, version: string): Promise<Y.Doc> {
  const { update } = await resultOf<{ update: string }>(api(pathOf("past", name, { version })));
  const bytes = Uint8Array.from(atob(update), (character) => character.charCodeAt(0));
  const doc = new Y.Doc();
  Y.applyUpdate(doc, bytes);
  return doc;
}
