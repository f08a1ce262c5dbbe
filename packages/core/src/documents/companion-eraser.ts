/**
 * Erases the companions of erased documents. Every writer does this for itself, because the peer that started the
 * erasure may not have had all companions.
 */
import { lastErasure } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import { COMPANION_PREFIX, eraOf, familyOf, parseCompanion } from "../companions/names.ts";
import { incarnationOf } from "./reader.ts";
import { listAll } from "../companions/records.ts";
import type { Change, Handler } from "../engine/name-queue.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { unlessFollower } from "./writer.ts";
import type { Writer } from "./writer.ts";

export class CompanionEraser implements Handler {
  readonly #store: SqliteStore;
  readonly #writer: Writer;

  constructor(store: SqliteStore, writer: Writer) {
    this.#store = store;
    this.#writer = writer;
  }

  dueAfter({ name, kind }: Change): string[] {
    if (!isReservedName(name)) return kind === "erased" ? [name] : [];
    const companion = parseCompanion(name);
    const owner = companion && this.#store.readDocumentByKey(companion.key);
    return owner !== undefined && companion!.era < eraOf(owner.incarnation) ? [owner.name] : [];
  }

  unfinished(): string[] {
    if (this.#store.listDocuments({ prefix: COMPANION_PREFIX, limit: 1, include: "all" }).length === 0) return [];
    return this.#store.listErased().filter((name) => !isReservedName(name));
  }

  async handle(name: string): Promise<boolean> {
    const left = this.outdated(name).filter(({ incarnation }) => incarnation !== lastErasure(incarnation));
    await Promise.all(
      left.map((row) => this.#writer.delete({ by: "peer", name: row.name, forGood: true }).catch(unlessFollower)),
    );
    return true;
  }

  /** The companions from before the document's last erasure, whether or not they have been erased yet. */
  outdated(name: string): DocumentRow[] {
    const era = eraOf(incarnationOf(this.#store, name));
    return this.#store
      .listDocuments({ prefix: familyOf(name), limit: Number.MAX_SAFE_INTEGER, include: "all" })
      .filter((row) => row.incarnation > 0 && (parseCompanion(row.name)?.era ?? era) < era);
  }

  /** The companions that have been erased, whatever their era. */
  erased(name: string): DocumentRow[] {
    return listAll(this.#store, familyOf(name)).filter(({ incarnation }) => lastErasure(incarnation) > 0);
  }
}
