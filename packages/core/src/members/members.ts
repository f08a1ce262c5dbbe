/**
 * This peer's view of the cluster's membership, and the handling of invitations. A peer that knows of no owner checks
 * no membership.
 *
 * Invariants
 * 1. An invitation is recorded on disk as used before its holder is admitted.
 * 2. Peers that share a key can all accept its invitations. Each therefore also records the admissions that the others
 *    have signed. Two that are cut off from each other can still admit one peer each, which is logged afterwards.
 */
import type { KeyObject } from "node:crypto";
import { equalBytes, YarrowError } from "@yarrow/protocol";
import type { PeerId, Role } from "@yarrow/protocol";
import type { KnownStatements } from "@yarrow/replica";
import { Cache } from "../base/caches/cache.ts";
import { messageOf } from "../base/errors/error-message.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { upgradeWithdrawn } from "./auth-keys.ts";
import type { Invitation } from "./invitation.ts";
import { readMemberFile, writeMemberFile } from "./member-file.ts";
import type { UsedInvitations } from "./member-file.ts";
import { MemberList, MEMBERS_MAX } from "./member-list.ts";
import type { Owned } from "./member-list.ts";
import type { Permission } from "./permission.ts";
import { formatKey, publicBytes } from "./public-key.ts";
import { isApplication, readShown, showApplication } from "./statement.ts";
import type { Shown, Statement } from "./statement.ts";

const NONE = new Uint8Array();
/** Reasons for rejected invitations that are remembered, for the refusal that is sent right afterwards. */
const REFUSALS_MAX = 64;

export interface MembersOptions {
  readonly folder: string;
  /** This peer's own key. */
  readonly key: KeyObject;
  readonly log: (line: LogLine) => void;
  readonly now?: () => number;
}

export class Members implements KnownStatements {
  readonly publicKey: Uint8Array;
  readonly #options: MembersOptions;
  #list: MemberList | undefined;
  #used: UsedInvitations = new Map();
  #signInKeys: readonly string[] = [];
  /** What this peer presents until it has been admitted. */
  #application: Uint8Array | undefined;
  readonly #refusals = new Cache<string, string>({ sizeMax: REFUSALS_MAX });
  #inviter: string | undefined;
  #onOwned: (() => void) | undefined;
  #onWritten: (() => void) | undefined;

  /** Errors: YARROW_STORE_FAILED. */
  constructor(options: MembersOptions) {
    this.#options = options;
    this.publicKey = publicBytes(options.key);
    const read = readMemberFile(options.folder);
    if (read === undefined) return;
    this.#list = read.list;
    this.#used = read.used;
    this.#application = read.application;
    this.#signInKeys = read.signInKeys;
    this.#inviter = read.inviter;
    if (!read.isChecked) this.#keep(read.list);
    if (read.damaged === 0) return;
    const message = "skipped damaged lines in the list of members";
    options.log({ level: "warn", message, fields: { lines: read.damaged } });
  }

  /** The cluster and its owner, or undefined if it has no owner. */
  get owned(): Owned | undefined {
    return this.#list?.owned;
  }

  /** The newest statement about each key. */
  get known(): readonly Statement[] {
    return this.#list?.all ?? [];
  }

  /** The role that the owner has granted to this peer. */
  get roleHere(): Role | undefined {
    const shown = this.#list && this.#application && readShown(this.#list.owned.owner, this.#application);
    return shown?.permission.role ?? this.roleOf(this.publicKey);
  }

  /** The address in this peer's own invitation. A stored list may lack it. */
  get inviter(): string | undefined {
    return this.#inviter;
  }

  /** Whether this peer holds an invitation that has not been accepted yet. */
  get isApplying(): boolean {
    return this.#application !== undefined;
  }

  get wasInvited(): boolean {
    return this.isApplying || this.#list?.get(this.publicKey)?.invited !== undefined;
  }

  roleOf(publicKey: Uint8Array): Role | undefined {
    return this.#list?.roleOf(publicKey);
  }

