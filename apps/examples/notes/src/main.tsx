/** The entry point. It shows the login form, or connects to Yarrow and shows the notes. */
import "@fontsource-variable/instrument-sans";
import "./styles/base.css";
import "./styles/layout.css";
import "./styles/editor.css";
import { StrictMode } from "react";
import type { ReactNode } from "react";
import { createRoot } from "react-dom/client";
import { App } from "./app.tsx";
import { Login } from "./login.tsx";
import { SessionContext, logOut, onLogout, resumeSession } from "./session.ts";
import type { Session } from "./session.ts";

const root = createRoot(document.querySelector("#app")!);

function show(screen: ReactNode): void {
  root.render(<StrictMode>{screen}</StrictMode>);
}

function showLogin(notice?: string): void {
  show(
    <main className="login">
      <Login notice={notice} onDone={() => location.reload()} />
    </main>,
  );
}

function showNotes(session: Session): void {
  // The notes leave the screen first, and the page does not reload, so this also works without a network.
  const signOut = async (): Promise<void> => {
    show(
      <main className="login">
        <p role="status">Sending your last edits and signing out…</p>
      </main>,
    );
    history.replaceState(null, "", "/");
    showLogin(await logOut(session));
  };
  onLogout(session, () => showLogin());
  show(
    <SessionContext value={session}>
      <App onSignOut={() => void signOut()} />
    </SessionContext>,
  );
}

// Service workers exist only on HTTPS and localhost.
if (import.meta.env.PROD && "serviceWorker" in navigator)
  navigator.serviceWorker.register("/sw.js").catch(console.error);

const resumed = resumeSession();
if (resumed) showNotes(resumed);
else showLogin();
