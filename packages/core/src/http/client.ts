/**
 * A typed client for the HTTP API: `client.ask("GET /documents/{name}", { name })`. It imports only the types of the
 * routes, so that commands start without loading the schemas.
 */
import { request as requestPlain } from "node:http";
import type { Agent, IncomingHttpHeaders, IncomingMessage } from "node:http";
import { request as requestSecure } from "node:https";
import { YarrowError } from "@yarrow/protocol";
import type { YarrowErrorCode } from "@yarrow/protocol";
import { AddressesError } from "../base/network/address-race.ts";
import type { RacingRequestOptions } from "../base/network/racing-agent.ts";
import { linesOf } from "../base/text/lines.ts";
import type { ErrorBody } from "./error-reply.ts";
import type { RawBody, Route, StreamedBody } from "./route.ts";
import type { Routes } from "./route-list.ts";

export type RouteName = keyof Routes;

type QueryOf<R> = R extends Route<infer Query, infer _Body, infer _Result> ? Query : never;
type BodyOf<R> = R extends Route<infer _Query, infer Body, infer _Result> ? Body : never;
export type ResultOf<Name extends RouteName> =
  Routes[Name] extends Route<infer _Query, infer _Body, infer Result> ? Result : never;

type Optional<Key extends string, Value> = {} extends Value
  ? { readonly [K in Key]?: Value }
  : { readonly [K in Key]: Value };
type Sent<Body> = Body extends undefined
  ? { readonly body?: undefined }
  : Body extends RawBody | StreamedBody
    ? // A string is sent as text/plain, and bytes as application/octet-stream.
      { readonly body: string | Uint8Array }
    : { readonly body: Body };

/** The input of a request: the document name if the path has one, the query parameters, and the body. */
export type AskOf<Name extends RouteName> = (Name extends `${string}{name}` ? { readonly name: string } : unknown) &
  Optional<"query", QueryOf<Routes[Name]>> &
  Sent<BodyOf<Routes[Name]>> &
  AskOptions;

interface AskOptions {
  /** Receives the progress reports of a long request. */
  readonly onProgress?: ((progress: never) => void) | undefined;
  /** Closes the connection, which cancels the work on the peer. */
  readonly signal?: AbortSignal | undefined;
  /** Overrides the space of the client. */
  readonly space?: string | undefined;
  /** Additional headers, such as `if-match`. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

interface AnyAsk extends AskOptions {
  readonly name?: string;
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly body?: unknown;
}

export interface ClientParts {
  /** `http://HOST[:PORT][/PATH]`, without a trailing slash. */
  readonly url: string;
  readonly agent?: Agent;
  /** Sent as a bearer token. */
  readonly token?: string | undefined;
  /** Sent with every request, to select a space on a peer that has several. */
  readonly space?: string | undefined;
  /** Creates the error for a lost connection or an invalid response. */
  readonly lost: (cause: Error) => Error;
}

const LINES = "application/x-ndjson";

/**
 * Names with an empty or dot segment, or a backslash. A proxy that strips a path prefix also decodes and normalizes the
 * path, which would turn `a/../b` into a request for `b`. Such names are sent as a query parameter.
 */
const ALTERED_IN_PATHS = /(?:^|\/)\.{0,2}(?:\/|$)|\\/;

export class HttpClient {
  readonly #parts: ClientParts;

  constructor(parts: ClientParts) {
    this.#parts = parts;
  }

  /** Returns a route's JSON result. Throws the peer's error, or the error from `lost` if the connection fails. */
  async ask<Name extends RouteName>(
    route: Name,
    ...[asked]: {} extends AskOf<Name> ? [asked?: AskOf<Name>] : [asked: AskOf<Name>]
  ): Promise<ResultOf<Name>> {
    const given = (asked ?? {}) as AnyAsk;
    const response = await this.open(route, {
      ...given,
      headers: { accept: `${LINES}, application/json`, ...given.headers },
    });
    try {
      if (response.headers["content-type"] !== LINES) return JSON.parse(await readText(response)) as ResultOf<Name>;
      return (await readLines(response, given.onProgress as (progress: unknown) => void)) as ResultOf<Name>;
    } catch (error) {
      throw error instanceof YarrowError || error instanceof PeerError ? error : this.#parts.lost(error as Error);
    }
  }

