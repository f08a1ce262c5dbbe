/** A file watcher for files that an operator may change while the peer runs. */
import fs from "node:fs";
import { messageOf } from "../errors/error-message.ts";

/** The polling interval. Polling is used because mounted volumes often deliver no change events. */
const POLL_MS = 2_000;

export interface Followed {
  readonly files: readonly string[];
  /** Throws if the new contents are invalid, and must then keep the previous state. */
  readonly reload: () => void;
  readonly failed: (detail: string) => void;
}

/** Returns a function that stops watching. */
export function followFiles({ files, reload, failed }: Followed): () => void {
  const changed = (): void => {
    try {
      reload();
    } catch (error) {
      failed(messageOf(error));
    }
  };
  const different = new Set(files);
  for (const file of different) fs.watchFile(file, { interval: POLL_MS, persistent: false }, changed);
  return () => {
    for (const file of different) fs.unwatchFile(file, changed);
  };
}
