/**
 * The member list: the owner's newest statement about each key. It is a CRDT, so peers that have received the same
 * statements hold the same list, regardless of order and duplicates.
 */
import { createHash } from "node:crypto";
import { toHex } from "@yarrow/protocol";
import type { ClusterId, Role } from "@yarrow/protocol";
import { readStatement, STANDINGS } from "./statement.ts";
import type { Statement } from "./statement.ts";

/** Keys in the list. Each takes about 500 bytes of memory. Statements about further keys are ignored. */
export const MEMBERS_MAX = 4_096;

export interface Owned {
  readonly cluster: ClusterId;
  /** The owner's public key. */
  readonly owner: Uint8Array;
}

interface Said {
  readonly statement: Statement;
  readonly bytes: Uint8Array;
}

/** The statement itself if it is new. `unsound`: not signed by the owner, about another cluster, or damaged. */
export type MergeResult = Statement | "known" | "unsound" | "full";

export class MemberList {
  readonly owned: Owned;
  readonly #byKey = new Map<string, Said>();
  /** The current statements as text, so that a duplicate skips the signature check. */
  readonly #texts = new Set<string>();
  #digest: Uint8Array | undefined;

  readonly #max: number;

  constructor(owned: Owned, max = MEMBERS_MAX) {
    this.owned = owned;
    this.#max = max;
  }

  /** Sorted by key, so that the result does not depend on the order of arrival. */
  get statements(): readonly Uint8Array[] {
    return this.#sorted().map(({ bytes }) => bytes);
  }

  /** A 16-byte hash that is equal on peers with the same list. */
  get digest(): Uint8Array {
    if (this.#digest === undefined) {
      const hash = createHash("sha256").update(this.owned.owner);
      for (const bytes of this.statements) hash.update(bytes);
      this.#digest = new Uint8Array(hash.digest().subarray(0, 16));
    }
    return this.#digest;
  }

  take(bytes: Uint8Array): MergeResult {
    const text = textOf(bytes);
    if (this.#texts.has(text)) return "known";
    const statement = readStatement(this.owned.owner, bytes);
    if (statement === undefined || statement.cluster !== this.owned.cluster) return "unsound";
    const key = toHex(statement.publicKey);
    const before = this.#byKey.get(key);
    // Copy the bytes, because data from a link shares memory with its whole frame.
    const said = { statement, bytes: new Uint8Array(bytes) };
    if (before === undefined && this.#byKey.size >= this.#max) return "full";
    if (before !== undefined && !isNewer(said, before)) return "known";
    this.#byKey.set(key, said);
    this.#texts.add(text);
    if (before !== undefined) this.#texts.delete(textOf(before.bytes));
    this.#digest = undefined;
    return statement;
  }

  get all(): readonly Statement[] {
    return this.#sorted().map(({ statement }) => statement);
  }

  get(publicKey: Uint8Array): Statement | undefined {
    return this.#byKey.get(toHex(publicKey))?.statement;
  }

  bytesOf(publicKey: Uint8Array): Uint8Array | undefined {
    return this.#byKey.get(toHex(publicKey))?.bytes;
  }

  /**
   * Returns undefined for a key that is no member. That includes peers admitted by a host that has since been expelled,
   * unless the owner has confirmed them. Otherwise the thief of that host could go on admitting peers.
   */
  roleOf(publicKey: Uint8Array): Role | undefined {
    const said = this.get(publicKey);
    if (said === undefined || said.standing === "expelled") return undefined;
    const isVoid = said.invited !== undefined && this.get(said.invited.host)?.standing === "expelled";
    return isVoid ? undefined : said.standing;
  }

  #sorted(): Said[] {
    return [...this.#byKey].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, said]) => said);
  }
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("latin1");
}

/** Breaks a tie in time in favour of the more restrictive statement, and then by bytes, so that every peer agrees. */
function isNewer(one: Said, other: Said): boolean {
  const [a, b] = [one.statement, other.statement];
  const order =
    a.at - b.at ||
    STANDINGS.indexOf(a.standing) - STANDINGS.indexOf(b.standing) ||
    Buffer.compare(one.bytes, other.bytes);
  return order > 0;
}
