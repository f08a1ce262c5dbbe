/** The routes of `@yarrow/core/client/collection`. `client/collection-protocol.ts` explains their JSON. */
import {
  DELETED_RECORDS_MAX,
  DIGEST_LENGTH,
  PULL_CHANGES,
  PULL_CURSORS_MAX,
  PUSH_BYTES_MAX,
  PUSH_RESPONSE_BYTES,
  PUSH_WRITES_MAX,
  RECORDS_MAX,
  WRITE_OUTCOMES,
} from "@yarrow/client/wire";
import type { PeerRecord, PullLine, PullRequest, PushResponse, Write, WriteResult } from "@yarrow/client/wire";
import { YarrowError, isAlive } from "@yarrow/protocol";
import { z } from "zod";
import { messageOf } from "../../base/error-message.ts";
import { ADMIN_WAIT_MAX_MS } from "../../base/limits.ts";
import { digestOf, listRows, readRecords } from "../../collections/read-records.ts";
import { writeRecord } from "../../collections/write-record.ts";
import { OTHER_OPERATIONS } from "../../scopes/operations.ts";
import { HttpError, errorBody, errorReply, isInternal } from "../error-reply.ts";
import { jsonBody, list, prefixScope, route, text, whole } from "../route.ts";
import type { RouteContext } from "../route.ts";

type Context<Body = unknown> = RouteContext<
  { readonly prefix?: string | undefined; readonly waitMs?: number | undefined },
  Body
>;

/** A device can exceed the limit on records by the changes that it receives before it notices. */
const PULL_BYTES_MAX = 2 * (RECORDS_MAX + DELETED_RECORDS_MAX) * DIGEST_LENGTH;
/** The outcomes of a write that fails with these HTTP statuses. Any other failure may pass. */
const REFUSALS: Readonly<Record<number, WriteResult["outcome"]>> = {
  400: "invalid",
  401: "denied",
  403: "denied",
  413: "too-large",
};

const prefix = text().describe("The collection's prefix.").optional();
const count = z.int().nonnegative();
const record = z.object({
  name: z.string(),
  incarnation: z.number(),
  digest: z.string(),
  state: z.base64().describe("The whole document as a Yjs update. Missing if it is deleted.").optional(),
});
const write = z.strictObject({
  name: z.string(),
  incarnation: count.describe("The incarnation that the device had."),
  base: z.string().describe("The whole document before the write, as a Yjs update in Base64."),
  update: z.string().describe("The edit, as a Yjs update in Base64.").optional(),
  client: count.describe("The Yjs client id of the edit.").optional(),
  creator: count.describe("The Yjs client id of the unconfirmed edit that has created the record.").optional(),
  delete: z.boolean().describe("Delete the record. It applies only without `update`.").optional(),
});

export const collectionRoutes = {
  "POST /changes": route({
    summary: "Read the documents that a collection lacks or that have changed, in batches, one per line",
    right: "read",
    scope: prefixScope,
    query: {
      prefix,
      waitMs: whole(0, ADMIN_WAIT_MAX_MS).describe("How long to wait for a change. Default 0.").optional(),
    },
    body: jsonBody(
      z.strictObject({
        since: z
          .array(z.string())
          .max(PULL_CURSORS_MAX)
          .describe("Cursors of earlier responses. The peer uses the first that it has issued.")
          .optional(),
        digests: z.string().describe("Without `since`: the digests that the device has, concatenated.").optional(),
      }),
      PULL_BYTES_MAX,
    ),
    result: z.object({
      records: list(record),
      cursor: z.string().describe("Only in the last line.").optional(),
      replaces: z.number().describe("The position in `since` of the cursor that was used.").optional(),
      unmatched: list(z.number()).describe("The positions of the digests that this peer does not have.").optional(),
    }),
    kind: "lines",
    handle: pull,
  }),

  "POST /documents": route({
    summary: "Save the writes of a collection. Each needs the right to write to its name, and a deletion to manage it",
    right: "read",
    scope: prefixScope,
    query: { prefix },
    body: jsonBody(z.strictObject({ writes: z.array(write).max(PUSH_WRITES_MAX) }), PUSH_BYTES_MAX),
    result: z.object({
      results: list(z.object({ outcome: z.enum(WRITE_OUTCOMES), message: z.string().optional() })),
      records: list(record),
    }),
    handle: push,
  }),
};

async function* pull(context: Context<PullRequest>): AsyncGenerator<PullLine> {
  assertReady(context);
  countSession(context);
  const { since, digests = "" } = context.body;
  yield* since === undefined ? compare(context, digests) : follow(context, since);
}

async function* compare(context: Context, digests: string): AsyncGenerator<PullLine> {
  const { collections, feed, cursors, names, query } = context;
  const { prefix = "" } = query;
  if (digests.length % DIGEST_LENGTH !== 0)
    throw new HttpError(400, `digests must be a multiple of ${DIGEST_LENGTH} characters, not ${digests.length}`);
  // Take the cursor first, so that the feed repeats every change that happens during the comparison.
  const cursor = cursors.encrypt(feed.cursor());
  let living = 0;
  for await (const rows of listRows(collections, prefix)) {
    living += rows.filter(({ name, incarnation }) => isAlive(incarnation) && names.has(name)).length;
    if (living > RECORDS_MAX) {
      const message = `a collection can have at most ${RECORDS_MAX} records, and ${JSON.stringify(prefix)} has more`;
      throw new HttpError(413, message, {}, "Use a longer prefix.");
    }
  }
  const given = Array.from({ length: digests.length / DIGEST_LENGTH }, (_, index) =>
    digests.slice(index * DIGEST_LENGTH, (index + 1) * DIGEST_LENGTH),
  );
  const unseen = new Set(given);
  for await (const rows of listRows(collections, prefix)) {
    const changed = rows.filter((row) => names.has(row.name) && !unseen.delete(digestOf(row))).map(({ name }) => name);
    for await (const records of read(context, changed)) yield { records };
  }
  yield { records: [], cursor, unmatched: given.flatMap((digest, index) => (unseen.has(digest) ? index : [])) };
}

