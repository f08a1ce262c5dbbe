/** The inspector's page: the list of equipment, and the open record. A phone shows one of them at a time. */
import { useState, useSyncExternalStore } from "react";
import type { ReactNode } from "react";
import { createRoot } from "react-dom/client";
import { Conflicts } from "./conflicts.tsx";
import { Dialog } from "./controls.tsx";
import { nameInUrl } from "./equipment.ts";
import { Form, Missing } from "./form.tsx";
import { Header } from "./header.tsx";
import { List } from "./list.tsx";
import { signIn, useEquipment, user } from "./session.ts";

function App(): ReactNode {
  const { records, connection, error } = useEquipment();
  const name = useSyncExternalStore(onHashChange, nameInUrl);
  const [failure, setFailure] = useState<Error>();
  const record = records.find((one) => one.name === name);
  return (
    <div className="app" data-screen={name ? "record" : "list"}>
      <Header {...{ name, failure, setFailure }} />
      <List current={name} />
      <main key={name}>
        {!name && <p className="empty">Choose a piece of equipment, or search for a new tag to add one.</p>}
        {name && (record ? <Form name={name} value={record.value} onError={setFailure} /> : <Missing name={name} />)}
        {/* They come last, so that a new one does not move the form. */}
        {name && <Conflicts name={name} counted={record?.conflicts ?? 0} />}
      </main>
      {connection === "refused" && error?.code === "denied" && <SignIn />}
    </div>
  );
}

/** The name stays once it is set, because the device keeps unsent work under it. */
function SignIn(): ReactNode {
  const code = new URLSearchParams(location.search).get("code") ?? "";
  return (
    <Dialog title="Inspection" button="Sign in" submit={(field) => signIn(field("user"), field("code"))}>
      <p>
        {user ? "The access code is no longer valid. Your changes are kept." : "Check equipment, online or offline."}
      </p>
      <label>
        Name
        <input name="user" required pattern=".*\S.*" maxLength={40} defaultValue={user} readOnly={user !== ""} />
      </label>
      <label>
        Access code
        <input name="code" required autoComplete="off" autoCapitalize="none" defaultValue={code} />
      </label>
    </Dialog>
  );
}

function onHashChange(changed: () => void): () => void {
  addEventListener("hashchange", changed);
  return () => removeEventListener("hashchange", changed);
}

// Browsers offer service workers only over HTTPS and on this machine.
if (isSecureContext) navigator.serviceWorker.register("/service-worker.js").catch(console.error);
createRoot(document.querySelector("#root")!).render(user ? <App /> : <SignIn />);
