/**
 * Route definitions for the HTTP API. A route declares its parameters, body, result, required right and handler in one
 * place. The server, the typed client and `GET /openapi.json` are all derived from the table in `route-list.ts`.
 */
import { z } from "zod";
import type { AskingRequest } from "../api/auth.ts";
import type { Reply } from "./reply.ts";
import type { Right } from "./rights.ts";
import { operator } from "../documents/actor.ts";
import { includes } from "./rights.ts";
import type { UserActor } from "@yarrow/replica";
import type { HostSources, Sources } from "./sources.ts";

/** What a right applies to. */
export interface Scope {
  /** One document, or undefined for several. */
  readonly name: string | undefined;
  /** Without `name`: only the documents whose names start with this. Without either, the scope is all documents. */
  readonly prefix?: string | undefined;
}

/** The scope of a route that returns only documents matching its `prefix` parameter. */
export function prefixScope(search: URLSearchParams): Scope {
  return { name: undefined, prefix: search.get("prefix") || undefined };
}

export interface Caller {
  readonly right: Right;
  /**
   * The application user that `authorize` identified. Undefined for operators and on a peer without authentication.
   * Users always write under their own name, and are not shown paths or addresses in errors and reports.
   */
  readonly user: string | undefined;
  /** Set if the caller must not see deleted text. */
  readonly history?: false | undefined;
}

/** `caller` must have been admitted to the document that is written. */
export function actorOf({ user, right }: Caller, principal: string): UserActor {
  if (!includes(right, "manage")) return { user: user ?? principal, access: "write" };
  return user === undefined ? operator(principal) : { user, access: "manage" };
}

/** The argument of a route handler. */
export type RouteContext<Query, Body, Parts = Sources> = Parts & RequestContext<Query, Body>;

/** The part of a handler's argument that belongs to one request. */
export interface RequestContext<Query, Body> {
  /** The `{name}` of the path, decoded; "" if the path has none. */
  readonly name: string;
  readonly query: Query;
  readonly body: Body;
  readonly caller: Caller;
  /** The request as `authorize` saw it. */
  readonly request: AskingRequest;
  readonly http: { readonly method: string; header(name: string): string | undefined };
  /** Call it before each part of a streamed response. It counts the bytes, and throws if the caller has lost access. */
  readonly sending: (bytes: number) => Promise<void>;
  /** Whether a new request would reach the same replica. A space can be closed or added during a long response. */
  readonly isRouted: () => boolean;
  /**
   * Sends whole lines at once, which is much cheaper than yielding them. Call it only after the first line, and while the
   * handler is running. Returns false, and sends nothing, if they must be yielded to wait for the reader or `authorize`.
   */
  readonly push: (bytes: Uint8Array) => boolean;
  /** Throws unless the caller also has this right. Call it before touching any document outside the route's scope. */
  readonly demand: (right: Right, scope: Scope) => Promise<Caller>;
  /** Like `demand`, for one item of many. Its refusal or later withdrawal does not affect the rest of the request. */
  readonly check: (right: Right, scope: Scope) => Promise<Caller>;
  /** Counts bytes against the user's quota. The request body is already counted. */
  readonly countBytes: (bytes: number) => void;
  /** The author to record: the authenticated user if there is one, otherwise the `principal` parameter or "". */
  readonly principal: string;
  /** The caller as the actor of a write within the route's scope. For another document, see {@link actorOf}. */
  readonly by: UserActor;
  /** On a conditional route, the request's preconditions in the form of `WriteOptions.expects`. */
  readonly expects: string | undefined;
  /** Response headers, which the handler may add to. */
  readonly headers: Record<string, string>;
  /** Aborted when the response has been sent, the client has disconnected, or its credential is no longer valid. */
  readonly signal: AbortSignal;
  /** Reports the progress of a long request. A slow reader may miss reports, but never the result. */
  readonly onProgress: (progress: object) => void;
}

/** An unparsed request body. `type` is its media type in lower case, without parameters. */
export interface RawBody {
  readonly type: string;
  readonly bytes: Uint8Array;
  /** The declared charset; see `body-text.ts`. */
  readonly charset: string | undefined;
}

