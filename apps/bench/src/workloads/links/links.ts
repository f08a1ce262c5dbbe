/** Links on real networks: poor lines, the bytes that a data plan pays for, and an office with many sites. */
import type { Progress } from "../../output/progress.ts";
import { hasCouchDb } from "../records/couchdb.ts";
import type { Check, Result, Table } from "../../output/results.ts";
import { formatCell } from "../../output/table.ts";
import { startCouchDbSite } from "./couchdb-site.ts";
import { measureOffice } from "./office.ts";
import { DROP_MS, LIMIT_MS, besideShips, catchUp, droppingLine, throughProxy } from "./poor-lines.ts";
import { type StartSite, deliveries } from "./site.ts";
import { IDLE_SECONDS, RECORDS, type Traffic, type Use, WEBHOOK_PORT, measureTraffic } from "./traffic.ts";
import { YarrowSite } from "./yarrow-site.ts";

export const LINKS_PARTS = ["lines", "traffic", "office"] as const;

export interface LinksOptions {
  readonly sites: number;
  readonly only?: (typeof LINKS_PARTS)[number];
  /** Use smoke-test sizes and waits. */
  readonly small?: boolean;
  readonly progress: Progress;
}

interface Part {
  readonly table: Table;
  readonly checks: readonly Check[];
}

export async function runLinks({ sites, only, small, progress }: LinksOptions): Promise<Result> {
  const share = small ? 0.02 : 1;
  const isRoot = process.getuid?.() === 0;
  let couchDbVersion = "(not run)";
  const startCouchDb: StartSite = async (place) => {
    const site = await startCouchDbSite(place);
    couchDbVersion = site.version;
    return site;
  };
  const couchDb = hasCouchDb() ? startCouchDb : undefined;
  const runs = (part: LinksOptions["only"]): boolean => (only ?? part) === part;
  progress.say("measuring, which takes several minutes");
  const parts = await Promise.all([
    ...(runs("lines") ? [linesPart(couchDb, share)] : []),
    ...(runs("traffic") && isRoot ? [trafficPart(couchDb, share)] : []),
  ]);
  if (runs("office")) parts.push(await officePart(sites, share));
  return {
    workload: "links",
    summary: "replication over slow, unreliable and metered lines",
    notes: [
      ...(couchDb ? [] : ["CouchDB was left out, because `couchdb` is not on the PATH."]),
      ...(isRoot ? [] : ["Traffic was left out, because network namespaces need root."]),
    ],
    options: { sites, records: RECORDS, idleSeconds: IDLE_SECONDS, limitSeconds: LIMIT_MS / 1_000, couchDbVersion },
    tables: parts.map(({ table }) => table),
    checks: parts.flatMap(({ checks }) => checks),
  };
}

async function linesPart(couchDb: StartSite | undefined, share: number): Promise<Part> {
  const measure = async (start: StartSite) => {
    const farLine = catchUp(start, deliveries(50 * share), { roundTripMs: 5_000 });
    const [dropping, slow, far, ships] = await Promise.all([
      droppingLine(start, 1_000_000 * share),
      catchUp(start, deliveries(50 * share), { kbit: 2.4, roundTripMs: 600 }),
      farLine,
      // The shop's short times are measured when the other lines only wait.
      farLine.then(() => besideShips(start)),
    ]);
    return [dropping.notesSeconds, dropping.overhead, slow.seconds, far.seconds, ships];
  };
  // On loopback, discovery would find a way around the line.
  const yarrow: StartSite = (place) => YarrowSite.start(place, ["--no-discovery"]);
  // CouchDB starts first, because its transfers can last until the time limit.
  const [theirs, ours] = await Promise.all([couchDb && measure(couchDb), measure(yarrow)]);
  const goals = [
    ["Drops every 20 s: seconds for 100 records beside one of 1 MB", DROP_MS / 1_000],
    ["Drops every 20 s: bytes for all, relative to a steady line", 1.3],
    ["2.4 kbit/s: seconds for 50 records", LIMIT_MS / 1_000],
    ["Round trip of 5 s: seconds for 50 records", LIMIT_MS / 1_000],
    ["Two slow ships upload: a shop's catch-up time, relative to alone", 2],
  ] as const;
  const rows = goals.map(([name], at) => [name, ...[ours, theirs].map((all) => all && (all[at] ?? "unfinished"))]);
  const proxied = await throughProxy(50);
  return {
    table: {
      title: "Poor lines",
      head: ["line", "Yarrow", "CouchDB"],
      rows: [...rows, ["Only an HTTP proxy: records that arrive, of 50", proxied, undefined]],
    },
    checks: [
      ...goals.map(([name, goal], at) => atMost(name, ours[at], goal)),
      { name: "all records pass a proxy", good: proxied === 50, found: String(proxied) },
    ],
  };
}

