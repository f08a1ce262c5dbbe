/** The routes of `@yarrow/client/collection`. Its `wire/collection-protocol.ts` explains their JSON. */
import {
  JOINED_EDITS_MAX,
  PUSH_BYTES_MAX,
  PUSH_RESPONSE_BYTES,
  PUSH_WRITES_MAX,
  WRITE_OUTCOMES,
} from "@yarrow/client/wire";
import type { PeerRecord, PullRequest, PushResponse, Write, WriteResult } from "@yarrow/client/wire";
import { YarrowError } from "@yarrow/protocol";
import { z } from "zod";
import { nextTurn } from "../../base/time/background.ts";
import { messageOf } from "../../base/errors/error-message.ts";
import { ADMIN_WAIT_MAX_MS } from "../../base/limits.ts";
import { clusterTag } from "../../store/metadata/cluster-tag.ts";
import { WriteRefusedError } from "../../documents/evicted.ts";
import { OPEN_GRANT_MS } from "../../documents/feed/feed-limits.ts";
import { Turns } from "../../documents/feed/turns.ts";
import {
  TooManyRecordsError,
  admitRefill,
  contentLength,
  joinWrites,
  pull,
  readRecords,
  withoutPositions,
  writeRecord,
} from "../../features/collections/routes.ts";
import type { Copies, Pull } from "../../features/collections/index.ts";
import { OTHER_OPERATIONS } from "../../scopes/operations.ts";
import { ExpiredError, HttpError, errorBody, errorReply, isInternal } from "../error-reply.ts";
import { actorOf, jsonBody, list, partQuery, prefixScope, route, text, whole } from "../route.ts";
import type { RouteContext } from "../route.ts";
import { cutOffSince } from "./listing.ts";
import { assertInPrefix, known, parsePull, pullBody } from "./pull-body.ts";

type Context<Body = unknown> = RouteContext<
  { readonly prefix?: string | undefined; readonly name?: string | undefined; readonly waitMs?: number | undefined },
  Body
>;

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
  state: z.base64().describe("The whole document as a Yjs update. Missing if it is deleted or announced.").optional(),
  difference: z.base64().describe("Instead of `state`: the part of it that `known` lacks.").optional(),
});
const cluster = z.string().describe("An opaque name of the cluster that the content is from.").optional();
const follower = z.literal(true).describe("The content is from a follower, which records no conflicts.").optional();
const copyFates = z
  .object({ deleted: list(z.number()), erased: list(z.number()), unchecked: list(z.number()) })
  .describe("The positions of the `copies` that have ended, and of those that the caller may not read here.")
  .optional();
const write = z.strictObject({
  name: z.string(),
  incarnation: count.describe("The incarnation that the device had."),
  base: z.string().describe("The whole document before the write, as a Yjs update in Base64.").optional(),
  known,
  cluster,
  follower,
  update: z.string().describe("The edit, as a Yjs update in Base64.").optional(),
  client: count.describe("The Yjs client id of the edit.").optional(),
  clients: z.array(count).max(JOINED_EDITS_MAX).describe("All of them, if it joins several edits.").optional(),
  creator: count.describe("The Yjs client id of the unconfirmed edit that has created the record.").optional(),
  delete: z.boolean().describe("Delete the record. It applies only without `update`.").optional(),
  drafts: z
    .array(z.uint32())
    .max(JOINED_EDITS_MAX)
    .describe("With `delete`: the Yjs client ids of a new record that may still be on its way.")
    .optional(),
});
const pushBody = jsonBody(z.strictObject({ writes: z.array(write).max(PUSH_WRITES_MAX) }), PUSH_BYTES_MAX);

