/** Routes that list, find, count, write and delete many JSON records at once. */
import { WHERE_VALUES_MAX } from "@yarrow/content/where";
import { YarrowError } from "@yarrow/protocol";
import type { YarrowErrorCode } from "@yarrow/protocol";
import type { UserActor } from "@yarrow/replica";
import { z } from "zod";
import { DOCUMENTS_PAGE, WAIT_TIMEOUT_MS } from "../../base/limits.ts";
import { QUERY_TIMEOUT_MAX_MS } from "../../features/query/query-limits.ts";
import { countRecords } from "../../features/records/routes.ts";
import { RECORDS_BYTES_MAX, RECORDS_PAGE_MAX, RECORDS_VALUES_MAX } from "../../features/records/limits.ts";
import { namesOf, readPage, writeEach } from "../../features/records/index.ts";
import type { PageRequest } from "../../features/records/index.ts";
import { checkCursor } from "../../scopes/list-pages.ts";
import { HttpError, errorBody, isInternal, jsonReply } from "../error-reply.ts";
import { Reply } from "../reply.ts";
import { actorOf, flag, jsonBody, list, prefixScope, route, text, whole } from "../route.ts";
import type { RouteContext } from "../route.ts";
import { checkBase, issueBase } from "../signed-base.ts";
import { waitForWrite, waitQuery } from "../wait-for.ts";
import { contentWritten, putQuery } from "./content.ts";
import { incomplete } from "./documents.ts";

type Right = "write" | "manage";
type WriteContext = RouteContext<{ readonly prefix?: string | undefined }, unknown>;

interface ListRequest extends Omit<PageRequest, "limit"> {
  readonly limit?: number | undefined;
  readonly count?: boolean | undefined;
}

/** The codes of a record that the guard refuses with these statuses. */
const REFUSALS: Readonly<Record<number, YarrowErrorCode>> = { 429: "YARROW_USER_LIMIT", 503: "YARROW_PEER_BUSY" };

/** Each record is validated by itself, so that a bad one does not fail the others. */
const patch = z.unknown().meta({
  type: "object",
  required: ["name"],
  properties: {
    name: { type: "string" },
    value: { type: "object", additionalProperties: true, description: "A JSON merge patch." },
    base: { type: "string", description: "With `value`: the base of a read. Edits made since then are preserved." },
    exists: { const: true, description: "With `value`: fail instead of creating a record that does not exist." },
    delete: {
      const: true,
      description: "Instead of `value`: delete the document, which needs the right to manage it.",
    },
  },
});
const patches = z.array(patch).max(RECORDS_PAGE_MAX, `send at most ${RECORDS_PAGE_MAX} records in one request`);

const scalar = { type: ["string", "number", "boolean", "null"] };
const bound = { type: ["string", "number"] };
const values = { type: "array", items: scalar, maxItems: WHERE_VALUES_MAX };

/** `checkWhere` validates it, as it does for the other ways to find records. */
const conditions = z.unknown().meta({
  type: "object",
  description: "Dotted paths, each with the value that it must equal or with an object of operators.",
  additionalProperties: {
    anyOf: [
      scalar,
      {
        type: "object",
        minProperties: 1,
        additionalProperties: false,
        properties: {
          ...{ $eq: scalar, $ne: scalar, $gt: bound, $gte: bound, $lt: bound, $lte: bound },
          ...{ $in: values, $all: { ...values, minItems: 1 }, $exists: { type: "boolean" } },
        },
      },
    ],
  },
});

const prefix = text().describe("List only names with this prefix.").optional();
const sort = text()
  .describe("Order by this field and then by name. `-price` reverses the order of `price`.")
  .optional();
const after = text().describe("The `next` value of the previous page.").optional();
const FOLD = "With `sort`: order strings without regard to case and accents.";
const BASES = "Give each record its `base`, for a write whose value is computed from this read.";
const COUNT = "Return only the `total` of the records that match. It takes no `sort`, `fold`, `after` or `limit`.";
const LIMIT = `Default ${DOCUMENTS_PAGE}.`;
const TIMEOUT = "With `where`, `sort` or `waitFor`: the timeout, as for a query.";

const page = z.object({
  records: list(
    z.object({
      name: z.string(),
      value: z.record(z.string(), z.unknown()),
      base: text().describe("Only with `bases`.").optional(),
      incomplete,
    }),
  ),
  next: z.string().nullable().describe("Null on the last page. A page of large records ends before `limit`."),
  total: z.number().describe("Only with `count`: the number of records that match.").optional(),
  unreadable: list(z.string()).describe("The names that were left out because they cannot be read.").optional(),
});

