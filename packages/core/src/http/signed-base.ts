/**
 * Keeps users without the right to history from writing against states that they were never shown.
 *
 * A write is evaluated at its base, so its outcome says something about that state: whether a passage occurred in it,
 * or whether a key had a certain value. The peer therefore signs the bases that it gives to such a user.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import type { RouteContext } from "./route.ts";

type Reader = Pick<RouteContext<unknown, unknown>, "caller" | "name" | "cursors">;

const SIGNATURE_BYTES = 16;

/** The base to give to the caller for a state that they have read. */
export function issueBase({ caller, name, cursors }: Reader, base: string): string {
  if (caller.history !== false) return base;
  const mac = createHmac("sha256", cursors.deriveKey("base")).update(JSON.stringify([caller.user, name, base]));
  return `${base}.${mac.digest().toString("base64url", 0, SIGNATURE_BYTES)}`;
}

/** Whether this peer gave the base to this user, for this document. */
export function wasIssued(reader: Reader, base: string): boolean {
  const given = Buffer.from(base);
  const expected = Buffer.from(issueBase(reader, base.slice(0, base.lastIndexOf("."))));
  return given.length === expected.length && timingSafeEqual(given, expected);
}
