/** JWT verification: finds the issuer whose key signed a token, and checks that the token is meant for this peer. */
import type * as JoseLibrary from "jose";
import type { CryptoKey, JWTPayload, JWTVerifyGetKey } from "jose";
import type { AuthorizeRefusal } from "../api/auth.ts";
import { quoted } from "./claim-policy.ts";
import { timeProblem } from "./claims.ts";
import type { Issuer } from "./issuers.ts";

export interface VerifiedToken {
  readonly claims: JWTPayload;
  readonly issuer: Issuer;
}

type Jose = typeof JoseLibrary;

/** Why one key did not verify a token. */
interface Failure extends AuthorizeRefusal {
  /** `claims`: the signature was right. `unavailable`: the issuer's keys are in doubt. `key`: another key signed it. */
  readonly kind: "claims" | "unavailable" | "key" | "format";
}

/** The clock skew that is tolerated for `nbf`. */
const TOLERANCE_S = 60;
/** From the most informative reason to the least. */
const KINDS: readonly Failure["kind"][] = ["claims", "unavailable", "key", "format"];
const UNAVAILABLE: Failure = {
  kind: "unavailable",
  refusal: "cannot verify the token now; try again later",
  again: true,
};

/** Expired tokens pass. The caller decides about them, because a grace period may apply. */
export async function verifyToken(
  token: string,
  issuers: readonly Issuer[],
  now: number,
): Promise<VerifiedToken | AuthorizeRefusal> {
  // Loaded on first use, because most programs that embed a peer never need it.
  const jose = await import("jose");
  let named: unknown;
  let keyId: string | undefined;
  try {
    named = jose.decodeJwt(token).iss;
    keyId = jose.decodeProtectedHeader(token).kid;
  } catch {
    return { refusal: "malformed token" };
  }
  const failures: Failure[] = [];
  for (const issuer of issuers.filter(({ options }) => options.issuer === undefined || options.issuer === named)) {
    const { remote } = issuer;
    const fetches = remote?.fetches ?? 0;
    let result = await tryIssuer(jose, token, issuer, now);
    if (remote !== undefined && Array.isArray(result) && result.every(({ kind }) => kind === "key"))
      result = (await remote.renew(keyId, fetches)) ? await tryIssuer(jose, token, issuer, now) : [UNAVAILABLE];
    if (!Array.isArray(result)) return result;
    failures.push(...result);
  }
  const [best] = failures.toSorted((one, other) => KINDS.indexOf(one.kind) - KINDS.indexOf(other.kind));
  // The issuer is quoted because the usual mistake is a missing or extra trailing slash.
  if (best === undefined) return { refusal: `the token's issuer is not configured: ${quoted(named)}` };
  const { kind: _kind, ...refusal } = best;
  return refusal;
}

/** Whether the token's `nbf` lies too far ahead. It is the only check of {@link verifyToken} that depends on the time. */
export function isPremature({ nbf }: JWTPayload, now: number): boolean {
  return nbf !== undefined && nbf > Math.floor(now / 1_000) + TOLERANCE_S;
}

/** Tries each key of an issuer in turn. */
async function tryIssuer(jose: Jose, token: string, issuer: Issuer, now: number): Promise<VerifiedToken | Failure[]> {
  const expected = {
    algorithms: [...issuer.algorithms],
    requiredClaims: ["exp"],
    clockTolerance: TOLERANCE_S,
    currentDate: new Date(now),
  };
  const signed = (claims: JWTPayload): VerifiedToken | Failure[] => {
    const refusal = issuer.policy.mismatch(claims);
    return refusal === undefined ? { claims, issuer } : [{ kind: "claims", refusal }];
  };
  const failures: Failure[] = [];
  const keys: (JWTVerifyGetKey | CryptoKey)[] = [...issuer.keys];
  for (const key of keys) {
    try {
      // The library has separate overloads for a key and for a function that finds one.
      const { payload } = await (typeof key === "function"
        ? jose.jwtVerify(token, key, expected)
        : jose.jwtVerify(token, key, expected));
      return signed(payload);
    } catch (error) {
      // The library checks the expiry last, so everything else was valid.
      if (error instanceof jose.errors.JWTExpired) return signed(error.payload);
      // The token names no key, and several could match.
      if (error instanceof jose.errors.JWKSMultipleMatchingKeys) for await (const one of error) keys.push(one);
      else failures.push(describe(error, jose, now));
    }
  }
  return failures;
}

function describe(error: unknown, { errors }: Jose, now: number): Failure {
  if (error instanceof errors.JOSEAlgNotAllowed)
    return { kind: "format", refusal: "the token's signing algorithm is not allowed" };
  if (error instanceof errors.JWTClaimValidationFailed) {
    const { claim, payload } = error;
    const time = timeProblem(payload);
    if (time !== undefined) return { kind: "claims", refusal: `invalid token: ${time}` };
    if (claim !== "nbf") return { kind: "claims", refusal: `invalid token: its ${claim} is not valid` };
    const [from, here] = [Number(payload.nbf) * 1_000, now].map((ms) => new Date(ms).toISOString());
    // If a clock is wrong, the token becomes valid by itself.
    return {
      kind: "claims",
      refusal: `the token is not valid before ${from}; the server time is ${here}`,
      again: true,
    };
  }
  if (error instanceof errors.JWSSignatureVerificationFailed || error instanceof errors.JWKSNoMatchingKey)
    return { kind: "key", refusal: "the token is not signed with a trusted key" };
  return error instanceof errors.JOSEError ? { kind: "format", refusal: "malformed token" } : UNAVAILABLE;
}
