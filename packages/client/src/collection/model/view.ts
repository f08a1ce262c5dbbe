/** What the lists show of a name: its saved record, with the unsent calls applied as JSON. */
import { covers, mergeStates } from "../updates.ts";
import { valueOf } from "../values.ts";
import { livePatches, withPatches } from "./call.ts";
import type { Base } from "./call.ts";
import { inEffect } from "./pending.ts";
import type { Pending } from "./pending.ts";
import { isSameDocument } from "./row.ts";
import type { Row } from "./row.ts";

export interface View {
  /** Undefined if there is no such record. */
  readonly value: object | undefined;
  /** The saved record below the calls, and its value. */
  readonly base: Base | undefined;
  readonly saved: object | undefined;
  /** Whether the calls are meant for `base`, and not for whatever a peer has. */
  readonly isBound: boolean;
}

const DELETED: View = { value: undefined, base: undefined, saved: undefined, isBound: false };

export function viewOf(pending: Pending, row: Row | undefined): View {
  const { calls } = inEffect(pending);
  const patches = livePatches(calls);
  if (calls.length && !patches.length) return DELETED;
  const meant = patches.findLast(({ base }) => base)?.base;
  const showsRow =
    row?.state && !pending.isOrphan && (meant ? isSameDocument(meant, row) : patches.length === calls.length);
  const base = showsRow ? withRow(meant, row) : meant;
  const saved = base && (base.state === row?.state ? row.value : valueOf(base.state));
  return { value: patches.length ? withPatches(saved ?? {}, patches) : saved, base, saved, isBound: !!meant };
}

/** The row may be behind the base of another tab's call. */
function withRow(meant: Base | undefined, row: Row): Base {
  const { incarnation, cluster, follower } = row;
  const own = row.state!;
  const isBehind = meant && meant.state !== own && !covers(own, meant.state);
  return { incarnation, cluster, follower, state: isBehind ? mergeStates([own, meant.state]) : own };
}
