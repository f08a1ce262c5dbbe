/** The digest by which a device and any peer of its cluster recognize the same state of a record. */
import { hash } from "node:crypto";
import { DIGEST_LENGTH } from "@yarrow/client/wire";
import type { DocumentRow } from "@yarrow/replica";

export function digestOf({ name, incarnation, fingerprint }: DocumentRow): string {
  return hash("sha256", `${incarnation} ${fingerprint.toBase64()} ${name}`, "base64url").slice(0, DIGEST_LENGTH);
}
