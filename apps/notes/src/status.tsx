/** The saved indicator. It says "Saved" only when every edit is on a peer's disk. */
import type { ClientDocument, DocumentState } from "@yarrow/core/client";
import { useEffect } from "react";
import type { ReactNode } from "react";
import { useLive } from "./hooks.ts";
import { useSession } from "./session.ts";

export function Status({ note, isMissing }: { note: ClientDocument; isMissing: boolean }): ReactNode {
  const { peers } = useSession();
  const state = useLive(note);
  const [tone, text] = describe(state, isMissing);
  const peer = !isMissing && state.peer && `Peer ${String.fromCharCode(65 + peers.indexOf(state.peer))}`;
  const isOnlyInMemory = !state.saved && state.storage === "failed";
  useEffect(() => {
    if (!isOnlyInMemory) return undefined;
    addEventListener("beforeunload", askBeforeLeaving);
    return () => removeEventListener("beforeunload", askBeforeLeaving);
  }, [isOnlyInMemory]);
  return (
    <p className="status" data-tone={tone} title={state.error?.message ?? state.peer}>
      {/* Screen readers announce problems, but not the "Saving" and "Saved" of every keystroke. */}
      <span aria-live={tone === "warning" || tone === "error" ? "polite" : "off"}>{text}</span>
      {peer && (
        <small>
          {" "}
          on {peer}
          {state.transport === "http" && " over HTTP"}
        </small>
      )}
    </p>
  );
}

type Tone = "good" | "busy" | "warning" | "error";

function describe({ connection, saved, loaded, storage, readOnly }: DocumentState, isMissing: boolean): [Tone, string] {
  if (connection === "deleted") return ["error", "Deleted"];
  if (connection === "refused" || connection === "closed") return ["error", "Not syncing"];
  if (readOnly) return ["warning", "Read-only"];
  if (connection === "offline") {
    if (saved) return ["warning", "Offline"];
    return storage === "ready" ? ["warning", "On this device only"] : ["error", "Not saved"];
  }
  if (!loaded || (saved && connection === "connecting")) return ["busy", "Connecting"];
  if (isMissing) return ["warning", "No such note"];
  return saved ? ["good", "Saved"] : ["busy", "Saving"];
}

function askBeforeLeaving(event: Event): void {
  event.preventDefault();
}