async function trafficPart(couchDb: StartSite | undefined, share: number): Promise<Part> {
  const extra: Partial<Record<Use, string[]>> = {
    page: ["--insecure"],
    webhook: ["--webhook", `http://127.0.0.1:${WEBHOOK_PORT}/`],
  };
  const measure = async (start: (use: Use) => StartSite, uses: readonly Use[]) => {
    const all = uses.map((use) => measureTraffic(start(use), use, share));
    return new Map((await Promise.all(all)).map((traffic, at) => [uses[at]!, traffic]));
  };
  const yarrow = (flags: readonly string[], use: Use): StartSite => {
    return (place) => YarrowSite.start(place, [...flags, ...(extra[use] ?? [])]);
  };
  // The runs start in this order, so that the short ones come last.
  const [theirs, ordinary, metered] = await Promise.all([
    couchDb && measure(() => couchDb, ["writer", "follower"]),
    measure((use) => yarrow([], use), ["writer", "follower"]),
    measure((use) => yarrow(["--metered"], use), ["writer", "webhook", "page", "follower"]),
  ]);
  const columns = [metered, ordinary, theirs];
  const rows: readonly (readonly [name: string, use: Use, figure: keyof Traffic, goal?: number])[] = [
    ["Idle writer: MB a day", "writer", "idleMBPerDay", 0.7],
    ["Idle follower: MB a day", "follower", "idleMBPerDay", 0.7],
    ["First sync: bytes, relative to the records' JSON", "writer", "firstSync", 0.65],
    ["Reconnecting with nothing changed: KB in the first minute", "writer", "reconnectKB", 8],
    ["Changing one field: bytes", "writer", "bytesPerChange"],
    ["One page open at both ends: MB a day", "page", "idleMBPerDay"],
    ["A keystroke and its cursor: bytes", "page", "bytesPerChange"],
    ["One webhook group at both ends: MB a day", "webhook", "idleMBPerDay"],
    ["Changing one field in that group: bytes", "webhook", "bytesPerChange"],
  ];
  return {
    table: {
      title: "IP bytes in both directions",
      head: ["traffic", "Yarrow, metered", "Yarrow", "CouchDB"],
      rows: rows.map(([name, use, figure]) => [name, ...columns.map((column) => column?.get(use)?.[figure])]),
    },
    checks: rows.flatMap(([name, use, figure, goal]) => (goal ? atMost(name, metered.get(use)![figure], goal) : [])),
  };
}

async function officePart(sites: number, share: number): Promise<Part> {
  const { linked, idlePercent, perSiteMB, spreadSeconds } = await measureOffice(sites, share);
  return {
    table: {
      title: "One office",
      head: ["linked sites", "idle CPU %", "MB per site", "seconds to reach all"],
      rows: [[linked, idlePercent, perSiteMB, spreadSeconds]],
    },
    checks: [
      { name: "every site has a metered link", good: linked === sites, found: `${linked} of ${sites}` },
      atMost("Idle office: percent of a core", idlePercent, 5),
      atMost("Memory of the office: MB per site", perSiteMB, 0.5),
      atMost("A change reaches every site: seconds", spreadSeconds, 1),
    ],
  };
}

function atMost(name: string, value: number | undefined, goal: number): Check {
  const found = value === undefined ? "unfinished" : formatCell(value);
  return { name: `${name}, at most ${goal}`, good: value !== undefined && value <= goal, found };
}
