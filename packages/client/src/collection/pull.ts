/**
 * Follows the records under one prefix.
 *
 * A cursor is used only after all records before it are in the table. Without one, the digests are compared.
 */
import type { ClientError } from "../base/api.ts";
import { clientError } from "../base/store.ts";
import { longPoll } from "../net/long-poll.ts";
import { OWN_WRITE_MS, PULL_CURSORS_MAX, PULL_RECORDS, RECORDS_MAX } from "../wire/collection-limits.ts";
import type { PeerRecord, PullLine, PullRequest } from "../wire/collection-protocol.ts";
import { PAUSE_MS, POLL_MS, SHORT_POLL_MS_MAX } from "../wire/limits.ts";
import type { LocalRecords } from "./local.ts";
import { acceptRecords, knownOf } from "./peer-rows.ts";
import type { RecordPusher } from "./push.ts";
import type { RequestError, Requests, Setback } from "./requests.ts";
import { isSameCluster } from "./table.ts";
import type { Row } from "./table.ts";

export class RecordPuller {
  connection: Setback["connection"] | "connected" = "connecting";
  /** Why the collection is not connected. */
  error: ClientError | undefined;
  readonly #requests: Requests;
  readonly #local: LocalRecords;
  readonly #pusher: RecordPusher;
  /** The pusher gets these names after the pull, when it has turned to the peer that lacks their content. */
  readonly #ahead = new Set<string>();
  /** Newest first. */
  #cursors: readonly string[] = [];
  /** The last comparison: its cluster, and the number of records, whose limit a peer has checked. Undefined if one is due. */
  #compared: { readonly cluster: string | undefined; readonly records: number } | undefined;
  /** The tag of the table's conflict counts. */
  #counted = "";
  /** Another device may refill the same names first, and only a second comparison merges this one's rows with those. */
  #isRefilling = false;

  constructor(requests: Requests, local: LocalRecords, pusher: RecordPusher) {
    this.#requests = requests;
    this.#local = local;
    this.#pusher = pusher;
  }

