/**
 * Writes docs/BENCHMARKS.md and its figures from the committed results: no figure in the docs is typed or drawn by hand, but for those of a
 * profiler in `compare/costs.ts`.
 */
import { mkdir, readFile, readdir, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { COSTS } from "./compare/costs.ts";
import { ROWS } from "./compare/rows.ts";
import { JUDGED } from "./judged.ts";
import { drawFigure } from "./plots/figure.ts";
import { figuresOf } from "./plots/figures.ts";
import type { SavedResult } from "./results.ts";
import { formatMarkdown } from "./table.ts";

/** Where committed results are. */
export const RESULTS = fileURLToPath(new URL("../results/", import.meta.url));
const REPORT = fileURLToPath(new URL("../../../docs/BENCHMARKS.md", import.meta.url));
const IMAGES = fileURLToPath(new URL("../../../docs/images/benchmarks/", import.meta.url));

/** All promises of a mesh in one result: its table is made anew from their own. */
const COMPOSED = "mesh.json";

const HEAD = [
  "# Benchmarks",
  "",
  "<!-- Written by `npm run bench -- report` from apps/bench/results: do not edit by hand. -->",
].join("\n");

/** For who doubts it, or has another machine. */
const COMPARING = `## Beside other servers

\`npm run bench -- compare\` runs Yarrow, \`@y/websocket-server\` with LevelDB, Hocuspocus with SQLite, and a *ceiling* in turns, and writes one
table and one picture into this page. It installs the others where they are missing, and takes up to 15 minutes on a machine that does nothing else.

- \`--only fanout,opening\` runs some of its rows: ${ROWS.map(({ name }) => name).join(", ")}.
- \`pair\` is left out where Hocuspocus has no Redis: put \`redis-server\` on the PATH, or name one with \`--redis HOST:PORT\`.
- \`--results FOLDER\` writes there instead.

The ceiling is a relay that commits whatever arrived in one turn of the event loop to SQLite, synced, and passes it on without looking at it: what
Node can do at all. Read the last column, which is Yarrow's cost in times of what is wanted of it; up to 1 is good. The figures themselves change
with the machine and the hour, the ratios within a line less so. On a machine with other work they are rough, and the page says so.

The two saturated lines are the least sure. The ceiling costs the less the more its clients send at once, so these write to bare sockets: with
clients that use \`ws\` and cannot keep up, it costs three times as much for 100 writers, and Yarrow seems much nearer to it. After half a
minute without a write the daemon gives memory back, and with it compiled code: the next writers pay for compiling it again.

The p99 of two nodes rests on 30 of 3,000 updates. On a virtual machine it follows the time that the host takes away, which the run tells where it
is more than 1 %. It may differ severalfold between runs.

${COSTS}`;

/**
 * Of workloads with many figures, the columns of each table that the page shows, or all of a table; the others stand in the result. What is
 * not named here is shown whole.
 */
const SHOWN: Readonly<Record<string, Readonly<Record<string, readonly string[] | "all">>>> = {
  gossip: { "Per update, over the whole mesh": ["peers", "phase", "payload sends", "p50 ms", "p99 ms", "missing"] },
  membership: { Dials: ["phase", "connected after", "of all, busiest second"] },
  simulation: { "What happened in them": "all" },
  storm: { Run: ["written", "echoed", "missing", "invented", "equal after s"] },
  chaos: { Run: ["kills", "in flight", "written", "echoed", "missing"] },
  documents: { Times: "all" },
  fanout: { "All runs: medians, and processor time of all of them": "all" },
  ingest: { Medians: ["server", "updates/s", "updates per server-CPU-second"] },
  folders: {},
  move: { Moves: "all" },
  order: {},
  trace: {},
};
/** Of a table with a row for each thing that was counted, these. */
const SHOWN_ROWS: Readonly<Record<string, readonly string[]>> = {
  "What happened in them": [
    "writes",
    "crashes",
    "partitions",
    "full disks",
    "restores",
    "role changes",
    "hostile lies",
  ],
};

export interface ReportPlaces {
  readonly results?: string;
  readonly report?: string;
  readonly images?: string;
}

/** A folder that holds results, and takes the report and its figures; undefined = those of the repository. */
export function placesIn(results: string | undefined): ReportPlaces {
  if (results === undefined) return {};
  return { results, report: join(results, "BENCHMARKS.md"), images: join(results, "images") };
}

/** Returns the path that was written. Errors: no results. */
export async function writeReport(places: ReportPlaces = {}): Promise<string> {
  const { results = RESULTS, report = REPORT, images = IMAGES } = places;
  const names = (await readdir(results)).filter((name) => name.endsWith(".json") && name !== COMPOSED).sort();
  if (names.length === 0) throw new Error(`There are no results in ${results}; run a workload with --json first.`);
  const saved = await Promise.all(
    names.map(async (name) => JSON.parse(await readFile(join(results, name), "utf8")) as SavedResult),
  );
  const ordered = [...saved].sort((a, b) => placeOf(a) - placeOf(b));
  const sections = [HEAD, describeMachines(ordered), contentsOf(ordered), COMPARING];
  for (const result of ordered) sections.push(describe(result, await drawFigures(result, images, dirname(report))));
  await writeFile(report, `${sections.join("\n\n")}\n`);
  return report;
}

/** What all have in common; what differs stands in the table. */
function describeMachines(results: readonly SavedResult[]): string {
  const machines = results.map(({ machine }) => {
    const versions = Object.entries(machine.versions).map(([name, version]) => `${name} ${version}`);
    const system = `${machine.cpu}, ${machine.cores} cores, ${machine.memoryGiB} GiB, ${machine.system}`;
    return `${system}; node ${machine.node}, ${versions.join(", ")}`;
  });
  return [...new Set(machines)].map((machine) => `Measured on ${machine}.`).join("\n\n");
}

/** What belongs to the mesh first and in its order, then the others by name. */
function placeOf({ workload }: SavedResult): number {
  const place = JUDGED.findIndex((judged) => judged.workload === workload);
  return place === -1 ? JUDGED.length : place;
}

/** Every workload with what became of its promises; one of the mesh that has no result is said to have none. */
function contentsOf(results: readonly SavedResult[]): string {
  const rows = results.map(({ workload, checks, machine }) => {
    const kept = checks.filter(({ good }) => good).length;
    return [
      `[${workload}](#${workload})`,
      `${kept} of ${checks.length}`,
      machine.commit,
      machine.measuredAt.slice(0, 10),
    ];
  });
  const missing = JUDGED.filter(({ workload }) => results.every((result) => result.workload !== workload));
  for (const { workload } of missing) rows.push([workload, "not measured", "", ""]);
  return formatMarkdown(["`npm run bench --` …", "promises kept", "commit", "on"], rows);
}

/** Writes the figures of a result, and returns the lines that show them. */
async function drawFigures(result: SavedResult, images: string, from: string): Promise<string[]> {
  const lines: string[] = [];
  for (const [name, figure] of figuresOf(result)) {
    await mkdir(images, { recursive: true });
    const path = join(images, `${name}.svg`);
    await writeFile(path, drawFigure(figure));
    lines.push(`![${figure.title}](${relative(from, path)})`);
  }
  return lines;
}

function sentence(words: string): string {
  return `${words.slice(0, 1).toUpperCase()}${words.slice(1)}.`;
}

function describe(result: SavedResult, figures: readonly string[]): string {
  const parts = [
    `## ${result.workload}`,
    [sentence(result.summary), ...(result.method ?? [])].join(" "),
    ...(result.small === true
      ? ["**A run of a small size: it shows that everything works, and judges nothing.**"]
      : []),
    ...figures,
    ...shownTables(result).map(({ head, rows }) => formatMarkdown(head, rows)),
  ];
  for (const { name, good, found } of result.checks) if (!good) parts.push(`**Not kept:** ${name}. Found: ${found}.`);
  return parts.join("\n\n");
}

function shownTables({ workload, tables }: SavedResult): Pick<SavedResult["tables"][number], "head" | "rows">[] {
  const shown = SHOWN[workload];
  if (shown === undefined) return [...tables];
  return tables.flatMap(({ title, head, rows }) => {
    const columns = shown[title];
    if (columns === undefined) return [];
    const places = head.flatMap((name, place) => (columns === "all" || columns.includes(name) ? [place] : []));
    const wanted = SHOWN_ROWS[title];
    const kept = wanted === undefined ? rows : rows.filter(([name]) => wanted.includes(String(name)));
    return [
      { head: places.map((place) => head[place] ?? ""), rows: kept.map((row) => places.map((place) => row[place])) },
    ];
  });
}
