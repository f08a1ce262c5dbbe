/** The routes of `@yarrow/client/collection`. Its `wire/collection-protocol.ts` explains their JSON. */
import {
  DELETED_RECORDS_MAX,
  DIGEST_LENGTH,
  JOINED_EDITS_MAX,
  LATEST_DELETIONS_MAX,
  NAME_FILTER_BYTES_MAX,
  PULL_CHANGES,
  PULL_CURSORS_MAX,
  PULL_RECORDS,
  PUSH_BYTES_MAX,
  PUSH_RESPONSE_BYTES,
  PUSH_WRITES_MAX,
  RECORDS_MAX,
  SEARCH_HEARTBEAT_MS,
  WANTED_NAMES_MAX,
  WRITE_OUTCOMES,
  decodeNameFilter,
} from "@yarrow/client/wire";
import type { CopyFates, CopyQuestion } from "@yarrow/client/wire";
import type { PeerRecord, PullLine, PullRequest, PushResponse, Write, WriteResult } from "@yarrow/client/wire";
import { matcherOf } from "@yarrow/content/where";
import type { Condition } from "@yarrow/content/where";
import { YarrowError, isAlive } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import { z } from "zod";
import { nextTurn, sleep } from "../../base/time/background.ts";
import { messageOf } from "../../base/errors/error-message.ts";
import { ADMIN_WAIT_MAX_MS } from "../../base/limits.ts";
import { performance } from "../../base/time/performance.ts";
import { clusterTag } from "../../store/metadata/cluster-tag.ts";
import { joinWrites } from "../../features/collections/join-writes.ts";
import { contentLength, digestOf, listRows, readRecords } from "../../features/collections/read-records.ts";
import type { Shortening } from "../../features/collections/read-records.ts";
import { admitRefill, refillOffer } from "../../features/collections/refill.ts";
import { writeRecord } from "../../features/collections/write-record.ts";
import { checkWhere } from "../../features/query/check-where.ts";
import { selectNames } from "../../features/records/select-records.ts";
import { selectionFilterOf } from "../../features/records/selection-filter.ts";
import { OTHER_OPERATIONS } from "../../scopes/operations.ts";
import { HttpError, errorBody, errorReply, isInternal } from "../error-reply.ts";
import { actorOf, jsonBody, list, prefixScope, route, text, whole } from "../route.ts";
import type { RouteContext } from "../route.ts";
import { checkCopies, copyFates, copyQuestions } from "./ended-copies.ts";
import { WriteRefusedError } from "../../documents/evicted.ts";

type Context<Body = unknown> = RouteContext<
  { readonly prefix?: string | undefined; readonly name?: string | undefined; readonly waitMs?: number | undefined },
  Body
>;

/** A device can exceed the limit on records by the changes that it receives before it notices. */
const PULL_BYTES_MAX = 2 * (RECORDS_MAX + DELETED_RECORDS_MAX) * DIGEST_LENGTH;
/** How often a peer collects further changes before it tells a device without a filter of names outside its selection. */
const OUTSIDE_PAUSES_MAX = 10;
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
const known = z
  .strictObject({
    digest: z.string().length(DIGEST_LENGTH),
    extent: z
      .strictObject({ vector: z.string().max(PULL_BYTES_MAX), deletes: z.string().max(PULL_BYTES_MAX) })
      .describe("Its state vector, and an update with its delete set, in Base64.")
      .optional(),
  })
  .describe("The state of the record that the device has.")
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
});