/** A body of any media type that the handler reads while it arrives. */
export interface StreamedBody {
  /** The Content-Type header as it was sent. */
  readonly type: string | undefined;
  /** The Content-Length, if the request has one. */
  readonly bytes: number | undefined;
  /** It ends normally only if the body is complete and the caller still has access. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

export interface Streaming {
  /** How much of the body the handler keeps in memory. */
  readonly memoryBytes: number;
  readonly tooLarge: () => Error;
  /** The body arrives as slowly as it is produced. It counts as a session, and each chunk renews the request's time. */
  readonly isSession?: true;
}

/** The request body that a route accepts. */
export interface BodySpec<Body> {
  /** Accepted media types. A raw body without a Content-Type is taken to be the first. */
  readonly types: readonly string[];
  readonly bytesMax: number;
  /** A lower limit for some media types, parameters or callers. */
  readonly bytesMaxOf?: (type: string, search: URLSearchParams, isOperator: boolean) => number;
  /** The most values that a JSON body may have, if that is not `JSON_VALUES_MAX`. */
  readonly valuesMax?: number;
  /** The JSON will be stored, so invalid UTF-8 is refused, and very large numbers are not rounded. */
  readonly isContent?: true;
  /** The schema of a JSON body; undefined for a raw body. */
  readonly schema: z.ZodType<Body> | undefined;
  readonly streaming?: Streaming;
  /** The body may arrive in several requests. The route's parameters must then include `partQuery`. */
  readonly takesParts?: true;
}

export function streamedBody(bytesMax: number, streaming: Streaming): BodySpec<StreamedBody> {
  return { types: ["*/*"], bytesMax, schema: undefined, streaming };
}

export function jsonBody<Body>(schema: z.ZodType<Body>, bytesMax: number): BodySpec<Body> {
  return { types: ["application/json"], bytesMax, schema };
}

export function rawBody(types: readonly string[], bytesMax: number): BodySpec<RawBody> {
  return { types, bytesMax, schema: undefined };
}

/** What the OpenAPI document says about a route, beyond its schemas. Headers map to their descriptions. */
interface Described {
  /** The status of a success, if that has no body. */
  readonly emptyStatus?: number;
  /** The route writes many items, and responds with 422 if any of them has failed. */
  readonly isBulkWrite?: true;
  /** The headers that a request must have. */
  readonly requestHeaders?: Readonly<Record<string, string>>;
  readonly responseHeaders?: Readonly<Record<string, string>>;
}

export interface Route<Query = unknown, Body = unknown, Result = unknown> extends Described {
  readonly summary: string;
  readonly right: Right;
  /** Whether applications are refused, whatever their rights, because the answer reveals the activity of other users. */
  readonly isForOperators?: true;
  /** The route only reads, although its method is POST, so the quotas of writes do not apply. */
  readonly isRead?: true;
  /** A grant without an end is asked for again after this time, before the response goes on. */
  readonly grantMsMax?: number;
  /**
   * Derives the scope of `right` from the raw parameters, before they are validated. Without it, the scope is the
   * document in the path, or all documents if the path names none.
   */
  readonly scope: ((search: URLSearchParams) => Scope) | undefined;
  /** Derives the scope from the body instead. That body is read before authentication, so it must be small. */
  scopeOfBody?(body: Body): Scope;
  /** Whether this request runs without waiting for the `load` hook, although its operation usually waits. */
  readonly skipsLoad?: (search: URLSearchParams, caller: Caller, contentType: string) => boolean;
  /** Whether the request can reveal deleted text, judged by its raw parameters. A grant can forbid that. */
  readonly history: ((search: URLSearchParams) => boolean) | undefined;
  /** Whether the route changes the document in its path and honours If-Match and If-None-Match. */
  readonly conditional: boolean;
  readonly query: z.ZodType<Query>;
  readonly body: BodySpec<Body> | undefined;
  readonly result: z.ZodType<Result>;
  /**
   * `value`: one response. `long`: the same, or progress and heartbeat lines before the result if the client accepts
   * NDJSON. `lines`: a stream of JSON values, one per line.
   */
  readonly kind: "value" | "long" | "lines";
  /** Media types that the response may have besides JSON. */
  readonly otherTypes: readonly string[];
  // Declared as a method, whose parameters are bivariant, so that one table can hold routes of different types.
  handle(
    context: RouteContext<Query, Body>,
  ): Promise<Result | Reply> | Result | Reply | AsyncIterable<Result | Uint8Array>;
  /** The same handler, if it can also answer for a whole host; see {@link hostRoute}. */
  handleOnHost?(context: RouteContext<Query, Body, HostSources>): ReturnType<Route<Query, Body, Result>["handle"]>;
}

