/**
 * The marks in the table of protections: which code and credentials a data folder expects, and which this start lacks.
 * A mark's row is one of these:
 *
 * - `true`: the folder has been started with the setting.
 * - `cluster`: it has taken the mark from a configured peer, during its initial sync.
 * - `none`: the operator has turned the protection off, so the folder takes no such mark either.
 * - `false`: none of these.
 */
import { MARK_NAMES, PROTECTIONS } from "@yarrow/protocol";
import type { Mark, MarkName } from "@yarrow/protocol";
import type { KeylessLinks } from "../links/link-guard.ts";
import { isMarked } from "../store/metadata/settings-rows.ts";
import type { StoredSettings } from "../store/metadata/settings-rows.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import type { CheckedOptions } from "./options.ts";

export class FolderMarks {
  /** Called during a step of the engine, when a mark has been learned. */
  onLearned: () => void = () => undefined;
  readonly keyless: KeylessLinks;
  readonly #options: CheckedOptions;
  readonly #store: SqliteStore;
  readonly #rows: { [name in MarkName]?: string } = {};
  readonly #missing = new Set<MarkName>();

  /** Stores the marks with the next write. Call it before the start is recorded. */
  constructor(options: CheckedOptions, store: SqliteStore, checksKeys: boolean) {
    this.#options = options;
    this.#store = store;
    const stored = store.settings.read();
    // A site that has skipped its sync before folders had marks must not start to refuse its users when it links.
    const takesNone = stored.validate === undefined && store.readGaveUp();
    for (const name of MARK_NAMES) {
      const stated = statedRow(name, options);
      const isExpected = isMarked(stored[name]);
      this.#rows[name] = stated ?? (takesNone && !isExpected ? "none" : (stored[name] ?? "false"));
      if (stated === undefined && isExpected) this.#missing.add(name);
    }
    store.settings.write(this.#rows);
    this.keyless = this.#openKeyless(stored, checksKeys);
  }

  /** Whether this start lacks a protection that the folder expects. A copy that is opened for inspection needs none. */
  lacks(name: MarkName): boolean {
    if (!this.#missing.has(name)) return false;
    return !this.#options.apart || this.#store.syncs.peek(() => this.#store.readPhase()) !== "apart";
  }

  /** Whether this folder itself has had the protection that it lacks, and not only its cluster. */
  hasLost(name: MarkName): boolean {
    return this.lacks(name) && this.#rows[name] !== "cluster";
  }

  /** See `ClusterMarks` for this and the next. */
  get features(): number {
    return MARK_NAMES.reduce((bits, name) => (isMarked(this.#rows[name]) ? bits | featureOf(name) : bits), 0);
  }

  learn(features: number): void {
    for (const name of MARK_NAMES) {
      const isOpenToIt = this.#rows[name] === "false" && statedRow(name, this.#options) === undefined;
      if ((features & featureOf(name)) === 0 || !isOpenToIt) continue;
      this.#rows[name] = "cluster";
      this.#missing.add(name);
      this.#store.settings.write({ [name]: "cluster" });
      this.onLearned();
    }
  }

  /** A folder without the row does not say how it has linked, so its first start with a login stands for the earlier ones. */
  #openKeyless(stored: StoredSettings, checksKeys: boolean): KeylessLinks {
    const store = this.#store;
    const { given, insecure } = this.#options;
    const isOver = checksKeys || given.insecureLinks === false;
    const earlier = stored.keyless === undefined ? insecure && hasLinked(store) : stored.keyless === "true";
    const keyless = {
      haveOccurred: earlier && !isOver,
      record: (): void => {
        if (keyless.haveOccurred || given.insecureLinks === false) return;
        keyless.haveOccurred = true;
        store.settings.write({ keyless: "true" });
      },
    };
    const isUndecided = stored.keyless === undefined && this.#missing.has("auth") && hasLinked(store);
    if (!isUndecided) store.settings.write({ keyless: String(keyless.haveOccurred) });
    return keyless;
  }
}

/** Undefined if the start leaves the setting out. Rules that cover only other spaces say that this one needs none. */
function statedRow(name: MarkName, options: CheckedOptions): string | undefined {
  if (options.waived.includes(name)) return "none";
  if (name === "validate") return options.validate.length > 0 ? String(options.hasRules) : undefined;
  const given = name === "store-url" ? options.load?.store : options[PROTECTIONS[name].option];
  return given === undefined ? undefined : "true";
}

function featureOf(name: MarkName): number {
  const { feature = 0 }: Mark = PROTECTIONS[name];
  return feature;
}

/** Ephemeral peers leave no trace among the neighbours, but do among the other writers. */
function hasLinked(store: SqliteStore): boolean {
  if (store.listBoots().length === 0) return false;
  const known = store.neighbours.read().neighbours.length + store.listAddresses().length;
  return known > 0 || store.otherWriters.read() !== undefined;
}