export const collectionRoutes = {
  "POST /changes": route({
    summary: "Read the documents that a collection lacks or that have changed, in batches, one per line",
    right: "read",
    isRead: true,
    scope: (search) => (search.has("name") ? { name: search.get("name")! } : prefixScope(search)),
    query: {
      prefix,
      name: text().describe("Only with `copies`: a document that the caller may read.").optional(),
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
        announce: z.boolean().describe("Leave out the state of large records.").optional(),
        wanted: z
          .array(z.strictObject({ name: z.string(), known }))
          .max(WANTED_NAMES_MAX)
          .describe("Read only these records.")
          .optional(),
        conflicts: z.string().max(DIGEST_LENGTH).describe("The tag of the device's conflict counts.").optional(),
        where: z
          .unknown()
          .describe("Conditions as for `GET /records`. With them, a comparison omits deleted names.")
          .optional(),
        held: z
          .base64()
          .max(2 * NAME_FILTER_BYTES_MAX)
          .describe("A Bloom filter of the device's names.")
          .optional(),
        ends: z
          .literal([true, "only"])
          .describe("With `since`: report `ended`, or nothing else. It implies `announce`.")
          .optional(),
        remembered: z
          .array(z.string())
          .max(WANTED_NAMES_MAX)
          .describe("Only report `ended` for these names.")
          .optional(),
        copies: copyQuestions,
      }),
      PULL_BYTES_MAX,
    ),
    result: z.object({
      records: list(record),
      total: z.number().describe("Once in a comparison: the number of records in the collection.").optional(),
      tooLarge: z.string().describe("Ends the response if too many records match `where`.").optional(),
      outside: list(z.string()).describe("The changed names in `held` that are deleted or fail `where`.").optional(),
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
      cursor: z.string().describe("Only in the last line.").optional(),
      replaces: z.number().describe("The position in `since` of the cursor that was used.").optional(),
      unmatched: list(z.number()).describe("The positions of the digests that this peer does not have.").optional(),
      refill: z
        .union([z.literal("any"), list(z.string())])
        .describe("The other clusters whose records this one takes back from devices.")
        .optional(),
      fates: copyFates,
    }),
    kind: "lines",
    handle: (context) => {
      const { copies } = context.body;
      // The right to one name must never reach the reads of a prefix.
      if ((copies === undefined) !== (context.query.name === undefined))
        throw new HttpError(400, "the parameter name and the field copies must be given together");
      return copies === undefined ? pull(context) : check(context, copies);
    },
  }),

  "POST /documents": route({
    summary: "Save the writes of a collection. Each needs the right to write to its name, and a deletion to manage it",
    right: "read",
    scope: prefixScope,
    query: { prefix },
    body: jsonBody(z.strictObject({ writes: z.array(write).max(PUSH_WRITES_MAX) }), PUSH_BYTES_MAX),
    result: z.object({
      results: list(
        z.object({ outcome: z.enum(WRITE_OUTCOMES), message: z.string().optional(), erased: z.boolean().optional() }),
      ),
      records: list(record),
      cluster,
    }),
    handle: push,
  }),
};

async function* check(
  context: Context,
  copies: readonly (string | CopyQuestion)[],
): AsyncGenerator<PullLine & { readonly fates: CopyFates }> {
  assertReady(context);
  const fates = await checkCopies(context, copies);
  yield { records: [], fates, cluster: clusterTag(context.collections.store) };
}

async function* pull(context: Context<PullRequest>): AsyncGenerator<PullLine> {
  assertReady(context);
  countSession(context);
  const { collections, body } = context;
  const { where = {} } = body;
  const conditions = checkWhere(where);
  await collections.synced();
  const cluster = clusterTag(collections.store);
  const follower = collections.replica.refusal() && true;
  // It must not be newer than the records, which may lack what arrives while they are sent.
  const completeMs = collections.replica.completeMs(collections.clock());
  for await (const line of linesOf(context, conditions)) yield { ...line, cluster, follower, completeMs };
}

function linesOf(context: Context<PullRequest>, conditions: Condition[]): AsyncGenerator<PullLine> {
  const { since, wanted, remembered, ends, digests = "" } = context.body;
  if (wanted) return readWanted(context, wanted);
  if (remembered) return checkRemembered(context, remembered);
  if (!since) return compare(context, digests, conditions);
  return ends === "only" ? listEnds(context, since) : follow(context, since, conditions);
}

async function* checkRemembered(context: Context, names: readonly string[]): AsyncGenerator<PullLine> {
  assertInPrefix(
    context,
    names.map((name) => ({ name })),
  );
  for (const name of names) checkName(name);
  yield {
    records: [],
    ended: await endedAmong(
      context,
      names.filter((name) => context.names.has(name)),
    ),
    cursor: "",
  };
}

/** After too many changes, it is cheaper for the device to list its names, as it does when its cursor is lost. */
async function* listEnds(context: Context<PullRequest>, given: readonly string[]): AsyncGenerator<PullLine> {
  const { changed, isCut } = await nextChanges(context, firstOwnCursor(context, given).start, 0);
  if (isCut) throw cursorLost();
  yield { records: [], ended: await endedAmong(context, [...changed]), cursor: "" };
}

