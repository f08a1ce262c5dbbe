/**
 * A client's record engine. It wires the parts together, and passes each change through them in one order.
 *
 * Invariants
 *
 * 1. A part changes rows or edits, which touches their names, and then publishes.
 * 2. Views are told last, when all parts agree. Their listeners may call the engine again.
 */
import type { ClientError } from "../../base/api.ts";
import { tellRecordNews } from "../../base/record-news.ts";
import type { RecordNews } from "../../base/record-news.ts";
import { addWriterSource, identifying, unsavedCreations } from "../../base/record-writers.ts";
import type { RecordPatch, RecordWriters } from "../../base/record-writers.ts";
import { clientClosed } from "../../base/store.ts";
import type { ClientInternals } from "../../document/internals.ts";
import { EarlyPatches } from "../edits/early-patches.ts";
import { Edits } from "../edits/edits.ts";
import { EditQueue } from "../edits/queue.ts";
import type { Message } from "../edits/tabs.ts";
import { environmentOf } from "../environment.ts";
import type { Environment } from "../environment.ts";
import { Feeds } from "../feeds/feeds.ts";
import { creationBeside } from "../model/creation.ts";
import { ORPHANED, isOnRememberedRow } from "../model/edit.ts";
import type { Edit } from "../model/edit.ts";
import { heirOf } from "../model/remake.ts";
import { Rows } from "../rows/rows.ts";
import { Deliveries } from "../sender/deliveries.ts";
import { Sender } from "../sender/sender.ts";
import { EMPTY_UPDATE, writersOf } from "../updates.ts";
import { Calls } from "./calls.ts";
import type { CallsContext } from "./calls.ts";
import { Discards } from "./discards.ts";
import { DocumentBridge } from "./documents.ts";
import { forgetInMemory } from "./forget.ts";
import { OfflineStore } from "./offline-store.ts";
import { OpenLists } from "./open-lists.ts";
import { Writer } from "./writer.ts";

/** A list or an outbox. */
export interface Observer {
  touch?(name: string): void;
  /** The application has removed this prefix from the device. */
  forget?(prefix: string): void;
  publish(): void;
}

/** Errors: closed. */
export function engineOf(client: ClientInternals): Engine {
  if (client.isClosed) throw clientClosed();
  const slot = slotOf(client);
  slot.engine ??= new Engine(client, environmentOf(client));
  return slot.engine;
}

/** Undefined until the client has opened a list or an outbox. */
export function runningEngineOf(client: ClientInternals): Engine | undefined {
  return client.isClosed ? undefined : slotOf(client).engine;
}

export class Engine implements CallsContext {
  readonly environment: Environment;
  readonly configError: ClientError | undefined;
  readonly rows: Rows;
  readonly queue: EditQueue;
  readonly offline: OfflineStore | undefined;
  readonly edits: Edits;
  readonly early: EarlyPatches;
  readonly deliveries: Deliveries;
  readonly sender: Sender;
  readonly feeds: Feeds;
  readonly writer: Writer;
  readonly bridge: DocumentBridge;
  readonly discards: Discards;
  readonly calls: Calls;
  readonly lists = new OpenLists();
  readonly observers = new Set<Observer>();
  isClosed = false;
  readonly #client: ClientInternals;
  /** The names that have changed since the last step. */
  #touched = new Set<string>();
  #isInStep = false;

