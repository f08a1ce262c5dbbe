/** What the outbox needs of documents, collections and files. */
import type { ClientError } from "./api.ts";

export interface OutboxItem {
  /** A `record` is a change in a collection, and a `deletion` is that of a record. */
  readonly kind: "document" | "record" | "deletion" | "file";
  /** The document's name. It is empty if the item stands for a whole store that cannot be read. */
  readonly name: string;
  /**
   * For a `record`: its JSON with the unsaved changes. It is a copy. Absent if the change cannot be read. For a `document`
   * whose Y.Doc has stopped reporting edits: its content as a Yjs update.
   */
  readonly value?: unknown;
  /** For a file: its id, its size, and how many of its bytes a peer has confirmed. Such a `document` has an id too. */
  readonly id?: string;
  readonly bytes?: number;
  readonly sent?: number;
  /** True for a file that waits for its record, because no peer has that yet, as after a form that was not saved. */
  readonly waiting?: boolean;
  /**
   * Set if the device cannot read the item, or from a peer's refusal until its next answer. A file that is still `waiting`
   * after an hour gets the code `timeout`, unless the device has other unsent work under its name.
   */
  readonly error: ClientError | undefined;
}

export type PartKind = "record" | "file";

/**
 * The functions that make a client send its stored records or files. Each entry point adds its own when a page imports it.
 * The client cannot import them, because a bundler may then put their code into every page.
 */
export const starters: Partial<Record<PartKind | "outbox", (client: never) => unknown>> = {};

/** With it, work counts as stored while a working store is writing it. */
export type Trust = "trust writes";

/** Records or files, once their code has started. A page without them need not load that code. */
export interface Part {
  /** Whether it has unsent work that may be only in memory. */
  hasUnstoredWork(trust?: Trust): boolean;
  /** Opens the outbox's view of it. */
  openSource(changed: () => void): UnsentSource;
}

/** One kind of unsent work. It sends what it finds until it is closed. */
export interface UnsentSource {
  /** Whether storage has been read. */
  readonly isLoaded: boolean;
  /** While storage cannot be read: the name, or prefix, of the databases that may hold further items. */
  readonly unreadable: string | undefined;
  items(): readonly OutboxItem[];
  /** Reads storage for other tabs' work. If `isThorough`, it trusts no earlier read. It never rejects. */
  refresh(isThorough?: boolean): Promise<void>;
  /** Takes a message that another tab has posted while the code of this kind was loading. */
  receive?(message: unknown): void;
  discard(item: OutboxItem): Promise<void>;
  close(): void;
}
