/** Uploads and downloads one file, at the first peer that can do it. An upload has an id, so repeating it is safe. */
import type { ClientError } from "../base/api.ts";
import type { ClientInternals } from "../document/internals.ts";
import { ANSWER_MS, UPLOAD_MS_PER_KIB } from "./limits.ts";
import type { Content, UnsentFile } from "./store.ts";
import { fetchAsUser } from "../net/requester.ts";
import { clientError } from "../base/store.ts";
import { Token } from "../net/token.ts";

export type { ClientInternals };

export type UploadResult =
  | { readonly state: "sent"; readonly etag: string }
  | { readonly state: "renamed"; readonly to: string }
  /** `waiting`: a peer has answered, but cannot take the file yet. */
  | { readonly state: "refused" | "waiting" | "unreachable"; readonly error: ClientError }
  | { readonly state: "erased" };

export type DownloadResult =
  | { readonly content: Content }
  /** `isGone`: the user may not read the file, or every peer has answered that it has none. */
  | { readonly error: ClientError; readonly isGone: boolean };

interface Answer {
  readonly status: number;
  readonly etag: string | undefined;
  readonly blob: Blob;
}

interface Call {
  readonly method?: "POST";
  readonly headers?: Record<string, string>;
  readonly body?: Blob;
}

type Send = (route: string, query: Record<string, string>, call?: Call) => Promise<Answer>;

/** The statuses with which any other peer would refuse the request too. */
const REFUSALS: Partial<Record<number, ClientError["code"]>> = {
  400: "invalid",
  401: "denied",
  403: "denied",
  409: "too-large",
  410: "deleted",
  413: "too-large",
  415: "invalid",
};

export class FileRequests {
  readonly #client: ClientInternals;
  readonly #running = new Set<AbortController>();
  /** The peer that has answered last, and the peer that documents used then. It lets requests skip one that hangs. */
  #last: { readonly index: number; readonly current: number } | undefined;
  #isClosed = false;

  constructor(client: ClientInternals) {
    this.#client = client;
  }

  /** `isFresh`: the file has not had to wait for the network. Errors: config, token, closed. */
  async upload(file: UnsentFile, blob: Blob, isFresh: boolean): Promise<UploadResult> {
    let result: UploadResult = { state: "unreachable", error: clientError("unavailable", "no peer answered") };
    for await (const send of this.#eachPeer(file.name)) {
      const outcome = await uploadTo(send, file, blob, isFresh).catch(unlessNetwork);
      if (outcome?.state === "waiting") result = outcome;
      else if (outcome) return outcome;
    }
    return result;
  }

  /** `known` is returned if the peer has the same content. Errors: config, token, closed. */
  async download(name: string, id: string, known: Content | undefined): Promise<DownloadResult> {
    let reason = "no peer answered";
    let isGone = true;
    for await (const send of this.#eachPeer(name)) {
      const headers: Record<string, string> = known?.etag ? { "if-none-match": known.etag } : {};
      const answer = await send("files", { file: id }, { headers }).catch(unlessNetwork);
      if (answer?.status === 304 && known) return { content: known };
      // The hash tells a file from the login page of a captive portal.
      if (answer?.status === 200 && /[0-9a-f]{64}/.test(answer.etag ?? "")) return { content: answer };
      const failure = answer && (await failureOf(answer));
      if (failure?.refusal) return { error: failure.refusal, isGone: failure.refusal.code === "denied" };
      isGone &&= failure?.code === "YARROW_FILE_NOT_FOUND";
      reason = failure?.message ?? reason;
    }
    return { error: clientError("unavailable", `cannot get the file ${id} of ${name}: ${reason}`), isGone };
  }

  close(): void {
    this.#isClosed = true;
    for (const request of this.#running) request.abort();
  }

  async *#eachPeer(name: string): AsyncGenerator<Send> {
    const { peers, token: source, sharedToken } = this.#client;
    const { urls, current, error } = peers;
    if (error) throw error;
    const scope = {
      get name(): string {
        sharedToken.readsName = true;
        return name;
      },
    };
    const token = new Token(source, scope, sharedToken);
    const first = this.#last?.current === current ? this.#last.index : current;
    for (let tried = 0; tried < urls.length; tried++) {
      const index = (first + tried) % urls.length;
      yield async (route, query, call = {}) => {
        const url = `http${urls[index]!.slice(2)}/${route}/${encodeURIComponent(name)}`;
        let answer = await this.#fetch(url, query, await token.get(), call);
        if ([401, 403].includes(answer.status) && token.discard())
          answer = await this.#fetch(url, query, await token.get(), call);
        if (answer.status < 400) this.#last = { index, current };
        return answer;
      };
    }
  }

