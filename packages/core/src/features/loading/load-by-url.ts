/** A `load` function that asks the application over HTTP, for `yarrow serve --load-url`. */
import { CONTENT_BYTES_MAX } from "@yarrow/content";
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import type { ProseMirrorNode } from "../../api/content.ts";
import type { Load, LoadAnswer, LoadedRoots } from "../../api/load.ts";
import {
  checkEndpoint,
  describeStatus,
  discardResponse,
  postSigned,
  readResponse,
} from "../../base/network/signed-request.ts";
import { parseContentType } from "../../base/text/content-type.ts";
import { decodeSavedText } from "../../base/text/text-decoding.ts";
import { defaultAuthorities } from "../../base/network/trusted-authorities.ts";
import { LoadMemory } from "./load-memory.ts";
import { reportProgress } from "./load-progress.ts";

export const REVISION_HEADER = "yarrow-revision";

const UPDATE = "application/octet-stream";
const MARKDOWN = "text/markdown";
const TYPES = [UPDATE, MARKDOWN, "application/json"];
const REFUSAL_BYTES_MAX = 64 * 1024;

/** Errors: YARROW_CONFIG_INVALID. */
export function loadByUrl({ url, secret }: { readonly url: string; readonly secret: string }): Load {
  const endpoint = checkEndpoint("load hook", url, secret);
  return async ({ name, reload, signal }) => {
    const message = { type: "document.load", data: { name, reload } };
    const response = await postSigned(endpoint, message, defaultAuthorities(), signal);
    reportProgress(signal, 0);
    const revision = response.headers.get(REVISION_HEADER) ?? undefined;
    const row = revision === undefined ? {} : { revision };
    if (response.status === 204) return revision === undefined ? "empty" : { format: "empty", revision };
    const { type, charset } = parseContentType(response.headers.get("content-type"));
    if (response.status === 403 && type === "application/json") return readRefusal(response);
    const problem = problemOf(response, type);
    if (problem !== undefined) {
      await discardResponse(response);
      throw new Error(problem);
    }
    const bytesMax = type === UPDATE ? DOCUMENT_BYTES_MAX : CONTENT_BYTES_MAX;
    const body = await readResponse(response, bytesMax, async (bytes) => {
      reportProgress(signal, bytes);
      await LoadMemory.of(signal)?.grow(bytes);
    });
    if (body.length === 0) throw new Error("the response is empty; answer 204 for a document without content");
    if (type === UPDATE) return { format: "update", content: body, ...row };
    const root = response.headers.get("yarrow-root") ?? undefined;
    const text = decodeSavedText(body, {
      name: "the response",
      encoding: charset,
      remedy: "send UTF-8, or declare its charset in the Content-Type",
      toError: (message) => new Error(message),
    });
    if (type === MARKDOWN) return { format: "markdown", content: text, root, ...row };
    const json = parseJson(text) as Partial<ProseMirrorNode & { roots: LoadedRoots["content"] }> | null;
    if (json?.roots !== undefined && json.type === undefined) return { format: "roots", content: json.roots, ...row };
    return { format: "prosemirror", content: json as ProseMirrorNode, root, ...row };
  };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new Error("the response is not JSON");
  }
}

/** A framework's own 403 has no `refusal`, and is a failure. */
async function readRefusal(response: Response): Promise<LoadAnswer> {
  const body = await readResponse(response, REFUSAL_BYTES_MAX);
  try {
    const { refusal } = JSON.parse(body.toString()) as { readonly refusal?: unknown };
    if (typeof refusal === "string") return { refusal };
  } catch {}
  throw new Error(describeStatus(response.status));
}

function problemOf({ status, headers }: Response, type: string): string | undefined {
  if (status !== 200) return describeStatus(status);
  if (!TYPES.includes(type)) return `the response has the type "${type.slice(0, 80)}"; send ${TYPES.join(", or ")}`;
  const isEncoded = (headers.get("content-encoding") ?? "identity").toLowerCase() !== "identity";
  return isEncoded ? "the response has a Content-Encoding; send it uncompressed" : undefined;
}
