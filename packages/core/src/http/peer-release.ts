/**
 * How a command finds out whether it can work with a peer.
 *
 * The peer's release is in its status, but reading that takes time, and counts as a failed authentication for a token
 * that lacks the right. A peer therefore marks its answer to the command's first request, which needs no rights, and only
 * a peer without that mark is asked for its status. The mark does not name the release, because anyone can read it.
 */
import { YarrowError } from "@yarrow/protocol";

/** A header of the answer to `OPTIONS`. Raise its value when the commands no longer work with every release that sends it. */
export const API_MARK = { header: "yarrow-api", value: "1" } as const;

/** The oldest release whose answers have everything that the commands read. */
const OLDEST_RELEASE = "0.16.0";

/** Errors: YARROW_PROTOCOL_UNSUPPORTED. */
export function assertSupportedRelease(release: string): void {
  if (release.localeCompare(OLDEST_RELEASE, "en", { numeric: true }) >= 0) return;
  throw new YarrowError(
    "YARROW_PROTOCOL_UNSUPPORTED",
    `the peer runs Yarrow ${release}, but this command needs ${OLDEST_RELEASE} or later`,
    {
      hint: `Restart the peer with this release, which keeps its edits. For an upgrade without downtime, first take its whole cluster to ${OLDEST_RELEASE}. Until then, use the \`yarrow\` command of the peer's release.`,
    },
  );
}
