/**
 * A row is a record as peers have sent it. States are merged only as bytes, which adds no deletions; see `updates.ts`.
 * Rows are stored and sent to other tabs as they are. A stored one may lack any optional field.
 */
import * as Y from "yjs";
import { deletionOf, writtenIncarnation } from "../../wire/incarnation.ts";
import { ROW_PARTS_MAX } from "../../wire/collection-limits.ts";
import { DIGEST_LENGTH } from "../../wire/collection-protocol.ts";
import { covers } from "../updates.ts";
import { valueOf } from "../values.ts";

/** Tells the documents that have had one name apart. */
export interface Identity {
  readonly incarnation: number;
  /** Undefined if the origin of any content is unknown, or if a merge in a Y.Doc may have added deletions. */
  readonly cluster?: string | undefined;
}

export interface Source extends Identity {
  /** Set if any of the content is from a follower. */
  readonly follower?: true | undefined;
}

export interface Row extends Source {
  readonly name: string;
  /** The digest of `state`, or `NO_DIGEST` if it is a merge that no peer has confirmed. */
  readonly digest: string;
  /** Both are undefined if the document has ended. */
  readonly state: Uint8Array | undefined;
  readonly value: object | undefined;
  /** When the device learned of this incarnation, in ms since 1970. */
  readonly since: number;
  /** If `state` is a merge: the states that it was made of, oldest first. */
  readonly parts?: readonly Uint8Array[];
  /** Only in the offline store: see `Rows.conflictsOf`. */
  readonly conflicts?: number | undefined;
  /** Only in the offline store: see `Rows.setAhead`. */
  readonly isAhead?: true | undefined;
  /** Only in the offline store: that of `state`. */
  readonly checksum?: number | undefined;
  /** Both only while it is set aside: see `rows/aside.ts`. */
  readonly isSuperseded?: boolean | undefined;
  readonly isWithheld?: true | undefined;
}

export const NO_DIGEST = ".".repeat(DIGEST_LENGTH);

/** An unknown cluster matches all. */
export function isSameCluster(one: Pick<Identity, "cluster">, other: Pick<Identity, "cluster">): boolean {
  return !one.cluster || !other.cluster || one.cluster === other.cluster;
}

export function isSameDocument(one: Identity, other: Identity): boolean {
  return writtenIncarnation(one.incarnation) === writtenIncarnation(other.incarnation) && isSameCluster(one, other);
}

/** Merges have no digest, but only grow. */
export function isSameRow(row: Row, other: Row | undefined): boolean {
  return (
    row.digest === other?.digest &&
    row.state?.length === other.state?.length &&
    row.cluster === other.cluster &&
    row.isAhead === other.isAhead
  );
}

/** Whether `row` has all the content of `other`. */
export function includes(row: Row, { digest, state }: Row): boolean {
  return (row.digest === digest && digest !== NO_DIGEST) || !state || (!!row.state && covers(row.state, state));
}

/** A row with neither a digest nor `parts` was merged in a Y.Doc, which may add deletions, so its cluster is void. */
export function withTrustedCluster(row: Row): Row {
  return row.digest === NO_DIGEST && row.state && !row.parts ? { ...row, cluster: undefined } : row;
}

/** The row of a document whose end a peer has reported without sending a row. */
export function endOf({ name, incarnation, cluster }: Row, since: number): Row {
  return {
    name,
    incarnation: deletionOf(incarnation),
    cluster,
    digest: NO_DIGEST,
    state: undefined,
    value: undefined,
    since,
  };
}

/** Each row has content that the other lacks. */
export function mergeRows(known: Row, row: Row): Row {
  const earlier = (known.parts ?? [known.state!]).filter((part) => !covers(row.state!, part));
  const parts = [...earlier, ...(row.parts ?? [row.state!])];
  while (parts.length > ROW_PARTS_MAX) parts.unshift(Y.mergeUpdates(parts.splice(0, 2)));
  const state = Y.mergeUpdates(parts);
  const source = { cluster: known.cluster && row.cluster, follower: known.follower ?? row.follower };
  return { ...known, ...source, digest: NO_DIGEST, parts, state, value: valueOf(state) };
}

/**
 * Merges the copies that tabs have stored, when no peer is there to decide. Returns one row for
 * each cluster, in the order of their first copies.
 */
export function mergeCopies(copies: readonly (Row | undefined)[]): Row[] {
  const merged: Row[] = [];
  for (const copy of copies) {
    if (!copy) continue;
    const at = merged.findIndex((row) => isSameCluster(row, copy));
    if (at < 0) merged.push(copy);
    else merged[at] = mergeTwo(merged[at]!, copy);
  }
  return merged;
}

function mergeTwo(one: Row, other: Row): Row {
  // The earlier incarnation may be from a peer that lags.
  if (one.incarnation !== other.incarnation) return one.incarnation > other.incarnation ? one : other;
  return {
    ...(includes(one, other) ? one : includes(other, one) ? other : mergeRows(other, one)),
    isAhead: one.isAhead ?? other.isAhead,
    isSuperseded: one.isSuperseded ?? other.isSuperseded,
    isWithheld: one.isWithheld ?? other.isWithheld,
  };
}
