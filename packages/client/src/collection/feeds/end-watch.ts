/**
 * Learns which remembered rows have ended, so that an offline patch of their name creates a new record.
 *
 * One feed of each prefix does that, by asking in its polls for the names that end. The client keeps the cursors up to
 * which it has heard of all ends. A gap, as between two screens, is closed from there. Without such a cursor, as after
 * a restart, the stored checkpoints take its place. The device lists only the names that none of them covers.
 */
import { overlap } from "../../storage/forgotten.ts";
import { PREFIXES_MAX, WANTED_NAMES_MAX } from "../../wire/collection-limits.ts";
import { END_CHECKPOINT_GROWTH, END_CHECKPOINT_MS, END_CHECKPOINT_NAMES_MIN } from "../../wire/limits.ts";
import type { Context } from "../edits/context.ts";
import type { Environment } from "../environment.ts";
import type { RequestError } from "../requests.ts";
import type { Rows } from "../rows/rows.ts";
import type { Scope } from "../rows/scope.ts";
import { EndCheckpoints } from "../store/end-checkpoints.ts";
import type { Checkpoint } from "../store/end-checkpoints.ts";
import type { HeldNames } from "./held-names.ts";
import type { FeedReader } from "./reader.ts";

/** A checkpoint that this client has written. */
interface Written {
  readonly cursor: string;
  readonly size: number;
  /** In ms since 1970. */
  readonly at: number;
}

export class EndWatch {
  readonly #rows: Rows;
  readonly #environment: Environment;
  readonly #checkpoints: EndCheckpoints | undefined;
  /** By prefix, newest cursor first. */
  readonly #heardUntil = new Map<string, readonly string[]>();
  /** The checkpoints of each feed's own rows, and those of the remembered rows by prefix. */
  readonly #ofFollowed = new WeakMap<Scope, Written>();
  readonly #ofRemembered = new Map<string, Written>();

  constructor({ rows, environment }: Context) {
    this.#rows = rows;
    this.#environment = environment;
    this.#checkpoints = environment.storage && new EndCheckpoints(environment.storage);
  }

  isNeeded(prefix: string): boolean {
    return !this.#rows.remembered(prefix).next().done;
  }

  /** Whether a poll from these cursors leaves no gap. */
  continuesAt(prefix: string, cursors: readonly string[]): boolean {
    return this.#heardUntil.get(prefix)?.[0] === cursors[0];
  }

  /** Whether `catchUp` is due even without a gap. A peer does not take a cursor that is too far behind. */
  hasOldCheckpoint(prefix: string, cursor: string): boolean {
    return this.#isOld(this.#ofRemembered.get(prefix), cursor);
  }

  /** Reads the ends that the device may have missed before the feed's `cursor`. Their names join `scope.asked`. */
  async catchUp(scope: Scope, reader: FeedReader, cursor: string): Promise<void> {
    const { prefix } = scope;
    const since = this.#heardUntil.get(prefix);
    if (since && !this.hasOldCheckpoint(prefix, cursor) && (await readEndsSince(since, reader))) return;
    const incarnations = this.#incarnationsOf(this.#rows.remembered(prefix));
    const names = await this.#checkByCursors(prefix, incarnations, reader);
    for (let at = 0; at < names.length; at += WANTED_NAMES_MAX)
      await reader.read({ remembered: names.slice(at, at + WANTED_NAMES_MAX) });
    // The reader ignores the end of a row that has changed or left meanwhile.
    for (const [name, incarnation] of incarnations)
      if (scope.asked.has(name) || this.#incarnationOf(name) !== incarnation) incarnations.delete(name);
    if (this.#checkpoints)
      setLatest(this.#ofRemembered, prefix, this.#write(prefix, "remembered", { cursor, incarnations }));
  }

  /** A feed's rows are current at this cursor. They are remembered ones if the next visit opens another list. */
  noteFollowed(scope: Scope, held: HeldNames, cursor: string): void {
    const last = this.#ofFollowed.get(scope);
    const size = last?.size ?? 0;
    const hasGrown = held.all.size >= Math.max(size + END_CHECKPOINT_NAMES_MIN, size * END_CHECKPOINT_GROWTH);
    if (!this.#checkpoints || !(hasGrown || this.#isOld(last, cursor))) return;
    const incarnations = this.#incarnationsOf(held.all);
    for (const name of [...held.unchecked, ...scope.wanted]) incarnations.delete(name);
    const written = this.#write(scope.prefix, scope.selection?.id ?? "whole", { cursor, incarnations });
    this.#ofFollowed.set(scope, { ...written, size: held.all.size - held.unchecked.size });
  }

  advance(prefix: string, cursors: readonly string[]): void {
    setLatest(this.#heardUntil, prefix, cursors);
  }

  /** Rows under this prefix are now remembered, although no peer has confirmed them. */
  forget(prefix: string): void {
    for (const other of this.#heardUntil.keys()) if (overlap(prefix, other)) this.#heardUntil.delete(other);
  }

  close(): void {
    this.#checkpoints?.close();
  }

  /** Reads the ends since the checkpoints that cover many of these rows. Returns the names of the other rows. */
  async #checkByCursors(prefix: string, rows: ReadonlyMap<string, number>, reader: FeedReader): Promise<string[]> {
    let names = [...rows.keys()];
    if (!this.#checkpoints || names.length < END_CHECKPOINT_NAMES_MIN) return names;
    for (const { cursor, incarnations } of await this.#checkpoints.read(prefix)) {
      const uncovered = names.filter((name) => (incarnations.get(name) ?? Infinity) > rows.get(name)!);
      const isUseful = names.length - uncovered.length >= END_CHECKPOINT_NAMES_MIN;
      if (isUseful && (await readEndsSince([cursor], reader))) names = uncovered;
    }
    return names;
  }

  #write(prefix: string, source: string, checkpoint: Checkpoint): Written {
    const { size } = checkpoint.incarnations;
    const at = this.#environment.now();
    if (size >= END_CHECKPOINT_NAMES_MIN) this.#checkpoints!.write([prefix, source], checkpoint, at);
    return { cursor: checkpoint.cursor, size, at };
  }

  #isOld(written: Written | undefined, cursor: string): boolean {
    return !!written && written.cursor !== cursor && this.#environment.now() > written.at + END_CHECKPOINT_MS;
  }

  #incarnationsOf(names: Iterable<string>): Map<string, number> {
    const incarnations = new Map<string, number>();
    for (const name of names) {
      const incarnation = this.#incarnationOf(name);
      if (incarnation !== undefined) incarnations.set(name, incarnation);
    }
    return incarnations;
  }

  /** Undefined unless the device may have a living row. */
  #incarnationOf(name: string): number | undefined {
    const row = this.#rows.get(name);
    return row?.state ? row.incarnation : this.#rows.index?.elsewhere.get(name);
  }
}

/** Resolves to false if the peer takes none of the cursors. A stored one may also be damaged. */
async function readEndsSince(since: readonly string[], reader: FeedReader): Promise<boolean> {
  try {
    await reader.read({ since, ends: "only" });
    return true;
  } catch (error) {
    const { status } = error as RequestError;
    if (status !== 410 && status !== 400) throw error;
    return false;
  }
}

function setLatest<Value>(byPrefix: Map<string, Value>, prefix: string, value: Value): void {
  byPrefix.delete(prefix);
  byPrefix.set(prefix, value);
  if (byPrefix.size > PREFIXES_MAX) byPrefix.delete(byPrefix.keys().next().value!);
}
