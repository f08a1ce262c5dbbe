/** Checks a device's stored copies of documents and files. See `wire/ended-copies.ts` of the client. */
import type { CopyFate, CopyFates, CopyQuestion } from "@yarrow/client/wire";
import { nameProblem } from "../../../base/text/document-name.ts";
import { nextTurn } from "../../../base/time/background.ts";
import { fatesUnder } from "../../files/routes.ts";
import type { Copies, PullContext } from "./pull-request.ts";

type Positioned<T> = readonly [position: number, value: T];

/** Names that are authorized and read together, before the event loop gets a turn. */
const NAMES_PER_TURN = 32;

export async function checkCopies(context: PullContext, { copies, mayRead }: Copies): Promise<CopyFates> {
  const fates: Record<CopyFate, number[]> = { deleted: [], erased: [], unchecked: [] };
  const byName = [...Map.groupBy(copies.entries(), ([, one]) => (typeof one === "string" ? one : one.name))];
  for (let at = 0; at < byName.length; at += NAMES_PER_TURN, await nextTurn()) {
    context.signal.throwIfAborted();
    const turn = byName.slice(at, at + NAMES_PER_TURN);
    const found = await Promise.all(turn.map(([name, asked]) => checkName(context, mayRead, name, asked)));
    for (const [position, fate] of found.flat()) fates[fate].push(position);
  }
  return fates;
}

/** Returns the copies of one name that have a fate. */
async function checkName(
  { collections: { store, synced }, names }: PullContext,
  mayRead: Copies["mayRead"],
  name: string,
  asked: readonly Positioned<string | CopyQuestion>[],
): Promise<Positioned<CopyFate>[]> {
  // The read must not wait for the other names, because a revocation could arrive meanwhile.
  const isReadable = nameProblem(name) === undefined && names.has(name) && (await mayRead(name));
  if (!isReadable) return asked.map(([position]) => [position, "unchecked"]);
  await synced();
  const fateOf = fatesUnder(store, name);
  return asked.flatMap(([position, question]) => {
    const fate = fateOf(question);
    return fate === undefined ? [] : [[position, fate] as const];
  });
}
