/** Revocation on a host. Each space is a cluster of its own, so each affected one needs its own record. */
import { YarrowError } from "@yarrow/protocol";
import type { WaitOptions } from "../api/documents.ts";
import type { RevokeOptions } from "../api/revoke.ts";
import type { Revoker } from "../auth/revoker.ts";
import { checkRevocation, joinTokens, revocationTokens } from "../features/revocations/index.ts";
import { listNames, requireAll } from "../scopes/combine.ts";
import type { Outcome } from "../scopes/combine.ts";
import { UNLISTED, spaceOf } from "../scopes/space-name.ts";
import type { Audience, Directory } from "./directory.ts";

/**
 * It also reaches closed spaces, whose other peers may be open. If an affected space is away or not running, it revokes
 * in the others and then fails. `audience` only decides what an error reveals.
 */
export async function revokeInSpaces(
  directory: Directory,
  audience: Audience,
  options: RevokeOptions = {},
  revoker: Revoker = {},
): Promise<string> {
  directory.assertOpen();
  const record = checkRevocation(options, Date.now());
  const text = record.name ?? record.prefix ?? "";
  const spaces = directory.choices.filter((space) => space === UNLISTED || space.startsWith(text));
  const away = [...directory.listed.keys()].filter(
    (space) => directory.listed.get(space) === "away" && space.startsWith(text),
  );
  if (record.name !== undefined || spaceOf(text) !== undefined || spaces.length + away.length === 0)
    return (directory.find(text) ?? directory.ofStoredName(text, undefined, audience)).sources.revoke(record, revoker);
  const revokeIn = async (space: string): Promise<Outcome<string>> => {
    try {
      const { sources } = directory.find(`${space}/`) ?? directory.ofSpace(space, audience);
      return { space, value: await sources.revoke(record, revoker) };
    } catch (error) {
      return { space, error };
    }
  };
  const outcomes = await Promise.all(spaces.map(revokeIn));
  if (away.length > 0) outcomes.push({ space: listNames(away), error: hostedElsewhere(away) });
  return joinTokens(requireAll(outcomes).map(({ value }) => value));
}

/**
 * Waits in each replica that the revocation covers. Errors: YARROW_CLUSTER_MISMATCH if there is none;
 * YARROW_SPACE_UNAVAILABLE if it may cover a space that is not running.
 */
export async function waitForRevocation(directory: Directory, token: string, options?: WaitOptions): Promise<void> {
  directory.assertOpen();
  const tokens = revocationTokens(token);
  const covered = directory.running().filter(({ peer }) => tokens.has(peer.status().clusterId));
  // Only a running space can say which cluster it belongs to.
  if (covered.length < tokens.size) for (const { name } of directory.hosted) directory.ofSpace(name, "operator");
  if (covered.length === 0)
    throw new YarrowError("YARROW_CLUSTER_MISMATCH", "the revocation covers no space that is running on this peer");
  await Promise.all(covered.map(({ peer }) => peer.waitFor(token, options)));
}

function hostedElsewhere(spaces: readonly string[]): YarrowError {
  const first = spaces[0]!;
  return new YarrowError("YARROW_SPACE_AWAY", `only other peers host ${listNames(spaces)}`, {
    hint: `Revoke in each of these spaces at a peer that hosts it, for example with the prefix ${first}/.`,
  });
}
