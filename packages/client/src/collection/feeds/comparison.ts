/**
 * Compares a scope's rows with a peer by their digests. A row for which the peer sends nothing may have left the
 * selection, have ended, or be missing there. Only the answer to a question for its name decides.
 */
import type { PullLine } from "../../wire/collection-protocol.ts";
import type { Context } from "../edits/context.ts";
import { isSameCluster } from "../model/row.ts";
import type { Row } from "../model/row.ts";
import type { Scope } from "../rows/scope.ts";
import type { HeldNames } from "./held-names.ts";
import type { FeedReader } from "./reader.ts";

export class Comparison {
  readonly #context: Context;
  readonly #scope: Scope;
  /** All rows under the prefix when it began, and those whose digests the peer gets. */
  readonly #all: readonly Row[];
  readonly #compared: readonly Row[];

  constructor(context: Context, scope: Scope, held: HeldNames) {
    this.#context = context;
    this.#scope = scope;
    this.#all = context.rows.under(scope.prefix);
    this.#compared = this.#all.filter(({ name, state }) => state && held.has(name));
    held.unchecked.clear();
    for (const name of context.queue.names(scope.prefix))
      if (held.has(name) && !context.rows.get(name)?.state) scope.asked.add(name);
  }

  get digests(): string {
    return this.#compared.map(({ digest }) => digest).join("");
  }

  /** The names to ask for after the response. A peer that offers any refill has nothing under the prefix. */
  undecided(last: PullLine): string[] {
    if (last.refill === "any") return [];
    const unmatched = [...this.#unmatched(last)].map(({ name }) => name);
    return [...unmatched, ...this.#context.rows.aside.candidates(this.#scope.prefix, last)];
  }

  /** Deals with the rows for which the peer has sent nothing newer. Returns whether any are given back to it. */
  settle(last: PullLine, reader: FeedReader): boolean {
    const { rows } = this.#context;
    const isUnchanged = (row: Row): boolean => rows.get(row.name) === row;
    this.#scope.cluster = last.cluster;
    for (const row of this.#all) if (!isSameCluster(row, last) && isUnchanged(row)) this.#hide(row);
    const unmatched = this.#unmatched(last);
    for (const row of this.#compared) {
      const { name, state, digest } = row;
      if (!state || !isUnchanged(row) || !isSameCluster(row, last)) continue;
      if (unmatched.has(row) && reader.sent.get(name) !== digest) reader.lacks(name);
      // Digests depend on the cluster, so a match tells where a row without `cluster` is from.
      else if (!row.cluster) rows.set({ ...row, cluster: last.cluster });
      else rows.setAhead(name, false);
    }
    this.#bringBack(last, reader);
    return reader.lacking.size > 0;
  }

  #unmatched({ unmatched }: PullLine): Set<Row> {
    return new Set(unmatched?.map((index) => this.#compared[index]!));
  }

  #hide(row: Row): void {
    const { rows } = this.#context;
    if (rows.scopes.isClaimed(row, this.#scope)) return this.#context.touch(row.name);
    rows.aside.add(row);
    rows.remove(row.name);
  }

  /** Shows and sends the rows that were set aside, if the compared cluster takes them. */
  #bringBack(last: PullLine, reader: FeedReader): void {
    const { rows } = this.#context;
    const { prefix, asked } = this.#scope;
    const giveBack = (row: Row): void => {
      const known = rows.get(row.name);
      // It may be outside the selection.
      asked.add(row.name);
      rows.accept(row, last.cluster);
      if (rows.get(row.name) !== known) reader.lacks(row.name);
    };
    for (const name of rows.aside.settle(prefix, last, (one) => rows.get(one), giveBack)) rows.save(name);
  }
}
