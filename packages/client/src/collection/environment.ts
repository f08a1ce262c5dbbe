/** The record engine's only access to time, random ids, requests, storage and other tabs. */
import { uint32 } from "lib0/random";
import type { ClientInternals } from "../document/internals.ts";
import { newCopyId } from "../document/offline-copy.ts";
import type { Token } from "../net/token.ts";
import type { Forgotten } from "../storage/forgotten.ts";
import type { StoreOwner } from "../storage/store-owner.ts";
import type { UserStorage } from "../storage/user-storage.ts";
import { Requests } from "./requests.ts";

export type Cancel = () => void;

export interface Environment {
  /** In ms since 1970. */
  now(): number;
  /** A closed client sets no more timers, so a step that ends late cannot start retrying for ever. */
  after(delayMs: number, run: () => void): Cancel;
  newId(): string;
  /** A Yjs client id. */
  newWriter(): number;
  newToken(prefix: string): Token;
  newRequests(prefix: string, token: Token): Requests;
  /** It also has the channels to other tabs. Undefined without the option `offline`. */
  readonly storage: UserStorage | undefined;
  readonly owner: StoreOwner | undefined;
  readonly forgotten: Forgotten;
}

export function environmentOf(client: ClientInternals): Environment {
  return {
    now: () => Date.now(),
    after(delayMs, run) {
      const timer = client.isClosed ? undefined : setTimeout(run, delayMs);
      return () => clearTimeout(timer);
    },
    newId: newCopyId,
    newWriter: uint32,
    newToken: (prefix) => client.tokens.forScope({ prefix }),
    newRequests: (prefix, token) => new Requests(client, token, prefix),
    storage: client.storage,
    owner: client.peers.owner,
    forgotten: client.forgotten,
  };
}
