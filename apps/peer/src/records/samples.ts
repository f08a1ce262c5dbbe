/** Chooses the stored records from which a row of a table learns how its fields are spelled and typed. */
import { spaceOf } from "@yarrow/core/command";
import type { ResultOf } from "@yarrow/core/command";
import type { ControlClient } from "../control.ts";
import { COLLECTIONS_MAX, SAMPLE_RECORDS } from "./limits.ts";
import type { ReadOptions, Source, ToChange } from "./source.ts";

type Page = Pick<ResultOf<"GET /records">, "records" | "next">;

/** The first records under the prefix that a batch of rows has in common. */
interface Broad extends Page {
  readonly prefix: string;
  readonly toChange: ToChange;
}

/** A row learns from the records in its own collection, and from those under the batch's prefix if that has none. */
export class Samples {
  readonly #peer: ControlClient;
  readonly #source: Source;
  readonly #isOneCollection: boolean;
  readonly #collections = new Map<string, ToChange>();
  #broad: Broad | undefined;

  constructor(peer: ControlClient, source: Source, { into = "", idColumn }: ReadOptions) {
    this.#peer = peer;
    this.#source = source;
    this.#isOneCollection = idColumn !== undefined && into.includes("/");
  }

  /** `prefix` is that of the row's batch. */
  async converterFor(name: string, prefix: string): Promise<ToChange> {
    if (!this.#source.needsSample) return this.#source.converter([]);
    const last = this.#broad;
    const fits = last !== undefined && name.startsWith(last.prefix) && spaceOf(last.prefix) === spaceOf(prefix);
    const broad = fits ? last : (this.#broad = await this.#readBroad(prefix));
    if (this.#isOneCollection) return broad.toChange;
    const collection = collectionOf(name);
    if (!this.#collections.has(collection)) {
      if (this.#collections.size === COLLECTIONS_MAX) this.#collections.clear();
      const isKnown = collection.length <= broad.prefix.length || (broad.next === null && broad.prefix !== "");
      const { records } = isKnown ? broad : await this.#read(collection);
      const own = records.flatMap((record) => (collectionOf(record.name) === collection ? [record.value] : []));
      this.#collections.set(collection, own.length === 0 ? broad.toChange : this.#source.converter(own));
    }
    return this.#collections.get(collection)!;
  }

  async #readBroad(prefix: string): Promise<Broad> {
    // Records without a common prefix may be unrelated, and say nothing about this file's fields.
    const page = prefix === "" ? { records: [], next: null } : await this.#read(prefix);
    return { ...page, prefix, toChange: this.#source.converter(page.records.map(({ value }) => value)) };
  }

  #read(prefix: string): Promise<Page> {
    return this.#peer.ask("GET /records", { query: { prefix, limit: SAMPLE_RECORDS } });
  }
}

function collectionOf(name: string): string {
  return name.slice(0, name.lastIndexOf("/") + 1);
}
