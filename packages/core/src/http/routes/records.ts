/** Routes that list, find and write many JSON records at once. */
import { YarrowError } from "@yarrow/protocol";
import type { YarrowErrorCode } from "@yarrow/protocol";
import { z } from "zod";
import { DOCUMENTS_PAGE } from "../../base/limits.ts";
import { QUERY_TIMEOUT_MAX_MS } from "../../features/query/query-limits.ts";
import { RECORDS_BYTES_MAX, RECORDS_PAGE_MAX, RECORDS_VALUES_MAX } from "../../features/records/limits.ts";
import { readPage } from "../../features/records/list-records.ts";
import { writeEach } from "../../features/records/write-records.ts";
import { HttpError, errorBody, isInternal, jsonReply } from "../error-reply.ts";
import { Reply } from "../reply.ts";
import { jsonBody, list, prefixScope, route, text, whole } from "../route.ts";
import type { RouteContext } from "../route.ts";
import { contentWritten, putQuery } from "./content.ts";

type WriteContext = RouteContext<{ readonly prefix?: string | undefined }, unknown>;

/** The codes of a record that the guard refuses with these statuses. */
const REFUSALS: Readonly<Record<number, YarrowErrorCode>> = { 429: "YARROW_USER_LIMIT", 503: "YARROW_PEER_BUSY" };

/** Each record is validated by itself, so that a bad one does not fail the others. */
const patch = z.unknown().meta({
  type: "object",
  required: ["name", "value"],
  properties: { name: { type: "string" }, value: { type: "object", additionalProperties: true } },
});
const patches = z.array(patch).max(RECORDS_PAGE_MAX, `send at most ${RECORDS_PAGE_MAX} records in one request`);

export const recordRoutes = {
  "GET /records": route({
    summary: "List records with their values, or find them by their fields, one page at a time",
    right: "read",
    scope: prefixScope,
    query: {
      prefix: text().describe("List only names with this prefix.").optional(),
      where: text().describe("A JSON object of dotted paths and the values that they must equal.").optional(),
      after: text().describe("The `next` value of the previous page.").optional(),
      limit: whole(1, RECORDS_PAGE_MAX).describe(`Default ${DOCUMENTS_PAGE}.`).optional(),
      timeoutMs: whole(1, QUERY_TIMEOUT_MAX_MS).describe("With `where`: the timeout, as for a query.").optional(),
    },
    result: z.object({
      records: list(z.object({ name: z.string(), value: z.record(z.string(), z.unknown()) })),
      next: z.string().nullable().describe("Null on the last page. A page of large records ends before `limit`."),
      unreadable: list(z.string()).describe("The names that were left out because they cannot be read.").optional(),
    }),
    handle: async ({ records, query, caller: { user }, signal }) => {
      const { where = "{}", limit = DOCUMENTS_PAGE } = query;
      const page = await readPage(records, { ...query, where: parseWhere(where), limit, user, signal });
      return new Reply(200, { "content-type": "application/json" }, page);
    },
  }),

  "POST /records": route({
    summary: "Create or change records with JSON merge patches. Each needs the right to write to its name",
    right: "read",
    isBulkWrite: true,
    scope: prefixScope,
    query: {
      prefix: text().describe("A prefix that all the names start with.").optional(),
      principal: putQuery.principal,
      copies: putQuery.copies,
      timeoutMs: putQuery.timeoutMs,
    },
    body: {
      ...jsonBody(z.strictObject({ records: patches.readonly() }), RECORDS_BYTES_MAX),
      valuesMax: RECORDS_VALUES_MAX,
      isContent: true,
    },
    result: z.object({
      results: list(
        z.union([
          z.object({ name: z.string(), changed: z.boolean(), token: contentWritten.shape.token }),
          z.object({ name: z.string(), error: z.string(), code: text<YarrowErrorCode>() }),
        ]),
      ),
    }),
    handle: async (context) => {
      const { records, body, query, principal, signal } = context;
      const hooks = { authorize: (name: string) => authorize(context, name), describe: describer(context) };
      const results = await writeEach(records, body.records, { ...query, principal, signal, ...hooks });
      return jsonReply(results.some((result) => "error" in result) ? 207 : 200, { results });
    },
  }),
};

function parseWhere(where: string): unknown {
  try {
    return JSON.parse(where);
  } catch {
    throw new YarrowError("YARROW_CONFIG_INVALID", 'where is not JSON; an example is {"supplier.country":"DE"}');
  }
}

/** A grant for a prefix vouches only for reading, so each name is authorized by itself. */
async function authorize({ query: { prefix = "" }, check, principal }: WriteContext, name: string): Promise<string> {
  if (!name.startsWith(prefix))
    throw new YarrowError("YARROW_NAME_INVALID", `the name does not start with the prefix ${JSON.stringify(prefix)}`);
  try {
    return (await check("write", { name })).user ?? principal;
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    const message = error.hint === undefined ? error.message : `${error.message}. ${error.hint}`;
    throw new YarrowError(REFUSALS[error.status] ?? "YARROW_ACCESS_DENIED", message);
  }
}

/** Logs the first cause that a user is not shown. */
function describer({ caller, log }: WriteContext): (error: YarrowError) => string {
  const isUser = caller.user !== undefined;
  let isLogged = false;
  return (error) => {
    if (isUser && isInternal(error) && !isLogged) {
      log({ level: "error", message: "writing a record failed", fields: { error: error.message } });
      isLogged = true;
    }
    return errorBody(error, isUser).error;
  };
}
