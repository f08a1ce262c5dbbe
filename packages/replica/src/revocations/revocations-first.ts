/**
 * Sends revocations ahead of all later content. A peer that has a write therefore has the revocations that preceded it,
 * over any number of hops, and can keep it from the revoked users.
 *
 * Invariants
 * 1. A link that begins to carry our changes is on *hold* until every revocation that the other peer lacks is queued.
 *    If the sum in its handshake equals ours, there is no hold.
 * 2. Each committed revocation is queued on all such links, outside the gossip trees, and is never dropped.
 * 3. A link ends if that is impossible, or if its hold makes no progress. Only a damaged document is skipped instead.
 */
import type { DocumentDifference, DocumentSummary, ProcessId } from "@yarrow/protocol";
import { LINK_MESSAGE_BYTES_MAX, encodeMessage, equalBytes } from "@yarrow/protocol";
import { differenceFor, nothingOf, summarise } from "../anti-entropy/difference.ts";
import type { Catalog } from "../catalog/catalog.ts";
import type { Encoder } from "../catalog/encoder.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { Gossip } from "../gossip/gossip.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { Isolation } from "../quarantine/isolation.ts";
import { Comparison, describeRange } from "./comparison.ts";
import type { ComparisonMessage } from "./comparison.ts";
import type { RevocationIndex } from "./revocation-index.ts";
import { sliceChange, sliceDifference } from "./slices.ts";

export interface RevocationsFirstParts {
  readonly config: ReplicaConfig;
  readonly processId: ProcessId;
  readonly revocationIndex: RevocationIndex;
  readonly catalog: Catalog;
  readonly encoder: Encoder;
  readonly isolation: Isolation;
  readonly gossip: Gossip;
  readonly links: Links;
  readonly emit: (effect: Effect) => void;
  readonly later: (task: (now: number) => void) => void;
}

interface Hold {
  readonly comparison: Comparison;
  /** Set while a difference is being encoded. The document's later changes wait here, because they depend on it. */
  encoding: { readonly name: string; readonly later: Uint8Array[] } | undefined;
  /** Undefined until the end of the step that began the hold. */
  progressAt: number | undefined;
}

/** The usual size of an answer. A hold asks as many questions at once as the link's window holds answers. */
const ANSWER_BYTES = 512;
/** Documents that one hold compares in a step. Higher: clients wait longer during a large catch-up. */
const DOCUMENTS_PER_STEP_MAX = 256;
/** Queued bytes of revocations beyond which a link ends. The largest document fits. */
const QUEUED_BYTES_MAX = LINK_MESSAGE_BYTES_MAX;

export class RevocationsFirst {
  readonly #parts: RevocationsFirstParts;
  readonly #holds = new Map<Link, Hold>();
  readonly #begun = new WeakSet<Link>();
  /** Documents whose last difference could not be encoded. Only the first failure ends a link. */
  readonly #unencodable = new Set<string>();

  constructor(parts: RevocationsFirstParts) {
    this.#parts = parts;
  }

