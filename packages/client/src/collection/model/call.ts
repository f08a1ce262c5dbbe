/** A call is a patch or a deletion, as the user has made it. It stays JSON until it is sent. */
import { isSameJson } from "../json.ts";
import type { JsonObject } from "../json.ts";
import { composed, namedPart, patched, reverted } from "./net-patch.ts";
import type { Source } from "./row.ts";

/** A record with only content that a peer has saved. */
export interface Base extends Source {
  readonly state: Uint8Array;
}

export type Call = Patch | Deletion;

interface BaseCall {
  /** A random Yjs client id. It is the call's signature, by which a record that has it is recognized. */
  readonly id: number;
  /** The id of the last call that was joined to it, or else its own. It changes whenever the patch does. */
  readonly latest: number;
  readonly page: string;
  /** It is higher than that of any call which its page has seen. */
  readonly order: number;
  /** That of its collection, and so the scope of its token. */
  readonly prefix: string;
  /** The record that the user meant. Without one, the call is meant for whatever a peer has under the name. */
  readonly base: Base | undefined;
  /** What the user saw in the fields that it changes. Any other value that it replaces becomes a conflict. */
  readonly shown: object;
  /**
   * - `forced`: the base or `shown` may be stale, so fields that look unchanged are written too.
   * - `blind`: it has no base, and applies to the record that a peer has.
   * - `overwrite`: the same, but it lists no conflicts if that peer answers promptly after `madeAt`.
   */
  readonly mode?: "forced" | "blind" | "overwrite" | undefined;
  /** In ms since 1970. */
  readonly madeAt?: number | undefined;
  /** The id of the unsent patch that the user saw before this call. */
  readonly follows?: number | undefined;
  /** That patch was on its way to a peer, which the store may not know. */
  readonly followsWrite?: boolean | undefined;
  /** That patch has left the store without becoming part of this call's base. */
  readonly isLate?: boolean | undefined;
}

export interface Patch extends BaseCall {
  readonly patch: object;
  /** No list showed its record, so the user may have meant a new one. */
  readonly isUnlisted?: boolean | undefined;
  /** A file waits for its signature. */
  readonly namesFile?: boolean | undefined;
  /** A stored edit that already has its Yjs form, in which a peer may have it. */
  readonly made?: MadeEdit | undefined;
}

export interface Deletion extends BaseCall {
  readonly patch: undefined;
  /** The Yjs client ids of the draft that it ends, and whether a peer may yet receive that. */
  readonly drafts?: readonly number[] | undefined;
  readonly isExposed?: boolean | undefined;
}

interface MadeEdit {
  readonly update: Uint8Array;
  readonly client: number | undefined;
  readonly creator: number | undefined;
}

/** The patches after the last deletion. */
export function livePatches(calls: readonly Call[]): readonly Patch[] {
  return calls.slice(calls.findLastIndex(({ patch }) => !patch) + 1) as Patch[];
}

export function withPatches(value: object, patches: readonly Patch[]): JsonObject {
  const copies = new Set();
  return patches.reduce((before, { patch }) => patched(before, patch, copies), value as JsonObject);
}

/** `value` with the patched fields as the user saw them before the first patch of each. */
export function beforePatches(value: object, patches: readonly Patch[]): JsonObject {
  return patches.reduceRight((after, { patch, shown }) => reverted(after, patch, shown), value as JsonObject);
}

/** The part of the call that concerns the fields of another patch. It costs only as much as that patch is large. */
export function partOf(call: Patch, patch: object): Patch {
  return { ...call, patch: namedPart(call.patch, patch), shown: namedPart(call.shown, patch) };
}

/** Whether it changes only what differs from `shown`, so that a later patch can take it back. */
export function isPlain({ mode, made }: Patch): boolean {
  return !mode && !made;
}

/** Whether it leaves every field as the user saw it. */
export function changesNothing(call: Patch): boolean {
  return isPlain(call) && isSameJson(call.shown, patched(call.shown, call.patch));
}

/** One call with the effect of both, so that typing does not fill the store. Undefined if they must stay apart. */
export function joined(first: Patch, second: Patch): Patch | undefined {
  const isAlike = first.page === second.page && first.prefix === second.prefix && first.mode === second.mode;
  const continues = second.follows === first.id && !second.followsWrite && isSameBase(first.base, second.base);
  if (!isAlike || !continues || second.namesFile) return undefined;
  const patch = composed(first.patch, second.patch);
  if (!patch) return undefined;
  const shown = reverted(first.shown, second.patch, beforePatches(second.shown, [partOf(first, second.patch)]));
  return { ...first, latest: second.id, patch, shown, isUnlisted: first.isUnlisted || second.isUnlisted };
}

export function isSameBase(one: Base | undefined, other: Base | undefined): boolean {
  if (!one || !other) return one === other;
  if (one.incarnation !== other.incarnation || one.state.length !== other.state.length) return false;
  return one.state === other.state || one.state.every((byte, at) => byte === other.state[at]);
}