  async #fetch(url: string, query: Record<string, string>, token: string | undefined, call: Call): Promise<Answer> {
    const params = new URLSearchParams(query);
    const headers = new Headers(call.headers);
    // Proxies log URLs, so the token goes there only if a header cannot hold its characters.
    if (token && /[^ -~]/.test(token.trim())) params.set("token", token);
    else if (token) headers.set("authorization", `Bearer ${token.trim()}`);
    const request = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const allow = (ms: number): void => {
      clearTimeout(timer);
      timer = setTimeout(() => request.abort(), ms);
    };
    this.#running.add(request);
    try {
      if (this.#isClosed) request.abort();
      allow(ANSWER_MS + ((call.body?.size ?? 0) / 1024) * UPLOAD_MS_PER_KIB);
      // A copy in the browser's HTTP cache would outlive a logout.
      const init = { ...call, headers, signal: request.signal, cache: "no-store" } as const;
      const response = await fetchAsUser(`${url}?${String(params)}`, init);
      const reader = response.body?.getReader();
      const parts: Uint8Array<ArrayBuffer>[] = [];
      for (;;) {
        allow(ANSWER_MS);
        const part = await reader?.read();
        if (!part || part.done) break;
        parts.push(part.value as Uint8Array<ArrayBuffer>);
      }
      const blob = new Blob(parts, { type: response.headers.get("content-type") ?? "" });
      return { status: response.status, etag: response.headers.get("etag") ?? undefined, blob };
    } catch (cause) {
      throw this.#isClosed ? closedError() : clientError("unavailable", `${url}: ${String(cause)}`, cause);
    } finally {
      clearTimeout(timer);
      this.#running.delete(request);
    }
  }
}

export function closedError(): ClientError {
  return clientError("closed", "the client is closed");
}

/**
 * It first asks what became of the document. That finds a peer that hangs, or a rejected token, before the bytes are
 * sent, and keeps the file from another document that has taken the name.
 */
async function uploadTo(send: Send, file: UnsentFile, blob: Blob, isFresh: boolean): Promise<UploadResult> {
  const { id, filename, writers, isCertain, replaced } = file;
  if (replaced?.length) {
    const earlier = await send("rename", { clients: replaced.join() });
    if (earlier.status !== 200) return resultOf(await failureOf(earlier));
    if ((await jsonOf<{ pending: boolean }>(earlier)).pending !== false)
      return {
        state: "waiting",
        error: clientError("unavailable", "the earlier record of this name is not deleted yet"),
      };
  }
  const isKnown = writers.length > 0;
  const clients = { clients: writers.join() };
  const lookup = await send("rename", isKnown ? clients : {});
  if (lookup.status !== 200) return resultOf(await failureOf(lookup));
  const { to, pending } = await jsonOf<{ to: string | null; pending: boolean }>(lookup);
  if (to && isKnown) return { state: "renamed", to };

  // An offline copy may be outdated, but it is all that a device without a network can have meant by the name.
  const isBound = isKnown && (isCertain || !isFresh);
  // While the answer is pending, the document is alive or has yet to arrive, and any deleted one is a different one.
  const query = { file: id, filename, deleted: String(!pending), ...(isBound && clients) };
  const answer = await send("files", query, { method: "POST", body: blob });
  const { sha256 } = await jsonOf<{ sha256: string }>(answer);
  // The login page of a captive portal has the status 200 too.
  if (answer.status === 200 && sha256) return { state: "sent", etag: `"${sha256}"` };
  const failure = await failureOf(answer);
  if (answer.status !== 410) return resultOf(failure);
  if (to) return { state: "renamed", to };
  if (pending) return resultOf({ ...failure, refusal: undefined });
  // A file that may have been meant for a later document of the name is reported instead of discarded.
  return isKnown && (isCertain || isFresh) && failure.message.endsWith(" has been erased")
    ? { state: "erased" }
    : resultOf(failure);
}

interface Failure {
  readonly message: string;
  readonly code: string | undefined;
  /** Undefined if another peer or a later attempt may succeed. */
  readonly refusal: ClientError | undefined;
}

async function failureOf(answer: Answer): Promise<Failure> {
  const { error: message = `HTTP ${answer.status}`, code } = await jsonOf<{ error: string; code: string }>(answer);
  const kind = code === "YARROW_FOLLOWER" ? undefined : REFUSALS[answer.status];
  return { message, code, refusal: kind && clientError(kind, message) };
}

function resultOf({ refusal, message }: Failure): UploadResult {
  return refusal
    ? { state: "refused", error: refusal }
    : { state: "waiting", error: clientError("unavailable", message) };
}

/** Empty if the answer is not a peer's. */
async function jsonOf<Body>({ blob }: Answer): Promise<Partial<Body>> {
  try {
    return { ...(JSON.parse(await blob.text()) as Body) };
  } catch {
    return {};
  }
}

function unlessNetwork(error: ClientError): undefined {
  if (error.code !== "unavailable") throw error;
}
