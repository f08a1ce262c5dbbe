/**
 * Keeps a table in step with the rest of the device: the offline store, the user's other tabs, and the outbox. A
 * collection has the table for its prefix. The outbox has one with the edits of all prefixes, and only their rows.
 *
 * Invariants
 *
 * 1. Any tab may send any edit, but only the tab that has made an edit joins later ones to it.
 * 2. An edit leaves the table only on word that it was saved, replaced or discarded, and does not return afterwards.
 * 3. A table calls `expose` before it gives an edit to a peer or an open document.
 */
import type { ClientError } from "../base/api.ts";
import { tellRecordNews } from "../base/record-news.ts";
import type { RecordNews } from "../base/record-news.ts";
import { clientError } from "../base/store.ts";
import type { ClientInternals } from "../document/internals.ts";
import { newCopyId } from "../document/offline-copy.ts";
import type { TabChannel } from "../storage/tabs.ts";
import { EARLY_PATCH_MS, RECORDS_MAX, STORE_LOAD_MS } from "../wire/collection-limits.ts";
import { targetOf } from "../wire/collection-protocol.ts";
import { UNANSWERED, applyNews, isUnsent } from "./attempts.ts";
import type { AttemptNews } from "./attempts.ts";
import { mergeCopies } from "./copies.ts";
import { reapply, recreate, withoutUndone } from "./edits.ts";
import type { Change } from "./edits.ts";
import { isSameJson } from "./json.ts";
import type { Selection } from "./selection.ts";
import { RecordStore, SharedStore } from "./store.ts";
import type { StoredCollection } from "./store.ts";
import { RecordTable, isSameCluster } from "./table.ts";
import type { Edit, Refusal, Row } from "./table.ts";
import { EMPTY_UPDATE, covers } from "./updates.ts";

export interface LocalOwner {
  /** Anything may have changed. `names` are those of changed rows, and `added` is an edit that the owner has not made. */
  changed(names?: readonly string[], added?: Edit): void;
  /** Why a peer refuses the edits of a name. */
  errorOf(name: string): ClientError | undefined;
  /** Of a collection: the calls that have not made their edits yet, and `Collection.discard`, which covers them too. */
  readonly waiting?: readonly Waiting[];
  discard?(name: string): Promise<void>;
}

export interface Waiting {
  /** Undefined if the call follows all earlier ones. */
  readonly name?: string;
  /** Undefined if the call is no write. */
  readonly kind?: "record" | "deletion";
}

/** A message to the user's other tables. Tabs of 0.4.0 send and receive it too. */
interface Message extends AttemptNews {
  readonly added?: Edit | undefined;
  /** The id of the edit that `added` includes. */
  readonly replaced?: string | undefined;
  /** The ids of edits that were saved or discarded. */
  readonly removed?: readonly string[];
  readonly rows?: readonly Row[];
  /** The names whose rows have been written to the offline store. */
  readonly written?: readonly string[];
}

export class LocalRecords {
  /** Names this table's attempts. */
  readonly id = newCopyId();
  readonly table: RecordTable;
  /** Undefined for the outbox. */
  readonly prefix: string | undefined;
  readonly owner: LocalOwner;
  readonly store: RecordStore | undefined;
  /** Whether the offline store has been read. */
  hasStore = false;
  /** Whether the table has every record of the prefix, or of its selection. */
  isComplete = false;
  /** The prefixes of which the offline store has every record. */
  completePrefixes: readonly string[] = [];
  /** The `draft` ids of the owner's edits that cannot have left the device. */
  readonly drafts = new Set<string>();
  /** By id: the stored edits that cannot be read. They stay until they are discarded. */
  readonly damaged = new Map<string, { readonly name: string; readonly error: ClientError }>();
  readonly tell: (news: RecordNews) => void;
  /** The names that the offline store may have for other collections. When it is full, it stands for all names. */
  readonly #elsewhere = new Set<string>();
  /** Whether another table has been heard to send edits. */
  #hasCompany = false;
  /** The names for which a peer has answered just now. */
  #answered: ReadonlySet<string> | undefined;
  /** All tables of the client. */
  readonly #all: Set<LocalRecords>;
  readonly #tabs: TabChannel<Message> | undefined;
  readonly #timer: ReturnType<typeof setTimeout> | undefined;
  /** Until the offline store has answered: the messages of other tabs, which are newer than its content. */
  #early: Message[] | undefined;

