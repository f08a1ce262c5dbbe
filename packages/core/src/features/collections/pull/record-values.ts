/** Reads the values against which selections are tested. It reads the store, so it never waits for the projection. */
import { probesOf } from "@yarrow/client/wire";
import { isAlive } from "@yarrow/protocol";
import type { ArrivalSequence } from "@yarrow/replica";
import { readInWorker, readSmallValue } from "../../records/stored-records.ts";
import type { PullContext } from "./pull-request.ts";

export interface RecordValue {
  /** The end of the log when the read began. */
  readonly asOf: ArrivalSequence;
  /** The name's probes for the devices' filters. */
  readonly probes: readonly number[];
  /** 0 if the name was never written. */
  readonly incarnation: number;
  /** The root `data`. Undefined if the record is deleted or damaged, and then it matches no selection. */
  readonly value: unknown;
  /** An estimate of the value's memory. */
  readonly bytes: number;
}

export type ValueParts = Pick<PullContext, "collections" | "records">;

/** The memory of a parsed value, for each character of its JSON. */
const BYTES_PER_CHARACTER = 4;

/** Errors: YARROW_DOCUMENT_TOO_LARGE. */
export function valueOf(parts: ValueParts, name: string): RecordValue | Promise<RecordValue> {
  return parts.collections.served.get(
    name,
    "value",
    () => readValue(parts, name),
    ({ bytes }) => bytes,
  );
}

async function readValue({ records: { store, show, synced } }: ValueParts, name: string): Promise<RecordValue> {
  await synced();
  const asOf = store.lastSequence();
  const row = store.readDocument(name);
  const incarnation = row?.incarnation ?? 0;
  const json =
    row && isAlive(incarnation) ? (readSmallValue(store, row) ?? (await readInWorker(show, name))) : undefined;
  const value: unknown = json === undefined ? undefined : JSON.parse(json);
  return { asOf, probes: probesOf(name), incarnation, value, bytes: BYTES_PER_CHARACTER * (json?.length ?? 0) };
}
