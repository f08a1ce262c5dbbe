/** Compares the application's Yjs bytes with a document, and merges them unless they are a template. */
import { equalBytes } from "@yarrow/protocol";
import { MERGED_LIMITS, contributionOf, scanUpdate, splitAtGaps, withoutContainers } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import * as Y from "yjs";
import { fenceOf } from "../../companions/records.ts";
import { readAlive } from "../../documents/reader.ts";
import type { LINEAGE_TASKS } from "../lineage/index.ts";
import type { HookCalls, LoaderParts } from "./hook-calls.ts";
import { TEMPLATE_QUESTIONS_MAX, TEMPLATE_SEARCH_DOCUMENTS } from "./load-limits.ts";
import type { LoadedStates } from "./loaded-states.ts";
import { withWaiting } from "./loaded-update.ts";
import type { LoadedUpdate } from "./loaded-update.ts";
import { judge } from "./template-check.ts";

export interface Comparison {
  /** Whether the client ids show a common history. */
  readonly isSameDocument: boolean;
  /** The state lacks insertions that the document has. */
  readonly isBehind: boolean;
  /** The state has a client that wrote only to an earlier, deleted document of this name. */
  readonly hasEndedWriter: boolean;
}

/** `known`: the document had all of the state. `doubtful`: the state may be a template, and was not merged. */
export type MergeOutcome = "known" | "merged" | "template" | "doubtful";

export class RowMerger {
  readonly #parts: LoaderParts;
  readonly #calls: HookCalls;
  readonly #states: LoadedStates;

  constructor(parts: LoaderParts, calls: HookCalls, states: LoadedStates) {
    this.#parts = parts;
    this.#calls = calls;
    this.#states = states;
  }

  /**
   * Client ids are random, so one that wrote to both shows a common history. The exceptions are containers, and 0, which
   * programs choose for content that they convert on each call.
   */
  compare(document: DocumentRow, { update, contribution }: LoadedUpdate): Comparison {
    const ours = this.#clocksOf(document.name);
    const theirs = contribution?.clocks ?? clocksIn(update);
    const clients = [...theirs.keys()];
    const fence = fenceOf(document);
    const differsInZero = ours.has(0) && theirs.has(0) && ours.get(0) !== theirs.get(0);
    const hasCommonWriter = withoutContainers(clients).some((client) => ours.has(client));
    const hasEndedWriter = clients.some((client) => !ours.has(client) && fence.has(client));
    return {
      isSameDocument: hasCommonWriter && !differsInZero && !hasEndedWriter,
      isBehind: [...ours].some(([client, end]) => (theirs.get(client) ?? 0) < end),
      hasEndedWriter,
    };
  }

  /**
   * Takes a state of the same document. It is merged into the given incarnation, so a deletion wins in any order. A state
   * that `isOwn` was stored by a peer, and so is no template.
   */
  async merge(document: DocumentRow, state: LoadedUpdate, signal: AbortSignal, isOwn = false): Promise<MergeOutcome> {
    const { name, incarnation } = document;
    if (this.#isKnown(document, state)) return "known";
    const verdict = isOwn ? "row" : await this.#judge(name, state, signal);
    if (verdict !== "row") return verdict;
    await this.#states.import({ name, incarnation, ...state, isStored: false });
    return "merged";
  }

  #clocksOf(name: string): Map<number, number> {
    const { replica, clock } = this.#parts;
    return Y.decodeStateVector(replica.stateVector(name, clock()));
  }

  #isKnown({ id, name }: DocumentRow, { update, waiting, contribution }: LoadedUpdate): boolean {
    const { store, replica, clock } = this.#parts;
    if (contribution !== undefined) return replica.covers(name, contribution, clock());
    const document = readAlive(store, name);
    const covers = (part: Uint8Array): boolean =>
      document?.covers(contributionOf(scanUpdate(part, MERGED_LIMITS))) === true;
    const hasWaiting =
      waiting === undefined ||
      covers(waiting) ||
      store.readPending(id).some(({ segment }) => segment !== undefined && equalBytes(segment.update, waiting));
    return hasWaiting && covers(update);
  }

  async #judge(name: string, state: LoadedUpdate, signal: AbortSignal): Promise<"row" | "template" | "doubtful"> {
    const { store, tasks } = this.#parts;
    const ours = this.#clocksOf(name);
    const limit = TEMPLATE_SEARCH_DOCUMENTS;
    const count = TEMPLATE_QUESTIONS_MAX;
    const writers = scanUpdate(state.update, MERGED_LIMITS).sections.map(({ client }) => client);
    const search = { latest: this.#states.latest(limit), limit, count };
    const alike = await tasks.of<typeof LINEAGE_TASKS>("lineage")("findAlike", name, writers, search);
    let isRow = alike.length === 0;
    for (const other of alike) {
      const answer = { name: other, update: await this.#calls.peek(other, signal) };
      await store.syncs.synced();
      const verdict = judge(store, ours, withWaiting(state), answer);
      if (verdict === "template") return "template";
      isRow ||= verdict === "row";
    }
    return isRow ? "row" : "doubtful";
  }
}

function clocksIn(update: Uint8Array): Map<number, number> {
  const sections = scanUpdate(update, MERGED_LIMITS).sections.flatMap(splitAtGaps);
  return new Map(sections.filter(({ start }) => start === 0).map(({ client, end }) => [client, end]));
}