  constructor(client: ClientInternals, prefix: string | undefined, owner: LocalOwner, selection?: Selection) {
    this.tell = (news) => tellRecordNews(client, news);
    this.table = new RecordTable(selection, (name) => this.tell({ kind: "ended", name }));
    this.prefix = prefix;
    this.owner = owner;
    this.#all = client.shared("records", () => new Set<LocalRecords>()).add(this);
    for (const { table } of this.partners)
      for (const edit of table.edits.values()) if (this.#isOwn(edit)) this.table.addEdit(edit);
    const { storage } = client;
    if (!storage) {
      if (selection)
        for (const { table } of this.partners) for (const row of table.rows.values()) this.#take(row, true);
      return;
    }
    this.#early = [];
    this.#tabs = storage.openChannel(`${storage.namespace}records`, (message: Message) => {
      if (message.written) this.#noteStored(message.written);
      else if (this.#early) this.#early.push(message);
      else this.receive(message);
    });
    // Storage that hangs must not keep the page offline.
    this.#timer = setTimeout(() => this.#start(), STORE_LOAD_MS);
    const shared = client.shared("record store", () => new SharedStore());
    this.store = new RecordStore(storage, prefix, this.table, shared, {
      loaded: (stored) => this.#restore(stored),
      written: (written) => {
        this.#noteStored(written);
        if (written.length) this.#tabs!.post({ written });
      },
      changed: () => this.#start(),
    });
  }

  /** Whether the offline store has answered, has failed, or has taken too long. */
  get hasStarted(): boolean {
    return !this.#early;
  }

