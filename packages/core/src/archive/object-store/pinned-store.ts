/**
 * Ties a store to one archive. An unmounted disk leaves an empty folder and an emptied bucket answers as usual, so a store
 * cannot tell by itself whether an absent object was deleted or the whole archive has gone.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Entry } from "./list-folders.ts";
import type { ObjectStore, UploadHints } from "./object-store.ts";

export interface Pin {
  /** Whether the archive is in its place. `hasMissed` is set if the call that asks has found nothing. */
  isThere(hasMissed: boolean, signal: AbortSignal | undefined): Promise<boolean>;
  /** Prefixes whose empty listing is no reason to ask. */
  readonly emptyPrefixes?: readonly string[];
}

export function isFolder({ url }: Pick<ObjectStore, "url">): boolean {
  return /^file:/i.test(url);
}

export function archiveGone({ url }: Pick<ObjectStore, "url">): YarrowError {
  return new YarrowError("YARROW_ARCHIVE_UNREACHABLE", `the archive at ${url} has disappeared`, {
    hint: "Check that its disk is mounted, and that nothing is deleting its objects.",
  });
}

/**
 * Fails with YARROW_ARCHIVE_UNREACHABLE while the archive is gone. A folder can go and return between two calls, so it is
 * checked before and after each. In a bucket, a check costs a request, and follows only the calls that find nothing.
 */
export class PinnedStore implements ObjectStore {
  readonly url: string;
  readonly #storage: ObjectStore;
  readonly #pin: Pin;

  constructor(storage: ObjectStore, pin: Pin) {
    this.url = storage.url;
    this.#storage = storage;
    this.#pin = pin;
  }

  put(key: string, bytes: Uint8Array, signal?: AbortSignal, hints?: UploadHints): Promise<void> {
    return this.#checked(() => this.#storage.put(key, bytes, signal, hints), signal);
  }

  /** An object that exists needs no check, because no other archive has its key. */
  async get(
    key: string,
    range?: { readonly from: number; readonly to?: number },
    signal?: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    const get = (): Promise<Uint8Array | undefined> => this.#storage.get(key, range, signal);
    let bytes = await get();
    if (bytes === undefined && isFolder(this)) bytes = await this.#checked(get, signal);
    if (bytes === undefined) await this.#check(true, signal);
    return bytes;
  }

  async *list(prefix: string, after?: string, signal?: AbortSignal): AsyncGenerator<Entry> {
    const entries: Entry[] = [];
    await this.#checked(async () => {
      for await (const entry of this.#storage.list(prefix, after, signal)) entries.push(entry);
    }, signal);
    if (entries.length === 0 && this.#pin.emptyPrefixes?.includes(prefix) !== true) await this.#check(true, signal);
    yield* entries;
  }

  remove(keys: readonly string[], signal?: AbortSignal): Promise<void> {
    return this.#checked(() => this.#storage.remove(keys, signal), signal);
  }

  removeLeftovers(signal?: AbortSignal): Promise<void> {
    return this.#checked(async () => this.#storage.removeLeftovers?.(signal), signal);
  }

  isUnordered(): boolean {
    return this.#storage.isUnordered?.() === true;
  }

  async #checked<T>(call: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    if (!isFolder(this)) return call();
    await this.#check(false, signal);
    const result = await call();
    await this.#check(false, signal);
    return result;
  }

  async #check(hasMissed: boolean, signal: AbortSignal | undefined): Promise<void> {
    if (!(await this.#pin.isThere(hasMissed, signal))) throw archiveGone(this);
  }
}
