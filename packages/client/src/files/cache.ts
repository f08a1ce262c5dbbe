/** Gives URLs for files, from memory, the offline store or a peer. */
import { CONFIRM_MS, KEPT_BYTES_MAX, KEPT_FILES_MAX } from "./limits.ts";
import { closedError } from "./requests.ts";
import type { FileRequests } from "./requests.ts";
import type { Content, FileStore } from "./store.ts";

interface Held extends Content {
  readonly name: string;
  readonly url: string | undefined;
}

/** An object URL has the page's origin, so a browser must not render any other type, such as HTML, from it. */
const PASSIVE = /^(?:image|audio|video)\/[\w.-]+$/;

export class FileCache {
  readonly #requests: FileRequests;
  readonly #store: FileStore | undefined;
  /** Least recently shown first. The key is the id of a file that this device has added, or else id and name. */
  readonly #held = new Map<string, Held>();
  readonly #loading = new Map<string, Promise<string>>();
  #isClosed = false;

  constructor(requests: FileRequests, store: FileStore | undefined) {
    this.#requests = requests;
    this.#store = store;
  }

  /** `unsent` is the content if the file is waiting in this page's memory. */
  url(name: string, id: string, unsent: Blob | undefined): Promise<string> {
    const key = `${id} ${name}`;
    const loading = this.#loading.get(key) ?? this.#load(name, id, unsent).finally(() => this.#loading.delete(key));
    this.#loading.set(key, loading);
    return loading;
  }

  /** Keeps a file that a peer has. If it does not fit, it is downloaded again when it is needed. */
  async keep(key: string, name: string, content: Content): Promise<void> {
    this.#hold(key, name, content);
    await this.#store?.keep(key, name, content).catch(() => this.#store!.remove(key).catch(() => {}));
  }

  async forget(key: string): Promise<void> {
    this.#release(key);
    await this.#store?.remove(key).catch(() => {});
  }

  forgetDocument(name: string): void {
    for (const [key, held] of this.#held) if (held.name === name) this.#release(key);
    this.#store?.removeKept((file) => file.name === name).catch(() => {});
  }

  close(): void {
    this.#isClosed = true;
    for (const key of this.#held.keys()) this.#release(key);
  }

  async #load(name: string, id: string, unsent: Blob | undefined): Promise<string> {
    const own = unsent ? { blob: unsent, etag: undefined } : await this.#find(id);
    const key = own ? id : `${id} ${name}`;
    const known = own ?? (await this.#find(key));
    if (own && own.etag === undefined) return this.#show(key, name, own);

    let isGone = false;
    const refresh = async (): Promise<Content> => {
      const result = await this.#requests.download(name, id, known);
      if ("content" in result) return this.keep(key, name, result.content).then(() => result.content);
      ({ isGone } = result);
      if (isGone) await this.forget(key);
      throw result.error;
    };
    if (!known) return this.#show(key, name, await refresh());
    let timer: ReturnType<typeof setTimeout> | undefined;
    const content = await Promise.race([
      refresh().catch((error: Error) => (isGone ? Promise.reject(error) : known)),
      new Promise<Content>((resolve) => (timer = setTimeout(resolve, CONFIRM_MS, known))),
    ]).finally(() => clearTimeout(timer));
    return this.#show(key, name, content);
  }

  /** Another tab may have sent a file since it was shown here, so the store knows better about those. */
  async #find(key: string): Promise<Content | undefined> {
    const held = this.#held.get(key);
    return held?.etag === undefined ? await this.#store?.read(key).catch(() => held) : held;
  }

  async #show(key: string, name: string, content: Content): Promise<string> {
    const { blob } = content;
    const type = blob.type.split(";", 1)[0]!.trim();
    // A data URL has no origin, so scripts in the picture cannot reach the page.
    if (type === "image/svg+xml") return `data:${type},${encodeURIComponent(await blob.text())}`;
    if (this.#isClosed) throw closedError();
    const held = this.#hold(key, name, content);
    const url =
      held.url ?? URL.createObjectURL(blob.slice(0, blob.size, PASSIVE.test(type) ? type : "application/octet-stream"));
    this.#held.set(key, { ...held, url });
    return url;
  }

  #hold(key: string, name: string, { blob, etag }: Content): Held {
    const earlier = this.#held.get(key);
    const isSame = earlier && (earlier.etag === undefined || etag === undefined || earlier.etag === etag);
    const held = isSame ? { ...earlier, name, etag: etag ?? earlier.etag } : { name, blob, etag, url: undefined };
    if (isSame) this.#held.delete(key);
    else this.#release(key);
    let bytes = [...this.#held.values()].reduce((sum, other) => sum + other.blob.size, blob.size);
    for (const [oldest, other] of this.#held) {
      if (bytes <= KEPT_BYTES_MAX && this.#held.size < KEPT_FILES_MAX) break;
      bytes -= other.blob.size;
      this.#release(oldest);
    }
    if (!this.#isClosed) this.#held.set(key, held);
    return held;
  }

  #release(key: string): void {
    const url = this.#held.get(key)?.url;
    if (url) URL.revokeObjectURL(url);
    this.#held.delete(key);
  }
}
