/** Turns merge patches into the content of an edit. */
import * as Y from "yjs";
import { writtenIncarnation } from "../../wire/incarnation.ts";
import { clientError } from "../../base/store.ts";
import { fieldOf, isJsonObject, isSameJson } from "../json.ts";
import type { JsonObject } from "../json.ts";
import { applyPatch } from "../patch.ts";
import { EMPTY_UPDATE, load, mergeStates, record } from "../updates.ts";
import { ROOT, jsonOf, valueOf } from "../values.ts";
import type { Edit, Snapshot } from "./edit.ts";
import { netPatch, repeat, setsBack } from "./net-patch.ts";
import { setAgain } from "./unseen-values.ts";

export type Change = Omit<Edit, "id" | "order">;

export interface PatchOptions {
  /** A peer has confirmed the snapshot's incarnation. */
  readonly isKnown: boolean;
  /** The peers may have other values, so the fields that look unchanged are written too. */
  readonly writesUnchanged?: boolean;
}

/**
 * Patches `doc`, which holds the snapshot's state. The update is `EMPTY_UPDATE` if nothing has changed. Errors: invalid,
 * too-large.
 */
export function changeOf(
  name: string,
  snapshot: Snapshot,
  doc: Y.Doc,
  patches: readonly object[],
  { isKnown, writesUnchanged }: PatchOptions,
): Change {
  const { state, ...source } = snapshot;
  let isForced: true | undefined;
  const force = (map: Y.Map<unknown>, patch: JsonObject, before: JsonObject, after: JsonObject): void => {
    for (const [key, value] of Object.entries(patch)) {
      const field = map.get(key);
      const old = fieldOf(before, key);
      const now = fieldOf(after, key);
      if (field instanceof Y.Map && isJsonObject(value))
        force(field as Y.Map<unknown>, value, Object(old) as JsonObject, now as JsonObject);
      else if (value !== undefined && isSameJson(old, now)) {
        setAgain(map, key);
        isForced = true;
      }
    }
  };
  const read = (): JsonObject => JSON.parse(jsonOf(doc)) as JsonObject;
  const update = record(doc, () => {
    try {
      for (const patch of patches) {
        const before = writesUnchanged && read();
        applyPatch(doc, patch, isKnown ? { name, incarnation: writtenIncarnation(snapshot.incarnation) } : undefined);
        if (before) force(doc.getMap(ROOT), patch as JsonObject, before, read());
      }
    } catch (cause) {
      const isTooLarge = (cause as { code?: string }).code === "YARROW_UPDATE_TOO_LARGE";
      throw clientError(isTooLarge ? "too-large" : "invalid", `${name}: ${(cause as Error).message}`, cause);
    }
    // A record needs an item of its creator, even if it has no fields.
    if (!state && !doc.store.clients.has(doc.clientID)) sign(doc);
  });
  const { clientID: client } = doc;
  const creator = state ? snapshot.creator : client;
  const base = state ?? EMPTY_UPDATE;
  return { ...source, name, base, update: update ?? EMPTY_UPDATE, client, creator, isForced, isPatch: true };
}

/**
 * Makes changes again as one, under the client id `writer`, without the fields that they set back, which would otherwise
 * compete with real changes. Returns undefined if no field was set back, or a change builds on another user's.
 */
export function withoutUndone(
  changes: readonly Change[],
  writer: number,
): { change: Change; clock: number } | undefined {
  const { name, base: state, incarnation, cluster, follower, creator } = changes[0]!;
  const before = valueOf(state) as JsonObject;
  let after = before;
  let isUndone = false;
  try {
    for (const { base, update, isForced, earlyPatch } of changes) {
      if (isForced ?? earlyPatch) return undefined;
      const from = valueOf(base) as JsonObject;
      const to = valueOf(mergeStates([base, update!])) as JsonObject;
      isUndone ||= setsBack(netPatch(from, to), before);
      after = repeat(after, from, to) as JsonObject;
    }
  } catch {
    return undefined;
  }
  if (!isUndone) return undefined;
  const doc = load(state);
  doc.clientID = writer;
  const net = netPatch(before, after);
  const snapshot = { state, incarnation, cluster, follower, creator };
  const change = changeOf(name, snapshot, doc, [net], { isKnown: incarnation > 0 });
  const written = changes.some((one) => one.written) ? JSON.stringify(net) : undefined;
  return { change: { ...change, written }, clock: Y.getState(doc.store, doc.clientID) };
}

/** Adds an item of the document's client id, and no field. No other writer uses the default key. */
export function sign(doc: Y.Doc, key = `~${doc.clientID}`): void {
  doc.getMap(ROOT).set(key, null);
  doc.getMap(ROOT).delete(key);
}
