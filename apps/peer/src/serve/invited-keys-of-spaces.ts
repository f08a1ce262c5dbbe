/** Finds the token-signing keys that a peer has learned from invitations. They apply if it has no `--auth`. */
import { YarrowError } from "@yarrow/core";
import { parseInvitation, readSignInKeys, spaceFolder } from "@yarrow/core/command";
import type { ServeConfig } from "../config/config-schema.ts";

/**
 * Authentication applies to the whole port. All invitations that have keys must therefore have the same ones, or the
 * inviter of one space could sign tokens for another. Errors: YARROW_CONFIG_INVALID.
 */
export function invitedKeys({ join, data, spaces = {} }: ServeConfig): readonly string[] {
  const ofSpaces = Object.entries(spaces).map(([name, space]) =>
    space === "away" ? [] : keysOf(spaceFolder(data, name), space.join),
  );
  const [first = [], ...others] = [keysOf(data, join), ...ofSpaces].filter((keys) => keys.length > 0);
  if (others.every((keys) => isSameSet(keys, first))) return first;
  throw new YarrowError("YARROW_CONFIG_INVALID", "the invitations of this peer's spaces trust different signing keys", {
    hint: "Authentication applies to all spaces of a peer. Choose the keys with --auth.",
  });
}

/** Throws if a new list of spaces needs other authentication than the peer has, which trusts the keys `inUse`. */
export function assertSameKeys(config: ServeConfig, inUse: readonly string[]): void {
  const keys = invitedKeys(config);
  if (keys.length > 0 && !isSameSet(keys, inUse))
    throw new Error("an invitation in the list of spaces changes the authentication; restart the peer to apply it");
}

function keysOf(folder: string, join: string | undefined): readonly string[] {
  const invitation = join === undefined ? undefined : parseInvitation(join);
  return readSignInKeys(
    folder,
    invitation !== undefined && "value" in invitation ? invitation.value.signInKeys : undefined,
  );
}

function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.every((key) => b.includes(key)) && b.every((key) => a.includes(key));
}
