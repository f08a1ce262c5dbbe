/**
 * A setting that is left out keeps its last value if its absence would expose or destroy data. A start with an empty
 * variable, a script on a daemon's folder and a restored backup all leave settings out by accident.
 */
import { REPLICA_DEFAULTS } from "@yarrow/replica";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { checkHistoryOfArchive } from "./options.ts";
import type { CheckedOptions } from "./options.ts";

/** A history window that nothing leaves. */
const CENTURY_MS = 100 * 365 * 24 * 3_600_000;

/**
 * Returns the options with the folder's values in place of those that are left out, and stores the result with the next
 * write. Call it once the folder's phase is decided. Errors: YARROW_CONFIG_INVALID.
 */
export function applyStoredSettings(options: CheckedOptions, store: SqliteStore): CheckedOptions {
  const stored = store.settings.read();
  const inherit = <T>(flag: string, given: T | undefined, last: T | undefined, usual: T): T => {
    if (given !== undefined || last === undefined || last === usual) return given ?? usual;
    const message = "a setting was left out, so its value from an earlier start applies";
    options.log({ level: "info", message, fields: { setting: flag, value: last } });
    return last;
  };
  const historyMs = inherit("history", options.config.historyMs, stored.historyMs, REPLICA_DEFAULTS.historyMs);
  const givenKeepDeleted = options.config.keepDeleted === undefined ? undefined : options.config.keepDeleted > 0;
  const keepDeleted = inherit("keep-deleted", givenKeepDeleted, store.readKeepDeleted() === "now", false);
  const authors = inherit("authors", options.authors, stored.authors, false);
  const hasLogin = options.authorize !== undefined || (stored.hasLogin === true && !options.dropsLogin);
  if (options.archive !== undefined) checkHistoryOfArchive(historyMs);

  // A backup may not say how long its history was kept, and its isolated copy is opened to read that history.
  const isHistoryUnknown =
    (options.config.historyMs ?? stored.historyMs) === undefined && store.readPhase() === "apart";
  if (isHistoryUnknown) {
    const message = "this isolated folder has no stored --history, so no history expires until you give one";
    options.log({ level: "info", message, fields: {} });
  }
  store.settings.write({ historyMs: isHistoryUnknown ? undefined : historyMs, authors, hasLogin });
  store.recordKeepDeleted(keepDeleted);
  return {
    ...options,
    config: {
      ...options.config,
      historyMs: isHistoryUnknown ? CENTURY_MS : historyMs,
      keepDeleted: Number(keepDeleted),
    },
    authors,
    lacksLogin: hasLogin && options.authorize === undefined && !options.apart,
  };
}
