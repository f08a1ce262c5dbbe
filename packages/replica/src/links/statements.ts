/**
 * Gossips membership statements between peers. They are opaque bytes here: only `Credentials.statements` can read and
 * verify them.
 *
 * Invariants
 * 1. Nothing is accepted from a peer that has not proved its key.
 * 2. A new statement is forwarded immediately on every other link, so it reaches all connected peers over any number of
 *    hops.
 * 3. Peers that were disconnected catch up when they link: both send a 16-byte digest. If the digests differ, the
 *    peer that dialled starts a comparison (`statement-index.ts`).
 */
import { equalBytes } from "@yarrow/protocol";
import type { Hello, StatementRange, Statements } from "@yarrow/protocol";
import type { Credentials } from "./credentials.ts";
import type { Link } from "./link.ts";
import { StatementIndex } from "./statement-index.ts";

/** Statements that a peer may present about itself. Further ones are ignored. */
const SHOWN_MAX = 2;
const NONE = new Uint8Array();

export interface StatementsParts {
  readonly credentials: Credentials | undefined;
  readonly open: () => readonly Link[];
  /** Ends the links of peers that are no longer members. */
  readonly recheck: (now: number) => void;
}

export class StatementExchange {
  readonly #parts: StatementsParts;
  /** The digest and the statements at the time of the last broadcast. */
  #told: Uint8Array;
  #index: StatementIndex;

  constructor(parts: StatementsParts) {
    this.#parts = parts;
    this.#told = this.#digest;
    this.#index = new StatementIndex(this.#all);
  }

  /** Whether the sender of a hello could still present a statement that admits it. */
  mayShow({ publicKey }: Hello): boolean {
    return publicKey.length > 0 && this.#digest.length > 0;
  }

  /** Presents this peer's own membership statement. It is sent before the proof. */
  show(link: Link): void {
    const shown = this.#parts.credentials?.statements?.shown() ?? [];
    if (shown.length > 0) link.send({ type: "statements", digest: NONE, statements: shown });
  }

  /** Called when the other peer has proved its key. */
  proved(link: Link, now: number): void {
    this.#take(link, link.shown.slice(0, SHOWN_MAX), now);
    link.shown = [];
  }

  opened(link: Link): void {
    if (this.#digest.length > 0) link.send(this.#message([]));
  }

  take(link: Link, { digest, statements, ranges = [] }: Statements, now: number): void {
    if (digest.length > 0) link.checksMembers = true;
    if (this.#digest.length === 0) return;
    this.#take(link, statements, now);
    if (digest.length === 0 || equalBytes(digest, this.#digest)) return;
    if (ranges.length > 0) {
      const answer = this.#index.answer(ranges);
      this.#answer(link, answer.statements, answer.ranges);
    } else if (statements.length === 0 && link.weDialled) this.#answer(link, [], [this.#index.root]);
  }

  /** Broadcasts the statements that have changed locally, for example through `yarrow expel`. */
  changed(): void {
    if (!equalBytes(this.#told, this.#digest)) this.#tellNews(undefined);
  }

  #take(from: Link, said: readonly Uint8Array[], now: number): void {
    // A local change must reach this link too.
    this.changed();
    const news = said.length === 0 ? [] : (this.#parts.credentials?.statements?.take(said) ?? []);
    if (news.length === 0) return;
    this.#tellNews(from);
    this.#parts.recheck(now);
  }

  #tellNews(from: Link | undefined): void {
    const before = this.#index;
    this.#index = new StatementIndex(this.#all);
    const message = this.#message(this.#index.beyond(before));
    this.#told = message.digest;
    for (const link of this.#parts.open()) if (link !== from) link.send(message);
  }

  #answer(link: Link, statements: readonly Uint8Array[], ranges: readonly StatementRange[]): void {
    if (statements.length + ranges.length > 0) link.answer({ ...this.#message(statements), ranges });
  }

  #message(statements: readonly Uint8Array[]): Statements {
    return { type: "statements", digest: this.#digest, statements };
  }

  get #all(): readonly Uint8Array[] {
    return this.#parts.credentials?.statements?.all() ?? [];
  }

  get #digest(): Uint8Array {
    return this.#parts.credentials?.statements?.digest() ?? NONE;
  }
}
