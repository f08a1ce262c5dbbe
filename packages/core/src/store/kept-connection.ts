/**
 * The one read-only connection that a worker thread keeps from job to job. Opening a connection costs many times as much
 * as reading a small document. This module has no imports, because many jobs never load the store.
 */

interface Closable {
  close(): void;
}

let keptFolder: string | undefined;
let kept: Closable | undefined;

/** Chooses the data folder whose connection this thread keeps, and closes that of any other. */
export function keepConnectionTo(folder: string | undefined): void {
  if (folder === keptFolder) return;
  kept?.close();
  kept = undefined;
  keptFolder = folder;
}

/** Undefined unless this is the chosen folder. */
export function keptConnection<Connection extends Closable>(
  folder: string,
  open: () => Connection,
): Connection | undefined {
  return folder === keptFolder ? ((kept ??= open()) as Connection) : undefined;
}
