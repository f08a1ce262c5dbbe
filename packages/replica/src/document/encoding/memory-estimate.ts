/** Estimates the memory of a Y.Doc before it is built. Rules and streams load theirs on the main thread. */
import type * as Y from "yjs";
import type { UpdateObjects } from "./count-objects.ts";

/** Measured with V8 on a 64-bit machine, including the JSON that a rule sees. */
const BYTES_OF = {
  struct: 250,
  client: 350,
  type: 450,
  subdocument: 2_200,
  value: 24,
  /** It reserves 17 elements. */
  array: 184,
  /** Objects and fields take this much when V8 cannot share their layout, as after many different keys. */
  object: 220,
  field: 100,
  slot: 8,
  /** A string can take two bytes for each byte of an update. */
  byte: 2,
} as const;

/** The most that applying the updates adds. */
export function memoryToApply(objects: UpdateObjects): number {
  const { structs, splits, clients } = objects;
  return (structs + splits) * BYTES_OF.struct + clients * BYTES_OF.client + memoryOfContent(objects);
}

/** The part of that which is not in {@link memoryOfStructs} afterwards. */
export function memoryOfContent({
  bytes,
  types,
  subdocuments,
  values,
  arrays,
  objects,
  fields,
  slots,
}: UpdateObjects): number {
  const shared = types * BYTES_OF.type + subdocuments * BYTES_OF.subdocument;
  const plain = values * BYTES_OF.value + arrays * BYTES_OF.array + objects * BYTES_OF.object;
  return shared + plain + fields * BYTES_OF.field + slots * BYTES_OF.slot + bytes * BYTES_OF.byte;
}

/** Structs are counted in the document, because Yjs joins adjacent ones. */
export function memoryOfStructs({ store }: Y.Doc): number {
  let bytes = 0;
  for (const { length } of store.clients.values()) bytes += BYTES_OF.client + length * BYTES_OF.struct;
  return bytes;
}
