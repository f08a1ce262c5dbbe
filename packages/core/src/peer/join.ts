/** Joining a cluster with an invitation (`yarrow serve --join`). */
import { YarrowError } from "@yarrow/protocol";
import type { Role } from "@yarrow/protocol";
import type { Store } from "@yarrow/replica";
import type { CheckedOptions } from "./options.ts";
import type { Members } from "../members/members.ts";

/** Adds the invitation's cluster and peer address to the options. Errors: YARROW_CLUSTER_MISMATCH. */
export function followInvitation(options: CheckedOptions): CheckedOptions {
  const { join, peers, cluster } = options;
  if (join === undefined) return options;
  const invited = join.permission.cluster;
  if (cluster === undefined || cluster === invited) {
    return { ...options, cluster: invited, peers: [...new Set([...peers, join.address])] };
  }
  throw new YarrowError("YARROW_CLUSTER_MISMATCH", `the invitation is for cluster ${invited}, not for ${cluster}`, {
    hint: "Remove --cluster (option cluster); the invitation specifies the cluster.",
  });
}

/**
 * Starts presenting the invitation to other peers, unless this folder is already a member. Returns the role that the
 * cluster's owner granted, if any. Changes nothing if the invitation cannot succeed.
 * Errors: YARROW_CLUSTER_MISMATCH, YARROW_CONFIG_INVALID, YARROW_CREDENTIAL_REFUSED.
 */
export function joinCluster(members: Members, store: Store, options: CheckedOptions): Role | undefined {
  const { join, log } = options;
  const isFirstStart = store.listBoots().length === 0;
  if (isFirstStart) requireRules(options);
  if (join === undefined || !members.needs(join)) return members.roleHere;
  const { cluster, until, role } = join.permission;
  const stored = store.readClusterId();
  if (stored !== undefined && stored !== cluster) {
    throw new YarrowError(
      "YARROW_CLUSTER_MISMATCH",
      "the invitation and this data folder belong to different clusters",
      {
        hint: "Join with a new data folder (--data), and move your documents with `yarrow export` and `yarrow import`.",
      },
    );
  }
  if (until < Date.now()) {
    const message = `the invitation expired at ${new Date(until).toISOString()}, according to this machine's clock`;
    const hint = "Run `yarrow invite` on a member to create a new one.";
    // A peer that has run before may have users, so it keeps serving.
    if (isFirstStart) throw new YarrowError("YARROW_CREDENTIAL_REFUSED", message, { hint });
    log({ level: "error", message, fields: { hint } });
  }
  members.join(join, store.readPeerId());
  return role;
}

/** Peers do not check what they receive from each other, so one writer without rules undoes those of all others. */
function requireRules({ join, role, hasRules, waived }: CheckedOptions): void {
  if (join?.hasRules !== true || hasRules || waived.includes("validate")) return;
  if (join.permission.role === "follower" || role === "follower") return;
  throw new YarrowError(
    "YARROW_CONFIG_INVALID",
    "the inviting peer has validation rules, but this writer has none for its documents and would accept any write",
    {
      hint: 'Start this peer with the same --validate (option validate). If it needs no rules, pass --validate none (validate: "none").',
    },
  );
}
