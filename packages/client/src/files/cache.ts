/** Gives URLs for files, from memory, the offline store or a peer. */
import { areUnrelated } from "../base/record-writers.ts";
import { clientClosed, clientError } from "../base/store.ts";
import { isFull } from "../storage/backend.ts";
import { watchForgotten } from "../storage/forgotten.ts";
import type { Forgotten } from "../storage/forgotten.ts";
import type { StoreOwner } from "../storage/store-owner.ts";
import { asBlob, hasBlobs, isReadable, urlOf } from "./bytes.ts";
import type { FileData } from "./bytes.ts";
import type { Downloader } from "./downloader.ts";
import { CONFIRM_MS, SHOWN_BYTES_MAX, SHOWN_FILES_MAX, SHOWN_NATIVE_BYTES_MAX, STORE_WAIT_MS } from "./limits.ts";
import { within } from "./requests.ts";
import type { Content, FileStore, KeptFile } from "./store.ts";

interface CacheOwner {
  readonly storeOwner: StoreOwner | undefined;
  /** The writers of the document that the page has under this name, if it has one. */
  writersOf(name: string): readonly number[] | undefined;
  isUnsent(id: string): boolean;
  /** The cluster has lost a file that this device has added. */
  giveBack(name: string, id: string, content: Content): void;
}

interface Held extends Content {
  readonly name: string;
  readonly url: string | undefined;
}

export class FileCache {
  readonly #downloader: Downloader;
  readonly #owner: CacheOwner;
  readonly #store: FileStore | undefined;
  readonly #forgotten: Forgotten;
  /** Least recently shown first. The key is the id of a file that this device has added, or else id and name. */
  readonly #held = new Map<string, Held>();
  readonly #loading = new Map<string, Promise<string>>();
  #isClosed = false;

