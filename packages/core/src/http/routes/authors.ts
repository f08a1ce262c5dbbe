/** The route that shows who wrote which text and which field, and what changed since a version. */
import { z } from "zod";
import { Reply } from "../reply.ts";
import { list, route, text } from "../route.ts";

const position = z.object({ item: z.object({ client: z.number(), clock: z.number() }), assoc: z.number() });

const run = z.object({
  text: z.string(),
  by: z.string().nullable().describe("The user who wrote the text, or null if that is not known for certain."),
  at: z.iso.datetime().nullable().describe("The minute in which the latest part of the text was written."),
  change: z.enum(["added", "removed"]).nullable().describe("With `since`: how the text differs from that version."),
  path: list(z.union([z.number(), z.string()])).describe("The child indexes and map keys from the root to the text."),
  offset: z.number().describe("The index of the first character in that text."),
  start: position.describe("A Yjs relative position, for `Y.createRelativePositionFromJSON`."),
  end: position,
});

const field = z.object({
  path: list(z.union([z.number(), z.string()])).describe("The map keys and indexes from the root to the value."),
  by: z.string().nullable().describe("The user who wrote the value, or null if that is not known for certain."),
  at: z.iso.datetime().nullable().describe("The minute in which the value was written."),
});

export const authorRoutes = {
  "GET /authors/{name}": route({
    summary: "Get a root's text and fields with their authors, optionally compared with a version",
    right: "read",
    history: (search) => search.has("since") || search.has("version"),
    query: {
      root: text().describe("Default: the document's only root.").optional(),
      since: text().describe("The id of a version to compare with.").optional(),
      version: text().describe("The id of a version to read instead of the current content.").optional(),
    },
    result: z.object({
      root: z.string(),
      recording: z.boolean().describe("Whether this peer has the setting `authors` on."),
      runs: list(run),
      fields: list(field).describe("The values in maps and arrays. Absent if there are too many to list.").optional(),
    }),
    handle: async ({ features, name, query }) =>
      new Reply(200, { "content-type": "application/json" }, await features.versions.authorsJson(name, query)),
  }),
};
