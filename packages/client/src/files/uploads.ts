/**
 * The queue of files that wait for a peer. It sends one at a time, so that edits keep most of a slow network.
 *
 * Invariants
 *
 * 1. A file leaves the queue only when a peer has it, its document has been erased, or the application discards it.
 * 2. A file's content stays in memory until the offline store has it.
 * 3. For a stored file, the store decides whether it is still pending, because all tabs of the user send from it.
 */
import type { ClientError } from "../base/api.ts";
import type { OpenDocument } from "../document/document.ts";
import type { Uploads, UploadsState } from "./api.ts";
import type { FileCache } from "./cache.ts";
import {
  REFUSED_RETRY_MS,
  SCAN_MS,
  UPLOADS_MAX,
  UPLOAD_BYTES_MAX,
  UPLOAD_RETRY_MS,
  UPLOAD_RETRY_MS_MAX,
} from "./limits.ts";
import { closedError } from "./requests.ts";
import type { ClientInternals, FileRequests, UploadResult } from "./requests.ts";
import type { FileStore, UnsentFile } from "./store.ts";
import { identifying, recordWriters } from "../base/record-writers.ts";
import { Store, clientError } from "../base/store.ts";

interface Entry {
  file: UnsentFile;
  /** Undefined once it is stored. */
  blob: Blob | undefined;
  /** Set while it is being stored. */
  storing?: Promise<void> | undefined;
  hasFailedToStore?: boolean;
  /** It was added in this visit, and no attempt has found the device offline since. */
  isFresh?: boolean;
  error?: ClientError | undefined;
  isRefused?: boolean;
  failures: number;
  dueAt: number;
  /** Closes the document that was opened to identify it. */
  release?: (() => void) | undefined;
}

interface Locks {
  request(name: string, options: object, task: (lock: unknown) => Promise<unknown>): Promise<unknown>;
}

/** The global object is an event target in pages and workers, but not in Node.js. Insecure pages have no locks. */
const page = globalThis as Partial<EventTarget> & { readonly navigator?: { readonly locks?: Locks } };

export class UploadQueue extends Store<UploadsState> implements Uploads {
  readonly #client: ClientInternals;
  readonly #requests: FileRequests;
  readonly #store: FileStore | undefined;
  readonly #cache: FileCache;
  readonly #entries = new Map<string, Entry>();
  /** The ids that have left the queue while the store was being read. */
  readonly #finished = new Set<string>();
  #storage: UploadsState["storage"];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #scanTimer: ReturnType<typeof setTimeout> | undefined;
  /** While no peer answers, the whole queue waits, and not each file by itself. */
  #outage = { failures: 0, dueAt: 0 };
  #isSending = false;
  #isClosed = false;

