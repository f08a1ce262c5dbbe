/** The question and method of each published result, in page order. A method describes the load, never the outcome. */
import { SHAPES } from "../workloads/awkward/documents.ts";
import { LIMIT_MIB } from "../workloads/awkward/measured-peer.ts";
import { TABS } from "../workloads/awkward/operations.ts";
import { RETURN_SECONDS_MAX, SLOW_SYNC_MS } from "../workloads/compare/day-rows.ts";
import { CRASH_RATE, WRITERS } from "../workloads/compare/rows.ts";
import { STEP_TIMEOUT_MS } from "../workloads/compare/working-day.ts";
import { SPACES } from "../workloads/devices/deployment.ts";
import { LOADS, scaled } from "../workloads/devices/devices.ts";
import { TEAM_TABS } from "../workloads/devices/editors.ts";
import { DRAIN_MS } from "../workloads/devices/steady.ts";
import { RETURN_MS_MAX } from "../workloads/devices/takeover.ts";
import { PAGE_KB } from "../workloads/features/features.ts";
import { ARCHIVE_KEEP_DAYS } from "../workloads/second-year/shop.ts";
import { formatCell } from "../output/table.ts";
import { WEAR_PAGE_KB } from "../workloads/wear.ts";
import { BOARD } from "../workloads/whiteboard.ts";
import type { Figures } from "./figures.ts";
import type { ResultName } from "./plan.ts";

export interface Section {
  readonly name: ResultName;
  readonly title: string;
  readonly question: string;
  readonly method: (figures: Figures) => string;
  readonly hasChart?: boolean;
  /** Rows in which a lower figure is not better. */
  readonly notCosts?: readonly string[];
}

