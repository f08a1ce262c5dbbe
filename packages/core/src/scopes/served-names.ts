/**
 * The document names that a peer serves. A replica stores whatever its peers send, because all replicas of a cluster
 * must be equal. Names outside the scope are therefore hidden where they would be read, listed or written.
 */
import { crc32 } from "node:zlib";
import { YarrowError } from "@yarrow/protocol";
import { spaceOf } from "./space-name.ts";

/** One space, or everything except some spaces. It is plain data, so that threads can be given it. */
export type NameScope = { readonly only: string } | { readonly except: readonly string[] };

interface Page {
  readonly prefix?: string | undefined;
  readonly after?: string | undefined;
  readonly limit?: number | undefined;
}

interface Named {
  readonly name: string;
}

export class ServedNames {
  #scope: NameScope;
  #except: ReadonlySet<string | undefined>;
  #former: ReadonlySet<string | undefined> = new Set();

  constructor(scope: NameScope = { except: [] }) {
    this.#scope = scope;
    this.#except = new Set("except" in scope ? scope.except : []);
  }

  get scope(): NameScope {
    return this.#scope;
  }

  /** Identifies the scope as a signed 32-bit number. It is 0 if all names are served. */
  get checksum(): number {
    return "except" in this.#scope && this.#except.size === 0 ? 0 : crc32(JSON.stringify(this.#scope)) | 1;
  }

  /** Serves everything except the listed and the former spaces from now on. */
  exclude(listed: readonly string[], former: readonly string[]): void {
    const spaces = [...listed, ...former];
    this.#scope = { except: spaces.toSorted() };
    this.#except = new Set(spaces);
    this.#former = new Set(former);
  }

  /** Whether a name or prefix lies in a former space. Its host lets only operators list and erase these copies. */
  isFormer(text: unknown): boolean {
    return typeof text === "string" && this.#former.has(spaceOf(text));
  }

  has(name: string): boolean {
    if ("only" in this.#scope) return spaceOf(name) === this.#scope.only;
    return this.#except.size === 0 || !this.#except.has(spaceOf(name));
  }

  /** Whether a prefix lies in a space that has been excluded. */
  excludes(prefix: string): boolean {
    return this.#except.size > 0 && this.#except.has(spaceOf(prefix));
  }

  /** Returns the name. Whether it is a valid name is left to the caller. Errors: YARROW_SPACE_MISMATCH. */
  check(name: string): string {
    if (typeof name !== "string" || this.has(name)) return name;
    throw this.refusal(name);
  }

  /** Like {@link check}, for the target of a copy or a rename. */
  checkTarget(name: string): string {
    if (typeof name !== "string" || this.has(name)) return name;
    const { code, message } = this.refusal(name);
    throw new YarrowError(code, `a copy or rename cannot cross spaces; ${message}`, {
      hint: 'In a program whose peer writes both spaces, pass each state of `exportStates(folder, from, { move: true })` to `peer.importState(to, state)`, and then delete the source; see the guide "Related records". To copy only the content, read it and write it under the new name.',
    });
  }

  /** The error for a name that is not served. */
  refusal(name: string): YarrowError {
    return wrongSpace(name, "only" in this.#scope ? this.#scope.only : undefined);
  }

  /** Lists a page of served names. `read` returns up to `limit` rows of any names, in order. */
  list<Query extends Page, Row extends Named>(query: Query, limit: number, read: (query: Query) => Row[]): Row[] {
    if (this.isFormer(query.prefix)) return read(query);
    const found: Row[] = [];
    for (let next: Query | undefined = this.#narrow(query); next !== undefined;)
      next = this.#collect(next, limit, read(next), found);
    return found;
  }

  /** Like {@link list}, for an asynchronous source. */
  async listAsync<Query extends Page, Row extends Named>(
    query: Query,
    limit: number,
    read: (query: Query) => Promise<Row[]>,
  ): Promise<Row[]> {
    const found: Row[] = [];
    for (let next: Query | undefined = this.#narrow(query); next !== undefined;)
      next = this.#collect(next, limit, await read(next), found);
    return found;
  }

  #narrow<Query extends Page>(query: Query): Query {
    const own = "only" in this.#scope ? `${this.#scope.only}/` : "";
    return own !== "" && own.startsWith(query.prefix ?? "") ? { ...query, prefix: own } : query;
  }

  /** Adds the served rows to `found`. Returns the query for more, or undefined if the page is complete. */
  #collect<Query extends Page, Row extends Named>(
    query: Query,
    limit: number,
    rows: readonly Row[],
    found: Row[],
  ): Query | undefined {
    for (const row of rows) if (found.length < limit && this.has(row.name)) found.push(row);
    const last = rows.at(-1)?.name;
    if (last === undefined || rows.length < limit || found.length === limit) return undefined;
    // Skips the rest of a hidden space at once.
    const space = this.has(last) ? undefined : spaceOf(last);
    const end = space === undefined ? last : `${space}/\u{10FFFF}`;
    return { ...query, after: last.startsWith(end) ? last : end };
  }
}

/** The error for a name that is used with a space other than its own, or with the documents outside spaces. */
export function wrongSpace(name: string, space: string | undefined): YarrowError {
  const shown = JSON.stringify(name.slice(0, 256));
  const message =
    space === undefined
      ? `wrong space: ${shown} belongs to space ${spaceOf(name)}`
      : `wrong space: names in space ${space} start with "${space}/", and ${shown} does not`;
  return new YarrowError("YARROW_SPACE_MISMATCH", message);
}
