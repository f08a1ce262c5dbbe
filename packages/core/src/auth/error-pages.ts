/**
 * Tells an application's refusal of a user from a 401 or 403 that never reached its handler. The content type cannot
 * decide that, because Flask's `abort(403)` and Django's `PermissionDenied` also produce HTML.
 */
import { readResponse } from "../base/network/signed-request.ts";

/** Django's page for a failed CSRF check has about 3 KiB in debug mode. */
const PAGE_BYTES_MAX = 64 * 1024;
/** The word alone is not enough, because a refusal may quote a document's name. */
const CSRF =
  /\b[cx]srf[ _-](?:verification|validation|token|cookie|check|failed)|\b_xsrf\b|cross[- ]site (?:request forgery|post)|InvalidAuthenticityToken/i;
/** These servers can also put their own page in place of the application's refusal. */
const WEB_SERVER = /<center>(?:nginx|openresty)\b|<address>Apache\b/i;
const FIREWALL = /id="cf-(?:wrapper|error-details)"|Microsoft-Azure-App/i;
/** Any page of an application can carry a CSRF token in its markup and scripts. */
const INVISIBLE = /<script\b[^]*?(?:<\/script|$)|<!--[^]*?(?:-->|$)|<[^<>]*>/gi;

/**
 * Reads the body of a 401 or 403 response. Resolves to `page` for any other HTML, which may or may not be a refusal, and
 * to `refusal` for the rest. Never rejects.
 */
export async function classifyRefusal(
  response: Response,
  reachesApplication: boolean,
): Promise<"csrf" | "proxy" | "page" | "refusal"> {
  const body = await readResponse(response, PAGE_BYTES_MAX).then(String, () => "");
  if (CSRF.test(body.replace(INVISIBLE, " "))) return "csrf";
  if (FIREWALL.test(body) || (!reachesApplication && WEB_SERVER.test(body))) return "proxy";
  return /<(?:!doctype|html|body|h1)\b/i.test(body) ? "page" : "refusal";
}
