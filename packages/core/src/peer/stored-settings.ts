/** The values in the table of protections. One that is left out keeps the last value that the data folder was given. */
import type { Role, ValueName } from "@yarrow/protocol";
import { REPLICA_DEFAULTS } from "@yarrow/replica";
import type { LogLine } from "../base/monitoring/log.ts";
import type { StoredSettings } from "../store/metadata/settings-rows.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { checkHistoryOfArchive, copiesPolicy } from "./options.ts";
import type { CheckedOptions } from "./options.ts";

/** A history window that nothing leaves. */
const CENTURY_MS = 100 * 365 * 24 * 3_600_000;

// These read a row. A damaged one counts as absent, or as the value that neither loses nor exposes data.
const asCount = (row: string): number | undefined => (/^\d+(\.\d+)?$/.test(row) ? Number(row) : undefined);
const unlessOff = (row: string): boolean => row !== "false";
const asRole = (row: string): Role => (row === "writer" ? row : "follower");
const asWhenMissing = (row: string): "wait" | "degrade" => (row === "degrade" ? row : "wait");

/** Chooses between the given and the stored values, and collects the given ones. */
class Inheritance {
  readonly given: { [name in ValueName]?: string } = {};
  readonly #stored: StoredSettings;
  readonly #log: (line: LogLine) => void;

  constructor(stored: StoredSettings, log: (line: LogLine) => void) {
    this.#stored = stored;
    this.#log = log;
  }

  /** Undefined if the setting was never given. `usual` is its default, which needs no log line. */
  of<T>(name: ValueName, given: T | undefined, read: (row: string) => T | undefined, usual?: T): T | undefined {
    const row = this.#stored[name];
    if (given !== undefined && given !== null) {
      this.given[name] = String(given);
      return given;
    }
    const value = row === undefined ? undefined : read(row);
    const message = "a setting was left out, so its value from an earlier start applies";
    if (value !== undefined && value !== usual) this.#log({ level: "info", message, fields: { setting: name, value } });
    return value;
  }
}

/**
 * Returns the options with the folder's values in place of those that are left out, and stores the given ones with the
 * next write. Call it once the folder's phase is decided. Errors: YARROW_CONFIG_INVALID.
 */
export function applyStoredSettings(options: CheckedOptions, store: SqliteStore): CheckedOptions {
  const stored = { ...store.settings.read(), "keep-deleted": String(store.readKeepDeleted() === "now") };
  // An isolated copy has no peers to follow or to wait for.
  const alone = options.apart && { role: undefined, copies: undefined };
  const inherit = new Inheritance({ ...stored, ...alone }, options.log);
  const config = inheritHistory(options, store, inherit);
  const inherited = {
    authors: inherit.of("authors", options.authors, unlessOff, false),
    role: inherit.of("role", options.role, asRole, "writer"),
    copies: inheritCopies(options, inherit),
    backups: inheritBackups(options, inherit),
    ...inheritAdmission(options, inherit),
  };
  store.settings.write(inherit.given);
  return { ...options, config, ...inherited };
}

/** For a process with spaces, whose port no single folder owns. Each space stores what the process was given. */
export function applyStoredAdmission(options: CheckedOptions, stored: StoredSettings): CheckedOptions {
  const inherited = inheritAdmission(options, new Inheritance(stored, options.log));
  return { ...options, ...inherited, given: { ...options.given, hocuspocus: inherited.hocuspocus } };
}

function inheritHistory(options: CheckedOptions, store: SqliteStore, inherit: Inheritance): CheckedOptions["config"] {
  const { config, archive, log } = options;
  const known = inherit.of("history", config.historyMs, asCount, REPLICA_DEFAULTS.historyMs);
  const historyMs = known ?? REPLICA_DEFAULTS.historyMs;
  if (archive !== undefined) checkHistoryOfArchive(historyMs);
  const givenKeepDeleted = config.keepDeleted === undefined ? undefined : config.keepDeleted > 0;
  const keepDeleted = inherit.of("keep-deleted", givenKeepDeleted, unlessOff, false) === true;
  store.recordKeepDeleted(keepDeleted);

  // A backup may not say how long its history was kept, and its isolated copy is opened to read that history.
  const isUnknown = known === undefined && store.readPhase() === "apart";
  const message = "this isolated folder has no stored --history, so no history expires until you give one";
  if (isUnknown) log({ level: "info", message, fields: {} });
  else inherit.given.history = String(historyMs);
  return { ...config, historyMs: isUnknown ? CENTURY_MS : historyMs, keepDeleted: Number(keepDeleted) };
}

function inheritCopies({ given, ephemeral }: CheckedOptions, inherit: Inheritance): CheckedOptions["copies"] {
  const parts = {
    copies: inherit.of("copies", given.copies, asCount),
    whenMissing: inherit.of("when-missing", given.whenMissing, asWhenMissing, "wait"),
    timeoutMs: inherit.of("copies-timeout", given.timeoutMs, asCount),
  };
  return copiesPolicy(parts, ephemeral !== undefined);
}

/** With the default for either value, the rotation could remove backups that were meant to stay. */
function inheritBackups({ given, backups }: CheckedOptions, inherit: Inheritance): CheckedOptions["backups"] {
  if (backups === undefined) return undefined;
  return {
    ...backups,
    everyMs: inherit.of("backup-every", given.backupEveryMs, asCount) ?? backups.everyMs,
    keep: inherit.of("backup-keep", given.backupsKept, asCount) ?? backups.keep,
  };
}

function inheritAdmission(
  { given, allowOrigins, insecure, authorize }: CheckedOptions,
  inherit: Inheritance,
): Pick<CheckedOptions, "hocuspocus" | "allowOrigins"> {
  // Only then does the lack of a list admit every page. Otherwise the last list would admit pages that were removed.
  const needsList = insecure && authorize === undefined;
  const asOrigins = (row: string): string[] | undefined => (needsList ? row.split(",").filter(Boolean) : undefined);
  return {
    hocuspocus: inherit.of("hocuspocus", given.hocuspocus, (row) => row === "true", true) ?? true,
    allowOrigins: inherit.of<readonly string[]>("allow-origin", allowOrigins, asOrigins),
  };
}