async function endedAmong(context: Context, names: readonly string[]): Promise<PullLine["ended"]> {
  const ended: { name: string; incarnation: number }[] = [];
  for await (const rows of rowsOf(context, names))
    for (const { name, incarnation } of rows) if (incarnation > 1) ended.push({ name, incarnation });
  return ended;
}

function countChanges({ collections, body, query, caller }: Context<PullRequest>): PullLine["conflicts"] {
  // A client of 0.4.0 sends no tag, and would get all counts with every poll.
  if (body.since !== undefined && body.conflicts === undefined) return undefined;
  return collections.counts.changesSince(body.conflicts, query.prefix ?? "", caller);
}

async function* readWanted(context: Context, wanted: NonNullable<PullRequest["wanted"]>): AsyncGenerator<PullLine> {
  assertInPrefix(context, wanted);
  for (const { name } of wanted) checkName(name);
  const known = new Map(wanted.filter(({ name }) => context.names.has(name)).map((one) => [one.name, one.known]));
  for await (const records of read(context, known.keys(), known)) yield { records };
  yield { records: [], cursor: "" };
}

async function* compare(
  context: Context<PullRequest>,
  digests: string,
  conditions: Condition[],
): AsyncGenerator<PullLine> {
  const { collections, feed, cursors, names, query, body, caller, signal } = context;
  const { prefix = "" } = query;
  if (digests.length % DIGEST_LENGTH !== 0)
    throw new HttpError(400, `digests must be a multiple of ${DIGEST_LENGTH} characters, not ${digests.length}`);
  // Take the cursor first, so that the feed repeats every change that happens during the comparison.
  const cursor = cursors.encrypt(feed.cursor());
  const selection = { prefix, conditions, user: caller.user, signal };
  const selected =
    conditions.length > 0 ? yield* withHeartbeat(selectNames(context.records, selection, RECORDS_MAX)) : undefined;
  const living = selected?.length ?? (await countLiving(context));
  collections.large.note(prefix, conditions, living);
  if (living > RECORDS_MAX) {
    const message = `a collection can have at most ${RECORDS_MAX} records, and ${JSON.stringify(prefix)} has more`;
    const hint = "Use a longer prefix, or select fewer records with where.";
    if (!selected) throw new HttpError(413, message, {}, hint);
    yield { records: [], tooLarge: `${message} that match. ${hint}` };
    return;
  }
  const given = Array.from({ length: digests.length / DIGEST_LENGTH }, (_, index) =>
    digests.slice(index * DIGEST_LENGTH, (index + 1) * DIGEST_LENGTH),
  );
  const unseen = new Set(given);
  const include = body.where === undefined ? "all" : "alive";
  let total: number | undefined = living;
  for await (const rows of selected ? rowsOf(context, selected) : listRows(collections, prefix, include)) {
    const changed = rows.filter((row) => names.has(row.name) && (unseen.size === 0 || !unseen.delete(digestOf(row))));
    for await (const records of readChanged(context, changed)) {
      yield { records, total };
      total = undefined;
    }
  }
  // The device may move to a peer that still has these records, and must not write new ones into them there.
  if (include === "alive" && !selected && collections.replica.mayLag(collections.clock()))
    for await (const records of readChanged(context, await latestDeletions(context))) yield { records };
  const unmatched = given.flatMap((digest, index) => (unseen.has(digest) ? index : []));
  await collections.synced();
  const members = new Set(selected);
  const conflicts = selected
    ? collections.counts.changesFor(undefined, prefix, caller, { holds: (name) => members.has(name), sent: [] })
    : countChanges(context);
  yield { records: [], total, cursor, unmatched, refill: refillOffer(collections.store, prefix), conflicts };
}

/** It stops beyond the limit. */
async function countLiving({ collections, names, query: { prefix = "" } }: Context): Promise<number> {
  let living = 0;
  for await (const rows of listRows(collections, prefix, "alive")) {
    living += rows.filter(({ name }) => names.has(name)).length;
    if (living > RECORDS_MAX) break;
  }
  return living;
}

