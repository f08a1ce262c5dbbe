import type { ClusterId } from "@yarrow/protocol";

/**
 * Whether a peer has refused a link because it does not host the space. A peer with unlisted documents answers with their
 * cluster, `rootCluster`. If that is known, any other cluster means a wrong name or address.
 */
export function isNotHosted(
  { code, detail }: { readonly code: string; readonly detail: string },
  rootCluster?: ClusterId,
): boolean {
  return code === "HTTP_421" || (code === "YARROW_CLUSTER_MISMATCH" && detail.includes(rootCluster ?? ""));
}
