/** The route for full-text search. With `prefix`, a right to that prefix is sufficient. */
import { z } from "zod";
import {
  QUERY_TIMEOUT_MAX_MS,
  QUERY_TIMEOUT_MS,
  SEARCH_RESULTS,
  SEARCH_RESULTS_MAX,
} from "../../features/query/query-limits.ts";
import { flag, list, prefixScope, route, text, whole } from "../route.ts";
import { waitQuery } from "../wait-for.ts";

const result = z.object({
  name: z.string(),
  score: z.number().describe("Higher is better."),
  snippet: z.string().describe("An excerpt in plain text. Never insert it as HTML."),
  highlights: list(z.object({ start: z.number(), end: z.number() })).describe(
    "The matching words in `snippet`, as UTF-16 offsets.",
  ),
});

export const searchRoutes = {
  "GET /search": route({
    summary: "Find the documents that contain all given words, best match first",
    right: "read",
    scope: prefixScope,
    query: {
      q: text().describe("The words to find, as plain text."),
      prefix: text().describe("Search only names with this prefix.").optional(),
      typeahead: flag().describe("Let the last word match every word that begins with it.").optional(),
      loose: flag()
        .describe("Also match other word endings, the end of the name, integers, and only some of the words.")
        .optional(),
      limit: whole(1, SEARCH_RESULTS_MAX).describe(`Default ${SEARCH_RESULTS}.`).optional(),
      offset: whole(0, Number.MAX_SAFE_INTEGER).describe("How many results to skip.").optional(),
      waitFor: waitQuery.waitFor,
      timeoutMs: whole(1, QUERY_TIMEOUT_MAX_MS).describe(`Default ${QUERY_TIMEOUT_MS}.`).optional(),
    },
    result: z.object({
      results: list(result),
      total: z.number().describe("The number of matching documents."),
      unreadable: list(z.string()).describe("Names that were not searched, because their content is lost.").optional(),
    }),
    handle: ({ features, query: { q, ...options }, caller, signal }) =>
      features.queries.search(q, { ...options, signal }, caller.user),
  }),
};
