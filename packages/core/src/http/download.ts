/** The response with a file's content: ranges, preconditions, and headers that keep a browser from running it. */
import type { FileInfo } from "../api/files.ts";
import { conditionalRead } from "./conditions.ts";
import { HttpError } from "./error-reply.ts";
import { Reply } from "./reply.ts";
import type { RequestContext } from "./route.ts";

/** Raster images, audio and video. Types with a suffix such as `+xml` are left out, because browsers render them. */
const INLINE = /^(?:image\/(?:png|apng|jpeg|gif|webp|avif|bmp|heic|heif|jxl|tiff)|(?:audio|video)\/[\w.-]+)$/;

/** `read` gets the first offset and the one after the last. It may throw before it returns. */
export function downloadReply(
  { http, sending }: Pick<RequestContext<unknown, unknown>, "http" | "sending">,
  file: FileInfo,
  read: (start: number, end: number) => AsyncIterable<Uint8Array>,
): Reply {
  const etag = `"${file.sha256}"`;
  // A browser may keep the file, but must ask each time, so that it loses access together with its user.
  const validation = { etag, "cache-control": "private, no-cache" };
  if (conditionalRead(http, new Reply(200, { etag })).status === 304) return new Reply(304, validation);
  const isCurrent = (http.header("if-range") ?? etag) === etag;
  const range = isCurrent && http.method === "GET" ? parseRange(http.header("range"), file.bytes) : undefined;
  const [start, end] = range ?? [0, file.bytes];
  const content = read(start, http.method === "HEAD" ? start : end);
  const headers = {
    ...validation,
    ...contentHeaders(file),
    "accept-ranges": "bytes",
    "content-length": String(end - start),
    ...(range && { "content-range": `bytes ${start}-${end - 1}/${file.bytes}` }),
  };
  const body = async function* (): AsyncGenerator<Uint8Array> {
    for await (const part of content) {
      await sending(part.length);
      yield part;
    }
  };
  return new Reply(range ? 206 : 200, headers, body());
}

function contentHeaders({ type, filename }: FileInfo): Record<string, string> {
  const essence = type.split(";", 1)[0]!.trim().toLowerCase();
  const isInline = INLINE.test(essence);
  const plain = filename.replaceAll(/[^\w .,()+@-]/gu, "_");
  const encoded = encodeURIComponent(filename).replaceAll(/['()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  return {
    // A browser takes the last type of a list, so a comma in a parameter could turn a picture into a page.
    "content-type": type.includes(",") ? essence : type,
    "content-disposition": `${isInline ? "inline" : "attachment"}; filename="${plain}"; filename*=UTF-8''${encoded}`,
    "x-content-type-options": "nosniff",
    // A browser's player fetches the file again, which fails from an opaque origin. Scripts stay forbidden.
    "content-security-policy": isInline && !essence.startsWith("image/") ? "sandbox allow-same-origin" : "sandbox",
  };
}

/** Undefined for several ranges or a malformed one, which a server may ignore (RFC 9110, section 14.2). */
function parseRange(header: string | undefined, bytes: number): [start: number, end: number] | undefined {
  const [, first = "", last = ""] = /^bytes=(\d*)-(\d*)$/i.exec(header?.trim() ?? "") ?? [];
  if (bytes === 0 || first + last === "" || (last !== "" && Number(first) > Number(last))) return undefined;
  const start = first === "" ? Math.max(0, bytes - Number(last)) : Number(first);
  const end = first === "" || last === "" ? bytes : Math.min(bytes, Number(last) + 1);
  if (start < end) return [start, end];
  throw new HttpError(416, `the range lies outside the file's ${bytes} bytes`, { "content-range": `bytes */${bytes}` });
}
