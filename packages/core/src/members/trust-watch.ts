/** Reloads the list of trusted keys when its file changes. */
import type { Problems } from "../base/monitoring/problems.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { TrustedKeys } from "./credentials.ts";
import { followFiles } from "../base/files/watch-files.ts";

/**
 * Returns a function that stops watching. An unreadable or invalid file is reported, and the last valid list stays in
 * effect.
 */
export function watchTrust(
  trust: TrustedKeys | undefined,
  changed: () => void,
  log: (line: LogLine) => void,
  problems: Problems,
): () => void {
  if (trust === undefined) return () => undefined;
  const { file } = trust;
  return followFiles({
    files: [file],
    reload: () => {
      trust.reload();
      problems.end("trust");
      log({ level: "info", message: "reloaded the list of trusted keys", fields: { file } });
      changed();
    },
    failed: (detail) => problems.report("trust", detail),
  });
}
