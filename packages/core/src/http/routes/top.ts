/** The route behind `yarrow top`. */
import { z } from "zod";
import { LIMIT_NAMES, WATCHED_DOCUMENTS_MAX } from "../../features/usage/index.ts";
import { reportTop } from "../../features/usage/routes.ts";
import { hostRoute, list, whole } from "../route.ts";

const ROWS = 10;

const load = {
  share: z.number().describe("The share of the estimated work, from 0 to 1."),
  opens: z.number().describe("Client sessions that were opened."),
  messages: z.number().describe("Messages from clients, and HTTP requests."),
  receivedBytes: z.number(),
  sentBytes: z.number(),
};

const report = z.object({
  windowMs: z.number().describe("The counts reach back this far, or up to a minute less."),
  documents: list(
    z.object({
      name: z.string(),
      ...load,
      commits: z.number().describe("Commits that changed the document, including changes from other peers."),
    }),
  ),
  users: list(
    z.object({
      user: z.string().nullable(),
      address: z.string().nullable().describe("The address of sessions without a user. Null for HTTP requests."),
      ...load,
    }),
  ),
  limits: list(
    z.object({
      name: z.string(),
      limit: z.enum(LIMIT_NAMES),
      used: z.number(),
      max: z.number(),
      unit: z.enum(["bytes", "count"]),
      share: z.number().describe("From 0.8 on, the status has the problem `limit`."),
    }),
  ),
});

export const topRoutes = {
  "GET /top": hostRoute({
    summary: "List the busiest documents and users, and the documents closest to a limit; for operators only",
    right: "read",
    isForOperators: true,
    query: { limit: whole(1, WATCHED_DOCUMENTS_MAX).describe(`Entries in each list. Default ${ROWS}.`).optional() },
    result: report,
    handle: ({ usages, query }) => reportTop(usages(), query.limit ?? ROWS),
  }),
};