  /** Invariant 1. Call when a link opens, and when the other peer starts to follow. */
  begin(link: Link): void {
    if (!link.takesOurs || this.#begun.has(link)) return;
    this.#begun.add(link);
    const index = this.#parts.revocationIndex;
    const ours = index.sum;
    const theirs = link.hello?.revocations;
    if (ours === undefined || (theirs !== undefined && equalBytes(ours, theirs))) return;
    link.outgoing.hold();
    this.#holds.set(link, { comparison: new Comparison(index), encoding: undefined, progressAt: undefined });
  }

  /** Invariant 2. */
  committed(change: StagedChange, now: number): void {
    const { revocationIndex, links, gossip, processId, emit } = this.#parts;
    revocationIndex.changed(change.entry);
    const receivers = links.open().filter((link) => link.takesOurs && !isOnlyFrom(change, link));
    if (receivers.length === 0) return;
    for (const message of sliceChange(change, processId, () => gossip.nextSequence())) {
      const encoded = encodeMessage(message);
      for (const link of receivers) this.#push(link, message.name, encoded, now);
      const messages = receivers.length;
      emit({ type: "observe", fact: { kind: "broadcast-sent", messages, bytes: messages * encoded.length } });
    }
  }

  /** Call when nothing is staged. */
  take(link: Link, message: ComparisonMessage, now: number): void {
    const { revocationIndex, links } = this.#parts;
    if (message.type === "nodes-ask") {
      const answer = describeRange(revocationIndex, message.paths[0] ?? "", (name) => this.#summaryOf(name, now));
      return link.answer(answer, "revocations");
    }
    const hold = this.#holds.get(link);
    if (hold?.comparison.takeAnswer(message) === true) hold.progressAt = now;
    else links.refuse(link, "YARROW_FRAME_INVALID", "an answer about revocations matches no question", now);
  }

  /** Call when nothing is staged. */
  wake(now: number): void {
    for (const [link, hold] of this.#holds) {
      hold.progressAt ??= now;
      if (now >= this.#deadlineOf(link, hold))
        this.#parts.links.refuse(link, "YARROW_TIMEOUT", "the exchange of revocations made no progress", now);
      if (link.state.kind === "open") this.#advance(link, hold, now);
      else this.#holds.delete(link);
    }
  }

  nextDeadline(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const [link, hold] of this.#holds)
      next = Math.min(next, mayEncode(link, hold) ? 0 : this.#deadlineOf(link, hold));
    return next;
  }

  /** Fragments in either direction count as progress, because an answer can wait behind the other peer's revocations. */
  #deadlineOf(link: Link, { progressAt = 0 }: Hold): number {
    return Math.max(progressAt, link.pieceAt) + link.line.silentMs(this.#parts.config.roundTimeoutMs);
  }

  #push(link: Link, name: string, encoded: Uint8Array, now: number): void {
    const encoding = this.#holds.get(link)?.encoding;
    link.pushed(now);
    if (link.outgoing.revocationBytes > QUEUED_BYTES_MAX)
      this.#parts.links.refuse(link, "YARROW_PEER_BUSY", "too many revocations are waiting for this link", now);
    else if (encoding?.name === name) encoding.later.push(encoded);
    else link.outgoing.push(encoded, "revocations");
  }

  #advance(link: Link, hold: Hold, now: number): void {
    const { comparison } = hold;
    for (let count = 0; count < DOCUMENTS_PER_STEP_MAX && mayEncode(link, hold); count++) {
      hold.progressAt = now;
      this.#sendDifference(link, hold, comparison.found.pop()!, now);
    }
    if (hold.encoding !== undefined || comparison.found.length > 0) return;
    for (const question of comparison.takeQuestions(link.outgoing.windowBytes / ANSWER_BYTES))
      link.send(question, "revocations");
    if (!comparison.isDone) return;
    this.#holds.delete(link);
    link.outgoing.endHold();
  }

  #sendDifference(link: Link, hold: Hold, theirs: DocumentSummary, now: number): void {
    const { catalog, encoder, isolation, links, later, emit } = this.#parts;
    const { name } = theirs;
    const peerId = link.peerId!;
    const encoding: Hold["encoding"] = { name, later: [] };
    const finish = (isWhole: boolean): void => {
      if (!isWhole) emit({ type: "observe", fact: { kind: "revocations-skipped", name, peerId } });
      for (const encoded of encoding.later) link.outgoing.push(encoded, "revocations");
      hold.encoding = undefined;
    };
    const failed = (): void => {
      if (this.#unencodable.has(name)) return finish(false);
      this.#unencodable.add(name);
      later((then) => links.refuse(link, "YARROW_PEER_BUSY", "could not read a revocation", then));
    };
    const send = (difference: DocumentDifference | undefined): void => {
      if (difference === undefined) return failed();
      this.#unencodable.delete(name);
      if (difference.update.length > 0)
        for (const message of sliceDifference(difference)) link.send(message, "revocations");
      finish(!catalog.quarantined.has(name));
    };
    hold.encoding = encoding;
    if (!isolation.guard(name, now, () => differenceFor(link.id, catalog.entry(name, now), theirs, encoder, send)))
      finish(false);
  }

  #summaryOf(name: string, now: number): DocumentSummary {
    const { catalog, isolation } = this.#parts;
    let summary = nothingOf(name);
    isolation.guard(name, now, () => {
      summary = summarise(catalog.entry(name, now));
    });
    return summary;
  }
}

/** The next document is read only when the link has nearly sent the previous ones. */
function mayEncode({ outgoing }: Link, { comparison, encoding }: Hold): boolean {
  return encoding === undefined && comparison.found.length > 0 && outgoing.revocationBytes < outgoing.windowBytes;
}

/** Whether the link has brought all of the change, and so need not get it back. */
function isOnlyFrom({ senders, edits, deletions, imported, promoted }: StagedChange, link: Link): boolean {
  return (
    senders.length === 1 && senders[0] === link && !imported && edits.length + deletions.length + promoted.length === 0
  );
}
