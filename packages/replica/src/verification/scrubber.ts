/**
 * Background scrubbing: checks every document once a day, a few per second, and then its history. This finds damage in
 * unused documents while other peers still have intact copies.
 *
 * The schedule and the position are stored, because a peer that is switched off every night never runs for a day.
 */
import type { DocumentKey } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { ReplicaConfig } from "../config.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { ScrubMark, Store } from "../store.ts";
import { tryTransaction } from "../store.ts";
import { checkPage } from "../quarantine/local-check.ts";
import type { PastCheck, PastWalk } from "./past-check.ts";
import type { RecordCheck } from "../quarantine/record-check.ts";

export interface ScrubberParts {
  readonly config: ReplicaConfig;
  readonly store: Store;
  readonly catalog: Catalog;
  readonly tree: SetTree;
  readonly past: PastCheck;
  readonly records: RecordCheck;
}

const PAGE = 32;
/** The pause after a page is shorter in a set that would otherwise take more than half of `scrubIntervalMs`. */
const PAGE_INTERVAL_MAX_MS = 1_000;
/** It allows 55 million documents a day. Lower: the check of a larger set takes more time from clients. */
const PAGE_INTERVAL_MIN_MS = 50;
/** No round begins or continues this soon after a start, when clients and peers are catching up. */
const START_PAUSE_MS = 60_000;
/** Pages between two writes of the position. Lower: more disk syncs. Higher: a restart repeats more. */
const PAGES_PER_MARK = 60;

export class Scrubber {
  readonly #parts: ScrubberParts;
  #after: DocumentKey | "" = "";
  /** Undefined until all current documents have been checked. */
  #walk: PastWalk | undefined;
  #roundAt: number;
  #dueAt: number;
  #pages = 0;

  constructor(parts: ScrubberParts, now: number) {
    this.#parts = parts;
    const { scrubIntervalMs } = parts.config;
    const { beganMs = now, position } = parts.store.readScrubMark() ?? {};
    // The clock may have been set back.
    const began = Math.min(beganMs, now);
    const earliest = now + Math.min(START_PAUSE_MS, scrubIntervalMs);
    this.#roundAt = position === undefined ? Math.max(began + scrubIntervalMs, earliest) : began;
    this.#dueAt = Math.max(this.#roundAt, earliest);
    if (position?.stage === "documents") this.#after = position.after;
    else if (position !== undefined) this.#walk = parts.past.walk(position);
  }

  nextDeadline(): number {
    return this.#dueAt;
  }

  /** Call when nothing is staged. The catalog reports any damage found. */
  wake(now: number): void {
    if (now < this.#dueAt) return;
    this.#step(now);
    this.#dueAt = now + this.#pageIntervalMs();
    const beganMs = Math.floor(this.#roundAt);
    if (this.#walk?.done !== true) {
      if (++this.#pages % PAGES_PER_MARK > 0) return;
      return this.#save({ beganMs, position: this.#walk?.position ?? { stage: "documents", after: this.#after } });
    }
    this.#save({ beganMs });
    this.#walk = undefined;
    this.#pages = 0;
    this.#roundAt = Math.max(this.#roundAt + this.#parts.config.scrubIntervalMs, now);
    this.#dueAt = this.#roundAt;
  }

  #pageIntervalMs(): number {
    const { config, tree } = this.#parts;
    const neededMs = Math.floor(config.scrubIntervalMs / 2 / Math.ceil(tree.documents / PAGE));
    return Math.max(PAGE_INTERVAL_MIN_MS, Math.min(PAGE_INTERVAL_MAX_MS, neededMs));
  }

  #step(now: number): void {
    if (this.#walk !== undefined) return this.#walk.step();
    this.#after = checkPage(this.#parts, this.#after, PAGE, now).next;
    if (this.#after !== "") return;
    this.#parts.records.check();
    this.#walk = this.#parts.past.walk();
  }

  #save(mark: ScrubMark): void {
    const { store } = this.#parts;
    tryTransaction(store, () => store.writeScrubMark(mark));
  }
}
