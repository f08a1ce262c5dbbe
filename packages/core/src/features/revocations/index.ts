/** Revocations of users' access, which replicate to every peer. */
export { checkRevocation } from "./records.ts";
export { Revocations } from "./revocations.ts";
export { joinTokens, revocationTokens } from "./tokens.ts";
