/** Read-your-writes and bounded staleness: waits until the peer has a given write, or until its lag is small enough. */
import { YarrowError } from "@yarrow/protocol";
import { REVOCATIONS_PREFIX, decodeToken } from "@yarrow/replica";
import type { Event, Waited } from "@yarrow/replica";
import { WAIT_TIMEOUT_MS } from "../base/limits.ts";
import type { WaitOptions } from "../api/documents.ts";
import type { Requests } from "../engine/requests.ts";

/** `token` is unpadded base64url. Errors: YARROW_TOKEN_INVALID, YARROW_CLUSTER_MISMATCH, YARROW_TIMEOUT. */
export async function waitForToken(requests: Requests, token: string, options: WaitOptions = {}): Promise<void> {
  if (typeof token !== "string" || !/^[A-Za-z0-9_-]+$/.test(token)) {
    throw new YarrowError("YARROW_TOKEN_INVALID", "malformed consistency token: it must be base64url text", {
      hint: "Pass the token exactly as the write returned it.",
    });
  }
  const bytes = new Uint8Array(Buffer.from(token, "base64url"));
  await settle(requests, options, (request, timeoutMs) => ({ type: "await-token", request, token: bytes, timeoutMs }));
}

/** The document whose write a consistency token identifies; undefined for a revocation or a malformed token. */
export function documentOfToken(token: string): string | undefined {
  try {
    const { name } = decodeToken(new Uint8Array(Buffer.from(token, "base64url")));
    return name.startsWith(REVOCATIONS_PREFIX) ? undefined : name;
  } catch {
    return undefined;
  }
}

/** Errors: YARROW_TIMEOUT, YARROW_CONFIG_INVALID. */
export async function waitUntilFresh(
  requests: Requests,
  { maxLagMs, ...options }: WaitOptions & { readonly maxLagMs: number },
): Promise<void> {
  if (!(maxLagMs >= 0)) {
    throw new YarrowError("YARROW_CONFIG_INVALID", `maxLagMs must be a number of at least 0, not ${maxLagMs}`);
  }
  await settle(requests, options, (request, timeoutMs) => ({ type: "await-fresh", request, maxLagMs, timeoutMs }));
}

/** Errors: YARROW_CONFIG_INVALID. A deadline of NaN would never expire and would block all other deadlines. */
export function checkTimeout(timeoutMs: number): void {
  if (typeof timeoutMs === "number" && timeoutMs >= 0) return;
  const message = `timeoutMs must be a number of at least 0, not ${String(timeoutMs)}`;
  throw new YarrowError("YARROW_CONFIG_INVALID", message);
}

export function encodeTokenText(token: Uint8Array): string {
  return Buffer.from(token.buffer, token.byteOffset, token.byteLength).toString("base64url");
}

async function settle(
  requests: Requests,
  { timeoutMs = WAIT_TIMEOUT_MS, signal }: WaitOptions,
  build: (request: number, timeoutMs: number) => Event,
): Promise<void> {
  checkTimeout(timeoutMs);
  const { failure } = await requests.ask<Waited>((request) => build(request, timeoutMs), { signal });
  if (failure !== undefined) throw new YarrowError(failure.code, failure.detail);
}
