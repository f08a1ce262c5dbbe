/** Reads the documents under a prefix for a device. The peer keeps nothing about the device between requests. */
import { hash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { DIGEST_LENGTH, PULL_RECORDS, RECORD_BATCH_BYTES, RECORD_INLINE_BYTES_MAX } from "@yarrow/client/wire";
import type { PeerRecord } from "@yarrow/client/wire";
import { YarrowError, isAlive } from "@yarrow/protocol";
import { encodeCopy, listVisible } from "@yarrow/replica";
import type { DocumentRow, ReplicaDocument } from "@yarrow/replica";
import type { CollectionParts } from "./parts.ts";

export function digestOf({ name, incarnation, fingerprint }: DocumentRow): string {
  return hash("sha256", `${incarnation} ${base64(fingerprint)} ${name}`, "base64url").slice(0, DIGEST_LENGTH);
}

/** Lists the names with a prefix, including deleted ones. Edits get a turn between the pages. */
export async function* listRows({ store, synced }: CollectionParts, prefix: string): AsyncGenerator<DocumentRow[]> {
  for (let after = ""; ; await nextTurn()) {
    await synced();
    const rows = listVisible(store, { prefix, after, limit: PULL_RECORDS, include: "all" });
    yield rows;
    if (rows.length < PULL_RECORDS) return;
    after = rows.at(-1)!.name;
  }
}

/**
 * Yields the present state of the names in batches, at least one. A document that cannot be read must not stop the
 * others, so it is passed to `failed`. Its repair is a change, and so reaches the device.
 */
export async function* readRecords(
  parts: CollectionParts,
  names: Iterable<string>,
  failed: (name: string, error: unknown) => void,
): AsyncGenerator<PeerRecord[]> {
  let batch: PeerRecord[] = [];
  let bytes = 0;
  for (const name of names) {
    if (batch.length >= PULL_RECORDS || bytes >= RECORD_BATCH_BYTES) {
      yield batch;
      [batch, bytes] = [[], 0];
      await nextTurn();
    }
    await parts.synced();
    const record = await readRecord(parts, name).catch((error: unknown) => {
      failed(name, error);
      return undefined;
    });
    if (record !== undefined) batch.push(record);
    bytes += record?.state?.length ?? 0;
  }
  yield batch;
}

async function readRecord(parts: CollectionParts, name: string): Promise<PeerRecord | undefined> {
  const document = parts.replica.read(name, parts.clock());
  if (document === undefined) return undefined;
  const { incarnation } = document.row;
  const record = { name, incarnation, digest: digestOf(document.row) };
  return isAlive(incarnation) ? { ...record, state: base64(await encodeState(parts, document)) } : record;
}

/** Deleted content is always left out, so a user needs no right to history. */
async function encodeState({ pool }: CollectionParts, { parts, deleteSet }: ReplicaDocument): Promise<Uint8Array> {
  const bytes = parts.reduce((sum, part) => sum + part.length, deleteSet.length);
  if (bytes <= RECORD_INLINE_BYTES_MAX) return encodeCopy(parts, deleteSet, false);
  const result = await pool.run({ kind: "describe", parts, deleteSet, keepDeleted: false, as: undefined });
  if (result.kind === "describe") return result.update;
  throw new YarrowError("YARROW_DOCUMENT_QUARANTINED", result.kind === "failed" ? result.detail : "no content");
}

function base64({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString("base64");
}
