/** Shows the user to others exactly while the page is shown. */
import type { ClientDocument } from "../base/api.ts";

/** The global object is an event target in pages and workers, but not in Node.js. */
const page = globalThis as Partial<EventTarget> & { readonly event?: Event };

/**
 * Removes the local awareness state when the user leaves the page, and restores it, after calling `returned`, when the
 * page comes back from the back/forward cache.
 *
 * The end of the connection is not enough: a cached page keeps its socket, and the user's other tabs repeat its state.
 * The connection is left open, because the application's own `pagehide` listeners may still make edits.
 */
export function followPage(note: ClientDocument, returned: () => void): void {
  const { provider } = note;
  const { awareness } = provider;
  const abort = new AbortController();
  const { signal } = abort;
  // An earlier listener may have removed the state when `pagehide` arrives here.
  let shown = awareness.getLocalState();
  awareness.on("destroy", () => abort.abort());
  awareness.on("update", () => {
    const state = awareness.getLocalState();
    const during = !state && shown && !signal.aborted && page.event?.type;
    // Lexical removes the state at this event, but the page stays if the link is a download or the user cancels.
    if (during === "beforeunload") awareness.setLocalState(shown);
    else if (during !== "pagehide") shown = state;
  });
  const hide = (): void => {
    const state = shown;
    const show = (): void => {
      returned();
      awareness.setLocalState(awareness.getLocalState() ?? state);
    };
    // An HTTP connection ends itself now. A request that the browser cuts short could make it look broken instead,
    // and the peer would keep the state for a reconnection.
    const { wsconnected } = provider;
    provider.wsconnected &&= note.state.transport !== "http";
    awareness.setLocalState(null);
    provider.wsconnected = wsconnected;
    page.addEventListener!("pageshow", show, { signal, once: true });
  };
  page.addEventListener?.("pagehide", hide, { signal });
}
