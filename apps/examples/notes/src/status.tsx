/** The saved indicator. It says "Saved" only when every edit and picture is on a peer's disk. */
import type { ClientDocument, DocumentState } from "@yarrow/client";
import type { ReactNode } from "react";
import { useLive } from "./hooks.ts";
import { useSession } from "./session.ts";

export function Status({ note, isMissing }: { note: ClientDocument; isMissing: boolean }): ReactNode {
  const { peers, uploads } = useSession();
  const { pending, storage } = useLive(uploads);
  const pictures = pending.filter(({ name }) => name === note.name);
  const refusal = pictures.find(({ error }) => error && !["unavailable", "token"].includes(error.code))?.error;
  const own = useLive(note);
  const state = pictures.length === 0 ? own : { ...own, saved: false, ...(storage === "failed" && { storage }) };
  const [tone, text] = refusal ? ["error", "Picture not saved"] : describe(state, isMissing);
  const peer = !isMissing && state.peer && `Peer ${String.fromCharCode(65 + peers.indexOf(state.peer))}`;
  return (
    <p className="status" data-tone={tone} title={(refusal ?? state.error)?.message ?? state.peer}>
      {/* Screen readers announce problems, but not the "Saving" and "Saved" of every keystroke. */}
      <span aria-live={tone === "warning" || tone === "error" ? "polite" : "off"}>{text}</span>
      {peer && (
        <small>
          {" "}
          on {peer}
          {state.transport === "http" && " over HTTP"}
          {state.cutOffSince && `, cut off since ${new Date(state.cutOffSince).toLocaleString()}`}
        </small>
      )}
    </p>
  );
}

type Tone = "good" | "busy" | "warning" | "error";

function describe(state: DocumentState, isMissing: boolean): [Tone, string] {
  const { connection, cutOffSince, saved, loaded, storage, readOnly } = state;
  if (connection === "deleted") return ["error", "Deleted"];
  if (connection === "refused" || connection === "closed") return ["error", "Not syncing"];
  if (readOnly) return ["warning", "Read-only"];
  if (connection === "offline") {
    if (saved) return ["warning", "Offline"];
    return storage === "ready" ? ["warning", "On this device only"] : ["error", "Not saved"];
  }
  if (!loaded || (saved && connection === "connecting")) return ["busy", "Connecting"];
  if (isMissing) return ["warning", "No such note"];
  return saved ? [cutOffSince ? "warning" : "good", "Saved"] : ["busy", "Saving"];
}
