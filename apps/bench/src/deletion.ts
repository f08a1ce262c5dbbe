/** Measures the time to delete many documents on two linked peers, optionally in turns with another build of Yarrow. */
import { join, resolve } from "node:path";
import { createPeer } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import * as Y from "yjs";
import { PeerSet } from "./peer-set.ts";
import type { Progress } from "./progress.ts";
import type { Result } from "./results.ts";
import { pause } from "./waiting.ts";

export interface DeletionOptions {
  readonly documents: number;
  /** Another built clone of the repository. */
  readonly against?: string | undefined;
  readonly progress: Progress;
}

/** Each build deletes this many documents before it is the other's turn. */
const TURN = 1_000;
const RATIO_MAX = 1.5;
/** The deletions in flight. One in ten turns is sequential. */
const MODES = [
  { title: `${TURN} at a time`, atOnce: TURN },
  { title: "one at a time", atOnce: 1 },
] as const;

export async function runDeletion({ documents, against, progress }: DeletionOptions): Promise<Result> {
  await using set = await PeerSet.make("deletion");
  await using stack = new AsyncDisposableStack();
  const builds = [createPeer];
  if (against !== undefined) {
    const other = (await import(join(resolve(against), "packages/core/dist/index.js"))) as {
      createPeer: typeof createPeer;
    };
    builds.push(other.createPeer);
  }
  const pairs: (readonly [Peer, Peer])[] = [];
  for (const [index, create] of builds.entries()) {
    progress.say("creating the documents");
    const options = { cluster: "deletion", listen: "127.0.0.1:0", discovery: false, yjs: Y };
    const first = stack.use(await create({ ...options, data: set.scratch.inside(`first-${index}`) }));
    const second = stack.use(
      await create({ ...options, data: set.scratch.inside(`second-${index}`), peers: [first.url!] }),
    );
    for (let from = 0; from < documents; from += TURN)
      await Promise.all(namesFrom(from, documents).map((name) => first.importUpdate(name, contentOf(name))));
    await untilEqual([first, second]);
    pairs.push([first, second]);
  }
  progress.say("deleting");
  const totals = MODES.map(() => builds.map(() => ({ elapsed: 0, CPU: 0 })));
  for (let from = 0; from < documents; from += TURN) {
    const mode = from % (10 * TURN) === 0 ? 1 : 0;
    for (const [index, pair] of pairs.entries())
      await measure(pair, namesFrom(from, documents), MODES[mode].atOnce, totals[mode]![index]!);
  }
  const rows = totals.flatMap(([own, other], mode) =>
    (["elapsed", "CPU"] as const)
      .filter((time) => own![time] > 0)
      .map((time) => [MODES[mode]!.title, time, own![time], other?.[time]] as const),
  );
  return {
    workload: "deletion",
    summary: `${documents} documents on two linked peers`,
    options: { documents },
    tables: [{ title: "Deleting documents", head: ["deletions", "time", "ms", "other build"], rows }],
    checks: rows.flatMap(([title, time, own, other]) => {
      const name = `deleting ${title} takes at most ${RATIO_MAX} times the ${time} time of the other build`;
      return other === undefined ? [] : { name, good: own / other <= RATIO_MAX, found: (own / other).toFixed(2) };
    }),
  };
}

/** The elapsed time ends when the calls have returned. The CPU time also covers the replication. */
async function measure(
  pair: readonly [Peer, Peer],
  names: readonly string[],
  atOnce: number,
  total: { elapsed: number; CPU: number },
): Promise<void> {
  const [startedMs, usage] = [performance.now(), process.cpuUsage()];
  for (let from = 0; from < names.length; from += atOnce)
    await Promise.all(names.slice(from, from + atOnce).map((name) => pair[0].delete(name)));
  total.elapsed += performance.now() - startedMs;
  await untilEqual(pair);
  const { user, system } = process.cpuUsage(usage);
  total.CPU += (user + system) / 1_000;
}

async function untilEqual([first, second]: readonly [Peer, Peer]): Promise<void> {
  while (first.status().root !== second.status().root) await pause(50);
}

function namesFrom(first: number, end: number): string[] {
  return Array.from({ length: Math.min(TURN, end - first) }, (_, index) => `notes/${first + index}`);
}

function contentOf(name: string): Uint8Array {
  const doc = new Y.Doc();
  doc.getText("text").insert(0, `The text of ${name}.`);
  return Y.encodeStateAsUpdate(doc);
}
