/** Downloads a file from the first peer that has it, and resumes where the line has dropped. */
import type { ClientError } from "../base/api.ts";
import { clientError } from "../base/store.ts";
import { uncached } from "../net/react-native.ts";
import { notFromPeer, eachPeer } from "../net/requester.ts";
import type { RequestError, Requester } from "../net/requester.ts";
import { BUFFERED_RANGE_BYTES } from "../wire/limits.ts";
import { dataOf } from "./bytes.ts";
import { PARTIAL_DOWNLOADS_MAX, RESUME_MS, RESUME_TRIES } from "./limits.ts";
import { isRefusal, needsLogin, pathOf, receiptOf } from "./requests.ts";
import type { FileRequests } from "./requests.ts";
import type { Content } from "./store.ts";

export interface DownloadFailure {
  readonly error: ClientError;
  /** The user may not read the file, or no peer has it and one has seen it removed. */
  readonly isGone?: boolean;
  /** The cluster whose peers have all answered that they have no trace of the file. */
  readonly unknownIn?: string | undefined;
}

interface Received {
  etag: string;
  parts: Uint8Array<ArrayBuffer>[];
  bytes: number;
}

export class Downloader {
  readonly #requests: FileRequests;
  /** Oldest first. */
  readonly #interrupted = new Map<string, Received>();

  constructor(requests: FileRequests) {
    this.#requests = requests;
  }

  /** `known` is returned if the peer has the same content. Errors: config. */
  async download(name: string, id: string, known?: Content): Promise<Content | DownloadFailure> {
    const key = `${id} ${name}`;
    const received = this.#interrupted.get(key) ?? { etag: "", parts: [], bytes: 0 };
    this.#interrupted.delete(key);
    const requester = this.#requests.requesterFor(name);
    const errors: RequestError[] = [];
    for (const _ of eachPeer(requester)) {
      try {
        const read = (): Promise<Content> => readRest(requester, name, id, known, received);
        return await this.#requests.transfer(requester, "download", () => whileProgressing(read, received));
      } catch (failure) {
        const error = failure as RequestError;
        // Without this code, a 401 may only mean that the login has expired.
        const isGone = error.status === 403 || error.reply?.code === "YARROW_ACCESS_DENIED";
        if ((isRefusal(error) && !needsLogin(error)) || error.code === "token") return { error, isGone };
        errors.push(error);
      }
    }
    if (received.bytes && this.#interrupted.set(key, received).size > PARTIAL_DOWNLOADS_MAX)
      this.#interrupted.delete(this.#interrupted.keys().next().value!);
    if (errors.some(needsLogin)) return { error: errors.find(needsLogin)! };
    const foreign = errors.findLast(({ status }) => status)?.message;
    const reason = errors.findLast(({ reply }) => reply)?.reply?.error ?? foreign ?? "no peer answered";
    const error = clientError("unavailable", `cannot get the file ${id} of ${name}: ${reason}`, errors.at(-1));
    if (errors.every(({ reply }) => reply?.unknown))
      return { error, unknownIn: errors[0]!.headers!.get("yarrow-cluster") ?? undefined };
    return { error, isGone: errors.every(({ reply }) => reply?.code === "YARROW_FILE_NOT_FOUND") };
  }
}

async function whileProgressing(read: () => Promise<Content>, received: Received): Promise<Content> {
  for (let most = received.bytes, triesLeft = 0; ; triesLeft--) {
    try {
      return await read();
    } catch (error) {
      if (received.bytes > most) [most, triesLeft] = [received.bytes, RESUME_TRIES];
      if (!triesLeft || (error as RequestError).reply) throw error;
      await new Promise((resolve) => setTimeout(resolve, (RESUME_TRIES - triesLeft) * RESUME_MS));
    }
  }
}

async function readRest(
  requester: Requester,
  name: string,
  id: string,
  known: Content | undefined,
  received: Received,
): Promise<Content> {
  const start = received.bytes;
  // A `fetch` without streams loses its whole answer when the line drops.
  const end = requester.peers.isBuffered ? start + BUFFERED_RANGE_BYTES - 1 : "";
  const { status, headers, chunks } = await requester
    .send(pathOf("files", name), {
      query: { file: id },
      isLarge: true,
      // A copy in the browser's HTTP cache would outlive a logout.
      ...uncached({
        ...(known?.etag && { "if-none-match": known.etag }),
        ...((start > 0 || requester.peers.isBuffered) && { range: `bytes=${start}-${end}` }),
        ...(start > 0 && { "if-range": received.etag }),
      }),
    })
    .catch((error: RequestError) => {
      // The line has dropped after the last byte.
      if (error.status === 416) received.bytes = 0;
      throw error;
    });
  const receipt = receiptOf(headers);
  if (status === 304 && known) return { ...known, receipt };
  const etag = headers.get("etag") ?? "";
  // The hash tells a file from the login page of a captive portal.
  if (!/[0-9a-f]{64}/.test(etag)) throw notFromPeer(requester.url);
  if (status !== 206 || !start) Object.assign(received, { etag, parts: [], bytes: 0 });
  for await (const chunk of chunks) {
    received.parts.push(chunk);
    received.bytes += chunk.length;
  }
  if (status === 206 && end) {
    const total = Number(headers.get("content-range")?.split("/")[1]);
    if (!total || received.bytes === start) throw notFromPeer(requester.url);
    if (received.bytes < total) return readRest(requester, name, id, known, received);
  }
  return { blob: dataOf(received.parts, headers.get("content-type") ?? ""), etag, receipt };
}
