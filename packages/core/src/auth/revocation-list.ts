/** An in-memory index of revocation records, which answers whether a credential has been revoked for a request. */

/** What a request is about: one document by name, all names with a prefix, or (undefined) all documents. */
export type Subject = string | { readonly prefix: string } | undefined;

/** Selects the grants that a recheck or a revocation concerns. With `wholly`, it must concern all of the subject. */
export type GrantFilter = (user: string, subject: Subject, wholly?: boolean) => boolean;

/** A missing `user`, `name` or `prefix` matches everything. At most one of `name` and `prefix` is set. */
export interface Revocation {
  readonly user?: string | undefined;
  readonly name?: string | undefined;
  readonly prefix?: string | undefined;
  /** Tokens issued before this time, in ms since 1970, are revoked. */
  readonly before: number;
  /** The user whose quota the record counts against. Missing for an operator. */
  readonly by?: string | undefined;
  /**
   * The prefix that this user manages, if their token showed it. The record affects neither a request that reaches
   * beyond the prefix nor a token that manages all documents. Otherwise a tenant could lock out the backend.
   */
  readonly within?: string | undefined;
}

export interface Credential {
  readonly user: string;
  /** Undefined counts as earlier than every record. */
  readonly issuedAtMs?: number | undefined;
  readonly managesAll?: boolean;
}

export class RevocationList {
  /**
   * By `within`, so that one tenant's records do not slow down the checks of another. Then by user, with the records
   * for all users under undefined.
   */
  readonly #records = new Map<string, Map<string | undefined, Revocation[]>>();
  /** The lengths of the keys of `#records`. */
  readonly #lengths = new Set<number>();
  /** The lists that are not sorted by `before` at the moment. */
  readonly #unsorted = new Set<Revocation[]>();
  readonly #sparesUndated: boolean;

  /** With `sparesUndated`, the records apply only to credentials that have a time of issue. */
  constructor({ sparesUndated = false } = {}) {
    this.#sparesUndated = sparesUndated;
  }

  add(record: Revocation): void {
    const { user, within = "" } = record;
    const list = this.#records.getOrInsertComputed(within, () => new Map()).getOrInsert(user, []);
    this.#lengths.add(within.length);
    if (record.before < (list.at(-1)?.before ?? 0)) this.#unsorted.add(list);
    list.push(record);
  }

  clear(): void {
    this.#records.clear();
    this.#lengths.clear();
    this.#unsorted.clear();
  }

  /**
   * The `before` of a record that revokes the credential, or undefined. Only records after its time of issue are
   * examined, so the check is quick for a recent token. With `wholly`, the record must cover all of the subject.
   */
  revokedAt(credential: Credential, subject: Subject, wholly = false): number | undefined {
    if (this.#sparesUndated && credential.issuedAtMs === undefined) return undefined;
    const { issuedAtMs = Number.NEGATIVE_INFINITY } = credential;
    const affects = wholly ? covers : overlaps;
    for (const list of this.#listsFor(credential, textOf(subject))) {
      if (this.#unsorted.delete(list)) list.sort((one, other) => one.before - other.before);
      for (let at = list.length - 1; at >= 0 && list[at]!.before > issuedAtMs; at--)
        if (affects(list[at]!, subject)) return list[at]!.before;
    }
    return undefined;
  }

  #listsFor({ user, managesAll }: Credential, text: string): Revocation[][] {
    const lengths = managesAll === true ? [0] : [...this.#lengths].filter((length) => length <= text.length);
    return lengths.flatMap((length) => {
      const byUser = this.#records.get(text.slice(0, length));
      return [byUser?.get(user) ?? [], byUser?.get(undefined) ?? []];
    });
  }
}

function textOf(subject: Subject): string {
  return typeof subject === "string" ? subject : (subject?.prefix ?? "");
}

function covers({ name, prefix = "" }: Revocation, subject: Subject): boolean {
  if (name !== undefined) return subject === name;
  return textOf(subject).startsWith(prefix);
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
