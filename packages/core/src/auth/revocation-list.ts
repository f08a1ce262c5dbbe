/** An in-memory index of revocation records, which answers whether a credential has been revoked for a request. */

/** What a request is about: one document by name, all names with a prefix, or (undefined) all documents. */
export type Subject = string | { readonly prefix: string } | undefined;

/** Selects the grants that a recheck or a revocation concerns. */
export type GrantFilter = (user: string, subject: Subject) => boolean;

/** A missing field matches everything. At most one of `name` and `prefix` is set. */
export interface Revocation {
  readonly user?: string | undefined;
  readonly name?: string | undefined;
  readonly prefix?: string | undefined;
  /** Tokens issued before this time, in ms since 1970, are revoked. */
  readonly before: number;
}

export class RevocationList {
  /** By user, with the records for all users under undefined. */
  readonly #records = new Map<string | undefined, Revocation[]>();
  /** The lists that are not sorted by `before` at the moment. */
  readonly #unsorted = new Set<Revocation[]>();

  get isEmpty(): boolean {
    return this.#records.size === 0;
  }

  add(record: Revocation): void {
    const list = this.#records.get(record.user) ?? [];
    this.#records.set(record.user, list);
    if (record.before < (list.at(-1)?.before ?? 0)) this.#unsorted.add(list);
    list.push(record);
  }

  clear(): void {
    this.#records.clear();
    this.#unsorted.clear();
  }

  /**
   * The `before` of a record that revokes a credential issued at that time, or undefined. Only later records are
   * examined, so the check is quick for a recent token. With `wholly`, the record must cover all of the subject.
   */
  revokedAt(user: string, subject: Subject, issuedAtMs = Number.NEGATIVE_INFINITY, wholly = false): number | undefined {
    const affects = wholly ? covers : overlaps;
    for (const list of [this.#records.get(user) ?? [], this.#records.get(undefined) ?? []]) {
      if (this.#unsorted.delete(list)) list.sort((one, other) => one.before - other.before);
      for (let at = list.length - 1; at >= 0 && list[at]!.before > issuedAtMs; at--)
        if (affects(list[at]!, subject)) return list[at]!.before;
    }
    return undefined;
  }
}

function covers({ name, prefix = "" }: Revocation, subject: Subject): boolean {
  if (name !== undefined) return subject === name;
  return (typeof subject === "string" ? subject : (subject?.prefix ?? "")).startsWith(prefix);
}

/** A request about several documents is affected if any of them is, because its results are not checked one by one. */
function overlaps(record: Revocation, subject: Subject): boolean {
  if (covers(record, subject)) return true;
  return typeof subject !== "string" && (record.name ?? record.prefix ?? "").startsWith(subject?.prefix ?? "");
}

/** The subject of a question to `authorize`. */
export function subjectOf(scope: { readonly name: string | undefined; readonly prefix?: string | undefined }): Subject {
  return scope.name ?? (scope.prefix === undefined ? undefined : { prefix: scope.prefix });
}
