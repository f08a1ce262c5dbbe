/** Small components that several screens share. */
import type { LucideIcon } from "lucide-react";
import { useEffect, useRef } from "react";
import type { ComponentProps, ReactNode } from "react";
import { useAction } from "./hooks.ts";

export function IconButton(props: { icon: LucideIcon; label: string } & ComponentProps<"button">): ReactNode {
  const { icon: Icon, label, ...rest } = props;
  return (
    <button type="button" className="icon" aria-label={label} title={label} {...rest}>
      <Icon />
    </button>
  );
}

export function Problem({ children }: { children: string | undefined }): ReactNode {
  return (
    children && (
      <p className="problem" role="alert">
        {children}
      </p>
    )
  );
}

export function Time({ at }: { at: string }): ReactNode {
  const date = new Date(at);
  const isToday = date.toDateString() === new Date().toDateString();
  const text = date.toLocaleString([], isToday ? { timeStyle: "short" } : { dateStyle: "medium" });
  return <time dateTime={at}>{text}</time>;
}

export interface Question {
  readonly title: string;
  readonly text?: string;
  /** If set, the dialog asks for a line of text. */
  readonly field?: { readonly label: string; readonly value: string; readonly maxLength: number };
  readonly button: string;
  /** If this fails, the dialog stays open and shows the error. */
  readonly submit: (answer: string) => unknown;
}

/** A modal dialog. The browser's `<dialog>` keeps the focus inside it and closes it on Escape. */
export function Dialog({ question, onClose }: { question: Question; onClose: () => void }): ReactNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const input = useRef<HTMLInputElement>(null);
  const { run, error, isBusy } = useAction();
  const { title, text, field, button } = question;
  useEffect(() => {
    dialog.current?.showModal();
    input.current?.select();
  }, []);
  const submit = async (): Promise<void> => {
    await question.submit(input.current?.value.trim() ?? "");
    dialog.current?.close();
  };
  return (
    <dialog ref={dialog} aria-label={title} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          run(submit);
        }}
      >
        <h2>{title}</h2>
        {text && <p>{text}</p>}
        {field && (
          <label>
            {field.label}
            <input ref={input} required pattern=".*\S.*" defaultValue={field.value} maxLength={field.maxLength} />
          </label>
        )}
        <Problem>{error}</Problem>
        <footer>
          <button type="button" onClick={() => dialog.current?.close()}>
            Cancel
          </button>
          <button className="primary" aria-busy={isBusy}>
            {button}
          </button>
        </footer>
      </form>
    </dialog>
  );
}
