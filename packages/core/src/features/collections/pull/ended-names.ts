/** Tells a device under which names a document has ever ended. */
import type { PullLine } from "@yarrow/client/wire";
import { lastErasure } from "@yarrow/protocol";
import { readSeen } from "@yarrow/replica";
import { fenceOf } from "../../../companions/records.ts";
import { readRows } from "../list-rows.ts";
import { changedNames, cursorLost, resume } from "./changed-names.ts";
import type { Ends, PullContext, Remembered, Wanted } from "./pull-request.ts";

/** From this incarnation on, a document has ended under the name. */
const FIRST_END = 2;

export async function* checkRemembered(context: PullContext, { names }: Remembered): AsyncGenerator<PullLine> {
  const served = names.filter((name) => context.names.has(name));
  yield { records: [], ended: await endedAmong(context, served), cursor: "" };
}

/** After too many changes, it is cheaper for the device to list its names, as it does when its cursor is lost. */
export async function* listEnds(context: PullContext, { since }: Ends): AsyncGenerator<PullLine> {
  const { reader } = resume(context, since);
  const mayContinue = (): Promise<boolean> => context.turns.pause().then(() => true);
  const { names, isFull } = await changedNames(context.feed, reader, mayContinue, FIRST_END);
  if (isFull) throw cursorLost();
  yield { records: [], ended: await endedAmong(context, [...names.keys()]), cursor: "" };
}

/** The copies that have ended with content which the end had not seen. That of an erased name is not wanted. */
export async function findUnseen(context: PullContext, { copies }: Wanted): Promise<string[]> {
  const served = [...copies.keys()].filter((name) => context.names.has(name));
  const unseen: string[] = [];
  for await (const rows of readRows(context.collections, served, context.turns)) {
    for (const row of rows) {
      const { incarnation, clocks } = copies.get(row.name)!;
      if (row.incarnation <= incarnation || lastErasure(row.incarnation) > incarnation) continue;
      const seen = readSeen(fenceOf(row), incarnation);
      if ([...clocks].some(([client, clock]) => clock > seen(client))) unseen.push(row.name);
    }
  }
  return unseen;
}

async function endedAmong({ collections, turns }: PullContext, names: readonly string[]): Promise<PullLine["ended"]> {
  const ended: { name: string; incarnation: number }[] = [];
  for await (const rows of readRows(collections, names, turns))
    for (const { name, incarnation } of rows) if (incarnation >= FIRST_END) ended.push({ name, incarnation });
  return ended;
}
