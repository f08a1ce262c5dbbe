/**
 * What the cluster remembers about a document's row: hashes of the revisions that `store` has returned, and of the
 * revision and content that were loaded. They are entries of a companion, so they replicate.
 *
 * Each process writes one entry under a client id of its own, and so need not read the companion for every store. Its
 * first stored revision removes the entries that it finds, which are older.
 */
import { toHex } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { pastRecord } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import type { Revision } from "../../api/load.ts";
import { Cache } from "../../base/caches/cache.ts";
import { companionName } from "../../companions/names.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { randomClientId } from "../../documents/client-id.ts";
import { loadAlive, unlessDamaged } from "../../documents/reader.ts";
import { EMPTY_STATE } from "../../documents/writer.ts";
import type { Writer } from "../../documents/writer.ts";
import { shortHash } from "../consumers/index.ts";
import { LOAD_TIMEOUT_MS, ROWS_REMEMBERED_MAX } from "../loading/load-limits.ts";
import type { Row } from "../loading/index.ts";

/** A stored entry may have neither `id` nor `unedited`. */
export type Entry = (
  | { readonly kind: "stored"; readonly revision: string; readonly id?: number }
  | { readonly kind: "loaded"; readonly revision: string; readonly content: string }
) & {
  /** The document's fingerprint as the latest load or rewrite left it. */
  readonly unedited?: string | undefined;
};

/** This process's latest store of a document. */
export interface LastStore {
  readonly incarnation: Incarnation;
  readonly revision: string;
  /** Random, because revisions can repeat. */
  readonly id: number;
  /** The row on which the stores that led to this revision began. An answer without a revision is `nothing`. */
  readonly beganOn: "nothing" | "blank" | "content";
}

interface Own {
  readonly companion: string;
  readonly doc: Y.Doc;
  /** The companion's state vector before this process wrote to it. */
  readonly before: Uint8Array;
  last: LastStore | undefined;
}

const ROOT = "row";

export function hashRevision(revision: Revision | undefined): string {
  return revision === undefined ? "" : shortHash(String(revision));
}

export function readEntries(store: Store, document: NamedIncarnation): Entry[] {
  return entriesIn(loadCompanion(store, document), document);
}

export class RowMemory {
  readonly #store: Store;
  readonly #writer: Writer;
  readonly #own = new Cache<string, Own>({ sizeMax: ROWS_REMEMBERED_MAX });

  constructor(store: Store, writer: Writer) {
    this.#store = store;
    this.#writer = writer;
  }

  /** Undefined if it has been forgotten. */
  lastStore(name: string): LastStore | undefined {
    return this.#own.peek(name)?.last;
  }

  forget(name: string): void {
    this.#own.delete(name);
  }

  hasStored(document: NamedIncarnation): boolean {
    if (this.lastStore(document.name)?.incarnation === document.incarnation) return true;
    return readEntries(this.#store, document).some(({ kind }) => kind === "stored");
  }

  /** Whether a state of the document has no edit since a load or a rewrite. False if that is not known. */
  isUnedited(document: NamedIncarnation, fingerprint: string): boolean {
    return readEntries(this.#store, document).some(({ unedited }) => unedited === fingerprint);
  }

  /** Call it after `store` has replaced `row`. `taken` is the document's state if all its content is from the row. */
  async replaced(document: NamedIncarnation, row: Row, stored: Revision, taken?: Uint8Array): Promise<void> {
    const beganOn = beginningOf(row, this.lastStore(document.name));
    const own = this.#ownOf(document);
    const unedited = this.#fingerprintOf(taken) ?? entriesIn(own.doc, document).at(-1)?.unedited;
    const revision = hashRevision(stored);
    const id = randomClientId();
    own.last = { incarnation: document.incarnation, revision, id, beganOn };
    own.doc.getMap(ROOT).clear();
    await this.#write(document, own, { kind: "stored", revision, id, unedited });
  }

  /** For a row that the document has taken without a store. `content` is its hash. */
  async loaded(document: NamedIncarnation, row: Row, content: string, taken: Uint8Array | undefined): Promise<void> {
    const entry = { revision: hashRevision(row.revision), content, unedited: this.#fingerprintOf(taken) };
    await this.#write(document, this.#ownOf(document), { kind: "loaded", ...entry });
  }

  #fingerprintOf(state: Uint8Array | undefined): string | undefined {
    return state && toHex(pastRecord({ parts: [state] }, this.#store.readClusterId()!).fingerprint);
  }

  #ownOf(document: NamedIncarnation): Own {
    const companion = nameOf(document);
    const known = this.#own.get(document.name);
    if (known?.companion === companion) return known;
    const doc = loadCompanion(this.#store, document) ?? new Y.Doc({ guid: "" });
    doc.clientID = randomClientId();
    const own = { companion, doc, before: Y.encodeStateVector(doc), last: undefined };
    this.#own.set(document.name, own, doc.store.clients.size + 1);
    return own;
  }

  /** Each update has all that this process has written, which is one entry, so it never depends on an earlier write. */
  async #write({ name, incarnation }: NamedIncarnation, { companion, doc, before }: Own, entry: Entry): Promise<void> {
    doc.getMap(ROOT).set(String(doc.clientID), JSON.stringify({ ...entry, incarnation }));
    const edit = { update: Y.encodeStateAsUpdate(doc, before), incarnation: undefined, stateVector: EMPTY_STATE };
    try {
      await this.#writer.submit(companion, edit, { by: "peer", copies: 0, timeoutMs: LOAD_TIMEOUT_MS });
    } catch (error) {
      // The companion may have been damaged since it was read.
      this.forget(name);
      throw error;
    }
  }
}

function beginningOf(row: Row, last: LastStore | undefined): LastStore["beganOn"] {
  if (row.kind === "empty") return row.revision === undefined ? "nothing" : "blank";
  return last?.revision === hashRevision(row.revision) ? last.beganOn : "content";
}

function entriesIn(companion: Y.Doc | undefined, document: NamedIncarnation): Entry[] {
  const values = companion?.getMap<string>(ROOT).values() ?? [];
  const entries = Array.from(values, (json) => JSON.parse(json) as Entry & { readonly incarnation: Incarnation });
  return entries.filter(({ incarnation }) => incarnation === document.incarnation);
}

function nameOf({ name, incarnation }: NamedIncarnation): string {
  return companionName(name, incarnation, "row");
}

function loadCompanion(store: Store, document: NamedIncarnation): Y.Doc | undefined {
  return unlessDamaged(() => loadAlive(store, nameOf(document)));
}
