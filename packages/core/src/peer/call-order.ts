/** With the `store` hook, keeps a method that writes to a name behind the deletions of that name that were called earlier. */
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import { asksToDelete, namesOf } from "../features/records/index.ts";
import type { PeerRows } from "../features/storing/index.ts";
import { OPERATIONS, namesIn, signalIn } from "../scopes/operations.ts";
import type { Operation } from "../scopes/operations.ts";

interface Changes {
  readonly written: readonly string[];
  /** The names among those that the call deletes. */
  readonly deleted: readonly string[];
}

/** Runs `call` synchronously if there is nothing to wait for, so that such calls keep their order. */
export function afterDeletions(
  rows: PeerRows,
  operation: Operation,
  args: readonly unknown[],
  call: () => unknown,
): unknown {
  const { written, deleted } = changesOf(operation, args);
  const earlier = rows.pendingDeletions.wait(written);
  const signal = signalIn(args);
  const run = (): unknown => {
    if (earlier === undefined) return call();
    return (signal === undefined ? earlier : unlessAborted(earlier, signal)).then(call);
  };
  if (deleted.length === 0 || rows.storing === undefined) return run();
  const releases = deleted.map((name) => rows.pendingDeletions.announce(name));
  return new Promise((resolve) => resolve(run())).finally(() => {
    for (const release of releases) release();
  });
}

/** The names that a write changes. */
export function changesOf(operation: Operation, args: readonly unknown[]): Changes {
  if (operation === OPERATIONS.writeRecords) {
    const records = args[0] as readonly unknown[];
    const written = namesOf(records);
    return { written, deleted: written.filter((_, index) => asksToDelete(records[index])) };
  }
  const written = namesIn(operation, args);
  return { written, deleted: operation.deletes ? written.slice(0, 1) : [] };
}
