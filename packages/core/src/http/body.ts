/** Reads and validates request bodies: media type, size, completeness, charset and JSON schema. */
import { isUtf8 } from "node:buffer";
import { YarrowError } from "@yarrow/protocol";
import type { z } from "zod";
import { ChildController } from "../base/concurrency/child-controller.ts";
import { JSON_VALUES_MAX, REQUEST_PROGRESS_BYTES } from "../base/limits.ts";
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import { UPLOAD_SMALL_BYTES, uploads } from "../base/memory/upload-budget.ts";
import type { UploadRefusal } from "../base/memory/upload-budget.ts";
import { parseContentType } from "../base/text/content-type.ts";
import { bodyFor, earlierReply } from "./body-parts.ts";
import type { Part } from "./body-parts.ts";
import { HttpError, jsonReply } from "./error-reply.ts";
import type { HttpRequest } from "./guard.ts";
import { Reply } from "./reply.ts";
import type { BodySpec, RawBody, StreamedBody, Streaming } from "./route.ts";

/** A body counts against `user`'s share of the upload budget until `handled` settles. */
export interface Sender {
  readonly user: string;
  readonly isOperator?: boolean;
  readonly handled: Promise<unknown>;
  /** Throws if the sender has lost access. A streamed body calls it at its end. */
  readonly confirm?: () => Promise<void>;
  /** Set only for an authorized sender. */
  readonly progressed?: HttpRequest["progressed"];
}

export interface ReceivedPart extends Part {
  /** The response to its request. */
  readonly reply: Promise<Reply>;
}