  /** Runs until it is closed. */
  async run(): Promise<void> {
    const [requests, pusher, { table, owner }] = [this.#requests, this.#pusher, this.#local];
    while (!requests.isClosed) {
      const isExtended = requests.mayExtend(table);
      let delayMs = PAUSE_MS;
      try {
        const wasConnected = this.connection === "connected";
        await longPoll(requests.url, (mayHold) => {
          if (!mayHold) delayMs = SHORT_POLL_MS_MAX;
          return this.#pull(wasConnected && mayHold ? POLL_MS : 0, isExtended);
        });
        [this.connection, this.error] = ["connected", undefined];
        requests.succeeded();
        if (!wasConnected) {
          if (!pusher.sending.size) pusher.requests.peer = requests.peer;
          pusher.retry();
          pusher.requests.wake();
        }
        for (const name of this.#ahead) pusher.ahead.add(name);
        this.#ahead.clear();
      } catch (failure) {
        const error = failure as RequestError;
        table.served = new WeakSet();
        if (isExtended && requests.fallsBack(error)) continue;
        if (error.status === 410 && this.#compared) {
          this.#compared = undefined;
          continue;
        }
        // Only a comparison finds the content that the next peer lacks and the failed one may have taken with it.
        this.#cursors = this.#cursors.slice(0, 1);
        ({ connection: this.connection, error: this.error, delayMs } = requests.failed(error));
        if (this.connection !== "connecting" && !requests.isClosed)
          for (const name of [...table.editedNames()]) this.#local.keepEarlyPatches(name);
      }
      owner.changed();
      await requests.sleep(delayMs);
    }
  }

  close(): void {
    this.#requests.close();
  }

  async #pull(holdMs: number, isExtended: boolean): Promise<void> {
    const { table } = this.#local;
    // Only a peer can tell whether there are too many records, because some of the device's may be deleted.
    if (table.livingRows > Math.max(RECORDS_MAX, this.#compared?.records ?? 0)) this.#compared = undefined;
    const since = this.#compared && this.#cursors;
    const rows = since ? [] : [...table.rows.values()];
    const body: PullRequest = {
      ...(since ? { since } : { digests: rows.map(({ digest }) => digest).join("") }),
      ...(isExtended && { announce: this.#local.isComplete, conflicts: this.#counted }),
    };
    const { last, announced } = await this.#read(body, since ? holdMs : 0);
    await this.#readAnnounced(announced);
    const { cursor, replaces, cluster, conflicts } = last;
    const settled = since ? [] : [...this.#settle(rows, last), ...this.#giveBack(last)];
    if (!since) this.#isRefilling = last.refill === "any" && settled.length > 0;
    const names = [...settled, ...(conflicts ? table.setConflicts(conflicts) : [])];
    this.#counted = conflicts?.tag ?? this.#counted;
    await this.#local.received(names, !since);
    this.#cursors = [cursor!, ...this.#cursors.filter((_, index) => index !== replaces)].slice(0, PULL_CURSORS_MAX);
    if (!since) this.#compared = { cluster, records: table.livingRows };
    else if (this.#isRefilling || !isSameCluster(last, this.#compared!)) this.#compared = undefined;
  }

  /** Adds the records of one response to the table. */
  async #read(
    body: PullRequest,
    waitMs: number,
    asked?: ReadonlyMap<string, Row | undefined>,
  ): Promise<{ last: PullLine; announced: PeerRecord[] }> {
    const announced: PeerRecord[] = [];
    let stored: Promise<unknown> | undefined;
    for await (const line of this.#requests.post<PullLine>("changes", { waitMs }, body, waitMs)) {
      if (body.since) this.#pusher.retry(line.records.map(({ name }) => name));
      announced.push(...line.records.filter(isAnnounced));
      const records = line.records.filter((record) => !isAnnounced(record));
      const names = acceptRecords(this.#local.table, { ...line, records }, asked, this.#ahead);
      // The next batch is decoded while this one is written.
      await stored;
      if (names.length) stored = this.#local.received(names, false);
      if (line.cursor !== undefined) return { last: line, announced };
    }
    throw clientError("unavailable", "the peer's response was cut off");
  }

  async #readAnnounced(announced: readonly PeerRecord[]): Promise<void> {
    const [{ table }, { sending, answered }] = [this.#local, this.#pusher];
    // The response to the device's own write has the record too.
    if (announced.some(({ name }) => table.editsOf(name).some((edit) => sending.has(edit))))
      await Promise.race([answered?.catch(() => {}), this.#requests.sleep(OWN_WRITE_MS)]);
    const names = announced
      .filter(({ name, digest }) => table.rows.get(name)?.digest !== digest)
      .map(({ name }) => name);
    while (names.length) {
      const asked = new Map(names.splice(0, PULL_RECORDS).map((name) => [name, table.rows.get(name)]));
      await this.#read({ wanted: [...asked].map(([name, row]) => ({ name, known: knownOf(table, row) })) }, 0, asked);
    }
  }

  /** Deals with the compared rows for which the peer has sent nothing newer. Returns the names of those that change. */
  #settle(rows: readonly Row[], last: PullLine): string[] {
    const { table } = this.#local;
    const unmatched = new Set(last.unmatched);
    return rows.flatMap((row, index) => {
      if (table.rows.get(row.name) !== row) return [];
      if (!unmatched.has(index)) {
        // Digests depend on the cluster, so a match tells where a row that 0.4.0 has stored or sent is from.
        if (row.cluster || !last.cluster) return [];
        table.rows.set(row.name, { ...row, cluster: last.cluster });
      } else if (isSameCluster(row, last)) {
        if (row.state) this.#ahead.add(row.name);
        return [];
      } else {
        table.aside.add(row);
        table.forget(row.name);
      }
      return row.name;
    });
  }

  /** Shows and sends the rows that were set aside, if the compared cluster takes them. Returns the names that change. */
  #giveBack(last: PullLine): string[] {
    const { table } = this.#local;
    const giveBack = (row: Row): void => {
      const known = table.rows.get(row.name);
      table.accept(row);
      if (table.rows.get(row.name) !== known) this.#ahead.add(row.name);
    };
    return last.cluster ? table.aside.settle(last, (name) => table.rows.get(name), giveBack) : [];
  }
}

function isAnnounced({ incarnation, state, difference }: PeerRecord): boolean {
  return incarnation % 2 === 1 && !state && !difference;
}
