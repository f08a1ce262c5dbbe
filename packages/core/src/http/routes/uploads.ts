/** Routes for resumable uploads, which speak tus 1.0. */
import { checkName } from "@yarrow/replica";
import { fileTooLarge } from "../../features/files/index.ts";
import { FILE_BYTES_MAX, FILE_MEMORY_BYTES } from "../../features/files/limits.ts";
import { ResumableError } from "../../features/files/routes.ts";
import type { ResumableUploads, UploadAddress, UploadRecord } from "../../features/files/index.ts";
import { HttpError } from "../error-reply.ts";
import { Reply } from "../reply.ts";
import { nothing, route, streamedBody, text } from "../route.ts";
import type { RouteContext } from "../route.ts";
import { TUS_VERSION, checkTusVersion, parseMetadata, readByteCount, uploadLocation } from "../tus.ts";
import { COPY_HEADERS, additionOf, additionQuery, copyHeaders } from "./files.ts";

const PART_TYPE = "application/offset+octet-stream";

const STATUSES: Readonly<Record<ResumableError["reason"], number>> = {
  unknown: 404,
  offset: 409,
  "too-long": 413,
  "other-peer": 421,
  "too-many": 429,
};

const VERSION_HEADER = { "Tus-Resumable": `Must be ${TUS_VERSION}.` };
const STATE_HEADERS = {
  "Upload-Offset": "The bytes that the peer has. It equals Upload-Length only once the file is committed.",
  "Upload-Length": "The size of the file in bytes.",
  "Upload-Expires": "When the peer forgets the upload, unless it makes progress.",
  "Yarrow-File": "The id of the file.",
  ETag: "The SHA-256 hash of the content, once the file is committed.",
  ...COPY_HEADERS,
};

const query = { upload: text().describe("Identifies the upload. The Location of its creation has this parameter.") };

export const uploadRoutes = {
  "POST /uploads/{name}": route({
    summary: "Start a resumable upload (tus 1.0). Upload-Metadata may have the keys `filename` and `filetype`",
    right: "write",
    query: additionQuery,
    result: nothing,
    emptyStatus: 201,
    requestHeaders: { ...VERSION_HEADER, "Upload-Length": STATE_HEADERS["Upload-Length"] },
    responseHeaders: { ...STATE_HEADERS, Location: "The address of the upload, relative to this request." },
    handle: async (context) => {
      const { name, http, caller } = context;
      checkRequest(context);
      const bytes = readByteCount(http, "Upload-Length");
      if ((context.query.bytes ?? bytes) !== bytes) throw new HttpError(400, "bytes differs from Upload-Length");
      const metadata = http.header("upload-metadata");
      const values = parseMetadata(metadata);
      const addition = additionOf(context);
      const filename = addition.filename ?? values.get("filename");
      const files = await context.features.files.load();
      const target = await files.prepare(name, { ...addition, filename, type: values.get("filetype"), bytes });
      const upload = await files.resumable.create({ user: caller.user, target, bytes, metadata }).catch(rethrow);
      return stateReply(201, upload, { ...copyHeaders(context, files), location: uploadLocation(name, upload.key) });
    },
  }),

  "HEAD /uploads/{name}": route({
    summary: "Get the offset at which a resumable upload continues",
    right: "write",
    query,
    result: nothing,
    emptyStatus: 200,
    requestHeaders: VERSION_HEADER,
    responseHeaders: STATE_HEADERS,
    handle: async (context) => {
      const upload = await withUpload(context, (uploads, address) => uploads.status(address, context.signal));
      return stateReply(200, upload, upload.metadata ? { "upload-metadata": upload.metadata } : {});
    },
  }),

  "PATCH /uploads/{name}": route({
    summary: "Send the next part of a resumable upload. The last part adds the file to the document",
    right: "write",
    query,
    body: {
      ...streamedBody(FILE_BYTES_MAX, { memoryBytes: FILE_MEMORY_BYTES, tooLarge: fileTooLarge }),
      types: [PART_TYPE],
    },
    result: nothing,
    emptyStatus: 204,
    requestHeaders: { ...VERSION_HEADER, "Upload-Offset": "The position of this part in the file." },
    responseHeaders: STATE_HEADERS,
    handle: async (context) => {
      const { http, body, signal } = context;
      const upload = await withUpload(context, (uploads, address) =>
        uploads.append(address, { ...body, offset: readByteCount(http, "Upload-Offset") }, signal),
      );
      return stateReply(204, upload);
    },
  }),

  "DELETE /uploads/{name}": route({
    summary: "Give up a resumable upload. A file that it has already added stays",
    right: "write",
    query,
    result: nothing,
    emptyStatus: 204,
    requestHeaders: VERSION_HEADER,
    responseHeaders: COPY_HEADERS,
    handle: async (context) => {
      await withUpload(context, (uploads, address) => uploads.terminate(address));
      return new Reply(204, {});
    },
  }),
};

function checkRequest({ name, http }: RouteContext<unknown, unknown>): void {
  checkName(name);
  checkTusVersion(http);
}

async function withUpload<Result>(
  context: RouteContext<{ readonly upload: string }, unknown>,
  work: (uploads: ResumableUploads, address: UploadAddress) => Promise<Result>,
): Promise<Result> {
  const { name, query, caller, headers } = context;
  checkRequest(context);
  const files = await context.features.files.load();
  Object.assign(headers, copyHeaders(context, files));
  return work(files.resumable, { name, key: query.upload, user: caller.user }).catch(rethrow);
}

function stateReply(status: number, upload: UploadRecord, headers: Readonly<Record<string, string>> = {}): Reply {
  return new Reply(status, {
    "upload-offset": String(upload.offset),
    "upload-length": String(upload.bytes),
    "upload-expires": new Date(upload.expiresAtMs).toUTCString(),
    "yarrow-file": upload.target.id,
    ...(upload.sha256 !== undefined && { etag: `"${upload.sha256}"` }),
    ...headers,
  });
}

function rethrow(error: unknown): never {
  if (!(error instanceof ResumableError)) throw error;
  throw new HttpError(STATUSES[error.reason], error.message, {
    ...(error.offset !== undefined && { "upload-offset": String(error.offset) }),
    ...(error.reason === "too-many" && { "retry-after": "30" }),
  });
}
