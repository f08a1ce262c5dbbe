/**
 * The rows that a device has from a cluster other than its present one. They are not shown, but may be the last copy of
 * their records. They return when the device reaches their cluster again, or a new one that devices may refill.
 *
 * A row `isSuperseded` once the device has used a cluster that a recovery may have made. It must then refill no empty one.
 * A row that `isWithheld` is not shown even in its own cluster; see `sender/withholding.ts`.
 */
import { areUnrelated, identifying } from "../../base/record-writers.ts";
import { ASIDE_CLUSTERS_MAX, ASIDE_NAMES_MAX } from "../../wire/collection-limits.ts";
import type { PullLine } from "../../wire/collection-protocol.ts";
import { includes, isSameDocument, mergeCopies } from "../model/row.ts";
import type { Row } from "../model/row.ts";
import { covers, writersOf } from "../updates.ts";

export class AsideRows {
  /** Newest first. An empty list tells the offline store to remove the name. */
  readonly byName = new Map<string, readonly Row[]>();

  /** Keeps the row, unless the one that replaces it has all its content. Returns false if there is no space. */
  add(row: Row, successor?: Row): boolean {
    const { name, cluster, state } = row;
    if (!state || (successor?.state && covers(successor.state, state))) return true;
    if (this.byName.size >= ASIDE_NAMES_MAX && !this.byName.has(name)) return false;
    const others = this.byName.get(name)?.filter((other) => other.cluster !== cluster) ?? [];
    const merged = mergeCopies([row, this.#withheldOf(row)]);
    this.byName.set(name, [...merged, ...others].slice(0, ASIDE_CLUSTERS_MAX));
    return true;
  }

  withheld(prefix: string, cluster: string | undefined): Row[] {
    return this.#under(prefix).flatMap(([, rows]) => rows.filter((row) => isWithheldFrom(row, cluster)));
  }

  /** Removes the withheld row of this name and cluster, if a peer's row has its content or follows its end. */
  release(saved: Row): void {
    const withheld = this.#withheldOf(saved);
    if (withheld && (saved.incarnation > withheld.incarnation || includes(saved, withheld)))
      this.dropDocument(withheld);
  }

  drop(name: string): void {
    if (this.byName.has(name)) this.byName.set(name, []);
  }

  dropDocument(ended: Row): void {
    const rows = this.byName.get(ended.name);
    if (rows)
      this.byName.set(
        ended.name,
        rows.filter((row) => !isSameDocument(row, ended)),
      );
  }

  /** The names of which the compared cluster may take a row, depending on what it has under them. */
  candidates(prefix: string, { cluster, refill }: Pick<PullLine, "cluster" | "refill">): string[] {
    const mayReturn = (row: Row): boolean =>
      row.cluster === cluster ? !row.isWithheld : !!refill?.includes(row.cluster!);
    return this.#under(prefix).flatMap(([name, rows]) => (rows.some(mayReturn) ? name : []));
  }

  /**
   * Passes the rows that the compared cluster takes to `giveBack`, and removes them. `shown` gives a name's present row.
   * Returns the names that have changed here.
   */
  settle(
    prefix: string,
    { cluster, refill }: Pick<PullLine, "cluster" | "refill">,
    shown: (name: string) => Row | undefined,
    giveBack: (row: Row) => void,
  ): string[] {
    const takes = (row: Row): boolean => {
      if (row.cluster === cluster) return true;
      const present = shown(row.name);
      if (refill === "any") return !row.isSuperseded && !present;
      if (!refill?.includes(row.cluster!)) return false;
      return (
        !present?.state || !areUnrelated(identifying(writersOf(present.state)), identifying(writersOf(row.state!)))
      );
    };
    return this.#under(prefix).flatMap(([name, rows]) => {
      const left = rows.flatMap((row) => {
        if (isWithheldFrom(row, cluster)) return row;
        if (!takes(row)) return refill || row.isSuperseded ? row : { ...row, isSuperseded: true };
        // A peer learns from the first write which cluster it replaces.
        giveBack({
          ...row,
          isSuperseded: undefined,
          isWithheld: undefined,
          cluster: refill === "any" ? row.cluster : cluster,
        });
        return [];
      });
      this.byName.set(name, left);
      return rows.some((row, index) => row !== left[index]) ? name : [];
    });
  }

  #withheldOf({ name, cluster }: Row): Row | undefined {
    return this.byName.get(name)?.find((row) => isWithheldFrom(row, cluster));
  }

  #under(prefix: string): [string, readonly Row[]][] {
    return [...this.byName].filter(([name]) => name.startsWith(prefix));
  }
}

function isWithheldFrom(row: Row, cluster: string | undefined): boolean {
  return !!row.isWithheld && row.cluster === cluster;
}
