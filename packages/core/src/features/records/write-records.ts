/**
 * Writes many records, each as an ordinary merge patch or deletion, with its own checks and its own result. Concurrent
 * writes share their commits, and small patches are committed in batches. The writes to one name keep their order.
 */
import { setMaxListeners } from "node:events";
import { stringifyJson } from "@yarrow/content";
import { YarrowError } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import type { UserActor } from "@yarrow/replica";
import type { WriteOptions } from "../../api/documents.ts";
import type { DeletedRecord, FailedRecord, JsonRecord, WrittenRecord } from "../../api/records.ts";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { NameLocks } from "../../base/concurrency/name-locks.ts";
import type { Release } from "../../base/concurrency/name-locks.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import type { PeerContent } from "../content/index.ts";
import type { Loader } from "../loading/index.ts";
import { RECORDS_ASKING_MAX, RECORDS_UNCONFIRMED_MAX, RECORDS_WRITING_MAX } from "./limits.ts";
import { operator } from "../../documents/actor.ts";
import { WriteRefusedError } from "../../documents/evicted.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { OPERATIONS } from "../../scopes/operations.ts";
import type { Operation } from "../../scopes/operations.ts";
import type { Deletions } from "../deletions/index.ts";

export interface WriteParts extends Pick<Kernel, "writer" | "show"> {
  readonly content: PeerContent;
  readonly loader: Loader | undefined;
  readonly deletions: Deletions;
  /** Throws unless the peer is open and serves the name. */
  readonly enter: (operation: Operation, name: string) => void;
}

interface WriteRequest extends Omit<WriteOptions, "expects"> {
  readonly isImport?: boolean | undefined;
  /** Resolves to the actor, or throws if the caller lacks that right to the name, or may not use the base. */
  readonly authorize: (name: string, right: "write" | "manage", base?: string) => UserActor | Promise<UserActor>;
  /** The message that the caller may see. */
  readonly describe?: (error: YarrowError) => string;
}

interface Patch {
  readonly source: string;
  readonly expects: "*" | undefined;
  readonly base: string | undefined;
}

type Result = WrittenRecord | DeletedRecord | FailedRecord;

/** Some records of `writeRecords` have failed. The others are written. */
export class RecordsFailedError extends YarrowError {
  /** The result of every record, in the order of the call. That of a deletion has no `token`. */
  readonly results: readonly (WrittenRecord | FailedRecord)[];

  constructor(results: readonly (WrittenRecord | DeletedRecord | FailedRecord)[]) {
    const failed = results.filter((result) => "error" in result);
    const first = `the first is ${JSON.stringify(failed[0]?.name)}: ${failed[0]?.error}`;
    super("YARROW_RECORDS_FAILED", `${failed.length} of ${results.length} records failed; ${first}`);
    this.results = results as RecordsFailedError["results"];
  }
}

const PATCH = { format: "merge-patch", root: "data", shared: true } as const;

/** See `Peer.writeRecords`. */
export async function writeRecords(
  parts: WriteParts,
  records: readonly unknown[],
  { principal, copies, timeoutMs, signal }: WriteOptions = {},
): Promise<readonly (WrittenRecord | DeletedRecord)[]> {
  const authorize = (): UserActor => operator(principal);
  const results = await writeEach(parts, records, { principal, copies, timeoutMs, signal, authorize });
  if (results.every((result) => "changed" in result)) return results;
  throw new RecordsFailedError(results);
}

/** Rejects only for a reason that concerns the whole call, such as its signal or the role of the peer. */
export async function writeEach(
  parts: WriteParts,
  records: readonly unknown[],
  request: WriteRequest,
): Promise<Result[]> {
  const names = namesOf(records);
  const { copies, timeoutMs, isImport, describe = (error: YarrowError) => error.message } = request;
  parts.writer.check("records", request);
  const cancelled = new ChildController(request.signal);
  const signal = request.signal && cancelled.signal;
  if (signal !== undefined) setMaxListeners(0, signal);
  const asking = new NameLocks();
  // With the `load` hook, a name that this peer has never used may still have a record.
  const mayBatch = names.length > 1 && parts.loader === undefined;
  const write = async (index: number, name: string, onCommitted: () => void): Promise<Result> => {
    try {
      const patch = patchOf(records[index]);
      const lane = String(index % RECORDS_ASKING_MAX);
      if (patch === undefined) {
        const by = await asking.hold(lane, undefined, () => admitDeletion(name, request, signal));
        parts.enter(OPERATIONS.delete, name);
        const changed = await parts.deletions.delete(name, by, undefined, names);
        onCommitted();
        await parts.writer.awaitCopies(name, { copies, timeoutMs, signal });
        return { name, changed };
      }
      const by = await asking.hold(lane, undefined, () => admit(parts, name, patch.base, request, signal));
      const principal = by.user || request.principal;
      const options = {
        isImport,
        by,
        principal,
        copies,
        timeoutMs,
        signal,
        onCommitted,
        expects: patch.expects,
        base: patch.base,
        ...PATCH,
      };
      const written =
        mayBatch && patch.base === undefined
          ? parts.content.writeOneOfMany(name, patch.source, options)
          : parts.content.writeSource(name, patch.source, options);
      const { changed, token } = await written.catch((error: unknown) => failPatch(parts, name, error));
      return { name, changed, token };
    } catch (error) {
      signal?.throwIfAborted();
      if (!(error instanceof YarrowError)) throw error;
      return {
        name,
        error: describe(error),
        code: error.code,
        ...(error instanceof WriteRefusedError && { reason: error.reason }),
      };
    }
  };
  const results = writeInTurns(names, write).finally(cancelled.release);
  // A batch that has been sent no longer listens to the signal.
  return mayBatch && signal !== undefined ? unlessAborted(results, signal) : results;
}

