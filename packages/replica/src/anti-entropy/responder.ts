/**
 * Answers other peers' anti-entropy requests. It is stateless: each answer contains what the asker needs to continue,
 * so a lost link leaves nothing to clean up.
 */
import type {
  DocumentDifference,
  DocumentKey,
  Documents,
  DocumentsAsk,
  DocumentSummary,
  NodeContent,
  NodePath,
  Nodes,
  NodesAsk,
  Remainder,
  Stream,
  StreamAsk,
} from "@yarrow/protocol";
import {
  BATCH_BYTES,
  BATCH_DOCUMENTS_MAX,
  DEMOTION_ROUND_MIN,
  DOCUMENT_BYTES_MAX,
  encodeMessage,
  equalBytes,
  EXPRESS_ROUND,
  FEATURE_PIECES_LAST,
  HAND_OVER_ROUND_MIN,
  isAlive,
  NODES_PER_MESSAGE_MAX,
} from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Encoder } from "../catalog/encoder.ts";
import { wholeDocument } from "../catalog/whole-document.ts";
import { decodeFence } from "../document/fences/fence.ts";
import { isPieceName } from "../document/names/reserved-names.ts";
import { divideUpdate } from "../document/updates/update-parts.ts";
import type { Effect } from "../effect.ts";
import type { Link } from "../links/link.ts";
import { carriedBytes } from "../links/link.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { DocumentRow, Store } from "../store.ts";
import type { Surplus } from "./surplus.ts";
import type { BatchOptions } from "./batch.ts";
import { Batch } from "./batch.ts";
import { announcementOf, differenceBytes, differenceFor, nothingOf, oneWay, receiptFor } from "./difference.ts";
import type { Wanted } from "./difference.ts";
import type { Resumption } from "./resumption.ts";

/**
 * Documents that one batch of a stream postpones, unless the line is known to be slow. Higher: a fast line fetches more
 * documents outside the stream, without pipelining.
 */
const STREAM_POSTPONED_MAX = 8;
/**
 * Documents up to this size are streamed directly from their rows. Larger ones go through the encoder and its workers.
 */
const WHOLE_BYTES_MAX = 64 * 1024;

export class Responder {
  readonly #store: Store;
  readonly #catalog: Catalog;
  readonly #encoder: Encoder;
  readonly #tree: SetTree;
  readonly #surplus: Surplus;
  readonly #resumption: Resumption;
  readonly #emit: (effect: Effect) => void;

  constructor(parts: {
    readonly store: Store;
    readonly catalog: Catalog;
    readonly encoder: Encoder;
    readonly tree: SetTree;
    readonly surplus: Surplus;
    readonly resumption: Resumption;
    readonly emit: (effect: Effect) => void;
  }) {
    this.#store = parts.store;
    this.#catalog = parts.catalog;
    this.#encoder = parts.encoder;
    this.#tree = parts.tree;
    this.#surplus = parts.surplus;
    this.#resumption = parts.resumption;
    this.#emit = parts.emit;
  }

  nodes(link: Link, ask: NodesAsk): void {
    const nodes: NodeContent[] = [];
    let bytes = 0;
    let answered = 0;
    for (const [i, path] of ask.paths.entries()) {
      const contents = this.#contentsOf(path, ask.sums[i]);
      const full = nodes.length + contents.length > NODES_PER_MESSAGE_MAX || bytes > BATCH_BYTES;
      if (answered > 0 && full) break;
      nodes.push(...contents);
      for (const content of contents) bytes += contentBytes(content);
      answered++;
    }
    const answer: Nodes = { type: "nodes", round: ask.round, nodes, answered };
    if (ask.round >= DEMOTION_ROUND_MIN) answerDemoted(link, answer);
    else link.answer(answer);
  }

  /** Describes a node. If the asker sent its own sums, describes the node's differing children instead. */
  #contentsOf(path: NodePath, theirs: readonly Uint8Array[] | undefined): NodeContent[] {
    const content = this.#contentOf(path);
    if (content.kind === "items" || theirs === undefined) return [content];
    const differing = content.sums.flatMap((sum, digit) => (equalBytes(sum, theirs[digit]!) ? [] : [digit]));
    return differing.map((digit) => this.#contentOf(path + digit.toString(16)));
  }

  #contentOf(path: NodePath): NodeContent {
    const items = this.#tree.items(path);
    return items === undefined
      ? { path, kind: "children", sums: this.#tree.children(path) }
      : { path, kind: "items", items };
  }

