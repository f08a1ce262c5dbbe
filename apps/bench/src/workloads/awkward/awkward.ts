/** Runs every public operation on awkward documents, at their usual size and at ten times that. */
import { createPeer, settled } from "@yarrow/core";
import { atMost } from "../backend/backend.ts";
import type { Progress } from "../../output/progress.ts";
import type { Result, Table } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { copyFolder } from "../size/filled-folder.ts";
import { SHAPES, type Sample, makeSample } from "./documents.ts";
import { type Cost, LIMIT_MIB, MeasuredPeer, TIMEOUT_MS } from "./measured-peer.ts";
import { NAME, OPERATIONS } from "./operations.ts";

export interface AwkwardOptions {
  /** The default for both is all. */
  readonly documents?: readonly string[];
  readonly operations?: readonly string[];
  /** Multiplies both sizes. */
  readonly scale: number;
  readonly seed: number;
  readonly progress: Progress;
}

interface Cell {
  readonly document: string;
  readonly operation: string;
  readonly usual: Cost;
  readonly large: Cost;
}

const TURN_MS = { usual: 200, longest: 500 } as const;
/** A lower CPU time is mostly that of measuring, and would exaggerate the growth. */
const CPU_MS_MIN = 50;
const ENDED = "the peer ended";

export async function runAwkward(options: AwkwardOptions): Promise<Result> {
  const { scale, seed, progress } = options;
  const operations = select(OPERATIONS, options.operations);
  const cells: Cell[] = [];
  for (const document of select(SHAPES, options.documents)) {
    const measureAt = (times: number): Promise<Map<string, Cost>> =>
      measureAll(makeSample(SHAPES[document]!, times * scale, seed), operations, (operation) =>
        progress.say(`${document} × ${times}: ${operation}`),
      );
    const usual = await measureAt(1);
    for (const [operation, large] of await measureAt(10))
      cells.push({ document, operation, usual: usual.get(operation)!, large });
  }
  const turns = cells.map(({ usual, large }) => Math.max(usual.turnMs, large.turnMs));
  const slowPercent = (100 * turns.filter((ms) => ms > TURN_MS.usual).length) / turns.length;
  const failures = cells.flatMap(({ document, operation, usual, large }) => {
    const failure = usual.failure ?? large.failure;
    return failure === undefined ? [] : `\`${operation}\` on \`${document}\` (${failure})`;
  });
  const ended = failures.filter((failure) => failure.includes(ENDED));
  return {
    workload: "awkward",
    summary: `${cells.length} combinations of an operation and an awkward document, with ${LIMIT_MIB} MiB`,
    options: { scale, seed },
    notes: failures.length === 0 ? [] : [`These operations failed: ${failures.join(", ")}.`],
    tables: [tableOf(cells, operations)],
    checks: [
      { name: "no operation ends the peer", good: ended.length === 0, found: `${ended.length} did` },
      atMost(`combinations with a turn over ${TURN_MS.usual} ms`, slowPercent, 5, "%"),
      atMost("the longest turn", Math.max(...turns), TURN_MS.longest, "ms"),
    ],
  };
}

function select(all: object, wanted: readonly string[] | undefined): string[] {
  const names = Object.keys(all);
  const unknown = wanted?.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`There is no ${unknown}. Choose from: ${names.join(", ")}.`);
  return names.filter((name) => wanted?.includes(name) ?? true);
}

async function measureAll(
  sample: Sample,
  operations: readonly string[],
  onStart: (operation: string) => void,
): Promise<Map<string, Cost>> {
  await using scratch = await makeScratch("awkward");
  const original = scratch.inside("original");
  await store(original, sample);
  await copyFolder(original, scratch.inside("peer"));
  await using peer = await MeasuredPeer.start(scratch.inside("peer"));
  const costs = new Map<string, Cost>();
  for (const operation of operations) {
    const { kinds, run } = OPERATIONS[operation]!;
    if (kinds?.includes(sample.kind) === false) continue;
    onStart(operation);
    await peer.refresh();
    try {
      costs.set(operation, await run({ peer, sample, scratch }));
    } catch (error) {
      const failure = await peer.process.status().then(
        () => (error as Error).message,
        () => ENDED,
      );
      costs.set(operation, { cpuMs: 0, turnMs: 0, waitMs: 0, peakMiB: 0, failure });
    }
    // The peer keeps retrying work that has failed, which would count towards all later operations.
    if (costs.get(operation)!.failure !== undefined) await peer.reset(original);
  }
  return costs;
}

async function store(data: string, { log }: Sample): Promise<void> {
  await using peer = await createPeer({
    data,
    cluster: "awkward",
    authors: true,
    durability: "normal",
    log: () => undefined,
  });
  for (const update of log) await peer.importUpdate(NAME, update, { principal: "author", timeoutMs: TIMEOUT_MS });
  await settled([peer], { timeoutMs: TIMEOUT_MS });
}

/** Each figure is the highest among the documents. */
function tableOf(cells: readonly Cell[], operations: readonly string[]): Table {
  const rows = operations.flatMap((operation) => {
    const own = cells
      .filter((cell) => cell.operation === operation)
      .sort((one, other) => other.large.turnMs - one.large.turnMs);
    if (own.length === 0) return [];
    const highest = (figure: (cell: Cell) => number): number => roundToTwoDigits(Math.max(...own.map(figure)));
    return [
      [
        operation,
        highest(({ usual }) => usual.turnMs),
        highest(({ large }) => large.turnMs),
        own[0]!.document,
        highest(({ large }) => large.waitMs),
        highest(({ large }) => large.peakMiB),
        highest(({ usual, large }) => large.cpuMs / Math.max(CPU_MS_MIN, usual.cpuMs)),
      ],
    ];
  });
  const head = ["operation", "usual turn, ms", "longest turn, ms", "on", "bystander, ms", "peak, MiB", "growth"];
  return { title: "The worst document for each operation", head, rows };
}

/** The report takes a whole number for a count, and would print all its digits. */
function roundToTwoDigits(figure: number): number {
  return Number(Math.round(figure).toPrecision(2));
}
