/**
 * Keeps the Y.Docs of large records loaded, so that a patch does not decode its whole record again.
 *
 * Invariants
 *
 * 1. States that were made from each other form a family. A Y.Doc serves only one family, because different documents
 *    can have equal ids.
 * 2. A Y.Doc serves a state only if that includes everything in it. So a discarded or failed edit never reappears.
 * 3. A Y.Doc is freed together with the last state of its family.
 */
import { uint32 } from "lib0/random";
import * as Y from "yjs";
import { LOADED_BYTES_MAX, LOADED_BYTES_MIN, LOADED_RECORDS_MAX } from "../wire/collection-limits.ts";
import { readOutline } from "./patch.ts";
import type { Outline } from "./patch.ts";

export const ROOT = "data";

interface Loaded {
  readonly doc: Y.Doc;
  /** The state that it last served. */
  state: Outline;
  /** The changes that were made in it since. */
  edits: Uint8Array[];
}

interface Slot {
  /** Has one entry, under the family. */
  readonly content: WeakMap<object, Loaded>;
  readonly bytes: number;
}

const families = new WeakMap<Uint8Array, object>();
/** The most recently used come first. While edits are on their way, a record has one for its row and one for its view. */
let slots: readonly Slot[] = [];

/** A new Y.Doc. */
export function load(state: Uint8Array | undefined): Y.Doc {
  // Without a guid, Yjs would draw a random one.
  const doc = new Y.Doc({ guid: "" });
  if (state) Y.applyUpdate(doc, state);
  return doc;
}

export function isWhole({ store }: Y.Doc): boolean {
  return !store.pendingStructs && !store.pendingDs;
}

/** Undefined unless the state is large and whole. */
export function outlineOf(state: Uint8Array | undefined): Outline | undefined {
  const outline = state && state.length >= LOADED_BYTES_MIN ? readOutline(state) : undefined;
  return outline?.isWhole ? outline : undefined;
}

/** Notes that `state` was made from `earlier`, and returns it. */
export function derivedFrom(earlier: Uint8Array, state: Uint8Array): Uint8Array {
  if (earlier.length >= LOADED_BYTES_MIN) families.set(state, familyOf(earlier));
  return state;
}

/** Like `load`, but the Y.Doc may be lent again for any state that includes it. The caller may edit it. */
export function borrow(state: Uint8Array | undefined): Y.Doc {
  const outline = outlineOf(state);
  if (!state || !outline || state.length > LOADED_BYTES_MAX) return load(state);
  const family = familyOf(state);
  let nearest: Loaded | undefined;
  for (const { content } of slots) {
    const one = content.get(family);
    if (one && fits(one, outline) && (!nearest || fits(nearest, one.state))) nearest = one;
  }
  if (nearest) slots = slots.filter(({ content }) => content.get(family) !== nearest);
  const loaded = nearest && advance(nearest, outline) ? nearest : watch(load(state), outline);
  let bytes = 0;
  slots = [{ content: new WeakMap([[family, loaded]]), bytes: state.length }, ...slots].filter(
    (slot, index) => index < LOADED_RECORDS_MAX && (bytes += slot.bytes) <= LOADED_BYTES_MAX,
  );
  return loaded.doc;
}

function familyOf(state: Uint8Array): object {
  if (!families.has(state)) families.set(state, {});
  return families.get(state)!;
}

function watch(doc: Y.Doc, state: Outline): Loaded {
  const loaded: Loaded = { doc, state, edits: [] };
  doc.on("update", (update: Uint8Array, origin: unknown) => {
    if (origin !== loaded) loaded.edits.push(update);
  });
  return loaded;
}

/** Invariant 2. */
function fits({ state, edits }: Loaded, wanted: Outline): boolean {
  return [state, ...edits.map((edit) => readOutline(edit))].every((part) => part && wanted.includes(part));
}

/** Returns false if the result may differ from a new Y.Doc with that state. */
function advance(loaded: Loaded, state: Outline): boolean {
  const { doc } = loaded;
  doc.clientID = uint32();
  loaded.edits = [];
  if (loaded.state !== state) Y.applyUpdate(doc, state.after(Y.decodeStateVector(Y.encodeStateVector(doc))), loaded);
  loaded.state = state;
  // A Y.Text tidies its formats after an update. A root keeps the type as which it was first read.
  return !loaded.edits.length && isWhole(doc) && !doc.share.get(ROOT)?._start;
}