  constructor(client: ClientInternals, requests: FileRequests, store: FileStore | undefined, cache: FileCache) {
    super({ pending: [], saved: !store, storage: store ? "loading" : "off" });
    this.#client = client;
    this.#requests = requests;
    this.#store = store;
    this.#cache = cache;
    this.#storage = this.state.storage;
    page.addEventListener?.("online", this.#wake);
    if (store) void this.#scan(store);
  }

  add(name: string, blob: Blob): string {
    if (this.#isClosed) throw closedError();
    if (typeof name !== "string" || !(blob instanceof Blob))
      throw clientError("config", "addFile takes a client, the name of a document, and a Blob or File");
    if (blob.size > UPLOAD_BYTES_MAX)
      throw clientError("too-large", `the file has ${blob.size} bytes, and the limit is ${UPLOAD_BYTES_MAX}`);
    if (this.#entries.size >= UPLOADS_MAX)
      throw clientError("too-large", `${UPLOADS_MAX} files are waiting for a peer, which is the limit`);
    const id = [...crypto.getRandomValues(new Uint8Array(24))].map((byte) => (byte % 32).toString(32)).join("");
    const file = { name, id, filename: filenameOf(blob) || id, bytes: blob.size, addedAt: Date.now(), writers: [] };
    const entry: Entry = { file, blob, isFresh: !this.#outage.failures, failures: 0, dueAt: 0 };
    this.#entries.set(id, entry);
    this.#save(entry);
    this.#identify(entry);
    this.#changed();
    return id;
  }

  blobOf(id: string): Blob | undefined {
    return this.#entries.get(id)?.blob;
  }

  saved(): Promise<void> {
    let ids: string[] | undefined;
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (this.#storage !== "loading") ids ??= [...this.#entries.keys()];
        const left = ids?.flatMap((id) => this.#entries.get(id) ?? []);
        const error = this.#isClosed ? closedError() : left?.find((entry) => entry.isRefused)?.error;
        if (left?.length === 0) resolve();
        else if (error) reject(error);
        else return;
        unsubscribe();
      };
      const unsubscribe = this.on("update", check);
      check();
    });
  }

  async discard(id: string): Promise<void> {
    const entry = this.#entries.get(id);
    if (!entry) return;
    await entry.storing;
    await this.#cache.forget(id);
    this.#finish(entry);
  }

  /** A document that has connected or saved shows that its files may get through now. */
  follow(document: OpenDocument): void {
    let wasReady = false;
    document.subscribe(({ connection, saved }) => {
      const isReady = connection === "connected" && saved;
      if (isReady && !wasReady) this.#wake(document.name);
      wasReady = isReady;
    });
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#scanTimer);
    page.removeEventListener?.("online", this.#wake);
    this.emit("update");
  }

  /** Notes the document's writers as soon as it has content, which may be after the application has created it. */
  #identify(entry: Entry): void {
    const shown = recordWriters(this.#client, entry.file.name);
    if (shown) return this.#update(entry, { writers: shown.own, replaced: shown.replaced, isCertain: true });
    const document = this.#client.open(entry.file.name);
    const { doc } = document;
    const note = (isCertain: boolean): void => {
      const writers = identifying(doc.store.clients.keys());
      if (!writers.length) return;
      this.#update(entry, { name: document.name, writers, isCertain });
      entry.release?.();
    };
    const check = (): void => note(false);
    entry.release = () => {
      entry.release = undefined;
      doc.off("update", check);
      document.close();
    };
    doc.on("update", check);
    note(true);
  }

  #update(entry: Entry, changes: Partial<UnsentFile>): void {
    entry.file = { ...entry.file, ...changes };
    // Without this change, the next visit asks the peer about the old name again.
    void Promise.resolve(entry.storing).then(() => this.#store?.updateUnsent(entry.file).catch(() => {}));
  }

  #save(entry: Entry): void {
    if (!this.#store || !entry.blob || entry.storing) return;
    const settle = (isStored: boolean): void => {
      if (isStored) entry.blob = undefined;
      entry.hasFailedToStore = !isStored;
      entry.storing = undefined;
      this.#changed();
    };
    entry.storing = this.#store.addUnsent(entry.file, entry.blob).then(
      () => settle(true),
      () => settle(false),
    );
  }

  async #scan(store: FileStore): Promise<void> {
    const stored = [...this.#entries.values()].filter(({ blob }) => !blob);
    this.#finished.clear();
    const files = await store.listUnsent().catch(() => undefined);
    if (this.#isClosed) return;
    this.#storage = files ? "ready" : "failed";
    const ids = new Set(files?.map(({ id }) => id));
    for (const { file } of stored) if (files && !ids.has(file.id)) this.#entries.delete(file.id);
    for (const file of files?.sort((a, b) => a.addedAt - b.addedAt) ?? [])
      if (!this.#entries.has(file.id) && !this.#finished.has(file.id))
        this.#entries.set(file.id, { file, blob: undefined, failures: 0, dueAt: 0 });
    for (const entry of this.#entries.values()) this.#save(entry);
    this.#changed();
    this.#scanTimer = setTimeout(() => void this.#scan(store), SCAN_MS);
    // In Node.js, the timer would keep the process alive.
    (this.#scanTimer as { unref?: () => void }).unref?.();
  }

  readonly #wake = (name?: unknown): void => {
    this.#outage.dueAt = 0;
    for (const entry of this.#entries.values())
      if (!entry.isRefused && (typeof name !== "string" || entry.file.name === name)) entry.dueAt = 0;
    this.#schedule();
  };

  #schedule(): void {
    clearTimeout(this.#timer);
    if (this.#isClosed || this.#isSending || !this.#entries.size) return;
    const next = [...this.#entries.values()].reduce((first, entry) => (entry.dueAt < first.dueAt ? entry : first));
    const delayMs = Math.max(next.dueAt, this.#outage.dueAt) - performance.now();
    this.#timer = setTimeout(() => void this.#sendAlone(next), Math.max(0, delayMs));
  }

  /** The lock only saves bandwidth. A peer stores a file once, however many tabs send it. */
  async #sendAlone(entry: Entry): Promise<void> {
    this.#isSending = true;
    const locks = page.navigator?.locks;
    const send = async (lock: unknown): Promise<void> => (lock ? this.#send(entry) : postpone(entry));
    await (locks?.request(`yarrow/file/${entry.file.id}`, { ifAvailable: true }, send) ?? send(true)).catch(() =>
      postpone(entry),
    );
    this.#isSending = false;
    this.#changed();
  }

  async #send(entry: Entry): Promise<void> {
    const { id } = entry.file;
    const content = entry.blob ? { blob: entry.blob, etag: undefined } : await this.#store!.read(id);
    if (!content || content.etag !== undefined) return this.#finish(entry);
    const sent = this.#requests.upload(entry.file, content.blob, !!entry.isFresh);
    const result = await sent.catch((error: ClientError): UploadResult => ({
      state: error.code === "config" ? "refused" : "unreachable",
      error,
    }));
    if (!this.#entries.has(id)) return;
    const error = "error" in result ? result.error : undefined;
    if (error?.message !== entry.error?.message) entry.error = error;
    entry.isRefused = result.state === "refused";
    if (result.state === "unreachable") {
      for (const waiting of this.#entries.values()) waiting.isFresh = false;
      // The fault may lie with this file or its token, so the next attempt takes another.
      postpone(entry);
      return postpone(this.#outage);
    }
    this.#outage = { failures: 0, dueAt: 0 };
    switch (result.state) {
      case "sent":
        await entry.storing;
        await this.#cache.keep(id, entry.file.name, { blob: content.blob, etag: result.etag });
        return this.#finish(entry);
      case "erased":
        return this.discard(id);
      case "renamed":
        this.#update(entry, { name: result.to });
        return postpone(entry);
      case "waiting":
        return postpone(entry);
      case "refused":
        entry.dueAt = performance.now() + REFUSED_RETRY_MS;
    }
  }

  #finish(entry: Entry): void {
    entry.release?.();
    this.#entries.delete(entry.file.id);
    if (this.#store) this.#finished.add(entry.file.id);
    this.#changed();
  }

  #changed(): void {
    const entries = [...this.#entries.values()];
    const earlier = this.state.pending;
    const pending = entries.map(({ file: { name, id, filename, bytes }, blob, error }) => {
      return { name, id, filename, bytes, stored: !blob, error };
    });
    const isSame = (now: (typeof pending)[number], index: number): boolean =>
      (["id", "name", "stored", "error"] as const).every((key) => now[key] === earlier[index]![key]);
    this.set({
      pending: pending.length === earlier.length && pending.every(isSame) ? earlier : pending,
      saved: !pending.length && this.#storage !== "loading",
      storage: entries.some(({ hasFailedToStore }) => hasFailedToStore) ? "failed" : this.#storage,
    });
    this.emit("update");
    this.#schedule();
  }
}

function postpone(retry: { failures: number; dueAt: number }): void {
  retry.dueAt = performance.now() + Math.min(UPLOAD_RETRY_MS * 2 ** retry.failures++, UPLOAD_RETRY_MS_MAX);
}

/** Shortens and cleans the name of a `File`, which a peer would otherwise refuse long after the user has chosen it. */
function filenameOf(blob: Blob): string {
  const { name = "" } = blob as { name?: string };
  return Array.from(name.replaceAll(/[\p{Cc}\p{Cs}]/gu, " "))
    .slice(-255)
    .join("");
}
