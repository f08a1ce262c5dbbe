/** The object that `record()` returns. It is a list that can have only one name. */
import { clientError } from "../../base/store.ts";
import type { CollectionState, LiveRecord, RecordState } from "../api.ts";
import { singleSelection } from "../model/selection.ts";
import type { LiveCollection } from "./collection.ts";
import type { Query } from "./options.ts";

/** Errors: invalid. */
export function recordQueryOf(name: string): Query {
  if (typeof name !== "string" || !name)
    throw clientError(
      "invalid",
      `the name of a record must be a string that is not empty, got ${JSON.stringify(name)}`,
    );
  return { prefix: name, selection: singleSelection(name), order: undefined };
}

export function recordOf(list: LiveCollection, name: string): LiveRecord<unknown> {
  const select = recordSelector(name);
  const getState = (): RecordState<unknown> => select(list.getState());
  return {
    get state() {
      return getState();
    },
    getState,
    subscribe: (listener) => {
      let given = select(list.state);
      return list.subscribe((next) => {
        const state = select(next);
        if (state === given) return;
        given = state;
        listener(state);
      });
    },
    patch: (patch) => list.patch(name, patch),
    delete: () => list.delete(name),
    discard: () => list.discard(name),
    saved: list.saved,
    close: list.close,
  };
}

/** The function returns the same object for as long as the record's state stays the same. */
export function recordSelector(name: string): (list: CollectionState<unknown>) => RecordState<unknown> {
  let last: RecordState<unknown> | undefined;
  return ({ records, loaded, saved, connection, storage, error }) => {
    const { value, refused, conflicts = 0 } = records.find((record) => record.name === name) ?? {};
    const next = { value, refused, conflicts, loaded, saved, connection, storage, error };
    const keys = Object.keys(next) as (keyof typeof next)[];
    if (!last || keys.some((key) => next[key] !== last![key])) last = next;
    return last;
  };
}
