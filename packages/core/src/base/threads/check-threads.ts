/**
 * A start-up check that the worker thread files are installed. Without it, a peer would fail later, while processing a
 * document.
 */
import { YarrowError } from "@yarrow/protocol";
import { missingThreadFile } from "./thread-files.ts";

/** Errors: YARROW_INSTALL_INCOMPLETE. */
export function checkThreads(): void {
  const missing = missingThreadFile();
  if (missing === undefined) return;
  throw new YarrowError(
    "YARROW_INSTALL_INCOMPLETE",
    `${missing} is missing: worker threads start from separate files, which bundlers leave out`,
    {
      hint:
        "Exclude @yarrow/core from the bundle, for example with --external:@yarrow/core in esbuild. " +
        "If it is excluded, deploy the whole package.",
    },
  );
}
