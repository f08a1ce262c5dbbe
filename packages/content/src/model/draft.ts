/**
 * A write in progress, on a private copy of the document as it was at the base.
 *
 * Yjs cannot move content, so a write that reorders, splits or joins deletes the content and inserts a copy. The draft
 * remembers what is a copy of what, so that concurrent edits can follow (see `carry-edits.ts`).
 */
import * as Y from "yjs";
import type { Containers } from "./containers.ts";
import { idSetOf } from "./id-sets.ts";
import type { IdSet } from "./id-sets.ts";
import { typeIn } from "./items.ts";
import type { IdRange, OnCopy, SharedType } from "./items.ts";
import { lastWhere } from "./search.ts";

/** Client ids that the writer has used before and may continue, instead of a new id for this write. */
export interface OwnIds {
  /** The id for everything but overwritten keys. */
  readonly main: number;
  /** The id with which to overwrite an entry of a map. */
  toOverwrite(entry: Y.Item | undefined): number;
  /** The ids that the edit has used, each with the clock after the edit. */
  ends(): ReadonlyMap<number, number>;
}

/** `length` consecutive clocks of one client, and where their copies begin. */
interface Link {
  readonly clock: number;
  readonly length: number;
  readonly to: Y.ID;
}

/** A key that the write has set, and the value that it had before. */
interface Assignment {
  readonly map: Y.Map<unknown>;
  readonly key: string;
  readonly old: unknown;
}

export class Draft {
  readonly transaction: Y.Transaction;
  /** Set if the write stores nested JSON as shared types. */
  readonly containers: Containers | undefined;
  /** The write is refused if anyone has changed the children or entries of one of these since the base. */
  readonly guarded = new Set<SharedType>();
  /** Yjs does not count a new type as changed, but a copy that is then edited needs the same cleanup. */
  readonly copiedTexts: SharedType[] = [];
  readonly assignments: Assignment[] = [];
  /** Throws if an editor would not accept the element. */
  validate: (element: Y.XmlElement) => void = () => {};
  readonly #own: OwnIds | undefined;
  readonly #links = new Map<number, Link[]>();
  #isSorted = true;

  constructor(transaction: Y.Transaction, own: OwnIds | undefined, containers?: Containers) {
    this.containers = containers;
    this.transaction = transaction;
    this.#own = own;
  }

  get hasMoves(): boolean {
    return this.#links.size > 0;
  }

  /** The content that has a copy. It includes copies that were moved again. */
  get sources(): IdRange[] {
    return [...this.#links].flatMap(([client, links]) =>
      links.map(({ clock, length }) => ({ id: Y.createID(client, clock), length })),
    );
  }

  /** The copies. */
  get copies(): IdSet {
    return idSetOf([...this.#links.values()].flat().map(({ to, length }) => ({ id: to, length })));
  }

  /** Sets a key of a map. */
  set(map: Y.Map<unknown>, key: string, value: unknown): void {
    const { doc } = this.transaction;
    const usual = doc.clientID;
    doc.clientID = this.#own?.toOverwrite(map._map.get(key)) ?? usual;
    this.assignments.push({ map, key, old: map.get(key) });
    map.set(key, value);
    doc.clientID = usual;
  }

  readonly onCopy: OnCopy = (source, copy) => {
    this.link(source.id, copy.id, source.length);
    const type = typeIn(copy);
    if (type instanceof Y.Text) this.copiedTexts.push(type);
  };

  link(from: Y.ID, to: Y.ID, length: number): void {
    this.#links.getOrInsert(from.client, []).push({ clock: from.clock, length, to });
    this.#isSorted = false;
  }

  /** The copy of a character, an element or an entry, if it has one. The copy may have been moved again. */
  copyOf({ client, clock }: Y.ID): Y.ID | undefined {
    if (!this.#isSorted) for (const links of this.#links.values()) links.sort((a, b) => a.clock - b.clock);
    this.#isSorted = true;
    const link = lastWhere(this.#links.get(client) ?? [], (one) => one.clock <= clock);
    if (link === undefined || clock >= link.clock + link.length) return undefined;
    return Y.createID(link.to.client, link.to.clock + clock - link.clock);
  }
}