async function latestDeletions({ collections, names, query: { prefix = "" } }: Context): Promise<string[]> {
  const latest: DocumentRow[] = [];
  for await (const rows of listRows(collections, prefix, "deleted")) {
    latest.push(...rows.filter(({ name }) => names.has(name)));
    latest.sort((left, right) => right.lastSequence - left.lastSequence).splice(LATEST_DELETIONS_MAX);
  }
  return latest.map(({ name }) => name);
}

async function* rowsOf({ collections }: Context, names: readonly string[]): AsyncGenerator<DocumentRow[]> {
  for (let at = 0; at < names.length; at += PULL_RECORDS, await nextTurn()) {
    await collections.synced();
    yield names.slice(at, at + PULL_RECORDS).flatMap((name) => collections.store.readDocument(name) ?? []);
  }
}

/** Yields empty lines until the search has ended, because a device leaves a peer that is silent. */
async function* withHeartbeat(search: Promise<string[]>): AsyncGenerator<PullLine, string[]> {
  for (;;) {
    const names = await Promise.race([search, sleep(SEARCH_HEARTBEAT_MS, undefined, { ref: false })]);
    if (names !== undefined) return names;
    yield { records: [] };
  }
}

async function* follow(
  context: Context<PullRequest>,
  given: readonly string[],
  conditions: Condition[],
): AsyncGenerator<PullLine> {
  const { query, signal, body, collections, caller } = context;
  const { prefix = "", waitMs = 0 } = query;
  const { replaces, start } = firstOwnCursor(context, given);
  const [holds, deadline, selects] = [decodeNameFilter(body.held), performance.now() + waitMs, conditions.length > 0];
  collections.large.note(prefix, conditions);
  const selections = selectionFilterOf(context.records);
  const ended = new Map<string, number>();
  let hasDeletion = false;
  const selection = { prefix, matches: matcherOf(conditions), signal, ended: body.ends && ended };
  const outside = new Set<string>();
  // A device without a filter is told every name, and would otherwise ask again after each commit of an import. The same
  // holds for deletions and a device that asks for `ends`.
  let pausesLeft = OUTSIDE_PAUSES_MAX;
  for (let since = start; ; await selections.pause()) {
    const leftMs = outside.size > 0 || hasDeletion ? 0 : Math.max(0, deadline - performance.now());
    const { changed, cursor } = await nextChanges(context, since, leftMs);
    since = cursor;
    const sent = selects ? await selections.filter(selection, changed) : [...changed];
    for (const name of changed) if (holds(name)) outside.add(name);
    for (const name of sent) {
      outside.delete(name);
      ended.delete(name);
    }
    hasDeletion = [...ended.values()].some((incarnation) => !isAlive(incarnation));
    const isUrgent = (outside.size > 0 && body.held !== undefined) || outside.size + ended.size >= PULL_CHANGES;
    const mayWait = !isUrgent && ((outside.size === 0 && !hasDeletion) || pausesLeft-- > 0);
    if (changed.size > 0 && sent.length === 0 && mayWait && performance.now() < deadline) continue;
    for await (const records of readChanged(context, sent)) if (records.length > 0) yield { records };
    const conflicts = selects
      ? collections.counts.changesFor(body.conflicts, prefix, caller, { holds, sent })
      : countChanges(context);
    yield {
      records: [],
      ...(outside.size > 0 && { outside: [...outside] }),
      ...(ended.size > 0 && { ended: [...ended].map(([name, incarnation]) => ({ name, incarnation })) }),
      cursor: context.cursors.encrypt(cursor),
      replaces,
      conflicts,
    };
    return;
  }
}

/** Waits until names or conflict counts change. */
async function nextChanges(
  context: Context<PullRequest>,
  since: string,
  waitMs: number,
): Promise<{ changed: Set<string>; cursor: string; isCut: boolean }> {
  const { feed, query, signal, body, collections, caller } = context;
  const { prefix = "" } = query;
  const counted = new AbortController();
  const unwatch =
    body.conflicts === undefined
      ? undefined
      : collections.counts.watch(body.conflicts, prefix, caller, () => counted.abort());
  try {
    return await feed.pollNames({ prefix, since, limit: PULL_CHANGES, waitMs, signal }, counted);
  } catch (error) {
    // The original message contains positions in the peer's log.
    throw error instanceof YarrowError && error.code === "YARROW_CURSOR_LOST" ? cursorLost() : error;
  } finally {
    unwatch?.();
  }
}