async function* follow(context: Context, given: readonly string[]): AsyncGenerator<PullLine> {
  const { feed, cursors, query, signal } = context;
  const { prefix = "", waitMs = 0 } = query;
  const changed = new Set<string>();
  const replaces = given.findIndex((cursor) => isOwnCursor(context, cursor));
  let last = "";
  try {
    const since = cursors.decrypt(given[replaces] ?? "");
    for await (const line of feed.poll({ since, prefix, updates: false, limit: PULL_CHANGES, waitMs, signal })) {
      if ("name" in line) changed.add(line.name);
      last = line.cursor;
    }
  } catch (error) {
    if (!(error instanceof YarrowError) || error.code !== "YARROW_CURSOR_LOST") throw error;
    // The original message contains positions in the peer's log.
    throw new YarrowError(error.code, "the cursor is too old or was not issued by this peer", {
      hint: "Compare the digests again.",
    });
  }
  for await (const records of read(context, changed)) if (records.length > 0) yield { records };
  yield { records: [], cursor: cursors.encrypt(last), replaces };
}

function isOwnCursor({ cursors }: Context, cursor: string): boolean {
  try {
    cursors.decrypt(cursor);
    return true;
  } catch {
    return false;
  }
}

/** The writes to one name run in order, and those to different names share their commits. */
async function push(context: Context<{ readonly writes: readonly Write[] }>): Promise<PushResponse> {
  const { writes } = context.body;
  const { prefix = "" } = context.query;
  const foreign = writes.find(({ name }) => !name.startsWith(prefix));
  if (foreign !== undefined)
    throw new HttpError(400, `${JSON.stringify(foreign.name.slice(0, 80))} does not start with the prefix`);
  assertReady(context);
  context.collections.writer.check(prefix);
  const results = new Map<Write, WriteResult>();
  const changed = new Set<string>();
  const saveInOrder = async (own: readonly Write[]): Promise<void> => {
    for (const one of own) {
      const result = await save(context, one).catch((error: unknown) => failureOf(context, error));
      results.set(one, result);
      if (result.outcome === "saved" || result.outcome === "outdated") changed.add(one.name);
      if (result.outcome !== "saved") return;
    }
  };
  await Promise.all([...Map.groupBy(writes, ({ name }) => name).values()].map(saveInOrder));
  const records: PeerRecord[] = [];
  let bytes = 0;
  for await (const batch of read(context, changed)) {
    records.push(...batch);
    bytes += batch.reduce((sum, { state = "" }) => sum + state.length, 0);
    if (bytes < PUSH_RESPONSE_BYTES) continue;
    // A device drops an edit that is saved, so it must get the record in the same response.
    for (const { name } of records) changed.delete(name);
    for (const one of writes) if (changed.has(one.name)) results.delete(one);
    break;
  }
  return { results: writes.map((one) => results.get(one) ?? { outcome: "skipped" }), records };
}

/** A grant for a prefix vouches only for reading, so each name is authorized by itself. */
async function save(context: Context, one: Write): Promise<WriteResult> {
  const { collections, demand, names, principal: user, signal } = context;
  const { name } = one;
  context.enter(OTHER_OPERATIONS.edit, name);
  await demand(one.delete ? "manage" : "write", { name });
  await context.load?.(name, signal);
  const may = (right: "write" | "manage", other: string): Promise<boolean> =>
    demand(right, { name: other }).then(
      () => true,
      (error: unknown) => (REFUSALS[errorReply(error).status] === "denied" ? false : Promise.reject(error)),
    );
  return writeRecord(collections, one, {
    user,
    signal,
    mayWrite: (other) => may("write", other),
    mayDelete: async (other) => names.has(other) && (await may("manage", other)),
  });
}

function failureOf({ caller, signal, log }: Context, error: unknown): WriteResult {
  signal.throwIfAborted();
  if (error instanceof YarrowError && error.code === "YARROW_FOLLOWER") throw error;
  if (isInternal(error))
    log({ level: "error", message: "a write of a collection failed", fields: { error: messageOf(error) } });
  const message = errorBody(error, caller.user !== undefined).error;
  return { outcome: REFUSALS[errorReply(error).status] ?? "later", message };
}

function read({ collections, log }: Context, names: Iterable<string>): AsyncGenerator<PeerRecord[]> {
  return readRecords(collections, names, (name, error) => {
    const message = "left a document out of a collection, because it cannot be read";
    log({ level: "warn", message, fields: { name, error: messageOf(error) } });
  });
}

/** A peer in its initial sync lacks most records, and devices would upload them. */
function assertReady({ collections, names, query: { prefix = "" } }: Context): void {
  if (names.excludes(prefix)) throw names.refusal(prefix);
  const reason = collections.replica.notYet();
  if (reason !== undefined) throw new HttpError(503, reason, { "retry-after": "1" });
}

/** A collection has one such request open at a time. */
function countSession({ collections: { users }, caller: { user }, signal }: Context): void {
  if (users === undefined || user === undefined) return;
  signal.throwIfAborted();
  const refusal = users.refuseSession({ user, access: "read" }, "");
  if (refusal !== undefined) throw new HttpError(429, refusal, { "retry-after": "30" });
  users.opened(user);
  signal.addEventListener("abort", () => users.closed(user), { once: true });
}
