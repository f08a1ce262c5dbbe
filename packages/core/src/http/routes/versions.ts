/** Routes that save, list and remove named versions. `/past`, `/revert` and `/authors` read, restore and compare them. */
import { z } from "zod";
import type { Version } from "../../api/versions.ts";
import { VERSION_LABEL_MAX } from "../../base/limits.ts";
import { jsonBody, list, route, text, waiting, whole } from "../route.ts";

/** Enough for the longest label with every character escaped. */
const BODY_BYTES_MAX = 8_192;

const version = z.object({
  id: z.string().describe("Valid on every peer."),
  label: z.string(),
  by: z.string().nullable().describe("The user who saved the version, if known."),
  at: z.iso.datetime(),
  fingerprint: z.string().describe("The document's fingerprint when the version was saved."),
  bytes: z.number(),
  kept: z.boolean().describe("True if it holds edits that a deletion had not seen."),
});

export const versionRoutes = {
  "POST /versions/{name}": route({
    summary: "Save a document's current content as a named version",
    right: "write",
    history: () => true,
    conditional: true,
    query: {
      copies: whole(0, 1_000).describe("Wait until this many other peers have the version.").optional(),
      timeoutMs: waiting.optional(),
      principal: text()
        .describe("The user to record. Ignored for authenticated users, who write under their own name.")
        .optional(),
    },
    body: jsonBody(
      z.strictObject({ label: z.string().describe(`1 to ${VERSION_LABEL_MAX} characters.`) }),
      BODY_BYTES_MAX,
    ),
    result: version,
    kind: "long",
    handle: async ({ features, name, query, body: { label }, principal, expects, signal, countBytes }) => {
      const saved = await features.versions.save(name, { ...query, label, principal, expects, signal });
      // The request is small, but it stores the whole document again.
      countBytes(saved.bytes);
      return versionAsJson(saved);
    },
  }),

  "GET /versions/{name}": route({
    summary: "List a document's versions, newest first",
    right: "read",
    history: () => true,
    result: z.object({ versions: list(version) }),
    handle: async ({ features, name }) => ({ versions: (await features.versions.list(name)).map(versionAsJson) }),
  }),

  "DELETE /versions/{name}": route({
    summary: "Remove a version on all peers",
    right: "manage",
    history: () => true,
    query: { version: text().describe("The id of the version.") },
    result: z.object({ removed: z.boolean().describe("False if there was no such version.") }),
    handle: async ({ features, name, query }) => ({ removed: await features.versions.remove(name, query.version) }),
  }),
};

function versionAsJson(saved: Version): z.output<typeof version> {
  return { ...saved, by: saved.by ?? null, at: saved.at.toISOString() };
}
