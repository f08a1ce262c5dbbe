/** The work on conflicts that runs in the worker thread. Each task reads one snapshot of the store. */
import {
  chooseRival,
  difference,
  idSetOf,
  intersection,
  restoreHidden,
  textOf,
  union,
  visibleText,
} from "@yarrow/content/conflicts";
import type { HiddenContent, Run } from "@yarrow/content/conflicts";
import { YarrowError } from "@yarrow/protocol";
import { loadDoc } from "@yarrow/replica";
import type { InspectedDocument, Store } from "@yarrow/replica";
import * as Y from "yjs";
import { readAlive } from "../../companions/read-stored.ts";
import { fenceOf } from "../../companions/records.ts";
import type { Edit, StateWrite } from "../../documents/writer.ts";
import { snapshotTask } from "../history/open-history.ts";
import { listOpen, markResolved, readOpen, readRecorded, resolve, visibleIn } from "./open-conflicts.ts";
import type { OpenConflict } from "./open-conflicts.ts";
import { conflictNotFound } from "./visibility.ts";
import { revive } from "./revive.ts";
import { search } from "./search.ts";

export const TASKS = {
  search: snapshotTask(search),
  list: snapshotTask(listOpen),
  prepareRestore: snapshotTask(prepareRestore),
  prepareKeptRestore: snapshotTask(prepareKeptRestore),
  prepareDismissal: snapshotTask(prepareDismissal),
};

export interface PreparedRestore {
  readonly edit?: Edit | undefined;
  /** The incarnation that the edit takes its content from, if that is in a kept version. */
  readonly source?: number | undefined;
  /** Set instead of `edit`: the version to restore as a whole. */
  readonly version?: string | undefined;
  /** The content to restore in place of that version's own. */
  readonly state?: Uint8Array | undefined;
  /** The writes that close the conflict afterwards. */
  readonly resolution: StateWrite[];
}

/** Client ids that no document has. Resolving one says that the version with that id was added to its document. */
const RECEIPTS = 2 ** 49;

/** Errors: YARROW_CONFLICT_NOT_FOUND, YARROW_CONFLICT_UNRESTORABLE. */
function prepareRestore(
  store: Store,
  name: string,
  id: string,
  schema: string | undefined,
  hasHistory: boolean,
): PreparedRestore {
  const all = readOpen(store, name);
  const conflict = all.find((open) => open.id === id);
  if (conflict === undefined) throw conflictNotFound(name, id);
  const { version, ids } = conflict;
  if (version?.waiting !== undefined) throw unrestorable(name, id, "some of its edits still wait for missing updates");
  if (conflict.isFormer) throw unrestorable(name, id, "it belongs to a deleted document that had this name");
  const resolution = resolve(store, name, ids, version?.id);
  const present = readAlive(store, name);
  if (present !== undefined)
    return { edit: editFor(present, conflict, schema), source: version?.incarnation, resolution };
  if (version === undefined) throw unrestorable(name, id, "the document has been deleted");
  const revived = hasHistory && conflict.kind === "deleted" ? revive(store, name, version, ids, schema) : undefined;
  if (revived === undefined) return { version: version.id, source: version.incarnation, resolution };
  // The peer's last state may have other kept edits, which must not be added a second time.
  const written = idSetOf([...revived.store.clients.values()].flat());
  const others = union(
    ...all.filter((open) => open.version?.incarnation === version.incarnation).map((open) => open.ids),
  );
  const shown = union(ids, visibleIn(revived, intersection(others, written)));
  return {
    version: version.id,
    state: Y.encodeStateAsUpdate(revived),
    resolution: resolve(store, name, shown, version.id),
  };
}

/**
 * Restoring the kept edits of a deleted document as a version would replace all that was written under its name since.
 * They are added instead, as for their conflict. The version stays, and a repeated request changes nothing.
 */
function prepareKeptRestore(store: Store, name: string, id: string, schema: string | undefined): PreparedRestore {
  const receipt = idSetOf([{ id: Y.createID(RECEIPTS + Number.parseInt(id.slice(1, 13), 16), 0), length: 1 }]);
  const present = readAlive(store, name);
  const conflict = readOpen(store, name).find((open) => open.id === id && open.kind === "deleted" && !open.isFormer);
  if (conflict?.version?.unseen === undefined || conflict.version.waiting !== undefined) {
    const wasAdded = difference(receipt, readRecorded(store, name).resolved).clients.size === 0;
    return wasAdded && present !== undefined ? { resolution: [] } : { version: id, resolution: [] };
  }
  if (present === undefined) return { version: id, resolution: [markResolved(store, name, conflict.ids)] };
  return {
    edit: editFor(present, conflict, schema),
    source: conflict.version.incarnation,
    resolution: [markResolved(store, name, union(conflict.ids, receipt))],
  };
}

/** Undefined if the document has all of the content. Errors: YARROW_CONFLICT_UNRESTORABLE. */
function editFor(present: InspectedDocument, conflict: OpenConflict, schema: string | undefined): Edit | undefined {
  const [{ name }, { id, version, rival }] = [present.row, conflict];
  const doc = rival?.container.doc ?? loadDoc(present.parts(), present.deleteSet(), { gc: false });
  const stateVector = Y.encodeStateVector(doc);
  const [options, { incarnation }] = [{ schema, fence: fenceOf(present.row) }, present.row];
  if (rival?.isPartial) {
    const hint = "Do not copy the listed value, which is incomplete. Ask its author, and write the value again.";
    throw unrestorable(name, id, "the other edit has removed a part of this value", hint);
  }
  if (rival !== undefined) return { update: chooseRival(rival, options)!, stateVector, incarnation };
  // A version of release 0.3.0 does not say which of its text is new.
  const shown = version !== undefined && version.unseen === undefined ? visibleText(doc) : undefined;
  const parts = conflict.parts.flatMap((part) => (shown === undefined ? part : withoutShown(part, shown)));
  const { update, failed } = restoreHidden(doc, parts, options);
  if (failed.length > 0) throw unrestorable(name, id, failed[0]!.reason);
  return update && { update, stateVector, incarnation };
}

/** `count` is the number of these conflicts that are open. At most one of them may have a version. */
function prepareDismissal(
  store: Store,
  name: string,
  ids: ReadonlySet<string>,
): { readonly count: number; readonly writes: StateWrite[] } {
  const known = readRecorded(store, name);
  const found = readOpen(store, name, undefined, known).filter(({ id }) => ids.has(id));
  const version = found.find((open) => open.version !== undefined)?.id;
  return {
    count: found.length,
    writes: found.length === 0 ? [] : resolve(store, name, union(...found.map((open) => open.ids)), version, known),
  };
}

/** Leaves out the blocks whose text the document shows already. */
function withoutShown(part: HiddenContent, shown: string): HiddenContent[] {
  const isNew = (trees: Run["trees"]): boolean =>
    textOf({ key: null, runs: [{ trees, clues: [] }] })
      .split("\n")
      .some((line) => !shown.includes(line));
  const runs = part.runs.map((run) => ({ ...run, trees: run.trees.filter((tree) => isNew([tree])) }));
  const left = runs.filter(({ trees }) => trees.length > 0);
  return left.length === 0 ? [] : [{ ...part, runs: left }];
}

function unrestorable(
  name: string,
  id: string,
  reason: string,
  hint = "Copy its content from the list of conflicts, and then dismiss it.",
): YarrowError {
  return new YarrowError("YARROW_CONFLICT_UNRESTORABLE", `conflict ${id} of ${name} cannot be restored: ${reason}`, {
    hint,
  });
}
