/** The routes behind `yarrow import` for the lines of a full export and for Markdown files. */
import { DOCUMENT_BYTES_MAX, FENCE_IDS_MAX, YarrowError } from "@yarrow/protocol";
import { z } from "zod";
import { JSON_VALUES_MAX } from "../../base/limits.ts";
import { MARKDOWN_OUTCOMES, importMarkdown } from "../../features/content/routes.ts";
import { MARKDOWN_FILE_BYTES_MAX } from "../../features/content/limits.ts";
import { bodyText } from "../body-text.ts";
import { choice, flag, jsonBody, list, rawBody, route, text, waiting, whole } from "../route.ts";
import { MARKDOWN } from "./content.ts";

/**
 * Size of a document that an operator may import from a full export. A merge can take a document past the limit for
 * edits, and its export must still restore.
 */
const IMPORTED_BYTES_MAX = 8 * DOCUMENT_BYTES_MAX;

/** A document in base64, a full fence of 16-digit ids, and the other fields. */
function bodyBytes(documentBytes: number): number {
  return Math.ceil(documentBytes / 3) * 4 + FENCE_IDS_MAX * 18 + 4_096;
}

/**
 * The largest incarnation that a user may import. Billions of erasures lie between it and the limit for operators, so
 * no user can take a document to a state that an operator's export could not restore.
 */
const USER_INCARNATION_MAX = 2 ** 48;

const body = z.object({
  incarnation: z.number().describe("Odd if the document exists, and even if it is deleted."),
  fence: z.array(z.number()).describe("The Yjs client ids that wrote to deleted incarnations.").optional(),
  content: z.string().describe("The whole document as a Yjs V1 update in base64, unless it is deleted.").optional(),
  companion: z.string().describe("Set for the document's authors, versions and files. Only for operators.").optional(),
});

const differences = list(z.object({ line: z.number(), message: z.string() }));

export const importRoutes = {
  "POST /import/{name}": route({
    summary: "Merge one line of `yarrow export --full` as replication would, which may delete or erase the document",
    right: "manage",
    query: {
      force: flag().describe("Merge even if that discards an unrelated document of the same name.").optional(),
      copies: whole(0, 1_000).describe("Wait until this many other peers have the result.").optional(),
      timeoutMs: waiting.describe("How long to wait for the other peers, in milliseconds.").optional(),
    },
    body: {
      ...jsonBody(body, bodyBytes(IMPORTED_BYTES_MAX)),
      valuesMax: FENCE_IDS_MAX + JSON_VALUES_MAX,
      bytesMaxOf: (_type, _search, isOperator) => bodyBytes(isOperator ? IMPORTED_BYTES_MAX : DOCUMENT_BYTES_MAX),
    },
    result: z.object({
      outcome: z.enum(["merged", "superseded"]).describe("superseded: this state has since been deleted here."),
    }),
    handle: async (context) => {
      const { kernel, features, name, query, caller, by, demand, signal } = context;
      const { content = "", fence = [], ...rest } = context.body;
      // Companions name authors, and users may write only under their own name.
      const isReserved = rest.companion !== undefined || rest.incarnation > USER_INCARNATION_MAX;
      if (isReserved && caller.user !== undefined) await demand("operate", { name });
      // A rule must see the content that the application has.
      if (caller.user !== undefined && kernel.writer.hasRule(name)) await features.loader?.load(name, signal);
      const state = { ...rest, fence, update: Buffer.from(content, "base64") };
      return features.moves.importState(name, state, { ...query, by, signal });
    },
  }),

  "PUT /import/{name}": route({
    summary: "Import a Markdown file with its front matter, unless the name has been used",
    right: "write",
    query: {
      format: choice("markdown", "text")
        .describe("Store the file as rich text (markdown, the default) or as plain text.")
        .optional(),
      root: text()
        .describe("Default: `text` for plain text. For rich text, the document's only root, or `default`.")
        .optional(),
      replace: flag().describe("Replace the content of an existing document that differs.").optional(),
      lossy: flag().describe("Store the closest match for a file that has `warnings`.").optional(),
      lineBreaks: flag().describe("Store a line end inside a paragraph as a line break instead of a space.").optional(),
      dryRun: flag().describe("Store nothing, and return the outcome that the import would have.").optional(),
      timeoutMs: waiting.describe("How long to wait for the other peers, in milliseconds.").optional(),
    },
    body: rawBody([MARKDOWN], MARKDOWN_FILE_BYTES_MAX),
    result: z.object({
      outcome: z
        .enum(MARKDOWN_OUTCOMES)
        .describe("With created, replaced and equal, the document has the file's content. Otherwise it is unchanged."),
      warnings: differences.describe("Each place that can be stored only with `lossy`."),
      notes: differences
        .describe("Each other place that is stored differently, such as removed indentation.")
        .optional(),
      joinsLines: z.boolean().describe("Whether a line end inside a paragraph is read as a space."),
    }),
    handle: ({ kernel, features, name, body: file, query, by, principal, signal }) => {
      // Other peers may know that the name has been used.
      const reason = kernel.replica.notYet();
      if (reason !== undefined)
        throw new YarrowError("YARROW_PEER_BUSY", `${reason}; use another peer, or try again later`);
      return importMarkdown(features.content, name, bodyText(file), { ...query, by, principal, signal });
    },
  }),
};
