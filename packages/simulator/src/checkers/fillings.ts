/**
 * Checks initial sync. When a new peer starts accepting browsers because it has caught up, it must have everything that
 * one of the other peers had when it started.
 */
import { EXPRESS_ROUND, decodeFrame } from "@yarrow/protocol";
import type { Message } from "@yarrow/protocol";
import type { Contribution } from "@yarrow/replica";
import type { Disk } from "../disk.ts";
import type { HostName } from "../network.ts";
import type { SimulatedPeer } from "../peer.ts";
import type { Witness } from "../witness.ts";
import { violated } from "../witness.ts";
import { reachedBy } from "./contributions.ts";

export interface Stand {
  readonly name: string;
  readonly incarnation: number;
  readonly reached: Contribution;
}

export class Fillings implements Witness {
  readonly #peers: () => readonly SimulatedPeer[];
  /** For each new peer, what each other peer held when it started. */
  readonly #owed = new Map<SimulatedPeer, readonly (readonly Stand[])[]>();

  constructor(peers: () => readonly SimulatedPeer[]) {
    this.#peers = peers;
  }

  created(peer: SimulatedPeer): void {
    const others = this.#peers().filter((other) => other !== peer);
    // Peers that are already waiting may now sync from this one, which never received that data.
    this.#owed.clear();
    this.#owed.set(
      peer,
      others.map(({ disk }) => standsOf(disk)),
    );
  }

  /** A peer that has lost data still counts as synced. */
  lost(): void {
    this.#owed.clear();
  }

  /**
   * Exempts a new peer that gets an answer of its own round twice, which cannot happen on a WebSocket. An answer names
   * only its round, so the peer takes the second one for the answer to its next request, and skips those documents.
   */
  duplicated(frame: Uint8Array, from: HostName, to: HostName): void {
    for (const peer of this.#owed.keys()) {
      const isAffected =
        (peer.place === from && decodeFrame(frame).some(isRequest)) ||
        (peer.place === to && decodeFrame(frame).some(isAnswer));
      if (isAffected) this.#owed.delete(peer);
    }
  }

  filled(peer: SimulatedPeer, because: string): void {
    const owed = this.#owed.get(peer) ?? [];
    this.#owed.delete(peer);
    if (because !== "equal" || owed.length === 0) return;
    if (owed.some((stands) => stands.every((stand) => holds(peer.disk, stand)))) return;
    violated("fillings", `${peer.place} lets browsers in, and holds less than any other peer held when it started`);
  }
}

export function standsOf({ store, inspector }: Disk): Stand[] {
  return store.listDocuments({ limit: Number.MAX_SAFE_INTEGER, include: "all" }).flatMap(({ name, incarnation }) => {
    const document = inspector.document(name);
    return document === undefined ? [] : [{ name, incarnation, reached: reachedBy(document) }];
  });
}

export function holds({ inspector }: Disk, { name, incarnation, reached }: Stand): boolean {
  const document = inspector.document(name);
  if (document === undefined) return incarnation === 0;
  return (
    document.row.incarnation > incarnation || (document.row.incarnation === incarnation && document.covers(reached))
  );
}

function isRequest({ type }: Message): boolean {
  return type === "nodes-ask" || type === "documents-ask" || type === "stream-ask";
}

function isAnswer(message: Message): boolean {
  if (message.type === "documents") return message.reply && message.round !== EXPRESS_ROUND;
  return message.type === "nodes" || message.type === "stream";
}
