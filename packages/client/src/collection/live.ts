/**
 * A collection: connects its table, the peers, the offline store, the user's other tabs and the open documents to one
 * state.
 *
 * Invariants
 *
 * 1. A write waits until the device has the records, or knows that it cannot get them. It would otherwise be concurrent
 *    with values that the user means to replace.
 * 2. A Yjs client id is continued only on a state that has all its clocks, and only under one name.
 * 3. Any tab may send any edit, but only the tab that has made an edit stores or replaces it.
 */
import * as Y from "yjs";
import type { ClientError } from "../base/api.ts";
import type { Collection, CollectionState } from "./api.ts";
import { DocumentBridge } from "./documents.ts";
import { RECORDS_MAX, STORE_LOAD_MS } from "../wire/collection-limits.ts";
import { applyPatch } from "./patch.ts";
import { targetOf } from "../wire/collection-protocol.ts";
import { RecordStore } from "./store.ts";
import type { StoredCollection } from "./store.ts";
import { RecordSync } from "./sync.ts";
import { EMPTY_UPDATE, ROOT, RecordTable, load, record, valueOf, writersOf } from "./table.ts";
import type { Edit, Row } from "./table.ts";
import type { ClientInternals } from "../document/internals.ts";
import { newCopyId } from "../document/offline-copy.ts";
import { openChannel } from "../storage/tabs.ts";
import type { TabChannel } from "../storage/tabs.ts";
import { addWriterSource, identifying } from "../base/record-writers.ts";
import type { RecordWriters } from "../base/record-writers.ts";
import { Store, clientError } from "../base/store.ts";
import { Token } from "../net/token.ts";

/** A message to the user's other collections, in this tab and others. */
interface TabMessage {
  readonly added?: Edit;
  /** The id of the edit that `added` includes. */
  readonly replaced?: string | undefined;
  /** The ids of edits that were saved or discarded. */
  readonly removed?: readonly string[];
  readonly rows?: readonly Row[];
}

/** This collection's last edit of a name. */
interface OwnEdit {
  readonly id: string;
  /** The client id of its patches, and the clock after them. */
  readonly client: number | undefined;
  readonly clock: number;
  /** The row at that time. */
  readonly row: Row | undefined;
}

const NAME_BYTES_MAX = 256;
const page = globalThis as Partial<EventTarget>;

export class LiveCollection extends Store<CollectionState<unknown>> implements Collection<unknown> {
  readonly #prefix: string;
  readonly #table = new RecordTable();
  readonly #sync: RecordSync;
  readonly #store: RecordStore | undefined;
  readonly #tabs: TabChannel<TabMessage> | undefined;
  readonly #bridge: DocumentBridge;
  readonly #own = new Map<string, OwnEdit>();
  readonly #cleanups: (() => void)[] = [];
  readonly #configError: ClientError | undefined;
  /** Until the offline store has answered: the messages of other tabs, which are newer than its content. */
  #early: TabMessage[] | undefined;
  #storageError: ClientError | undefined;
  /** The calls that wait because of invariant 1. */
  readonly #waiting: (() => void)[] = [];
  /** Set while those calls run, so that the state is published once, after them. */
  #isRunning = false;
  #hasStore = false;
  #isLoaded = false;
  #isReleased = false;
  #hasEnded = false;

