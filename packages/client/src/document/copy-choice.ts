/**
 * Chooses which of the offline copies under its name a document uses.
 *
 * Invariants
 *
 * 1. Within the device, content passes only between a Y.Doc, an offline copy and tabs that have the same id. Whether
 *    two ids are the same document is left to the peer.
 * 2. Tabs that have opened an empty copy share its id, but their peers may have different documents under the name. The id
 *    therefore changes with the document before the first content arrives.
 * 3. The copy that was current when the store passed to another user is inherited (`storage/store-owner.ts`). It is neither
 *    loaded nor removed until a peer has let that user open the name. The document has a copy of its own meanwhile.
 */
import * as Y from "yjs";
import type { ObjectStore } from "../storage/backend.ts";
import type { StoreOwner } from "../storage/store-owner.ts";
import { areApart, copyIdFor } from "./incarnation.ts";
import { INCARNATION, newCopyId } from "./offline-copy.ts";
import type { PeerExchange } from "./peer-exchange.ts";
import type { ProviderDriver } from "./provider-driver.ts";

/** What the choice needs of its document. */
export interface Chooser {
  readonly name: string;
  readonly doc: Y.Doc;
  readonly driver: ProviderDriver;
  readonly exchange: PeerExchange;
  readonly isDisplaced: boolean;
  readonly hasStarted: boolean;
  emit(event: string, detail: unknown): void;
}

/** Under this key, a database has the heir who has opened it last, and the id of their inherited copy. */
const HEIR = "heir";

export class CopyChoice {
  /** Undefined until storage has answered. */
  declare id: string | undefined;
  /** The id of the copy with which the Y.Doc was open before. */
  declare earlierId: string | undefined;
  declare inheritedId: string | undefined;
  declare readonly owner: StoreOwner;
  readonly #document: Chooser;
  /** The heir for whom it has chosen last. */
  #heir = "";
  /** The heir and the name with which the document has connected last. */
  #grant: string | undefined;

  constructor(document: Chooser, owner: StoreOwner, displacedId: string | undefined) {
    this.#document = document;
    this.owner = owner;
    this.id = displacedId;
  }

  /** Runs in the transaction that loads the copy. Resolves to its id. */
  async choose(current: string | undefined, custom: ObjectStore): Promise<string> {
    const document = this.#document;
    const { doc, exchange } = document;
    const { heir } = this.owner;
    const [lastHeir, stored] = (await custom.get<string[]>(HEIR)) ?? [];
    let inherited = stored;
    if (heir && heir !== lastHeir) inherited ??= current;
    let adopted: string | undefined;
    if (inherited && this.#grant === heir + document.name) {
      const incarnation = (await custom.get<number>(inherited + INCARNATION)) ?? 1;
      if (!doc.store.clients.size || !areApart(incarnation, exchange.incarnation)) adopted = inherited;
      // The copy of a document that has ended is displaced. That of a later one stays for a peer that knows it.
      if (adopted || incarnation < exchange.incarnation!) inherited = undefined;
    } else if (!this.id && current !== inherited && (!heir || heir === lastHeir)) {
      // A copy that loads after a peer has answered may be of an earlier document. Merging it could also hide its edits
      // before any peer has seen them. It is displaced instead, and reaches this document through the peer.
      if (!exchange.hasReceived || current === this.earlierId) adopted = current;
    }
    if (heir || lastHeir) custom.put([heir || lastHeir, inherited], HEIR);
    this.#heir = heir;
    this.inheritedId = inherited;
    if (this.id && !adopted) return this.id;
    this.id = adopted ?? newCopyId();
    // The peer must check the copy before it answers.
    if (adopted) document.driver.handle({ type: "restart" });
    if (document.hasStarted) document.emit("tabs", { stateVector: Y.encodeStateVector(doc) });
    return this.id;
  }

  /** A peer has let the user open the name. Returns whether to choose again. Invariant 3. */
  connected(): boolean {
    const { heir } = this.owner;
    if (this.#document.isDisplaced) return false;
    this.#grant = heir + this.#document.name;
    return !!this.inheritedId || this.#heir !== heir;
  }

  /** The Y.Doc is about to get content in place of the `earlier` incarnation. Returns whether the id changes. Invariant 2. */
  joined(earlier = 0): boolean {
    const { doc, exchange, isDisplaced } = this.#document;
    if (!this.id || isDisplaced || doc.store.clients.size || !areApart(earlier, exchange.incarnation)) return false;
    this.id = copyIdFor(this.id, exchange.incarnation!);
    return true;
  }
}
