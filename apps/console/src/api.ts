/** The client for the peer's HTTP API. The token exists only in this module's memory. */
import { asSentence } from "./format.ts";
import { readSpace } from "./location.ts";
import { InputError } from "./values.ts";

type Query = Readonly<Record<string, string | number | boolean | null | undefined>>;

interface Request {
  readonly query?: Query;
  readonly method?: "POST" | "PATCH" | "DELETE";
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  readonly signal?: AbortSignal | undefined;
}

/** An error response from the peer. Its message includes the peer's hint. */
export class ApiError extends Error {
  readonly status: number;
  readonly code: string | undefined;

  constructor(status: number, message: string, code?: string) {
    super(message);
    this.code = code;
    this.status = status;
  }
}

/** The longest query timeout that the peer allows, because the first query also waits for the index to be built. */
export const INDEX_TIMEOUT_MS = 60_000;
const INDEX_RETRY_MS = 1_000;

let token: string | undefined;
let author: string | undefined;
let runningWrites = 0;
let lastWriteEndMs = 0;

/**
 * Dispatches `unauthorized` when the peer asks for a token, and `changed` after each write. `recovered` says that the
 * peer is reachable again or the user has signed in, so that earlier errors no longer apply.
 */
export const session = new EventTarget();

/**
 * `path` is relative to the API's root. The request goes to the selected space, unless its query sets `space`. Throws
 * an {@link ApiError}, or the error of `fetch` if there is no response.
 */
export async function ask<Result>(path: string, request: Request = {}): Promise<Result> {
  return (await (await fetchInSpace(path, request)).json()) as Result;
}

/** The name under which this tab writes, or undefined if it is read-only. */
export function readAuthor(): string | undefined {
  return author;
}

/** Like {@link ask}, for a write. */
export async function change<Result>(path: string, request: Request): Promise<Result> {
  runningWrites++;
  try {
    const response = await send(`../${path}`, { ...request, query: { space: readSpace(), ...request.query } }, token);
    return (await response.json()) as Result;
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 401)) throw error;
    throw new InputError("Your sign-in has expired. Run “yarrow console --write”, and paste its link into this tab.");
  } finally {
    runningWrites--;
    lastWriteEndMs = performance.now();
    session.dispatchEvent(new Event("changed"));
  }
}

/** Whether this tab may have changed anything since that value of `performance.now()`. */
export function hasWrittenSince(timeMs: number): boolean {
  return runningWrites > 0 || lastWriteEndMs >= timeMs;
}

/** Like {@link ask}, for a response that is not JSON. */
export async function download(path: string, request: Request): Promise<Blob> {
  return (await fetchInSpace(path, request)).blob();
}

async function fetchInSpace(path: string, request: Request): Promise<Response> {
  const sent = token;
  try {
    return await send(`../${path}`, { ...request, query: { space: readSpace(), ...request.query } }, sent);
  } catch (error) {
    if (error instanceof ApiError && error.status === 401 && sent === token)
      session.dispatchEvent(new Event("unauthorized"));
    throw error;
  }
}

/** Like {@link ask}, but waits for as long as the query index is being built, or until the request is aborted. */
export async function askIndex<Result>(path: string, request: Request): Promise<Result> {
  for (;;) {
    try {
      return await ask<Result>(path, request);
    } catch (error) {
      if (!(error instanceof ApiError) || error.code !== "YARROW_QUERY_NOT_READY") throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, INDEX_RETRY_MS));
  }
}

/** Exchanges a one-time code or the admin token for the console's token. */
export async function signIn(secret: string): Promise<void> {
  // Other characters are never valid, and `fetch` would refuse to put them in a header.
  if (!/^[!-~]+$/.test(secret)) throw new ApiError(401, "invalid token");
  ({ token, author } = (await (await send("token", { method: "POST" }, secret)).json()) as {
    token: string;
    author?: string;
  });
}

async function send(path: string, request: Request, bearer: string | undefined): Promise<Response> {
  const { query = {}, method = "GET", body, signal = null } = request;
  const url = new URL(path, location.href);
  for (const [name, value] of Object.entries(query))
    if (value !== undefined && value !== null) url.searchParams.set(name, String(value));
  const headers = new Headers(request.headers);
  if (body !== undefined) headers.set("content-type", "application/json");
  if (bearer !== undefined) headers.set("authorization", `Bearer ${bearer}`);
  const response = await fetch(url, {
    method,
    headers,
    signal,
    body: body === undefined ? null : JSON.stringify(body),
  });
  if (response.ok) return response;
  const { error, hint, code, reason } = (await response.json().catch(() => ({}))) as Record<string, string | undefined>;
  if (code === "YARROW_WRITE_REFUSED") throw new InputError(`A rule refused this change: ${reason ?? error}`);
  const message = [error ?? `HTTP ${response.status}`, hint].filter(Boolean).join(". ");
  throw new ApiError(response.status, asSentence(message, [...url.searchParams.values()]), code);
}

export function describeError(error: unknown): string {
  if (error instanceof InputError) return error.message;
  if (error instanceof ApiError && error.status === 412)
    return "The document has changed meanwhile, so nothing was written. Look at it again first.";
  if (error instanceof ApiError && error.code === "YARROW_SPACE_REQUIRED")
    return "This works in one space at a time. Choose a space at the top of the page.";
  if (error instanceof ApiError) return error.message;
  return error instanceof TypeError ? "The peer is unreachable." : String(error);
}

/** Runs one task at a time. Starting a task cancels the previous one, so a late response never replaces a newer one. */
export class LatestTask {
  readonly #onError: (message: string) => void;
  #running: AbortController | undefined;

  constructor(onError: (message: string) => void) {
    this.#onError = onError;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** `delayMs` debounces: a task that is replaced within that time never starts. */
  start(task: (signal: AbortSignal) => Promise<void>, delayMs = 0): void {
    this.cancel();
    const running = new AbortController();
    this.#running = running;
    setTimeout(() => void this.#run(task, running), delayMs);
  }

  cancel(): void {
    this.#running?.abort();
    this.#running = undefined;
  }

  async #run(task: (signal: AbortSignal) => Promise<void>, { signal }: AbortController): Promise<void> {
    try {
      if (!signal.aborted) await task(signal);
    } catch (error) {
      if (!signal.aborted) this.#onError(describeError(error));
    }
    if (!signal.aborted) this.#running = undefined;
  }
}
