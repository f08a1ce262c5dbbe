/**
 * Runs a command for every replica of a peer, a backup set or an archive, and prints one report. `--space` selects one
 * replica. If any fails, the others still do their part, and then the command fails.
 */
import { requireAll, UNLISTED } from "@yarrow/core/command";
import type { Outcome, Part } from "@yarrow/core/command";
import { hostedSpaces, replicasOf, withPeer } from "../control.ts";
import type { ControlClient, PeerTarget, StatusReport } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { ink } from "../terminal/paint.ts";

/** What a command prints about one replica, with and without `--json`. */
export interface Report {
  readonly json: object;
  readonly text: string;
  /** The default is success. */
  readonly code?: ExitCode;
}

interface Output {
  readonly json?: true | undefined;
}

/** Returns the JSON for several replicas, to which `spaces` is added. */
type Merge = (parts: readonly Part<object>[]) => object;

/** How many replicas of a running peer are worked on at once. */
export const AT_ONCE = 16;

/** `check` may refuse to run the command for the whole of a peer that has spaces. */
export async function reportOnPeer(
  options: PeerTarget & Output,
  run: (peer: ControlClient, space: string | undefined) => Promise<Report>,
  { merge = mergeParts, check }: { readonly merge?: Merge; readonly check?: (status: StatusReport) => void } = {},
): Promise<ExitCode> {
  const runIn = (space: string | undefined): Promise<Report> =>
    withPeer({ ...options, space }, (peer) => run(peer, space));
  const status = await statusOfHost(options);
  if (status === undefined) return printReport(await runIn(options.space), options);
  check?.(status);
  return printReports(await runEach(replicasOf(status), runIn, AT_ONCE), options, merge);
}

/** The status of the peer, if the command is for all of it and it hosts spaces. */
export async function statusOfHost(target: PeerTarget): Promise<StatusReport | undefined> {
  if (target.space !== undefined) return undefined;
  const status = await withPeer(target, (peer) => peer.ask("GET /status"));
  return hostedSpaces(status).length > 0 ? status : undefined;
}

export async function runEach<T>(
  spaces: readonly string[],
  run: (space: string) => Promise<T>,
  atOnce: number,
): Promise<Outcome<T>[]> {
  const outcomes: Outcome<T>[] = [];
  const waiting = spaces.entries();
  const work = async (): Promise<void> => {
    for (const [index, space] of waiting) {
      outcomes[index] = await run(space).then(
        (value) => ({ space, value }),
        (error: unknown) => ({ space, error }),
      );
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return outcomes;
}

/** For a job whose parts are worthless alone. It stops at the first failure, and names that space in the error. */
export async function runAll<T>(spaces: readonly string[], run: (space: string) => Promise<T>): Promise<Part<T>[]> {
  const parts: Part<T>[] = [];
  for (const space of spaces) {
    try {
      parts.push({ space, value: await run(space) });
    } catch (error) {
      if (error instanceof Error) error.message = `${titleOf(space)}: ${error.message}`;
      throw error;
    }
  }
  return parts;
}

export async function printReport({ json, text, code = EXIT_CODES.good }: Report, output: Output): Promise<ExitCode> {
  await (output.json ? printJson(json) : printLine(text));
  return code;
}

/** The exit code is the highest of all replicas. */
export async function printReports(
  outcomes: readonly Outcome<Report>[],
  output: Output,
  merge: Merge = mergeParts,
): Promise<ExitCode> {
  for (const outcome of output.json ? [] : outcomes) {
    if (!("value" in outcome)) continue;
    await printLine(`${ink(titleOf(outcome.space), "bold")}\n${outcome.value.text.replaceAll(/^(?=.)/gm, "  ")}`);
  }
  const reports = requireAll(outcomes);
  const parts = reports.map(({ space, value }) => ({ space, value: value.json }));
  if (output.json)
    await printJson({ ...merge(parts), spaces: parts.map(({ space, value }) => ({ name: space, ...value })) });
  return Math.max(...reports.map(({ value }) => value.code ?? EXIT_CODES.good)) as ExitCode;
}

/**
 * Gives the JSON for several replicas the keys that it has for one. Counts are added, lists are joined, a flag is true
 * if it is true in all, and of several times the latest is taken. Any other value is that of the first replica.
 */
export function mergeParts(parts: readonly Part<object>[]): object {
  return mergeValues(parts.map(({ value }) => value)) as object;
}

function mergeValues(values: readonly unknown[]): unknown {
  const known = values.filter((value) => value !== null && value !== undefined);
  const [first = values[0]] = known;
  if (typeof first === "number") return (known as number[]).reduce((total, value) => total + value);
  if (typeof first === "boolean") return known.every(Boolean);
  if (Array.isArray(first)) return known.flat();
  if (first instanceof Date) return new Date(Math.max(...known.map(Number)));
  if (typeof first !== "object" || first === null) return first;
  const objects = known as Record<string, unknown>[];
  const keys = new Set(objects.flatMap((one) => Object.keys(one)));
  return Object.fromEntries([...keys].map((key) => [key, mergeValues(objects.map((one) => one[key]))]));
}

function titleOf(space: string): string {
  return space === UNLISTED ? `unlisted documents (${UNLISTED})` : `space ${space}`;
}
