/**
 * Joins consecutive edits of a record into one write. Committed one by one, they would show readers a value that its
 * user has already replaced. A device joins most edits itself, but ends a write at its limits on edits and bytes.
 */
import { RECORD_BATCH_BYTES } from "@yarrow/client/wire";
import type { Write } from "@yarrow/client/wire";
import { writtenIncarnation } from "@yarrow/protocol";
import { mergeUpdates, scanUpdate } from "@yarrow/replica";
import { covers, extentOf, fromBase64 } from "./known-states.ts";

/** Takes the writes to one name. Returns those to save, each with the given writes that it stands for. */
export function joinWrites(writes: readonly Write[]): { write: Write; readonly sources: Write[] }[] {
  const runs: ReturnType<typeof joinWrites> = [];
  for (const write of writes) {
    const last = runs.at(-1);
    const joined = last && join(last.write, write);
    if (joined === undefined) runs.push({ write, sources: [write] });
    else {
      last!.write = joined;
      last!.sources.push(write);
    }
  }
  return runs;
}

function join(first: Write, second: Write): Write | undefined {
  if (!first.base || !first.update || !second.base || !second.update) return undefined;
  if (
    writtenIncarnation(first.incarnation) !== writtenIncarnation(second.incarnation) ||
    first.cluster !== second.cluster
  )
    return undefined;
  // Two tabs have each created the record, and no conflict is found within a document's first update.
  if (second.creator !== undefined && second.creator !== first.creator) return undefined;
  if (first.base.length + first.update.length + second.update.length > RECORD_BATCH_BYTES) return undefined;
  try {
    const [base, earlier, later] = [fromBase64(first.base), fromBase64(first.update), fromBase64(second.update)];
    for (const update of [base, earlier, later]) scanUpdate(update);
    if (!covers(extentOf(mergeUpdates([base, earlier])), extentOf(fromBase64(second.base)))) return undefined;
    const clients = [first, second].flatMap((write) => write.clients ?? write.client ?? []);
    return { ...first, update: mergeUpdates([earlier, later]).toBase64(), client: second.client, clients };
  } catch {
    // A malformed write is refused by itself.
    return undefined;
  }
}
