/**
 * Appends attributions to ledgers without loading them.
 *
 * 1. It continues the writer's client id for each ledger, so that the ledger's state vector stays small.
 * 2. The attributions of the latest minute are replaced as they grow, so a ledger keeps one line per client and minute.
 * 3. A write never waits for other peers, whatever the durability setting.
 */
import { YarrowError } from "@yarrow/protocol";
import { decodeStateVector, mergeUpdates } from "@yarrow/replica";
import * as Y from "yjs";
import type { Cache } from "../../base/caches/cache.ts";
import type { SpaceCaches } from "../../base/caches/space-caches.ts";
import { appendEdit } from "../../documents/append-edit.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { continuedId } from "../../documents/own-clients.ts";
import { EMPTY_STATE } from "../../documents/writer.ts";
import { LEDGER_ROOT, formatAttributions, joinAttributions } from "./attributions.ts";
import type { Attribution } from "./attributions.ts";
import type { Pruning } from "./plan-pruning.ts";
import type { Span } from "./spans.ts";

/** Open attributions can only grow within their minute. */
const OPEN_MS = 120_000;
/** Attributions per ledger that are remembered in order to be replaced. */
const OPEN_ATTRIBUTIONS_MAX = 64;

export type LedgerHost = Pick<Kernel, "writer" | "replica" | "clock">;

interface Position {
  readonly client: number;
  readonly clock: number;
  /** The attributions that were written last, and the length of their text. */
  readonly open: readonly Attribution[];
  readonly openLength: number;
}

export class LedgerWriter {
  readonly #host: LedgerHost;
  readonly #positions: Cache<string, Position>;

  constructor(host: LedgerHost, caches: SpaceCaches) {
    this.#host = host;
    this.#positions = caches.of("open-attributions", { lifetimeMs: OPEN_MS });
  }

  /** Resolves to the clocks of the edit if it was committed. Calls in the same tick share one transaction. */
  async append(ledger: string, attributions: readonly Attribution[]): Promise<Span | undefined> {
    const { writer, replica } = this.#host;
    const appended = writer.change(ledger, {}, async (document) => {
      const { client, clock } = continuedId(
        document.own,
        decodeStateVector(replica.stateVector(ledger, this.#host.clock())),
      );
      const last = this.#positions.peek(ledger);
      const before =
        last?.client === client && last.clock === clock ? last : { client, clock, open: [], openLength: 0 };
      this.#positions.delete(ledger);
      const all = joinAttributions([...before.open, ...attributions]);
      const latest = all.reduce((minute, attribution) => Math.max(minute, attribution.minute), 0);
      const open = all.filter(({ minute }) => minute === latest).slice(0, OPEN_ATTRIBUTIONS_MAX);
      const openText = formatAttributions(open);
      const text = formatAttributions(all.filter((attribution) => !open.includes(attribution))) + openText;
      const edit = appendEdit(before, LEDGER_ROOT, new Y.ContentString(text), before.openLength);
      if ((await document.submit(edit, { by: "peer", copies: 0 })).state !== "saved") return false;
      this.#positions.set(ledger, { client, clock: clock + text.length, open, openLength: openText.length });
      return { from: clock, to: clock + text.length };
    });
    try {
      return (await appended) || undefined;
    } catch (error) {
      if (error instanceof YarrowError) return undefined;
      throw error;
    }
  }

  /** One edit deletes the lines and adds their summaries, so that no peer sees a state without either. */
  async prune({ ledger, incarnation, deletion, summaries }: Pruning): Promise<void> {
    const { writer, replica } = this.#host;
    await writer.change(ledger, {}, (document) => {
      const position = continuedId(document.own, decodeStateVector(replica.stateVector(ledger, this.#host.clock())));
      const text = new Y.ContentString(formatAttributions(summaries));
      const added = summaries.length === 0 ? undefined : appendEdit(position, LEDGER_ROOT, text);
      const update = added === undefined ? deletion : mergeUpdates([added.update, deletion]);
      // The size limit does not apply, because a full ledger needs this edit most.
      const edit = { update, incarnation, stateVector: EMPTY_STATE, ends: added?.ends, isStored: true };
      return document.submit(edit, { by: "peer", copies: 0 });
    });
  }
}
