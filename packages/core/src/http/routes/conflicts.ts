/** Routes that list, restore and dismiss conflicts. A user without `history` gets only their own, and joined words. */
import { z } from "zod";
import type { Conflict } from "../../api/conflicts.ts";
import { DOCUMENTS_PAGE_MAX } from "../../base/limits.ts";
import { rootsJson } from "../../documents/packed-roots.ts";
import { conflictNotFound, visibleTo, withoutRemoved } from "../../features/conflicts/index.ts";
import { checkExpectation } from "../conditions.ts";
import { errorReply } from "../error-reply.ts";
import { objectReply } from "../reply.ts";
import { list, prefixScope, route, text, waiting, whole } from "../route.ts";
import type { Caller, RouteContext } from "../route.ts";
import { roots } from "./documents.ts";

/** Documents on a page, each of which may have a thousand conflicts. */
const PAGE = 100;

const position = z.object({ item: z.object({ client: z.number(), clock: z.number() }), assoc: z.number() });

const word = z.object({
  group: z.string().describe("The same for all sides of the word. Restoring or dismissing one closes all."),
  text: z.string().nullable().describe("This side's word. Null if it is incomplete, or the caller may not see it."),
  current: z.string().describe("What the document shows between `from` and `to`."),
  from: position.describe("A Yjs relative position, for `Y.createRelativePositionFromJSON`."),
  to: position,
  quotes: list(z.string().nullable()).describe("The users who wrote the characters of `text` that are now deleted."),
});

const conflict = z.object({
  id: z.string().describe("The same on every peer."),
  name: z.string(),
  kind: z.enum(["overwritten", "orphaned", "deleted"]),
  root: z.string().nullable(),
  path: list(z.union([z.string(), z.number()]))
    .nullable()
    .describe("Keys and indexes from the root. Null if it is unknown."),
  value: z.unknown().describe("The hidden content. With `version`, a list of `{ root, path, value }`."),
  current: z.unknown().describe("The value at `path` now, if there is one of at most 16 KiB.").optional(),
  changes: list(
    z.object({
      root: z.string(),
      path: list(z.union([z.string(), z.number()])),
      value: z.unknown().describe("The new value. Absent if the key is removed.").optional(),
      current: z.unknown().describe("The value that it replaces, if there is one.").optional(),
    }),
  )
    .describe("What restoring would change in maps and arrays.")
    .optional(),
  text: z.string().describe("The hidden content as plain text."),
  by: z.string().nullable().describe("The user who wrote it, if known."),
  at: z.iso.datetime(),
  version: z.string().describe("The version that holds it, if the whole document was kept.").optional(),
  word: word.describe("Set if it is one side of a word that two sides have changed at once.").optional(),
  unlisted: z.number().describe("Set if it only says that at least this many more words were joined.").optional(),
});

const unreadable = list(z.string())
  .describe("Documents that may have further conflicts, which this peer cannot read. Absent if there are none.")
  .optional();

const chosen = text().describe("The id of the conflict.");

