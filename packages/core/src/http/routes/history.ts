/** Routes for point-in-time reads, change history and revert. */
import type { Incarnation } from "@yarrow/protocol";
import { z } from "zod";
import { HISTORY_PAGE, HISTORY_PAGE_MAX } from "../../base/limits.ts";
import { DETAIL } from "../../documents/describe.ts";
import { rootsJson } from "../../documents/packed-roots.ts";
import type { DescribedPast, PastAspect } from "../../features/history/index.ts";
import { HttpError } from "../error-reply.ts";
import { Reply, objectReply } from "../reply.ts";
import { choice, list, route, text, waiting, whole } from "../route.ts";
import { MARKDOWN, TEXT, contentReply, isRichFormat } from "./content.ts";
import { asKind, roots, textOf } from "./documents.ts";

const incarnation = z.number() as unknown as z.ZodType<Incarnation>;
const instant = z.iso.datetime();
const sometime = instant.nullable();
/** The largest time that a JavaScript Date can represent. */
const DATE_MAX = 8_640_000_000_000_000;
const wanted = whole(-DATE_MAX, DATE_MAX).describe(
  "Milliseconds since 1970, or if negative, that many milliseconds ago.",
);

const version = text().describe("The id of a named version, instead of `at`.").optional();

const change = z.object({
  at: instant,
  from: instant,
  kind: z.enum(["created", "recreated", "changed", "deleted"]),
  incarnation,
  batches: z.number(),
  updates: z.number(),
  bytes: z.number(),
  writers: list(
    z.object({
      principal: z.string(),
      source: z.enum(["local", "broadcast", "repair"]),
      updates: z.number(),
      bytes: z.number(),
    }),
  ),
  damaged: z.number(),
});

export const historyRoutes = {
  "GET /past/{name}": route({
    summary: "Read a document as it was at a point in time, in a named version or at a base",
    right: "read",
    history: () => true,
    query: {
      at: wanted.optional(),
      version: text().describe("The id of a named version, or a base, instead of `at`.").optional(),
      format: choice("json", "text", "markdown", "prosemirror", "delta").describe("Default json.").optional(),
      ...asKind,
    },
    otherTypes: [TEXT, MARKDOWN],
    result: z.object({
      name: z.string(),
      at: instant,
      state: z.enum(["alive", "deleted", "absent"]),
      incarnation,
      fingerprint: z.string(),
      contentDigest: z.string(),
      roots,
      changedAt: sometime,
      firstAt: sometime.describe("For an absent document: when it was later created, if it was."),
      whole: z.boolean().describe("False if content is missing because log rows were damaged."),
      update: z.base64(),
    }),
    handle: async ({ features, name, query: { format, root, kind, formatting, ...when } }) => {
      const as = root !== undefined && kind !== undefined ? { root, kind } : undefined;
      const target = targetOf(when);
      const read = <Some extends PastAspect>(...aspects: readonly Some[]): Promise<DescribedPast<Some>> =>
        typeof target === "string"
          ? features.versions.show(name, target, { aspects, as, formatting })
          : features.history.show(name, target, { aspects, as, formatting });
      if (isRichFormat(format))
        return contentReply(await features.content.renderPast(await read("update"), { ...when, root, format }));
      if (format === "text") {
        const past = await read("roots", "update");
        const hasRoot = Object.keys(past.roots).some((each) => each === (root ?? each));
        const body = hasRoot
          ? textOf(past, root)
          : (await features.content.renderPast(past, { ...when, root, format })).text;
        return new Reply(200, { "content-type": `${TEXT}; charset=utf-8`, "x-content-type-options": "nosniff" }, body);
      }
      const past = await read(...DETAIL);
      return objectReply({
        name: past.name,
        at: past.at.toISOString(),
        state: past.state,
        incarnation: past.incarnation,
        fingerprint: past.fingerprint,
        contentDigest: past.contentDigest,
        roots: rootsJson(past.roots),
        changedAt: past.changedAt?.toISOString() ?? null,
        firstAt: past.firstAt?.toISOString() ?? null,
        whole: past.whole,
        update: past.update.toBase64(),
      });
    },
  }),

  "GET /history/{name}": route({
    summary: "List a document's changes, newest first, one page at a time",
    right: "read",
    history: () => true,
    query: {
      limit: whole(1, HISTORY_PAGE_MAX).describe(`Default ${HISTORY_PAGE}.`).optional(),
      before: whole(0, Number.MAX_SAFE_INTEGER).describe("The `next` value of the previous page.").optional(),
      togetherMs: whole(0, DATE_MAX)
        .describe("Group changes within this interval into one entry. Default one minute.")
        .optional(),
    },
    result: z
      .object({
        entries: list(change),
        next: z.number().nullable(),
        since: sometime.describe("The start of the history window, or null if no history has expired."),
      })
      .nullable(),
    handle: async ({ features, name, query }) => {
      const found = await features.history.history(name, query);
      if (found === undefined) return null;
      const { entries, next, since } = found;
      return {
        entries: entries.map(({ at, from, ...rest }) => ({
          ...rest,
          at: at.toISOString(),
          from: from.toISOString(),
        })),
        next: next ?? null,
        since: since?.toISOString() ?? null,
      };
    },
  }),

  "POST /revert/{name}": route({
    summary: "Revert a document to a point in time or a named version, as a new edit",
    right: "manage",
    history: () => true,
    conditional: true,
    query: {
      at: wanted.optional(),
      version,
      copies: whole(0, 1_000).describe("Wait until this many other peers have the write.").optional(),
      timeoutMs: waiting.optional(),
      principal: text()
        .describe("The author to record. Ignored for authenticated users, who write under their own name.")
        .optional(),
    },
    result: z.object({
      changed: z.boolean().describe("False if the document already had that content."),
      recreated: z.boolean().describe("True if the document had been deleted."),
    }),
    kind: "long",
    handle: ({ features, name, query, by, principal, expects, signal }) => {
      const target = targetOf(query);
      const options = { copies: query.copies, timeoutMs: query.timeoutMs, by, principal, expects, signal };
      return typeof target === "string"
        ? features.conflicts.restoreVersion(name, target, options)
        : features.history.revert(name, target, options);
    },
  }),
};

/** The time or the version id that the request gives. */
function targetOf(query: { readonly at?: number | undefined; readonly version?: string | undefined }): number | string {
  const target = query.at ?? query.version;
  if (target !== undefined && (query.at === undefined || query.version === undefined)) return target;
  throw new HttpError(400, "give either the parameter at or the parameter version");
}
