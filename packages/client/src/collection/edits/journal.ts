/**
 * The application's calls, in the order in which all tabs have made them, until they are folded into their entries.
 *
 * Invariants
 *
 * 1. No transaction waits for its page. A page that leaves therefore loses no call, and one that stops blocks no other.
 * 2. A write has all notes that are not known to be stored, so the journal never has a page's note without its earlier ones.
 */
import type { Connection } from "../../storage/connection.ts";
import type { Call } from "../model/call.ts";
import { append, appendOnSameBase, discard, withdraw } from "../model/pending.ts";
import type { Step } from "../model/pending.ts";
import { checkCall, passes, readSalvaging } from "../store/readable.ts";

export type Action =
  /** `sharesBase`: it leaves out its base, which is that of the call that it follows. */
  | { readonly kind: "call"; readonly call: Call; readonly sharesBase?: true }
  | { readonly kind: "discard"; readonly ids: readonly number[] }
  | { readonly kind: "withdraw"; readonly id: number };

export interface Note {
  readonly page: string;
  /** It grows with each note of the page. */
  readonly number: number;
  readonly name: string;
  readonly action: Action;
}

/** The notes of one write. */
export interface Batch {
  readonly key: number;
  readonly notes: readonly Note[];
}

export class Journal {
  readonly #connection: Connection<"calls">;
  #unwritten: Note[] = [];
  /** The keys of the batches that the last read could not use. They stay until the user discards them. */
  #unreadable: number[] = [];

  constructor(connection: Connection<"calls">) {
    this.#connection = connection;
  }

  get hasUnwritten(): boolean {
    return this.#unwritten.length > 0;
  }

  get hasUnreadable(): boolean {
    return this.#unreadable.length > 0;
  }

  add(note: Note): void {
    this.#unwritten.push(note);
  }

  /** The store has the page's notes up to this number. */
  confirm(number: number): void {
    this.#unwritten = this.#unwritten.filter((note) => note.number > number);
  }

  /** The unwritten notes of these names are no longer needed. */
  drop(names: ReadonlySet<string>): void {
    this.#unwritten = this.#unwritten.filter(({ name }) => !names.has(name));
  }

  /** Errors: those of `Connection.transact`. */
  async write(): Promise<void> {
    const notes = [...this.#unwritten];
    if (!notes.length) return;
    await this.#connection.transact(
      ["calls"],
      "strict",
      ({ calls }, transaction) => {
        calls.add(notes);
        transaction.commit();
      },
      bytesOf(notes),
    );
    this.confirm(notes.at(-1)!.number);
  }

  /** Oldest first. Errors: those of `Connection.transact`. */
  async read(ownPage: string): Promise<Batch[]> {
    const found = await readSalvaging<number>(this.#connection, "calls");
    const batches: Batch[] = [];
    this.#unreadable = [];
    for (const [key, notes] of found) {
      if (areNotes(notes, ownPage)) batches.push({ key, notes });
      else this.#unreadable.push(key);
    }
    return batches;
  }

  /** Errors: those of `Connection.transact`. */
  async remove(keys: readonly number[]): Promise<void> {
    if (!keys.length) return;
    await this.#connection.transact(["calls"], "strict", ({ calls }, transaction) => {
      for (const key of keys) calls.delete(key);
      transaction.commit();
    });
  }

  /** Errors: those of `Connection.transact`. */
  async removeUnreadable(): Promise<void> {
    await this.remove(this.#unreadable);
    this.#unreadable = [];
  }
}

export function stepOf({ page, action }: Note): Step {
  switch (action.kind) {
    case "call":
      return action.sharesBase ? appendOnSameBase(action.call) : append(action.call);
    case "discard":
      return discard(action.ids, page);
    case "withdraw":
      return withdraw(action.id);
  }
}

/** Of its own notes, a page uses only the numbers. */
function areNotes(value: unknown, ownPage: string): value is Note[] {
  const isSound = ({ page, name, action }: Note): unknown =>
    page === ownPage || (typeof name === "string" && (action.kind !== "call" || checkCall(action.call)));
  return passes(value as Note[], (notes) => notes.every(isSound));
}

function bytesOf(notes: readonly Note[]): number {
  const states = new Set(notes.map(({ action }) => (action.kind === "call" ? action.call.base?.state : undefined)));
  return [...states].reduce((sum, state) => sum + (state?.length ?? 0), 0);
}
