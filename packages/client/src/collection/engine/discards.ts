/**
 * Discards a record's edits, also where a document has taken them, because that would send them by itself. Only patches
 * end there. What the user has done in the document stays.
 *
 * A discard cannot wait to learn whether a peer has saved a patch, because the device may stay offline. If a peer may have,
 * the values that the discard takes out of the document are listed as conflicts. The values of all other patches are never sent.
 *
 * It also ends the documents of a deleted record that no peer has had, in all tabs, because no peer can tell them.
 */
import * as Y from "yjs";
import { identifying } from "../../base/record-writers.ts";
import { stateError } from "../../base/store.ts";
import type { OpenDocument } from "../../document/document.ts";
import type { ClientInternals } from "../../document/internals.ts";
import { inspectCopies } from "../../document/offline-copy.ts";
import { missingFrom, rangeOf, rangesOf, setOf } from "../../document/ranges.ts";
import { mayBeSaved } from "../edits/attempts.ts";
import type { Message } from "../edits/tabs.ts";
import type { Edit } from "../model/edit.ts";
import type { Row } from "../model/row.ts";
import { hiddenCopies } from "../model/unseen-values.ts";
import { canListValues, writeBack } from "../model/write-back.ts";
import type { SenderContext } from "../sender/answers.ts";
import { covers, load, mergeStates, writersOf } from "../updates.ts";
import { valueOf } from "../values.ts";
import type { DocumentBridge } from "./documents.ts";
import { adopt, sharesWriter } from "./documents.ts";

export class Discards {
  readonly #context: SenderContext;
  readonly #client: ClientInternals;
  readonly #bridge: DocumentBridge;

  constructor(context: SenderContext, client: ClientInternals, bridge: DocumentBridge) {
    this.#context = context;
    this.#client = client;
    this.#bridge = bridge;
  }

