/** Tells a device under which names a document has ever ended. */
import type { PullLine } from "@yarrow/client/wire";
import { readRows } from "../list-rows.ts";
import { changedNames, cursorLost, resume } from "./changed-names.ts";
import type { Ends, PullContext, Remembered } from "./pull-request.ts";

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

async function endedAmong({ collections, turns }: PullContext, names: readonly string[]): Promise<PullLine["ended"]> {
  const ended: { name: string; incarnation: number }[] = [];
  for await (const rows of readRows(collections, names, turns))
    for (const { name, incarnation } of rows) if (incarnation >= FIRST_END) ended.push({ name, incarnation });
  return ended;
}
