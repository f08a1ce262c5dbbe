/** Builds the event that reports a document's current state. */
import { createHash } from "node:crypto";
import { ERASURE_STEP, isAlive, lastErasure } from "@yarrow/protocol";
import type { DocumentRow } from "@yarrow/replica";
import type { DocumentEvent } from "../../api/consumers.ts";

/** 128 bits of SHA-256, as 22 characters of base64url. */
export function shortHash(...parts: readonly (string | number)[]): string {
  return createHash("sha256").update(JSON.stringify(parts)).digest().toString("base64url", 0, 16);
}

export function eventIdOf({ name, incarnation, fingerprint }: DocumentRow): string {
  return shortHash(name, incarnation, fingerprint.toHex());
}

export function eventOf(
  row: DocumentRow,
  token: string,
  editors: readonly string[],
  conflicts: number,
  isLoaded: boolean,
): DocumentEvent {
  const { name, incarnation } = row;
  const erasure = lastErasure(incarnation);
  const ended = incarnation === erasure ? "document.erased" : "document.deleted";
  return {
    id: eventIdOf(row),
    type: isAlive(incarnation) ? "document.updated" : ended,
    name,
    incarnation,
    fingerprint: row.fingerprint.toHex(),
    erasures: erasure / ERASURE_STEP,
    changedAt: new Date(row.lastArrivalMs),
    token,
    editors: [...editors],
    conflicts,
    ...(isLoaded && editors.length === 0 ? { loaded: true } : {}),
  };
}
