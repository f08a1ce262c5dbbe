/** Asks the peer for the keys with which the stamps of records are encrypted. */
import type { ControlClient } from "../control.ts";
import { NO_SECRET } from "./stamp-cell.ts";
import type { KeySource } from "./stamp-cell.ts";

export interface RecordKeys extends KeySource {
  readonly keys: ReadonlyMap<string, Buffer>;
}

/**
 * `id` selects the secret of an earlier export. If the peer has no such secret, `keys` is empty and `id` is that of
 * {@link NO_SECRET}.
 */
export async function readKeys(
  peer: ControlClient,
  prefix: string,
  names: readonly string[],
  id?: string,
): Promise<RecordKeys> {
  const answer = await peer.ask("POST /records/keys", { query: { prefix }, body: { names, id } });
  const keys = new Map(answer.keys.map((key, at) => [names[at]!, Buffer.from(key, "base64url")]));
  return { id: answer.id ?? NO_SECRET, peer: answer.peer, keys };
}