  constructor(downloader: Downloader, store: FileStore | undefined, forgotten: Forgotten, owner: CacheOwner) {
    this.#downloader = downloader;
    this.#owner = owner;
    this.#store = store;
    this.#forgotten = forgotten;
    forgotten.on("forget", (prefix: string) => {
      for (const [key, { name }] of this.#held) if (name.startsWith(prefix) && !owner.isUnsent(key)) this.release(key);
    });
  }

  /** `unsent` is the content if the file is waiting in this page's memory. */
  url(name: string, id: string, unsent: FileData | undefined): Promise<string> {
    const key = `${id} ${name}`;
    const loading = this.#loading.get(key) ?? this.#load(name, id, unsent).finally(() => this.#loading.delete(key));
    this.#loading.set(key, loading);
    return loading;
  }

  /** Keeps a file that a peer has; see `FileStore.keep`. If it does not fit, it is downloaded again when it is needed. */
  async keep(key: string, name: string, content: Content, isSent = false): Promise<void> {
    const store = this.#store;
    this.hold(key, name, content);
    await store?.keep(key, name, content, isSent).catch(async (error: unknown) => {
      if (isFull(error)) await (isSent ? store.remove(key) : store.removeCopy(key)).catch(() => {});
    });
  }

  /** Resolves to false if storage has failed. */
  async forget(key: string): Promise<boolean> {
    this.release(key);
    return (await this.#store?.remove(key).catch(() => false)) ?? true;
  }

  /** The files that a peer has had. Rejects if storage fails. */
  async list(): Promise<KeptFile[]> {
    const all = new Map((await this.#store?.listKept())?.map((file) => [file.key, file]));
    for (const [key, held] of this.#held) if (held.etag && !all.has(key)) all.set(key, { ...held, key });
    return [...all.values()];
  }

  /** Rejects if storage fails. */
  async read(key: string): Promise<Content | undefined> {
    return (await this.#store?.read(key)) ?? this.#held.get(key);
  }

  /** Notes the documents of the files that were shown before the page had those. */
  identify(): void {
    for (const [key, held] of [...this.#held]) {
      const writers = held.etag && !held.writers?.length && this.#owner.writersOf(held.name);
      if (writers) void this.keep(key, held.name, { ...held, writers });
    }
  }

  forgetDocument(name: string): void {
    for (const [key, held] of this.#held) if (held.name === name) this.release(key);
    this.#store?.removeKept((file) => file.name === name).catch(() => {});
  }

  /** Forgets only what this page has in memory. */
  release(key: string): void {
    const url = this.#held.get(key)?.url;
    if (url?.startsWith("blob:")) URL.revokeObjectURL(url);
    this.#held.delete(key);
  }

  close(): void {
    this.#isClosed = true;
    for (const key of this.#held.keys()) this.release(key);
  }

  async #load(name: string, id: string, unsent: FileData | undefined): Promise<string> {
    const isForgotten = watchForgotten(this.#forgotten, (prefix) => name.startsWith(prefix));
    const assertWanted = (): void => {
      if (this.#isClosed) throw clientClosed();
      if (isForgotten())
        throw clientError("unavailable", `${name} was removed from the device while its file was loading`);
    };
    const own = unsent ? { blob: unsent, etag: undefined } : await this.#find(id);
    if (own && own.etag === undefined) return this.#show(id, name, own);
    const key = own ? id : `${id} ${name}`;
    const known = own ?? (await this.#findCopy(name, id));
    const { storeOwner } = this.#owner;
    await storeOwner?.read;
    const isInherited = (): boolean => !!storeOwner?.heir && storeOwner.heir !== known?.heir;

    let isGone: boolean | undefined;
    const refresh = async (): Promise<Content> => {
      const result = await this.#downloader.download(name, id, known);
      assertWanted();
      if ("blob" in result) {
        const content = { ...result, writers: this.#owner.writersOf(name) ?? result.writers, heir: storeOwner?.heir };
        return within(STORE_WAIT_MS, this.keep(key, name, content), undefined).then(() => content);
      }
      if (own?.origin && own.origin.cluster === result.unknownIn) this.#owner.giveBack(name, id, own);
      ({ isGone } = result);
      // That the heir may not read the file says nothing about the earlier user's copy.
      if (isGone && !(isInherited() && result.error.code === "denied")) await this.#forgetCopy(key);
      throw result.error;
    };
    const confirmed = refresh().catch((error: Error) =>
      known && !isGone && !isInherited() ? known : Promise.reject(error),
    );
    const content = await (known && !isInherited() ? within(CONFIRM_MS, confirmed, known) : confirmed);
    assertWanted();
    return this.#show(key, name, content);
  }

  async #forgetCopy(key: string): Promise<void> {
    this.release(key);
    await this.#store?.removeCopy(key).catch(() => {});
  }

  /** Finds the copy that belongs to the document, and moves it here from the name that the document had then. */
  async #findCopy(name: string, id: string): Promise<Content | undefined> {
    const key = `${id} ${name}`;
    const writers = this.#owner.writersOf(name);
    const named = await this.#find(key);
    if (!writers || (named && !areUnrelated(writers, named.writers ?? []))) return named;
    const stored = this.#store && !this.#store.isHanging ? await this.#store.listKept(id).catch(() => []) : [];
    const [former] =
      [...this.#held, ...stored.map((file) => [file.key, file] as const)].find(
        ([other, file]) => other.startsWith(`${id} `) && file.writers?.some((writer) => writers.includes(writer)),
      ) ?? [];
    const content = former === undefined ? undefined : await this.#find(former);
    if (!content) return undefined;
    // A stamp is valid under one name.
    const moved = { ...content, receipt: undefined };
    await this.keep(key, name, moved);
    // A copied document has the same writers, and its original is still there.
    if (!this.#owner.writersOf(former!.slice(id.length + 1))) await this.#forgetCopy(former!);
    return moved;
  }

  /** Another tab may have sent a file since it was shown here, so the store knows better about those. */
  async #find(key: string): Promise<Content | undefined> {
    if (this.#held.has(key) && !(await isReadable(this.#held.get(key)!.blob))) this.release(key);
    const held = this.#held.get(key);
    // While storage hangs, each read would wait for its own deadline before a peer is asked.
    if (held?.etag !== undefined || this.#store?.isHanging) return held;
    return this.#store?.read(key, held?.blob).catch(() => held);
  }

  async #show(key: string, name: string, content: Content): Promise<string> {
    const blob = this.#held.get(key)?.url ? content.blob : await asBlob(content.blob);
    if (this.#isClosed) throw clientClosed();
    const held = this.hold(key, name, content);
    const made = held.url ?? urlOf(blob);
    // An object URL is noted at once, so that it is always revoked.
    const url = typeof made === "string" ? made : await made;
    const current = this.#held.get(key);
    if (current?.blob === held.blob) this.#held.set(key, { ...current, url });
    return url;
  }

  /** Keeps content in this page's memory, within the limits of shown files. */
  hold(key: string, name: string, content: Content): Held {
    const { blob, etag } = content;
    const earlier = this.#held.get(key);
    const isSame = earlier && (earlier.etag === undefined || etag === undefined || earlier.etag === etag);
    const held = isSame
      ? { ...earlier, ...(etag && content), name, blob: earlier.blob, url: earlier.url }
      : { ...content, name, url: undefined };
    if (isSame) this.#held.delete(key);
    else this.release(key);
    let bytes = [...this.#held.values()].reduce((sum, other) => sum + other.blob.size, blob.size);
    const bytesMax = hasBlobs() ? SHOWN_BYTES_MAX : SHOWN_NATIVE_BYTES_MAX;
    for (const [oldest, other] of this.#held) {
      if (bytes <= bytesMax && this.#held.size < SHOWN_FILES_MAX) break;
      bytes -= other.blob.size;
      this.release(oldest);
    }
    if (!this.#isClosed) this.#held.set(key, held);
    return held;
  }
}
