/**
 * The HTTP request pipeline, shared by all endpoints: routing, authorization, validation, the handler, and the
 * response. Every outcome, including an error, becomes a {@link Reply}.
 */
import { CLAIM_PARAMETER, IDENTITY_HEADER, mismatchOf } from "@yarrow/client/wire";
import { NAME_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import type { z } from "zod";
import { refuseTokenAsAfter } from "../base/text/consistency-token.ts";
import { OPERATIONS, operationOfRoute } from "../scopes/operations.ts";
import type { Operation } from "../scopes/operations.ts";
import { spaceOf } from "../scopes/space-name.ts";
import { DISK_STALLED } from "../store/durability/disk-stall.ts";
import { isRevoking, markRevoking } from "../auth/revoker.ts";
import { partOf } from "./body-parts.ts";
import { readBody, refuseBody } from "./body.ts";
import { conditionalRead, expectationOf, refuseConditions } from "./conditions.ts";
import {
  ExpiredError,
  HttpError,
  RefusedUserError,
  errorBody,
  isInternal,
  jsonReply,
  errorReply,
} from "./error-reply.ts";
import type { ErrorBody } from "./error-reply.ts";
import { RequestAccess } from "./guard.ts";
import type { Guard, HttpRequest } from "./guard.ts";
import { withinBudget } from "./large-replies.ts";
import { API_MARK } from "./peer-release.ts";
import { Reply } from "./reply.ts";
import { includes } from "./rights.ts";
import type { Right } from "./rights.ts";
import { actorOf } from "./route.ts";
import type { Caller, RequestContext, Route, Scope } from "./route.ts";
import type { HostSources, Sources } from "./sources.ts";
import { findRoute, ROUTES } from "./route-list.ts";
import { splitSpacePath } from "./space-path.ts";
import { LatestProgress, NDJSON, NDJSON_HEADERS, progressLines, streamLines } from "./streaming.ts";
import { TUS_PATH, tusHeaders, tusTarget } from "./tus.ts";
import { takesWaitFor, takeWait, waitForWrite, waitQuery } from "./wait-for.ts";
import type { Wait } from "./wait-for.ts";

export type { HttpRequest } from "./guard.ts";

/** What an endpoint serves: one peer, or the spaces of a host. */
export type Api = Sources | SourceRouter;

export interface SourceRouter {
  /** Whether the host has a space with this name. */
  readonly lists: (space: string) => boolean;
  readonly log: Sources["log"];
  /** Resolves when the host has started its spaces, or a request should wait no longer for that. */
  readonly started: () => Promise<void>;
  /**
   * Chooses the peer for an authorized request. `spaces` are those that the request names in its path or parameters.
   * Errors: the YARROW_SPACE_ codes.
   */
  select(operation: Operation, scope: Scope, spaces: readonly string[]): Sources;
  /** Returns undefined unless the request is for the host as a whole. */
  selectHost(operation: Operation, scope: Scope, spaces: readonly string[]): HostSources | undefined;
}

/** A route's handler, bound to the host or the replica that answers. */
interface Target {
  readonly sources: HostSources;
  /** Undefined for a whole host. */
  readonly replica: Sources | undefined;
  readonly handle: (context: RequestContext<unknown, unknown>) => ReturnType<Route["handle"]>;
}

/** One request and everything needed to answer it. */
interface Exchange {
  readonly request: HttpRequest;
  readonly guard: Guard;
  readonly api: Api;
  readonly access: RequestAccess;
  /** Aborts when the response has been sent or the client has disconnected. */
  readonly done: AbortSignal;
  readonly progress: LatestProgress;
  /** Resolves when the reply is ready. */
  readonly handled: Promise<Reply>;
  /** Added to the reply, also to that of an error. */
  readonly headers: Record<string, string>;
}

const OPERATION_OF = new Map<unknown, Operation>(
  Object.entries(ROUTES).map(([key, route]) => [route, operationOfRoute(key)]),
);

const KEY_OF = new Map<unknown, string>(Object.entries(ROUTES).map(([key, route]) => [route, key]));

const PARAMETERS_OF = new Map<unknown, readonly string[]>(
  Object.values(ROUTES).map((route) => [route, Object.keys((route.query as unknown as z.ZodObject).shape)]),
);

const PATHS = [...new Set(Object.keys(ROUTES).map((key) => key.slice(key.indexOf(" ") + 1)))].join(", ");

const REVOKED_DURING_WRITE = "Access was revoked during this request. Its changes may have been stored.";

/** The caller must abort `done` when the response has been sent or the client has disconnected. */
export async function respond(request: HttpRequest, guard: Guard, api: Api, done: AbortSignal): Promise<Reply> {
  const { promise: handled, resolve } = Promise.withResolvers<Reply>();
  const access = new RequestAccess(guard, done);
  const { path, space } = withoutSpace(api, request.method, request.path);
  const isTus = path.startsWith(TUS_PATH);
  const target = isTus ? tusTarget(request, path) : { method: request.method, path };
  const progress = new LatestProgress();
  const meant = target.method === request.method ? request : { ...request, method: target.method };
  const exchange = { request: meant, guard, api, access, done, progress, handled, headers: {} };
  const reply = await dispatch(exchange, target.path, space).catch((error: unknown) =>
    errorReply(error, describe(exchange, error)),
  );
  resolve(reply);
  const cors = guard.corsHeaders?.(request) ?? {};
  const common = { "cache-control": "no-store", ...(isTus ? tusHeaders(cors) : cors), ...exchange.headers };
  return new Reply(reply.status, { ...common, ...reply.headers }, reply.body);
}

async function dispatch(exchange: Exchange, path: string, space: string | undefined): Promise<Reply> {
  const { method, path: whole, search } = exchange.request;
  const found = findRoute(method, path);
  // After a failed preflight, a page would get a network error instead of the 404.
  if (found === undefined && method === "OPTIONS" && exchange.request.header("access-control-request-method"))
    return new Reply(204, {});
  if (found === undefined) throw new HttpError(404, `not found: ${whole}; the available paths are ${PATHS}`);
  const { route, encodedName, allow } = found;
  if (method === "OPTIONS") return new Reply(204, { allow, [API_MARK.header]: API_MARK.value });
  if (route === undefined) throw new HttpError(405, `method not allowed; use one of ${allow}`, { allow });
  const name = encodedName === undefined ? undefined : decodeName(encodedName, search);
  const spaces = [...(space === undefined ? [] : [space]), ...search.getAll("space")];
  search.delete("space");
  const prepared = await prepare(exchange, route, name, spaces);
  if (prepared instanceof Reply) return prepared;
  const answer = (): Promise<Reply> => run(exchange, route, prepared);
  if (!isWrite(route, exchange.request))
    return exchange.guard.isPublic ? withinBudget(answer, prepared.context.caller.user ?? "", exchange.done) : answer();
  return answer().catch((error: unknown) => {
    const isRefusal = error instanceof HttpError && (error.status === 401 || error === exchange.access.signal.reason);
    throw isRefusal ? duringWrite(error) : error;
  });
}

/** An error and the result of a write can quote a document too, so a revoked caller gets neither. */
async function confirmReply({ request, access }: Exchange, route: Route): Promise<void> {
  // Callers may revoke their own access, and that reply has only a consistency token.
  if (isRevoking(request.source)) return;
  try {
    await access.confirmNotRevoked();
  } catch (error) {
    throw error instanceof HttpError && isWrite(route, request) ? duringWrite(error) : error;
  }
}

/** The refusal of a write that has started. A client must not repeat it with a new token, as it does other requests. */
function duringWrite(error: HttpError): HttpError {
  const Refusal = [RefusedUserError, ExpiredError].find((kind) => error instanceof kind) ?? HttpError;
  return new Refusal(
    error.status,
    error.message,
    { ...error.headers, "yarrow-write-started": "true" },
    REVOKED_DURING_WRITE,
  );
}

/** A space may be named like a route that is younger than it, such as `/conflicts`, and then keeps its own paths. */
function withoutSpace(api: Exchange["api"], method: string, whole: string): ReturnType<typeof splitSpacePath> {
  const unsplit = { path: whole, space: undefined };
  if (!("select" in api)) return unsplit;
  const split = splitSpacePath(whole);
  if (split.space === undefined) return unsplit;
  if (findRoute(method, whole) === undefined) return split;
  const inSpace = api.lists(split.space) ? findRoute(method, split.path) : undefined;
  if (inSpace === undefined) return unsplit;
  // `/uploads/files/a` is about the document `files/a`, because `a` is no document of the space `uploads`.
  const isOutside = inSpace.encodedName && spaceOf(inSpace.encodedName.replace(/%2f/i, "/")) !== split.space;
  return isOutside && api.lists(spaceOf(split.path.slice(1)) ?? "") ? unsplit : split;
}

/** A request that is ready for its handler. */
interface Prepared extends Pick<Target, "handle"> {
  readonly context: RequestContext<unknown, unknown>;
  readonly countSent: (bytes: number) => void;
}

/** Authorizes the request, then reads and validates its input. Resolves to a reply if more of the body must follow. */
async function prepare(
  { request: received, guard, api, access, progress, handled, headers }: Exchange,
  route: Route,
  name: string | undefined,
  spaces: readonly string[],
): Promise<Prepared | Reply> {
  const known = PARAMETERS_OF.get(route)!;
  const request = known.includes("token") ? withoutUrlToken(received) : received;
  const { signal } = access;
  const early = route.scopeOfBody && readBody(request, route.body, signal, () => undefined, { user: "", handled });
  // The error of an invalid body is reported after authentication, like that of any other request.
  const ofBody = early && (await early.then((body) => route.scopeOfBody?.(body)).catch(() => undefined));
  const scope = ofBody ?? route.scope?.(request.search) ?? { name };
  const operation = OPERATION_OF.get(route)!;
  const caller = await admit(access, request, route, scope);
  if (route.isForOperators && guard.isPublic) throw guard.refuse("operate");
  const { sources, replica, handle } = await availableTarget(api, guard, route, scope, spaces);
  const { assertProtected, demand, check } = rightsOf(access, guard.isPublic ? replica : undefined, route, request);
  assertProtected(route.right, scope);
  if (guard.isPublic && replica !== undefined) identify(request, replica.identityOf(caller.user), headers);
  const { query, wait } = readParameters(route, known, request);
  if (wait !== undefined) await waitForWrite(sources.peer, { name: name ?? "", demand, signal }, wait);
  // This comes before the body, so that a slow application does not keep uploads in memory.
  if (name !== undefined && replica !== undefined)
    await loadDocument(replica, name, { route, request, caller, signal });
  // Monitoring is left out, so that an open console does not become the busiest user.
  const activity = route.right === "observe" || route.isForOperators ? undefined : replica?.activity;
  const user = caller.user ?? "";
  const actor = { name: operation.scope === "name" ? name?.slice(0, NAME_BYTES_MAX) : undefined, user, address: "" };
  activity?.received(actor, 1, 0);
  const countBytes = (bytes: number): void => {
    if (!route.isRead) guard.received?.(actor.user, bytes);
    activity?.received(actor, 0, bytes);
  };
  const countSent = (bytes: number): void => activity?.sent(actor, bytes);
  const confirm = (): Promise<void> => access.confirm();
  const sender = { user, isOperator: caller.user === undefined, handled, confirm, progressed: request.progressed };
  const part = route.body?.takesParts && partOf(query, sources.peer.peerId);
  if (takesNoBody(route, request)) await refuseBody(request, signal, sender);
  const body = await (early ??
    readBody(request, route.body, signal, countBytes, sender, part && { ...part, reply: handled }));
  if (body instanceof Reply) return body;
  // Status, health and metrics read nothing that is unsynced, and must answer while the disk hangs.
  if (route.right !== "observe") await sources.awaitSync();
  // An upload can take longer than its credential lasts.
  await access.confirm();
  if (name !== undefined) replica?.enter(operation, name);
  const principal = caller.user ?? (query as { readonly principal?: string }).principal ?? "";
  const context: RequestContext<unknown, unknown> = {
    name: name ?? "",
    query,
    body,
    caller,
    request: request.source,
    http: request,
    sending: (bytes) => access.confirm().then(() => countSent(bytes)),
    isRouted: () => replica === undefined || reaches(api, operation, scope, spaces, replica),
    push: (bytes) => access.isConfirmed && request.push?.(bytes) === true,
    demand,
    check,
    countBytes,
    principal,
    by: actorOf(caller, principal),
    expects: route.conditional ? expectationOf(request, sources.peer, name ?? "") : undefined,
    headers: {},
    signal,
    onProgress: (report) => progress.report(report),
  };
  return { context, handle, countSent };
}

/** The checks of each right that a request uses. Only a client's request has a `replica`, whose protections it needs. */
function rightsOf(access: Exchange["access"], replica: Sources | undefined, route: Route, request: HttpRequest) {
  const operation = OPERATION_OF.get(route)!;
  const assertProtected = (right: Right, { name }: Scope): void => {
    // A revocation must work whatever the peer lacks.
    if (replica === undefined || operation === OPERATIONS.revoke) return;
    const writes = operation.writes === true || (isWrite(route, request) && includes(right, "write"));
    const reason = replica.missingProtection(name, writes);
    if (reason !== undefined) throw new HttpError(503, reason, { "retry-after": "30" });
  };
  const ask = (how: "demand" | "check") => async (right: Right, of: Scope) => {
    const admitted = await access[how](request, right, of, { isRead: route.isRead });
    assertProtected(right, of);
    return admitted;
  };
  return { assertProtected, demand: ask("demand"), check: ask("check") };
}

/** Names the caller in the reply, and refuses another user's work. That is a 401, because another token can help. */
function identify({ search }: HttpRequest, identity: string, headers: Exchange["headers"]): void {
  headers[IDENTITY_HEADER] = identity;
  const mismatch = mismatchOf(search.get(CLAIM_PARAMETER) ?? "", identity);
  if (mismatch) throw new HttpError(401, `the device's offline store belongs to another ${mismatch}`);
}

/** Waits for the document's earlier deletions and for the `load` hook, where the route needs that. */
async function loadDocument(
  replica: Sources,
  name: string,
  { route, request, caller, signal }: { route: Route; request: HttpRequest; caller: Caller; signal: AbortSignal },
): Promise<void> {
  const operation = OPERATION_OF.get(route)!;
  const { deletions, loader } = replica.features;
  if (operation.writes) await deletions.earlier([name]);
  if (loader === undefined || operation.scope !== "name" || operation.skipsLoad) return;
  replica.enter(operation, name);
  if (route.skipsLoad?.(request.search, caller, request.header("content-type") ?? "")) return;
  await (operation.edits ? loader.loadToEdit(name, signal) : loader.load(name, signal));
}

function admit(
  access: RequestAccess,
  request: HttpRequest,
  route: Route,
  scope: Scope,
): ReturnType<RequestAccess["demand"]> {
  if (OPERATION_OF.get(route) === OPERATIONS.revoke) markRevoking(request.source);
  const [history, isSession] = [route.history?.(request.search), route.body?.streaming?.isSession];
  const traits = { route: KEY_OF.get(route), history, isSession, isRead: route.isRead, grantMsMax: route.grantMsMax };
  return access.demand(request, route.right, scope, traits);
}

function isWrite({ isRead }: Route, { method }: HttpRequest): boolean {
  return !isRead && method !== "GET" && method !== "HEAD";
}

/** Errors: YARROW_PEER_BUSY if the disk is stalled or users are refused, and those of {@link SourceRouter.select}. */
async function availableTarget(
  api: Api,
  guard: Guard,
  route: Route,
  scope: Scope,
  spaces: readonly string[],
): Promise<Target> {
  const target = await onceStarted(api, () => selectTarget(api, route, scope, spaces));
  const isExempt = route.right === "observe" || OPERATION_OF.get(route) === OPERATIONS.close;
  if (isExempt) return target;
  target.replica?.assertSynced(OPERATION_OF.get(route)!);
  const { isStalled, refusesUsers } = target.sources;
  const reason = isStalled() ? DISK_STALLED : guard.isPublic && refusesUsers();
  if (!reason) return target;
  // Nothing has been done yet, so the caller can safely repeat the request elsewhere. Earlier requests keep waiting.
  throw new YarrowError("YARROW_PEER_BUSY", `${reason}; use another peer, or try again later`);
}

/** A host serves its port while its spaces start, so a request may arrive before its own space runs. */
async function onceStarted(api: Api, select: () => Target): Promise<Target> {
  try {
    return select();
  } catch (error) {
    if (!("select" in api && error instanceof YarrowError && error.code === "YARROW_SPACE_UNAVAILABLE")) throw error;
    await api.started();
    return select();
  }
}

function selectTarget(api: Api, route: Route, scope: Scope, spaces: readonly string[]): Target {
  const operation = OPERATION_OF.get(route)!;
  const onHost = route.handleOnHost?.bind(route);
  if (onHost !== undefined && "select" in api) {
    const host = api.selectHost(operation, scope, spaces);
    if (host !== undefined)
      return { sources: host, replica: undefined, handle: (context) => onHost({ ...host, ...context }) };
  }
  const replica = "select" in api ? api.select(operation, scope, spaces) : withoutSpaces(api, spaces);
  return { sources: replica, replica, handle: (context) => route.handle({ ...replica, ...context }) };
}

function reaches(api: Api, operation: Operation, scope: Scope, spaces: readonly string[], replica: Sources): boolean {
  try {
    return !("select" in api) || api.select(operation, scope, spaces) === replica;
  } catch (error) {
    if (error instanceof YarrowError) return false;
    throw error;
  }
}

function withoutSpaces(sources: Sources, [space]: readonly string[]): Sources {
  if (space === undefined) return sources;
  throw new YarrowError("YARROW_SPACE_UNKNOWN", "this peer has no spaces", { hint: "Leave out the space." });
}

async function run(exchange: Exchange, route: Route, { context, handle, countSent }: Prepared): Promise<Reply> {
  const { request, access, progress } = exchange;
  if (route.kind === "lines") {
    if (request.method === "HEAD") return new Reply(200, NDJSON_HEADERS);
    return streamLines(handle(context) as AsyncIterable<unknown>, () => access.confirm()).catch(
      async (error: unknown) => {
        await confirmReply(exchange, route);
        throw error;
      },
    );
  }
  const handled = Promise.try(handle, context).finally(() => confirmReply(exchange, route));
  const work = handled.then(async (result) => {
    // A completed write is reported as such, even if the credential has just run out.
    if (!route.conditional && !route.isBulkWrite && !includes(route.right, "write")) await access.confirm();
    return result;
  });
  if (route.kind === "long" && request.header("accept")?.includes(NDJSON) === true)
    return streamLines(progressLines(work, progress, (error) => describe(exchange, error)));
  const result = await work;
  const { status, headers, body } = result instanceof Reply ? result : jsonReply(200, result);
  const reply = new Reply(status, { ...context.headers, ...headers }, body);
  const isRead = request.method === "GET" || request.method === "HEAD";
  // A streamed body is a one-time download, which would be lost if a precondition discarded it.
  if (typeof body !== "string" && !(body instanceof Uint8Array)) return reply;
  // The body counts even if a precondition discards it, because it had to be built.
  countSent(body.length);
  return isRead && status !== 404 ? conditionalRead(request, reply) : reply;
}

/** Builds the error body for this caller, and logs a cause that the caller is not shown. */
function describe({ request: { method, path }, api, access }: Exchange, error: unknown): ErrorBody {
  if (access.isUser && isInternal(error) && !access.signal.aborted)
    api.log({ level: "error", message: "an HTTP request failed", fields: { method, path, error: String(error) } });
  return errorBody(error, access.isUser);
}

/** `/documents/?name=` passes a name that URL libraries or proxies would alter in a path, such as `a/../b`. */
function decodeName(encoded: string, search: URLSearchParams): string {
  const given = search.getAll("name");
  if (encoded === "" && given.length > 0) {
    if (given.length > 1) throw new HttpError(400, "name is given more than once");
    search.delete("name");
    return given[0] ?? "";
  }
  try {
    return decodeURIComponent(encoded);
  } catch {
    throw new HttpError(400, "the document name is not percent-encoded UTF-8");
  }
}

/** Hides `?token=` from `authorize` on a route where that parameter is a consistency token, not an access token. */
function withoutUrlToken(request: HttpRequest): HttpRequest {
  const { source } = request;
  const search = new URLSearchParams(request.search);
  search.delete("token");
  const url = `${source.url?.split("?", 1)[0] ?? ""}${search.size === 0 ? "" : `?${search.toString()}`}`;
  // Inherits from the original, because `authorize` may read anything that middleware has put on the request.
  return { ...request, source: Object.create(source, { url: { value: url, enumerable: true } }) as typeof source };
}

/** Validates the parameters and the preconditions of a request. */
function readParameters(
  route: Route,
  known: readonly string[],
  request: HttpRequest,
): { readonly query: unknown; readonly wait: Wait | undefined } {
  if (isWrite(route, request) && !route.conditional) refuseConditions(request);
  if (!known.includes("after")) request.search.getAll("after").forEach(refuseTokenAsAfter);
  const wait = takesWaitFor(KEY_OF.get(route)!) ? takeWait(request.search, known) : undefined;
  // Monitors and caches add their own parameters, so a read that has none ignores all of them.
  const query = known.length === 0 && !isWrite(route, request) ? {} : readQuery(route, known, request.search);
  return { query, wait };
}

function takesNoBody(route: Route, request: HttpRequest): boolean {
  // A tus client may send data when it creates an upload. The offset 0 in the reply tells it to send that again.
  return route.body === undefined && isWrite(route, request) && OPERATION_OF.get(route) !== OPERATIONS.addFile;
}

function readQuery(route: Route, known: readonly string[], search: URLSearchParams): unknown {
  const given: Record<string, string> = {};
  for (const [name, value] of search) {
    // An access token, for clients that cannot set headers. The guard has already read it.
    if (name === "token" && !known.includes(name)) continue;
    if (name === CLAIM_PARAMETER) continue;
    if (Object.hasOwn(given, name)) throw new HttpError(400, `${name} is given more than once`);
    given[name] = value;
  }
  const parsed = route.query.safeParse(given);
  if (parsed.success) return parsed.data;
  const ofWait = takesWaitFor(KEY_OF.get(route)!) ? Object.keys(waitQuery) : [];
  throw new HttpError(400, describeIssue(parsed.error, given, [...new Set([...known, ...ofWait])]));
}

function describeIssue(error: z.ZodError, given: Readonly<Record<string, string>>, known: readonly string[]): string {
  // An unknown parameter comes first, because it may be a misspelling of one that is missing.
  const issue = error.issues.find(({ code }) => code === "unrecognized_keys") ?? error.issues[0];
  if (issue?.code === "unrecognized_keys")
    return `unknown parameter ${issue.keys[0]}; this route accepts ${known.join(", ") || "none"}`;
  const name = String(issue?.path[0]);
  const value = given[name];
  return value === undefined ? `${name} is missing` : `${name} ${issue?.message}, not "${value}"`;
}
