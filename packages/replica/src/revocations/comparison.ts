/**
 * Finds the revocation documents that another peer may lack. This peer asks about one key range in each message. The
 * other answers in order, with the summaries of its documents if they are few, and otherwise with 16 sums.
 *
 * The search is depth first, so a short connection reaches some documents, and the next one skips them.
 */
import type { DocumentsAsk, DocumentSummary, Message, NodePath, Nodes, NodesAsk } from "@yarrow/protocol";
import { REVOCATIONS_ROUND, equalBytes } from "@yarrow/protocol";
import { nothingOf } from "../anti-entropy/difference.ts";
import type { RevocationIndex } from "./revocation-index.ts";

type RangeAnswer = Nodes | DocumentsAsk;
export type ComparisonMessage = (NodesAsk | RangeAnswer) & { readonly round: typeof REVOCATIONS_ROUND };

/** A range with more documents is described by sums. Higher: fewer round trips, and more bytes. */
const SUMMARIES_MAX = 8;
const KEY_DIGITS = 16;

export class Comparison {
  /** The other peer's state of each document in which it may be behind. The caller takes them out. */
  readonly found: DocumentSummary[] = [];
  readonly #index: RevocationIndex;
  /** The last one is next. */
  readonly #unasked: NodePath[] = [""];
  /** Oldest first. */
  readonly #asked: NodePath[] = [];

  constructor(index: RevocationIndex) {
    this.#index = index;
  }

  get isDone(): boolean {
    return this.#unasked.length + this.#asked.length + this.found.length === 0;
  }

  /** Returns further questions, so that up to `unansweredMax` are on their way. */
  takeQuestions(unansweredMax: number): NodesAsk[] {
    const questions: NodesAsk[] = [];
    while (this.#asked.length < unansweredMax && this.#unasked.length > 0) {
      const path = this.#unasked.pop()!;
      this.#asked.push(path);
      questions.push({ type: "nodes-ask", round: REVOCATIONS_ROUND, paths: [path], sums: [] });
    }
    return questions;
  }

  /** Returns false if the message does not answer the oldest question. */
  takeAnswer(answer: RangeAnswer): boolean {
    const path = this.#asked.shift();
    if (path === undefined) return false;
    if (answer.type === "documents-ask") {
      this.#compareDocuments(path, answer.summaries);
      return true;
    }
    const [node] = answer.nodes;
    if (node?.kind !== "children" || node.path !== path || path.length === KEY_DIGITS) return false;
    for (const [digit, child] of childrenOf(path).entries()) this.#compareSums(child, node.sums[digit]!);
    return true;
  }

  #compareSums(path: NodePath, theirs: Uint8Array): void {
    const ours = this.#index.sumUnder(path);
    if (isEmpty(ours) || equalBytes(ours, theirs)) return;
    if (isEmpty(theirs)) this.#compareDocuments(path, []);
    else this.#unasked.push(path);
  }

  #compareDocuments(path: NodePath, summaries: readonly DocumentSummary[]): void {
    const theirs = new Map(summaries.map((summary) => [summary.name, summary]));
    for (const name of this.#index.namesUnder(path)) this.found.push(theirs.get(name) ?? nothingOf(name));
  }
}

export function isComparison(message: Message): message is ComparisonMessage {
  const { type } = message;
  return (type === "nodes-ask" || type === "nodes" || type === "documents-ask") && message.round === REVOCATIONS_ROUND;
}

export function describeRange(
  index: RevocationIndex,
  path: NodePath,
  summaryOf: (name: string) => DocumentSummary,
): RangeAnswer {
  const round = REVOCATIONS_ROUND;
  const names = index.namesUnder(path);
  if (names.length <= SUMMARIES_MAX) return { type: "documents-ask", round, summaries: names.map(summaryOf), keys: [] };
  const sums = childrenOf(path).map((child) => index.sumUnder(child));
  return { type: "nodes", round, nodes: [{ path, kind: "children", sums }], answered: 1 };
}

function childrenOf(path: NodePath): NodePath[] {
  return Array.from({ length: 16 }, (_, digit) => path + digit.toString(16));
}

function isEmpty(sum: Uint8Array): boolean {
  return sum.every((byte) => byte === 0);
}
