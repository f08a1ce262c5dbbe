/** Derives the figures of the capacity planning guide from the results. */
import { KEY_INTERVAL_MS, TABS_PER_TYPIST } from "../workloads/compare/arrivals.ts";
import { dayLabel } from "../workloads/compare/day-rows.ts";
import { DEVICE_FIGURES, LOADS, type LoadName, deviceRow, scaled } from "../workloads/devices/devices.ts";
import { FEATURE_FIGURES, SETUPS } from "../workloads/features/features.ts";
import { EVENTS, type EventKind, isTimed } from "../workloads/second-year/events.ts";
import { costColumn } from "../workloads/second-year/second-year.ts";
import { SERVICE_FIGURES, serviceColumn } from "../workloads/spaces/service.ts";
import { describeProcessor, hasSameProduct } from "../measuring/machine.ts";
import { type Cell, formatFigure, formatMarkdown } from "../output/table.ts";
import { type Figures, type Run, numberOf } from "./figures.ts";
import { wrap } from "./markdown.ts";
import { PLAN } from "./plan.ts";

const UPDATES_PER_TAB = 1_000 / KEY_INTERVAL_MS / TABS_PER_TYPIST;
const KEYSTROKE_MS_MAX = 100;
/** The rest of the main thread is left for disk syncs and bursts. */
const MAIN_CORES_MAX = 0.5;
const HEAD = ["resource", "planning value", "basis"];
const MILLION_USERS = { tabs: 100_000, documents: 20_000_000, documentKB: 44 };

export function planningValues(run: Run): string[] {
  const { day, spaces, service, site } = run;
  const count = spaces.size("spaces");
  const tabs = carriedTabs(run);
  const carried = `${formatFigure(tabs)} tabs at which 99 % of keystrokes took at most ${day.text(dayLabel(tabs, "p99"))} ms in the median run`;
  const rows = [
    ["Open tabs, one in ten typing", plannedTabs(run), `Half of the ${carried}`],
    ["Updates per second, one busy space", rateOfOneSpace(run), "The keystrokes of those tabs"],
    ...[service.size("spaces"), service.size("spaces", -1)].map((busy) => [
      `Updates per second in total, ${formatFigure(busy)} busy spaces`,
      plannedRate(run, busy),
      `In the hosted service, ${formatFigure(serviceRate(run, busy))} updates per second took ${about(100 * mainCores(run, busy))} % of a main thread; scaled to ${100 * MAIN_CORES_MAX} %`,
    ]),
    ["Mostly idle spaces", count, `They used ${spaces.text(count, "% of a core")} % of a core`],
    ["Documents in one space", site.option("records", -1), "The largest number measured, which is not a limit"],
  ];
  return [formatMarkdown(HEAD, rows)];
}

/** Scales the measured load to one core, which leaves the other for bursts. No feature raises the planning value. */
export function featureCosts(run: Run): string[] {
  const { features } = run;
  const rows = Object.values(SETUPS).map(({ label }) => {
    const onOneCore = rounded(1_000 / features.number(label, FEATURE_FIGURES.processor));
    const rate = Math.min(rateOfOneSpace(run), onOneCore, rateWithinDelay(features, label));
    return [label, rate, rate / UPDATES_PER_TAB, about(features.number(label, FEATURE_FIGURES.memory))];
  });
  const memory = `peak MB with ${features.option("typists")} typists`;
  return [formatMarkdown(["features", "updates per second", "open tabs", memory], rows)];
}

/**
 * The limit that the delay of keystrokes sets: none if the largest load kept it, and otherwise the keystrokes that each peer
 * took in the next load that did. The benchmark has a table for each number of peers, which share its typists.
 */
function rateWithinDelay(features: Figures, label: string): number {
  const kept = features.tables.findIndex(({ head, rows }) => {
    const delayMs = rows.find(([first]) => first === label)?.[head.indexOf(FEATURE_FIGURES.key)];
    return numberOf(delayMs) <= KEYSTROKE_MS_MAX;
  });
  if (kept === 0) return Infinity;
  if (kept === -1) return Number.NaN;
  return Math.round(features.size("typists") / features.size("peers", kept)) * (1_000 / KEY_INTERVAL_MS);
}

