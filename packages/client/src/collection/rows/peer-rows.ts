/** Converts between rows and what travels to and from a peer. */
import { fromBase64, toBase64 } from "../../wire/base64.ts";
import { EXTENT_BYTES_MAX, EXTENT_SMALL_BYTES, RECORD_WHOLE_BYTES_MAX } from "../../wire/collection-limits.ts";
import type { Known, PullLine } from "../../wire/collection-protocol.ts";
import { NO_DIGEST } from "../model/row.ts";
import type { Row } from "../model/row.ts";
import { applyDifference, extentOf } from "../updates.ts";
import { valueOf } from "../values.ts";
import type { Rows } from "./rows.ts";

/** Undefined unless the row is large, and is a state that a peer has had. */
export function knownOf(rows: Rows, row: Row | undefined): Known | undefined {
  if (!row?.state || row.state.length <= RECORD_WHOLE_BYTES_MAX || row.digest === NO_DIGEST) return undefined;
  const { state, digest } = row;
  const { vector, deletes } = extentOf(state);
  if (vector.length + deletes.length > (rows.served.has(state) ? EXTENT_SMALL_BYTES : EXTENT_BYTES_MAX))
    return { digest };
  return { digest, extent: { vector: toBase64(vector), deletes: toBase64(deletes) } };
}

/**
 * Takes the records that a peer has sent for a prefix. `described` has the rows that the request has described. Returns
 * the names of which the device has more than the peer.
 */
export function acceptRecords(
  rows: Rows,
  prefix: string,
  { records, cluster, follower }: Pick<PullLine, "records" | "cluster" | "follower">,
  described: ReadonlyMap<string, Pick<Row, "state"> | undefined> | undefined,
  now: number,
): string[] {
  rows.scopes.setCluster(prefix, cluster);
  const ahead: string[] = [];
  for (const { name, incarnation, digest, state: whole, difference } of records) {
    if (rows.get(name)?.digest === digest) {
      rows.setAhead(name, false);
      continue;
    }
    let state = whole === undefined ? undefined : decode(whole);
    if (difference) state = applyDifference(described!.get(name)!.state!, decode(difference));
    if (state && state.length > RECORD_WHOLE_BYTES_MAX) rows.served.add(state);
    const value = state && valueOf(state);
    if (rows.accept({ name, incarnation, digest, cluster, follower, state, value, since: now }, cluster))
      ahead.push(name);
  }
  return ahead;
}

function decode(base64: string): Uint8Array {
  return (Uint8Array as { fromBase64?(text: string): Uint8Array }).fromBase64?.(base64) ?? fromBase64(base64);
}
