/**
 * Sends a file in parts, with the tus protocol. A page cannot see the progress of a request, so each part should take
 * only a few seconds. That reveals a silent line, and passes proxies' limits on size and time.
 */
import { clientError } from "../base/store.ts";
import { turnOfPart } from "../net/uplink.ts";
import { notFromPeer } from "../net/requester.ts";
import type { Answer, Call, RequestError, Requester } from "../net/requester.ts";
import { toBase64 } from "../wire/base64.ts";
import { STATUS_MISDIRECTED } from "../wire/codes.ts";
import { MISDIRECTED_MAX } from "../wire/limits.ts";
import { bytesOf } from "./bytes.ts";
import type { FileData } from "./bytes.ts";
import { PART_BYTES, PART_BYTES_MAX, PART_BYTES_MIN, PART_MS, PART_MS_MAX, PART_SHARE_MAX } from "./limits.ts";
import { pathOf } from "./requests.ts";
import type { FileRequests } from "./requests.ts";
import type { UnfinishedUpload, UnsentFile } from "./store.ts";

/** One attempt to send a file. */
export interface Upload {
  readonly requester: Requester;
  readonly file: UnsentFile;
  readonly blob: FileData;
  /** A peer has created this upload, or has refused to finish the last one. */
  readonly created: (unfinished: UnfinishedUpload | undefined) => void;
  readonly progressed: (bytes: number) => void;
}

const TUS = { "tus-resumable": "1.0.0" };
/** How fast parts return to a size at which one has failed. */
const RECOVERY = 1.05;

export class TusSender {
  readonly #requests: FileRequests;
  #partBytes = PART_BYTES;
  #partBytesMax = PART_BYTES_MAX;

  constructor(requests: FileRequests) {
    this.#requests = requests;
  }

  /** Resolves to the answer that confirms the file, or to undefined if tus does not get through to this peer. */
  async send(upload: Upload, query: object): Promise<Answer | undefined> {
    const { requester, blob } = upload;
    const started = (await resume(upload)) ?? (await create(upload, query));
    if (!started) return undefined;
    let { answer } = started;
    let misdirectedBytes = 0;
    let blocks = 0;
    for (let offset; (offset = offsetOf(requester, answer)) < blob.size;) {
      upload.progressed(offset);
      const size = Math.floor(Math.min(this.#partBytes, Math.max(PART_BYTES, blob.size * PART_SHARE_MAX)));
      const body = await bytesOf(blob.slice(offset, offset + size));
      try {
        answer = await this.#requests.transfer(requester, "upload", () =>
          this.#sendPart(requester, started.unfinished, offset, body),
        );
      } catch (failure) {
        const error = failure as RequestError;
        if (error.status === STATUS_MISDIRECTED) {
          // Behind a load balancer without affinity, one request for the whole file costs less.
          if ((misdirectedBytes += body.byteLength) > blob.size) return undefined;
          continue;
        }
        if (error.reply && error.status === 410) upload.created(undefined);
        // A browser repeats a request whose connection was reset, and the offset is then outdated.
        if (error.reply && error.status !== 409) throw error;
        this.#partBytes = this.#partBytesMax = Math.max(PART_BYTES_MIN, size / 2);
        if (error.status === 413 && size > PART_BYTES_MIN) continue;
        if (isBlocked(error) && !blocks++) continue;
        if (!offset && (isBlocked(error) || (mayBeHidden(error) && size === PART_BYTES_MIN))) return undefined;
        throw error;
      }
      if (offsetOf(requester, answer) <= offset)
        throw clientError("unavailable", `${requester.url}: a part arrived empty`);
    }
    return answer;
  }

  async #sendPart(
    requester: Requester,
    unfinished: UnfinishedUpload,
    offset: number,
    body: Uint8Array<ArrayBuffer>,
  ): Promise<Answer> {
    await turnOfPart();
    const startedAt = performance.now();
    const headers = { ...TUS, "content-type": "application/offset+octet-stream", "upload-offset": String(offset) };
    const call = { method: "PATCH", headers, body, waitMs: PART_MS, uploadMsMax: PART_MS_MAX };
    const answer = await sendTo(requester, unfinished, call);
    const fitting = (body.byteLength * PART_MS) / (performance.now() - startedAt + 1);
    this.#partBytesMax = Math.min(this.#partBytesMax * RECOVERY, PART_BYTES_MAX);
    this.#partBytes = Math.max(PART_BYTES_MIN, Math.min(fitting, 2 * this.#partBytes, this.#partBytesMax));
    return answer;
  }
}

