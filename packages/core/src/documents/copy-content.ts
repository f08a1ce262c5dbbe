/** Builds the content of a copied or renamed document. It loads a whole Y.Doc, so it runs in the worker thread. */
import { YarrowError } from "@yarrow/protocol";
import { encodeCopy, loadDoc, prepareSeed } from "@yarrow/replica/content";
import * as Y from "yjs";
import { markerUpdate } from "./rename-marker.ts";

export interface CopyWork {
  /** Yjs updates, encoding V1, oldest first. */
  readonly parts: readonly Uint8Array[];
  /** Encoded as in a Yjs update V1. */
  readonly deleteSet: Uint8Array;
  /** Undefined for a copy, whose result must be passed to `seedUpdate`. */
  readonly rename: RenameWork | undefined;
}

export interface RenameWork {
  /** Added to every client id. */
  readonly shift: number;
  /** The client id of the marker to add. */
  readonly marker: number;
  readonly keepDeleted: boolean;
}

export const TASKS = { copyContent: (_folder: string, _name: string, work: CopyWork) => copyContent(work) };

/** Returns undefined if a copy has no content. */
export function copyContent({ parts, deleteSet, rename }: CopyWork): Uint8Array | undefined {
  if (rename === undefined) return prepareSeed(encodeCopy(parts, deleteSet, false));
  const doc = loadDoc([encodeCopy(parts, deleteSet, rename.keepDeleted)], deleteSet, { gc: !rename.keepDeleted });
  shiftClients(doc, rename.shift);
  Y.applyUpdate(doc, markerUpdate(rename.marker));
  return Y.encodeStateAsUpdate(doc);
}

/** Yjs orders concurrent insertions by client id. Adding the same number to every id keeps that order. */
function shiftClients({ store }: Y.Doc, shift: number): void {
  const shifted = ({ client, clock }: Y.ID): Y.ID => Y.createID(client + shift, clock);
  const clients = [...store.clients];
  store.clients.clear();
  for (const [client, structs] of clients) {
    if (!Number.isSafeInteger(client + shift))
      throw new YarrowError(
        "YARROW_UPDATE_INVALID",
        `its client id ${client} is too large; copy and delete it instead`,
      );
    store.clients.set(client + shift, structs);
    for (const struct of structs) {
      struct.id = shifted(struct.id);
      if (!(struct instanceof Y.Item)) continue;
      struct.origin &&= shifted(struct.origin);
      struct.rightOrigin &&= shifted(struct.rightOrigin);
    }
  }
}
