/**
 * The token of the application's own backend. The peer checks it without asking the application, whose only worker may
 * be the one that is waiting for the peer's response.
 */
import { hash, timingSafeEqual } from "node:crypto";
import { YarrowError } from "@yarrow/protocol";
import type { AuthorizeGrant, AuthorizeQuestion } from "../api/auth.ts";
import { isRevoking, noteManaged } from "./revoker.ts";

const TOKEN_LENGTH_MIN = 32;
const GRANTS = new WeakSet<object>();

/** Returns the backend's grant, or undefined if the question has another token. */
export type BackendCheck = (question: AuthorizeQuestion) => AuthorizeGrant | undefined;

/** `tokens` are separated by spaces. Errors: YARROW_CONFIG_INVALID. */
export function checkBackendTokens(tokens: unknown): BackendCheck {
  if (tokens === undefined) return () => undefined;
  const given = typeof tokens === "string" ? tokens.trim().split(/\s+/) : [""];
  if (given.some(({ length }) => length < TOKEN_LENGTH_MIN)) {
    throw new YarrowError("YARROW_CONFIG_INVALID", `the backend token needs at least ${TOKEN_LENGTH_MIN} characters`, {
      hint: "Set YARROW_BACKEND_TOKEN (option backendToken) to the output of: openssl rand -hex 32",
    });
  }
  const digests = given.map(digestOf);
  return ({ request, token }) => {
    const digest = digestOf(token ?? "");
    if (!digests.some((known) => timingSafeEqual(known, digest))) return undefined;
    if (isRevoking(request)) noteManaged(request, "", () => true);
    const grant: AuthorizeGrant = { user: "backend", access: "manage" };
    GRANTS.add(grant);
    return grant;
  };
}

/** The name of the user proves nothing, because an application may have a user called "backend". */
export function isBackendGrant(answer: object): boolean {
  return GRANTS.has(answer);
}

function digestOf(token: string): Buffer {
  return hash("sha256", token, "buffer");
}
