/** Reads JWT claims: nested values, the user's name, and the validity period. */
import type { JWTPayload } from "jose";

/**
 * The largest accepted timestamp. As seconds it is tens of thousands of years away, and as milliseconds it is in 2001.
 * An application that writes `Date.now() + 60_000` means one minute and must not get a token that never expires.
 */
const SECONDS_MAX = 1e12;
/** OAuth writes these lists as one space-separated string (RFC 8693, section 4.2). */
const SCOPE_CLAIMS = new Set(["scope", "scp"]);

/**
 * Every value of a claim, with lists flattened. Dots in `claim` select nested values (`realm_access.roles`). A key that
 * itself contains dots, such as Auth0's `https://example.com/roles`, takes precedence.
 */
export function valuesOf(claims: JWTPayload, claim: string): readonly unknown[] {
  const values = lookUp(claims, claim);
  if (!SCOPE_CLAIMS.has(claim)) return values;
  return values.flatMap((value) => (typeof value === "string" ? value.split(" ") : [value]));
}

/**
 * A claim value as an identifier. Numbers must be safe integers: JSON parsing rounds all others, so two different ids
 * could yield the same text.
 */
export function identifierOf(value: unknown): string | undefined {
  if (Number.isSafeInteger(value)) return String(value);
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** The user's name, or undefined unless the claim holds exactly one identifier. */
export function userIn(claims: JWTPayload, claim = "sub"): string | undefined {
  const [user, ...others] = lookUp(claims, claim, false);
  return others.length === 0 ? identifierOf(user) : undefined;
}

/** Why the token's validity period cannot be determined, or undefined if it can. */
export function timeProblem({ exp, nbf }: JWTPayload): string | undefined {
  if (exp === undefined) return "it has no expiry (exp)";
  return secondsProblem("exp", exp) ?? secondsProblem("nbf", nbf);
}

/** Undefined if `iat` is missing, or is in milliseconds and would therefore be later than every revocation. */
export function issuedAtMs({ iat }: JWTPayload): number | undefined {
  return typeof iat === "number" && iat <= SECONDS_MAX ? iat * 1_000 : undefined;
}

function secondsProblem(claim: string, value: unknown): string | undefined {
  if (value === undefined) return undefined;
  if (typeof value !== "number") return `its ${claim} must be a number of seconds since 1970`;
  return value > SECONDS_MAX ? `its ${claim} must be in seconds since 1970, but looks like milliseconds` : undefined;
}

function lookUp(parent: unknown, path: string, entersLists = true): readonly unknown[] {
  if (typeof parent !== "object" || parent === null || Array.isArray(parent)) return [];
  // Try the longest key first: the whole path, then the part before each dot.
  for (let end = path.length; end > 0; end = path.lastIndexOf(".", end - 1)) {
    const key = path.slice(0, end);
    if (!Object.hasOwn(parent, key)) continue;
    const value = (parent as Readonly<Record<string, unknown>>)[key];
    const values: readonly unknown[] = entersLists && Array.isArray(value) ? value : [value];
    return end === path.length ? values : values.flatMap((child) => lookUp(child, path.slice(end + 1), entersLists));
  }
  return [];
}
