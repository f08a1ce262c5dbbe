/** Generates Yjs client ids. */
import { randomInt } from "node:crypto";

/** Returns 32 random bits, as Yjs does. Yrs, on which the Python and Rust clients are built, cuts off any more. */
export function randomClientId(): number {
  return randomInt(2 ** 32);
}