  /** Explains why a key is not admitted, as text that follows "peer ID". */
  whyNot(publicKey: Uint8Array): string {
    const refusal = this.#refusals.peek(formatKey(publicKey));
    if (refusal !== undefined) return refusal;
    const known = this.#list?.get(publicKey)?.standing;
    if (known === "expelled") return "was expelled from this cluster";
    if (known !== undefined) return "was admitted by a peer that has since been expelled; invite it again";
    return "is not a member of this cluster; run `yarrow invite` on a member to invite it";
  }

  // Exchange with other peers

  shown(): readonly Uint8Array[] {
    const shown = this.#application ?? this.#list?.bytesOf(this.publicKey);
    return shown === undefined ? [] : [shown];
  }

  all(): readonly Uint8Array[] {
    return this.#list?.statements ?? [];
  }

  digest(): Uint8Array {
    return this.#list?.digest ?? NONE;
  }

  take(statements: readonly Uint8Array[]): readonly Uint8Array[] {
    const list = this.#list;
    if (list === undefined) return [];
    const cards = statements.flatMap((bytes) => (isApplication(bytes) ? (this.#admit(list, bytes) ?? []) : bytes));
    const heard = cards.map((bytes) => list.take(bytes));
    const news = cards.filter((_, index) => typeof heard[index] === "object");
    if (heard.includes("full")) {
      this.#options.log({
        level: "error",
        message: "the list of members is full; ignoring further members",
        fields: { limit: MEMBERS_MAX },
      });
    }
    for (const one of heard) {
      if (typeof one !== "object") continue;
      this.#heard(one);
      this.#heardAdmission(list, one);
    }
    if (news.length > 0) this.#keep(list);
    return news;
  }

  // Operator actions

  /** Records the cluster's owner. From then on only members are admitted. Errors: YARROW_CLUSTER_MISMATCH. */
  own(owned: Owned): void {
    const before = this.#list?.owned;
    if (before === undefined) {
      const list = new MemberList(owned);
      this.#write(list);
      this.#list = list;
      this.#onOwned?.();
    } else if (before.cluster !== owned.cluster || !equalBytes(before.owner, owned.owner)) {
      throw new YarrowError(
        "YARROW_CLUSTER_MISMATCH",
        `this peer's cluster has a different owner, ${formatKey(before.owner)}`,
        {
          hint: "Pass the owner's key that signed the first invitation: `--owner-key FILE`.",
        },
      );
    }
  }

  /** Sets the function to call when the cluster gets its owner. */
  onOwned(listener: () => void): void {
    this.#onOwned = listener;
  }

  /** Sets the function to call after the list has been saved. */
  onWritten(listener: () => void): void {
    this.#onWritten = listener;
  }

  /** Whether the invitation is newer than this peer's own membership statement. */
  needs({ permission }: Invitation): boolean {
    const known = this.#list?.get(this.publicKey);
    return known === undefined || known.at < permission.at;
  }

  /** Presents the invitation in every handshake until this peer has been admitted. Errors: YARROW_CLUSTER_MISMATCH. */
  join(invitation: Invitation, peerId: PeerId): void {
    const { owner, permission, apply, signInKeys } = invitation;
    this.own({ cluster: permission.cluster, owner });
    if (!this.needs(invitation)) return;
    this.#application = showApplication(apply(peerId, this.publicKey));
    this.#signInKeys = signInKeys;
    this.#inviter = invitation.address;
    this.#write(this.#list!);
  }

  // Internals

  /**
   * Admits a peer that presents an invitation for this host, and returns the signed admission. Returns undefined if the
   * invitation is invalid, used or expired.
   */
  #admit(list: MemberList, bytes: Uint8Array): Uint8Array | undefined {
    const shown = readShown(list.owned.owner, bytes);
    // One key and one owner may serve several clusters.
    if (shown?.permission.cluster !== list.owned.cluster) return undefined;
    const { publicKey, permission } = shown;
    const by = formatKey(publicKey);
    const refusal = this.#refusalOf(list, shown);
    this.#refusals.delete(by);
    if (refusal !== undefined) {
      this.#refusals.set(by, refusal);
      return undefined;
    }
    this.#markUsed(permission, by);
    return this.#keep(list) ? shown.admitted(this.#options.key) : undefined;
  }

