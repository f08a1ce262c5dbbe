/** React hooks for Yarrow's documents and for requests. */
import type { ClientDocument, Subscribable } from "@yarrow/core/client";
import { useEffect, useEffectEvent, useState, useSyncExternalStore } from "react";
import { recover, useSession } from "./session.ts";

/** The current state of a document or a list. */
export function useLive<State>(source: Subscribable<State>): State {
  return useSyncExternalStore(source.subscribe, source.getState);
}

/** Keeps a document open while the component is mounted. If it is deleted and created again, opens the new one. */
export function useDocument(name: string): ClientDocument | undefined {
  const { client, list } = useSession();
  const [note, setNote] = useState<ClientDocument>();
  const [incarnation, setIncarnation] = useState(0);
  useEffect(() => {
    let wasUnlisted = false;
    const check = (): void => {
      const isListed = list.state.documents.some((listed) => listed.name === name);
      if (isListed && wasUnlisted && note?.state.connection === "deleted") setIncarnation((count) => count + 1);
      wasUnlisted = !isListed;
    };
    check();
    return list.subscribe(check);
  }, [list, name, note]);
  useEffect(() => {
    const opened = client.open(name);
    // Keep listening after unmounting, because a note with unsaved edits stays connected in the background.
    opened.on("deleted", (deletion) => recover(client, name, deletion));
    setNote(opened);
    return () => opened.close();
  }, [client, name, incarnation]);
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
