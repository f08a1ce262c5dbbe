/** The entry point. It shows the login form, or connects to Yarrow and shows the notes. */
import "@fontsource-variable/instrument-sans";
import "./styles/base.css";
import "./styles/layout.css";
import "./styles/editor.css";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { App } from "./app.tsx";
import { Login } from "./login.tsx";
import { SessionContext, resumeSession } from "./session.ts";

// Service workers exist only on HTTPS and localhost.
if (import.meta.env.PROD && "serviceWorker" in navigator)
  navigator.serviceWorker.register("/sw.js").catch(console.error);

const session = resumeSession();

createRoot(document.querySelector("#app")!).render(
  <StrictMode>
    {session ? (
      <SessionContext value={session}>
        <App />
      </SessionContext>
    ) : (
      <main className="login">
        <Login onDone={() => location.reload()} />
      </main>
    )}
  </StrictMode>,
);