  /** Resolves to whether the edits have left the offline store. */
  async discard(name: string): Promise<boolean> {
    const { queue, rows, edits, offline } = this.#context;
    const patches = queue.of(name).filter(({ isPatch }) => isPatch);
    const row = rows.get(name);
    if (!patches.every(mayBeSaved)) offline?.tabs.post({ discarding: name });
    const stored = edits.discard(name);
    if (!patches.length) return stored;
    await this.#inDocuments(name, (document) => {
      const own = patches.filter(({ base, update }) => sharesWriter(document, base) || sharesWriter(document, update));
      const unsaved = own.filter((patch) => !this.#isSaved(patch, document));
      this.#writeBack(document, unsaved, row);
      withdraw(
        document,
        unsaved.filter((patch) => !mayBeSaved(patch)),
      );
    });
    return stored;
  }

  /** A document that has more than the deletion has seen keeps its offline copy, and stays in the outbox. */
  async endDeleted(deletion: Edit): Promise<void> {
    const { name, base } = deletion;
    this.#context.offline?.tabs.post({ dropped: deletion });
    await this.#inDocuments(name, (document) => endDraft(document, base));
    for (const document of this.#bridge.documentsOf(name)) {
      if (!(await this.#isOnlyInCopy(document, base)) || document.hasEnded || document.exchange.isKnownToPeers)
        continue;
      adopt(document, base);
      endDraft(document, base);
      await document.released;
    }
  }

  /** Takes the message of another tab. */
  receive({ discarding, dropped }: Message): void {
    if (discarding) this.#bridge.awaitWithdrawal(discarding);
    if (!dropped) return;
    for (const open of this.#bridge.documentsOf(dropped.name))
      void this.#whenLoaded(open, (document) => endDraft(document, dropped.base));
  }

  /** Tabs do not tell each other what their documents take from a list, but they store it in the same offline copy. */
  async #isOnlyInCopy({ name, id, state, exchange }: OpenDocument, draft: Uint8Array): Promise<boolean> {
    if (state.storage !== "ready" || exchange.isKnownToPeers) return false;
    // A store that fails is reported by the lists and the outbox.
    const copies = await inspectCopies(this.#client.storage!, name, undefined).catch(() => undefined);
    const own = identifying(writersOf(draft));
    return !!copies?.unsaved.includes(id) && copies.writers.flat().some((writer) => own.includes(writer));
  }

  /**
   * Changes the name's unsaved documents. One may be open in another tab, or have been before a reload. Tabs share the
   * changes to their copy.
   */
  async #inDocuments(name: string, change: (document: OpenDocument) => void): Promise<void> {
    const client = this.#client;
    const open = this.#bridge.documentsOf(name);
    if (open.length) return void (await Promise.all(open.map((document) => this.#whenLoaded(document, change))));
    // A store that fails is reported by the lists and the outbox.
    const unsettled = await client.storage?.copies(name, "updates").catch(() => undefined);
    if (!unsettled?.includes(name) || client.isClosed) return;
    const document = client.open(name) as OpenDocument;
    await this.#whenLoaded(document, change).finally(() => document.close());
  }

  /** It runs as soon as the document has its offline copy, and so before that can reach a peer or a list. */
  async #whenLoaded(document: OpenDocument, change: (document: OpenDocument) => void): Promise<void> {
    await new Promise<void>((resolve) => {
      const attempt = (): void => {
        const { state, hasEnded, acknowledgements } = document;
        if (state.storage === "loading" && !hasEnded) return;
        unsubscribe();
        resolve();
        if (!hasEnded && !acknowledgements.isSaved) change(document);
      };
      const unsubscribe = document.subscribe(attempt);
      attempt();
    });
    await document.released;
  }

  #writeBack(document: OpenDocument, patches: readonly Edit[], row: Row | undefined): void {
    const { environment } = this.#context;
    const state = Y.encodeStateAsUpdate(document.doc);
    const ended = patches.filter((patch) => !mayBeSaved(patch) || canListValues(state, patch));
    const update = writeBack(state, ended, row, environment.newWriter());
    if (!update) return;
    const inDoubt = ended.findLast(mayBeSaved);
    if (inDoubt) {
      const unsent = ended.filter((patch) => !mayBeSaved(patch));
      const withoutUnsent = writeBack(state, unsent, row, environment.newWriter());
      const before = valueOf(withoutUnsent ? mergeStates([state, withoutUnsent]) : state);
      // Loading it drops the values of the unsent patches.
      this.#listReplaced(inDoubt, before, Y.encodeStateAsUpdate(load(mergeStates([state, update]))));
    }
    // Without an origin, an undo manager would take it for the user's edit.
    document.merge(update, this);
    if (inDoubt) this.#context.publish();
  }

  /** Adds an edit to the patch's record that lists the values of `before` which the document's state `base` lacks. */
  #listReplaced(patch: Edit, before: object, base: Uint8Array): void {
    const { environment, edits } = this.#context;
    const update = hiddenCopies(load(base), before, {}, environment.newWriter());
    if (!update) return;
    const { name, order, prefix, incarnation, follower, creator } = patch;
    // Without a cluster, a peer examines the base for the deletions that the document's merges have made.
    const source = { incarnation, cluster: undefined, follower, creator };
    const content = { base, update, written: patch.written && "{}", client: undefined, isHidden: true } as const;
    const added: Edit = { ...source, ...content, id: environment.newId(), name, order, prefix };
    void edits.add(added, undefined);
    this.#context.added(added, "remade");
  }

  /** The document may have heard so before the list, or another tab while the offline copy was being read. */
  #isSaved({ name, base, update }: Edit, { acknowledgements }: OpenDocument): boolean {
    const state = this.#context.rows.get(name)?.state;
    if (state && covers(state, mergeStates([base, update!]))) return true;
    const { structs } = Y.decodeUpdate(update!);
    return (
      structs.length > 0 &&
      structs.every(({ id, length }) => acknowledgements.covers([id.client, id.clock, id.clock + length]))
    );
  }
}

/** Ends a document that has the deleted `draft`, unless a peer can tell it. */
function endDraft(document: OpenDocument, draft: Uint8Array): void {
  const { doc, exchange, hidden } = document;
  if (exchange.isKnownToPeers || !sharesWriter(document, draft)) return;
  if (covers(draft, hidden.encode())) exchange.handOver = Y.snapshot(doc);
  document.end(stateError("deleted"));
}

/** Keeps every tab from sending what the document no longer shows of patches that no peer has. */
function withdraw(document: OpenDocument, patches: readonly Edit[]): void {
  if (!patches.length) return;
  const written = patches
    .flatMap(({ update }) => Y.decodeUpdate(update!).structs)
    .filter((struct) => struct instanceof Y.Item)
    .map(rangeOf);
  const shown = missingFrom(setOf(rangesOf(Y.snapshot(document.doc).ds)), written);
  // A container has the same ids for all users, so a peer may have it from another.
  const withdrawn = missingFrom(document.acknowledgements.ranges, missingFrom(setOf(shown), written));
  document.withdraw(withdrawn);
  document.emit("tabs", { withdrawn });
}
