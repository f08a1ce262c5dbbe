/**
 * Syncs a collection's table with the peers. Reading and writing fail over separately, so a device can read from a
 * follower while its edits wait for a writer.
 *
 * Invariants
 *
 * 1. An edit leaves the table only when a peer has answered that it is saved.
 * 2. The edits of a name are sent in order, and none is sent behind one that was refused.
 * 3. A cursor is used only after all records before it are in the table. Without one, the digests are compared.
 */
import { toBase64 } from "lib0/buffer";
import type { ClientError } from "../base/api.ts";
import { PULL_CURSORS_MAX, PUSH_WRITES_MAX, RECORDS_MAX } from "../wire/collection-limits.ts";
import { RECORD_BATCH_BYTES, REFUSED_RETRY_MS } from "../wire/collection-limits.ts";
import { targetOf } from "../wire/collection-protocol.ts";
import type { PeerRecord, PullLine, PushResponse, Write } from "../wire/collection-protocol.ts";
import { Requests } from "./requests.ts";
import type { RequestError, Setback } from "./requests.ts";
import { rowOf } from "./table.ts";
import type { Edit, RecordTable } from "./table.ts";
import { COPIES_TIMEOUT_MS, PAUSE_MS, POLL_MS, SHORT_POLL_MS_MAX } from "../wire/limits.ts";
import { longPoll } from "../net/long-poll.ts";
import type { Peers } from "../net/peers.ts";
import { clientError } from "../base/store.ts";
import type { Token } from "../net/token.ts";

export interface SyncOwner {
  /** Peers have changed these rows. Resolves once they are stored. `isComplete`: the table now has every record. */
  received(names: readonly string[], isComplete: boolean): Promise<unknown>;
  /** A peer has saved these edits, and has sent the rows of these names. */
  saved(edits: readonly Edit[], names: readonly string[]): void;
  /** See `WRITE_OUTCOMES`. */
  outdated(edit: Edit): void;
  /** One of the public fields has changed. */
  changed(): void;
}

/** Without `edit`, the write only passes on content that the peer lacks. */
interface Item {
  readonly write: Write;
  readonly edit: Edit | undefined;
}

export class RecordSync {
  connection: Setback["connection"] | "connected" = "connecting";
  /** Why the collection is not connected. */
  readError: ClientError | undefined;
  /** Why no edit can be sent now. */
  writeSetback: Setback | undefined;
  /** The names whose first edit a peer has refused, starting with the one that was tried longest ago. */
  readonly refusals = new Map<string, ClientError>();
  /** The edits that wait for a response. */
  readonly sending = new Set<Edit>();
  readonly #table: RecordTable;
  readonly #owner: SyncOwner;
  readonly #token: Token;
  readonly #closed = new AbortController();
  readonly #reads: Requests;
  readonly #writes: Requests;
  /** Newest first. */
  #cursors: readonly string[] = [];
  #mustCompare = true;
  /** The number of records after the last comparison, in which a peer has checked the limit. */
  #compared = 0;
  /** The names of which the device has more than its peer. The peer that sent the rest may be lost. */
  readonly #ahead = new Set<string>();
  /** The names that a peer could not take. They come last, so that they cannot hold up the others. */
  readonly #postponed = new Set<string>();
  /** The refused name that is being tried again. */
  #retried: string | undefined;
  #retryTimer: ReturnType<typeof setInterval> | undefined;
  #isPushing = false;
  readonly #sleepers = new Set<() => void>();

  constructor(prefix: string, peers: Peers, token: Token, table: RecordTable, owner: SyncOwner) {
    this.#table = table;
    this.#owner = owner;
    this.#token = token;
    this.#reads = new Requests(peers, token, prefix, this.#closed.signal);
    this.#writes = new Requests(peers, token, prefix, this.#closed.signal);
  }

