/** Routes for status, metrics, SQL queries and waiting for writes. */
import { z } from "zod";
import { WAIT_TIMEOUT_MS } from "../../base/limits.ts";
import { refuseTokenAsAfter } from "../../base/text/consistency-token.ts";
import { documentOfToken } from "../../documents/fresh-reads.ts";
import { QUERY_PARAMS_BYTES_MAX, QUERY_SQL_BYTES_MAX } from "../../features/query/query-limits.ts";
import { LAG_FOR_DISPLAY } from "../../engine/lag-meter.ts";
import { scrape } from "../metrics-server.ts";
import { Reply } from "../reply.ts";
import { hostRoute, jsonBody, list, nothing, route, text, waiting } from "../route.ts";
import { reportStatus, statusReport } from "../status-report.ts";
import { waitQuery } from "../wait-for.ts";

/** A JSON escape takes up to six bytes per character. */
const QUERY_BODY_BYTES_MAX = 6 * (QUERY_SQL_BYTES_MAX + QUERY_PARAMS_BYTES_MAX);

/** `sql` and `params` are validated by the query module, which gives better error messages. */
const statement = z.strictObject({
  sql: z.unknown().meta({ type: "string", description: "One statement that only reads. Required." }).optional(),
  params: z.unknown().describe("A list for `?`, or an object for named parameters.").optional(),
  waitFor: text().describe("A consistency token. The result includes that write.").optional(),
  timeoutMs: z.number().nullish().describe("The timeout in milliseconds, apart from the wait for indexing."),
  maxRows: z.number().nullish().describe("The most rows to return. Default 1,000, at most 100,000."),
});

export const readingRoutes = {
  "GET /alive": hostRoute({
    summary: "Check that the peer responds",
    right: "observe",
    result: nothing,
    handle: () => null,
  }),

  "GET /status": hostRoute({
    summary: "Get the peer's status",
    right: "observe",
    result: statusReport,
    handle: async ({ peer, measureLag }) => {
      await measureLag(LAG_FOR_DISPLAY);
      return reportStatus(peer.status());
    },
  }),

  "GET /metrics": hostRoute({
    summary: "Get Prometheus metrics",
    right: "observe",
    result: nothing,
    otherTypes: ["text/plain"],
    handle: async ({ peer, metrics, log }) => {
      const { contentType, body } = await scrape({ peer, metrics, log });
      return new Reply(200, { "content-type": contentType }, body);
    },
  }),

  "POST /query": route({
    summary: "Run a read-only SQL query over all documents",
    right: "read",
    isRead: true,
    query: { waitFor: waitQuery.waitFor },
    body: jsonBody(z.preprocess(checkAfter, statement), QUERY_BODY_BYTES_MAX),
    result: z.object({
      columns: list(z.string()),
      rows: list(list(z.union([z.string(), z.number(), z.null()]))),
      truncated: z.boolean(),
      projectionLagMs: z.number(),
      replicaLagMs: z.number().optional(),
      ms: z.number(),
    }),
    handle: async ({ features, query, body, caller, signal }) => {
      const { sql, params, waitFor = query.waitFor, timeoutMs, maxRows } = body;
      const options = { waitFor, timeoutMs: timeoutMs ?? undefined, maxRows: maxRows ?? undefined, signal };
      const { rows, ...about } = await features.queries.ask(sql, params, options, caller.history !== false);
      // Forward the rows unparsed, because parsing megabytes of JSON would block the event loop.
      const head = Buffer.from(`${JSON.stringify(about).slice(0, -1)},"rows":`);
      return new Reply(200, { "content-type": "application/json" }, Buffer.concat([head, rows, Buffer.from("}\n")]));
    },
  }),

  "POST /query/rebuild": hostRoute({
    summary: "Rebuild the query index in the background",
    right: "operate",
    result: nothing,
    handle: ({ peer }) => {
      peer.rebuildProjection();
      return null;
    },
  }),

  "POST /wait": hostRoute({
    summary: "Wait until this peer has the write that a consistency token identifies",
    right: "read",
    isRead: true,
    // Waiting reveals the state of the token's document and of no other.
    scope: (search) => ({ name: documentOfToken(search.get("token") ?? "") }),
    query: {
      token: text().describe("A consistency token. Send the access token in the Authorization header."),
      timeoutMs: waiting.describe(`Default ${WAIT_TIMEOUT_MS}.`).optional(),
    },
    result: nothing,
    kind: "long",
    handle: async ({ peer, query: { token, timeoutMs = WAIT_TIMEOUT_MS }, signal }) => {
      await peer.waitFor(token, { timeoutMs, signal });
      return null;
    },
  }),
};

/** The schema's own error would not say where the token belongs. */
function checkAfter(body: unknown): unknown {
  refuseTokenAsAfter((body as { readonly after?: unknown } | null)?.after);
  return body;
}
