/** Revocation on a host. Each space is a cluster of its own, so each affected one needs its own record. */
import { YarrowError } from "@yarrow/protocol";
import type { WaitOptions } from "../api/documents.ts";
import type { RevokeOptions } from "../api/revoke.ts";
import { checkRevocation } from "../revocations/records.ts";
import { joinTokens, revocationTokens } from "../revocations/tokens.ts";
import { requireAll } from "../scopes/combine.ts";
import type { Outcome } from "../scopes/combine.ts";
import { UNLISTED, spaceOf } from "../scopes/space-name.ts";
import type { Audience, Directory } from "./directory.ts";

/** It also reaches closed spaces, whose other peers may be open. `audience` only decides what an error reveals. */
export async function revokeInSpaces(
  directory: Directory,
  audience: Audience,
  options: RevokeOptions = {},
): Promise<string> {
  directory.assertOpen();
  const record = checkRevocation(options, Date.now());
  const text = record.name ?? record.prefix ?? "";
  const spaces = directory.choices.filter((space) => space === UNLISTED || space.startsWith(text));
  if (record.name !== undefined || spaceOf(text) !== undefined || spaces.length === 0)
    return (directory.find(text) ?? directory.ofStoredName(text, undefined, audience)).peer.revoke(record);
  const revokeIn = async (space: string): Promise<Outcome<string>> => {
    try {
      const { peer } = directory.find(`${space}/`) ?? directory.ofSpace(space, audience);
      return { space, value: await peer.revoke(record) };
    } catch (error) {
      return { space, error };
    }
  };
  return joinTokens(requireAll(await Promise.all(spaces.map(revokeIn))).map(({ value }) => value));
}

/** Waits in each running replica that the revocation covers. Errors: YARROW_CLUSTER_MISMATCH if there is none. */
export async function waitForRevocation(directory: Directory, token: string, options?: WaitOptions): Promise<void> {
  directory.assertOpen();
  const tokens = revocationTokens(token);
  const covered = directory.running().filter(({ peer }) => tokens.has(peer.status().clusterId));
  if (covered.length === 0)
    throw new YarrowError("YARROW_CLUSTER_MISMATCH", "the revocation covers no space that is running on this peer");
  await Promise.all(covered.map(({ peer }) => peer.waitFor(token, options)));
}
