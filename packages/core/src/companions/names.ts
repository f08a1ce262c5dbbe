/**
 * Names of companion documents, which hold the versions and authors of another document, their owner.
 *
 * A name has the form `<reserved prefix>c/<owner's key>/<era>/<part>`. The era counts the owner's erasures, so an
 * erasure hides all earlier companions at once, including those that a partitioned peer is still writing.
 */
import { ERASURE_STEP } from "@yarrow/protocol";
import type { DocumentKey, Incarnation } from "@yarrow/protocol";
import { RESERVED_PREFIX, documentKey } from "@yarrow/replica";

export const COMPANION_PREFIX = `${RESERVED_PREFIX}c/`;

export function eraOf(incarnation: Incarnation): number {
  return Math.floor(incarnation / ERASURE_STEP);
}

/** The common prefix of a document's companions of all eras. */
export function familyOf(name: string): string {
  return `${COMPANION_PREFIX}${documentKey(name)}/`;
}

export function companionName(name: string, incarnation: Incarnation, part: string): string {
  return `${familyOf(name)}${eraOf(incarnation)}/${part}`;
}

/** Returns undefined for any other name. */
export function parseCompanion(name: string): { readonly key: DocumentKey; readonly era: number } | undefined {
  const match = name.startsWith(COMPANION_PREFIX)
    ? /^([0-9a-f]{16})\/([0-9]+)\//.exec(name.slice(COMPANION_PREFIX.length))
    : null;
  return match === null ? undefined : { key: match[1] as DocumentKey, era: Number(match[2]) };
}
