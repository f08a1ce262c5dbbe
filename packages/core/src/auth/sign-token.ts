/** Signs and inspects JWTs, for scripts, tests and debugging an application's tokens. */
import type { Access } from "../api/auth.ts";
import { formatApplicationKey, readPrivateKey } from "./application-key.ts";
import { timeProblem, userIn } from "./claims.ts";
import { problemsOf } from "./document-rights.ts";

export interface TokenRequest {
  /** The PEM private key from {@link createApplicationKey}. */
  readonly privateKey: string;
  readonly user: string;
  readonly documents: Readonly<Record<string, Access>>;
  readonly forMs: number;
  /** The claim `history`. Without it, only a token that may write has the history. */
  readonly history?: boolean | undefined;
  /** False adds the claim `presence: false`. */
  readonly presence?: boolean | undefined;
}

/** Resolves to undefined if the private key is invalid. */
export async function signToken({
  privateKey,
  user,
  documents,
  forMs,
  history,
  presence,
}: TokenRequest): Promise<string | undefined> {
  const key = readPrivateKey(privateKey);
  if (key === undefined) return undefined;
  const { SignJWT } = await import("jose");
  const now = Math.floor(Date.now() / 1_000);
  return new SignJWT({
    docs: documents,
    ...(history !== undefined && { history }),
    ...(presence === false && { presence }),
  })
    .setProtectedHeader({ alg: "ES256" })
    .setSubject(user)
    .setIssuedAt(now)
    .setExpirationTime(now + Math.max(1, Math.round(forMs / 1_000)))
    .sign(key);
}

/** The public key for a PEM private key, or undefined if the text is not one. */
export function publicKeyOf(privateKey: string): string | undefined {
  const key = readPrivateKey(privateKey);
  return key === undefined ? undefined : formatApplicationKey(key);
}

export interface TokenReport {
  readonly header: object;
  readonly claims: Readonly<Record<string, unknown>>;
  /** What a peer with an application key would reject or ignore in the token. */
  readonly problems: readonly string[];
}

/** Decodes a token without verifying its signature. Resolves to undefined if it is malformed. */
export async function inspectToken(token: string): Promise<TokenReport | undefined> {
  const { decodeJwt, decodeProtectedHeader } = await import("jose");
  try {
    const header = decodeProtectedHeader(token);
    const claims = decodeJwt(token);
    const { exp = 0, nbf = 0, docs } = claims;
    const now = Date.now() / 1_000;
    const time = timeProblem(claims);
    const problems = [
      ...(header.alg === "ES256"
        ? []
        : [`it is signed with ${header.alg}, but keys from \`yarrow auth new\` use ES256`]),
      ...(time === undefined ? [] : [time]),
      ...(time === undefined && exp <= now ? [`it expired at ${new Date(exp * 1_000).toISOString()}`] : []),
      ...(time === undefined && nbf > now ? [`it is not valid before ${new Date(nbf * 1_000).toISOString()}`] : []),
      ...(userIn(claims) === undefined ? ["it does not identify a user (sub)"] : []),
      ...problemsOf(docs),
    ];
    return { header, claims, problems };
  } catch {
    return undefined;
  }
}
