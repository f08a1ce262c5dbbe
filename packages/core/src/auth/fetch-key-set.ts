/** Downloads an identity provider's JSON Web Key Set (RFC 7517), directly or through OpenID Connect discovery. */
import type { JWK } from "jose";
import { addressReasons } from "../base/network/address-race.ts";
import { isLoopback } from "../base/network/host-port.ts";
import type { Authorities } from "../base/network/trusted-authorities.ts";

export interface KeySetSource {
  readonly issuer: string;
  /** Undefined: take the URL from the issuer's discovery document. */
  readonly jwks: string | undefined;
}

/** For discovery, and again for the key set. Together they must fit into AUTHORIZE_TIMEOUT_MS, because a token may wait. */
const FETCH_TIMEOUT_MS = 5_000;
const ANSWER_BYTES_MAX = 1024 * 1024;

/** Why keys must not be fetched from this URL, as the end of a sentence. Undefined if they may. */
export function addressProblem(address: string): string | undefined {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url !== undefined && url.username + url.password !== "") return "must be a URL without a user and a password";
  // An attacker who can alter the response in transit could sign any token.
  const isSafe = url?.protocol === "https:" || (url?.protocol === "http:" && isLoopback(url.hostname));
  return isSafe ? undefined : `must be an https:// URL, not "${address}"`;
}

/** Resolves to the listed keys, which may be none, or rejects with a message for the operator. */
export async function fetchKeySet({ issuer, jwks }: KeySetSource, authorities: Authorities): Promise<readonly JWK[]> {
  const get = (url: string): Promise<unknown> => getJson(url, authorities);
  const url = jwks ?? (await discover(issuer, get));
  const keys = keysIn(await get(url));
  if (keys === undefined) throw new Error(`${url} lists no keys; jwks must be the address of a JWK Set`);
  return keys;
}

/**
 * The keys of a parsed JWK Set. Malformed entries are ignored (RFC 7517, section 5). Undefined if the value is not a JWK
 * Set, which includes a list of nothing but malformed entries.
 */
export function keysIn(set: unknown): readonly JWK[] | undefined {
  const listed = (set as { readonly keys?: unknown } | null | undefined)?.keys;
  if (!Array.isArray(listed)) return undefined;
  const keys = listed.filter((key: JWK | null) => typeof key?.kty === "string");
  return keys.length === 0 && listed.length > 0 ? undefined : (keys as JWK[]);
}

/** OpenID Connect Discovery 1.0, section 4. */
async function discover(issuer: string, get: (url: string) => Promise<unknown>): Promise<string> {
  const url = `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
  const { issuer: named, jwks_uri: jwks } = ((await get(url)) ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof jwks !== "string") throw new Error(`${url} has no jwks_uri; set jwks to the address of the JWK Set`);
  if (named !== issuer) throw new Error(`${url} names the issuer ${JSON.stringify(named)}; set issuer to exactly that`);
  const isDowngrade = /^https:/i.test(issuer) && !/^https:/i.test(jwks);
  const problem = isDowngrade ? `must be an https:// URL, not "${jwks}"` : addressProblem(jwks);
  if (problem !== undefined) throw new Error(`the jwks_uri in ${url} ${problem}`);
  return jwks;
}

/** Resolves to undefined if the body is not JSON. */
async function getJson(url: string, authorities: Authorities): Promise<unknown> {
  const signal = AbortSignal.timeout(FETCH_TIMEOUT_MS);
  let text: string;
  try {
    const response = await authorities.fetch(url, { signal, headers: { accept: "application/json, */*" } });
    if (!response.ok) {
      await response.body?.cancel();
      const target = response.headers.get("location");
      throw new Error(
        `HTTP ${response.status}${target === null ? "" : ` (the redirect to ${target} is not followed)`}`,
      );
    }
    text = await readText(response);
  } catch (error) {
    const reason = signal.aborted
      ? `no response within ${FETCH_TIMEOUT_MS / 1_000} s${addressReasons(error)}`
      : reasonOf(error);
    throw new Error(`${url}: ${reason}`, { cause: error });
  }
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

async function readText(response: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
    bytes += chunk.length;
    if (bytes > ANSWER_BYTES_MAX) throw new Error(`the response is larger than ${ANSWER_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return new TextDecoder().decode(Buffer.concat(chunks));
}

function reasonOf(error: unknown): string {
  const { message, code = "" } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
  const isUntrusted = /SELF_SIGNED|UNABLE_TO_(?:VERIFY|GET_ISSUER)/.test(code);
  return isUntrusted ? `${message} (trust its CA with --tls-ca, option tls.ca)` : message || code;
}
