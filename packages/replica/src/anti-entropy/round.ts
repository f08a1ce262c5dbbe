/** The asker's state in one anti-entropy round: what is still to be compared. One request is outstanding at a time. */
import type { DocumentKey, NodeContent, NodePath, TreeItem } from "@yarrow/protocol";
import { BATCH_DOCUMENTS_MAX, equalBytes, toHex } from "@yarrow/protocol";
import type { LinkId } from "../event.ts";
import type { LagMark } from "../lag/link-lag.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import { Backlog } from "./backlog.ts";
import type { UnmergedState } from "./difference.ts";
import { findGaps } from "./gaps.ts";
import type { SearchOrder } from "./search-order.ts";
import type { Slice, SliceLimits } from "./slices.ts";
import { boundsOf, isBare, isSparse, slicesOf } from "./slices.ts";

/** A path of this length identifies a single document. */
const KEY_DIGITS = 16;
/**
 * With more queued nodes than this, the round switches to depth-first order, so that a responder cannot make the queue
 * grow without bound.
 */
export const PATHS_IN_BREADTH_MAX = 4_096;
/** Documents in the first request of a narrow round. Each further request may hold twice as many. */
const NARROW_DOCUMENTS = 16;

export type RoundPhase = "descend" | "documents" | "return" | "stream" | "verify";

/** A subtree that is a leaf on the other side. It is compared locally, without another request. */
interface LocalTask {
  readonly path: NodePath;
  readonly theirs: readonly TreeItem[];
}

export class Round {
  readonly id: number;
  readonly link: LinkId;
  /** The link's gap state when the round began. */
  readonly mark: LagMark;
  readonly startedAt: number;
  phase: RoundPhase;
  /** The round is aborted if no answer arrives by then. */
  deadline: number;
  /** Skips documents that are being edited, because live push delivers their changes. */
  readonly skipBusy: boolean;
  /** Tree nodes whose content has not been requested yet. */
  readonly paths: NodePath[] = [];
  /**
   * Requested nodes that are not answered yet, in request order. The value is true if we sent our sums for their
   * children.
   */
  readonly #asked = new Map<NodePath, boolean>();
  /** Almost empty key ranges that are to be streamed. */
  readonly sparse: NodePath[] = [];
  readonly #gaps: Slice[] = [];
  /** The slices being streamed, oldest first. `through` is a slice's last key, or "" for the end of the key space. */
  readonly streams: {
    readonly path: NodePath;
    /** The last key received. */
    after: DocumentKey | "";
    readonly through: DocumentKey | "";
  }[] = [];
  /** True if this round has requested a stream. */
  streamed = false;
  beganEmpty = false;
  /** The other side's last reported document count. 0 disables streaming based on that count. */
  readonly theirDocuments: number;
  readonly #limits: SliceLimits;
  readonly #local: LocalTask[] = [];
  /** Documents found to differ and not yet asked for. */
  readonly differing = new Set<DocumentKey>();
  readonly backlog = new Backlog();
  readonly #order: SearchOrder;
  /** The most documents in the next request. */
  width: number;
  /** When the outstanding request was sent, and whether its differences may be postponed. */
  askedAt: number;
  mayPostpone = false;
  /** Since when that request or its answer has carried content, and the sum of such times for the earlier requests. */
  contentSince: number | undefined;
  transferMs = 0;
  /** Documents that changed on either side, and their payload. */
  changed = 0;
  bytes = 0;
  skipped = 0;
  /** Number of slices left to other links, and of postponed documents left to the next round. */
  left = 0;
  /** Number of documents in the outstanding request. */
  asked = 0;
  /** Documents for which the other side has nothing we lack (`ahead`), and those it did not answer for (`untold`). */
  ahead = 0;
  untold = 0;
  /** By name: our state before the last reply was merged, for the documents in it that both sides have changed. */
  unmerged = new Map<string, UnmergedState>();
  /** True if content from this round could not be committed. */
  refused = false;

  constructor(options: {
    readonly id: number;
    readonly link: LinkId;
    readonly mark: LagMark;
    readonly now: number;
    readonly deadline: number;
    readonly phase: RoundPhase;
    readonly order: SearchOrder;
    readonly skipBusy: boolean;
    readonly theirDocuments: number;
    readonly limits: SliceLimits;
  }) {
    this.id = options.id;
    this.link = options.link;
    this.mark = options.mark;
    this.startedAt = options.now;
    this.deadline = options.deadline;
    this.phase = options.phase;
    this.skipBusy = options.skipBusy;
    this.theirDocuments = options.theirDocuments;
    this.#limits = options.limits;
    this.#order = options.order;
    this.width = this.isNarrow ? NARROW_DOCUMENTS : BATCH_DOCUMENTS_MAX;
    this.askedAt = options.now;
  }

  get isNarrow(): boolean {
    return this.#order !== "broad";
  }

  /** Whether the round has changed as many documents as a narrow one first asks for. */
  get isFruitful(): boolean {
    return this.changed >= NARROW_DOCUMENTS;
  }

  /** Whether anything is left besides the outstanding request. */
  get hasMore(): boolean {
    return this.differing.size + this.paths.length + this.sparse.length + this.#local.length + this.backlog.size > 0;
  }

  /** Whether to ask for the differing documents before comparing further. */
  get hasQuestion(): boolean {
    const { size } = this.differing;
    return size >= this.width || (size > 0 && (this.isNarrow || this.paths.length === 0));
  }

