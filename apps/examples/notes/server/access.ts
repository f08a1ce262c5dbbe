/** Access to Yarrow: signs tokens for users, and connects the backend's own jobs. */
import type { KeyObject } from "node:crypto";
import { connect } from "@yarrow/client";
import { createFetch } from "@yarrow/client/extras";
import type { PeerFetch } from "@yarrow/client/extras";
import { SignJWT } from "jose";

/** Signs a short-lived token. Here all users share the same prefixes; give each team its own to keep teams apart. */
export function signToken(user: string, privateKey: KeyObject): Promise<string> {
  return new SignJWT({ docs: { "notes/*": "manage", "drafts/*": "manage" } })
    .setProtectedHeader({ alg: "ES256" })
    .setSubject(user)
    .setIssuedAt()
    .setExpirationTime("15m")
    .sign(privateKey);
}

/** Returns a `fetch` for the peers' HTTP API. Its edits are recorded under the name `user`. */
export function connectAs(user: string, peers: readonly string[], privateKey: KeyObject): PeerFetch {
  return createFetch(connect({ peers, token: () => signToken(user, privateKey) }));
}
