/**
 * A browser freezes pages in the background. Chromium still gives a frozen page the messages of other tabs, but no results
 * of IndexedDB. A transaction that needs the page, or a connection that it keeps open, would block those tabs.
 */

/** They run after the application's own listeners, which may still make changes. */
export const freezeListeners = new Set<() => void>();
/** Resolves when the last freeze has ended. */
export let resumed: Promise<unknown> | undefined;

function freeze(): void {
  resumed = new Promise((resolve) => document.addEventListener("resume", resolve, { once: true }));
  freezeListeners.forEach((listener) => listener());
}

// The event passes the window before it reaches the document, so `freeze` becomes the last listener there.
globalThis.addEventListener?.(
  "freeze",
  ({ target }) => target === document && document.addEventListener("freeze", freeze, { once: true }),
  true,
);