  documents(link: Link, ask: DocumentsAsk, now: number): void {
    const { round } = ask;
    if (round >= DEMOTION_ROUND_MIN) return this.#receipts(link, ask, now);
    // A peer that does not accept our changes gets an empty answer.
    if (!link.takesOurs) return link.answer({ type: "documents", round, reply: true, documents: [], omitted: [] });
    const summaries: DocumentSummary[] = [...ask.summaries];
    const pieces: string[] = [];
    for (const key of ask.keys) {
      const row = this.#store.readDocumentByKey(key);
      if (row === undefined) continue;
      if (isLatePiece(link, row)) pieces.push(row.name);
      else summaries.push(nothingOf(row.name));
    }
    const postponedMax = ask.mayPostpone ? summaries.length : 0;
    this.collect(
      { link, postponedMax },
      summaries,
      now,
      ({ documents: differences, omitted: rest, postponed, remainders }) => {
        const omitted = [...rest, ...pieces];
        // A demoted peer that leaves must learn what we lack, although it cannot send it.
        const tellsLack = link.feedsUs || round >= HAND_OVER_ROUND_MIN;
        const documents = tellsLack ? differences : this.#oneWay(link, round, differences);
        this.#answer(link, { type: "documents", round, reply: true, documents, omitted, postponed }, remainders);
      },
    );
  }

  /** A demoted peer asks again about the documents that do not fit. */
  #receipts(link: Link, { round, summaries }: DocumentsAsk, now: number): void {
    const documents: DocumentDifference[] = [];
    let bytes = 0;
    for (const theirs of summaries) {
      if (bytes >= BATCH_BYTES) break;
      const receipt = receiptFor(this.#catalog.entry(theirs.name, now), theirs);
      documents.push(receipt);
      bytes += differenceBytes(receipt);
    }
    answerDemoted(link, { type: "documents", round, reply: true, documents, omitted: [] });
  }

  stream(link: Link, ask: StreamAsk, now: number): void {
    if (!link.takesOurs) return link.answer({ type: "stream", round: ask.round, documents: [], next: "" });
    const listed = this.#store.listDocumentsByKey(ask.after, BATCH_DOCUMENTS_MAX);
    const rows = ask.through === "" ? listed : listed.filter(({ key }) => key <= ask.through);
    const wholes = this.#wholes(link, rows);
    const wanted = rows.map((row, i) => ({ ...nothingOf(row.name), whole: wholes[i] }));
    const allowed = link.line.isSlow ? rows.length : STREAM_POSTPONED_MAX;
    const options = { link, postponedMax: ask.mayPostpone ? allowed : 0, isStream: true };
    this.collect(options, wanted, now, ({ documents, omitted, postponed }) => {
      const sent = rows.length - omitted.length;
      const complete = rows.length < BATCH_DOCUMENTS_MAX && omitted.length === 0;
      const next: DocumentKey | "" = complete ? "" : (rows[sent - 1]?.key ?? "");
      this.#answer(link, { type: "stream", round: ask.round, documents, next, postponed }, []);
    });
  }

