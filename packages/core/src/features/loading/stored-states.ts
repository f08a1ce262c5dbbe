/**
 * Recognizes a row that comes back with the bytes that this peer has stored, so that they are not decoded and scanned
 * again. An entry describes only those bytes. Each use compares it with the document as it is then.
 */
import { hash } from "node:crypto";
import { unlessInvalid } from "@yarrow/protocol";
import { absorbedByEmpty, scanUpdate } from "@yarrow/replica";
import type { Contribution } from "@yarrow/replica";
import type { Cache } from "../../base/caches/cache.ts";
import type { SpaceCaches } from "../../base/caches/space-caches.ts";

interface StoredState {
  readonly digest: string;
  readonly contribution: Contribution;
}

/** The memory of a client's entries in a contribution, in ranges. */
const CLIENT_SIZE = 8;

/** `update` must have been validated, or made from validated updates. */
export function rememberStored(caches: SpaceCaches, name: string, update: Uint8Array): void {
  const contribution = scanWhole(update);
  if (contribution === undefined) return;
  let size = CLIENT_SIZE * contribution.clocks.size;
  for (const ranges of contribution.deletes.values()) size += ranges.size;
  statesIn(caches).set(name, { digest: hash("sha256", update), contribution }, size);
}

/** The clocks and deletions of an update, if it is the one that was stored last under this name. */
export function recognizeStored(caches: SpaceCaches, name: string, update: Uint8Array): Contribution | undefined {
  const stored = statesIn(caches).get(name);
  return stored !== undefined && stored.digest === hash("sha256", update) ? stored.contribution : undefined;
}

function statesIn(caches: SpaceCaches): Cache<string, StoredState> {
  return caches.of("stored-states");
}

/** Undefined if a load would not take the update as it is, because it has a gap or exceeds a limit. */
function scanWhole(update: Uint8Array): Contribution | undefined {
  return unlessInvalid(() => {
    const { contribution, isWhole } = absorbedByEmpty(scanUpdate(update));
    return isWhole ? contribution : undefined;
  });
}
