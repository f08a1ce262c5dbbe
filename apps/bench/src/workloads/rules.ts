/** Measures the processor time that the rules of `validate` add to a patch of a record, and to a drag on a whiteboard. */
import { createPeer } from "@yarrow/core";
import type { Peer, WriteRules } from "@yarrow/core";
import * as Y from "yjs";
import { z } from "zod";
import { processorMs } from "../measuring/processor-time.ts";
import type { Progress } from "../output/progress.ts";
import type { Result } from "../output/results.ts";
import { makeScratch } from "../scratch.ts";
import { quantile } from "../measuring/statistics.ts";

export interface RulesOptions {
  /** Writes in each round. */
  readonly writes: number;
  readonly progress: Progress;
}

/** Prepares documents under a prefix, and returns a function that makes the n-th write. */
type Load = (peer: Peer, prefix: string) => Promise<(count: number) => Promise<unknown>>;

const ROUNDS = 7;
const RECORDS = 100;
const SHAPES = 1_000;
const PATCH = { format: "merge-patch", root: "data", shared: true } as const;

const Line = z.object({ name: z.string(), qty: z.int().positive(), price: z.int() });
const Order = z.object({ status: z.enum(["open", "paid"]), total: z.int(), lines: z.record(z.string(), Line) });
const LINE = { name: "Green tea from the northern hills, loose leaves, 250 g in a tin", qty: 2, price: 400 };
const ORDER = {
  status: "open",
  total: 0,
  lines: Object.fromEntries(Array.from({ length: 10 }, (_, index) => [`line${index}`, LINE])),
};
const SHAPE = {
  type: "geo",
  x: 0,
  y: 0,
  rotation: 0,
  parentId: "page:1",
  props: { w: 80, h: 40, color: "black", text: "" },
};

const RULES: WriteRules = {
  "ruled/orders/": ({ after }) => void Order.parse(after?.["data"]),
  "ruled/boards/": () => undefined,
};

export async function runRules({ writes, progress }: RulesOptions): Promise<Result> {
  await using scratch = await makeScratch("rules");
  await using peer = await createPeer({ data: scratch.inside("peer"), validate: RULES });
  progress.say("patching records");
  const [free, ruled] = await measure(peer, patching, writes);
  const rows: [name: string, free: number, ruled: number, found: number, goal: number][] = [
    ["patch of a 1 KB record under a Zod schema, ratio", free, ruled, ruled / free, 1.3],
  ];
  for (const kind of ["objects", "maps"] as const) {
    progress.say(`dragging shapes that are ${kind}`);
    const [without, under] = await measure(peer, dragging(kind), writes);
    rows.push([`drag of one of ${SHAPES} shapes that are ${kind}, added ms`, without, under, under - without, 1]);
  }
  return {
    workload: "rules",
    summary: `The median processor time of a write in ${ROUNDS} rounds of ${writes}, with and without a rule`,
    options: { writes },
    tables: [
      {
        title: "Validation rules",
        head: ["measurement", "without a rule, ms", "under a rule, ms", "result", "goal"],
        rows,
      },
    ],
    checks: rows.map(([name, , , found, goal]) => ({
      name: `${name}: at most ${goal}`,
      good: found <= goal,
      found: found.toFixed(2),
    })),
  };
}

/** The two sides take turns, so that compilation and background work affect both alike. */
async function measure(peer: Peer, load: Load, writes: number): Promise<[free: number, ruled: number]> {
  const sides = [await load(peer, "free/"), await load(peer, "ruled/")].map((write) => ({
    write,
    ms: new Float64Array(ROUNDS),
  }));
  for (let round = 0; round < ROUNDS; round++) {
    for (const { write, ms } of round % 2 === 0 ? sides : sides.toReversed()) {
      ms[round] = await processorMs(async () => {
        for (let count = 1; count <= writes; count++) await write(round * writes + count);
      });
    }
  }
  return sides.map(({ ms }) => quantile(ms.sort(), 0.5) / writes) as [number, number];
}

const patching: Load = async (peer, prefix) => {
  const nameOf = (count: number): string => `${prefix}orders/${count % RECORDS}`;
  await peer.writeRecords(Array.from({ length: RECORDS }, (_, count) => ({ name: nameOf(count), value: ORDER })));
  return (total) => peer.write(nameOf(total), { total }, PATCH);
};

function dragging(kind: "objects" | "maps"): Load {
  return async (peer, prefix) => {
    const handle = await peer.open(`${prefix}boards/${kind}`);
    const shapes = handle.doc.getMap("shapes");
    handle.doc.transact(() => {
      for (let index = 0; index < SHAPES; index++)
        shapes.set(`shape:${index}`, kind === "maps" ? new Y.Map(Object.entries(SHAPE)) : SHAPE);
    });
    await handle.saved();
    return (x) => {
      const shape = shapes.get("shape:500");
      if (shape instanceof Y.Map) shape.set("x", x);
      else shapes.set("shape:500", { ...SHAPE, x });
      return handle.saved();
    };
  };
}