export const SECTIONS: readonly Section[] = [
  {
    name: "day",
    title: "Typing on one server",
    question: "How many open editors does one server carry?",
    hasChart: true,
    method: (day) => `In this *working day*, each rich-text document has 44 KB and is open in three tabs. One tab in ten
      types five keys per second, some of them backspaces, and moves its cursor with each key. Every tab renews its
      awareness state every 15 s. After a warm-up, typing and memory are measured in ${day.option("runs")} runs of
      ${day.option("daySeconds")} s, and the table shows their medians. Then all connections drop and return at once.
      The tabs are simulated in one process, and do not echo each other's awareness states as y-websocket's provider does.

      Hocuspocus stores its documents in SQLite and y-websocket-server in LevelDB, both with default settings. They show
      an edit without waiting for the disk. The versions are ${day.option("versions")}.

      "Over" marks a lower bound: keystrokes were still missing 5 s after typing ended, or the tabs were not back within
      ${RETURN_SECONDS_MAX} s. A server has dashes if it did not open all tabs within ${STEP_TIMEOUT_MS / 1_000} s, or if
      its 99th percentile at the smaller size was above ${day.option("giveUpMs")} ms.`,
  },
  {
    name: "day-cluster",
    title: "Typing on three servers",
    question: "What does replication cost?",
    hasChart: true,
    method: (
      day,
    ) => `The same working day runs with each document's three tabs on three different servers, without TLS or
      tokens. Yarrow runs as three linked peers, so a keystroke waits for a disk sync on the typist's peer and on the
      reader's. Hocuspocus runs as three nodes with its Redis extension and one SQLite file each. Memory and cores are the
      totals of all servers, including Redis.

      The *minimal relay* is not a product. It uses the same \`ws\` and SQLite as Yarrow, and also syncs each keystroke on
      every node before that node shows it. It reads no update, checks no rights, and never catches up after an outage.

      Each size starts new servers. One tab uploads each document, and then the other tabs open it. Yarrow and the relay
      copy a document to all nodes during the upload, and Hocuspocus when a tab opens it there. The tabs then type for
      ${day.option("warmUpSeconds", 0)} s at the smallest size and ${day.option("warmUpSeconds", -1)} s at the largest,
      while Node.js compiles the servers' code. The table of cold servers shows that warm-up. ${day.option("runs")} runs of
      ${day.option("daySeconds")} s follow on the same processes, and the first table and the chart show their medians.`,
  },
  {
    name: "features",
    title: "Typing with features",
    question: "What do tokens, search, `store` and an archive cost?",
    method: (
      day,
    ) => `Each typist edits a page of ${PAGE_KB[0]} to ${PAGE_KB.at(-1)} KB, which two readers watch. The generated
      keys also split and join paragraphs and correct older text. A typist pauses for 2 s in every 12, and averages five keys
      per second. Each row starts new peers, and measures ${day.option("seconds")} s after a warm-up of ${day.option("warmUp")} s.
      A cluster gets fewer typists, because its peers share the machine.

      With tokens, peers also record authors. Each peer gets one query per second. The *queries by prefix* alternate between a
      find among ten unchanged records and a search in five pages. \`store\` sends Yjs bytes and Markdown to a table in memory.
      One peer writes the archive, to a folder. CPU time and memory include the query processes.`,
  },
  {
    name: "devices",
    title: "Devices and lists",
    question: "How many devices does one peer carry, and take over from another?",
    method: describeDevices,
  },
  {
    name: "slow-disk",
    title: "A slow disk",
    question: "What happens on a network volume?",
    method:
      () => `The working day runs on one peer, while a preloaded library adds ${SLOW_SYNC_MS} ms to each disk sync.
      A keystroke waits for the disk, and a cursor does not.`,
  },
  {
    name: "wear",
    title: "Writes to disk",
    question: "How many bytes and syncs does a write cost the disk?",
    method: (
      wear,
    ) => `Each figure is for one write, on a daemon with tokens and ${wear.option("records")} records. Each typist
      edits a page of ${WEAR_PAGE_KB} KB for ${wear.option("seconds")} s. A write is sent when the one before it is
      acknowledged, so no two share a commit. Writes that arrive together cost less. The second of two sessions is
      measured, with the pause of ${wear.option("pause")} s after it, in which the peer indexes and checkpoints. No query
      runs; each one that covers an edited page would index that page again.

      The bytes are the 4 KiB blocks that the daemon's system calls write between two syncs of a file. The file system's
      journal and a flash card's own pages add to them. So does a write-ahead log that grows, as it does in the first
      minutes of a longer session.`,
  },
  {
    name: "crowd",
    title: "A crowded document",
    question: "Can hundreds of users share one document?",
    method: () => `All tabs have the same document open. Each moves its pointer twice a second and echoes the awareness
      states that it receives, as stock providers do. One tab in ten types five keys per second. Meanwhile, a user of another
      document types 20 keys per second. A server has dashes if it failed under this load.`,
  },
  {
    name: "ingest",
    title: "Write throughput",
    question: "How fast can programs write?",
    notCosts: ["updates per second", "cores used"],
    method: (ingest) => `Each of ${WRITERS.documents} documents has one writer that keeps ${WRITERS.windowUpdates} small
      updates in flight. An update counts when the server echoes it. All three figures come from the same
      ${ingest.option("seconds")} s after a warm-up. Many updates share each message and each commit here, so use the
      working day to plan for people who type.`,
  },
  {
    name: "crash",
    title: "Edits lost in a crash",
    question: "What does `kill -9` lose?",
    method: (crash) => `Each of ${WRITERS.documents} documents has a writer and an observer, and the writers send
      ${formatCell(CRASH_RATE)} updates per second in total. After ${2 * crash.size("seconds")} s the server is killed and
      restarted. An edit is lost if the observer received it and the restarted server lacks it. This tests a process crash,
      not a power failure. Hocuspocus saves a busy document periodically, so its loss depends on the moment of the kill.
      y-websocket-server queues its writes, so its loss depends on whether its database keeps up.`,
  },
  {
    name: "backend",
    title: "Records on the server",
    question: "What do JSON records cost over HTTP?",
    method: (backend) => `Each server gets ${backend.option("records")} JSON records of ${backend.option("recordBytes")}
      bytes over ${backend.option("connections")} HTTP connections, and syncs each write. The first table gives the CPU
      time of all its processes per record or query, including deferred work. Bulk requests and pages have
      ${backend.option("batch")} records. For the finds and where a row says so, both servers have an index on one field. ${backend.option("couchDb")} runs with
      Erlang's busy waiting turned off. The large table has ${backend.option("large")} records, which Yarrow imports from a
      CSV file while a user types in another document.

      Each server starts cold, so Yarrow's first row includes compiling its code. Yarrow must restart to add an index, and the
      cost of a restart without one is subtracted. Memory is the peak resident size, to which child processes add theirs
      without mapped files. ${backend.result?.options["runs"] ? `Each figure is the median of ${backend.option("runs")} runs.` : ""}`,
  },
  {
    name: "find",
    title: "Finding and sorting records",
    question: "What does a page of query results cost in a large table?",
    method: (
      find,
    ) => `Each server has ${find.option("records")} records, with indexes on a price and on a list of barcodes.
      CouchDB uses a Mango index for the price and a view for the list. Each kind of page has ${find.option("pageRecords")}
      records, and is requested ${find.option("pages")} times over HTTP after an equal warm-up. For the second table,
      ${find.option("written")} records are created, changed and deleted in bulk on a new peer that has queries enabled, so
      the first row includes compiling its code. CPU time covers all of a server's processes. The mostly idle servers of the
      traffic workload may still be running while the table is filled.`,
  },
  {
    name: "conflicts",
    title: "Many conflicts",
    question: "What does it cost to clean up after a long outage?",
    method: (
      conflicts,
    ) => `Two sites have changed the same timestamp in each of ${conflicts.option("conflicts")} records.
      An embedded peer that has one site's changes imports those of the other, and finds one
      [conflict](guides/conflicts.md) in each record. One call of \`dismissConflicts\` then dismisses them all.`,
  },
  {
    name: "whiteboard",
    title: "A whiteboard",
    question: "What does a document cost that is mostly tombstones?",
    method:
      () => `A user drags ${BOARD.shapes} shapes of a \`Y.Map\` together, and the page stores ${BOARD.framesPerSecond}
      frames per second. Each frame leaves a tombstone for each shape. That history is generated and uploaded, and the
      daemon restarts. A backend then reads the board over HTTP, and makes a [copy](guides/copy-and-rename.md), which has
      no tombstones. The read includes the start of a worker thread.`,
  },
  {
    name: "awkward",
    title: "Large and old documents",
    question: "Does one huge document stop the other users?",
    method:
      () => `A daemon is told that it has ${LIMIT_MIB} MiB, and runs each operation on five documents: a *manual* of
      ${stepsOf("manual")} paragraphs, a *board* with ${stepsOf("board")} overwrites, a text from ${stepsOf("sessions")}
      *sessions*, a *table* of ${stepsOf("table")} rows, and a *history* of ${stepsOf("history")} keystrokes. The usual size
      is a tenth of that, and growth is the ratio of the two CPU times. ${TABS} tabs open and reconnect together. A turn
      is the CPU time for which the event loop serves no other user, and the bystander reads a short note as Markdown.
      Each figure is the worst among the documents. The conflict is an edit of a removed object, which
      [needs the most memory](guides/capacity-planning.md).`,
  },
  {
    name: "till",
    title: "A till",
    question: "Does a patch cost more in a large record?",
    method: (
      till,
    ) => `A stock record has a key for each movement, and the earlier ones are imported in one request. After
      a warm-up on another record, a [collection](guides/collections.md) adds ${till.option("sales")} movements, and waits
      until a daemon has saved each. The till runs in Node.js, without an offline store. An import can include the start
      of a worker thread.`,
  },
  {
    name: "rules",
    title: "Validation rules",
    question: "What does a rule add to a write?",
    method: (rules) => `An embedded peer takes turns at ${rules.option("writes")} writes with and without a
      [rule](guides/validation.md). The figures are medians of the CPU time per write. Records are checked with Zod.
      The rule for the board is trivial, so that only the peer's own work counts.`,
  },
  {
    name: "stream",
    title: "Streamed writes",
    question: "What does it cost to stream a language model's answer into a document?",
    method: (stream) => `Markdown arrives at 50 tokens per second, with four characters in each token, for
      ${stream.option("seconds")} s in each row. An embedded peer takes one stream at a time. For the last two rows,
      ${stream.option("streams")} streams write over HTTP into long documents of a daemon, while a user types in another one.`,
  },
  {
    name: "records",
    title: "Records in the browser",
    question: "How quickly does an offline application load its data?",
    method: (
      records,
    ) => `A page in Chromium reads ${records.option("records")} records of ${records.option("recordBytes")}
      bytes and draws the first 100. Times run from the navigation until the table is painted, in a browser that has just
      started. The first sync stores the records in IndexedDB. For the offline start, the server is unreachable. Then
      ${records.option("changes")} records change, and the page returns at a server that it has never used; that row counts
      the bytes in both directions. PouchDB only pulls, in batches of ${records.option("batch")}, and its second server is a
      second database.`,
  },
  {
    name: "lines",
    title: "Poor lines",
    question: "Does a site catch up over a slow or unreliable line?",
    method: (
      lines,
    ) => `A new site fetches records of about 400 bytes from an office, through a TCP relay that limits the
      rate and adds delay. The line that drops and the shop's line have 200 kbit/s and a round trip of 200 ms. Each ship
      uploads 2 MB at 32 kbit/s. The ships and the slowest line have a round trip of 600 ms. Yarrow's links use TLS.
      CouchDB ${lines.option("couchDbVersion")} replicates continuously with its default settings and without TLS.
      "Unfinished" means that the records had not arrived after ${lines.option("limitSeconds")} s. These transfers mostly
      wait, so they run beside each other and beside the next workload.`,
  },
  {
    name: "traffic",
    title: "Traffic on a metered line",
    question: "How much of a data plan does a site use?",
    method: (
      traffic,
    ) => `An office and a site run in two network namespaces, joined by a line that loses no packets. The
      figures are IP bytes in both directions together, with TLS for Yarrow and without it for CouchDB. The first sync
      carries ${traffic.option("records")} records of about 400 bytes. Daily figures are extrapolated from
      ${traffic.option("idleSeconds")} s on a link that has settled. A period in which a new connection opens is measured
      again, up to three times. The figures thus omit the handshake of about 7 KB with which an unmetered link checks its address
      every five minutes or so. CouchDB connects in every idle period, so its figures include that. The first column uses
      [\`--metered\`](guides/slow-networks.md).`,
  },
  {
    name: "office",
    title: "One office with many sites",
    question: "What do many sites cost the peer that they dial?",
    method: (
      office,
    ) => `${office.option("sites")} metered sites dial one daemon. The sites are real peers that share one
      process and do not sync each write to disk. CPU use, as a share of one core, and memory are those of the office. The
      time is the longest that one of five changes took to reach every site. The mostly idle servers of the previous
      workload may still be running.`,
  },
  {
    name: "growth",
    title: "Many documents",
    question: "How do memory, initial sync and backups grow with the data?",
    method:
      () => `A peer starts on a folder of documents that each hold one line of text, and its memory is read 5 s after
      it listens. Then an empty peer fetches all documents, and the first peer is backed up and restored into a new folder.
      Each time includes the start of the process.`,
  },
  {
    name: "site",
    title: "A million records",
    question: "Which everyday costs grow with the number of records?",
    method: (
      site,
    ) => `One daemon is filled with records of ${site.option("recordBytes")} bytes, and has an index on their
      date. At each size it stops cleanly and starts again. Changes and finds are the medians of ${site.option("requests")}
      requests over HTTP, one at a time. A new device then selects the newest ${site.option("selected")} records by a range
      of dates. The backup, \`yarrow verify\` and the initial sync of an empty peer include the start of their processes.`,
  },
  {
    name: "second-year",
    title: "The second year",
    question: "Which costs grow with the age of a peer or a device?",
    method: (
      year,
    ) => `A daemon has tokens, authors, queries with an index, a rule, \`load\` and \`store\`, a webhook, backups, a linked
      second peer, and an archive in a folder that keeps ${ARCHIVE_KEEP_DAYS} days. A device runs Yarrow's client with the SQLite store in
      its own process. Both run on Node.js ${year.option("versions")}. Each event at the peer has a new user and a new connection.

      Between the two measured days, ${year.option("days")} days pass on the clocks of these processes. Each kind of event has
      ${year.option("rounds")} × ${year.option("events")} events in that time, in separate rounds. So this is an old installation, and not a large one. Each measured day
      begins with a restart, and has ${year.option("samples")} events of each kind, one at a time. The peer's bytes are those that it reads and
      writes in files and sockets until it has answered. The device's bytes are those that it moves to and from its store.

      The retained heap is what a round adds after a garbage collection, and the table has the median round. It covers the main thread and the
      threads of the archive and the query index, without compiled code. The last row shows how much
      a figure varies without any event. The figures include bounded caches that are still filling: with \`store\` and a webhook, the peer remembers the rows of
      its latest documents and their deliveries, and a device remembers the records that have left its selections.

      Some costs grow for a reason. A page keeps the client id of every session that has edited it. A deleted name keeps its markers, because another
      peer can be offline for any time. Its author entries, its files and the revision of its row stay until it is erased. A device keeps its copy of each document that it has opened.`,
  },
  {
    name: "spaces",
    title: "Many spaces",
    question: "What does an idle space cost?",
    method: (
      spaces,
    ) => `Each of ${spaces.option("spaces")} idle spaces has one document, an archive in a folder, and a link
      to a second daemon. CPU use is measured soon after a restart, while Node.js still compiles the code of the
      periodic work. For the second table, one daemon follows as many empty spaces of another, directly and with
      \`--metered\` through a proxy.`,
  },
  {
    name: "service",
    title: "A hosted service",
    question: "What does a space for each tenant cost under load?",
    method: (service) => `Three linked daemons host the same spaces. The tabs have documents of 44 KB open, each
      document once on every daemon. A tenth of the tabs type and move their cursors. A backend patches small records and
      reads pages of 2 KB as Markdown, at all daemons in turn. The documents are spread evenly over the spaces, and the rates
      are those of the whole service. The figures cover ${service.option("seconds")} s after a warm-up of
      ${service.option("warmUp")} s. A keystroke is timed until it reaches a tab on another daemon.`,
  },
  {
    name: "service-limited",
    title: "A hosted service with little memory",
    question: "Do many busy spaces fit into a small container?",
    method: (service) => `The load of [the hosted service](#a-hosted-service) runs for ${service.option("seconds")} s.
      Each daemon is told that it has ${service.option("memory")} MiB, and has the heap limit and the allocator settings of
      such a container. The system does not enforce the limit, so the peak shows whether the daemon would fit.`,
  },
  {
    name: "files",
    title: "Large files",
    question: "Does an upload disturb users who type?",
    method: (
      files,
    ) => `A file of ${files.option("mebibytes")} MiB is added to one of two linked peers, while a user types
      there every 50 ms and another reads at the second peer. Extra memory is the peak above the size before the upload.
      The second disk figure is taken after compaction. The file is then added again while the link's rate is limited.`,
  },
  {
    name: "repair",
    title: "Repairing a damaged database",
    question: "How long does a repair take, and how much does the peer fetch afterwards?",
    method: (repair) => `A database has ${repair.option("documents")} documents of 44 KB. After a backup,
      ${repair.option("damagedPages")} random pages are overwritten with zeros, and \`yarrow repair\` runs on the stopped peer.
      The peer then starts, and fetches what it has lost from an intact peer over a link without compression.`,
  },
  {
    name: "start",
    title: "Starting a server",
    question: "What does an empty server cost?",
    method: (start) => `Each server starts on an empty data folder. Yarrow runs from a packed install, as the daemon and
      embedded with \`createPeer\`. CPU time and memory are read 1 s after the server listens, and are the medians of
      ${start.option("rounds")} starts.`,
  },
];

