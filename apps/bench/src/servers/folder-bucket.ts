/**
 * Serves a folder as a read-only S3 bucket on loopback. It implements only what the archive needs, and ignores
 * signatures.
 */
import { once } from "node:events";
import { createReadStream, existsSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { createServer } from "node:http";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";

/** The page size of an Amazon S3 listing. */
const PAGE_KEYS = 1_000;

export class FolderBucket implements AsyncDisposable {
  readonly #folder: string;
  readonly #server = createServer((request, response) => {
    // An object may be replaced between being listed and being read.
    this.#answer(request, response).catch(() => response.writeHead(404).end("<Error><Code>NoSuchKey</Code></Error>"));
  });
  /** Bytes sent in all responses, including listings. */
  bytes = 0;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  static async start(folder: string): Promise<FolderBucket> {
    const bucket = new FolderBucket(folder);
    bucket.#server.listen(0, "127.0.0.1");
    await once(bucket.#server, "listening");
    return bucket;
  }

  /** The archive URL for this bucket. */
  get url(): string {
    return `s3://bucket?endpoint=http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://bucket");
    const key = pathname.replace(/^\/bucket\/?/, "");
    if (key === "") {
      const listing = await this.#list(searchParams.get("prefix") ?? "", searchParams.get("marker") ?? "");
      this.bytes += listing.length;
      response.end(listing);
      return;
    }
    const file = join(this.#folder, key);
    const { size } = await stat(file);
    const [, first = "", last = ""] = /^bytes=(\d*)-(\d*)$/.exec(request.headers.range ?? "") ?? [];
    const start = first === "" ? Math.max(0, size - Number(last || size)) : Number(first);
    const end = first === "" || last === "" ? size - 1 : Math.min(size - 1, Number(last));
    this.bytes += end + 1 - start;
    const headers = { "content-length": end + 1 - start, "content-range": `bytes ${start}-${end}/${size}` };
    response.writeHead(request.headers.range === undefined ? 200 : 206, headers);
    createReadStream(file, { start, end }).pipe(response);
  }

  /** Lists the direct children of the folder that the prefix names. */
  async #list(prefix: string, marker: string): Promise<string> {
    const folder = prefix.slice(0, prefix.lastIndexOf("/") + 1);
    const path = join(this.#folder, folder);
    const found = existsSync(path) ? await readdir(path, { withFileTypes: true }) : [];
    const keys = found
      .map((entry) => `${folder}${entry.name}${entry.isDirectory() ? "/" : ""}`)
      .filter((key) => key.startsWith(prefix) && key > marker)
      .sort();
    const page = keys.slice(0, PAGE_KEYS).map(async (key) => {
      if (key.endsWith("/")) return `<CommonPrefixes><Prefix>${key}</Prefix></CommonPrefixes>`;
      const { size } = await stat(join(this.#folder, key));
      return `<Contents><Key>${key}</Key><Size>${size}</Size></Contents>`;
    });
    const isTruncated = keys.length > PAGE_KEYS;
    const more = isTruncated ? `<NextMarker>${keys[PAGE_KEYS - 1]}</NextMarker>` : "";
    return `<ListBucketResult><IsTruncated>${isTruncated}</IsTruncated>${more}${(await Promise.all(page)).join("")}</ListBucketResult>`;
  }
}
