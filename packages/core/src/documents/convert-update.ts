/**
 * Converts Yjs updates from encoding V2, which some servers store, to V1. This can be slow, so it runs in the worker.
 */
import { YarrowError } from "@yarrow/protocol";
import { isEncodingV2, scanUpdate } from "@yarrow/replica";
import type { WorkerPool } from "../engine/worker-pool.ts";

/**
 * Converts a V2 update, and returns any other input unchanged. Errors: YARROW_UPDATE_INVALID, YARROW_UPDATE_TOO_LARGE.
 */
export async function asEncodingV1(pool: WorkerPool, name: string, update: Uint8Array): Promise<Uint8Array> {
  if (!isEncodingV2(update) || isEncodingV1(update)) return update;
  const result = await pool.runWhileOpen({ kind: "convert", update }, name);
  if (result.kind === "convert") return result.update;
  const { code = "YARROW_UPDATE_INVALID", detail } =
    result.kind === "failed" ? result : { detail: `unexpected ${result.kind} result` };
  throw new YarrowError(code, `${name}: cannot read the update in encoding V2: ${detail}`);
}

function isEncodingV1(update: Uint8Array): boolean {
  try {
    scanUpdate(update);
    return true;
  } catch {
    return false;
  }
}
