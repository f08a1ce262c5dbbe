/**
 * Imports a Yjs update as a local write. It merges with the existing content, so importing it twice changes nothing.
 * The replica treats the importer like a browser that has offline content and has not read the document yet.
 */
import { isUint8Array } from "node:util/types";
import { YarrowError } from "@yarrow/protocol";
import { MERGED_LIMITS, checkName, encodeStateVector, scanUpdate } from "@yarrow/replica";
import type { Sender } from "@yarrow/replica";
import { messageOf } from "../base/errors/error-message.ts";
import { asEncodingV1 } from "./convert-update.ts";
import type { Acting } from "./actor.ts";
import type { Kernel } from "./kernel.ts";

export type ImportHost = Pick<Kernel, "writer" | "pool">;

/**
 * Resolves to a consistency token once the update is committed here and on the required number of other peers. Errors:
 * YARROW_NAME_INVALID, YARROW_UPDATE_INVALID, YARROW_UPDATE_TOO_LARGE, YARROW_DOCUMENT_TOO_LARGE, YARROW_FOLLOWER,
 * YARROW_STORE_FULL, YARROW_COPIES_MISSING, YARROW_TIMEOUT, and YARROW_DOCUMENT_DELETED if the update has content from
 * before the document was deleted.
 */
export async function importUpdate(
  { writer, pool }: ImportHost,
  name: string,
  update: Uint8Array,
  options: Acting,
  sender?: Sender,
): Promise<string> {
  checkName(name);
  writer.check(name, options);
  if (!isUint8Array(update)) throw invalid(name, "the update must be a Uint8Array");
  // Copy the bytes, because the replica keeps them and the caller may reuse its buffer.
  const kept = await asEncodingV1(pool, name, new Uint8Array(update));
  options.signal?.throwIfAborted();
  let stateVector: Uint8Array;
  try {
    // Yjs would decode every value for this, which can take sixty times the update's size in memory.
    const whole = scanUpdate(kept, MERGED_LIMITS).sections.filter(({ start }) => start === 0);
    stateVector = encodeStateVector(new Map(whole.map(({ client, end }) => [client, end])));
  } catch (cause) {
    throw invalid(name, `the data is not a Yjs update: ${messageOf(cause)}`, cause);
  }
  const edit = { update: kept, incarnation: undefined, stateVector, sender, basis: { kind: "import" } } as const;
  const outcome = await writer.submit(name, edit, options);
  if (outcome.state === "saved") return outcome.token;
  throw new YarrowError("YARROW_DOCUMENT_DELETED", `${name}: ${outcome.detail}`, {
    hint: "The update has content from before the document was deleted. Import it under another name.",
  });
}

function invalid(name: string, what: string, cause?: unknown): YarrowError {
  return new YarrowError("YARROW_UPDATE_INVALID", `${name}: ${what}`, { cause });
}
