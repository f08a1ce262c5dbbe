/**
 * Membership administration: reports the members for `status`, and accepts statements from `yarrow invite` and `yarrow
 * expel`. The statements arrive already signed, because the owner's key stays with the operator.
 */
import { equalBytes, YarrowError } from "@yarrow/protocol";
import type { ClusterId, PeerId } from "@yarrow/protocol";
import type { Event, Fact } from "@yarrow/replica";
import type { MembersStatus } from "../api/status.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import { onInterval } from "../base/time/shared-timer.ts";
import { missingAddress } from "./inviter.ts";
import type { DialSettings } from "./inviter.ts";
import type { Members } from "./members.ts";
import type { PeerNames } from "./peer-names.ts";
import type { TrustedKeys } from "./credentials.ts";
import { formatKey, parseKey } from "./public-key.ts";

/** Unreachable members that the problem names. The others are only counted. */
const NAMED_MAX = 5;
const SWEEP_MS = 5_000;

type UnreachablePeers = Extract<Fact, { kind: "unreachable" }>["peers"];

export interface MemberAdminParts {
  readonly members: Members;
  readonly settings: DialSettings & { readonly key?: unknown };
  readonly problems: Problems;
  readonly peerNames: PeerNames;
  /** Set if the peer uses a list of trusted keys instead of membership. */
  readonly trust: TrustedKeys | undefined;
  /** Marks the database as access-controlled, in its schema version. */
  readonly markFolder: () => void;
  readonly clusterId: () => ClusterId | undefined;
  readonly submit: (event: Event) => void;
}

export class MemberAdmin {
  readonly #parts: MemberAdminParts;
  #sweptDigest: Uint8Array = new Uint8Array();

  constructor(parts: MemberAdminParts) {
    this.#parts = parts;
    const detail = missingAddress(parts.settings, parts.members);
    if (detail !== undefined) parts.problems.report("peers", detail);
  }

  /** Follows the expulsions that arrive from other peers. Returns a stop function. */
  start(): () => void {
    return onInterval(SWEEP_MS, () => this.#forgetExpelled());
  }

  /** Reports unreachable members, and forgets expelled peers, which would otherwise be dialled forever. */
  observe(fact: Fact): void {
    if (fact.kind === "link-up") this.#parts.problems.end("peers");
    if (fact.kind === "link-refused" && fact.peerId !== undefined) this.#forgetIfExpelled(fact.peerId);
    if (fact.kind !== "unreachable") return;
    const members = fact.peers.filter(({ peerId }) => !this.#forgetIfExpelled(peerId));
    if (members.length === 0) this.#parts.problems.end("unreachable");
    else this.#parts.problems.report("unreachable", describeUnreachable(members, this.#parts.peerNames));
  }

  /** Forgets the expelled peers whenever the members have changed, so that none stays listed as away. */
  #forgetExpelled(): void {
    const { members, submit } = this.#parts;
    if (equalBytes(members.digest(), this.#sweptDigest)) return;
    this.#sweptDigest = members.digest();
    const { known } = members;
    // A peer that was invited again has the same id and a new key.
    const admitted = new Set(known.flatMap(({ peerId, standing }) => (standing === "expelled" ? [] : peerId)));
    for (const { peerId } of known) if (!admitted.has(peerId)) submit({ type: "forget-peer", peer: peerId });
  }

  #forgetIfExpelled(peer: PeerId): boolean {
    const { members, submit } = this.#parts;
    const isExpelled = members.known.some(({ peerId, standing }) => peerId === peer && standing === "expelled");
    if (isExpelled) submit({ type: "forget-peer", peer });
    return isExpelled;
  }

  get status(): MembersStatus {
    const { members, trust, settings, peerNames } = this.#parts;
    const { owned, known } = members;
    return {
      decidedBy: trust ? "list" : owned !== undefined ? "owner" : settings.key === undefined ? "nobody" : "key",
      owner: owned === undefined ? undefined : formatKey(owned.owner),
      trust: trust && { file: trust.file, role: trust.roleOf(members.publicKey) },
      known: known.map(({ peerId, publicKey, standing, at, invited }) => ({
        peerId,
        name: peerNames.of(peerId),
        publicKey: formatKey(publicKey),
        standing,
        atMs: at,
        admittedBy: invited === undefined ? undefined : formatKey(invited.host),
      })),
    };
  }

  /**
   * Merges statements signed by the owner and forwards them to other peers. Returns how many were new. Errors:
   * YARROW_CLUSTER_MISMATCH, YARROW_CONFIG_INVALID.
   */
  tell(owner: string, statements: readonly string[]): number {
    const { members, clusterId, submit } = this.#parts;
    const [key, cluster] = [parseKey(owner), clusterId()];
    if (key === undefined) throw new YarrowError("YARROW_CONFIG_INVALID", "the owner's public key is malformed");
    if (cluster === undefined) {
      throw new YarrowError("YARROW_CLUSTER_UNDECIDED", "this peer has not joined its cluster yet");
    }
    this.#parts.markFolder();
    members.own({ cluster, owner: key });
    const news = members.take(statements.map((text) => new Uint8Array(Buffer.from(text, "base64url"))));
    submit({ type: "credentials-changed" });
    this.#forgetExpelled();
    return news.length;
  }
}

function describeUnreachable(peers: UnreachablePeers, { label }: PeerNames): string {
  const named = peers
    .slice(0, NAMED_MAX)
    .map(
      ({ peerId, url, seenMs }) => `${label(peerId)} (${url ?? "no address"}) since ${new Date(seenMs).toISOString()}`,
    );
  const more = peers.length > NAMED_MAX ? ` and ${peers.length - NAMED_MAX} more` : "";
  return `no link with ${named.join(", ")}${more}; if a peer was removed permanently, remove it from --peer, and run \`yarrow link forget PEER\``;
}
