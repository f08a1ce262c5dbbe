/** Names a caller and the cluster to devices, which send their stored work only as the user who made it. */
import { hash } from "node:crypto";
import { DIGEST_LENGTH, encodeIdentity } from "@yarrow/client/wire";
import type { NameScope } from "../scopes/served-names.ts";
import { clusterTag } from "../store/metadata/cluster-tag.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";

/** The user is a hash, because devices repeat it in URLs, which proxies log. */
export function identityOf(user: string | undefined, scope: NameScope, store: SqliteStore): string {
  const userTag = user ? hash("sha256", `user tag ${user}`, "base64url").slice(0, DIGEST_LENGTH) : "";
  const cluster = store.syncs.peek(() => (store.readClusterId() === undefined ? "" : clusterTag(store)));
  return encodeIdentity(userTag, "only" in scope ? scope.only : "", cluster);
}
