/** `@yarrow/client/wire`: the formats, limits and helpers that the peer shares with the client. Not for applications. */
export { abortWith } from "./base/signals.ts";
export { readRoot } from "./collection/reader.ts";
export * from "./wire/codes.ts";
export * from "./wire/collection-limits.ts";
export * from "./wire/collection-protocol.ts";
export * from "./wire/ended-copies.ts";
export * from "./wire/identity.ts";
export * from "./wire/multiplexer.ts";
export { BACKOFF_MAX_MS, BACKOFF_MS, FAILOVER_MS, PAUSE_MS, POLL_MS } from "./wire/limits.ts";
export { NameFilter, encodeNameFilter, probesOf } from "./wire/name-filter.ts";
export type * from "./wire/record-types.ts";
export * from "./wire/removed-container.ts";
