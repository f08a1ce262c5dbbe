/** The route that writes a request body into a document while it arrives. */
import { CONTENT_BYTES_MAX } from "@yarrow/content";
import { DOCUMENT_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import { parseContentType } from "../../base/text/content-type.ts";
import { decodeChunks } from "../../base/text/text-decoding.ts";
import { bodySource } from "../body-text.ts";
import { HttpError } from "../error-reply.ts";
import { choice, flag, route, streamedBody, text, waiting } from "../route.ts";
import type { RouteContext, StreamedBody } from "../route.ts";
import { contentWritten, putQuery } from "./content.ts";

const { principal, root, copies, check, lossy } = putQuery;
const TEXT_STAYS = "the text that had arrived stays";

export const streamRoutes = {
  "POST /stream/{name}": route({
    summary: "Write Markdown or text while it arrives, in place of a passage or at the end",
    right: "write",
    conditional: true,
    query: {
      find: text().describe("The passage to replace, which must occur exactly once.").optional(),
      append: flag().describe("Add the body to the end instead.").optional(),
      format: choice("markdown", "text")
        .describe("The format of an appended body. Default: text for text/plain, and otherwise Markdown.")
        .optional(),
      principal,
      root,
      copies,
      check,
      lossy,
      timeoutMs: waiting.describe("How long the body may send no text, in milliseconds. Default 120,000.").optional(),
    },
    body: streamedBody(DOCUMENT_BYTES_MAX, { memoryBytes: 0, tooLarge, isSession: true }),
    result: contentWritten.pick({ token: true, others: true, root: true, changed: true, warnings: true }),
    handle: async (context) => {
      const { features, name, query, body, expects, signal, by } = context;
      const { find, append = false, format: given, ...rules } = query;
      if (append === (find !== undefined)) throw new HttpError(400, "give either find or append=true");
      const { type, charset } = parseContentType(body.type);
      const pieces = decodeChunks(permittedChunks(context), bodySource(charset));
      const appended = given ?? (type === "text/plain" ? "text" : "markdown");
      const format = append ? appended : "replace";
      const options = { ...rules, format, append, expects, signal, by, principal: context.principal } as const;
      return features.content
        .write(name, append ? pieces : { find, replace: pieces }, options)
        .catch((error: unknown) => {
          const cause = error instanceof YarrowError ? error.cause : error;
          if (!(cause instanceof HttpError)) throw error;
          cause.message = `${cause.message.replace(/; nothing was changed$/, "")}; ${TEXT_STAYS}`;
          throw cause;
        });
    },
  }),
};

function tooLarge(): YarrowError {
  const limits = `${CONTENT_BYTES_MAX} bytes, or ${DOCUMENT_BYTES_MAX} for appended plain text`;
  return new YarrowError("YARROW_UPDATE_TOO_LARGE", `the body is larger than the limit of ${limits}`);
}

async function* permittedChunks(context: RouteContext<unknown, StreamedBody>): AsyncGenerator<Uint8Array, void> {
  for await (const chunk of context.body.chunks) {
    // A grant can run out before its timer fires.
    await context.sending(0);
    yield chunk;
  }
}
