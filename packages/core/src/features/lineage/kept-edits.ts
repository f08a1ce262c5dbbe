/** Lists the versions that hold edits which a deletion had not seen, and reports each one that arrives. */
import { isAlive } from "@yarrow/protocol";
import { compareNames } from "@yarrow/replica";
import type { Fact, Store } from "@yarrow/replica";
import type { KeptOptions, KeptVersion } from "../../api/versions.ts";
import { Cache } from "../../base/caches/cache.ts";
import type { Problems } from "../../base/monitoring/problems.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { KEPT_PREFIX, keptRecord, listAll, ownerKeyOf } from "../../companions/records.ts";
import { describeVersion, readDescription, versionNames } from "../../companions/stored-version.ts";

/** How long kept edits are shown as a problem. */
const PROBLEM_MS = 600_000;
/** Reported versions that are remembered. Each has three parts, and a rename moves it, but it is reported once. */
const REPORTED_MAX = 10_000;

export interface KeptEditsParts {
  readonly store: Store;
  readonly problems: Problems;
  readonly onKept: (version: KeptVersion) => void;
}

export class KeptEdits {
  readonly #parts: KeptEditsParts;
  readonly #reported = new Cache<string, true>({ sizeMax: REPORTED_MAX });

  constructor(parts: KeptEditsParts) {
    this.#parts = parts;
  }

  /** See `Peer.keptEdits`. `limit` counts names, so that a page never ends among the versions of one document. */
  list({ prefix = "", after }: KeptOptions, limit: number, isServed: (name: string) => boolean): KeptVersion[] {
    const records = listAll(this.#parts.store, KEPT_PREFIX).flatMap((row) => this.#parse(row.name) ?? []);
    const wanted = records.filter(
      ({ name }) => name.startsWith(prefix) && (after === undefined || compareNames(name, after) > 0) && isServed(name),
    );
    const byName = [...Map.groupBy(wanted, ({ name }) => name)].sort(([left], [right]) => compareNames(left, right));
    const page: KeptVersion[][] = [];
    for (const [name, own] of byName) {
      const versions = own.flatMap(({ id }) => this.#read(name, id) ?? []);
      if (versions.length > 0 && page.push(versions) === limit) break;
    }
    return page.flat();
  }

  observe(fact: Fact): void {
    if (fact.kind !== "reserved-changed") return;
    const { store, problems, onKept } = this.#parts;
    const { name, id = "" } = this.#parse(fact.name) ?? {};
    if (name === undefined || this.#reported.peek(id) || incarnationOf(store, keptRecord(name, id)) === 0) return;
    const version = this.#read(name, id);
    if (version === undefined) return;
    this.#reported.set(id, true);
    problems.report("kept", `edits to ${JSON.stringify(name)} were kept as its version ${id}`, PROBLEM_MS);
    onKept(version);
  }

  /** The version that a record or a companion is about. */
  #parse(reserved: string): { readonly name: string; readonly id: string } | undefined {
    const id = /\/(v[0-9a-f]{24})$/.exec(reserved)?.[1];
    const key = id === undefined ? undefined : ownerKeyOf(reserved);
    const owner = key && this.#parts.store.readDocumentByKey(key);
    return owner ? { name: owner.name, id: id! } : undefined;
  }

  #read(name: string, id: string): KeptVersion | undefined {
    const { store } = this.#parts;
    if (!isAlive(incarnationOf(store, versionNames(name, incarnationOf(store, name), id).state))) return undefined;
    try {
      const description = readDescription(store, name, id);
      return description && { name, ...describeVersion(id, description) };
    } catch {
      // The engine reports the damaged companion, and repairs it from another peer.
      return undefined;
    }
  }
}