  constructor(client: ClientInternals, prefix: string) {
    const { peers, offline: namespace } = client;
    super({
      records: [],
      loaded: false,
      saved: !namespace,
      connection: peers.error ? "refused" : "connecting",
      storage: namespace ? "loading" : "off",
      error: peers.error,
    });
    if (typeof prefix !== "string") throw clientError("config", `the prefix must be a string, got ${String(prefix)}`);
    this.#prefix = prefix;
    this.#configError = peers.error;
    this.#bridge = new DocumentBridge(prefix, this.#table, (name, view, update, writer) => {
      void this.#add({ ...view, name, base: view.state ?? EMPTY_UPDATE, update, client: writer });
    });
    this.#cleanups.push(client.watch((document) => this.#bridge.add(document)));
    this.#cleanups.push(addWriterSource(client, (name) => this.#writersOf(name)));
    this.#sync = new RecordSync(prefix, peers, new Token(client.token, { prefix }), this.#table, {
      received: (names, isComplete) => this.#received(names, isComplete),
      saved: (edits, names) => void this.#remove(edits, names),
      outdated: (edit) => this.#rewrite(edit),
      changed: () => this.#publish(),
    });
    page.addEventListener?.("online", this.#sync.wake);
    this.#cleanups.push(client.on("closed", () => this.#end()));
    if (!namespace) {
      this.#start();
      return;
    }
    this.#early = [];
    this.#tabs = openChannel(`${namespace}records`, (message: TabMessage) => this.#receiveFromTab(message));
    // Storage that hangs must not keep the page offline.
    const timer = setTimeout(() => this.#start(), STORE_LOAD_MS);
    this.#cleanups.push(() => clearTimeout(timer));
    this.#store = new RecordStore(namespace, prefix, this.#table, {
      loaded: (stored) => this.#restore(stored),
      changed: () => this.#start(),
    });
  }

  readonly patch = async (name: string, patch: unknown): Promise<void> => {
    this.#checkName(name);
    if (typeof patch !== "object" || patch === null || Array.isArray(patch))
      throw clientError("invalid", `${name}: a patch must be an object`);
    const fixed = this.#isReady ? patch : copyOf(patch);
    await this.#write(name, () => this.#patch(name, fixed));
  };

  readonly delete = async (name: string): Promise<void> => {
    this.#checkName(name);
    await this.#write(name, () => {
      const view = this.#table.view(name);
      if (view.state) return this.#add({ ...view, name, base: view.state, update: undefined, client: undefined });
      if (this.#isLoaded || view.incarnation) return undefined;
      throw clientError("unavailable", `${name} cannot be deleted before it has been loaded`, this.state.error);
    });
  };

  readonly discard = async (name: string): Promise<void> => {
    this.#checkName(name);
    const isStored = await this.#whenReady(() => {
      this.#sync.refusals.delete(name);
      return this.#remove(this.#table.editsOf(name), []);
    });
    if (!isStored) throw this.#notStored(`the changes to ${name} are still in the offline store`);
  };

  readonly saved = async (): Promise<void> => {
    if (!this.state.saved) await this.#untilSaved(await this.#whenReady(() => this.#table.lastOrder));
  };

  readonly close = (): void => {
    this.#isReleased = true;
    this.#publish();
  };

  get #isReady(): boolean {
    return !this.#early && (this.#isLoaded || !!this.#configError || this.#sync.connection !== "connecting");
  }

  #checkName(name: string): void {
    const isValid = typeof name === "string" && name && new TextEncoder().encode(name).length <= NAME_BYTES_MAX;
    if (isValid && name.startsWith(this.#prefix)) return;
    const wanted = `start with ${JSON.stringify(this.#prefix)} and have 1 to ${NAME_BYTES_MAX} bytes`;
    throw clientError("invalid", `the name of a record must ${wanted}, got ${JSON.stringify(name)}`);
  }

  #writersOf(name: string): RecordWriters | undefined {
    const { state } = this.#table.view(name);
    const deleted = this.#table.editsOf(name).findLast(({ update }) => !update)?.base ?? EMPTY_UPDATE;
    return state && { own: identifying(writersOf(state)), replaced: identifying(writersOf(deleted)) };
  }

  /** Runs the calls in order, and synchronously if it can. */
  #whenReady<Result>(call: () => Result | Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#waiting.push(() => {
        try {
          if (this.#hasEnded) throw closedError();
          resolve(call());
        } catch (error) {
          reject(error);
        }
      });
      this.#publish();
    });
  }

  async #write(name: string, change: () => Promise<boolean> | undefined): Promise<void> {
    if (this.#isReleased) throw closedError();
    const isStored = await this.#whenReady(() => {
      this.#bridge.beforeWrite(name);
      return change() ?? true;
    });
    if (isStored) return;
    // A peer's disk is as good as the device's.
    await this.#untilSaved(this.#table.lastOrder, name).catch(() => {
      throw this.#notStored(
        `the change to ${name} is only in memory, and is lost if the page closes before it is saved`,
      );
    });
  }

  /** `order` is given if the patch takes the place of other edits. */
  #patch(name: string, patch: object, order?: number): Promise<boolean> | undefined {
    const view = this.#table.view(name);
    if (!view.state && !order && this.#table.records().length >= RECORDS_MAX)
      throw clientError("too-large", `${name}: a collection can have at most ${RECORDS_MAX} records`);
    const doc = load(view.state);
    const own = this.#own.get(name);
    // Invariant 2.
    if (own?.clock && Y.getState(doc.store, own.client!) === own.clock) doc.clientID = own.client!;
    const isKnown = this.#isLoaded || view.incarnation > 0;
    const update = record(doc, () => {
      try {
        applyPatch(doc, patch, isKnown ? { name, incarnation: targetOf(view.incarnation) } : undefined);
      } catch (cause) {
        const isTooLarge = (cause as { code?: string }).code === "YARROW_UPDATE_TOO_LARGE";
        throw clientError(isTooLarge ? "too-large" : "invalid", `${name}: ${(cause as Error).message}`, cause);
      }
      if (view.state || doc.store.clients.has(doc.clientID)) return;
      // A record needs an item of its creator, even if it has no fields.
      doc.getMap(ROOT).set("", null);
      doc.getMap(ROOT).delete("");
    });
    if (!update) return this.#table.editsOf(name).length ? this.#store?.saveEdits([]) : undefined;
    const { clientID: client } = doc;
    const creator = view.state ? view.creator : client;
    const edit = { name, incarnation: view.incarnation, base: view.state ?? EMPTY_UPDATE, update, client, creator };
    return this.#add(edit, Y.getState(doc.store, client), order);
  }

  /** Resolves to whether the edit is as durable as this client can make it. `clock` is given for a patch. */
  #add(change: Omit<Edit, "id" | "order">, clock = 0, place?: number): Promise<boolean> {
    const table = this.#table;
    const { name, incarnation, base, update, client, creator } = change;
    const [own, row, last] = [this.#own.get(name), table.rows.get(name), table.editsOf(name).at(-1)];
    // Consecutive edits become one, so that each does not store another base. The base must still be all they need.
    const joins = last?.update && update && last.id === own?.id && last.client === client && own.row === row;
    // An edit that is being sent stays as it is, or a steady stream of edits would never be confirmed.
    const replaced = joins && !this.#sync.sending.has(last) ? last : undefined;
    const id = newCopyId();
    const order = place ?? Math.max(Date.now(), table.lastOrder + 1);
    const added = replaced
      ? { ...replaced, id, update: Y.mergeUpdates([replaced.update!, update!]) }
      : { id, order, name, incarnation, base, update, client, creator };
    if (replaced) table.removeEdit(replaced.id);
    table.addEdit(added);
    this.#own.set(name, { id, client, clock, row });
    this.#post({ added, replaced: replaced?.id });
    const stored = this.#store?.saveEdits(replaced ? [replaced.id, id] : [id]);
    this.#bridge.afterWrite({ ...added, base, update });
    this.#sync.push();
    this.#publish();
    return stored ?? Promise.resolve(true);
  }

  /** Removes edits that are saved or discarded. `names` are those of the rows that have changed with them. */
  #remove(edits: readonly Edit[], names: readonly string[]): Promise<boolean> {
    const removed = edits.map(({ id }) => id);
    for (const id of removed) this.#table.removeEdit(id);
    const rows = [...new Set([...names, ...edits.map(({ name }) => name)])].flatMap(
      (name) => this.#table.rows.get(name) ?? [],
    );
    this.#post({ removed, rows });
    void this.#received(names, false);
    return this.#store?.saveEdits(removed) ?? Promise.resolve(true);
  }

  /** Recreates a record that was created for an incarnation which has ended meanwhile. */
  #rewrite({ id, order, name, incarnation }: Edit): void {
    if (!this.#table.edits.has(id)) return;
    const edits = this.#table.editsOf(name);
    const outdated = edits.filter((edit) => targetOf(edit.incarnation) === targetOf(incarnation));
    const { state } = this.#table.view(name, outdated);
    // The removal must not be published alone, because the collection would look saved.
    this.#waiting.push(() => {
      void this.#remove(outdated, []);
      if (state) void this.#patch(name, valueOf(state), order);
    });
    this.#publish();
  }

  async #received(names: readonly string[], isComplete: boolean): Promise<void> {
    const stored = this.#store?.saveRows(names, isComplete);
    this.#bridge.changed(names);
    this.#publish();
    await stored;
    this.#isLoaded ||= isComplete;
  }

  #restore({ rows, edits, isComplete }: StoredCollection): void {
    for (const row of rows) this.#table.accept(row);
    for (const edit of edits) this.#table.addEdit(edit);
    if (this.#isLoaded) void this.#store!.saveRows([], true);
    this.#isLoaded ||= isComplete;
    this.#hasStore = true;
    this.#start();
  }

  #start(): void {
    const early = this.#early ?? [];
    this.#early = undefined;
    for (const message of early) this.#receiveFromTab(message);
    this.#bridge.start();
    if (!this.#configError) this.#sync.start();
    this.#sync.push();
    this.#publish();
  }

  #post(message: TabMessage): void {
    this.#tabs?.post(message);
  }

  #receiveFromTab(message: TabMessage): void {
    if (this.#early) return void this.#early.push(message);
    const table = this.#table;
    const { added, replaced, removed = [], rows = [] } = message;
    const isOwn = ({ name }: Row | Edit): boolean => name.startsWith(this.#prefix);
    const names = rows.filter((row) => isOwn(row) && table.accept(row) !== "same").map(({ name }) => name);
    // This tab may be storing such an edit just now, after the other one has removed it.
    const known = removed.filter((id) => table.edits.has(id));
    for (const id of known) table.removeEdit(id);
    if (known.length) void this.#store!.saveEdits(known);
    if (added && isOwn(added)) {
      if (replaced) table.removeEdit(replaced);
      table.addEdit(added);
      // The next edit here may depend on this one, so it needs a base of its own.
      const own = this.#own.get(added.name);
      if (own) this.#own.set(added.name, { ...own, id: "" });
      this.#bridge.afterWrite(added);
      this.#sync.push();
    }
    void this.#received(names, false);
  }

  /** Waits for the edits up to `order`. With `name`, it waits only for that record, and only while connected. */
  #untilSaved(order: number, name?: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        const { refusals, writeSetback } = this.#sync;
        const edits = name ? this.#table.editsOf(name) : [...this.#table.edits.values()];
        const open = edits.filter((edit) => edit.order <= order);
        const { connection, error } = this.state;
        const isStuck = name ? writeSetback || connection !== "connected" : writeSetback?.connection === "refused";
        const refused = open.find((edit) => refusals.has(edit.name));
        if (!open.length) resolve();
        else if (refused) reject(refusals.get(refused.name)!);
        else if (this.#hasEnded || this.#configError || isStuck) reject(writeSetback?.error ?? error!);
        else return;
        unsubscribe();
      };
      const unsubscribe = this.on("update", check);
      check();
    });
  }

  #notStored(message: string): ClientError {
    return clientError("storage", message, this.#store?.failure);
  }

  #publish(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (this.#waiting.length && (this.#isReady || this.#hasEnded)) this.#waiting.shift()!();
    this.#isRunning = false;
    if (this.#hasEnded) return;
    const { connection, readError, writeSetback, refusals } = this.#sync;
    const failure = this.#store?.failure;
    if (failure !== this.#storageError?.cause)
      this.#storageError = failure ? this.#notStored(`the offline store has failed: ${messageOf(failure)}`) : undefined;
    for (const name of refusals.keys()) if (!this.#table.editsOf(name).length) refusals.delete(name);
    const hasEdits = this.#table.edits.size > 0;
    const [refusal] = refusals.values();
    const blocked = this.#configError ?? (connection === "refused" ? readError : undefined);
    const writeError = hasEdits ? writeSetback?.error : undefined;
    this.set({
      records: this.#table.records(),
      loaded: this.#isLoaded,
      saved: !hasEdits && !this.#waiting.length && !this.#early,
      connection: blocked ? "refused" : connection,
      storage: failure ? "failed" : this.#hasStore ? "ready" : this.state.storage,
      error: blocked ?? refusal ?? this.#storageError ?? readError ?? writeError,
    });
    this.emit("update");
    if (this.#isReleased && !this.#waiting.length && !this.#canSave()) this.#end();
  }

  /** Whether waiting may still save an edit. Those that are refused stay in the offline store. */
  #canSave(): boolean {
    const { refusals, writeSetback } = this.#sync;
    const names = [...this.#table.editedNames()];
    if (names.length && this.#storageError) return true;
    if (this.#configError || writeSetback?.connection === "refused") return false;
    return names.some((name) => !refusals.has(name));
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    for (const cleanup of this.#cleanups) cleanup();
    page.removeEventListener?.("online", this.#sync.wake);
    this.#sync.close();
    this.#bridge.close();
    this.#store?.close();
    this.#tabs?.close();
    this.#publish();
    this.set({ connection: "closed", error: closedError() });
    this.emit("update");
  }
}

function copyOf(patch: object): object {
  try {
    return structuredClone(patch);
  } catch {
    // A proxy, such as a reactive object, cannot be cloned. If it is not JSON either, `applyPatch` says so.
    return patch;
  }
}

function messageOf(failure: unknown): string {
  const { name, message } = failure as Error;
  return message || name;
}

function closedError(): ClientError {
  return clientError("closed", "the collection is closed");
}