  start(): void {
    if (this.#retryTimer || this.#closed.signal.aborted) return;
    this.#retryTimer = setInterval(() => this.#retryRefused(), REFUSED_RETRY_MS);
    void this.#keepPulling();
    this.push();
  }

  /** Sends the table's edits. Those of one turn of the event loop share a request. */
  push(): void {
    if (this.#isPushing || !this.#retryTimer) return;
    this.#isPushing = true;
    queueMicrotask(() => void this.#keepPushing());
  }

  /** Skips the rest of any delay, because the network is back. */
  readonly wake = (): void => this.#sleepers.forEach((wake) => wake());

  close(): void {
    this.#closed.abort();
    clearInterval(this.#retryTimer);
    this.wake();
  }

  async #keepPulling(): Promise<void> {
    while (!this.#closed.signal.aborted) {
      let delayMs = PAUSE_MS;
      try {
        const wasConnected = this.connection === "connected";
        await longPoll(this.#reads.url, (mayHold) => {
          if (!mayHold) delayMs = SHORT_POLL_MS_MAX;
          return this.#pull(wasConnected && mayHold ? POLL_MS : 0);
        });
        [this.connection, this.readError] = ["connected", undefined];
        this.#reads.succeeded();
        if (!wasConnected) {
          if (!this.sending.size) this.#writes.peer = this.#reads.peer;
          this.wake();
        }
      } catch (failure) {
        const error = failure as RequestError;
        if (error.status === 410 && !this.#mustCompare) {
          this.#mustCompare = true;
          continue;
        }
        // Only a comparison finds the content that the next peer lacks and the failed one may have taken with it.
        this.#cursors = this.#cursors.slice(0, 1);
        ({ connection: this.connection, error: this.readError, delayMs } = this.#reads.failed(error));
      }
      this.#owner.changed();
      this.push();
      await this.#sleep(delayMs);
    }
  }

  async #pull(holdMs: number): Promise<void> {
    // Only a peer can tell whether there are too many records, because some of the device's may be deleted.
    if (this.#table.livingRows > Math.max(RECORDS_MAX, this.#compared)) this.#mustCompare = true;
    const since = this.#mustCompare ? undefined : this.#cursors;
    const rows = since ? [] : [...this.#table.rows.values()];
    const waitMs = since ? holdMs : 0;
    const body = since ? { since } : { digests: rows.map(({ digest }) => digest).join("") };
    let stored: Promise<unknown> | undefined;
    for await (const { records, cursor, replaces, unmatched } of this.#reads.post<PullLine>(
      "changes",
      { waitMs },
      body,
      waitMs,
    )) {
      const names = this.#accept(records, this.#ahead);
      // The next batch is decoded while this one is written.
      await stored;
      stored = this.#owner.received(names, !since && !!cursor);
      if (!cursor) continue;
      for (const index of unmatched ?? []) {
        const row = rows[index];
        if (row?.state && this.#table.rows.get(row.name) === row) this.#ahead.add(row.name);
      }
      await stored;
      if (!since) this.#compared = this.#table.livingRows;
      this.#cursors = [cursor, ...this.#cursors.filter((_, index) => index !== replaces)].slice(0, PULL_CURSORS_MAX);
      this.#mustCompare = false;
      return;
    }
    throw clientError("unavailable", "the peer's response was cut off");
  }

  /** Returns the names whose rows may have changed. */
  #accept(records: readonly PeerRecord[], ahead?: Set<string>): string[] {
    return records.flatMap((record) => {
      const { name, digest } = record;
      const outcome = this.#table.rows.get(name)?.digest === digest ? "same" : this.#table.accept(rowOf(record));
      if (outcome === "ahead") ahead?.add(name);
      return outcome === "same" ? [] : name;
    });
  }

  async #keepPushing(): Promise<void> {
    for (let batch; !this.#closed.signal.aborted && (batch = this.#nextBatch()).length;) {
      try {
        await this.#push(batch);
        this.#writes.succeeded();
        this.writeSetback = undefined;
      } catch (error) {
        const setback = this.#writes.failed(error as ClientError);
        // Content that the device only passes on is not worth an error, and is found again by the next comparison.
        if (batch.some(({ edit }) => edit)) this.writeSetback = setback;
        else if (setback.connection !== "connecting") this.#ahead.clear();
        this.sending.clear();
        this.#owner.changed();
        await this.#sleep(setback.delayMs);
      }
      this.sending.clear();
      this.#owner.changed();
    }
    this.#isPushing = false;
  }

  #nextBatch(): Item[] {
    const table = this.#table;
    const batch: Item[] = [];
    let bytes = 0;
    /** A large write travels alone, so that a proxy's limit on requests affects no other. */
    const add = (name: string, source: Omit<Edit, "id" | "order" | "name">, edit?: Edit): boolean => {
      const { incarnation, base, update, client, creator } = source;
      bytes += base.length + (update?.length ?? 0);
      if (batch.length === PUSH_WRITES_MAX || (batch.length && bytes > RECORD_BATCH_BYTES)) return false;
      const write = { name, incarnation, client, creator, base: toBase64(base), update: update && toBase64(update) };
      return batch.push({ edit, write: edit && !update ? { ...write, delete: true } : write }) > 0;
    };
    const fresh = [...table.editedNames()].filter((name) => !this.#postponed.has(name));
    for (const name of [...fresh, ...this.#postponed]) {
      if (this.refusals.has(name) && name !== this.#retried) continue;
      if (!table.editsOf(name).length) this.#postponed.delete(name);
      for (const edit of table.editsOf(name)) if (!add(name, edit, edit)) return batch;
    }
    for (const name of this.#ahead) {
      const { incarnation = 0, state: base } = table.rows.get(name) ?? {};
      if (!base) this.#ahead.delete(name);
      else if (!add(name, { incarnation, base, update: undefined, client: undefined, creator: undefined })) break;
    }
    return batch;
  }

  async #push(batch: readonly Item[]): Promise<void> {
    for (const { edit } of batch) if (edit) this.sending.add(edit);
    const { results, records } = await this.#send(batch.map(({ write }) => write));
    const names = this.#accept(records);
    const saved: Edit[] = [];
    const outdated: Edit[] = [];
    let delay: ClientError | undefined;
    for (const [index, { edit, write }] of batch.entries()) {
      const { name } = write;
      const { outcome, message } = results[index]!;
      if (!edit) this.#ahead.delete(name);
      if (!edit || outcome === "skipped") continue;
      this.#postponed.delete(name);
      const wasRefused = this.refusals.delete(name);
      if (name === this.#retried) this.#retried = undefined;
      const hasEnded = (this.#table.rows.get(name)?.incarnation ?? 0) > targetOf(edit.incarnation);
      if (outcome === "saved") {
        saved.push(edit);
        if (wasRefused) this.refusals.clear();
      } else if (outcome === "outdated" && hasEnded) outdated.push(edit);
      else if (outcome === "later" || outcome === "outdated") {
        this.#postponed.add(name);
        delay = clientError("unavailable", `${name}: ${message ?? outcome}`);
      } else this.refusals.set(name, clientError(outcome, `${name}: ${message}`));
    }
    this.sending.clear();
    this.#owner.saved(saved, names);
    for (const edit of outdated) this.#owner.outdated(edit);
    if (delay && !saved.length) throw delay;
  }

  async #send(writes: readonly Write[]): Promise<PushResponse> {
    try {
      for await (const response of this.#writes.post<PushResponse>("documents", {}, { writes }, COPIES_TIMEOUT_MS))
        if (response.results?.length === writes.length) return response;
    } catch (error) {
      const { code, message } = error as ClientError;
      if (code !== "too-large") throw error;
      return { results: writes.map((_, index) => ({ outcome: index ? "skipped" : code, message })), records: [] };
    }
    throw clientError("unavailable", "the peer's response was cut off");
  }

  /** One name at a time, because a peer counts each denial as a failed attempt to authenticate. */
  #retryRefused(): void {
    for (const [name, { code }] of this.refusals) {
      if (!this.#table.editsOf(name).length) this.refusals.delete(name);
      else {
        // The user may have been given the right since the token was issued.
        if (code === "denied") this.#token.discard();
        this.#retried = name;
        return this.push();
      }
    }
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.#sleepers.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, this.#closed.signal.aborted ? 0 : delayMs);
      this.#sleepers.add(wake);
    });
  }
}
