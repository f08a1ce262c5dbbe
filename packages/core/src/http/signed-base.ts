/**
 * Keeps users without the right to history from writing against states that they were never shown.
 *
 * A write is evaluated at its base, so its outcome says something about that state: whether a passage occurred in it,
 * or whether a key had a certain value. The peer therefore signs the bases that it gives to such a user.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import { formatBase, parseBase, unknownBase } from "@yarrow/content";
import type { RouteContext } from "./route.ts";

type Reader = Pick<RouteContext<unknown, unknown>, "peer" | "caller" | "name" | "cursors">;

const SIGNATURE_BYTES = 16;

/** The base to give to the caller for a state that they have read. */
export function issueBase({ caller, name, cursors }: Reader, base: string): string {
  if (caller.history !== false) return base;
  const mac = createHmac("sha256", cursors.deriveKey("base")).update(JSON.stringify([caller.user, name, base]));
  return `${base}.${mac.digest().toString("base64url", 0, SIGNATURE_BYTES)}`;
}

/** Call it in the same turn of the event loop as the read that it belongs to. Undefined if there is no document. */
export function currentBase({ peer, name }: Reader): string | undefined {
  // A name sorts before all longer names that start with it.
  const [found] = peer.documents({ prefix: name, limit: 1 });
  return found?.name === name ? formatBase({ ...found, changedMs: found.changedAt.getTime() }) : undefined;
}

/** Throws YARROW_BASE_UNKNOWN unless the caller may write with this base. */
export function checkBase(writer: Reader, base: string): void {
  if (writer.caller.history !== false || wasIssued(writer, base) || isCurrent(writer, base)) return;
  const reason = "without the right to history, an earlier base must come from your own read at this peer";
  throw unknownBase(writer.name, reason);
}

/** The current state hides nothing, so its base may also come from another peer or user. */
function isCurrent(reader: Reader, base: string): boolean {
  const given = parseBase(base);
  const current = parseBase(currentBase(reader) ?? "");
  return given !== undefined && given.incarnation === current?.incarnation && given.fingerprint === current.fingerprint;
}

/** Whether this peer gave the base to this user, for this document. */
function wasIssued(reader: Reader, base: string): boolean {
  const given = Buffer.from(base);
  const expected = Buffer.from(issueBase(reader, base.slice(0, base.lastIndexOf("."))));
  return given.length === expected.length && timingSafeEqual(given, expected);
}