/**
 * A record gives up its place at its commit, so that many records wait for their copies at the same time. Once a record
 * has waited in vain, the rest are not held back, because each group would wait for its own timeout.
 */
async function writeInTurns(
  names: readonly string[],
  write: (index: number, name: string, onCommitted: () => void) => Promise<Result>,
): Promise<Result[]> {
  const results: Promise<Result>[] = [];
  const order = new NameLocks();
  const repeated = repeatedIn(names);
  const untilCommitted = (index: number, name: string): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const start = (release?: Release): Promise<Result> =>
        write(index, name, () => {
          release?.();
          resolve(undefined);
        });
      const result = repeated.has(name) ? order.hold(name, undefined, start) : start();
      results[index] = result;
      result.then(resolve, reject);
    });
  let next = 0;
  /** All records before this index have their results. */
  let answered = 0;
  let lacksCopies = false;
  let awaitingOldest: Promise<void> | undefined;
  // It frees a place for every worker, so that they do not all wake for each record.
  const awaitOldest = async (): Promise<void> => {
    const oldest = await Promise.all(results.slice(answered, answered + RECORDS_WRITING_MAX));
    lacksCopies = oldest.some((result) => "code" in result && result.code === "YARROW_COPIES_MISSING");
    answered += RECORDS_WRITING_MAX;
    awaitingOldest = undefined;
  };
  const work = async (): Promise<void> => {
    while (next < names.length) {
      if (next - answered < RECORDS_UNCONFIRMED_MAX || lacksCopies) {
        const index = next++;
        await untilCommitted(index, names[index]!);
        continue;
      }
      await (awaitingOldest ??= awaitOldest());
    }
  };
  await Promise.allSettled(Array.from({ length: Math.min(RECORDS_WRITING_MAX, names.length) }, work));
  return Promise.all(results);
}

/** A record without a name gets "". Errors: YARROW_CONFIG_INVALID. */
export function namesOf(records: readonly unknown[]): string[] {
  if (!Array.isArray(records))
    throw new YarrowError("YARROW_CONFIG_INVALID", "records must be an array of objects with a name and a value");
  return Array.from(records, (record?: Partial<JsonRecord>) => (typeof record?.name === "string" ? record.name : ""));
}

export function asksToDelete(record: unknown): boolean {
  return typeof record === "object" && record !== null && "delete" in record;
}

function repeatedIn(names: readonly string[]): Set<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const name of names) (seen.has(name) ? repeated : seen).add(name);
  return repeated;
}

/** The only precondition of a patch is that its record exists. */
async function failPatch({ show }: WriteParts, name: string, error: unknown): Promise<never> {
  if (!(error instanceof YarrowError)) throw error;
  if (error.code === "YARROW_BASE_UNKNOWN") {
    // A record's result has no hint, and a caller who passes on the result of a read may not know that it has a base.
    const remedy = "Pass the base of a new read. To copy or restore a record, pass only its name and value";
    throw new YarrowError(error.code, `${error.message}. ${remedy}`);
  }
  if (error.code !== "YARROW_DOCUMENT_CHANGED") throw error;
  // This throws for a record that a damaged disk has lost, which must not be reported as deleted.
  await show(name, { aspects: [] });
  throw new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `${name} does not exist, and its patch has "exists": true`);
}

/** Returns undefined for a deletion. */
function patchOf(record: unknown): Patch | undefined {
  const fields = (typeof record === "object" ? (record ?? {}) : {}) as Record<string, unknown>;
  const { name, value, base, delete: isDeletion, exists, ...others } = fields;
  if (typeof name !== "string") throw new YarrowError("YARROW_NAME_INVALID", "a record needs a name that is a string");
  checkName(name);
  const [other] = Object.keys(others);
  if (other !== undefined) {
    const message = `a record has only a name and a value; move ${JSON.stringify(other.slice(0, 80))} into the value`;
    throw new YarrowError("YARROW_CONTENT_INVALID", message);
  }
  if (exists !== undefined && (exists !== true || isDeletion !== undefined))
    throw new YarrowError("YARROW_CONTENT_INVALID", '"exists" can only be true, and only in a record with a value');
  if (base !== undefined && (typeof base !== "string" || isDeletion !== undefined))
    throw new YarrowError(
      "YARROW_CONTENT_INVALID",
      '"base" must be the base of a read, and only in a record with a value',
    );
  if (isDeletion === true && value === undefined) return undefined;
  if (isDeletion !== undefined)
    throw new YarrowError("YARROW_CONTENT_INVALID", 'a record has either a value or "delete": true, and not both');
  const source = stringifyJson(value, true);
  if (source.startsWith("{")) return { source, base, expects: exists === true ? "*" : undefined };
  throw new YarrowError("YARROW_CONTENT_INVALID", "the value of a record must be a JSON object");
}

/** Access is checked first, so that no other error tells a stranger anything about the name. */
async function admit(
  { enter, loader }: WriteParts,
  name: string,
  base: string | undefined,
  { authorize }: WriteRequest,
  signal: AbortSignal | undefined,
): Promise<UserActor> {
  signal?.throwIfAborted();
  const by = await authorize(name, "write", base);
  enter(OPERATIONS.write, name);
  if (loader?.isNeededToEdit(name) !== true) return by;
  await loader.loadToEdit(name, signal);
  // A load can take longer than a grant lasts.
  const renewed = await authorize(name, "write", base);
  enter(OPERATIONS.write, name);
  return renewed;
}

async function admitDeletion(
  name: string,
  { authorize }: WriteRequest,
  signal: AbortSignal | undefined,
): Promise<UserActor> {
  signal?.throwIfAborted();
  return authorize(name, "manage");
}
