/** Revocations of users' access, which replicate to every peer. */
import type { Kernel } from "../../documents/kernel.ts";
import type { Authentication } from "../../sessions/authentication.ts";
import { Revocations } from "./revocations.ts";

export { checkRevocation } from "./records.ts";
export { joinTokens, revocationTokens } from "./tokens.ts";

export function createRevocations(kernel: Kernel, authentication: Authentication | undefined): Revocations {
  return new Revocations({ ...kernel, authentication });
}
