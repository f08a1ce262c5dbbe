/** The login form. */
import { useState } from "react";
import type { ReactNode } from "react";
import { Problem } from "./controls.tsx";
import { useAction } from "./hooks.ts";
import { logIn } from "./session.ts";

interface Props {
  /** It is set when a session has expired, and the same user must log in again. */
  readonly user?: string;
  readonly notice?: string | undefined;
  readonly onDone: () => void;
  readonly children?: ReactNode;
}

export function Login({ user, notice, onDone, children }: Props): ReactNode {
  const [name, setName] = useState(user ?? "");
  const [password, setPassword] = useState("");
  const { run, error, isBusy } = useAction();
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        run(() => logIn(name, password).then(onDone));
      }}
    >
      <img src="/icon.svg" alt="" width={44} height={44} />
      <h1>{user ? "Sign in again" : "Yarrow Notes"}</h1>
      <p>{user ? "Your session has expired. Your edits are kept." : "Write together, online or offline."}</p>
      {notice && (
        <p className="notice" role="status">
          {notice}
        </p>
      )}
      <label>
        Name
        <input
          required
          autoFocus={!user}
          readOnly={Boolean(user)}
          autoComplete="username"
          value={name}
          onChange={(event) => setName(event.target.value)}
        />
      </label>
      <label>
        Password
        <input
          required
          autoFocus={Boolean(user)}
          type="password"
          autoComplete="current-password"
          value={password}
          onChange={(event) => setPassword(event.target.value)}
        />
      </label>
      <Problem>{error}</Problem>
      <button className="primary" aria-busy={isBusy}>
        Sign in
      </button>
      {children}
      <small>
        Use any name. The default password is <code>yarrow</code>.
      </small>
    </form>
  );
}
