/** Routes that list documents and follow their changes. With `prefix`, a right to that prefix is sufficient. */
import { YarrowError } from "@yarrow/protocol";
import { z } from "zod";
import type { Change } from "../../api/documents.ts";
import {
  ADMIN_CHANGES,
  ADMIN_CHANGES_MAX,
  ADMIN_WAIT_MAX_MS,
  ADMIN_WAIT_MS,
  DOCUMENTS_PAGE,
  DOCUMENTS_PAGE_MAX,
} from "../../base/limits.ts";
import type { LoggedChange } from "../../documents/feed/change-feed.ts";
import { CURSOR } from "../../documents/feed/cursors.ts";
import { pollChanges } from "../../documents/feed/poll-changes.ts";
import { Turns } from "../../documents/feed/turns.ts";
import { isEncrypted } from "../prefix-cursors.ts";
import { flag, hostRoute, list, prefixScope, route, text, whole } from "../route.ts";
import type { RouteContext } from "../route.ts";
import type { HostSources, Sources } from "../sources.ts";
import { fingerprint, incarnation, incomplete, state } from "./documents.ts";

const listed = z.object({
  name: z.string(),
  state,
  incarnation,
  fingerprint,
  bytes: z.number().describe("Stored bytes."),
  changedAt: z.iso.datetime(),
  unreadable: z.literal(true).describe("All of its content is lost.").optional(),
  incomplete,
});

const change = z.object({
  cursor: z.string().describe("Pass this as `since` to resume after this change."),
  name: z.string(),
  kind: z.enum(["update", "delete"]),
  incarnation: z.number(),
  at: z.iso.datetime(),
  updates: list(
    z.object({
      update: z.base64(),
      principal: z.string(),
      source: z.enum(["local", "broadcast", "repair"]),
    }),
  )
    .describe("Left out if `updates=false` was given.")
    .optional(),
});
/** The last line, sent when there are no more changes or the limit is reached. */
export const cutOffSince = z
  .number()
  .describe(
    "In the last line, if the peer is cut off: when it last heard from another writer, in milliseconds since 1970.",
  )
  .optional();

const end = z.object({ cursor: z.string(), cutOffSince });

const polling = {
  since: text().describe("The `cursor` of an earlier line. Default: the current position.").optional(),
  prefix: text().describe("Return only changes to names with this prefix.").optional(),
  updates: flag().describe("Include the Yjs updates. Default true.").optional(),
  limit: whole(1, ADMIN_CHANGES_MAX).describe(`Default ${ADMIN_CHANGES}.`).optional(),
  waitMs: whole(0, ADMIN_WAIT_MAX_MS).describe(`Default ${ADMIN_WAIT_MS}.`).optional(),
};

type PollContext = RouteContext<z.output<z.ZodObject<typeof polling>>, undefined>;

type ListContext = RouteContext<{ readonly prefix?: string | undefined }, undefined, HostSources>;

/** The line that all lists get for a row of the log. It lives as long as the feed keeps that row. */
const listLines = new WeakMap<LoggedChange["row"], z.infer<typeof change>>();

export const listingRoutes = {
  "GET /documents": hostRoute({
    summary: "List documents by name, one page at a time",
    right: "read",
    scope: prefixScope,
    query: {
      prefix: text().describe("List only names with this prefix.").optional(),
      after: text().describe("The `next` value of the previous page.").optional(),
      limit: whole(1, DOCUMENTS_PAGE_MAX).describe(`Default ${DOCUMENTS_PAGE}.`).optional(),
      deleted: flag().describe("Include deleted documents.").optional(),
      cursor: text()
        .describe(
          "A `cursor` of `GET /changes`. A peer that cannot resume it answers 410, so that the pages match that feed. A list across spaces ignores it.",
        )
        .optional(),
    },
    result: z.object({ documents: list(listed), next: z.string().nullable() }),
    handle: async (context) => {
      const { cursor, ...query } = context.query;
      if (cursor !== undefined && hasFeed(context)) await checkCursor(context, cursor);
      const limit = query.limit ?? DOCUMENTS_PAGE;
      const documents = context.peer.documents({ ...query, limit });
      const next = documents.length < limit ? null : (documents.at(-1)?.name ?? null);
      return { documents: documents.map((one) => ({ ...one, changedAt: one.changedAt.toISOString() })), next };
    },
  }),

  "GET /changes": route({
    summary: "Read the change feed after a cursor, one change per line; long-polls if there is none yet",
    right: "read",
    history: (search) => search.get("updates") !== "false",
    scope: prefixScope,
    query: polling,
    result: z.union([change, end]),
    kind: "lines",
    handle: changeLines,
  }),
};

