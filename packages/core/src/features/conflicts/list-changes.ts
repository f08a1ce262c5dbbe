/** Prepares the content of a conflict for restoring, and says what that would change. It runs in the worker thread. */
import {
  Preview,
  keptObjectsIn,
  removedObjectsIn,
  separateRivals,
  textOf,
  visibleText,
  withWholeValues,
} from "@yarrow/content/conflicts";
import type { Finding, HiddenContent, IdSet, RestoreOptions, Run } from "@yarrow/content/conflicts";
import type { Store } from "@yarrow/replica";
import type * as Y from "yjs";
import type { Conflict } from "../../api/conflicts.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { fenceOf } from "../../companions/records.ts";
import { readDeletedState } from "./deleted-states.ts";
import { docOf, partsOf, unseenIn } from "./kept-versions.ts";
import { CHANGES_CHARACTERS_MAX, PREVIEW_BYTES_MAX } from "./limits.ts";
import { readRecorded } from "./open-conflicts.ts";
import type { OpenConflict } from "./open-conflicts.ts";
import { readWholeLog } from "./read-log.ts";

/** The content to write into the living document `doc`, and the other sides of the joined values in it. */
export function partsToRestore(
  store: Store,
  name: string,
  { version, parts, kind, ids }: OpenConflict,
  doc: Y.Doc,
): { readonly parts: readonly HiddenContent[]; readonly separated?: Finding[] } & Pick<RestoreOptions, "removed"> {
  if (version === undefined) return { parts };
  const kept = docOf(version);
  const removed = keptObjectsIn(kept);
  // A stored version may not say which of its text is new.
  if (version.unseen === undefined) {
    const shown = visibleText(doc);
    return { parts: parts.flatMap((part) => withoutShown(part, shown)), removed };
  }
  if (kind !== "deleted") return { parts, removed };
  const deleted = readDeletedState(store, name, version)?.doc;
  const separated = separateRivals(kept, { ...readRecorded(store, name), wanted: ids, isOnlyWanted: true });
  const edits = { kept, unseen: unseenIn(version), deleted };
  const wholes = withWholeValues(partsOf(kept, version, ids), edits, doc);
  return { parts: wholes, separated, removed };
}

/** Only a user with `history` gets back the other fields of a removed object. */
export function restoreOptions(
  store: Store,
  name: string,
  schema: string | undefined,
  hasHistory: boolean,
  settled: IdSet = readRecorded(store, name).resolved,
): RestoreOptions {
  let read: RestoreOptions["removed"];
  const removed: typeof read = (...wanted) =>
    (read ??= removedObjectsIn(readWholeLog(store, { name, incarnation: incarnationOf(store, name) }), schema))(
      ...wanted,
    );
  return { schema, settled, fence: fenceOf(store.readDocument(name)), removed: hasHistory ? removed : undefined };
}

/** The `changes` of each conflict that has some. Those that can replace values come first, in case a limit is reached. */
export function listChanges(
  store: Store,
  name: string,
  open: readonly OpenConflict[],
  doc: Y.Doc,
  options: RestoreOptions,
): Map<string, Conflict["changes"]> {
  const preview = new Preview(doc);
  const found = new Map<string, Conflict["changes"]>();
  let characters = 0;
  for (const conflict of open.toSorted((one, other) => Number(!one.version) - Number(!other.version))) {
    const { id, version, parts, isFormer } = conflict;
    if (isFormer || version?.waiting !== undefined) continue;
    if (parts.length === 0) {
      // Restoring it only closes it. That is refused after a move.
      if (version !== undefined && version.late === undefined) found.set(id, []);
      continue;
    }
    const mayCopy = version !== undefined || preview.copiedBytes < PREVIEW_BYTES_MAX;
    let changes = version === undefined ? preview.ofField(parts[0]!) : undefined;
    if (changes === undefined && mayCopy) {
      const { parts: wanted, removed = options.removed } = partsToRestore(store, name, conflict, doc);
      changes = preview.ofParts(wanted, { ...options, removed });
    }
    if (changes !== undefined) found.set(id, changes);
    if ((characters += JSON.stringify(changes ?? []).length) > CHANGES_CHARACTERS_MAX) break;
  }
  return found;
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