/** Frees the peer's space. If that fails, the upload expires. */
export function terminate(requester: Requester, unfinished: UnfinishedUpload): void {
  if (requester.select(unfinished.peer)) sendTo(requester, unfinished, { method: "DELETE" }).catch(() => {});
}

interface Started {
  readonly unfinished: UnfinishedUpload;
  readonly answer: Answer;
}

async function resume({ requester, file: { unfinished } }: Upload): Promise<Started | undefined> {
  if (unfinished?.peer !== requester.url) return undefined;
  for (let tries = 0; tries < MISDIRECTED_MAX; tries++) {
    try {
      return { unfinished, answer: await sendTo(requester, unfinished, { method: "HEAD" }) };
    } catch (error) {
      const { status } = error as RequestError;
      if (!status || status === 429 || status >= 500) throw error;
      // This response has no body. If it is a refusal, the creation gets it again, with its reason.
      if (status !== STATUS_MISDIRECTED) break;
    }
  }
  return undefined;
}

async function create(
  { requester, file: { name }, blob, created }: Upload,
  query: object,
): Promise<Started | undefined> {
  const headers = {
    ...TUS,
    "upload-length": String(blob.size),
    ...(blob.type && { "upload-metadata": `filetype ${toBase64(new TextEncoder().encode(blob.type))}` }),
  };
  const tryPost = (): Promise<Answer | undefined> =>
    requester
      .send(pathOf("uploads", name), { method: "POST", query, headers })
      .catch((error: RequestError) => (isUnrouted(error) ? undefined : Promise.reject(error)));
  let answer = await tryPost();
  if (!answer) {
    // A server may do anything with a path that it does not know. Only a request that it does pass on rules out an outage.
    await requester.json(await requester.send(pathOf("rename", name)));
    answer = await tryPost();
  }
  const id = new URLSearchParams(answer?.headers.get("location")?.split("?")[1]).get("upload");
  if (!answer || !id) return undefined;
  const unfinished = { peer: requester.url, name, id };
  created(unfinished);
  return { unfinished, answer };
}

/** Whether the request may not have reached a peer that knows tus. An application's errors can look like a peer's. */
function isUnrouted({ code, status, reply, headers }: RequestError): boolean {
  if (code === "token" || status === 429) return false;
  return !reply?.code?.startsWith?.("YARROW_") && !(reply && headers!.has("tus-resumable"));
}

function sendTo(requester: Requester, { name, id }: UnfinishedUpload, call: Call): Promise<Answer> {
  return requester.send(pathOf("uploads", name), { query: { upload: id }, headers: TUS, ...call });
}

function offsetOf({ url }: Requester, { headers }: Answer): number {
  const offset = headers.get("upload-offset") ?? "";
  if (!/^\d+$/.test(offset)) throw notFromPeer(url);
  return Number(offset);
}

/** A proxy does not pass the path, the method or a header. */
function isBlocked({ status, reply }: RequestError): boolean {
  return !reply && [400, 401, 403, 404, 405, 415, 501].includes(status!);
}

/** A page gets the same error for a response that CORS hides as for a lost connection. */
function mayBeHidden({ code, cause }: RequestError): boolean {
  return !!globalThis.location && code === "unavailable" && cause instanceof TypeError;
}