  /** The record outlasts the admission itself, which a later statement such as an expulsion replaces. */
  #markUsed({ secretKey, until }: Permission, by: string): void {
    const now = this.#now();
    const used = new Map([...this.#used].filter(([, other]) => other.until >= now));
    this.#used = used.set(formatKey(secretKey), { by, until });
  }

  /** Records an admission that was signed with this peer's key, possibly by another peer (invariant 2). */
  #heardAdmission(list: MemberList, { peerId, publicKey, invited }: Statement): void {
    if (invited === undefined || !equalBytes(invited.host, this.publicKey)) return;
    const earlier = this.#used.get(formatKey(invited.secretKey))?.by;
    if (earlier === undefined) return this.#markUsed(invited, formatKey(publicKey));
    if (earlier === formatKey(publicKey)) return;
    const first = list.all.find((member) => formatKey(member.publicKey) === earlier)?.peerId ?? earlier;
    const message = "one invitation admitted two peers, at peers that share a key and were not linked";
    const hint = "If you did not invite one of them, remove it with `yarrow expel`.";
    this.#options.log({ level: "warn", message, fields: { peers: [first, peerId], hint } });
  }

  #refusalOf(list: MemberList, { publicKey, permission }: Shown): string | undefined {
    const { host, secretKey, at, until } = permission;
    const by = this.#used.get(formatKey(secretKey))?.by;
    const known = list.get(publicKey);
    if (known !== undefined && known.at >= at && known.standing === "expelled") {
      return "was expelled after it had been invited; create a new invitation with `yarrow invite`";
    }
    // The same peer is retrying, because it has not received its admission yet.
    if (by === formatKey(publicKey)) return undefined;
    if (!equalBytes(host, this.publicKey)) {
      return "has an invitation that was created on another peer, and must join through that peer's address";
    }
    if (by !== undefined)
      return "has an invitation that was already used; each admits one peer, so create a new one with `yarrow invite`";
    return until < this.#now()
      ? `has an invitation that expired at ${new Date(until).toISOString()}; create a new one with \`yarrow invite\``
      : undefined;
  }

  #heard({ peerId, publicKey, standing }: Statement): void {
    const isHere = equalBytes(publicKey, this.publicKey);
    if (isHere) this.#application = undefined;
    if (isHere && standing === "expelled") {
      const message =
        "this peer was expelled from the cluster: it has no links, and its edits are no longer replicated";
      const hint = "Stop this peer, or readmit it: run `yarrow invite` on a member, then `yarrow serve --join` here.";
      return this.#options.log({ level: "warn", message, fields: { hint } });
    }
    const message =
      standing === "expelled" ? "a peer was expelled from the cluster" : "a peer is a member of the cluster";
    const fields = { peerId, publicKey: formatKey(publicKey), ...(standing === "expelled" ? {} : { role: standing }) };
    this.#options.log({ level: "info", message, fields });
  }

  /** Saves the list. If that fails, the list still applies, and other peers resend it after a restart. */
  #keep(list: MemberList): boolean {
    try {
      this.#write(list);
      return true;
    } catch (error) {
      const detail = messageOf(error);
      this.#options.log({ level: "error", message: "cannot write the list of members", fields: { detail } });
      return false;
    }
  }

  #write(list: MemberList): void {
    upgradeWithdrawn(this.#options.folder);
    writeMemberFile(this.#options.folder, {
      list,
      used: this.#used,
      application: this.#application,
      signInKeys: this.#signInKeys,
      inviter: this.#inviter,
    });
    this.#onWritten?.();
  }

  #now(): number {
    return (this.#options.now ?? Date.now)();
  }
}
