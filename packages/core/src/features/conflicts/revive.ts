/** Builds the state in which a deleted document comes back: as it was deleted, with the edits that arrived too late. */
import {
  Replay,
  chooseRival,
  describeRivals,
  difference,
  intersection,
  openRivals,
  restoreHidden,
} from "@yarrow/content/conflicts";
import type { IdSet } from "@yarrow/content/conflicts";
import { endingOf, loadDoc, readEnded, showCommonHistory } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import { fenceOf } from "../../companions/records.ts";
import { overlap, ownIdentity } from "../lineage/identity.ts";
import { NO_IDS, docOf, partsOf, visibleIn } from "./open-conflicts.ts";
import type { KeptVersion } from "./open-conflicts.ts";

/** `ids` are the late edits. Undefined if this peer no longer has the document, or they have no place in it. */
export function revive(
  store: Store,
  name: string,
  version: KeptVersion,
  ids: IdSet,
  schema: string | undefined,
): Y.Doc | undefined {
  const [row, { incarnation, origins = [], update }] = [store.readDocument(name)!, version];
  const isOwn = overlap(origins, ownIdentity(store, { name, incarnation }).origins);
  if (!isOwn || version.unseen === undefined || endingOf(fenceOf(row), incarnation) !== "deleted") return undefined;
  const replay = new Replay([], schema);
  const apply = (one: Uint8Array): unknown =>
    replay.apply({ arrivedMs: 0, isLive: false, segments: [{ update: one, principal: "", source: "repair" }] });
  const [{ doc }, kept] = [replay, docOf(version)];
  apply(Y.encodeStateAsUpdate(loadDoc(readEnded(store, row, incarnation), new Uint8Array(), { gc: true })));
  const common = [...kept.store.clients.keys()].filter((client) => doc.store.clients.has(client));
  if (common.length === 0 || (origins.length === 0 && !showCommonHistory(common))) return undefined;
  apply(Y.diffUpdate(update, Y.encodeStateVector(doc)));
  // The user has asked for the late edits, so they win wherever the merge decides otherwise.
  const options = { schema, fence: fenceOf(row) };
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
  for (const rival of rivals) if (intersection(rival.authored, ids).clients.size > 0) chooseRival(rival, options);
  return restoreHidden(doc, hidden, options).failed.length === 0 ? doc : undefined;
}