export const recordRoutes = {
  "GET /records": route({
    summary: "List records with their values, or find and sort them by their fields, one page at a time, or count them",
    right: "read",
    scope: prefixScope,
    query: {
      prefix,
      where: text()
        .describe("A JSON object of dotted paths, each with a value or with operators, as for `POST /records/find`.")
        .optional(),
      sort,
      fold: flag().describe(FOLD).optional(),
      bases: flag().describe(BASES).optional(),
      after,
      limit: whole(1, RECORDS_PAGE_MAX).describe(LIMIT).optional(),
      count: flag().describe(COUNT).optional(),
      timeoutMs: whole(1, QUERY_TIMEOUT_MAX_MS).describe(TIMEOUT).optional(),
    },
    result: page,
    handle: (context) => replyWithPage(context, { ...context.query, where: parseWhere(context.query.where ?? "{}") }),
  }),

  "POST /records/find": route({
    summary: "Find records as `GET /records` does, with conditions that do not fit into a URL",
    right: "read",
    isRead: true,
    scope: prefixScope,
    query: { prefix },
    body: jsonBody(
      z.strictObject({
        where: conditions.optional(),
        sort,
        fold: z.boolean().describe(FOLD).optional(),
        bases: z.boolean().describe(BASES).optional(),
        after,
        waitFor: waitQuery.waitFor,
        limit: z.int().min(1).max(RECORDS_PAGE_MAX).describe(LIMIT).optional(),
        count: z.boolean().describe(COUNT).optional(),
        timeoutMs: z.int().min(1).max(QUERY_TIMEOUT_MAX_MS).describe(TIMEOUT).optional(),
      }),
      RECORDS_BYTES_MAX,
    ),
    result: page,
    handle: async (context) => {
      const { waitFor: token, ...request } = context.body;
      if (token !== undefined)
        await waitForWrite(context.peer, context, { token, timeoutMs: request.timeoutMs ?? WAIT_TIMEOUT_MS });
      return replyWithPage(context, { ...request, ...context.query });
    },
  }),

  "POST /records": route({
    summary: "Create or change records with JSON merge patches, or delete them. Each needs that right to its name",
    right: "read",
    isBulkWrite: true,
    scope: prefixScope,
    query: {
      prefix: text().describe("A prefix that all the names start with.").optional(),
      import: flag()
        .describe("Treat equal changes of an array by imports at other sites as one, without a conflict.")
        .optional(),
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
          z.object({ name: z.string(), changed: z.boolean() }).describe("A deletion."),
          z.object({
            name: z.string(),
            error: z.string(),
            code: text<YarrowErrorCode>(),
            reason: z.string().optional(),
          }),
        ]),
      ),
    }),
    handle: async (context) => {
      const { features, body, query, principal, signal } = context;
      const hooks = {
        authorize: (name: string, right: Right, base?: string) => authorize(context, name, right, base),
        describe: describer(context),
      };
      await features.deletions.earlier(namesOf(body.records));
      const results = await writeEach(features.records, body.records, {
        ...query,
        isImport: query.import,
        principal,
        signal,
        ...hooks,
      });
      return jsonReply(results.some((result) => "error" in result) ? 422 : 200, { results });
    },
  }),
};

async function replyWithPage(context: RouteContext<unknown, unknown>, request: ListRequest): Promise<Reply> {
  if (request.count) return replyWithCount(context, request);
  const { peer, features, caller, signal } = context;
  checkCursor(peer, request);
  const json = await readPage(features.records, {
    ...request,
    limit: request.limit ?? DOCUMENTS_PAGE,
    user: caller.user,
    issueBase: (name, base) => issueBase({ ...context, name }, base),
    signal,
  });
  return new Reply(200, { "content-type": "application/json" }, json);
}

/** A count examines every match, so it is a request of its own, and no page waits for it. */
async function replyWithCount(
  { features, caller: { user }, signal }: RouteContext<unknown, unknown>,
  request: ListRequest,
): Promise<Reply> {
  const option = (["sort", "fold", "after", "limit"] as const).find((name) => request[name]);
  if (option !== undefined)
    throw new YarrowError("YARROW_CONFIG_INVALID", `count returns no records, and so takes no ${option}`, {
      hint: "Ask for the page and for the count in separate requests.",
    });
  return jsonReply(200, {
    records: [],
    next: null,
    ...(await countRecords(features.records, { ...request, user, signal })),
  });
}

function parseWhere(where: string): unknown {
  try {
    return JSON.parse(where);
  } catch {
    throw new YarrowError("YARROW_CONFIG_INVALID", 'where is not JSON; an example is {"supplier.country":"DE"}');
  }
}

/** A grant for a prefix vouches only for reading, so each name is authorized by itself. */
async function authorize(context: WriteContext, name: string, right: Right, base?: string): Promise<UserActor> {
  const { prefix = "" } = context.query;
  if (!name.startsWith(prefix))
    throw new YarrowError("YARROW_NAME_INVALID", `the name does not start with the prefix ${JSON.stringify(prefix)}`);
  try {
    const caller = await context.check(right, { name });
    if (base !== undefined) checkBase({ ...context, caller, name }, base);
    return actorOf(caller, context.principal);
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
