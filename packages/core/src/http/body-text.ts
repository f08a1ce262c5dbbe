/** Turns request bodies into text. It is apart from `body.ts`, which a peer loads at its start, because the decoder is large. */
import { decodeText, normalizeEncoding } from "../base/text/text-decoding.ts";
import type { TextSource } from "../base/text/text-source.ts";
import { HttpError } from "./error-reply.ts";
import type { RawBody } from "./route.ts";

/** Decodes a body in its declared charset. Throws an `HttpError` if that fails. */
export function bodyText({ bytes, charset }: RawBody): string {
  return decodeText(bytes, bodySource(charset));
}

/** Describes a request body to the text decoder. Throws an `HttpError` if the charset is unknown. */
export function bodySource(charset: string | undefined): TextSource {
  if (charset !== undefined && normalizeEncoding(charset) === null)
    throw new HttpError(415, `the charset "${charset}" is not known`);
  return {
    name: "the body",
    encoding: charset,
    remedy: 'send UTF-8, or declare its charset, as in "text/plain; charset=windows-1252"',
    toError: (message) => new HttpError(400, message),
  };
}
