/**
 * How a peer tells a device whom it takes the caller for, and how the device says whose work it holds.
 *
 * An *identity* is `USER.SPACE:CLUSTER`. The user and the cluster are hashes, and each part is empty if there is none.
 * A *claim* has the same form, with any number of `.SPACE:CLUSTER`. The peer refuses an HTTP request whose claim does not
 * match. A session needs no claim, because the device gets the identity before it sends anything.
 */

/** The header of a response that has the identity. */
export const IDENTITY_HEADER = "yarrow-identity";
/** The parameter of a request that has the claim. */
export const CLAIM_PARAMETER = "storeOwner";

export function encodeIdentity(user: string, space: string, cluster: string): string {
  return `${user}.${space}:${cluster}`;
}

export function decodeIdentity(identity: string): { user: string; space: string; cluster: string } {
  const [user = "", space = "", cluster = ""] = identity.split(/[.:]/);
  return { user, space, cluster };
}

/** What the identity contradicts, if anything. A peer without authentication contradicts no user. */
export function mismatchOf(claim: string, identity: string): "cluster" | "user" | undefined {
  const [owner, ...places] = claim.split(".");
  const { user, space, cluster } = decodeIdentity(identity);
  if (places.some((place) => place.startsWith(`${space}:`) && place !== `${space}:${cluster}`)) return "cluster";
  return owner && user && owner !== user ? "user" : undefined;
}