export const collectionRoutes = {
  "POST /changes": route({
    summary: "Read the documents that a collection lacks or that have changed, in batches, one per line",
    right: "read",
    isRead: true,
    grantMsMax: OPEN_GRANT_MS,
    scope: (search) => (search.has("name") ? { name: search.get("name")! } : prefixScope(search)),
    query: {
      prefix,
      name: text().describe("Only with `copies`: a document that the caller may read.").optional(),
      waitMs: whole(0, ADMIN_WAIT_MAX_MS).describe("How long to wait for a change. Default 0.").optional(),
      ...partQuery,
    },
    body: { ...pullBody, takesParts: true },
    result: z.object({
      records: list(record),
      total: z.number().describe("Once in a comparison: the number of records in the collection.").optional(),
      tooLarge: z.string().describe("Ends the response if too many records match `where`.").optional(),
      outside: list(z.string()).describe("The changed names in `held` that are deleted or fail `where`.").optional(),
      unseen: list(z.string())
        .describe("The wanted copies that have content which their deletion or rename had not seen.")
        .optional(),
      skipped: list(z.string())
        .describe(
          "The records that are left out because their reads time out. Ask for one when it is no longer listed.",
        )
        .optional(),
      ended: list(record.pick({ name: true, incarnation: true }))
        .describe("The names under which a document has ever ended.")
        .optional(),
      cluster,
      follower,
      completeMs: z
        .number()
        .describe("How long before the request the peer equalled all known writers. Missing if one is away or differs.")
        .optional(),
      conflicts: z
        .object({ tag: z.string(), all: z.boolean(), counts: list(z.object({ name: z.string(), count: z.number() })) })
        .describe("The conflict counts that have changed, or all that are not 0.")
        .optional(),
      cursor: z.string().describe("Only in the last line of an answer.").optional(),
      sentAt: z.number().describe("With `cursor`, in a response that stays open: the peer's time in ms.").optional(),
      cutOffSince,
      replaces: z.number().describe("The position in `since` of the cursor that was used.").optional(),
      unmatched: list(z.number()).describe("The positions of the digests that this peer does not have.").optional(),
      refill: z
        .union([z.literal("any"), list(z.string())])
        .describe("The other clusters whose records this one takes back from devices.")
        .optional(),
      fates: copyFates,
    }),
    kind: "lines",
    handle: (context) => answer(context, pullOf(context)),
  }),

  "POST /documents": route({
    summary: "Save the writes of a collection. Each needs the right to write to its name, and a deletion to manage it",
    right: "read",
    scope: prefixScope,
    query: { prefix, ...partQuery },
    body: { ...pushBody, takesParts: true },
    result: z.object({
      results: list(
        z.object({
          outcome: z.enum(WRITE_OUTCOMES),
          message: z.string().optional(),
          erased: z.boolean().optional(),
          kept: z.boolean().optional(),
        }),
      ),
      records: list(record),
      cluster,
    }),
    handle: push,
  }),
};

function pullOf(context: Context<PullRequest & { readonly copies?: Copies["copies"] | undefined }>): Pull {
  const { body, query } = context;
  const { copies } = body;
  // The right to one name must never reach the reads of a prefix.
  if ((copies === undefined) !== (query.name === undefined))
    throw new HttpError(400, "the parameter name and the field copies must be given together");
  assertReady(context);
  if (copies !== undefined) return { kind: "copies", copies, mayRead: (name) => mayRead(context, name) };
  countSession(context);
  return parsePull(body, query.prefix ?? "", query.waitMs ?? 0);
}

async function* answer(context: Context, request: Pull): ReturnType<typeof pull> {
  const { feed, devices, names, cursors, log, caller, signal, refusesUsers, isRouted } = context;
  const { collections, records } = context.features;
  const { prefix = "" } = context.query;
  const turns = new Turns(devices, { prefix, user: caller.user }, signal);
  const parts = { collections, records, feed, devices, names, cursors, log, prefix, caller, signal, turns };
  const isServing = (): boolean => isRouted() && !refusesUsers() && collections.replica.notYet() === undefined;
  try {
    yield* pull(parts, request, { push: context.push, isServing });
  } catch (error) {
    throw error instanceof TooManyRecordsError
      ? new HttpError(413, error.message, {}, error.hint)
      : withoutPositions(error);
  }
}

function mayRead({ check }: Context, name: string): Promise<boolean> {
  return check("read", { name }).then(
    () => true,
    (error: unknown) =>
      error instanceof HttpError && [401, 403].includes(error.status) ? false : Promise.reject(error),
  );
}