/** A steady load counts half, which leaves time for bursts. A failover is such a burst. A load with faults gives no value. */
export function deviceValues({ devices }: Run): string[] {
  const rowOf = (label: string, load: LoadName, share: number, figure: string, unit: string): Cell[] => {
    const row = deviceRow(load);
    const isCarried = devices.number(row, DEVICE_FIGURES.faults) === 0;
    const planned = isCarried ? Math.floor(share * devices.number(row, DEVICE_FIGURES.devices)) : undefined;
    return [label, planned, `${devices.text(row, figure)} ${unit}`];
  };
  const scale = devices.size("scale");
  const writes = (load: "selections" | "list"): string =>
    `${formatFigure(scaled(LOADS[load], scale).writesPerSecond)} writes/s`;
  const records = formatFigure(scaled(LOADS["list-failover"], scale).records);
  const rows = [
    rowOf("Idle devices", "idle", 0.5, DEVICE_FIGURES.cores, "cores"),
    rowOf(
      `Devices with selections, ${writes("selections")}`,
      "selections",
      0.5,
      DEVICE_FIGURES.median,
      "ms per change",
    ),
    rowOf(`Devices sharing one list, ${writes("list")}`, "list", 0.5, DEVICE_FIGURES.median, "ms per change"),
    rowOf("Editors with a list", "editors", 0.5, DEVICE_FIGURES.median, "ms per keystroke"),
    rowOf(`Devices taken over, sharing ${records} records`, "list-failover", 1, DEVICE_FIGURES.back, "s"),
    rowOf("Devices taken over, with selections", "selections-failover", 1, DEVICE_FIGURES.back, "s"),
  ];
  return [formatMarkdown(["load", "planning value", "measured"], rows)];
}

/** Each figure is that of the worst kind of event and release of Node.js. */
export function ageCosts({ "second-year": year }: Run): string[] {
  const nodes = (year.result?.options["nodes"] ?? []) as number[];
  const measured = new Set(year.tables.flatMap(({ rows }) => rows.map(([label]) => label)));
  const rows = (["peer", "device"] as const).map((owner) => {
    const kinds = Object.values(EVENTS).filter(({ at, label }) => at === owner && measured.has(label));
    const worst = (among: readonly EventKind[], figureOf: (row: string, node: number) => number): string =>
      about(Math.max(...among.flatMap(({ label }) => nodes.map((node) => figureOf(label, node)))));
    const growth = (unit: "ms" | "kB"): string =>
      worst(
        kinds.filter(isTimed),
        (row, node) =>
          year.number(row, costColumn(node, "later", unit)) / year.number(row, costColumn(node, "first", unit)),
      );
    return [owner, `${growth("ms")}×`, `${growth("kB")}×`];
  });
  return [formatMarkdown(["worst event", "time", "bytes"], rows)];
}

export function memoryUse({ day, spaces, service, "service-limited": limited, growth, backend }: Run): string[] {
  const [few, many, count] = [day.size("tabs"), day.size("tabs", -1), spaces.size("spaces")];
  const dayMB = (tabs: number): number => day.number(dayLabel(tabs, "memory"));
  const idleMB = growth.number("idle memory MB", growth.option("documents"));
  const tabKB = (1_000 * (dayMB(many) - dayMB(few))) / (many - few);
  const spaceMB = (spaces.number(count, "memory MB") - idleMB) / count;
  const descriptors = Math.ceil(spaces.number(count, "descriptors") / count);
  const rows = [
    ["An idle peer", `${about(idleMB)} MB`],
    [`A peer with ${formatFigure(few)} tabs`, `${about(dayMB(few))} MB`],
    ["Each further tab", `${about(tabKB)} KB and one descriptor`],
    ["Each space, with an archive and one link", `${about(spaceMB)} MB and ${formatFigure(descriptors)} descriptors`],
    [
      `A peer of the hosted service with ${service.option("spaces", -1)} spaces and ${service.option("tabs")} tabs`,
      peakOf(service),
    ],
    [`The same peer when told that it has ${limited.option("memory")} MiB (not enforced)`, peakOf(limited)],
    ["A peer that writes records, also in bulk", `${about(backend.number("without an index"))} MB`],
    [
      "A peer that writes one record at a time and serves SQL, with its query processes",
      `${about(backend.number("with an index"))} MB`,
    ],
  ];
  return [formatMarkdown(["item", "measured use"], rows)];
}

export function idleFollowers({ spaces }: Run): string[] {
  const percent = (link: string, peer: string): string => spaces.text(link, `${peer}, % of a core`);
  return [
    wrap(`An idle follower of ${spaces.option("spaces")} spaces uses ${percent("default", "follower")} % of a core, and its
      writer ${percent("default", "its writer")} %. With \`--metered\` on the follower, they use
      ${percent("metered", "follower")} % and ${percent("metered", "its writer")} %.`),
  ];
}

