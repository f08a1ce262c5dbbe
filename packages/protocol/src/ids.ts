/**
 * Identifier types of the peer protocol. Ids are strings, so they can be compared, printed and used as Map keys. Brands
 * prevent one kind from being passed as another.
 */

declare const brand: unique symbol;
type Brand<T, Name extends string> = T & { readonly [brand]: Name };

/**
 * A peer's persistent id: 16 random bytes generated at its first start, as 32 lowercase hex digits. No replicated state
 * depends on it.
 */
export type PeerId = Brand<string, "PeerId">;

/**
 * The id of one run of a peer: 8 random bytes generated at each start, as 16 lowercase hex digits. Links, duplicate
 * detection and message ids use it.
 */
export type ProcessId = Brand<string, "ProcessId">;

/** A cluster's id: 16 bytes, as 32 lowercase hex digits. It is also the hash key of every fingerprint. */
export type ClusterId = Brand<string, "ClusterId">;

/**
 * A document's position in the set tree: the first 8 bytes of the SHA-256 of its UTF-8 name, as 16 lowercase hex
 * digits.
 */
export type DocumentKey = Brand<string, "DocumentKey">;
