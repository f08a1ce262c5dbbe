/** The consistency token of a revocation. One that covers several spaces joins their tokens with dots. */
import { REVOCATIONS_PREFIX, decodeToken } from "@yarrow/replica";

const SEPARATOR = ".";

export function joinTokens(tokens: readonly string[]): string {
  return tokens.join(SEPARATOR);
}

/** The parts of a revocation's token, by cluster id. Empty for any other token. */
export function revocationTokens(token: string): ReadonlyMap<string | undefined, string> {
  try {
    const parts = token.split(SEPARATOR).map((text) => ({ text, ...decodeToken(Buffer.from(text, "base64url")) }));
    const isRevocation = parts.every(({ name }) => name.startsWith(REVOCATIONS_PREFIX));
    return new Map(isRevocation ? parts.map(({ clusterId, text }) => [clusterId, text]) : []);
  } catch {
    return new Map();
  }
}
