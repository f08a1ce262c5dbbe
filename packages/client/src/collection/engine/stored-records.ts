/**
 * The stored rows that no list follows, in the daily check for ended copies.
 *
 * Invariants
 *
 * 1. A row ends only on the word of its own cluster, about its incarnation and its writers.
 * 2. A row with edits is left to the answer to those. Content that a peer has lacked is handed over first.
 */
import { identifying } from "../../base/record-writers.ts";
import type { Verdict } from "../../ended/ask.ts";
import type { Copy, CopySource } from "../../ended/check.ts";
import { STORE_PAGE_ROWS } from "../../wire/collection-limits.ts";
import type { PushResponse } from "../../wire/collection-protocol.ts";
import { COPIES_TIMEOUT_MS } from "../../wire/limits.ts";
import { endOf, isSameCluster } from "../model/row.ts";
import type { Row } from "../model/row.ts";
import type { RequestError } from "../requests.ts";
import { handOverWrites } from "../sender/writes.ts";
import { readNames } from "../store/stored-rows.ts";
import { writeEnd } from "../store/write-rows.ts";
import { writersOf } from "../updates.ts";
import type { Engine } from "./engine.ts";

export class StoredRecords implements CopySource {
  readonly #engine: Engine;
  readonly #prefixes: Set<string>;

  /** `prefixes` has those that the application has used. It gets those of the stored lists. */
  constructor(engine: Engine, prefixes: Set<string>) {
    this.#engine = engine;
    this.#prefixes = prefixes;
  }

  async names(): Promise<string[]> {
    const { offline, rows } = this.#engine;
    if (!offline) return [];
    const stored = await Promise.all([offline.rows.wholePrefixes(), offline.rows.selectedPrefixes()]);
    for (const prefix of stored.flat()) this.#prefixes.add(prefix);
    const names = [...rows.remembered("")];
    for await (const page of readNames(offline.database))
      names.push(...page.filter((name) => this.#isUnattended(name)));
    return names;
  }

  async copies(reported: ReadonlyMap<string, unknown>): Promise<Copy[]> {
    const { offline, rows } = this.#engine;
    const names = offline ? [...reported.keys()].filter((name) => this.#isUnattended(name)) : [];
    const copies: Copy[] = [];
    for (let at = 0; at < names.length; at += STORE_PAGE_ROWS) {
      const page = names.slice(at, at + STORE_PAGE_ROWS);
      const found = await offline!.rows.lookUp(page);
      for (const name of page) {
        const { rows: stored = [rows.storedForm(name)], aside = [] } = found.copies.get(name) ?? {};
        for (const row of [...stored, ...aside].filter(isLiving)) copies.push(...this.#questionsAbout(row));
      }
    }
    return copies;
  }

  #isUnattended(name: string): boolean {
    const { queue, rows } = this.#engine;
    const isInWholeList = rows.scopes.open.some((scope) => !scope.selection && !scope.isRefused && scope.covers(name));
    return !queue.has(name) && !isInWholeList && !rows.isFollowed(name);
  }

  /** Without a stamp, a peer reports only an erasure that has seen all the writers. Nothing can be handed over then. */
  #questionsAbout(row: Row): Copy[] {
    const { name, incarnation, cluster, isAhead, parts } = row;
    const clients = identifying(writersOf(row.state!));
    const mayBeLastCopy = !!(isAhead ?? parts);
    const erased: Copy = { name, about: { clients }, remove: (verdict) => this.#end(row, verdict, false) };
    if (!cluster) return [erased];
    const about = { clients, stamp: String(incarnation) };
    const deleted: Copy = { name, about, remove: (verdict) => this.#end(row, verdict, mayBeLastCopy) };
    return mayBeLastCopy ? [deleted, erased] : [deleted];
  }

  async #end(row: Row, verdict: Verdict, mustHandOver: boolean): Promise<void> {
    const { offline, rows, queue, environment } = this.#engine;
    if (!isSameCluster(row, verdict) || queue.has(row.name)) return;
    if (mustHandOver && !(await this.#handOver(row))) return;
    const end = endOf(row, environment.now());
    const { connection, verifiesValues } = offline!.database;
    await connection.transact(["rows"], "relaxed", (stores) => writeEnd(stores.rows, end, verifiesValues));
    rows.aside.dropDocument(row);
    if (rows.get(row.name)) rows.accept(end, undefined);
    offline!.tabs.post({ rows: [end] });
    this.#engine.publish();
  }

  /** Resolves to whether the row's cluster has kept what it lacked. Rejects during an outage. */
  async #handOver(row: Row): Promise<boolean> {
    const { environment } = this.#engine;
    const prefix = [...this.#prefixes].sort().findLast((one) => row.name.startsWith(one));
    if (prefix === undefined) return false;
    const requests = environment.newRequests(prefix, environment.newToken(prefix));
    const body = { writes: handOverWrites(row) };
    try {
      for await (const { results, cluster } of requests.post<PushResponse>("documents", {}, body, COPIES_TIMEOUT_MS))
        return cluster === row.cluster && results.every(({ outcome }) => outcome === "saved");
    } catch (error) {
      if ((error as RequestError).code === "unavailable") throw error;
    } finally {
      requests.close();
    }
    return false;
  }
}

function isLiving(row: Row | undefined): row is Row {
  return !!row?.state;
}
