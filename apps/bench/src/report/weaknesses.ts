/** The section "Where Yarrow is slower or larger". Remove a weakness only when a measurement shows that it is gone. */
import { floorCluster } from "../workloads/compare/clusters.ts";
import { SLOW_SYNC_MS, dayLabel, openingLabels } from "../workloads/compare/day-rows.ts";
import { SERVICE_FIGURES, serviceColumn } from "../workloads/spaces/service.ts";
import { type Cell, formatFigure, formatMarkdown } from "../output/table.ts";
import { type Figures, type Run, isOurs, numberOf } from "./figures.ts";
import { bullets, wrap } from "./markdown.ts";
import { SECTIONS, type Section, linkTo } from "./sections.ts";

const LARGE_DOCUMENTS = `**Most operations cost more on a [large or old document](#large-and-old-documents),** even for a small
  change. Each session, and each write with a base, adds a client id permanently. A write through the APIs and a search for
  conflicts load all tombstones, and the peer keeps part of that memory.`;

const UNMEASURED = [
  `**Light loads.** A keystroke waits for a disk sync on each peer that it passes, which a server that stores later does
    not.`,
  `**After a start.** Node.js compiles the peer's code while it serves its first load, which takes CPU time and lengthens
    the slowest keystrokes. Only the run on three servers shows it separately. The other short runs
    include some of it for every server.`,
  `**Encryption.** TLS and access tokens add CPU time and memory to the working day, and lengthen a mass reconnection
    (\`compare --only day-secure\`).`,
  `**Small documents.** Yarrow stores replication metadata with each document, which can outweigh a short text. Many short
    sessions raise a peer's memory well above its idle size.`,
  `**Several large documents.** Other users wait while several very large updates arrive at once, and while large documents
    cross a slow link (\`compare --only uploads,slow-link\`). Several of the largest writes at once can exhaust a small
    container, especially with search.`,
  `**Old stores.** Deletion markers and author entries stay after compaction, so an old store is larger and starts more
    slowly than a new one with the same content (\`ageing\`). With \`load\` and a consumer, a deletion can leave one more
    permanent record.`,
  `**Search.** Indexing costs more for scripts other than Latin, and most for those without spaces, such as Chinese. Under a
    write load, queries wait for the index, and some take far longer than the median.`,
  `**Followers.** Each hop of a chain adds delay, and the lag that a follower reports can be imprecise (\`lag\`).`,
  `**Large clusters.** Without \`--metered\`, the messages that announce open documents grow with the square of the number of
    peers. Packet loss lengthens the slowest deliveries, and after a total outage peers wait out their backoff before they
    link again (\`gossip\`, \`membership\`). A repair takes several round trips (\`size\`).`,
  `**The archive.** Archiving a large store pauses the peer briefly, and a full restore needs much time and memory
    (\`archive\`). Reading a past state is slow while many recent objects are not merged yet. A backup delays writes while
    it runs.`,
  `**Migrations.** Users notice a pause when their tabs switch servers, and a prefix is closed for the whole time that it is
    being split into a space (\`move\`, \`move-space\`, \`split\`).`,
];

export function weaknesses(run: Run): string[] {
  return [
    wrap(`In these measurements, another system did better than Yarrow with its default settings. Lower is better. A
      difference is left out if the two figures are printed alike, or if the runs behind two medians overlap.`),
    formatMarkdown(
      ["result", "measurement", "Yarrow", "best other system"],
      SECTIONS.flatMap((section) => lossesOf(section, run)),
    ),
    "The run also shows these costs:",
    bullets([besideRelay(run), ...measured(run), manyConflicts(run), largeSite(run), LARGE_DOCUMENTS]),
    wrap(`The following weaknesses are known, but this run does not measure them. Where a workload is named, you can
      measure it with \`npm run bench\`.`),
    bullets(UNMEASURED),
  ];
}

/** The rows in which another system has a lower figure than Yarrow, or has one where Yarrow has none. */
function lossesOf(section: Section, run: Run): Cell[][] {
  const figures = run[section.name];
  const { tables } = figures;
  return tables.flatMap(({ title, head, rows }) =>
    rows.flatMap((row) => {
      const label = String(row[0]);
      if (!head.includes("Yarrow") || section.notCosts?.includes(label)) return [];
      const ours = row[head.indexOf("Yarrow")];
      const [best] = head
        .map((name, at) => ({ name, value: row[at] }))
        // A lower bound is a text, and does not show that its system did better.
        .filter(({ name, value }) => typeof value === "number" && isOtherSystem(name))
        .filter(({ name, value }) => formatFigure(value) !== formatFigure(ours) && !runsOverlap(figures, label, name))
        .sort((a, b) => numberOf(a.value) - numberOf(b.value));
      if (best === undefined || numberOf(ours) <= numberOf(best.value)) return [];
      const what = tables.length > 1 ? `${title}: ${label}` : label;
      return [[linkTo(section), what, ours, `${formatFigure(best.value)} (${best.name})`]];
    }),
  );
}

