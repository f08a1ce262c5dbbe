/** The object that `record()` returns. It is a list that can have only one name. */
import type { Collection, CollectionRecord, CollectionState, InvalidRecord, LiveRecord, RecordState } from "../api.ts";
import type { Lists } from "./shown.ts";

type ListState = CollectionState<unknown> & Lists;
type Found = Partial<CollectionRecord<unknown> & InvalidRecord<unknown>>;

export function recordOf(list: Collection<unknown, ListState>, name: string): LiveRecord<unknown> {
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
export function recordSelector(name: string): (list: ListState) => RecordState<unknown> {
  let last: RecordState<unknown> | undefined;
  const isNamed = (record: { readonly name: string }): boolean => record.name === name;
  return (list) => {
    const { loaded, saved, connection, cutOffSince, storage, error } = list;
    const found: Found | undefined = list.records.find(isNamed) ?? list.invalid?.find(isNamed);
    const { value, refused, conflicts = 0, stored, issues } = found ?? {};
    const checked = list.invalid && { stored, issues };
    const next: RecordState<unknown> = {
      value,
      refused,
      conflicts,
      loaded,
      saved,
      connection,
      cutOffSince,
      storage,
      error,
      ...checked,
    };
    const keys = Object.keys(next) as (keyof typeof next)[];
    if (!last || keys.some((key) => next[key] !== last![key])) last = next;
    return last;
  };
}
