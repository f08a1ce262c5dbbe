/** Builds the state in which a deleted document comes back: as it was deleted, with the edits that arrived too late. */
import {
  Replay,
  deletionOf,
  describeRivals,
  difference,
  intersection,
  keptObjectsIn,
  openRivals,
  restoreHidden,
  supersededIn,
  union,
} from "@yarrow/content/conflicts";
import type { IdSet } from "@yarrow/content/conflicts";
import { loadDoc, readEnded } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import { fenceOf } from "../../companions/records.ts";
import { isOfOwnDocument, readDeletedState, sharesHistory } from "./deleted-states.ts";
import { NO_IDS, partsOf, unseenIn, visibleIn, writtenIn } from "./kept-versions.ts";
import type { KeptVersion } from "./kept-versions.ts";
import { importedCopies } from "./remove-copies.ts";

/** `ids` are the late edits in `kept`. Undefined if no peer has the document any more, or they have no place in it. */
export function revive(
  store: Store,
  name: string,
  version: KeptVersion,
  kept: Y.Doc,
  ids: IdSet,
  schema: string | undefined,
): Y.Doc | undefined {
  const [row, { incarnation }] = [store.readDocument(name)!, version];
  // A kept version may lack the deleted state, for example if only the deleting device had it.
  const ownParts = (): Uint8Array[] =>
    isOfOwnDocument(store, name, version) ? readEnded(store, row, incarnation) : [];
  const deleted = Y.encodeStateAsUpdate(
    readDeletedState(store, name, version)?.doc ?? loadDoc(ownParts(), new Uint8Array(), { gc: true }),
  );
  if (!sharesHistory(version, deleted)) return undefined;
  const replay = new Replay([], schema);
  const apply = (one: Uint8Array): unknown =>
    replay.apply({ arrivedMs: 0, isLive: false, segments: [{ update: one, principal: "", source: "repair" }] });
  const { doc } = replay;
  apply(deleted);
  apply(Y.encodeStateAsUpdate(kept, Y.encodeStateVector(doc)));
  // The user has asked for the late edits, so they win wherever the merge decides otherwise.
  const options = { schema, fence: fenceOf(row), removed: keptObjectsIn(kept) };
  const hidden = partsOf(kept, version, difference(ids, visibleIn(doc, ids)));
  const rivals = openRivals(
    doc,
    describeRivals(
      replay.rivals.find(() => true),
      replay.arrivals,
      0,
    ),
    NO_IDS,
  );
  const late = rivals.filter(({ authored }) => intersection(authored, ids).clients.size > 0);
  // The values that the kept state had joined already are conflicts of their own.
  const beaten = union(supersededIn(doc, kept, unseenIn(version)), ...late.map((rival) => rival.rivals));
  Y.applyUpdate(doc, deletionOf(difference(beaten, writtenIn(kept))));
  Y.applyUpdate(doc, deletionOf(importedCopies(replay.rivals.twins(() => true))));
  return restoreHidden(doc, hidden, options).failed.length === 0 ? doc : undefined;
}
