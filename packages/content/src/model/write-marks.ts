/**
 * Tells the array elements of API writes and imports from those of devices and Yjs clients, which have no mark.
 * A stored write may lack its mark too.
 *
 * A mark is one deleted position under a client id that follows from the writer's, so it replicates with the edit.
 * The id of a later write does not depend on such positions.
 */
import { containerMarker } from "@yarrow/replica/content";
import * as Y from "yjs";
import { isWrittenArray } from "./containers.ts";
import type { SharedType } from "./items.ts";
import { encodeUpdate } from "./encode-update.ts";

export type WriteMark = "write" | "import";

/** They differ from the distances of the markers of seeds and containers. */
const DISTANCES = { write: 350_377, import: 479_909 } as const;

/** An import that wholly equals another write has both marks, and counts as that write. */
export function markOf({ store }: Y.Doc, client: number): WriteMark | undefined {
  return (["write", "import"] as const).find((mark) => Y.getState(store, markIds(client, mark, false)[0]!) === 1);
}

/** A seed's mark passes for a container, because any other id beside a seed is evidence of a common history. */
export function markIds(client: number, mark: WriteMark, isSeed: boolean): number[] {
  const id = 2 ** 31 + (((client % 2 ** 31) + DISTANCES[mark]) % 2 ** 31);
  return isSeed ? [id, containerMarker(id)] : [id];
}

/** The update that marks `client`, if its transaction has added elements to an array of a shared write. */
export function marksFor(
  { doc, beforeState }: Y.Transaction,
  client: number,
  { mark, fence }: { readonly mark?: WriteMark | undefined; readonly fence: ReadonlySet<number> },
  current: Y.Doc = doc,
): Uint8Array[] {
  const [structs, start] = [doc.store.clients.get(doc.clientID) ?? [], beforeState.get(doc.clientID) ?? 0];
  const added = structs.slice(structs.findLastIndex(({ id, length }) => id.clock + length <= start) + 1);
  if (!mark || !added.some((item) => item instanceof Y.Item && isWrittenArray(item.parent as SharedType))) return [];
  const ids = markIds(client, mark, beforeState.size === 0);
  if (ids.some((id) => fence.has(id) || doc.store.clients.has(id) || current.store.clients.has(id))) return [];
  return [encodeUpdate(ids.map((id) => new Y.GC(Y.createID(id, 0), 1)))];
}
