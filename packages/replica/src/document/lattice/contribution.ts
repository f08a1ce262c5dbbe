/**
 * A contribution summarizes one or more accepted updates: the clock each client reaches, and the deleted ranges. A
 * replica whose lattice covers a contribution has those updates, no matter how they arrived.
 *
 * The encoding is shared with the lattice. It uses variable-length numbers, and equal content gives equal bytes:
 * 1. The number of clients. Then, by ascending client: the difference from the previous client id, and the clock.
 * 2. The number of clients with deletions. Then, by ascending client: the id difference and the number of ranges, and
 *    for each range its distance from the previous range (or from 0) and its length.
 */
import * as encoding from "lib0/encoding";
import { encodeWith } from "@yarrow/protocol";
import type { YarrowErrorCode } from "@yarrow/protocol";
import { ByteReader } from "../encoding/byte-reader.ts";
import { addRanges, type DeleteSet } from "../encoding/delete-set.ts";
import { Ranges } from "../encoding/ranges.ts";
import { ascendingClients } from "../encoding/state-vector.ts";
import { CLIENT_ID_MAX, CLOCK_MAX } from "../encoding/update-limits.ts";

/** A read-only view of a contribution or a lattice. */
export interface ClocksAndDeletes {
  readonly clocks: ReadonlyMap<number, number>;
  readonly deletes: DeleteSet;
}

export class Contribution {
  /** One past the last clock, by client. */
  readonly clocks = new Map<number, number>();
  readonly deletes = new Map<number, Ranges>();

  /** Merges another contribution into this one. */
  join(other: ClocksAndDeletes): void {
    for (const [client, clock] of other.clocks) {
      if (clock > (this.clocks.get(client) ?? 0)) this.clocks.set(client, clock);
    }
    for (const [client, ranges] of other.deletes) addRanges(this.deletes, client, ranges);
  }
}

export function encodeContribution(contribution: Contribution): Uint8Array {
  return encodeClocksAndDeletes(contribution.clocks, contribution.deletes);
}

/** Throws YARROW_FRAME_INVALID for bytes that `encodeContribution` does not write. */
export function decodeContribution(bytes: Uint8Array): Contribution {
  const contribution = new Contribution();
  decodeClocksAndDeletes(bytes, "YARROW_FRAME_INVALID", contribution.clocks, contribution.deletes);
  return contribution;
}

export function encodeClocksAndDeletes(clocks: ReadonlyMap<number, number>, deletes: DeleteSet): Uint8Array {
  return encodeWith((encoder) => {
    encoding.writeVarUint(encoder, clocks.size);
    let previous = 0;
    for (const client of ascendingClients(clocks)) {
      encoding.writeVarUint(encoder, client - previous);
      encoding.writeVarUint(encoder, clocks.get(client)!);
      previous = client;
    }
    encoding.writeVarUint(encoder, deletes.size);
    previous = 0;
    for (const client of ascendingClients(deletes)) {
      encoding.writeVarUint(encoder, client - previous);
      writeRanges(encoder, deletes.get(client)!);
      previous = client;
    }
  });
}

export function decodeClocksAndDeletes(
  bytes: Uint8Array,
  code: YarrowErrorCode,
  clocks: Map<number, number>,
  deletes: Map<number, Ranges>,
): void {
  const reader = new ByteReader(bytes, code);
  readAscending(reader, 2, (client) => {
    const clock = reader.readClock();
    if (clock === 0) reader.fail("client without clock");
    clocks.set(client, clock);
  });
  readAscending(reader, 4, (client) => deletes.set(client, readRanges(reader)));
  if (reader.remaining() > 0) reader.fail(`${reader.remaining()} bytes left over`);
}

function readAscending(reader: ByteReader, bytesEach: number, read: (client: number) => void): void {
  const count = reader.readCount(bytesEach, "clients");
  let previous = 0;
  for (let index = 0; index < count; index++) {
    const step = reader.readVarUint();
    if (step === 0 && index > 0) reader.fail("client given twice");
    previous += step;
    if (previous > CLIENT_ID_MAX) reader.fail("client id too large");
    read(previous);
  }
}

function writeRanges(encoder: encoding.Encoder, ranges: Ranges): void {
  const flat = ranges.view();
  encoding.writeVarUint(encoder, flat.length / 2);
  let previous = 0;
  for (let index = 0; index < flat.length; index += 2) {
    const start = flat[index] as number;
    const end = flat[index + 1] as number;
    encoding.writeVarUint(encoder, start - previous);
    encoding.writeVarUint(encoder, end - start);
    previous = end;
  }
}

function readRanges(reader: ByteReader): Ranges {
  const count = reader.readCount(2, "ranges");
  if (count === 0) reader.fail("client without ranges");
  const flat: number[] = [];
  let clock = 0;
  for (let index = 0; index < count; index++) {
    const distance = reader.readVarUint();
    const length = reader.readVarUint();
    if (length === 0 || (distance === 0 && index > 0)) reader.fail("adjacent or empty ranges");
    const start = clock + distance;
    clock = start + length;
    if (clock > CLOCK_MAX) reader.fail("clock too large");
    flat.push(start, clock);
  }
  return Ranges.from(flat);
}
