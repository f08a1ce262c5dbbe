/**
 * The read-only connections that a worker thread keeps from job to job, one for each data folder. Opening a connection
 * costs many times as much as reading a small document. The main thread bounds their number (`engine/kept-folders.ts`).
 * This module has no imports, because many jobs never load the store.
 */

interface Kept {
  shrinkCache(): void;
  close(): void;
}

let currentFolder: string | undefined;
const kept = new Map<string, Kept>();

/** Names the data folder of the next job. Only its connection has a full page cache. */
export function keepConnectionTo(folder: string): void {
  if (currentFolder !== undefined && currentFolder !== folder) kept.get(currentFolder)?.shrinkCache();
  currentFolder = folder;
}

export function closeConnectionTo(folder: string): void {
  kept.get(folder)?.close();
  kept.delete(folder);
  if (folder === currentFolder) currentFolder = undefined;
}

/** Undefined unless this is the folder of the current job. */
export function keptConnection<Connection extends Kept>(
  folder: string,
  open: () => Connection,
): Connection | undefined {
  if (folder !== currentFolder) return undefined;
  return kept.getOrInsertComputed(folder, open) as Connection;
}
