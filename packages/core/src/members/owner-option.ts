/** The `owner` option: tells a peer its cluster's owner in advance, so that it needs no invitation to learn it. */
import { equalBytes, YarrowError } from "@yarrow/protocol";
import type { ClusterId } from "@yarrow/protocol";
import type { Members } from "./members.ts";
import { formatKey, parseKey } from "./public-key.ts";

/** The message does not quote the value, which may be the private key by mistake. Errors: YARROW_CONFIG_INVALID. */
export function checkOwner({ owner, trust }: { readonly owner?: unknown; readonly trust?: unknown }) {
  if (owner === undefined) return undefined;
  const key = typeof owner === "string" ? parseKey(owner.trim()) : undefined;
  if (key === undefined) {
    throw new YarrowError("YARROW_CONFIG_INVALID", "owner must be a public key: ed25519: and 43 more characters", {
      hint: "`yarrow key --file OWNER-KEY-FILE` prints it. Do not give the private key to a peer.",
    });
  }
  if (trust === undefined) return key;
  throw new YarrowError("YARROW_CONFIG_INVALID", "owner and trust cannot be combined", {
    hint: "A peer with a list of trusted keys ignores membership. Remove --owner or --trust.",
  });
}

/**
 * Records the configured owner. Membership statements then arrive from other peers. Errors: YARROW_CONFIG_INVALID,
 * YARROW_CLUSTER_MISMATCH.
 */
export function adoptOwner(members: Members, owner: Uint8Array | undefined, cluster: ClusterId | undefined): void {
  if (owner === undefined) return;
  if (cluster === undefined) {
    throw new YarrowError("YARROW_CONFIG_INVALID", "a new peer with an owner must know its cluster", {
      hint: "Add --cluster NAME (option cluster), with the same name on every peer.",
    });
  }
  if (equalBytes(owner, members.publicKey)) {
    throw new YarrowError("YARROW_CONFIG_INVALID", "the owner's key must not be the peer's own key", {
      hint: "Create a separate key with `yarrow key --file owner.key`, and keep it away from the peers.",
    });
  }
  const known = members.owned?.owner;
  if (known !== undefined && !equalBytes(known, owner)) {
    const message = `this peer's cluster has the owner ${formatKey(known)}, not ${formatKey(owner)}`;
    throw new YarrowError("YARROW_CLUSTER_MISMATCH", message, {
      hint: "Correct --owner (option owner). To change the owner, delete the file `members` in every peer's data folder.",
    });
  }
  members.own({ cluster, owner });
}