export const conflictRoutes = {
  "GET /conflicts/{name}": route({
    summary: "List the content of a document that concurrent edits have hidden",
    right: "read",
    history: (search) => search.has("preview"),
    query: {
      preview: text()
        .describe("A conflict's id. Also return `roots` as restoring it would leave them. It needs the history right.")
        .optional(),
    },
    result: z.object({
      conflicts: list(conflict),
      unreadable,
      roots: roots.describe("With `preview`. They are read as with `formatting=true`.").optional(),
    }),
    handle: async ({ peer, features, name, caller, query: { preview } }) => {
      const found = await peer.conflicts({ name });
      const listing = { conflicts: shownTo(caller, found), ...ifAny(found.unreadable) };
      if (preview === undefined) return listing;
      return objectReply({ ...listing, roots: rootsJson(await features.conflicts.preview(name, preview)) });
    },
  }),

  "GET /conflicts": route({
    summary: "List the open conflicts of all documents, by name",
    right: "read",
    scope: prefixScope,
    query: {
      prefix: text().describe("List only names with this prefix.").optional(),
      after: text().describe("The `next` of the previous page.").optional(),
      limit: whole(1, DOCUMENTS_PAGE_MAX).describe(`The most documents on a page. Default ${PAGE}.`).optional(),
    },
    result: z.object({
      conflicts: list(conflict),
      next: z.string().nullable().describe("Null on the last page."),
      unreadable,
    }),
    handle: async ({ peer, caller, query: { limit = PAGE, prefix = "", after } }) => {
      const found = await peer.conflicts({ prefix, after, limit });
      const isFull = new Set(found.map(({ name }) => name)).size === limit;
      return {
        conflicts: shownTo(caller, found),
        next: isFull ? found.at(-1)!.name : null,
        ...ifAny(found.unreadable),
      };
    },
  }),

  "POST /conflicts/{name}": route({
    summary: "Restore the content of a conflict, as a new edit",
    right: "write",
    conditional: true,
    query: {
      conflict: chosen,
      copies: whole(0, 1_000).describe("Wait until this many other peers have the edit.").optional(),
      timeoutMs: waiting.optional(),
      principal: text()
        .describe("The user to record. Ignored for authenticated users, who write under their own name.")
        .optional(),
    },
    result: z.object({ restored: z.literal(true) }),
    kind: "long",
    handle: async (context) => {
      const { peer, features, caller, name, expects, by, principal, signal } = context;
      const { conflict: id, ...options } = context.query;
      const found = await find(context, id);
      if (found === undefined && !features.conflicts.isClosedRival(name, id, caller)) throw conflictNotFound(name, id);
      checkExpectation(expects, peer, name);
      // The request is small, but it writes the content again.
      context.countBytes(Buffer.byteLength(found?.word?.text ?? found?.text ?? ""));
      await features.conflicts.restore(name, id, { ...options, expects, by, principal, signal }, caller);
      return { restored: true as const };
    },
  }),

  "DELETE /conflicts": route({
    summary: "Dismiss the overwritten values of one field in many documents. Each needs the right to write to it",
    right: "read",
    scope: prefixScope,
    query: {
      prefix: text().describe("Only names with this prefix.").optional(),
      field: text().describe("The last key of the conflicts' `path`."),
    },
    result: z.object({
      dismissed: z.number().describe("The number of conflicts."),
      denied: z
        .number()
        .describe("The number of documents that keep theirs, because the caller may not write to them."),
      unreadable,
    }),
    kind: "long",
    handle: async ({ features, caller, demand, query, signal }) => {
      const refusals: unknown[] = [];
      const { dismissed, unreadable: skipped } = await features.conflicts.dismissReadable(query, caller, (name) => {
        signal.throwIfAborted();
        return demand("write", { name }).catch((error: unknown) => {
          if (errorReply(error).status !== 403) throw error;
          return void refusals.push(error);
        });
      });
      if (dismissed === 0 && refusals.length > 0) throw refusals[0];
      return { dismissed, denied: refusals.length, ...ifAny(skipped) };
    },
  }),

  "DELETE /conflicts/{name}": route({
    summary: "Dismiss a conflict on all peers, and discard its content",
    right: "write",
    conditional: true,
    query: { conflict: chosen },
    result: z.object({ dismissed: z.boolean().describe("False if there was no such conflict.") }),
    handle: async (context) => {
      const { peer, name, caller, query, expects } = context;
      const found = caller.history === false ? await find(context, query.conflict) : {};
      const mayDismiss = found !== undefined && !("unlisted" in found);
      checkExpectation(expects, peer, name);
      return { dismissed: mayDismiss && (await peer.dismissConflict(name, query.conflict)) };
    },
  }),
};

function ifAny(names: readonly string[] = []): { unreadable?: readonly string[] } {
  return names.length === 0 ? {} : { unreadable: names };
}

function shownTo(caller: Caller, conflicts: readonly Conflict[]): z.output<typeof conflict>[] {
  return visibleTo(caller, conflicts).map((one) => ({ ...withoutRemoved(caller, one), at: one.at.toISOString() }));
}

async function find(
  { peer, name, caller }: RouteContext<unknown, unknown>,
  id: string,
): Promise<z.output<typeof conflict> | undefined> {
  return shownTo(caller, await peer.conflicts({ name })).find((one) => one.id === id);
}