/** The writes to one name run in order, and those to different names share their commits. */
async function push(context: Context<{ readonly writes: readonly Write[] }>): Promise<PushResponse> {
  const { writes } = context.body;
  const { prefix = "" } = context.query;
  assertInPrefix(
    prefix,
    writes.map(({ name }) => name),
  );
  assertReady(context);
  context.kernel.writer.check(prefix);
  const results = new Map<Write, WriteResult>();
  const changed = new Set<string>();
  const saveInOrder = async (own: readonly Write[]): Promise<void> => {
    for (const { write: one, sources } of joinWrites(own)) {
      const result = await save(context, one).catch((error: unknown) => failureOf(context, error));
      for (const source of sources) results.set(source, result);
      if (["saved", "outdated", "deleted"].includes(result.outcome)) changed.add(one.name);
      if (result.outcome !== "saved") return;
    }
  };
  await Promise.all([...Map.groupBy(writes, ({ name }) => name).values()].map(saveInOrder));
  const records: PeerRecord[] = [];
  let bytes = 0;
  const states = new Map(writes.flatMap((one) => (one.known ? [[one.name, one.known]] : [])));
  // A device drops an edit that is saved, so it must get the record in the same response, or send the edit again.
  const onFailure = (name: string, error: unknown): void => {
    const { message } = failureOf(context, error);
    for (const one of writes) if (one.name === name) results.set(one, { outcome: "later", message });
    changed.delete(name);
  };
  const reading = { log: context.log, pause: nextTurn, onFailure };
  for await (const batch of readRecords(context.features.collections, changed, states, reading)) {
    records.push(...batch);
    bytes += batch.reduce((sum, one) => sum + contentLength(one), 0);
    if (bytes < PUSH_RESPONSE_BYTES) continue;
    for (const { name } of records) changed.delete(name);
    for (const one of writes) if (changed.has(one.name)) results.delete(one);
    break;
  }
  await context.kernel.synced();
  const cluster = clusterTag(context.kernel.store);
  return { results: writes.map((one) => results.get(one) ?? { outcome: "skipped" }), records, cluster };
}

/** A grant for a prefix vouches only for reading, so each name is authorized by itself. */
async function save(context: Context, one: Write): Promise<WriteResult> {
  const { kernel, demand, names, principal: user, signal } = context;
  const { collections, loader } = context.features;
  const { name } = one;
  context.enter(OTHER_OPERATIONS.edit, name);
  const by = actorOf(await demand(one.delete ? "manage" : "write", { name }), user);
  await kernel.synced();
  const isRefill = admitRefill(collections, context.query.prefix ?? "", one);
  await loader?.loadToEdit(name, signal);
  const may = (right: "write" | "manage", other: string): Promise<typeof right | false> =>
    demand(right, { name: other }).then(
      (caller) => actorOf(caller, user).access,
      (error: unknown) => (isDenial(error) ? false : Promise.reject(error)),
    );
  return writeRecord(collections, one, {
    user,
    by,
    signal,
    isRefill,
    mayWrite: (other) => may("write", other),
    mayDelete: async (other) => names.has(other) && (await may("manage", other)) !== false,
  });
}

function isDenial(error: unknown): boolean {
  return !(error instanceof ExpiredError) && REFUSALS[errorReply(error).status] === "denied";
}

function failureOf({ caller, signal, log }: Context, error: unknown): WriteResult {
  signal.throwIfAborted();
  if (error instanceof YarrowError && error.code === "YARROW_FOLLOWER") throw error;
  // The token has expired since the request began. That says nothing about this write, which a new token may save.
  if (error instanceof ExpiredError) throw error;
  if (error instanceof WriteRefusedError) return { outcome: "invalid", message: error.reason };
  if (isInternal(error))
    log({ level: "error", message: "a write of a collection failed", fields: { error: messageOf(error) } });
  const message = errorBody(error, caller.user !== undefined).error;
  return { outcome: REFUSALS[errorReply(error).status] ?? "later", message };
}

/** A peer in its initial sync lacks most records, and devices would upload them. */
function assertReady({ kernel, names, query: { prefix = "" } }: Context): void {
  if (names.excludes(prefix)) throw names.refusal(prefix);
  const reason = kernel.replica.notYet();
  if (reason !== undefined) throw new HttpError(503, reason, { "retry-after": "1" });
}

/** A collection has one such request open at a time. */
function countSession({ features, caller: { user }, signal }: Context): void {
  const { users } = features.collections;
  if (users === undefined || user === undefined) return;
  signal.throwIfAborted();
  const refusal = users.refuseSession({ user, access: "read" }, "");
  if (refusal !== undefined) throw new HttpError(429, refusal, { "retry-after": "30" });
  users.opened(user);
  signal.addEventListener("abort", () => users.closed(user), { once: true });
}
