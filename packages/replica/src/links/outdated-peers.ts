/**
 * Remembers the peers that are refused only because their protocol version is retired, so that the operator learns of
 * them here too. Such a peer ends the handshake before its proof, so only the connection can vouch for its hello.
 *
 * Invariants
 * 1. A peer is listed only if its cluster, key and role would be admitted.
 * 2. A key that is merely claimed gets one entry, without an address, and such entries leave half of the table free.
 * 3. An entry does not change until it goes, so that repeated hellos cannot fill the log.
 */
import type { ClusterId, Hello, PeerId } from "@yarrow/protocol";
import { toHex } from "@yarrow/protocol";
import type { Credentials } from "./credentials.ts";
import { asks, judgeCarrier, judgeCredential, judgeExpectedKey } from "./credentials.ts";
import { isOutdated } from "./handshake.ts";
import type { Link } from "./link.ts";

/** A peer is forgotten after this long without a hello, which covers several of the slowest redials. */
const UNSEEN_MS = 15 * 60_000;
/** Peers that are remembered. Further ones are listed once there is space. */
const PEERS_MAX = 64;
const RELEASE = /^\d{1,3}\.\d{1,3}\.\d{1,3}/;

export interface OutdatedPeer {
  readonly peerId: PeerId;
  readonly release: string | undefined;
  /** The address that this peer dialled, or else the first one that the other peer advertises. */
  readonly url: string | undefined;
}

export interface OutdatedPeersParts {
  readonly clusterId: () => ClusterId | undefined;
  readonly credentials?: Credentials | undefined;
}

export class OutdatedPeers {
  readonly #parts: OutdatedPeersParts;
  /** By peer id, or by public key if that is merely claimed. */
  readonly #entries = new Map<string, { readonly peer: OutdatedPeer; readonly seenAt: number }>();

  constructor(parts: OutdatedPeersParts) {
    this.#parts = parts;
  }

  /** Returns whether the sender is new to the list. */
  greeted(link: Link, hello: Hello, now: number): boolean {
    if (!isOutdated(hello) || !this.#wouldAdmit(link, hello)) return false;
    const isClaim = asks(this.#parts.credentials) && link.key === undefined && link.expectedKeys === undefined;
    const key = isClaim ? toHex(hello.publicKey) : hello.peerId;
    const known = this.#entries.get(key)?.peer;
    if (known === undefined && this.#entries.size >= (isClaim ? PEERS_MAX / 2 : PEERS_MAX)) return false;
    const release = RELEASE.exec(hello.release ?? "")?.[0];
    const url = link.dialled ?? (isClaim ? undefined : hello.addresses[0]);
    this.#entries.set(key, { peer: known ?? { peerId: hello.peerId, release, url }, seenAt: now });
    return known === undefined;
  }

  /** Forgets the peers that have one of these links, or have not been seen for long, and returns the others. */
  list(open: readonly Link[], now: number): OutdatedPeer[] {
    for (const [key, { peer, seenAt }] of this.#entries) {
      if (now >= seenAt + UNSEEN_MS || open.some(({ peerId }) => peerId === peer.peerId)) this.#entries.delete(key);
    }
    return Array.from(this.#entries.values(), ({ peer }) => peer);
  }

  /** When the next entry expires. */
  nextDeadline(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const { seenAt } of this.#entries.values()) next = Math.min(next, seenAt + UNSEEN_MS);
    return next;
  }

  #wouldAdmit(link: Link, hello: Hello): boolean {
    const { credentials } = this.#parts;
    const ours = this.#parts.clusterId();
    if (ours !== undefined && hello.clusterId !== undefined && hello.clusterId !== ours) return false;
    if (judgeExpectedKey(link.expectedKeys, hello) !== undefined) return false;
    if (credentials !== undefined && judgeCarrier(credentials, link, hello) !== undefined) return false;
    return !asks(credentials) || judgeCredential(credentials, hello) === undefined;
  }
}
