/** Small components that several screens share. */
import { useFileUrl } from "@yarrow/client/react";
import { useEffect, useRef, useState } from "react";
import type { ReactNode } from "react";
import { RESULTS } from "./equipment.ts";
import type { Change } from "./equipment.ts";
import { client } from "./session.ts";

interface DialogProps {
  readonly title: string;
  readonly button: string;
  readonly children: ReactNode;
  /** It gets the trimmed text of the dialog's fields. If it fails, the dialog stays open and shows the error. */
  readonly submit: (field: (name: string) => string) => Promise<void>;
  /** Without it, the dialog cannot be cancelled. */
  readonly onClose?: () => void;
}

export function Dialog({ title, button, children, submit, onClose }: DialogProps): ReactNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const [state, setState] = useState<{ isBusy?: true; error?: string }>({});
  useEffect(() => dialog.current?.showModal(), []);
  const run = async (fields: FormData): Promise<void> => {
    setState({ isBusy: true });
    try {
      await submit((name) => (fields.get(name) as string).trim());
      if (onClose) dialog.current?.close();
    } catch (error) {
      setState({ error: (error as Error).message });
    }
  };
  return (
    <dialog ref={dialog} aria-label={title} onClose={onClose ?? (() => dialog.current?.showModal())}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void run(new FormData(event.currentTarget));
        }}
      >
        <h2>{title}</h2>
        {children}
        {state.error && <p role="alert">{state.error}</p>}
        <footer>
          {onClose && (
            <button type="button" onClick={() => dialog.current?.close()}>
              Cancel
            </button>
          )}
          <button className="primary" disabled={state.isBusy}>
            {button}
          </button>
        </footer>
      </form>
    </dialog>
  );
}

/** A record can arrive before its photo, so the hook asks until the photo is there. */
export function Photo({ name, id, by }: { name: string; id: string; by: string }): ReactNode {
  const { url } = useFileUrl(client, name, id);
  return url ? <img src={url} alt={`Photo by ${by}`} /> : <small>A photo by {by} has not arrived yet.</small>;
}

interface ChangesProps {
  readonly name: string;
  readonly fields: readonly Change[];
  /** The headings of the fields' `current` and `value`. */
  readonly headings: readonly [string, string];
}

/** Shows both values of each field side by side. */
export function Changes({ name, fields, headings }: ChangesProps): ReactNode {
  return (
    <table>
      <thead>
        <tr>
          <td />
          <th>{headings[0]}</th>
          <th>{headings[1]}</th>
        </tr>
      </thead>
      <tbody>
        {fields.map(({ path, value, current }) => (
          <tr key={String(path)}>
            <th>{path?.[0] === "photos" ? "photo" : path?.at(-1)}</th>
            <td>{show(name, path, current)}</td>
            <td>{show(name, path, value)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function show(name: string, path: Change["path"], value: unknown): ReactNode {
  const [field, key] = path ?? [];
  if (value === undefined || value === null || value === "") return <small>Empty</small>;
  if (typeof value !== "string") return JSON.stringify(value);
  if (field === "photos" && key) return <Photo name={name} id={key} by={value} />;
  return field === "checks" ? (RESULTS[value] ?? value) : <q>{value}</q>;
}
