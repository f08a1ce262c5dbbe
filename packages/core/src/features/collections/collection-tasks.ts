/** The questions about a device's write that take a Y.Doc, and so are answered in the worker thread. */
import { isInRemovedContainer } from "@yarrow/client/wire";
import { deletionOf, difference, idSetOf } from "@yarrow/content/conflicts";
import { encodeDifference, loadDoc, withoutContainers } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import { loadAlive, readAlive } from "../../documents/reader.ts";
import { snapshotTask } from "../../store/connections/snapshots.ts";

export const TASKS = {
  examineBase: snapshotTask(examineBase),
  isInRemovedContainer: snapshotTask((store, name: string, edit: Uint8Array) => {
    const doc = loadAlive(store, name);
    return doc === undefined || isInRemovedContainer(doc, edit);
  }),
};

interface ExaminedBase {
  /** An update with the base's deletions, except for those of values here that have only lost to a concurrent one. */
  readonly deletions: Uint8Array;
  /** Whether the rest of the base would still make hidden content look deleted. */
  readonly losesContent: "no" | "perhaps" | "yes";
}

const NONE = Uint8Array.of(0);

/**
 * A base without `cluster` may be the states of different peers merged in a Y.Doc, which drops the hidden content and
 * lists it as deleted. A value that has lost can be recognized, because the next value of its key was not written on
 * top of it. Content in a removed container cannot be told from content that the user who removed it had seen.
 */
function examineBase(store: Store, name: string, base: Uint8Array): ExaminedBase {
  const living = readAlive(store, name);
  const { structs, ds: listed } = Y.decodeUpdate(base);
  const doc = loadDoc([...(living?.parts() ?? []), encodeDifference([base], NONE, NONE)], NONE, { gc: false });
  const isHere = ({ client, clock }: Y.ID): boolean => clock < (living?.clocks.get(client) ?? 0);
  const isNewlyDeleted = (id: Y.ID): boolean =>
    Y.isDeleted(listed, id) && !living?.deletes.get(id.client)?.contains(id.clock, id.clock + 1);
  const items = [...doc.store.clients.values()].flat().filter((struct) => struct instanceof Y.Item);
  const losers = items.filter((item) => hasLost(item) && isNewlyDeleted(item.lastId));
  const lacking = losers.filter(({ lastId }) => !isHere(lastId));
  const spared = idSetOf(losers.filter(({ lastId }) => isHere(lastId)).flatMap(withContent));
  const writers = new Set(withoutContainers([...doc.store.clients.keys()]));
  const hasOrphans = structs.some((struct) => {
    const last = Y.createID(struct.id.client, struct.id.clock + struct.length - 1);
    return struct instanceof Y.GC && writers.has(last.client) && isNewlyDeleted(last) && !Y.isDeleted(spared, last);
  });
  const deletions = deletionOf(difference(listed, spared));
  if (lacking.some(({ right }) => isHere(right!.id))) return { deletions, losesContent: "yes" };
  return { deletions, losesContent: hasOrphans || lacking.length > 0 ? "perhaps" : "no" };
}

function hasLost({ parentSub, right, lastId }: Y.Item): boolean {
  return parentSub !== null && right !== null && !Y.compareIDs(right.origin, lastId);
}

/** The last value of a map's entry, and everything inside it. */
function withContent(entry: Y.Item): { readonly id: Y.ID; readonly length: number }[] {
  const items = [entry];
  for (const { content } of items) {
    if (!(content instanceof Y.ContentType)) continue;
    for (const field of content.type._map.values()) items.push(field);
    for (let element = content.type._start; element !== null; element = element.right) items.push(element);
  }
  return items.map((item) => (item.parentSub === null ? item : { id: item.lastId, length: 1 }));
}