  constructor(client: ClientInternals, environment: Environment) {
    const { storage } = environment;
    this.#client = client;
    this.environment = environment;
    this.configError = client.peers.error;
    this.rows = new Rows(!!storage, {
      touch: (name) => this.touch(name),
      isPinned: (name) => this.queue.has(name) || this.sender.isReturning(name),
      ended: (name) => this.tell({ kind: "ended", name }),
      evicted: (name) => this.writer.forget(name),
    });
    this.queue = new EditQueue((name) => this.touch(name));
    const heard = (message: Message): void => this.discards.receive(message);
    this.offline = storage && new OfflineStore(this, storage, () => this.observers.size > 0, heard);
    this.edits = new Edits(this);
    this.early = new EarlyPatches(this, this.edits);
    this.deliveries = new Deliveries(this.queue);
    this.sender = new Sender(this, {
      maySend: () => !this.configError && this.offline?.state !== "reading",
      isAtRisk: () => !!this.offline?.database.failure,
      isSaved: (prefix) =>
        this.offline?.state !== "reading" && !this.queue.names(prefix).length && !this.calls.damageUnder(prefix),
      expectsEdits: (prefix) => this.calls.hasWaiting(prefix),
      storedPrefixes: () => this.offline?.prefixes ?? [],
    });
    this.feeds = new Feeds(this, this.configError);
    this.writer = new Writer(this);
    this.bridge = new DocumentBridge(this, this.writer);
    this.discards = new Discards(this, client, this.bridge);
    this.calls = new Calls(this);
    client.watch((document) => this.bridge.add(document));
    addWriterSource(client, (name) => this.#writersOf(name));
    const creations = unsavedCreations(client);
    creations.has = (name) => this.queue.of(name).some(({ creator }) => creator !== undefined);
    creations.mayGet = (name) =>
      this.calls.isBlocked(name) || (this.early.has(name) && !this.sender.finalErrorOf(name));
    environment.forgotten.on("forget", (prefix: string) => forgetInMemory(this, prefix));
    client.on("closed", () => this.#close());
  }

  /** Adds a new list or outbox to the observers, and reads what it needs from the store. */
  open(observer: Observer): void {
    this.observers.add(observer);
    void this.offline?.load();
    // The application has not subscribed yet.
    queueMicrotask(() => this.publish());
  }

  touch(name: string): void {
    this.#touched.add(name);
    this.sender.touch(name);
    this.feeds.touch(name);
    for (const observer of this.observers) observer.touch?.(name);
  }

  publish(): void {
    this.step(() => {});
  }

  step(change: () => void): void {
    if (this.#isInStep || this.isClosed) return change();
    this.#isInStep = true;
    try {
      change();
      this.calls.runReady();
      if (!this.isClosed) this.#updateParts();
    } finally {
      this.#isInStep = false;
    }
    this.#tellViews();
  }

  added(edit: Edit, origin: "tab" | "remade" | "early patches"): void {
    this.writer.interrupt(edit.name);
    if (origin === "tab") this.sender.leaveToTab(edit);
    // Early patches can hide values on purpose, which a document would send as deleted.
    if (origin !== "early patches") this.bridge.afterWrite(edit);
    this.#client.emit("record", edit.name);
  }

  wrote(edit: Edit): void {
    const { name, update, incarnation, isPatch, earlyPatch, isOnShownRecord } = edit;
    this.bridge.afterWrite(edit);
    this.#client.emit("record", name);
    if (!isPatch || !update || incarnation === ORPHANED) return;
    const awaitsRecord = !!earlyPatch && !isOnShownRecord;
    this.#client.emit("patched", { name, update, awaitsRecord } satisfies RecordPatch);
  }

  isOpen(name: string): boolean {
    return !!this.#client.find(name);
  }

  tell(news: RecordNews): void {
    tellRecordNews(this.#client, news);
  }

  #updateParts(): void {
    this.sender.assign();
    // A waiting call must hear of a lane's refusal before that lane ends.
    this.calls.settle();
    this.sender.updateLanes();
    const names = this.#touched;
    this.#touched = new Set();
    this.rows.review(names);
    for (const name of names) if (!this.rows.get(name) && !this.queue.has(name)) this.writer.forget(name);
    this.feeds.update();
    this.bridge.update(names);
    this.offline?.update();
  }

  #tellViews(): void {
    for (const observer of [...this.observers]) if (this.observers.has(observer)) observer.publish();
  }

  #writersOf(name: string): RecordWriters | undefined {
    if (!this.sender.covers(name) || !(this.rows.scopes.cover(name) || this.queue.has(name))) return undefined;
    const { state, incarnation, creator } = this.edits.currentSnapshotOf(name);
    const heirs = creator === undefined ? [] : [heirOf(creator)];
    const own = state && !this.early.has(name) ? identifying([...writersOf(state), ...heirs]) : undefined;
    const deleted = this.queue.of(name).findLast(({ update }) => !update)?.base ?? EMPTY_UPDATE;
    const creation = own && creationBeside(this.rows.get(name), this.queue.of(name));
    const hasUnlistedPatch = this.queue.of(name).some(isOnRememberedRow);
    return { own, replaced: identifying(writersOf(deleted)), incarnation, state, creation, hasUnlistedPatch };
  }

  #close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.feeds.close();
    this.sender.close();
    this.bridge.close();
    this.offline?.close();
    this.calls.runReady();
    this.calls.settle();
    this.#tellViews();
  }
}

function slotOf(client: ClientInternals): { engine?: Engine } {
  return client.shared("record engine", () => ({}));
}
