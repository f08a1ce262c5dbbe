/**
 * Membership administration: reports the members for `status`, and accepts statements from `yarrow invite` and `yarrow
 * expel`. The statements arrive already signed, because the owner's key stays with the operator.
 */
import { YarrowError } from "@yarrow/protocol";
import type { ClusterId } from "@yarrow/protocol";
import type { Event, Fact } from "@yarrow/replica";
import type { MembersStatus } from "../api/status.ts";
import type { Problems } from "../base/problems.ts";
import { missingAddress } from "./inviter.ts";
import type { DialSettings } from "./inviter.ts";
import type { Members } from "./members.ts";
import { formatKey, parseKey } from "./public-key.ts";

export interface MemberAdminParts {
  readonly members: Members;
  readonly settings: DialSettings & { readonly key?: unknown };
  readonly problems: Problems;
  /** Whether the peer uses a list of trusted keys instead of membership. */
  readonly hasList: boolean;
  /** Makes older releases, which ignore membership, refuse the data folder. */
  readonly markFolder: () => void;
  readonly clusterId: () => ClusterId | undefined;
  readonly submit: (event: Event) => void;
}

export class MemberAdmin {
  readonly #parts: MemberAdminParts;

  constructor(parts: MemberAdminParts) {
    this.#parts = parts;
    const detail = missingAddress(parts.settings, parts.members);
    if (detail !== undefined) parts.problems.report("peers", detail);
  }

  /**
   * Forgets expelled peers. Otherwise they would be dialled and rejected for as long as others gossip their address.
   */
  observe(fact: Fact): void {
    if (fact.kind === "link-up") this.#parts.problems.end("peers");
    const peer = fact.kind === "link-refused" ? fact.peerId : undefined;
    if (peer === undefined) return;
    const isExpelled = this.#parts.members.known.some(
      ({ peerId, standing }) => peerId === peer && standing === "expelled",
    );
    if (isExpelled) this.#parts.submit({ type: "forget-peer", peer });
  }

  get status(): MembersStatus {
    const { members, hasList, settings } = this.#parts;
    const { owned, known } = members;
    return {
      decidedBy: hasList ? "list" : owned !== undefined ? "owner" : settings.key === undefined ? "nobody" : "key",
      owner: owned === undefined ? undefined : formatKey(owned.owner),
      known: known.map(({ peerId, publicKey, standing, at, invited }) => ({
        peerId,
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
    return news.length;
  }
}