async function* changeLines(context: PollContext): AsyncGenerator<z.infer<typeof change> | z.infer<typeof end>> {
  const { feed, devices, cursors, caller, query, signal, kernel } = context;
  const { prefix = "", updates = true, limit = ADMIN_CHANGES, waitMs = ADMIN_WAIT_MS } = query;
  const isLimited = caller.user !== undefined && prefix !== "";
  try {
    const since = await startOf(context, isLimited);
    const reader = feed.reader(prefix, since);
    const turns = new Turns(devices, { prefix, user: caller.user }, signal);
    const isList = isLimited && !updates;
    for await (const logged of pollChanges(feed, reader, turns, { updates, limit, waitMs, isList, signal }))
      yield isList ? listLineOf(context, logged) : lineFor(context, logged, updates, isLimited);
    // This one is always encrypted afresh, because an equal cursor would show that no other tenant has written.
    const cursor = feed.cursor(reader.after);
    yield {
      cursor: isLimited ? cursors.encrypt(cursor) : cursor,
      cutOffSince: kernel.replica.cutOffSince(kernel.clock()),
    };
  } catch (error) {
    if (!isLimited || !(error instanceof YarrowError) || error.code !== "YARROW_CURSOR_LOST") throw error;
    // The original message contains positions in the peer's log.
    throw new YarrowError(error.code, "the cursor is too old or was not issued by this peer", {
      hint: "Get a new cursor, list the documents again, and follow the changes from that cursor.",
    });
  }
}

/** Errors: YARROW_CURSOR_LOST. */
async function checkCursor(context: ListContext & Sources, since: string): Promise<void> {
  const query = { since, prefix: context.query.prefix, updates: false, limit: 1, waitMs: 0 };
  for await (const _ of changeLines({ ...context, query })) return;
}

/** A list across the spaces of a host has none. */
function hasFeed(context: ListContext): context is ListContext & Sources {
  return "feed" in context;
}

/** The plain cursor to start from. */
async function startOf(
  { cursors, query: { since }, demand }: PollContext,
  isLimited: boolean,
): Promise<string | undefined> {
  if (since === undefined) return undefined;
  if (isEncrypted(since)) return cursors.decrypt(since);
  // Plain cursors can be made up, and trying them would reveal the length of the log.
  if (isLimited && CURSOR.test(since)) await demand("read", { name: undefined });
  return since;
}

function listLineOf(context: PollContext, logged: LoggedChange): z.infer<typeof change> {
  return listLines.getOrInsertComputed(logged.row, () => lineFor(context, logged, false, true));
}

function lineFor(
  { feed, cursors }: PollContext,
  logged: LoggedChange,
  withUpdates: boolean,
  isLimited: boolean,
): z.infer<typeof change> {
  const line = lineOf(feed.changeOf(logged), withUpdates);
  return isLimited ? { ...line, cursor: cursors.encrypt(line.cursor) } : line;
}

/** Converts a change to JSON, with updates in Base64. */
function lineOf({ updates, at, ...rest }: Change, withUpdates: boolean): z.infer<typeof change> {
  const line = { ...rest, at: at.toISOString() };
  if (!withUpdates) return line;
  return {
    ...line,
    updates: updates.map(({ update, ...origin }) => ({ update: update.toBase64(), ...origin })),
  };
}