type Handled<Kind, Result> = Kind extends "lines"
  ? AsyncIterable<Result | Uint8Array>
  : Promise<Result | Reply> | Result | Reply;

interface RouteSpec<
  Shape extends z.core.$ZodLooseShape,
  Body,
  Result,
  Kind extends Route["kind"],
  Parts = Sources,
> extends Described {
  readonly summary: string;
  readonly right: Right;
  readonly isForOperators?: true;
  readonly isRead?: true;
  readonly scope?: Route["scope"];
  readonly scopeOfBody?: (body: Body) => Scope;
  readonly skipsLoad?: NonNullable<Route["skipsLoad"]>;
  readonly history?: Route["history"];
  readonly conditional?: boolean;
  readonly query?: Shape;
  readonly body?: BodySpec<Body>;
  readonly result: z.ZodType<Result>;
  readonly kind?: Kind;
  readonly grantMsMax?: number;
  readonly otherTypes?: readonly string[];
  readonly handle: (context: RouteContext<z.output<z.ZodObject<Shape>>, Body, Parts>) => Handled<Kind, Result>;
}

export function route<
  Result,
  Shape extends z.core.$ZodLooseShape = {},
  Body = undefined,
  Kind extends Route["kind"] = "value",
>(spec: RouteSpec<Shape, Body, Result, Kind>): Route<z.output<z.ZodObject<Shape>>, Body, Result> {
  return {
    scope: undefined,
    history: undefined,
    conditional: false,
    body: undefined,
    kind: "value",
    otherTypes: [],
    ...spec,
    query: z.strictObject(spec.query ?? ({} as Shape)),
  };
}

/** A route that can answer for all spaces of a host. Its handler cannot use the parts of a single replica. */
export function hostRoute<
  Result,
  Shape extends z.core.$ZodLooseShape = {},
  Body = undefined,
  Kind extends Route["kind"] = "value",
>(spec: RouteSpec<Shape, Body, Result, Kind, HostSources>): Route<z.output<z.ZodObject<Shape>>, Body, Result> {
  return { ...route<Result, Shape, Body, Kind>(spec), handleOnHost: spec.handle };
}

// Schemas shared by several routes.

/** An integer query parameter. */
export function whole(min: number, max: number): z.ZodType<number, string> {
  const wanted = `must be a whole number from ${min} to ${max}`;
  const digits = z.string().regex(/^-?[0-9]{1,16}$/, wanted);
  return digits.transform(Number).pipe(z.int().min(min, wanted).max(max, wanted));
}

/** A timeout in milliseconds. It needs no upper limit because the wait ends when the client disconnects. */
export const waiting = whole(0, Number.MAX_SAFE_INTEGER);

export function flag(): z.ZodType<boolean, string> {
  const word = z.enum(["true", "false"], "must be true or false");
  return word.transform((given) => given === "true").pipe(z.boolean());
}

export function choice<const Words extends readonly string[]>(...words: Words): z.ZodType<Words[number], string> {
  return z.enum(words, `must be one of ${words.join(", ")}`);
}

/** A string, optionally with a branded TypeScript type. */
export function text<Type extends string = string>(): z.ZodType<Type> {
  return z.string() as unknown as z.ZodType<Type>;
}

export function list<Type>(of: z.ZodType<Type>): z.ZodType<readonly Type[]> {
  return z.array(of).readonly();
}

export const nothing = z.null();

/** The parameters of a route that takes its body in parts. */
export const partQuery = {
  length: whole(1, Number.MAX_SAFE_INTEGER)
    .describe('The size of a body that is sent in parts. Each part but the last gets the status 202 and `{"upload"}`.')
    .optional(),
  offset: whole(0, Number.MAX_SAFE_INTEGER).describe("The position of this part in that body. Default 0.").optional(),
  upload: text().describe("From the response to the first part.").optional(),
};
