/** An index of the values in an update that take many bytes for one clock, such as files, embeds and objects. */
import type { DeleteSet } from "./delete-set.ts";
import { ANY, CONTENT_KIND, JSON_VALUES, STRING, UpdateReader } from "./update-reader.ts";

/** Smaller values are left out, so that the index takes less memory than the update. */
const LARGE_VALUE_BYTES_MIN = 64;

export class LargeValues {
  /** By client: [clock, bytes, clock, bytes, …], in clock order. */
  readonly #byClient = new Map<number, number[]>();

  /** The update must be validated. */
  constructor(update: Uint8Array) {
    const reader = new UpdateReader(update, "YARROW_UPDATE_INVALID");
    for (let sections = reader.readVarUint(); sections > 0; sections--) {
      const structs = reader.readVarUint();
      const client = reader.readClient();
      for (let left = structs, clock = reader.readClock(); left > 0; left--) {
        const kind = update[reader.offset]! & CONTENT_KIND;
        const length = reader.skipStruct(client, clock);
        const bytes = reader.offset - reader.contentStart;
        if (bytes >= LARGE_VALUE_BYTES_MIN && (kind === ANY || kind === JSON_VALUES)) {
          reader.offset = reader.contentStart;
          reader.readVarUint();
          for (let element = 0; element < length; element++) {
            const start = reader.offset;
            reader.skipElement(kind);
            this.#add(client, clock + element, reader.offset - start);
          }
        } else if (kind !== STRING) this.#add(client, clock, bytes);
        clock += length;
      }
    }
  }

  /** The bytes that the values in these ranges take beyond one for each clock. */
  extraBytesIn(ranges: DeleteSet): number {
    let extra = 0;
    for (const [client, clocks] of ranges) {
      const values = this.#byClient.get(client) ?? [];
      for (let index = 0; index < values.length; index += 2) {
        if (clocks.contains(values[index]!, values[index]! + 1)) extra += values[index + 1]! - 1;
      }
    }
    return extra;
  }

  #add(client: number, clock: number, bytes: number): void {
    if (bytes < LARGE_VALUE_BYTES_MIN) return;
    const values = this.#byClient.get(client);
    if (values === undefined) this.#byClient.set(client, [clock, bytes]);
    else values.push(clock, bytes);
  }
}
