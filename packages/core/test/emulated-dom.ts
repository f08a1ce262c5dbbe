/** The browser globals that a Tiptap editor needs, for the duration of one test. */
import { Window } from "happy-dom";
import { onTestFinished, vi } from "vitest";

export function emulateDom() {
  const window = new Window();
  vi.stubGlobal("window", window);
  for (const name of ["document", "getComputedStyle", "requestAnimationFrame", "MutationObserver", "DOMParser", "Node"])
    vi.stubGlobal(name, window[name]);
  onTestFinished(async () => {
    await window.happyDOM.close();
    vi.unstubAllGlobals();
  });
}
