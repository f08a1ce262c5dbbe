/**
 * Tells the refusal of a user's own credential from a guess. The answer of `authorize` cannot show that, because a
 * backend may answer any bad token with 403. A credential is genuine if this peer has verified its signature, or has
 * granted it before.
 */
import { hash } from "node:crypto";
import type { AskingRequest } from "../api/auth.ts";
import { Cache } from "../base/caches/cache.ts";
import { GRANTED_CREDENTIALS_MAX } from "../base/limits.ts";

/** The user whose genuine credential was refused. */
export interface Owner {
  readonly user: string;
  /**
   * The credential is known only from a grant, and this is its first denial. A hook that admits any token to a public
   * document makes every guess such a credential.
   */
  readonly mayBeGuess: boolean;
}

const signers = new WeakMap<object, string>();

/** Marks an answer of `authorize` about a token whose signature has been verified. */
export function signedFor<Answer extends object>(user: string, answer: Answer): Answer {
  signers.set(answer, user);
  return answer;
}

export class GenuineCredentials {
  /** By hash, so that no credential stays in memory. */
  readonly #granted = new Cache<string, { readonly user: string; wasDenied: boolean }>({
    sizeMax: GRANTED_CREDENTIALS_MAX,
  });

  granted(request: AskingRequest, token: string | undefined, user: string): void {
    const key = keyOf(request, token);
    if (key !== undefined && this.#granted.get(key)?.user !== user) this.#granted.set(key, { user, wasDenied: false });
  }

  /** `answer` is the refusal or the expired grant as `authorize` has returned it. */
  refused(request: AskingRequest, token: string | undefined, answer: unknown, isExpired: boolean): Owner | undefined {
    const signer = signers.get(answer as object);
    if (signer !== undefined) return { user: signer, mayBeGuess: false };
    const key = keyOf(request, token);
    const known = key === undefined ? undefined : this.#granted.get(key);
    if (known === undefined) return undefined;
    const mayBeGuess = !isExpired && !known.wasDenied;
    known.wasDenied ||= !isExpired;
    return { user: known.user, mayBeGuess };
  }
}

/** It covers all credentials of the request, so that a genuine one does not shield guesses at another. */
function keyOf({ headers: { cookie, authorization } }: AskingRequest, token: string | undefined): string | undefined {
  const credentials = [token, cookie, authorization === `Bearer ${token}` ? undefined : authorization];
  return credentials.some(Boolean) ? hash("sha256", JSON.stringify(credentials), "base64") : undefined;
}