  /**
   * Resolves to the headers of any response. OPTIONS needs no rights, so a limited token does not count as a failed
   * authentication.
   */
  async probe(signal: AbortSignal): Promise<IncomingHttpHeaders> {
    const response = await this.#send("OPTIONS /alive", { signal });
    await readText(response).catch((error: Error) => Promise.reject(this.#parts.lost(error)));
    return response.headers;
  }

  /** Returns the response stream if it has the route's result, and throws otherwise. */
  async open(route: RouteName, asked: AnyAsk = {}): Promise<IncomingMessage> {
    const response = await this.#send(route, asked);
    const { statusCode = 0 } = response;
    if (statusCode >= 200 && statusCode < 300) return response;
    // If a record has failed, the body still has the result of each.
    if (statusCode === 422 && route === "POST /records") return response;
    if (statusCode < 400 && response.headers.location !== undefined) {
      response.resume();
      throw this.#parts.lost(new Error(`the server redirects to ${response.headers.location}`));
    }
    const text = await readText(response).catch((error: Error) => Promise.reject(this.#parts.lost(error)));
    const refusal = errorOf(text, statusCode);
    // With a wrong sub-path in the URL, the peer names that too.
    if (!refusal.message.startsWith(`not found: ${route.split(" ")[1]};`)) throw refusal;
    throw new YarrowError("YARROW_PROTOCOL_UNSUPPORTED", `the peer's release is too old, because it lacks ${route}`, {
      hint: "Restart the peer with this release, which keeps its edits.",
    });
  }

  #send(
    route: RouteName | "OPTIONS /alive",
    { name, query = {}, body, headers, signal, space = this.#parts.space }: AnyAsk,
  ): Promise<IncomingMessage> {
    const { url, agent, token, lost } = this.#parts;
    const [method = "", path = ""] = route.split(" ");
    const { protocol, hostname, port, pathname } = new URL(url);
    const search = new URLSearchParams();
    for (const [key, value] of Object.entries({ space, ...query })) {
      const text = parameterOf(value);
      if (text !== undefined) search.set(key, text);
    }
    const encoded = encodeName(name ?? "");
    const inQuery = name !== undefined && ALTERED_IN_PATHS.test(name);
    if (inQuery) search.set("name", name);
    const target = path.replace("{name}", () => (inQuery ? "" : encoded));
    const sent = bodyOf(body);
    const options: RacingRequestOptions = {
      method,
      agent,
      host: hostname.replace(/^\[(.*)\]$/, "$1"),
      port,
      // Passed as a raw path, because parsing it as a URL would resolve dot segments in a document name.
      path: `${pathname === "/" ? "" : pathname}${target}${search.size === 0 ? "" : `?${search.toString()}`}`,
      headers: {
        ...sent.headers,
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        ...headers,
      },
      signal,
      connectSignal: signal,
    };
    return new Promise((resolve, reject) => {
      const request = protocol === "https:" ? requestSecure(options) : requestPlain(options);
      request.on("response", resolve);
      request.on("error", (error) => {
        const isAborted = signal?.aborted === true && !(error instanceof AddressesError);
        reject(isAborted ? signal.reason : lost(error));
      });
      request.end(sent.bytes);
    });
  }
}

/** An error response without a Yarrow error code. */
class PeerError extends Error {
  override readonly name = "PeerError";
  readonly status: number;

  constructor(message: string, status: number) {
    super(message);
    this.status = status;
  }
}

/** Truncates fractions. A non-finite number, which callers use to mean "no limit", is left out. */
function parameterOf(value: string | number | boolean | undefined): string | undefined {
  if (typeof value !== "number") return value?.toString();
  return Number.isFinite(value) ? String(Math.trunc(value)) : undefined;
}

function bodyOf(body: unknown): { readonly headers: Record<string, string | number>; readonly bytes?: Uint8Array } {
  if (body === undefined) return { headers: {} };
  const isRaw = typeof body === "string" || body instanceof Uint8Array;
  const bytes = isRaw ? Buffer.from(body as string) : Buffer.from(JSON.stringify(body));
  const type =
    typeof body === "string" ? "text/plain; charset=utf-8" : isRaw ? "application/octet-stream" : "application/json";
  return { headers: { "content-type": type, "content-length": bytes.length }, bytes };
}

function encodeName(name: string): string {
  try {
    return encodeURIComponent(name);
  } catch (cause) {
    throw new YarrowError("YARROW_NAME_INVALID", "the document name contains an unpaired surrogate", {
      cause,
    });
  }
}

async function readText(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of response as AsyncIterable<Buffer>) chunks.push(chunk);
  return Buffer.concat(chunks).toString();
}

async function readLines(response: IncomingMessage, onProgress?: (progress: unknown) => void): Promise<unknown> {
  for await (const line of linesOf(response)) {
    const said = JSON.parse(line) as {
      readonly progress?: unknown;
      readonly result?: unknown;
      readonly error?: string;
    };
    if (said.progress !== undefined) onProgress?.(said.progress);
    if (said.error !== undefined) throw errorOf(line, 200);
    if (said.result !== undefined) return said.result;
  }
  throw new Error("the response ended early");
}

/** Chooses a code for an error response that has none. */
function codeOf(status: number): YarrowErrorCode | undefined {
  if (status === 400) return "YARROW_CONFIG_INVALID";
  if (status === 401 || status === 403) return "YARROW_ACCESS_DENIED";
  return status > 400 && status < 500 ? "YARROW_PEER_UNREACHABLE" : undefined;
}

function errorOf(text: string, status: number): Error {
  let said: Partial<ErrorBody> = {};
  try {
    said = JSON.parse(text) as typeof said;
  } catch {
    // Peers always send JSON, so this response came from a proxy.
  }
  const { error = `answered with HTTP ${status}`, hint, words } = said;
  const code = said.code ?? codeOf(status);
  if (code === undefined) return new PeerError(error, status);
  return new YarrowError(code as YarrowErrorCode, error, { hint, words });
}
