/**
 * An object store backed by Amazon S3 or a compatible service. It uses only requests that all of them support: PUT,
 * GET, DELETE and ListObjects, with ListObjectsV2 as a fallback.
 */
import { createHash, getFips, webcrypto } from "node:crypto";
import { assert } from "@yarrow/protocol";
import { CredentialSource } from "./credentials.ts";
import { assertKey, isKey } from "./keys.ts";
import { listFolders } from "./list-folders.ts";
import { ListingOrder } from "./listing-order.ts";
import type { Entry, Page, PageStart } from "./list-folders.ts";
import { ChecksumError } from "./object-store.ts";
import type { ObjectStore, UploadHints } from "./object-store.ts";
import { readS3Address } from "./s3-address.ts";
import { elementsOf, textOf } from "./s3-response.ts";
import { RETRY_POLICY, S3Client } from "./s3-client.ts";
import type { RetryPolicy, S3Answer } from "./s3-client.ts";
import { readProfile } from "./shared-config.ts";
import type { Environment } from "./shared-config.ts";

/** The size limit for writing or reading an object. Higher: more memory per call. */
const OBJECT_BYTES_MAX = 256 * 1024 * 1024;
/** The size limit of one listing page, which has a thousand entries of a few hundred bytes each. */
const PAGE_BYTES_MAX = 8 * 1024 * 1024;
/** The number of concurrent deletions. */
const REMOVALS_MAX = 16;
/**
 * The metadata header for an object's checksum. Every store keeps metadata, but not every store has its own checksums.
 */
const CHECKSUM = "x-amz-meta-sha256";

/** Errors: YARROW_CONFIG_INVALID. */
export async function openS3Store(
  url: string,
  environment: Environment = process.env,
  retryPolicy: RetryPolicy = RETRY_POLICY,
): Promise<ObjectStore> {
  const { settings } = await readProfile(environment);
  const address = readS3Address(url, environment, settings);
  return new S3Store(new S3Client(address, new CredentialSource(environment), retryPolicy));
}

class S3Store implements ObjectStore {
  readonly url: string;
  readonly #client: S3Client;
  readonly #prefix: string;
  /** The version of ListObjects that this store supports. */
  #listing: 1 | 2 = 1;
  readonly #order = new ListingOrder();

  constructor(client: S3Client) {
    this.url = client.address.url;
    this.#prefix = client.address.prefix;
    this.#client = client;
  }

  async put(key: string, bytes: Uint8Array, signal?: AbortSignal, hints?: UploadHints): Promise<void> {
    assertKey(key);
    assert(bytes.length <= OBJECT_BYTES_MAX, `an object has at most ${OBJECT_BYTES_MAX} bytes`);
    // The store rejects a body that does not match this hash.
    const sha256 = await hash(bytes);
    await this.#client.send({
      method: "PUT",
      object: this.#prefix + key,
      headers: { [CHECKSUM]: sha256, ...integrityHeader(bytes, sha256) },
      body: { bytes, sha256, ...hints },
      bytesMax: PAGE_BYTES_MAX,
      failure: `${key} could not be written`,
      signal,
    });
  }

  async get(
    key: string,
    range?: { readonly from: number; readonly to?: number },
    signal?: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    assertKey(key);
    const { from, to = Infinity } = range ?? { from: 0 };
    // Request at least one byte, to find out whether the object exists.
    const asked = from < 0 ? `${from}` : `${from}-${to === Infinity ? "" : Math.max(from, to - 1)}`;
    const { status, headers, bytes } = await this.#client.send({
      method: "GET",
      object: this.#prefix + key,
      ...(range === undefined ? {} : { headers: { range: `bytes=${asked}` } }),
      expectedBytes: from < 0 ? -from : to === Infinity ? 0 : Math.max(0, to - from),
      bytesMax: OBJECT_BYTES_MAX,
      // 416 means that the range starts past the end.
      accepts: (status, code) => (status === 404 && code === "NoSuchKey") || status === 416,
      check: (answer) => checkObject(answer, from),
      failure: `${key} could not be read`,
      signal,
    });
    if (status === 404) return undefined;
    if (status === 416) return new Uint8Array();
    if (status === 206 && from < 0) {
      // Some stores return the first n bytes for a suffix range. They do report the length, so ask again by offset.
      const total = Number(/\/(\d+)$/.exec(headers.get("content-range") ?? "")?.[1]);
      const start = Math.max(0, total + from);
      if (firstOf(headers) < start) return this.get(key, { from: start, to }, signal);
    }
    // A store without range support sends the whole object.
    const first = status === 206 ? firstOf(headers) : 0;
    const start = from >= 0 ? from : status === 206 ? first : Math.max(0, bytes.length + from);
    return bytes.subarray(start - first, Math.max(start, to) - first);
  }

  async *list(prefix: string, after = "", signal?: AbortSignal): AsyncGenerator<Entry> {
    signal?.throwIfAborted();
    const readSorted = this.#order.checked((folder, start) => this.#readPage(folder, start, signal));
    yield* listFolders(readSorted, prefix, after);
  }

  async remove(keys: readonly string[], signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    for (const key of keys) assertKey(key);
    for (let at = 0; at < keys.length; at += REMOVALS_MAX) {
      await Promise.all(keys.slice(at, at + REMOVALS_MAX).map((key) => this.#remove(key, signal)));
    }
  }

  silence(): string | undefined {
    return this.#client.silence();
  }

  isUnordered(): boolean {
    return this.#order.isUnordered;
  }

  uploadBytesMax(): number {
    return this.#client.uploadBytesMax();
  }

  async #remove(key: string, signal: AbortSignal | undefined): Promise<void> {
    await this.#client.send({
      method: "DELETE",
      object: this.#prefix + key,
      bytesMax: PAGE_BYTES_MAX,
      accepts: (status, code) => status === 404 && code === "NoSuchKey",
      failure: `${key} could not be removed`,
      signal,
    });
  }

  async #readPage(folder: string, start: PageStart | undefined, signal: AbortSignal | undefined): Promise<Page> {
    const listing = this.#listing;
    const pages: Page[] = [];
    await this.#client.send({
      method: "GET",
      query: { delimiter: "/", prefix: this.#prefix + folder, ...startQuery(listing, start, this.#prefix) },
      bytesMax: PAGE_BYTES_MAX,
      accepts: (_status, code) => listing === 1 && UNKNOWN.has(code),
      check: ({ bytes }) => void pages.push(readPage(bytes, start, this.#prefix)),
      failure: `${folder === "" ? "the archive" : folder} could not be listed`,
      signal,
    });
    const [page] = pages;
    if (page !== undefined) return page;
    this.#listing = 2;
    return this.#readPage(folder, start, signal);
  }
}

