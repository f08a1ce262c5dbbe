/** Names the cluster to devices, which give content back only to the cluster that they have it from. */
import { hash } from "node:crypto";
import { DIGEST_LENGTH } from "@yarrow/client/wire";
import type { Store } from "@yarrow/replica";

/** It is a hash, because the cluster's id is the key of its fingerprints. */
export function clusterTag(store: Pick<Store, "readClusterId">): string {
  return hash("sha256", `cluster tag ${store.readClusterId()}`, "base64url").slice(0, DIGEST_LENGTH);
}