/** Whether one of Yarrow's runs was as good as one of the other system's. */
function runsOverlap(figures: Figures, label: string, other: string): boolean {
  const complete = (column: string): number[] => figures.runs(label, column).filter((run) => typeof run === "number");
  return Math.min(...complete("Yarrow")) <= Math.max(...complete(other));
}

/** The relay would win nearly every row, so it has its own paragraph. */
function isOtherSystem(column: string): boolean {
  return !isOurs(column) && column !== "ratio" && column !== floorCluster.name;
}

function besideRelay({ "day-cluster": day }: Run): string {
  const [some, many] = [day.size("tabs", 1), day.size("tabs", -1)];
  const times = (row: string): string => formatFigure(day.number(row) / day.number(row, floorCluster.name));
  const { upload, open } = openingLabels(many);
  return `**A relay that checks nothing needs less.** Compared with the [minimal relay](#typing-on-three-servers), Yarrow
    takes ${times(upload)} times the CPU time to upload documents and ${times(open)} times to open them. With
    ${formatFigure(some)} tabs, it uses ${times(dayLabel(some, "cores"))} times the cores and
    ${times(dayLabel(some, "memory"))} times the memory, and the median keystroke takes ${times(dayLabel(some, "p50"))}
    times as long.`;
}

function manyConflicts({ conflicts }: Run): string {
  return `**Conflicts are costly in bulk.** Finding ${conflicts.option("conflicts")} takes
    ${conflicts.text("merge and find, CPU seconds")} s of CPU time, and dismissing them takes
    ${conflicts.text("dismiss, CPU seconds")} s. A very large batch can time out.`;
}

function largeSite({ site }: Run): string {
  const records = site.option("records", -1);
  return `**Work on a whole site grows with it.** With ${records} records, a backup takes
    ${site.text("backup, seconds", records)} s, \`yarrow verify\` ${site.text("verify, seconds", records)} s, and the initial
    sync of a new peer ${site.text("initial sync of a new peer, seconds", records)} s.`;
}

function measured({
  day,
  "slow-disk": slowDisk,
  spaces,
  service,
  files,
  growth,
  backend,
  office,
  records,
}: Run): string[] {
  const [few, many, count] = [day.size("tabs"), day.size("tabs", -1), spaces.size("spaces")];
  const cores = (at: number): string =>
    service.text(SERVICE_FIGURES.cores, serviceColumn(service.size("spaces", at), service.size("tabs")));
  const documents = growth.option("documents", -1);
  return [
    `**One thread applies all edits of a peer,** so more cores do not raise its capacity. The 99th percentile of a keystroke
      is ${day.text(dayLabel(few, "p99"))} ms with ${formatFigure(few)} tabs, and ${day.text(dayLabel(many, "p99"))} ms with
      ${formatFigure(many)}. The latter need ${day.text(dayLabel(many, "back"))} s to reconnect.`,
    `**Every edit waits for the disk.** With ${SLOW_SYNC_MS} ms added to each sync, the median keystroke takes
      ${slowDisk.text(dayLabel(slowDisk.size("tabs"), "p50"))} ms instead of ${day.text(dayLabel(few, "p50"))} ms.`,
    `**Real editing and [features](#typing-with-features) cost more than the working day shows.** New paragraphs and deletions
      of older text start the thread that searches for conflicts. A query without a prefix waits until every edited page is indexed.`,
    `**Each space commits separately.** Under the same load, a peer of the hosted service uses ${cores(0)} cores with
      ${service.option("spaces")} spaces, and ${cores(-1)} with ${service.option("spaces", -1)}. While idle,
      ${formatFigure(count)} spaces use ${spaces.text(count, "% of a core")} % of a core, and
      ${spaces.text("default", "its writer, % of a core")} % if they have a follower without \`--metered\`.`,
    `**Files share the disk with edits.** During an upload of ${files.option("mebibytes")} MiB, the slowest keystroke took
      ${files.text("slowest keystroke between the peers, ms")} ms, and the daemon needed
      ${files.text("extra memory of the sender, MB")} MB more. An embedded peer can need more than that.`,
    `**Bulk work needs memory.** A new peer that fetches ${documents} documents peaks at
      ${growth.text("peak memory of the new peer, MB", documents)} MB, and a peer that imports ${backend.option("large")}
      records at ${backend.text("peak memory of the peer, MB", "value")} MB. A tab that loads ${records.option("records")}
      records peaks at ${records.text("peak memory of the tab, MB")} MB.`,
    `**An office sends each change to every site.** Reaching ${office.option("sites")} sites took up to
      ${office.text(undefined, "seconds to reach all")} s.`,
  ];
}
