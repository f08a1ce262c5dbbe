/**
 * Requests from a peer to the application, signed according to Standard Webhooks: events, authorization and loading. No
 * message contains the secret or the URL, whose path and credentials may be secret too.
 */
import { createHmac, randomBytes } from "node:crypto";
import { invalidConfig } from "../errors/invalid-config.ts";
import type { Authorities } from "./trusted-authorities.ts";

export interface SignedEndpoint {
  readonly url: URL;
  readonly keys: readonly Uint8Array[];
}

export interface SignedMessage {
  readonly type: string;
  readonly data: object;
  /** Default: a random id. */
  readonly id?: string;
  /** Default: now. */
  readonly timestamp?: Date;
}

/** The application could not be reached, or the connection broke before the response was complete. */
export class NetworkError extends Error {}

const KEY_BYTES_MIN = 16;
const SECRET_HINT =
  'Set YARROW_WEBHOOK_SECRET (option secret) to the output of: echo "whsec_$(openssl rand -base64 32)"';

/** `owner` names the endpoint in messages, such as `webhook` or `load hook`. Errors: YARROW_CONFIG_INVALID. */
export function checkEndpoint(owner: string, url: string | URL, secret: string): SignedEndpoint {
  const parsed = URL.canParse(String(url)) ? new URL(url) : undefined;
  if (parsed?.protocol !== "http:" && parsed?.protocol !== "https:")
    throw invalidConfig(`the ${owner} URL must be a valid URL that begins with http:// or https://`);
  if (typeof secret !== "string" || secret.trim() === "")
    throw invalidConfig(`the ${owner} needs a secret`, SECRET_HINT);
  return { url: parsed, keys: secret.trim().split(/\s+/).map(readKey) };
}

/** Redirects are not followed. Errors: {@link NetworkError}, also if `signal` aborts. */
export async function postSigned(
  { url, keys }: SignedEndpoint,
  { type, data, id = randomBytes(16).toString("base64url"), timestamp = new Date() }: SignedMessage,
  authorities: Authorities,
  signal: AbortSignal,
): Promise<Response> {
  const body = Buffer.from(JSON.stringify({ type, timestamp, data }));
  const seconds = Math.floor(Date.now() / 1_000);
  const sign = (key: Uint8Array): string =>
    `v1,${createHmac("sha256", key).update(`${id}.${seconds}.`).update(body).digest("base64")}`;
  const headers = {
    "content-type": "application/json",
    "webhook-id": id,
    "webhook-timestamp": String(seconds),
    "webhook-signature": keys.map(sign).join(" "),
  };
  return authorities
    .fetch(url, { method: "POST", headers, body, signal, isRepeatable: true })
    .catch((error: unknown) => {
      throw networkError(error);
    });
}

/** Reads a whole body. Throws if it is larger than `bytesMax`, and a {@link NetworkError} if it is cut off. */
export async function readResponse(
  { body }: Response,
  bytesMax: number,
  onRead?: (bytes: number) => Promise<void>,
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  try {
    for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
      bytes += chunk.length;
      if (bytes > bytesMax) break;
      chunks.push(chunk);
      await onRead?.(bytes);
    }
  } catch (error) {
    throw networkError(error);
  }
  if (bytes > bytesMax) throw new Error(`the response is larger than ${bytesMax} bytes`);
  return Buffer.concat(chunks);
}

/** Reads a short body, so that the connection can be reused, and cuts off a longer one. Never rejects. */
export async function discardResponse(response: Response): Promise<void> {
  await readResponse(response, 64 * 1024).catch(() => undefined);
}

/** Describes a status that the peer did not expect. */
export function describeStatus(status: number): string {
  const isRedirect = status >= 300 && status < 400;
  return `HTTP ${status}${isRedirect ? "; redirects are not followed, so use the final URL" : ""}`;
}

function networkError(error: unknown): NetworkError {
  const { message, code = "" } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
  const isUntrusted = /SELF_SIGNED|UNABLE_TO_(?:VERIFY|GET_ISSUER)/.test(code);
  const reason = isUntrusted ? `${message} (trust its CA with --tls-ca, option tls.ca)` : message || code;
  return new NetworkError(reason, { cause: error });
}

/** Decodes a secret as the Standard Webhooks libraries do, so that the application derives the same key. */
function readKey(text: string): Uint8Array {
  const encoded = text.replace(/^whsec_/, "");
  const key = Buffer.from(encoded, "base64");
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(encoded) || encoded.length % 4 !== 0)
    throw invalidConfig("the webhook secret must be whsec_ followed by base64, without quotes", SECRET_HINT);
  if (key.length >= KEY_BYTES_MIN) return key;
  throw invalidConfig(`the webhook secret has ${key.length} bytes and needs at least ${KEY_BYTES_MIN}`, SECRET_HINT);
}
