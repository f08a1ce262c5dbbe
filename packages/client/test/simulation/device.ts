/** One user's device: its SQLite store, the channels between its tabs, and its lines to the sites. */
import { DatabaseSync } from "node:sqlite";
import { sqliteStorage } from "../../src/sqlite.ts";
import { encodeKey } from "../../src/sqlite/keys.ts";
import { namespaceOf, privateDatabase } from "../../src/storage/user-storage.ts";
import { oneOf } from "./chance.ts";
import { Line } from "./network.ts";
import { Lane, now, pass } from "./time.ts";
import { wordsIn } from "./words.ts";

const STORAGE_DELAYS_MS = [0, 0, 1, 1, 3, 10, 40];
const MESSAGE_DELAYS_MS = [0, 1, 1, 5, 30];

export class Device {
  readonly user;
  readonly backEnd;
  readonly lines = [new Line(), new Line()];
  /** By slot. A tab stays here after it has ended, until a step needs its slot. */
  readonly slots = [];
  /** While the device sleeps, it resolves at the end of that. */
  waking: Promise<void> | undefined;
  /** Until these times, the messages between its tabs and the edits that its documents send do not arrive. */
  messagesHeldUntil = 0;
  sessionsHeldUntil = 0;
  readonly #database = new DatabaseSync(":memory:");
  readonly #disk = new Lane();
  /** By name, what resolves when the last call that waits for a delayed database has begun. */
  readonly #delayed = new Map();
  readonly #channels = new Set();
  #logoutTime = 0;

  constructor(user) {
    this.user = user;
    this.backEnd = Object.assign(sqliteStorage(this.#database), {
      openChannel: (name, receive) => this.#openChannel(name, receive),
      logoutMark: (_, time = 0) => (this.#logoutTime = Math.max(time, this.#logoutTime)),
    });
  }

  get tabs() {
    return this.slots.filter((tab) => tab.isRunning);
  }

  /** Holds the timers and requests of all tabs until the returned function is called. */
  sleep(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.waking = promise;
    return () => {
      this.waking = undefined;
      resolve();
    };
  }

  /** Resolves when the next call to storage may run. */
  diskTurn(delayMs = oneOf(STORAGE_DELAYS_MS)): Promise<void> {
    return new Promise((resolve) => this.#disk.after(delayMs, resolve));
  }

  /** Holds the calls to one of the user's private databases, while the others go on. */
  delayDatabase(purpose, delayMs): void {
    const name = privateDatabase(namespaceOf(this.user), purpose);
    this.#delay(name, Promise.all([this.#delayed.get(name), pass(delayMs)]));
  }

  inDatabaseTurn(name, call) {
    const turn = this.#delayed.get(name);
    if (!turn) return call();
    const begun = turn.then(() => ({ result: call() }));
    this.#delay(name, begun);
    return begun.then(({ result }) => result);
  }

  /** Leaves out the offline copies of the documents in `skipped`. */
  storedWords(skipped: string[] = []): string[] {
    const starts = skipped.map((name) => encodeKey(namespaceOf(this.user) + name));
    const all = (sql) => this.#database.prepare(sql).all();
    const tables = all("SELECT name FROM sqlite_master WHERE type = 'table'");
    const rows = tables.flatMap(({ name }) => all(`SELECT * FROM "${String(name)}"`));
    const read = rows.filter(({ key }) => !starts.some((start) => String(key).startsWith(start)));
    return read.flatMap((row) => Object.values(row).flatMap(wordsIn));
  }

  #delay(name, turn): void {
    this.#delayed.set(name, turn);
    void turn.then(() => this.#delayed.get(name) === turn && this.#delayed.delete(name));
  }

  #openChannel(name, receive) {
    const channels = this.#channels;
    const own = { name, receive, lane: new Lane() };
    channels.add(own);
    const post = (message) => {
      for (const other of channels) {
        if (other === own || other.name !== name) continue;
        const copy = structuredClone(message);
        const delayMs = Math.max(oneOf(MESSAGE_DELAYS_MS), this.messagesHeldUntil - now());
        other.lane.after(delayMs, () => channels.has(other) && other.receive(copy));
      }
    };
    return { post, close: () => void channels.delete(own) };
  }
}
