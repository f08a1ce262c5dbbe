/**
 * Removes the stored copies of what has ended, which no page would open again. It checks all copies once a day, and
 * those of a record as soon as a collection has seen its end.
 *
 * Invariants
 *
 * 1. A copy goes only on a peer's word about that very copy. "Not found", a refusal and an outage remove nothing.
 * 2. Unsent work is no concern of the check, and the check is none of `saved`.
 * 3. One tab checks at a time, because reading a copy that another has just removed would create it again.
 */
import { serially } from "../base/serially.ts";
import type { ClientInternals } from "../document/internals.ts";
import { tryLiveLock } from "../storage/live-lock.ts";
import { privateDatabase } from "../storage/user-storage.ts";
import { askPeers } from "./ask.ts";
import type { Answers, Question, Verdict } from "./ask.ts";
import { CHECK_ALL_MS, CHECK_LOGGED_OUT_MS, CHECK_RECORD_TRIES, CHECK_RETRY_MS, CHECK_RETRY_MS_MAX } from "./limits.ts";

export interface Copy extends Required<Question> {
  /** A peer has reported its end. Rejects if trying again may help. */
  remove(verdict: Verdict): Promise<void>;
}

/** One kind of copies. Its methods reject if storage fails. */
export interface CopySource {
  names(): Promise<string[]>;
  /** The copies that may have ended, given what has happened under their names. */
  copies(reported: ReadonlyMap<string, Verdict["fate"]>): Promise<Copy[]>;
}

interface Outcome {
  readonly setback: Answers<Question>["setback"];
  /** The names under which a peer knows of no end. */
  readonly living: readonly string[];
}

const SCHEMA = { check: {} };
const DUE_AT = "dueAt";

export class EndedCheck {
  readonly #client: ClientInternals;
  readonly #sources: readonly CopySource[];
  readonly #closed = new AbortController();
  /** The records whose end has been seen, and how often peers have not known of it. */
  readonly #nominated = new Map<string, number>();
  /** When to look whether all copies are due, in ms since 1970. */
  #lookAt = 0;
  /** The sources of the check of all copies, while that is wanted. */
  #wanted: readonly CopySource[] | undefined;
  #failures = 0;
  #retryTimer: ReturnType<typeof setTimeout> | undefined;
  readonly #run = serially(() => this.#runAlone());

  constructor(client: ClientInternals, sources: readonly CopySource[]) {
    this.#client = client;
    this.#sources = sources;
    client.on("online", () => this.#retryTimer && this.#start());
  }

  /** Checks all copies and the stored `rows` of records, if that is due. It can be called often. */
  checkAll(rows: CopySource | undefined): void {
    if (this.#wanted || Date.now() < this.#lookAt) return;
    this.#wanted = this.#sources.concat(rows ?? []);
    this.#start();
  }

  nominate(name: string): void {
    this.#nominated.set(name, 0);
    this.#start();
  }

  close(): void {
    this.#closed.abort();
    clearTimeout(this.#retryTimer);
  }

  #start(): void {
    clearTimeout(this.#retryTimer);
    this.#retryTimer = undefined;
    void this.#run();
  }

  async #runAlone(): Promise<void> {
    const { offline, peers } = this.#client;
    if (this.#client.isClosed || peers.error) return;
    const unlock = offline ? await tryLiveLock(`${offline}ended`) : () => {};
    if (unlock && this.#nominated.size) await this.#checkNominated();
    if (unlock && this.#wanted) await this.#checkIfDue(this.#wanted).catch(() => {});
    unlock?.();
    clearTimeout(this.#retryTimer);
    this.#retryTimer = undefined;
    if (this.#client.isClosed || !(this.#wanted || this.#nominated.size)) return void (this.#failures = 0);
    const delayMs = Math.min(CHECK_RETRY_MS * 2 ** this.#failures++, CHECK_RETRY_MS_MAX);
    this.#retryTimer = setTimeout(() => this.#start(), delayMs);
    // In Node.js, the timer would keep the process alive.
    (this.#retryTimer as { unref?: () => void }).unref?.();
  }

  async #checkNominated(): Promise<void> {
    const nominated = new Map(this.#nominated);
    this.#nominated.clear();
    const { names, isComplete } = await this.#storedNames(this.#sources);
    const stored = names.filter((name) => nominated.has(name));
    const { setback, living } = await this.#check(this.#sources, stored, true);
    // The peer that was asked may lag behind the collection's.
    for (const name of !isComplete ? nominated.keys() : setback ? stored : living) {
      const tries = nominated.get(name)! + (setback === "outage" ? 0 : 1);
      if (tries < CHECK_RECORD_TRIES && !this.#nominated.has(name)) this.#nominated.set(name, tries);
    }
  }

  /** It stays wanted unless it gets to its end. */
  async #checkIfDue(sources: readonly CopySource[]): Promise<void> {
    const { storage } = this.#client;
    const database = privateDatabase(storage?.namespace ?? "", "ended");
    let dueAt: number | undefined;
    // Listing the names can take long, and a device without copies needs no database.
    if (storage && (await storage.list(database)).length)
      dueAt = await storage.visit(database, SCHEMA, ({ check }) => check.get<number>(DUE_AT));
    // The clock may have been set back.
    if (!dueAt || dueAt <= Date.now() || dueAt > Date.now() + CHECK_ALL_MS) {
      const { names, isComplete } = await this.#storedNames(sources);
      const { setback } = await this.#check(sources, names, false);
      if (setback === "outage" || this.#client.isClosed) return;
      dueAt = Date.now() + (setback || !isComplete ? CHECK_LOGGED_OUT_MS : CHECK_ALL_MS);
      // On a full disk, the next visit checks again.
      if (names.length) await storage?.visit(database, SCHEMA, ({ check }) => check.put(dueAt, DUE_AT)).catch(() => {});
    }
    this.#wanted = undefined;
    this.#lookAt = dueAt;
  }

  async #storedNames(sources: readonly CopySource[]): Promise<{ names: string[]; isComplete: boolean }> {
    const lists = await Promise.all(sources.map((source) => source.names().catch(() => undefined)));
    return { names: [...new Set(lists.flatMap((list) => list ?? []))], isComplete: lists.every(Boolean) };
  }

  /** It never rejects. */
  async #check(sources: readonly CopySource[], names: readonly string[], isFew: boolean): Promise<Outcome> {
    const ask = <Asked extends Question>(questions: readonly Asked[]): Promise<Answers<Asked>> =>
      askPeers(this.#client, questions, isFew, this.#closed.signal);
    const first = await ask(names.map((name) => ({ name })));
    const fates = [...first.verdicts].map(([{ name }, { fate }]) => [name, fate] as const);
    const reported = new Map(fates.filter(([, fate]) => fate));
    let { setback } = first;
    for (const source of reported.size ? sources : []) {
      try {
        const second = await ask(await source.copies(reported));
        if (second.setback === "outage") setback = "outage";
        for (const [copy, verdict] of second.verdicts) if (verdict.fate) await copy.remove(verdict);
      } catch {
        setback = "outage";
      }
    }
    return { setback, living: fates.flatMap(([name, fate]) => (fate ? [] : name)) };
  }
}