const [QUOTE, BACKSLASH, COMMA, BRACKET, BRACE] = Buffer.from('"\\,[{');
/** Bodies that say nothing, which some HTTP libraries send with every POST. */
const EMPTY_BODIES = new Set(["", "{}", "null"]);
const EMPTY_BODY_BYTES_MAX = 16;
const LONG_NUMBER = /[\s:,[-]\d{16}/;
const UTF8 = new TextDecoder();
const AHEAD = "Mount the peer's handler ahead of middleware that reads bodies, such as express.json().";

/**
 * `received` gets the size of the body before it is parsed, so that invalid bodies also count against quotas. Resolves to
 * a {@link Reply} if the request has a `part` that does not complete its body.
 */
export async function readBody(
  request: HttpRequest,
  spec: BodySpec<unknown> | undefined,
  signal: AbortSignal,
  received: (bytes: number) => void,
  sender: Sender,
  part?: ReceivedPart,
): Promise<unknown> {
  if (spec === undefined) return undefined;
  // A consumed body would look empty, and a PUT would then empty the document.
  if (request.wasRead()) throw new HttpError(500, "the request body was read before it reached the peer", {}, AHEAD);
  const { types, schema, streaming } = spec;
  const { type: named, charset } = parseContentType(request.header("content-type"));
  // JSON must be declared explicitly. A cross-site form cannot send that content type without a CORS preflight.
  const takesDefault = streaming === undefined ? named === "" && schema === undefined : types[0] === "*/*";
  const type = takesDefault ? types[0] : types.find((one) => one === named);
  if (type === undefined) {
    const hint = named === "" ? "" : `, not ${named}`;
    throw new HttpError(415, `send ${types.join(" or ")} as content-type${hint}`, { accept: types.join(", ") });
  }
  const coding = request.header("content-encoding")?.trim().toLowerCase() ?? "identity";
  if (coding !== "identity")
    throw new HttpError(415, `Content-Encoding ${coding} is not supported; send the body uncompressed`, {
      "accept-encoding": "identity",
    });
  // RFC 9110, section 14.5: a partial PUT must not be mistaken for the whole content.
  if (request.header("content-range") !== undefined)
    throw new HttpError(400, "Content-Range is not supported; send the whole body in one request");
  const bytesMax = spec.bytesMaxOf?.(type, request.search, sender.isOperator === true) ?? spec.bytesMax;
  if (streaming !== undefined) {
    // Storing a form as it is would give the user a file with the form's boundaries in it.
    if (named === "multipart/form-data") throw new HttpError(415, "send the bytes themselves as the body, not a form");
    const length = request.header("content-length");
    const bytes = length === undefined ? undefined : Number(length);
    if ((bytes ?? 0) > bytesMax) throw streaming.tooLarge();
    const chunks = streamChunks(request, streaming, { sender, signal, received });
    return { type: request.header("content-type"), bytes, chunks } satisfies StreamedBody;
  }
  const tooLarge = (): Error =>
    schema === undefined
      ? new YarrowError("YARROW_UPDATE_TOO_LARGE", `the body is larger than the limit of ${bytesMax} bytes`)
      : new HttpError(413, `the body is larger than this route's limit of ${bytesMax} bytes`);
  const reading = { bytesMax, tooLarge, sender, signal };
  const bytes = part ? await readPart(request, part, reading, received) : await readBytes(request, reading);
  if (bytes instanceof Reply) return bytes;
  if (!part) received(bytes.length);
  if (schema !== undefined) return readJson(bytes, schema, spec);
  return { type, bytes, charset } satisfies RawBody;
}

/** Throws an `HttpError` if a write that takes no body has one, which may hold a condition that would be ignored. */
export async function refuseBody(request: HttpRequest, signal: AbortSignal, sender: Sender): Promise<void> {
  const refusal = (): Error => new HttpError(400, "this route takes no body; pass its parameters in the URL");
  if (request.wasRead()) {
    // Only the length of a body that middleware has consumed is known, and "null" is the longest that says nothing.
    if (Number(request.header("content-length")) > "null".length) throw refusal();
    return;
  }
  const bytes = await readBytes(request, { bytesMax: EMPTY_BODY_BYTES_MAX, tooLarge: refusal, sender, signal });
  if (!EMPTY_BODIES.has(UTF8.decode(bytes).trim())) throw refusal();
}

/**
 * Passes a body's chunks to `take`, and stops reading while the upload budget is full. Rejects with the
 * signal's reason, or with an `HttpError` if the budget refuses it.
 */
export async function readWithinBudget(
  request: Pick<HttpRequest, "body">,
  sender: Sender,
  signal: AbortSignal,
  take: (chunk: Uint8Array) => void,
): Promise<void> {
  for await (const chunk of chunksWithinBudget(request, sender, signal)) take(chunk);
}

/** Only the first `memoryBytes` count towards the budget. */
async function* chunksWithinBudget(
  { body }: Pick<HttpRequest, "body">,
  { user, handled, progressed }: Sender,
  signal: AbortSignal,
  memoryBytes = Number.POSITIVE_INFINITY,
): AsyncGenerator<Uint8Array, void> {
  signal.throwIfAborted();
  const refused = new ChildController(signal);
  const ended = refused.signal;
  let resume = (): void => undefined;
  const upload = uploads.begin(user, { resume: () => resume(), refuse: (why) => refused.abort(refusalOf(why)) });
  const release = (): void => upload.release();
  handled.then(release, release);
  const chunks: AsyncIterator<Uint8Array, unknown> | undefined = body?.[Symbol.asyncIterator]();
  try {
    for (let length = 0; ;) {
      ended.throwIfAborted();
      const next = chunks && (await unlessAborted(chunks.next(), ended));
      if (next === undefined || next.done === true) break;
      length += next.value.length;
      progressed?.(next.value.length);
      yield next.value;
      if (!upload.grow(length, memoryBytes))
        await unlessAborted(new Promise<void>((resolve) => (resume = resolve)), ended);
    }
    upload.complete();
  } finally {
    // A sender that has stalled keeps this from settling.
    chunks?.return?.().catch(() => undefined);
  }
}

async function* streamChunks(
  request: HttpRequest,
  { memoryBytes, isSession }: Streaming,
  { sender, signal, received }: Pick<Reading, "sender" | "signal"> & { readonly received: (bytes: number) => void },
): AsyncGenerator<Uint8Array, void> {
  let length = 0;
  try {
    for await (const chunk of chunksWithinBudget(request, sender, signal, memoryBytes)) {
      received(chunk.length);
      if (isSession) sender.progressed?.(REQUEST_PROGRESS_BYTES);
      length += chunk.length;
      yield chunk;
    }
  } catch (error) {
    signal.throwIfAborted();
    throw error instanceof HttpError ? error : cutOff();
  }
  checkLength(request, length);
  await sender.confirm?.();
}

function cutOff(): HttpError {
  return new HttpError(400, "the request body was cut off; nothing was changed");
}

function checkLength(request: HttpRequest, length: number): void {
  const declared = Number(request.header("content-length") ?? 0);
  if (length < declared)
    throw new HttpError(400, `only ${length} of the request body's ${declared} bytes arrived; nothing was changed`);
}

function refusalOf(why: UploadRefusal): HttpError {
  if (why === "stalled")
    return new HttpError(408, "the request body stalled while other uploads were waiting; nothing was changed");
  const hint = "Send fewer large requests at once.";
  return new HttpError(
    503,
    "the peer has no memory for more uploads now; nothing was changed",
    { "retry-after": "5" },
    hint,
  );
}

interface Reading {
  readonly bytesMax: number;
  readonly tooLarge: () => Error;
  readonly sender: Sender;
  readonly signal: AbortSignal;
}

/** Returns the complete body or throws. A part of a body must never reach a handler: a PUT would delete the rest. */
async function readBytes(request: HttpRequest, { bytesMax, tooLarge, sender, signal }: Reading): Promise<Uint8Array> {
  signal.throwIfAborted();
  const declared = Number(request.header("content-length") ?? 0);
  if (declared > bytesMax) throw tooLarge();
  // The budget does not count small bodies.
  const arrived = declared > 0 && declared <= UPLOAD_SMALL_BYTES ? request.takeArrived?.(declared) : undefined;
  if (arrived !== undefined) return join([arrived], declared);
  const chunks: Uint8Array[] = [];
  let length = 0;
  try {
    await readWithinBudget(request, sender, signal, (chunk) => {
      length += chunk.length;
      if (length > bytesMax) throw tooLarge();
      chunks.push(chunk);
    });
  } catch (error) {
    // A read that is still pending keeps the array alive for as long as the client keeps its connection.
    chunks.length = 0;
    signal.throwIfAborted();
    throw length > bytesMax || error instanceof HttpError ? error : cutOff();
  }
  checkLength(request, length);
  return join(chunks, length);
}

/** Returns the complete body, or the response to a part before the last one. */
async function readPart(
  request: HttpRequest,
  part: ReceivedPart,
  { bytesMax, tooLarge, sender, signal }: Reading,
  received: (bytes: number) => void,
): Promise<Uint8Array | Reply> {
  if (part.length > bytesMax) throw tooLarge();
  const earlier = earlierReply(part, sender.user);
  const body = earlier === undefined ? bodyFor(part, sender.user) : undefined;
  let position = part.offset;
  try {
    // The body has its own place in the budget, so the request needs none.
    for await (const chunk of chunksWithinBudget(request, sender, signal, 0)) {
      received(chunk.length);
      await body?.add(position, chunk, signal);
      position += chunk.length;
    }
    checkLength(request, position - part.offset);
  } catch (error) {
    // The sender cannot continue a body whose name it has not learned.
    if (part.upload === undefined) body?.discard();
    signal.throwIfAborted();
    throw error instanceof HttpError ? error : cutOff();
  }
  if (body === undefined) return earlier!;
  if (part.upload === undefined) body.keep();
  if (position < part.length) return jsonReply(202, { upload: body.id });
  body.claim(part.reply, part.prefix, signal);
  return join(body.chunks, part.length);
}

/** Copies into a dedicated buffer, because the replica keeps the bytes that it is given. */
function join(chunks: readonly Uint8Array[], length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

function readJson(bytes: Uint8Array, schema: z.ZodType, spec: BodySpec<unknown>): unknown {
  const { valuesMax = JSON_VALUES_MAX, isContent } = spec;
  if (isContent && !isUtf8(bytes)) throw new HttpError(400, "the request is not valid UTF-8; nothing was changed");
  if (hasMoreValues(bytes, valuesMax))
    throw new HttpError(400, `the request has more than this route's limit of ${valuesMax} JSON values`);
  let body: unknown;
  try {
    const text = UTF8.decode(bytes);
    body = JSON.parse(text, isContent && LONG_NUMBER.test(text) ? keepDigits : undefined);
  } catch {
    throw new HttpError(400, "the request is not JSON");
  }
  const read = schema.safeParse(body);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  const where = issue === undefined || issue.path.length === 0 ? "the request" : issue.path.join(".");
  throw new HttpError(400, `${where}: ${issue?.message ?? "is invalid"}`);
}

/** Keeps the text of a number that parsing may have rounded, so that a write sees what the client has sent. */
function keepDigits(_key: string, value: unknown, context?: { readonly source: string }): unknown {
  if (typeof value !== "number" || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
  return (JSON as unknown as { rawJSON(source: string): unknown }).rawJSON(context!.source);
}

/** Counts the separators outside strings, because parsing and validating take memory and time for each value. */
function hasMoreValues(bytes: Uint8Array, valuesMax: number): boolean {
  for (let at = 0, values = 0; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) for (at++; at < bytes.length && bytes[at] !== QUOTE;) at += bytes[at] === BACKSLASH ? 2 : 1;
    else if ((byte === COMMA || byte === BRACKET || byte === BRACE) && ++values > valuesMax) return true;
  }
  return false;
}