export function linkTo({ title }: Section): string {
  return `[${title}](#${title.toLowerCase().replaceAll(" ", "-")})`;
}

function describeDevices(devices: Figures): string {
  const scale = devices.size("scale");
  const { selections, list } = LOADS;
  return `Each device follows one [collection](guides/collections.md), with a token of its own. An *idle* device has its own prefix. With
    *a selection each*, the devices select ${selections.records} records each from one prefix by an indexed field, and a backend changes
    ${formatCell(scaled(selections, scale).writesPerSecond)} records per second. With *one list*, all follow the same ${list.records} records, of which
    ${list.writesPerSecond} change per second. In both loads, one more record of the prefix is deleted every second, and one gets a conflict.
    The delay runs from the start of a write to each device that it concerns. These devices are simulated: they
    send the client's requests with its pauses and timeouts, but decode nothing.

    The *editors* use Yarrow's client. Two tabs share a page, one tab in ten types five keys per second, and each also lists the pages of its
    team of ${TEAM_TABS} tabs. Their delay is that of a keystroke. Each steady load starts a new peer, and is measured for
    ${devices.option("seconds")} s after a warm-up of ${devices.option("warmUp")} s.

    In a *failover*, one of two peers is stopped, and its devices move to the other. They follow one list of
    ${formatCell(scaled(LOADS["list-failover"], scale).records)} records, or a selection each. A device is back when it has a change that was made after the stop. Meanwhile,
    a user of the remaining peer saves records. *Faults* are failed writes, changes that were missing ${DRAIN_MS / 1_000} s after the last write, and
    devices that were not back after ${RETURN_MS_MAX / 1_000} s.

    Two loads are repeated in other setups. With *TLS*, the peers terminate it themselves. With *${SPACES} spaces*, each space has its own list and an equal
    share of the devices and writes. An *embedded* peer asks an \`authorize\` function instead of verifying tokens.`;
}

/** The larger size of an awkward document. */
function stepsOf(document: string): string {
  return formatCell(10 * SHAPES[document]!.steps);
}