  /** A client's outboxes and selections exchange changes with its other tables at once, and also without a channel. */
  get partners(): LocalRecords[] {
    return [...this.#all].filter((other) => {
      const [one, two] = [this.prefix, other.prefix];
      if (other === this || one === undefined || two === undefined) return other !== this;
      return (this.table.selection ?? other.table.selection) && (one.startsWith(two) || two.startsWith(one));
    });
  }

  /** Whether a peer may have a record of this name, although the table has none. */
  isUnknown(name: string): boolean {
    const { table } = this;
    if (table.holds(name)) return false;
    return table.selection ? !this.#answered?.has(name) : !this.isComplete && !table.rows.has(name);
  }

  /** Whether only the offline store can tell what the device has under an unknown name. */
  mayBeStored(name: string): boolean {
    return this.#elsewhere.has(name) || this.#elsewhere.size >= RECORDS_MAX;
  }

  /** The latest row that the client's tables or `stored` have, if it is living. */
  findRow(name: string, stored: readonly Row[] = []): Row | undefined {
    const copies = [this, ...this.partners].map(({ table }) => table.lastRow(name));
    const row = mergeCopies([...copies, ...stored]).find((one) => isSameCluster(one, this.table));
    return row?.state && row;
  }

  /** Whether an open collection of the client keeps the record current. */
  isFollowed(name: string): boolean {
    return [this, ...this.partners].some(({ prefix, table }) => {
      const row = table.rows.get(name);
      return prefix !== undefined && row?.state && table.selects(row);
    });
  }

  /** Adds an edit of the owner. Resolves to whether it is as durable as this client can make it. */
  add(added: Edit, replaced: Edit | undefined): Promise<boolean> {
    if (replaced) this.table.removeEdit(replaced.id);
    this.table.addEdit(added);
    const stored = this.#saveEdits(replaced ? [replaced.id, added.id] : [added.id]);
    this.#post({ added, replaced: replaced?.id });
    return stored;
  }

  /** Removes edits that are saved or discarded, or that `added` stands for. The rows of `names` have changed with them. */
  remove(edits: readonly Edit[], names: readonly string[] = [], added?: Edit): Promise<boolean> {
    const stored = this.#replace(edits, names, added);
    this.owner.changed(names, added);
    return stored;
  }

  /** Removes the edits of a name, also those that cannot be read. */
  discard(name: string): Promise<boolean> {
    const ids = [...this.damaged].flatMap(([id, one]) => (one.name === name && this.damaged.delete(id) ? id : []));
    const edits = this.table.editsOf(name);
    if (ids.length) {
      void this.#saveEdits(ids);
      this.#post({ removed: ids });
    }
    this.tellDropped(edits);
    return this.remove(edits);
  }

  /** These edits will never be sent. */
  tellDropped(edits: readonly Edit[]): void {
    for (const { name, base, update } of edits)
      if (update && base.length <= EMPTY_UPDATE.length) this.tell({ kind: "dropped", name, update });
  }

  /**
   * Makes refused edits again without the fields that they or `latest` set back, if no peer can have them. Returns
   * undefined if it has done nothing.
   */
  takeBack(name: string, latest?: Change): Promise<boolean> | undefined {
    const [edits, state] = [this.table.editsOf(name), this.table.rows.get(name)?.state];
    const [first] = edits;
    // Other tables know the edits, and may be sending them just now. They do not know `latest` yet.
    if (!first?.refused || !edits.every(isUnsent) || (!latest && this.#hasCompany)) return undefined;
    // An earlier release may have saved it unheard.
    if (state && covers(state, first.update!)) return undefined;
    const [change] = withoutUndone(latest ? [...edits, latest] : edits) ?? [];
    const id = newCopyId();
    const added = change && change.update !== EMPTY_UPDATE ? { ...first, ...change, id, draft: id } : undefined;
    return change && this.remove(edits, [], added);
  }

  /** Marks the edit, or the one that has replaced it meanwhile. The caller tells the owner. */
  refuse({ name, order }: Edit, refusal: Refusal): void {
    const edit = this.table.editsOf(name).find((other) => other.order === order);
    if (!edit) return;
    this.table.changed.add(name);
    if (isSameJson(refusal, edit.refused)) return;
    edit.refused = refusal;
    void this.store?.amend([edit], (stored) => (stored.refused = refusal));
  }

  /** Invariant 3. With the table's id, a refusal can undo it. Returns a promise if there is anything to store. */
  expose(edits: readonly Edit[], attempt?: string): Promise<unknown> | undefined {
    const unnoted = edits.filter(({ attempts }) => !attempts?.some((one) => one === attempt || one === UNANSWERED));
    return this.#announce("exposed", unnoted, attempt);
  }

  /** A peer has refused this table's attempt to send these edits. */
  closeAttempt(edits: readonly Edit[]): void {
    void this.#announce("refused", edits, this.id);
  }

  /** Peers have changed these rows. Resolves once they are stored. `isComplete`: the table now has every record. */
  async received(names: readonly string[], isComplete: boolean): Promise<void> {
    const { table } = this;
    if (isComplete) table.borrowed.clear();
    this.#dropOutside(names);
    const stored = this.store?.saveRows(names, isComplete);
    for (const name of isComplete && !table.selection ? [...table.editedNames()] : names) this.applyEarlyPatches(name);
    this.owner.changed(names);
    await stored;
    this.isComplete ||= isComplete;
  }

  /** A peer has sent the records of `RecordTable.asked`, or has none. The writes that wait for them can run. */
  answered(): void {
    const { asked } = this.table;
    if (!asked.size) return;
    const names = [...asked];
    this.#answered = asked;
    for (const name of names) this.table.borrowed.delete(name);
    for (const name of names) this.applyEarlyPatches(name);
    this.owner.changed();
    this.#answered = undefined;
    asked.clear();
    this.#dropOutside(names);
  }

  /** See `recreate`. */
  recreate({ id, name, incarnation }: Edit): void {
    if (!this.table.edits.has(id)) return;
    const outdated = this.table.editsOf(name).filter((edit) => targetOf(edit.incarnation) === targetOf(incarnation));
    this.#recreate(outdated);
  }

  /** The incarnation of this edit has never begun, so the edits of later ones would wait for its end forever. */
  recreateAfter({ name, incarnation }: Edit): void {
    const later = this.table.editsOf(name).filter((edit) => edit.incarnation > targetOf(incarnation));
    if (later.length) this.#recreate(later);
  }

  /** A peer has sent the record of this name, or has none. The caller tells the owner, once for all names. */
  applyEarlyPatches(name: string): void {
    if (!this.table.hasEarlyPatches(name)) return;
    const edits = this.table.editsOf(name);
    let added: Edit | undefined;
    try {
      added = reapply(this.table, edits);
    } catch {
      // The patches do not fit the record, and their caller can no longer be told.
      return void this.#keep(name);
    }
    void this.#replace(edits, [], added);
  }

  /**
   * The record is not coming soon, so its early patches become ordinary offline edits, of the row that the device has.
   * Resolves like `add`. It tells the owner only if it has had to read the store.
   */
  async keepEarlyPatches(name: string): Promise<boolean> {
    if (!this.table.hasEarlyPatches(name)) return true;
    if (this.prefix !== undefined && !this.mayBeStored(name)) return this.#keep(name, this.findRow(name));
    const rows = await this.store?.rowsOf(name);
    if (!this.#all.has(this)) return true;
    const stored = this.#keep(name, this.findRow(name, rows));
    this.owner.changed([name]);
    return stored;
  }

  receive(message: Message): void {
    const [{ table, store }, { added: given, replaced, removed = [], rows = [], attempt }] = [this, message];
    const noted = this.#note(message);
    this.#hasCompany ||= noted.length > 0;
    // A tab of an earlier release does not store its attempts.
    if (noted.length && !attempt) void store?.amend(noted, (edit) => applyNews(edit, message));
    for (const id of removed) this.damaged.delete(id);
    const wanted = this.prefix === undefined ? [] : rows.filter((row) => this.#isOwn(row));
    const names = wanted.filter((row) => table.accept(row) !== "same").map(({ name }) => name);
    // This tab may be storing such an edit just now, after the other one has removed it.
    const known = removed.filter((id) => table.edits.has(id));
    const edited = known.map((id) => table.edits.get(id)!.name);
    for (const id of replaced ? [...removed, replaced] : removed) table.removeEdit(id);
    const written = known.length || names.length ? store?.saveRows(names) : undefined;
    if (known.length) void store?.saveEdits(known, written);
    const added = given && this.#isOwn(given) && table.addEdit(given) ? given : undefined;
    this.#dropOutside([...names, ...edited]);
    this.owner.changed(names, added);
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#all.delete(this);
    this.store?.close();
    this.#tabs?.close();
  }

  #replace(edits: readonly Edit[], names: readonly string[], added: Edit | undefined): Promise<boolean> {
    const { table } = this;
    const removed = edits.map(({ id }) => id);
    for (const id of removed) table.removeEdit(id);
    for (const { draft } of edits) this.drafts.delete(draft!);
    if (added) table.addEdit(added);
    const touched = [...new Set([...names, ...edits.map(({ name }) => name)])];
    const rows = touched.flatMap((name) => table.rows.get(name) ?? []);
    this.#dropOutside(touched);
    // The store may have kept a row only for its edits.
    const written = added && !names.length ? undefined : this.store?.saveRows(touched);
    // A page that closes between the two must find the change in one of them.
    const stored = this.#saveEdits(added ? [...removed, added.id] : removed, names.length ? written : undefined);
    this.#post({ removed, rows, added });
    return stored;
  }

  #recreate(edits: readonly Edit[]): void {
    this.tellDropped(edits.slice(0, edits.findLastIndex(({ update }) => !update) + 1));
    void this.remove(edits, [], recreate(this.table, edits));
  }

  /** Turns early patches into ordinary edits. They are made again if `row` has more than they were made on. */
  #keep(name: string, row?: Row): Promise<boolean> {
    const edits = this.table.editsOf(name);
    if (!this.table.hasEarlyPatches(name)) return Promise.resolve(true);
    try {
      const { base, incarnation } = edits[0]!;
      if (row && row.incarnation >= incarnation && !covers(base, row.state!))
        return this.#replace(edits, [], reapply(this.table, edits, [row, !this.isFollowed(name)]));
    } catch {
      // They do not fit the row, and so are concurrent with it.
    }
    const stored = edits.map((edit) => this.add({ ...edit, id: `${edit.id}+`, earlyPatch: undefined }, edit));
    return stored.at(-1)!;
  }

  #announce(kind: "exposed" | "refused", edits: readonly Edit[], attempt?: string): Promise<unknown> | undefined {
    const drafts = edits.flatMap(({ draft }) => draft ?? []);
    if (!drafts.length) return undefined;
    const news: AttemptNews = { [kind]: drafts, attempt };
    const noted = this.#note(news);
    this.#post(news);
    return noted.length ? this.store?.amend(noted, (edit) => applyNews(edit, news)) : undefined;
  }

  /** Returns the edits that the news is about. */
  #note(news: AttemptNews): Edit[] {
    const drafts = new Set(news.exposed ?? news.refused);
    for (const draft of drafts) this.drafts.delete(draft);
    const noted = drafts.size ? [...this.table.edits.values()].filter(({ draft }) => drafts.has(draft!)) : [];
    for (const edit of noted) applyNews(edit, news);
    return noted;
  }

  #noteStored(names: readonly string[]): void {
    if (this.prefix === undefined) return;
    for (const name of names)
      if (this.#isOwn({ name }) && !this.table.rows.has(name) && !this.mayBeStored(name)) this.#elsewhere.add(name);
  }

  #dropOutside(names: readonly string[]): void {
    const dropped = this.table.dropOutside(names);
    this.store?.release(dropped);
  }

  /** Takes a row of the device, if the table needs it. Its edits, or its content that a peer lacks, may be why. */
  #take(row: Row, isBorrowed: boolean): void {
    const { table } = this;
    const { name } = row;
    const isNeeded =
      table.holds(name) ||
      (this.prefix !== undefined && (!row.state || row.isAhead || row.parts || table.selects(row)));
    if (!this.#isOwn(row)) return;
    if (!isNeeded) return this.#noteStored([name]);
    if (isBorrowed && row.state && !table.rows.has(name)) table.borrowed.add(name);
    table.restore(row);
  }

  #isOwn({ name }: Pick<Row, "name">): boolean {
    return name.startsWith(this.prefix ?? "");
  }

  #saveEdits(ids: readonly string[], after?: Promise<unknown>): Promise<boolean> {
    return this.store?.saveEdits(ids, after) ?? Promise.resolve(true);
  }

  #restore({ copies, edits, damagedRows, damagedEdits, complete, isComplete }: StoredCollection): void {
    const { table } = this;
    const found = edits.filter((edit) => table.addEdit(edit));
    for (const [name, { rows, aside, whole }] of copies) {
      const [row, ...others] = mergeCopies(rows);
      if (row) this.#take(row, !isComplete && !this.isComplete && !!(table.selection ?? !whole));
      if ((aside.length || others.length) && this.#isOwn({ name }) && !table.aside.byName.has(name))
        table.aside.byName.set(name, mergeCopies([...others, ...aside]));
    }
    for (const name of damagedRows) table.unchecked.add(name);
    const reported = new Map(this.damaged);
    this.damaged.clear();
    for (const { id, name } of damagedEdits) {
      const message = `an unsaved change to ${name || "a record"} cannot be read from the offline store`;
      this.damaged.set(id, reported.get(id) ?? { name, error: clientError("storage", message) });
    }
    for (const partner of this.partners) for (const added of found) partner.receive({ added });
    for (const { name, order } of edits)
      if (order < Date.now() - EARLY_PATCH_MS && table.hasEarlyPatches(name)) void this.#keep(name, this.findRow(name));
    if (this.isComplete) void this.store!.saveRows([], true);
    this.isComplete ||= isComplete;
    this.completePrefixes = complete;
    this.hasStore = true;
    this.#start([...table.rows.keys(), ...table.editedNames()]);
  }

  #start(names?: readonly string[]): void {
    clearTimeout(this.#timer);
    for (const message of this.#early ?? []) this.receive(message);
    this.#early = undefined;
    this.owner.changed(names);
  }

  #post(message: Message): void {
    // A tab of 0.4.0 would send an early patch as it is.
    if (!message.added?.earlyPatch) this.#tabs?.post(message);
    for (const partner of this.partners) partner.receive(message);
  }
}
