/**
 * Keeps the latest listings of conflicts, because making one loads the document and may replay its history. They are
 * complete, so every caller still has to apply `visibility.ts`. A listing is dropped, even while it is being read, when
 *
 * 1. its document or one of that document's companions or records changes;
 * 2. history of its document is removed, because the listing may quote it;
 * 3. any history or lineage changes, if the document has been renamed and so also depends on other names;
 * 4. any document is erased.
 *
 * A partial listing of a damaged document is not kept.
 */
import { deserialize, serialize } from "node:v8";
import { documentKey, isReservedName } from "@yarrow/replica";
import type { DocumentId, Fact } from "@yarrow/replica";
import type { Cache } from "../../base/caches/cache.ts";
import { LINEAGE_PREFIX, ownerKeyOf, readLineage } from "../../companions/records.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { Listed } from "./list-conflicts.ts";

type Kept = Pick<Listed, "conflicts" | "isPartial">;

interface Listing {
  readonly name: string;
  /** The document's key and id. */
  readonly aliases: readonly (string | DocumentId)[];
  /** Serialized, so that a caller cannot change what the next one gets. */
  readonly kept: Promise<Buffer>;
  readonly isRenamed: boolean;
}

export class ListingCache {
  readonly #store: SqliteStore;
  readonly #list: (name: string) => Promise<Listed>;
  readonly #byName: Cache<string, Listing>;
  readonly #byAlias = new Map<string | DocumentId | undefined, Listing>();
  readonly #renamed = new Set<Listing>();

  constructor(store: SqliteStore, list: (name: string) => Promise<Listed>) {
    this.#store = store;
    this.#list = list;
    this.#byName = store.caches.of("conflict-listings", { onRemoved: (_name, listing) => this.#unindex(listing) });
    store.onHistoryRemoved = (document) => this.#drop(this.#byAlias.get(document), ...this.#renamed);
  }

  observe(fact: Fact): void {
    if (this.#byName.size === 0) return;
    if (fact.kind === "erased") this.#byName.clear();
    else if (fact.kind === "ended") this.#drop(this.#byName.peek(fact.name), ...this.#renamed);
    else if (fact.kind === "committed")
      for (const name of fact.names) {
        this.#drop(isReservedName(name) ? this.#byAlias.get(ownerKeyOf(name)) : this.#byName.peek(name));
        if (name.startsWith(LINEAGE_PREFIX)) this.#drop(...this.#renamed);
      }
  }

  async get(name: string): Promise<Kept> {
    const listing = this.#byName.get(name);
    if (listing === undefined) return this.read(name);
    return deserialize(await listing.kept) as Kept;
  }

  /** Makes a new listing, and keeps it. */
  async read(name: string): Promise<Listed> {
    const store = this.#store;
    const id = store.syncs.peek(() => store.readDocument(name)?.id ?? 0);
    const isRenamed = store.syncs.peek(() => readLineage(store, name).size > 0);
    const listed = this.#list(name);
    const kept = listed.then(({ conflicts, isPartial }) => serialize({ conflicts, isPartial } satisfies Kept));
    const listing: Listing = { name, aliases: [documentKey(name), id], kept, isRenamed };
    this.#drop(...listing.aliases.map((alias) => this.#byAlias.get(alias)));
    this.#keep(listing, 0);
    const bytes = (await kept.catch(() => undefined))?.length;
    if (bytes === undefined || (await listed).isPartial) this.#drop(listing);
    else if (this.#byName.peek(name) === listing) this.#keep(listing, bytes);
    return listed;
  }

  #keep(listing: Listing, bytes: number): void {
    if (!this.#byName.set(listing.name, listing, bytes)) return;
    for (const alias of listing.aliases) this.#byAlias.set(alias, listing);
    if (listing.isRenamed) this.#renamed.add(listing);
  }

  #drop(...listings: (Listing | undefined)[]): void {
    for (const listing of listings)
      if (listing !== undefined && this.#byName.peek(listing.name) === listing) this.#byName.delete(listing.name);
  }

  #unindex(listing: Listing): void {
    for (const alias of listing.aliases) this.#byAlias.delete(alias);
    this.#renamed.delete(listing);
  }
}
