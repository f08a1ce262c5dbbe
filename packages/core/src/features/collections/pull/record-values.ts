/** Reads the values against which selections are tested. It reads the store, so it never waits for the projection. */
import { probesOf } from "@yarrow/client/wire";
import { isAlive } from "@yarrow/protocol";
import type { ArrivalSequence } from "@yarrow/replica";
import type { Show } from "../../../documents/document-detail.ts";
import { readInWorker, readSmallValue } from "../../records/index.ts";
import type { PullContext } from "./pull-request.ts";

export interface RecordValue {
  /** The end of the log when the read began. */
  readonly asOf: ArrivalSequence;
  /** The name's probes for the devices' filters. */
  readonly probes: readonly number[];
  /** 0 if the name was never written. */
  readonly incarnation: number;
  /** The root `data`. Undefined if the record is deleted or unread. */
  readonly value: unknown;
  /** The record exists, but is damaged or too large. */
  readonly isUnread: boolean;
  /** An estimate of the value's memory. */
  readonly bytes: number;
}

type ValueParts = Pick<PullContext, "collections" | "records" | "log">;

/** The memory of a parsed value, for each character of its JSON. */
const BYTES_PER_CHARACTER = 4;

export function valueOf(parts: ValueParts, name: string): RecordValue | Promise<RecordValue> {
  return parts.collections.served.get(
    name,
    "value",
    () => readValue(parts, name),
    ({ bytes }) => bytes,
  );
}

/** A `show` that takes a record which is left out for absent. */
export function showReadable({ collections, records, log }: ValueParts): Show {
  return (name, wanted) => collections.unreadable.attempt(name, "value", log, () => records.show(name, wanted));
}

async function readValue(parts: ValueParts, name: string): Promise<RecordValue> {
  const { store, synced } = parts.records;
  await synced();
  const asOf = store.lastSequence();
  const row = store.readDocument(name);
  const incarnation = row?.incarnation ?? 0;
  const exists = row !== undefined && isAlive(incarnation);
  const json = exists ? (readSmallValue(store, row) ?? (await readInWorker(showReadable(parts), name))) : undefined;
  const value: unknown = json === undefined ? undefined : JSON.parse(json);
  const isUnread = exists && json === undefined;
  const bytes = BYTES_PER_CHARACTER * (json?.length ?? 0);
  return { asOf, probes: probesOf(name), incarnation, value, isUnread, bytes };
}
