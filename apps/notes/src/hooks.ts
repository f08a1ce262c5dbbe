/** React hooks for Yarrow's documents and for requests. */
import type { ClientDocument, Subscribable } from "@yarrow/core/client";
import { useEffect, useEffectEvent, useState, useSyncExternalStore } from "react";
import { openNote, useSession } from "./session.ts";

/** The current state of a document or a list. */
export function useLive<State>(source: Subscribable<State>): State {
  return useSyncExternalStore(source.subscribe, source.getState);
}

/**
 * Keeps a document open while the component is mounted. A deleted document stays on screen until the name has new
 * content. That may already be so, if the deleted text came from an offline copy.
 */
export function useDocument(name: string): ClientDocument | undefined {
  const { client } = useSession();
  const [note, setNote] = useState<ClientDocument>();
  useEffect(() => {
    let isMounted = true;
    const open = (): ClientDocument => {
      const opened = openNote(client, name);
      opened.on("deleted", () => {
        if (!isMounted) return;
        const next = (latest = open());
        next.doc.once("update", () => isMounted && setNote(next));
      });
      return opened;
    };
    let latest = open();
    setNote(latest);
    return () => {
      isMounted = false;
      latest.close();
    };
  }, [client, name]);
  return note;
}

interface Loaded<Value> {
  readonly value?: Value;
  readonly error?: string;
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
      setLoaded(result);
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
      setState({ isBusy: false, error: (error as Error).message });
    }
  };
  return { ...state, run: (work) => void (state.isBusy || run(work)) };
}
