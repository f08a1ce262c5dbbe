/** The route behind `yarrow import` for the lines of a full export. */
import { DOCUMENT_BYTES_MAX, FENCE_IDS_MAX } from "@yarrow/protocol";
import { z } from "zod";
import { JSON_VALUES_MAX } from "../../base/limits.ts";
import { flag, jsonBody, route, waiting, whole } from "../route.ts";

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
      const { importState, records, name, query, caller, by, demand, signal } = context;
      const { content = "", fence = [], ...rest } = context.body;
      // Companions name authors, and users may write only under their own name.
      const isReserved = rest.companion !== undefined || rest.incarnation > USER_INCARNATION_MAX;
      if (isReserved && caller.user !== undefined) await demand("operate", { name });
      // A rule must see the content that the application has.
      if (caller.user !== undefined && records.writer.hasRule(name)) await context.load?.(name, signal);
      return importState(name, { ...rest, fence, update: Buffer.from(content, "base64") }, { ...query, by, signal });
    },
  }),
};
