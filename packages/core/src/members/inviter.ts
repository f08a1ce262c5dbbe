/** Reconnects an invited peer after a restart without `--join`. */
import { equalBytes, normalPeerAddress } from "@yarrow/protocol";
import { tryTransaction } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import type { Members } from "./members.ts";

export interface DialSettings {
  readonly peers: readonly string[];
  readonly discovery: boolean;
}

/**
 * Returns the addresses to treat as configured. The invitation's address is only a fallback: configured addresses are
 * dialled forever, which would be a nuisance after the inviting peer has been retired.
 */
export function addressesToDial(
  { peers, discovery }: DialSettings,
  members: Members,
  store: Pick<Store, "listAddresses" | "readPhase">,
): readonly string[] {
  const { inviter } = members;
  if (peers.length > 0 || inviter === undefined) return peers;
  // A peer without configured addresses would stop waiting for its initial sync.
  if (store.readPhase() === "filling") return [inviter];
  return discovery && !members.isApplying && storedAddresses(store).length > 0 ? peers : [inviter];
}

/**
 * Stores the invitation's address as a discovered one, unless the inviting peer is known, expelled or was forgotten by
 * command. The stored addresses may lack a peer that was absent for days, so this may be the only way to another site.
 */
export function rememberInviter(members: Members, store: Store, now: number): void {
  const url = normalPeerAddress(members.inviter ?? "");
  const statementOf = (key?: Uint8Array) => key && members.known.find(({ publicKey }) => equalBytes(publicKey, key));
  const host = statementOf(statementOf(members.publicKey)?.invited?.host);
  if (url === undefined || host === undefined || host.standing === "expelled") return;
  const stored = storedAddresses(store);
  if (stored.length === 0 || stored.includes(url)) return;
  if (store.listAddresses().some(({ peerId }) => peerId === host.peerId)) return;
  tryTransaction(store, () => store.writeAddress({ peerId: host.peerId, urls: [url], seenMs: now }));
}

function storedAddresses(store: Pick<Store, "listAddresses">): string[] {
  return store.listAddresses().flatMap(({ urls }) => urls.flatMap((url) => normalPeerAddress(url) ?? []));
}

/** Describes the problem of an invited peer whose folder lacks the invitation's address. */
export function missingAddress({ peers, discovery }: DialSettings, members: Members): string | undefined {
  if (discovery || peers.length > 0 || members.inviter !== undefined || !members.wasInvited) return undefined;
  return "discovery is off and no address is configured; start this peer with --peer (option peers)";
}
