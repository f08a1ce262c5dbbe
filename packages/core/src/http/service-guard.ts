/**
 * Authentication and CORS for HTTP requests from applications, which arrive on the public port or through the embedding
 * program's server. The same `authorize` hook decides as for WebSocket sessions.
 */
import type { Authentication } from "../sessions/authentication.ts";
import { TOO_MANY_ATTEMPTS, TOO_MANY_REFUSALS } from "../auth/failed-attempts.ts";
import type { Visitor } from "../auth/admission.ts";
import type { Grant } from "../auth/authorize.ts";
import { mayUseCookies } from "../auth/origins.ts";
import type { OriginGuard } from "../auth/origins.ts";
import { subjectOf } from "../auth/revocation-list.ts";
import type { WriteKind } from "../auth/user-limits.ts";
import type { AskingRequest } from "../api/auth.ts";
import { corsHeaders } from "./cors.ts";
import type { CorsHeaders } from "./cors.ts";
import { HttpError } from "./error-reply.ts";
import type { Admitted, Demand, Guard, HttpRequest } from "./guard.ts";
import { RequestGrant, errorFor, refuseRight } from "./request-grant.ts";
import { includes } from "./rights.ts";
import type { Right } from "./rights.ts";
import { splitSpacePath } from "./space-path.ts";

export interface ServiceGuardParts {
  /** Undefined if authentication is off. Every caller that passes `refusal` may then manage documents. */
  readonly authentication: Authentication | undefined;
  /** The origins that the operator has listed, if any. */
  readonly allowOrigins: readonly string[] | undefined;
  readonly origins: OriginGuard;
  /** The client's IP address. */
  readonly clientOf: (request: Visitor) => string | undefined;
  /** Address and origin checks that run before authentication. Returns the reason if they fail. */
  readonly refusal: (request: Visitor) => string | undefined;
}

const RETRY_LATER = { "retry-after": "30" };
const IMPORT_MORE =
  "To import more, run `yarrow records import` as the operator, or raise --user-documents or --user-bytes.";

export class ServiceGuard implements Guard {
  readonly isPublic = true;
  readonly #parts: ServiceGuardParts;

  constructor(parts: ServiceGuardParts) {
    this.#parts = parts;
  }

  async admit(request: HttpRequest, demand: Demand): Promise<Admitted> {
    const { method } = request;
    const source = this.#sourceOf(request);
    const { authentication, refusal, clientOf } = this.#parts;
    const reason = refusal(source);
    if (reason !== undefined) throw new HttpError(403, reason);
    if (authentication === undefined) return { right: "manage", user: undefined };
    const { grants, attempts, users } = authentication;
    const client = clientOf(source);
    const { isForItem } = demand;
    if (!isForItem && !attempts.mayTry(client)) throw new HttpError(429, TOO_MANY_ATTEMPTS, RETRY_LATER);
    const { name } = demand.scope;
    // The watch starts inside the callback, so that no `recheck` can fall between the answer and the watch.
    const [grant, watch] = await new Promise<[Grant, Admitted["watch"]]>((resolve, reject) => {
      void grants.ask(source, subjectOf(demand.scope), (answer) => {
        if (answer.granted)
          return resolve([answer, isForItem ? undefined : new RequestGrant(grants, source, demand, answer)]);
        if (isForItem) return reject(errorFor(answer, source));
        const isOverLimit = attempts.isOverUserLimit(answer);
        attempts.refused(answer, client);
        reject(isOverLimit ? new HttpError(429, TOO_MANY_REFUSALS, RETRY_LATER) : errorFor(answer, source));
      });
    });
    if (method !== "GET" && method !== "HEAD" && !demand.isRead && includes(grant.access, demand.right)) {
      // Only a route that writes can create the document, so only then does it count against the document quota.
      const isCounted = includes(demand.right, "write") && !(isForItem && grant.isBackend);
      const overQuota = users.refuseWrite(grant, isCounted ? name : undefined, kindOf(request, demand));
      if (overQuota !== undefined) throw new HttpError(429, overQuota, RETRY_LATER, isForItem && IMPORT_MORE);
    }
    if (demand.isSession === true && includes(grant.access, demand.right) && !demand.done.aborted) {
      const refused = users.refuseSession(grant, name ?? "");
      if (refused !== undefined) throw new HttpError(429, refused, RETRY_LATER);
      users.opened(grant.user);
      demand.done.addEventListener("abort", () => users.closed(grant.user), { once: true });
    }
    return { right: grant.access, user: grant.user, history: grant.history, watch };
  }

  /** An allowed origin may read every response, also a refusal of its address. */
  corsHeaders(request: HttpRequest): CorsHeaders {
    const { source } = request;
    const { origins, allowOrigins } = this.#parts;
    if (origins.refusal(source.headers) !== undefined) return {};
    return corsHeaders(source.headers, isRenameLookup(request) || mayUseCookies(source, allowOrigins));
  }

  received(user: string, bytes: number): void {
    this.#parts.authentication?.users.sent(user, bytes);
  }

  refuse(needed: Right): HttpError {
    return refuseRight(needed);
  }

  /**
   * A client cannot know whether its origin may use cookies, so it sends them with a lookup anyway. They are removed if
   * it may not, because a response that the browser hides would look like an outage.
   */
  #sourceOf(request: HttpRequest): AskingRequest {
    const { source } = request;
    if (source.headers.origin === undefined || !isRenameLookup(request)) return source;
    if (mayUseCookies(source, this.#parts.allowOrigins)) return source;
    const { cookie: _cookie, ...headers } = source.headers;
    return Object.create(source, { headers: { value: headers } }) as AskingRequest;
  }
}

/** Every route honours `dryRun` or refuses it. Of the items of a request, only deletions need the right to manage. */
function kindOf({ method, search }: HttpRequest, { right, isForItem }: Demand): WriteKind {
  if (search.get("dryRun") === "true") return "dry-run";
  return method === "DELETE" || (isForItem && right === "manage") ? "deletion" : "edit";
}

function isRenameLookup({ method, path }: HttpRequest): boolean {
  return method === "GET" && [path, splitSpacePath(path).path].some((one) => one.startsWith("/rename/"));
}
