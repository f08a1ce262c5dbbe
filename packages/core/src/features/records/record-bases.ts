/** Reads records together with their bases, which a later write can pass to keep the edits made in between. */
import { formatBase } from "@yarrow/content";
import { matcherOf } from "@yarrow/content/where";
import type { Condition } from "@yarrow/content/where";
import { isAlive } from "@yarrow/protocol";
import type { DocumentRow, Store } from "@yarrow/replica";
import type { BasedRecord, JsonRecord } from "../../api/records.ts";
import { nextTurn } from "../../base/time/background.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { TURN_RECORDS_MAX } from "./limits.ts";
import { readSmallValue, shownValue } from "./stored-records.ts";

type BaseParts = Pick<Kernel, "store" | "show" | "synced">;

/** See `Peer.record`. */
export async function readRecord<Value>(
  { store, show }: BaseParts,
  name: string,
): Promise<BasedRecord<Value> | undefined> {
  let row: DocumentRow | undefined;
  const document = await show(name, { aspects: ["record"] }, () => (row = store.readDocument(name)));
  if (document?.state !== "alive") return undefined;
  return { ...recordOf<Value>(row!, document.record), ...(document.incomplete && { incomplete: true }) };
}

/**
 * Reads the records of a page again, because a value and its base must be those of one state, and the query projection
 * has no bases. A record that has been deleted or has stopped matching in the meantime is left out.
 */
export async function withBases(
  parts: BaseParts,
  listed: readonly JsonRecord<unknown>[],
  conditions: readonly Condition[],
): Promise<BasedRecord<unknown>[]> {
  const matches = matcherOf(conditions);
  const records: BasedRecord<unknown>[] = [];
  for (const [index, { name }] of listed.entries()) {
    if (index % TURN_RECORDS_MAX === 0) await nextTurn();
    await parts.synced();
    const record = readSmallRecord(parts.store, name) ?? (await readRecord(parts, name));
    if (record !== undefined && matches(record.value)) records.push(record);
  }
  return records;
}

function readSmallRecord(store: Store, name: string): BasedRecord<unknown> | undefined {
  const row = store.readDocument(name);
  if (row === undefined || !isAlive(row.incarnation)) return undefined;
  const json = readSmallValue(store, row);
  return json === undefined ? undefined : recordOf(row, json);
}

function recordOf<Value>(row: DocumentRow, json: string): BasedRecord<Value> {
  const fingerprint = row.fingerprint.toHex();
  const base = formatBase({ incarnation: row.incarnation, fingerprint, changedMs: row.lastArrivalMs });
  return { name: row.name, value: JSON.parse(shownValue(json)) as Value, base };
}
