/** The part of `POST /changes` that checks a device's stored copies. See `wire/ended-copies.ts` of the client. */
import { COPIES_PER_REQUEST_MAX } from "@yarrow/client/wire";
import type { CopyFate, CopyFates, CopyQuestion } from "@yarrow/client/wire";
import { z } from "zod";
import { nextTurn } from "../../base/time/background.ts";
import { nameProblem } from "../../base/text/document-name.ts";
import { fatesUnder } from "../../features/files/copy-fates.ts";
import { HttpError } from "../error-reply.ts";
import { list } from "../route.ts";
import type { RouteContext } from "../route.ts";

type Context = RouteContext<unknown, unknown>;
type Positioned<T> = readonly [position: number, value: T];

/** Names that are authorized and read together, before the event loop gets a turn. */
const NAMES_PER_TURN = 32;

const copy = z.strictObject({
  name: z.string(),
  clients: z.array(z.int().nonnegative()).max(16).describe("Yjs client ids of the copy's document.").optional(),
  file: z.string().describe("The id, if the copy is a file.").optional(),
  stamp: z.string().describe("A file's `Yarrow-Stamp`, or the incarnation in which a document last synced.").optional(),
});

export const copyQuestions = z
  .array(z.union([z.string(), copy]))
  .max(COPIES_PER_REQUEST_MAX)
  .describe("With `name`, instead of all other fields: the names or copies of which to report the end.")
  .optional();

export const copyFates = z
  .object({ deleted: list(z.number()), erased: list(z.number()), unchecked: list(z.number()) })
  .describe("The positions of the `copies` that have ended, and of those that the caller may not read here.")
  .optional();

export async function checkCopies(context: Context, questions: readonly (string | CopyQuestion)[]): Promise<CopyFates> {
  const fates: Record<CopyFate, number[]> = { deleted: [], erased: [], unchecked: [] };
  const byName = [...Map.groupBy(questions.entries(), ([, one]) => (typeof one === "string" ? one : one.name))];
  for (let at = 0; at < byName.length; at += NAMES_PER_TURN, await nextTurn()) {
    context.signal.throwIfAborted();
    const turn = byName.slice(at, at + NAMES_PER_TURN);
    const found = await Promise.all(turn.map(([name, asked]) => checkName(context, name, asked)));
    for (const [position, fate] of found.flat()) fates[fate].push(position);
  }
  return fates;
}

/** Returns the copies of one name that have a fate. */
async function checkName(
  context: Context,
  name: string,
  asked: readonly Positioned<string | CopyQuestion>[],
): Promise<Positioned<CopyFate>[]> {
  const { store, synced } = context.collections;
  // The read must not wait for the other names, because a revocation could arrive meanwhile.
  if (!(await mayRead(context, name))) return asked.map(([position]) => [position, "unchecked"]);
  await synced();
  const fateOf = fatesUnder(store, name);
  return asked.flatMap(([position, question]) => {
    const fate = fateOf(question);
    return fate === undefined ? [] : [[position, fate] as const];
  });
}

async function mayRead({ names, check }: Context, name: string): Promise<boolean> {
  if (nameProblem(name) !== undefined || !names.has(name)) return false;
  return check("read", { name }).then(
    () => true,
    (error: unknown) =>
      error instanceof HttpError && [401, 403].includes(error.status) ? false : Promise.reject(error),
  );
}
