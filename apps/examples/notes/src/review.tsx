/** Reviewing the proofreader's work: its draft beside the note, with Accept and Reject, and then Undo. */
import type { ClientDocument } from "@yarrow/client";
import { X } from "lucide-react";
import { useEffect, useState } from "react";
import type { ReactNode } from "react";
import { IconButton, Problem } from "./controls.tsx";
import { TextEditor } from "./editor.tsx";
import { useAction } from "./hooks.ts";
import { SAVE_TIMEOUT_MS } from "./note-actions.ts";
import { messageOf, resultOf } from "./requests.ts";
import { callBackend, useSession } from "./session.ts";

interface Draft {
  readonly version: string;
  readonly draft: string;
}

type Step =
  | { readonly kind: "starting" }
  | ({ readonly kind: "writing" } & Draft)
  | ({ readonly kind: "written"; readonly corrections: readonly string[] } & Draft)
  | { readonly kind: "accepted"; readonly bases: object }
  | { readonly kind: "ended"; readonly message: string };

export interface Review {
  /** Undefined while the panel is closed. */
  readonly step: Step | undefined;
  readonly setStep: (step: Step | undefined) => void;
  readonly start: () => void;
  readonly call: (route: string, body?: object) => Promise<Response>;
  readonly discard: (draft: Draft) => void;
}

const ACCEPTED = "The corrections are in the note.";

export function useReview(note: ClientDocument): Review {
  const { user } = useSession();
  const [step, setStep] = useState<Step>();
  const call = (route: string, body?: object): Promise<Response> =>
    callBackend(route, { user, name: note.name, ...body });
  // If this fails, the next proofreading of the note removes the draft.
  const discard = ({ version }: Draft): void => void call("discard", { version }).catch(console.error);
  const proofread = async (): Promise<void> => {
    let current: Step = { kind: "starting" };
    setStep(current);
    // The user may reject the draft while it is being written. That ends the job with an error, which is not shown.
    const advance = (next: Step): void => {
      const expected = current;
      setStep((shown) => (shown === expected ? next : shown));
      current = next;
    };
    try {
      await note.saved({ timeoutMs: SAVE_TIMEOUT_MS });
      const draft = await resultOf<Draft>(call("draft"));
      advance({ kind: "writing", ...draft });
      const { corrections } = await resultOf<{ corrections: string[] }>(call("proofread", draft));
      if (corrections.length > 0) return advance({ kind: "written", corrections, ...draft });
      discard(draft);
      advance({ kind: "ended", message: "No mistakes found." });
    } catch (error) {
      advance({ kind: "ended", message: messageOf(error) });
    }
  };
  const isOpen = step?.kind === "starting" || step?.kind === "writing" || step?.kind === "written";
  return { step, setStep, call, discard, start: () => void (isOpen || proofread()) };
}

export function ReviewPanel({ note, review }: { note: ClientDocument; review: Review }): ReactNode {
  const { step, setStep, call, discard } = review;
  const { run, error, isBusy } = useAction();
  if (step === undefined) return undefined;
  const accept = async (draft: Draft): Promise<void> => {
    const bases = await resultOf<object>(call("accept", { version: draft.version }));
    setStep("baseBefore" in bases ? { kind: "accepted", bases } : { kind: "ended", message: ACCEPTED });
    discard(draft);
  };
  const reject = (draft: Draft): void => {
    setStep({ kind: "ended", message: "The draft was rejected." });
    discard(draft);
  };
  const undo = async (bases: object): Promise<void> => {
    await call("undo", bases);
    setStep({ kind: "ended", message: "The corrections were undone." });
  };
  const isDone = step.kind === "accepted" || step.kind === "ended";
  return (
    <aside className="review" aria-label="Proofreader">
      <header>
        <h2>Proofreader</h2>
        {isDone && <IconButton icon={X} label="Close" onClick={() => run(() => setStep(undefined))} />}
      </header>
      <p className="hint">This example follows a script, and calls no language model.</p>
      <p role="status">{describe(step)}</p>
      <Problem>{error}</Problem>
      {"draft" in step && <DraftText note={note} name={step.draft} />}
      <footer>
        {"draft" in step && <button onClick={() => run(() => reject(step))}>Reject</button>}
        {step.kind === "written" && (
          <button className="primary" aria-busy={isBusy} onClick={() => run(() => accept(step))}>
            Accept
          </button>
        )}
        {step.kind === "accepted" && (
          <button aria-busy={isBusy} onClick={() => run(() => undo(step.bases))}>
            Undo
          </button>
        )}
      </footer>
    </aside>
  );
}

function describe(step: Step): string {
  if (step.kind === "written") return step.corrections.join(", ");
  if (step.kind === "accepted") return ACCEPTED;
  return step.kind === "ended" ? step.message : "Writing a draft. You can keep typing.";
}

/** A draft is an ordinary document, so an editor shows the proofreader's words as they arrive. */
function DraftText({ note, name }: { note: ClientDocument; name: string }): ReactNode {
  const { client } = useSession();
  const [draft, setDraft] = useState<ClientDocument>();
  useEffect(() => {
    const opened = client.open(name);
    setDraft(opened);
    return () => opened.close();
  }, [client, name]);
  return draft && <TextEditor note={note} doc={draft.doc} label="Draft" editable={false} />;
}
