/** Measures whether a patch gets slower, or its document larger, after very many earlier patches. */
import { createPeer } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import type { Progress } from "./progress.ts";
import type { Result } from "./results.ts";
import { makeScratch } from "./scratch.ts";
import { median } from "./statistics.ts";

/** The number of first and of last patches that are compared. */
const WINDOW = 200;
const RATIO_MAX = 1.5;

export async function runPatches({ patches, progress }: { patches: number; progress: Progress }): Promise<Result> {
  await using scratch = await makeScratch("patches");
  await using peer = await createPeer({ data: scratch.path });
  const window = Math.min(WINDOW, patches);
  for (let number = 0; number < patches - window; number++) {
    progress.at(number, patches);
    await patch(peer, "old", number);
  }
  // The two documents take turns, so that a change in the machine's speed affects both alike.
  const [first, last]: [number[], number[]] = [[], []];
  for (let number = 0; number < window; number++) {
    first.push(await patch(peer, "new", number));
    last.push(await patch(peer, "old", patches - window + number));
  }
  await peer.compact();
  const bytesOf = async (name: string): Promise<number> => (await peer.show(name))?.update?.length ?? 0;
  const ratio = median(last) / median(first);
  return {
    workload: "patches",
    summary: `${patches} merge patches of three keys of one document; medians of the first and the last ${window}`,
    options: { patches, window },
    tables: [
      {
        title: "Repeated patches",
        head: ["patches", "ms per patch", "document, bytes"],
        rows: [
          ["first", median(first), await bytesOf("new")],
          ["last", median(last), await bytesOf("old")],
        ],
      },
    ],
    checks: [
      {
        name: "last compared with first",
        good: ratio <= RATIO_MAX,
        found: `${ratio.toFixed(2)} times, allowed ${RATIO_MAX}`,
      },
    ],
  };
}

/** Returns the time in milliseconds. */
async function patch(peer: Peer, name: string, number: number): Promise<number> {
  const start = performance.now();
  const status = { step: `step ${number}`, done: number, at: { seconds: number } };
  if (!(await peer.write(name, status, { format: "merge-patch" })).changed) throw new Error("a patch changed nothing");
  return performance.now() - start;
}