/** Its position and its plain form. Errors: YARROW_CURSOR_LOST. */
function firstOwnCursor({ cursors }: Context, given: readonly string[]): { replaces: number; start: string } {
  for (const [replaces, cursor] of given.entries()) {
    try {
      return { replaces, start: cursors.decrypt(cursor) };
    } catch {
      // Another peer has issued it.
    }
  }
  throw cursorLost();
}

function cursorLost(): YarrowError {
  return new YarrowError("YARROW_CURSOR_LOST", "the cursor is too old or was not issued by this peer", {
    hint: "Compare the digests again.",
  });
}

/** The writes to one name run in order, and those to different names share their commits. */
async function push(context: Context<{ readonly writes: readonly Write[] }>): Promise<PushResponse> {
  const { writes } = context.body;
  const { prefix = "" } = context.query;
  assertInPrefix(context, writes);
  assertReady(context);
  context.collections.writer.check(prefix);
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
  const known = new Map(writes.flatMap((one) => (one.known ? [[one.name, one.known]] : [])));
  for await (const batch of read(context, changed, known)) {
    records.push(...batch);
    bytes += batch.reduce((sum, one) => sum + contentLength(one), 0);
    if (bytes < PUSH_RESPONSE_BYTES) continue;
    // A device drops an edit that is saved, so it must get the record in the same response.
    for (const { name } of records) changed.delete(name);
    for (const one of writes) if (changed.has(one.name)) results.delete(one);
    break;
  }
  await context.collections.synced();
  const cluster = clusterTag(context.collections.store);
  return { results: writes.map((one) => results.get(one) ?? { outcome: "skipped" }), records, cluster };
}

/** A grant for a prefix vouches only for reading, so each name is authorized by itself. */
async function save(context: Context, one: Write): Promise<WriteResult> {
  const { collections, demand, names, principal: user, signal } = context;
  const { name } = one;
  context.enter(OTHER_OPERATIONS.edit, name);
  const by = actorOf(await demand(one.delete ? "manage" : "write", { name }), user);
  await collections.synced();
  const isRefill = admitRefill(collections.store, context.query.prefix ?? "", one);
  await context.load?.(name, signal, true);
  const may = (right: "write" | "manage", other: string): Promise<typeof right | false> =>
    demand(right, { name: other }).then(
      (caller) => actorOf(caller, user).access,
      (error: unknown) => (REFUSALS[errorReply(error).status] === "denied" ? false : Promise.reject(error)),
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

function failureOf({ caller, signal, log }: Context, error: unknown): WriteResult {
  signal.throwIfAborted();
  if (error instanceof YarrowError && error.code === "YARROW_FOLLOWER") throw error;
  if (error instanceof WriteRefusedError) return { outcome: "invalid", message: error.reason };
  if (isInternal(error))
    log({ level: "error", message: "a write of a collection failed", fields: { error: messageOf(error) } });
  const message = errorBody(error, caller.user !== undefined).error;
  return { outcome: REFUSALS[errorReply(error).status] ?? "later", message };
}

function readChanged(
  context: Context<PullRequest>,
  names: Iterable<string | DocumentRow>,
): AsyncGenerator<PeerRecord[]> {
  return read(context, names, context.body.announce || context.body.ends ? "announce" : undefined);
}

function read(
  { collections, log }: Context,
  names: Iterable<string | DocumentRow>,
  shortening: Shortening,
): AsyncGenerator<PeerRecord[]> {
  return readRecords(collections, names, shortening, (name, error) => {
    const message = "left a document out of a collection, because it cannot be read";
    log({ level: "warn", message, fields: { name, error: messageOf(error) } });
  });
}

function assertInPrefix({ query: { prefix = "" } }: Context, named: readonly { readonly name: string }[]): void {
  const foreign = named.find(({ name }) => !name.startsWith(prefix));
  if (foreign !== undefined)
    throw new HttpError(400, `${JSON.stringify(foreign.name.slice(0, 80))} does not start with the prefix`);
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
