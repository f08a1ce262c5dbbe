/** What `connect` returns, beyond its public type. The other entry points build on it. */
import type { Client, ClientOptions } from "../base/api.ts";
import type { Emitter } from "../base/store.ts";
import type { Part, PartKind } from "../base/unsent.ts";
import type { Peers } from "../net/peers.ts";
import type { Tokens } from "../net/token.ts";
import type { Forgotten } from "../storage/forgotten.ts";
import type { UserStorage } from "../storage/user-storage.ts";
import type { OpenDocument } from "./document.ts";
import type { Unmerged } from "./unmerged.ts";

/**
 * It emits `closed` after it has ended its documents, `elsewhere` with another tab's message about a document that is not
 * open here, `online` when the network may be back, `leaving` when a logout begins to send, and `record` with the name of a record that one of its collections
 * has written.
 */
export interface ClientInternals extends Omit<Required<Client>, "on">, Emitter {
  readonly peers: Peers;
  readonly token: ClientOptions["token"];
  readonly tokens: Tokens;
  /** The prefix of the names of this user's databases and channels. */
  readonly offline: string | undefined;
  /** Defined whenever `offline` is. */
  readonly storage: UserStorage | undefined;
  readonly forgotten: Forgotten;
  readonly isClosed: boolean;
  /** By id, the content that this client cannot send. The event `unmerged` follows each change. */
  readonly unmerged: Map<string, Unmerged>;
  /** The documents that were edited after their end. The event `stranded` has the document of each such edit. */
  readonly stranded: Set<OpenDocument>;
  /** Those that have started. The event `part` follows each start. */
  readonly parts: Partial<Record<PartKind, Part>>;
  /** Whether an outbox is open, which then reads and sends the offline copies. */
  hasOutbox: boolean;
  /** Does nothing if that kind has started. */
  addPart(kind: PartKind, part: Part): void;
  /** Calls `opened` with each document, now and until the returned function is called. Errors: closed. */
  watch(opened: (document: OpenDocument) => void): () => void;
  /** The document that `open` would share. */
  find(name: string): OpenDocument | undefined;
  /** Sends the edits of a displaced offline copy, unless it is open. */
  sendCopy(name: string, id: string): void;
  /** State that exists once per client, even if a page has loaded a module twice. */
  shared<Value>(key: string, create: () => Value): Value;
}