export function diskUse({ growth, files }: Run): string[] {
  const bytes = (1e6 * growth.number("disk MB", growth.option("documents", -1))) / growth.size("documents", -1);
  return [
    wrap(`A document with one line of text takes about ${about(bytes)} bytes, including its metadata. A large file takes
      ${files.text("disk, times the file's size")} times its size.`),
  ];
}

/** The measurement of write throughput is the yardstick, because it is short and keeps the main thread busy. */
export function scaling(run: Run): string[] {
  const { command } = PLAN.find(({ name }) => name === "ingest")!;
  const machines = Object.values(run).flatMap(({ result }) => result?.machine ?? []);
  const isOneRun = machines.every(
    (machine) =>
      hasSameProduct(machine, machines[0]!) && describeProcessor(machine) === describeProcessor(machines[0]!),
  );
  const caveat = isOneRun ? "" : "The values come from several processors or releases, so this is rough.";
  return [
    `\`\`\`sh\nnpm run bench -- ${command} --servers yarrow\n\`\`\``,
    wrap(`The benchmarks' machine took ${run.ingest.text("CPU µs per update")} CPU µs per update. If yours takes twice as
      long, halve the planning values for tabs, updates and devices. ${caveat}`),
  ];
}

export function millionUsers(run: Run): string[] {
  const { tabs, documents, documentKB } = MILLION_USERS;
  const [rate, totalGB] = [tabs * UPDATES_PER_TAB, (documents * documentKB) / 1e6];
  const spaces = run.service.size("spaces");
  const groups = Math.ceil(rate / plannedRate(run, spaces));
  const rows = [
    [`Groups: ${formatFigure(rate)} divided by the planned write rate`, groups],
    [`Spaces, at ${formatFigure(spaces)} per group`, groups * spaces],
    ["Peers, at three per group", 3 * groups],
    ["Tabs per peer", about(tabs / groups / 3)],
    ["Tabs per peer with one peer down", about(tabs / groups / 2)],
    ["Documents per space", about(documents / groups / spaces)],
    ["Documents on each peer's disk, without history", `${about(totalGB / groups)} GB`],
  ];
  return [
    wrap(`Assume that a tenth of the users have a tab open at the peak, that a tenth of those type five keys per second,
      and that each user owns ${documents / 1e6} documents of ${documentKB} KB. That makes ${formatFigure(tabs)} tabs,
      ${formatFigure(rate)} updates per second and ${totalGB} GB.`),
    formatMarkdown(["item", "estimate"], rows),
  ];
}

/** The larger load, if the peer kept up with it. CPU use is no guide, because a busier peer makes larger batches. */
function carriedTabs({ day }: Run): number {
  const many = day.size("tabs", -1);
  return day.number(dayLabel(many, "p99")) <= KEYSTROKE_MS_MAX ? many : day.size("tabs");
}

function plannedTabs(run: Run): number {
  return carriedTabs(run) / 2;
}

function rateOfOneSpace(run: Run): number {
  return plannedTabs(run) * UPDATES_PER_TAB;
}

/** Scaling up errs on the safe side, because a busier space makes larger batches. */
function plannedRate(run: Run, spaces: number): number {
  return Math.min(rateOfOneSpace(run), rounded((serviceRate(run, spaces) * MAIN_CORES_MAX) / mainCores(run, spaces)));
}

function serviceRate(run: Run, spaces: number): number {
  return ofCarriedLoad(run, spaces, SERVICE_FIGURES.keys) + ofCarriedLoad(run, spaces, SERVICE_FIGURES.patches);
}

function mainCores(run: Run, spaces: number): number {
  return ofCarriedLoad(run, spaces, SERVICE_FIGURES.mainCores);
}

/** A figure of the larger load, if the service kept up with it. The median decides, because its peers share the cores. */
function ofCarriedLoad({ service }: Run, spaces: number, figure: string): number {
  const larger = serviceColumn(spaces, service.size("tabs", -1));
  const isCarried = service.number(SERVICE_FIGURES.keyMedian, larger) <= KEYSTROKE_MS_MAX;
  return service.number(figure, isCarried ? larger : serviceColumn(spaces, service.size("tabs")));
}

function peakOf(service: Figures): string {
  const column = serviceColumn(service.size("spaces", -1), service.size("tabs"));
  return `${about(service.number(SERVICE_FIGURES.peak, column))} MB at its peak`;
}

function rounded(value: number): number {
  return Number(value.toPrecision(2));
}

function about(value: number): string {
  return Number.isFinite(value) ? rounded(value).toLocaleString("en-US") : formatFigure(value);
}
