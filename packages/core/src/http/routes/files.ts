/** Routes that add, list, download and remove files. The files of a deleted document need the right to history. */
import { z } from "zod";
import type { FileInfo } from "../../api/files.ts";
import { stampOf } from "../../features/files/routes.ts";
import { fileNotFound, fileTooLarge } from "../../features/files/index.ts";
import { FILE_BYTES_MAX, FILE_MEMORY_BYTES } from "../../features/files/limits.ts";
import type { Addition, FoundFile, PeerFiles } from "../../features/files/index.ts";
import { downloadReply } from "../download.ts";
import { errorBody, jsonReply } from "../error-reply.ts";
import { flag, list, route, streamedBody, text, waiting, whole } from "../route.ts";
import type { Caller, RequestContext, RouteContext } from "../route.ts";
import { clientIds } from "./lineage.ts";

const file = z.object({
  id: z.string().describe("Unique within the document, and valid on every peer."),
  filename: z.string(),
  type: z.string().describe("The media type."),
  bytes: z.number(),
  sha256: z.string().describe("The hash of the content, in hex."),
  by: z.string().nullable().describe("The user who added the file, if known."),
  at: z.iso.datetime(),
  complete: z.boolean().describe("False while some of its pieces have not reached this peer."),
});

const deleted = flag().describe("Include the files of deleted documents that had this name before.").optional();
const asksForDeleted = (search: URLSearchParams): boolean => search.get("deleted") === "true";

export const COPY_HEADERS = {
  "Yarrow-Cluster": "An opaque value that is the same on all peers of a cluster.",
  "Yarrow-Stamp": "An opaque value by which `POST /changes` knows this file.",
};

/** The parameters of a new file, however its bytes arrive. */
export const additionQuery = {
  file: text().describe("The id. Repeating a request with the same id is safe. Default: a random one.").optional(),
  filename: text().describe("A name for people. Default: the id.").optional(),
  bytes: whole(0, Number.MAX_SAFE_INTEGER)
    .describe("The size of the file. Content of any other size is refused.")
    .optional(),
  resent: flag()
    .describe(
      "The file was added before, and this peer lacks it. A removal on any peer then also applies to this copy.",
    )
    .optional(),
  deleted: flag().describe("If the document has been deleted, keep the file with it.").optional(),
  clients: clientIds
    .describe("Yjs client ids from your copy. A document that has none of them then does not get the file.")
    .optional(),
  copies: whole(0, 1_000).describe("Wait until this many other peers have the file.").optional(),
  timeoutMs: waiting.describe("How long to wait for each piece, in milliseconds.").optional(),
  principal: text()
    .describe("The user to record. Ignored for authenticated users, who write under their own name.")
    .optional(),
};

export const fileRoutes = {
  "POST /files/{name}": route({
    summary: "Add the request body to a document as a file, with the media type in Content-Type",
    right: "write",
    query: additionQuery,
    body: streamedBody(FILE_BYTES_MAX, { memoryBytes: FILE_MEMORY_BYTES, tooLarge: fileTooLarge }),
    result: file,
    responseHeaders: COPY_HEADERS,
    handle: async (context) => {
      const { name, query, body, headers, signal } = context;
      const files = await context.features.files.load();
      const target = await files.prepare(name, { ...additionOf(context), type: body.type });
      Object.assign(headers, copyHeaders(context, files));
      return asJson(await files.receive(target, body.chunks, { bytes: query.bytes, signal }));
    },
  }),

  "GET /files/{name}": route({
    summary: "List a document's files, or download one",
    right: "read",
    history: asksForDeleted,
    query: {
      file: text().describe("The id of the file to download. Range, If-Range and If-None-Match apply.").optional(),
      deleted,
    },
    result: z.object({ files: list(file) }),
    otherTypes: ["*/*"],
    responseHeaders: COPY_HEADERS,
    handle: async (context) => {
      const { name, query, caller } = context;
      const files = await context.features.files.load();
      if (query.file === undefined) {
        const all = await files.list(name, query);
        return { files: all.flatMap((one) => shownTo(caller, one) ?? []).map(({ info }) => asJson(info)) };
      }
      const found = shownTo(caller, await files.find(name, query.file, query));
      Object.assign(context.headers, copyHeaders(context, files, found));
      if (found !== undefined)
        return downloadReply(context, found.info, (start, end) => files.read(name, found, start, end));
      const isUnknown = await files.isUnknown(name, query.file, caller.history !== false);
      return jsonReply(404, {
        ...errorBody(fileNotFound(name, query.file), true),
        ...(isUnknown && { unknown: true }),
      });
    },
  }),

  "DELETE /files/{name}": route({
    summary: "Remove a file on all peers",
    right: "manage",
    history: asksForDeleted,
    query: { file: text().describe("The id of the file."), deleted },
    result: z.object({ removed: z.boolean().describe("False if there was no such file.") }),
    handle: async (context) => {
      const { name, query, caller } = context;
      const files = await context.features.files.load();
      return { removed: await files.remove(name, shownTo(caller, await files.find(name, query.file, query))) };
    },
  }),
};

export function additionOf({
  query: { file: id, clients, ...query },
  caller: { history },
  principal,
}: RequestContext<z.output<z.ZodObject<typeof additionQuery>>, unknown>): Addition {
  return { ...query, id, principal, history, clients: clients?.split(",").map(Number) };
}

/** What a device stores with its copy of a file, to ask later whether that has ended. */
export function copyHeaders(
  { name, kernel }: RouteContext<unknown, unknown>,
  { cluster }: PeerFiles,
  downloaded?: FoundFile,
): Record<string, string> {
  return { "yarrow-cluster": cluster, "yarrow-stamp": stampOf(kernel.store, name, downloaded) };
}

function shownTo(caller: Caller, found: FoundFile | undefined): FoundFile | undefined {
  return found?.isDeleted === true && caller.history === false ? undefined : found;
}

function asJson({ id, filename, type, bytes, sha256, by, at, complete }: FileInfo): z.output<typeof file> {
  return { id, filename, type, bytes, sha256, by: by ?? null, at: at.toISOString(), complete };
}
