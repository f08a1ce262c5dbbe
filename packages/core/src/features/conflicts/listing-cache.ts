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
import { budgetOf } from "../../base/memory-budget.ts";
import { LINEAGE_PREFIX, ownerKeyOf, readLineage } from "../../companions/records.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { LISTINGS_BYTES_MAX, LISTINGS_MAX } from "./limits.ts";
import type { Listed } from "./list-conflicts.ts";

type Kept = Pick<Listed, "conflicts" | "isPartial">;

interface Listing {
  readonly name: string;
  /** The document's key and id. */
  readonly aliases: readonly (string | DocumentId)[];
  /** Serialized, so that a caller cannot change what the next one gets. */
  readonly kept: Promise<Buffer>;
  bytes: number;
}

export class ListingCache {
  readonly #store: SqliteStore;
  readonly #list: (name: string) => Promise<Listed>;
  readonly #bytesMax = budgetOf(LISTINGS_BYTES_MAX);
  /** Least recently used first. */
  readonly #byName = new Map<string, Listing>();
  readonly #byAlias = new Map<string | DocumentId | undefined, Listing>();
  readonly #renamed = new Set<Listing>();
  #bytes = 0;

  constructor(store: SqliteStore, list: (name: string) => Promise<Listed>) {
    this.#store = store;
    this.#list = list;
    store.onHistoryRemoved = (document) => this.#drop(this.#byAlias.get(document), ...this.#renamed);
  }

  observe(fact: Fact): void {
    if (this.#byName.size === 0) return;
    if (fact.kind === "erased") this.#drop(...this.#byName.values());
    else if (fact.kind === "ended") this.#drop(this.#byName.get(fact.name), ...this.#renamed);
    else if (fact.kind === "committed")
      for (const name of fact.names) {
        this.#drop(isReservedName(name) ? this.#byAlias.get(ownerKeyOf(name)) : this.#byName.get(name));
        if (name.startsWith(LINEAGE_PREFIX)) this.#drop(...this.#renamed);
      }
  }

  async get(name: string): Promise<Kept> {
    const listing = this.#byName.get(name);
    if (listing === undefined) return this.read(name);
    this.#byName.delete(name);
    this.#byName.set(name, listing);
    return deserialize(await listing.kept) as Kept;
  }

  /** Makes a new listing, and keeps it. */
  async read(name: string): Promise<Listed> {
    const store = this.#store;
    const id = store.syncs.peek(() => store.readDocument(name)?.id ?? 0);
    const isRenamed = store.syncs.peek(() => readLineage(store, name).size > 0);
    const listed = this.#list(name);
    const kept = listed.then(({ conflicts, isPartial }) => serialize({ conflicts, isPartial } satisfies Kept));
    const listing: Listing = { name, aliases: [documentKey(name), id], kept, bytes: 0 };
    this.#drop(...listing.aliases.map((alias) => this.#byAlias.get(alias)));
    this.#byName.set(name, listing);
    for (const alias of listing.aliases) this.#byAlias.set(alias, listing);
    if (isRenamed) this.#renamed.add(listing);
    const bytes = (await kept.catch(() => undefined))?.length;
    if (bytes === undefined || bytes > this.#bytesMax || (await listed).isPartial) this.#drop(listing);
    else if (this.#byName.get(name) === listing) this.#bytes += listing.bytes = bytes;
    for (const oldest of this.#byName.values()) {
      if (this.#bytes <= this.#bytesMax && this.#byName.size <= LISTINGS_MAX) break;
      this.#drop(oldest);
    }
    return listed;
  }

  #drop(...listings: (Listing | undefined)[]): void {
    for (const listing of listings) {
      if (listing === undefined || this.#byName.get(listing.name) !== listing) continue;
      this.#byName.delete(listing.name);
      for (const alias of listing.aliases) this.#byAlias.delete(alias);
      this.#renamed.delete(listing);
      this.#bytes -= listing.bytes;
    }
  }
}
