/** Finds the versions that are stored under a name, or were until a rename moved them, and says where each belongs. */
import { isAlive, lastAlive, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { encodeCopy, pastRecord, readEnded } from "@yarrow/replica";
import type { DocumentRow, Store } from "@yarrow/replica";
import * as Y from "yjs";
import { readAlive } from "../../documents/reader.ts";
import { fenceOf, listAll } from "../../companions/records.ts";
import { REMOVED_MARK, decodeDescription, decodeState, holderOf } from "../../companions/stored-version.ts";
import { movedMark, versionNames } from "../../companions/stored-version.ts";
import type { Description } from "../../companions/stored-version.ts";
import type { Identity } from "./identity.ts";
import type { Planning } from "./planning.ts";

export interface HeldVersion {
  readonly id: string;
  readonly description: Description;
  /** Its two companions. The one with the state is missing while it is on its way to this peer. */
  readonly about: DocumentRow;
  readonly state: DocumentRow | undefined;
  /** The incarnation of this name that it was saved in or moved to. */
  readonly holder: Incarnation;
  /** The first incarnation from the holder on that was renamed. It takes the version along. */
  readonly carrier: Incarnation | undefined;
  /** False if it was removed, so that it only remains in the history. */
  readonly isWanted: boolean;
}

export function readHeldVersions({ store, row, lineages }: Planning): HeldVersion[] {
  const prefixes = versionNames(row.name, row.incarnation, "");
  const renamed = [...lineages].filter(([, { to }]) => to.length > 0).map(([incarnation]) => incarnation);
  return listAll(store, prefixes.description).flatMap((about) => {
    const update = readLast(store, about);
    const description = update && decodeDescription(update);
    if (description === undefined) return [];
    const id = about.name.slice(prefixes.description.length);
    const holder = holderOf(description);
    const fence = fenceOf(about);
    const isWanted =
      isAlive(about.incarnation) || (fence.has(movedMark(about.incarnation)) && !fence.has(REMOVED_MARK));
    const carrier = renamed.find((incarnation) => incarnation >= Math.max(holder, lastErasure(row.incarnation)));
    return { id, description, about, state: store.readDocument(prefixes.state + id), holder, carrier, isWanted };
  });
}

/** Reads the version's state only if origins cannot decide. Undefined while that state is on its way to this peer. */
export function identityOf({ store, reader, lineages }: Planning, version: HeldVersion): Identity | undefined {
  const { description, carrier, state } = version;
  const { origins = [] } = description;
  const targets = lineages.get(carrier ?? 0)?.to ?? [];
  if (origins.length > 0 && targets.every((target) => reader.originsOf(target).length > 0)) return { origins };
  const stored = state && readLast(store, state);
  const { update } = (stored && decodeState(stored)) ?? {};
  return update && { origins, clocks: Y.parseUpdateMeta(update).to };
}

/** A companion's content, or its last content if it is deleted and its history has not expired. */
export function readLast(store: Store, row: DocumentRow): Uint8Array | undefined {
  const alive = readAlive(store, row.name);
  if (alive !== undefined) return encodeCopy(alive.parts(), alive.deleteSet(), false);
  const parts = readEnded(store, row, lastAlive(row.incarnation));
  if (parts.length === 0) return undefined;
  return encodeCopy(parts, pastRecord({ parts }, store.readClusterId()!).deleteSet, false);
}