  /**
   * Computes differences for the summarized documents in order, until the batch is full. The remaining names are
   * `omitted`. At least one document is always handled. `done` may be called later if a worker is needed. A difference
   * given as `whole` is sent unchanged.
   */
  collect(
    options: BatchOptions,
    summaries: readonly (Wanted & { readonly whole?: DocumentDifference | undefined })[],
    now: number,
    done: (batch: Batch) => void,
  ): void {
    const batch = new Batch(options, this.#resumption, now);
    const next = (index: number): void => {
      for (let i = index; i < summaries.length; i++) {
        const theirs = summaries[i]!;
        if (batch.isFull) {
          batch.omitted.push(theirs.name);
          continue;
        }
        if (theirs.whole !== undefined) {
          batch.add(theirs.whole);
          continue;
        }
        const entry = this.#catalog.entry(theirs.name, now);
        if (batch.postpone(theirs.name, wholeBytes(entry.row, theirs))) continue;
        let inPlace = true;
        let answered = false;
        differenceFor(options.link.id, entry, theirs, this.#encoder, (difference) => {
          answered = true;
          if (difference !== undefined && !this.#catalog.withholds(theirs)) batch.add(difference);
          if (!inPlace) next(i + 1);
        });
        inPlace = false;
        if (!answered) return;
      }
      // The other side stores the documents of a slow batch as they arrive.
      if (!options.isStream) batch.documents.sort((a, b) => a.update.length - b.update.length);
      done(batch);
    };
    next(0);
  }

  /**
   * Sends differences of any size. A merge can grow a document beyond what one message may hold. Such a difference goes
   * ahead in parts that belong to no round. The message follows in the same lane, so the
   * other side has the whole document when its round moves on.
   */
  send(link: Link, message: Documents | Stream, remainders: readonly Remainder[]): void {
    if (!link.reserve(carriedBytes(message))) return;
    for (const remainder of remainders) link.send(remainder);
    const documents = message.documents.flatMap((one) => (isOversized(one) ? (this.#sendAhead(link, one) ?? []) : one));
    link.send({ ...message, documents });
  }

  /** The parts of one answer may exceed the link's budget for answers, so it is checked only once. */
  #answer(link: Link, message: Documents | Stream, remainders: readonly Remainder[]): void {
    if (remainders.length === 0 && !message.documents.some(isOversized)) link.answer(message);
    else if (link.takesAnswers) this.send(link, message, remainders);
  }

  /** On a one-way link, do not request what we lack. A writer records it as surplus instead. */
  #oneWay(link: Link, round: number, differences: readonly DocumentDifference[]): DocumentDifference[] {
    const ahead = differences.filter(({ summary }) => summary !== undefined);
    if (link.own.role === "writer") this.#surplus.found(link, round, ahead.map(nameOf));
    return differences.map(oneWay);
  }

  /** Sends a difference in parts, and returns what is left of it. Undefined if a part is still too large. */
  #sendAhead(link: Link, difference: DocumentDifference): DocumentDifference | undefined {
    const parts = divideUpdate(difference.update);
    const largest = Math.max(...parts.map(({ length }) => length));
    if (largest > DOCUMENT_BYTES_MAX) {
      const detail = `a value that a peer is missing takes ${largest} bytes; the limit is ${DOCUMENT_BYTES_MAX}`;
      const fact = {
        kind: "refused-update",
        name: difference.name,
        code: "YARROW_DOCUMENT_TOO_LARGE",
        detail,
      } as const;
      this.#emit({ type: "observe", fact });
      return undefined;
    }
    for (const update of parts) {
      const documents = [{ ...difference, update, summary: undefined }];
      link.send({ type: "documents", round: EXPRESS_ROUND, reply: true, documents, omitted: [] }, "repair");
    }
    return { ...difference, update: new Uint8Array(0) };
  }

  /** Reads small documents until the batch is full. One transaction saves SQLite from locking for each row. */
  #wholes(link: Link, rows: readonly DocumentRow[]): (DocumentDifference | undefined)[] {
    let bytes = 0;
    return this.#store.transaction(() =>
      rows.map((row) => {
        if (isLatePiece(link, row)) return announcementOf(row.name);
        if (row.fence === undefined || bytes >= BATCH_BYTES) return undefined;
        const update = wholeDocument(this.#store, row, WHOLE_BYTES_MAX);
        if (update === undefined) return undefined;
        bytes += update.length;
        const { name, incarnation } = row;
        return { name, incarnation, fence: [...decodeFence(row.fence)], update, summary: undefined };
      }),
    );
  }
}

/** An answer that fits the window overtakes this peer's own backlog, for which a demoted peer does not wait. */
function answerDemoted(link: Link, answer: Documents | Nodes): void {
  link.answer(answer, encodeMessage(answer).length <= link.outgoing.windowBytes ? "control" : "repair");
}

function isLatePiece(link: Link, { name, incarnation }: DocumentRow): boolean {
  return link.offers(FEATURE_PIECES_LAST) && isPieceName(name) && isAlive(incarnation);
}

function isOversized(difference: DocumentDifference): boolean {
  return difference.update.length > 0 && differenceBytes(difference) > DOCUMENT_BYTES_MAX;
}

/** The size of a document that the other side lacks entirely, which is known without encoding it. Otherwise 0. */
function wholeBytes(row: DocumentRow | undefined, theirs: DocumentSummary): number {
  return row !== undefined && isAlive(row.incarnation) && theirs.incarnation < row.incarnation
    ? row.headBytes + row.tailBytes
    : 0;
}

/** Approximate encoded size. */
function contentBytes(content: NodeContent): number {
  return content.kind === "items" ? content.items.length * 24 : 16 * 16;
}

function nameOf({ name }: { readonly name: string }): string {
  return name;
}