/**
 * A bucket with Object Lock rejects uploads that lack one of these headers. Every store accepts Content-MD5, but Node
 * cannot compute it in FIPS mode.
 */
function integrityHeader(bytes: Uint8Array, sha256: string): Record<string, string> {
  return getFips() === 0
    ? { "content-md5": createHash("md5").update(bytes).digest("base64") }
    : { "x-amz-checksum-sha256": Buffer.from(sha256, "hex").toString("base64") };
}

/** Returns the query parameters for the start of a page, for either version of ListObjects. */
function startQuery(listing: 1 | 2, start: PageStart | undefined, prefix: string): Record<string, string> {
  const kind: Record<string, string> = listing === 2 ? { "list-type": "2" } : {};
  if (start === undefined) return kind;
  if ("token" in start) return { ...kind, [listing === 1 ? "marker" : "continuation-token"]: start.token };
  return { ...kind, [listing === 1 ? "marker" : "start-after"]: prefix + start.after };
}

/** The error codes with which stores reject a request type that they do not support. */
const UNKNOWN = new Set(["NotImplemented", "MethodNotAllowed", "InvalidArgument", "InvalidRequest"]);

/** Throws if the response is not a listing, or if its continuation token does not advance. */
function readPage(bytes: Uint8Array, start: PageStart | undefined, prefix: string): Page {
  const xml = new TextDecoder().decode(bytes);
  if (!/<ListBucketResult[\s>]/.test(xml)) throw new Error("the response is not a bucket listing");
  // A store may send status 200 and then fail, and a proxy may pass on the part that it has received as a whole response.
  if (!/<\/ListBucketResult\s*>|<ListBucketResult[^>]*\/>/.test(xml)) throw new Error("the listing is cut off");
  const files = elementsOf(xml, "Contents").map((each) => ({
    key: textOf(each, "Key") ?? "",
    bytes: Number(textOf(each, "Size")),
  }));
  const folders = elementsOf(xml, "CommonPrefixes").map((each) => ({ key: textOf(each, "Prefix") ?? "", bytes: 0 }));
  const found = [...files, ...folders];
  const entries = found
    .map(({ key, bytes }) => ({ key: key.slice(prefix.length), bytes }))
    .filter(({ key }) => isKey(key.replace(/\/$/, "")));
  if (textOf(xml, "IsTruncated") !== "true") return { entries, token: undefined };
  const last = found.map(({ key }) => key).reduce((a, b) => (a > b ? a : b), "");
  const token = textOf(xml, "NextContinuationToken") ?? textOf(xml, "NextMarker") ?? last;
  if (token === "" || (start !== undefined && "token" in start && start.token === token)) {
    throw new Error("the listing's continuation token does not advance");
  }
  return { entries, token };
}

/** Throws if the checksum is wrong or the range is not the requested one. */
async function checkObject({ status, headers, bytes }: S3Answer, from: number): Promise<void> {
  if (status === 206) {
    if (from >= 0 && firstOf(headers) !== from) throw new Error("the store returned the wrong byte range");
    return;
  }
  const written = headers.get(CHECKSUM);
  if (written !== null && written !== (await hash(bytes)))
    throw new ChecksumError("the object does not match its checksum");
}

/** Returns the start offset from Content-Range. */
function firstOf(headers: Headers): number {
  return Number(/^bytes (\d+)-/.exec(headers.get("content-range") ?? "")?.[1]);
}

/** Hashes off the event loop, which a large object would block. */
async function hash(bytes: Uint8Array): Promise<string> {
  return Buffer.from(await webcrypto.subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>)).toString("hex");
}
