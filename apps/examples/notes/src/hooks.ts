/** React hooks for Yarrow's documents and for requests. */
import type { ClientDocument, Subscribable } from "@yarrow/client";
import { useCallback, useEffect, useEffectEvent, useState, useSyncExternalStore } from "react";
import { linkTo } from "./names.ts";
import { messageOf } from "./requests.ts";
import { useSession } from "./session.ts";

/** The current state of a document or a list. */
export function useLive<State>(source: Subscribable<State>): State {
  return useSyncExternalStore(source.subscribe, source.getState);
}

/**
 * Keeps a document open while the component is mounted, and moves the page's URL along when it is renamed. A deleted
 * document stays on screen until the name has new content. That may already be so, if its text came from an offline copy.
 */
export function useDocument(name: string): ClientDocument | undefined {
  const { client, list } = useSession();
  const [note, setNote] = useState<ClientDocument>();
  useEffect(() => {
    let release: () => void;
    const open = (isShown: boolean): void => {
      const opened = client.open(name);
      const show = (): void => setNote(opened);
      const reopen = (): void => {
        release();
        open(false);
      };
      let hasSynced = opened.state.connection === "connected";
      const listeners = [
        opened.subscribe(({ connection }) => (hasSynced ||= connection === "connected")),
        opened.on("deleted", reopen),
        opened.on("renamed", ({ to }) => {
          // An old offline copy has followed its note, but the user has asked for the new note with this title.
          if (!hasSynced && list.state.documents.some((listed) => listed.name === name && listed.changedAt)) reopen();
          else location.replace(linkTo(to));
        }),
      ];
      if (isShown) show();
      else opened.doc.once("update", show);
      release = () => {
        for (const remove of listeners) remove();
        opened.doc.off("update", show);
        opened.close();
      };
    };
    open(true);
    return () => release();
  }, [client, list, name]);
  return note;
}

/** Whether the document has never been edited, as far as this page knows. */
export function useIsEmpty(note: ClientDocument): boolean {
  const subscribe = useCallback(
    (listener: () => void) => {
      note.doc.on("update", listener);
      return () => note.doc.off("update", listener);
    },
    [note],
  );
  return useSyncExternalStore(subscribe, () => note.doc.store.clients.size === 0);
}

interface Loaded<Value> {
  readonly value?: Value;
  readonly error?: string;
  /** The key that this result is for. */
  readonly key?: string;
}

/** Calls `load` now, whenever `key` changes, and `everyMs` after each result. The last result stays until the next. */
export function usePolling<Value>(key: string, load: () => Promise<Value>, everyMs: number): Loaded<Value> {
  const [loaded, setLoaded] = useState<Loaded<Value>>({});
  const loadLatest = useEffectEvent(load);
  useEffect(() => {
    let isCurrent = true;
    const poll = async (): Promise<void> => {
      const result = await loadLatest().then(
        (value) => ({ value }),
        (error: Error) => ({ error: error.message }),
      );
      if (!isCurrent) return;
      // A failed refresh leaves the value on the screen.
      setLoaded((last) => ({ ...(last.key === key && { value: last.value }), ...result, key }));
      timer = setTimeout(poll, everyMs);
    };
    // The short delay skips the keys that a user types past.
    let timer = setTimeout(poll, 100);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [key, everyMs]);
  return loaded;
}

export interface Action {
  readonly isBusy: boolean;
  readonly error: string | undefined;
  readonly run: (work: () => unknown) => void;
}

/** Tracks an action that the user has started, so that a component can show its progress and its error. */
export function useAction(): Action {
  const [state, setState] = useState<Omit<Action, "run">>({ isBusy: false, error: undefined });
  const run = async (work: () => unknown): Promise<void> => {
    setState({ isBusy: true, error: undefined });
    try {
      await work();
      setState({ isBusy: false, error: undefined });
    } catch (error) {
      setState({ isBusy: false, error: messageOf(error) });
    }
  };
  return { ...state, run: (work) => void (state.isBusy || run(work)) };
}
