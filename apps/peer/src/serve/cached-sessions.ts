/** The idle collector needs only the number of sessions, but a status describes every space of the peer. */
import type { collectWhenIdle, InternalPeer } from "@yarrow/core/command";

type WatchedPeer = NonNullable<NonNullable<Parameters<typeof collectWhenIdle>[1]>["peer"]>;

/** How often one count is used. Reading the status about once a minute also records when a space's trouble began. */
const USES_MAX = 6;

/** Returns a view of the peer that reuses the number of sessions until a session opens or closes. */
export function withCachedSessions(peer: Pick<InternalPeer, "on" | "status">): WatchedPeer {
  let sessions = 0;
  let usesLeft = 0;
  for (const event of ["session-opened", "session-closed"] as const) peer.on(event, () => void (usesLeft = 0));
  return {
    on: (event, listener) => peer.on(event, listener),
    status() {
      if (usesLeft === 0) [sessions, usesLeft] = [peer.status().sessions, USES_MAX];
      usesLeft--;
      return { sessions };
    },
  };
}
