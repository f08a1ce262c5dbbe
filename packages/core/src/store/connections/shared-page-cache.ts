/** Divides SQLite's page cache among the long-lived connections of a thread. The system's file cache backs it. */
import type Database from "better-sqlite3";
import { SharedBudget, budgetOf } from "../../base/memory/memory-budget.ts";
import { lowestMemoryLimit } from "../../base/memory/memory-limit.ts";

/** The driver's default, which a connection keeps while its thread has only a few and memory is not limited. */
const CACHE_KIB = 16_000;

const caches = new SharedBudget();

/** Returns a function to call when the connection is closed. */
export function sharePageCache(database: Database.Database): () => void {
  // Reading the limit takes several files, and all connections are resized whenever the share changes.
  const limitBytes = lowestMemoryLimit();
  return caches.join((share) => {
    // This may run while another peer opens or closes, which a damaged database must not affect.
    try {
      database.pragma(`cache_size = -${budgetOf(CACHE_KIB * share, limitBytes)}`);
    } catch {}
  });
}
