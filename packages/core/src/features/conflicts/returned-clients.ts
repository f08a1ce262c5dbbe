/**
 * Remembers what returning clients had deleted, until the search. The log cannot have a deletion in a removed block,
 * because it changes nothing.
 */
import { isDeepStrictEqual } from "node:util";
import type { SentDeletions } from "@yarrow/content/conflicts";
import { Cache } from "../../base/caches/cache.ts";
import { SENT_DELETIONS_BYTES_MAX, SENT_DELETIONS_MAX } from "./limits.ts";

const CLOCK_BYTES = 32;

export class ReturnedClients {
  readonly #entries = new Cache<string, readonly SentDeletions[]>({ sizeMax: SENT_DELETIONS_BYTES_MAX });

  of(name: string): readonly SentDeletions[] {
    return this.#entries.peek(name) ?? [];
  }

  /** Tabs that have left at the same time and have deleted nothing send the same. */
  add(name: string, sent: SentDeletions): void {
    const others = this.of(name);
    if (others.some((other) => isDeepStrictEqual(other, { ...sent, user: other.user }))) return;
    this.#set(name, [...others, sent].slice(-SENT_DELETIONS_MAX));
  }

  forget(name: string, searched: readonly SentDeletions[]): void {
    const rest = this.of(name).filter((sent) => !searched.includes(sent));
    if (rest.length === 0) this.#entries.delete(name);
    else this.#set(name, rest);
  }

  #set(name: string, all: readonly SentDeletions[]): void {
    const bytes = all.reduce((sum, { update, clocks }) => sum + update.length + CLOCK_BYTES * clocks.lacked.size, 0);
    this.#entries.set(name, all, bytes);
  }
}