  /** Whether to transfer postponed documents although smaller ones may still be found. */
  get isBacklogDue(): boolean {
    return this.isNarrow && this.backlog.size >= (this.#order === "greedy" ? 1 : NARROW_DOCUMENTS / 2);
  }

  /** Counts the content that was sent or received. */
  transferred(bytes: number): void {
    this.bytes += bytes;
    if (bytes > 0) this.contentSince ??= this.askedAt;
  }

  /** Ends the outstanding request, and returns how long it took. */
  answered(now: number): number {
    const waitMs = now - this.askedAt;
    this.transferMs += now - (this.contentSince ?? now);
    this.contentSince = undefined;
    this.askedAt = now;
    return waitMs;
  }

  /** True if nothing was left to live push or to other links, and everything that arrived was committed. */
  get isComplete(): boolean {
    return this.skipped === 0 && this.left === 0 && !this.refused;
  }

  /** Starts at the root. Almost empty ranges are queued for streaming, and the rest for comparison. */
  begin(tree: SetTree, streamsGaps = true): void {
    this.beganEmpty = tree.documents === 0;
    this.#add("", tree);
    if (streamsGaps && !this.isNarrow) this.#gaps.push(...findGaps(this.#limits, tree, this.theirDocuments));
  }

  /**
   * The next nodes to request, with our sums for their children where we have inner nodes. Omits paths that match
   * `skip`.
   */
  ask(
    countMax: number,
    tree: SetTree,
    skip: (path: NodePath) => boolean,
  ): { readonly paths: NodePath[]; readonly sums: (Uint8Array[] | undefined)[] } {
    const paths: NodePath[] = [];
    const sums: (Uint8Array[] | undefined)[] = [];
    this.#asked.clear();
    const count = this.isNarrow ? Math.min(countMax, this.width / NARROW_DOCUMENTS) : countMax;
    const from = this.isNarrow || this.paths.length > PATHS_IN_BREADTH_MAX ? Math.max(0, this.paths.length - count) : 0;
    for (const path of this.paths.splice(from, count)) {
      if (skip(path)) {
        this.left++;
        continue;
      }
      const own = !this.isNarrow && tree.isSplit(path) ? tree.children(path) : undefined;
      paths.push(path);
      sums.push(own);
      this.#asked.set(path, own !== undefined);
    }
    return { paths, sums };
  }

  /**
   * Processes the answer for the requested nodes, and ignores any others. `answered` is the number of paths that the
   * responder covered, or 0 for all of them.
   */
  take(nodes: readonly NodeContent[], answered: number, tree: SetTree): void {
    const asked = [...this.#asked.keys()];
    const heard = new Set<NodePath>();
    for (const content of nodes) {
      const { path } = content;
      if (heard.has(path) || !(this.#asked.has(path) || this.#asked.get(path.slice(0, -1)) === true)) continue;
      heard.add(path);
      // A child of a requested node may be sparse although its parent was not.
      if (!this.#asked.has(path) && this.#isSparse(path, tree)) this.#add(path, tree);
      else if (content.kind === "items") this.#local.push({ path, theirs: content.items });
      else this.#takeChildren(path, content.sums, tree);
    }
    if (answered > 0) this.paths.unshift(...asked.slice(answered));
    this.#asked.clear();
  }

  /** Compares leaves until `enough` differing documents are known or nothing is left to compare here. */
  compare(tree: SetTree, enough: number): void {
    while (this.differing.size < enough) {
      const task = this.#local.pop();
      if (task === undefined) return;
      const mine = tree.items(task.path);
      if (mine !== undefined) {
        this.#compareItems(mine, task.theirs);
        continue;
      }
      for (const digit of "0123456789abcdef") {
        const path = task.path + digit;
        this.#local.push({ path, theirs: task.theirs.filter((item) => item.key.startsWith(path)) });
      }
    }
  }

  postpone(name: string, bytes = 0): void {
    if (!this.backlog.add({ name, bytes })) this.left++;
  }

  get comparing(): boolean {
    return this.#local.length > 0;
  }

  #takeChildren(path: NodePath, theirs: readonly Uint8Array[], tree: SetTree): void {
    if (path.length >= KEY_DIGITS) return;
    const mine = tree.children(path);
    for (let digit = 0; digit < 16; digit++) {
      if (!equalBytes(mine[digit]!, theirs[digit]!)) this.#add(path + digit.toString(16), tree);
    }
  }

  #add(path: NodePath, tree: SetTree): void {
    if (this.#isSparse(path, tree)) this.sparse.push(...slicesOf(this.#limits, path, this.theirDocuments));
    else this.paths.push(path);
  }

  #isSparse(path: NodePath, tree: SetTree): boolean {
    return !this.isNarrow && isSparse(this.#limits, tree, path, this.theirDocuments);
  }

  /** The next part that is to be streamed and is still sparse. */
  nextSlice(tree: SetTree): Slice | undefined {
    if (this.#gaps.length > 0) return this.#gaps.shift();
    for (;;) {
      const path = this.sparse.shift();
      if (path === undefined) return undefined;
      if (isBare(tree, path, this.theirDocuments)) return { path, ...boundsOf(path) };
      this.left++;
    }
  }

  #compareItems(mine: readonly TreeItem[], theirs: readonly TreeItem[]): void {
    const digests = new Map(mine.map((item) => [item.key, toHex(item.digest)]));
    for (const item of theirs) {
      if (digests.get(item.key) !== toHex(item.digest)) this.differing.add(item.key);
      digests.delete(item.key);
    }
    for (const key of digests.keys()) this.differing.add(key);
  }
}
