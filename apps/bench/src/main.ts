/** `npm run bench -- <command>`. Exit codes: 0 success, 1 a check failed, 2 usage error or cannot run here. */
import { basename, join } from "node:path";
import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { type AgainstOptions, runAgainst } from "./against/against.ts";
import { type AgeingOptions, runAgeing } from "./ageing/ageing.ts";
import { ARCHIVED_DOCUMENTS, type ArchiveOptions, runArchive } from "./archive.ts";
import { runAuthors } from "./authors.ts";
import { type BackupOptions, runBackup } from "./backup.ts";
import { chaosResult, runChaos } from "./chaos.ts";
import { type CompareOptions, resultNameOf, runComparison, selectRows } from "./compare/compare.ts";
import { ROWS } from "./compare/rows.ts";
import { runContent } from "./content.ts";
import { runDocuments } from "./documents.ts";
import { failoverResult, runFailover } from "./failover.ts";
import { type FanoutOptions, runFanout } from "./fanout.ts";
import { runLag } from "./lag.ts";
import { type DeletionOptions, runDeletion } from "./deletion.ts";
import { type FilesOptions, runFiles } from "./files.ts";
import { runFolders } from "./folders.ts";
import { runGossip } from "./gossip.ts";
import { type IndexingOptions, runIndexing } from "./indexing.ts";
import { type IngestOptions, runIngest } from "./ingest.ts";
import { LINKS_PARTS, type LinksOptions, runLinks } from "./links/links.ts";
import { describeMachine } from "./machine.ts";
import { runMembership } from "./membership.ts";
import { moveSpaceResult, runMoveSpace } from "./move-space/move-space.ts";
import { runSplit, splitResult } from "./move-space/split.ts";
import { runMoves } from "./move/moves.ts";
import { runOrder } from "./order.ts";
import { assertBuilt, endAllProcesses } from "./processes.ts";
import { type Progress, makeProgress } from "./progress.ts";
import { RESULTS, placesIn, writeReport } from "./report.ts";
import { type QueryRunOptions, runQueries } from "./query.ts";
import { type Result, isGood, publish } from "./results.ts";
import { runGrowth } from "./growth.ts";
import { runSimulation } from "./simulation.ts";
import { type SizeOptions, runSize } from "./size/size.ts";
import { slowDiskEnvironment } from "./slow-disk.ts";
import { SPACES_ROWS, type SpacesOptions, runSpaces } from "./spaces/spaces.ts";
import { runStart } from "./start.ts";
import { stormResult } from "./storm/judge.ts";
import { runStorm } from "./storm/storm.ts";
import { readTrace } from "./trace-format.ts";
import { type ReconnectOptions, runReconnect } from "./reconnect.ts";
import { type StrangersOptions, runStrangers } from "./strangers.ts";
import { runTrace, traceResult } from "./trace.ts";

const EXAMPLES = `
Examples:
  npm run bench -- compare
  npm run bench -- against main --quick
  BENCH_BUILD=../other-clone npm run bench -- compare --only day --servers yarrow --tabs 3000
  npm run bench -- trace path/to/friendsforever.json.gz
  npm run bench -- chaos --kills 200 --seed 7
  npm run bench -- --slow-disk 5 order
  npm run bench -- failover --kills 200 --copies 2
  npm run bench -- fanout --runs 5 --json apps/bench/results/fanout.json
  npm run bench -- size --cache /var/tmp/folders
  npm run bench -- all --quick

Each command starts its own servers on loopback, in temporary folders, and stops them afterwards.
Run one command at a time, or they will distort each other's results.`;

/** The sizes that `--small` uses. */
const SMALL = {
  gossip: { peers: [10, 50], seconds: 2 },
  membership: { peers: 100 },
  size: { documents: 20_000, streamed: 20_000 },
  growth: { documents: [1, 20_000], starts: 1 },
  simulation: { hours: 1, severeHours: 1 },
  storm: { peers: 5, minutes: 1, rate: 40 },
} as const;

/** If set, each result is saved here as `<workload>.json`. */
let resultsFolder: string | undefined;

const program = new Command("bench")
  .description("Measure Yarrow's performance and fault tolerance, and compare it with other servers.")
  .option("--json <file>", "also write the result, with machine, versions and commit, as JSON")
  .option("--slow-disk <ms>", "add this time to every disk sync of the servers (needs Linux and cc)", count)
  .hook("preAction", (root) => {
    const { slowDisk } = root.opts<{ slowDisk?: number }>();
    if (slowDisk !== undefined) Object.assign(process.env, slowDiskEnvironment(slowDisk));
  })
  .addHelpText("after", EXAMPLES)
  .showHelpAfterError()
  .exitOverride();

program
  .command("trace <file>")
  .description("replay a recorded trace through a chain of three peers, then add a fourth")
  .option("--random-ids", "use random client ids (the text converges, but differs from the recording)")
  .action(async (file: string, options: { randomIds?: boolean }) => {
    const trace = await readTrace(file);
    await conclude("trace", async (progress) => {
      const chosen = { trace, randomIds: options.randomIds ?? false, progress };
      const result = traceResult(await runTrace(chosen), chosen);
      return { ...result, options: { ...result.options, file: basename(file) } };
    });
  });

program
  .command("chaos")
  .description("kill -9 peers while clients write, and check that no acknowledged edit is lost")
  .option("--kills <n>", "number of kills", count, 200)
  .option("--every <ms>", "time between two kills", count, 300)
  .option("--clients <n>", "number of clients", count, 8)
  .option("--peers <n>", "peers in the mesh", count, 3)
  .option("--seed <n>", "random seed for the kills (default: random)", count)
  .action(async (chosen: { kills: number; every: number; clients: number; peers: number; seed?: number }) => {
    const { every: everyMs, ...rest } = chosen;
    await conclude("chaos", async (progress) => {
      const options = { ...rest, everyMs, progress };
      return chaosResult(await runChaos(options), options);
    });
  });

program
  .command("failover")
  .description("kill -9 a primary after an acknowledgement, discard its disk, and promote a follower")
  .option("--kills <n>", "number of kills", count, 200)
  .option("--copies <n>", "other peers that must have an edit before it is acknowledged", count, 2)
  .option("--followers <n>", "followers of the primary", count, 2)
  .option("--seed <n>", "random seed for the kills (default: random)", count)
  .action(async (chosen: { kills: number; copies: number; followers: number; seed?: number }) => {
    await conclude("failover", async (progress) => {
      const options = { ...chosen, progress };
      return failoverResult(await runFailover(options), options);
    });
  });

program
  .command("against <commit>")
  .description("compare this build with a commit, or with the folder of a built checkout (about 12 minutes)")
  .option("--quick", "make two runs instead of six, with a smaller catch-up (about 3 minutes)")
  .option("--only <list>", "run only some of: day, ingest, catch-up", words)
  .option("--runs <n>", "runs of each load for each build", positive)
  .option("--peers <n>", "peers of the working day (default: 3)", positive)
  .option("--tabs <n>", "tabs of the working day (default: 900)", positive)
  .option("--seconds <n>", "measured time of the working day; ingest takes a third of it (default: 15)", positive)
  .option("--documents <n>", "documents of the catch-up (default: 100000)", positive)
  .action(async (other: string, options: AgainstOptions) => {
    await conclude("against", (progress) => runAgainst(other, options, progress));
  });

program
  .command("compare")
  .description("compare Yarrow with @y/websocket-server, Hocuspocus and a minimal relay (up to 30 minutes)")
  .option("--only <list>", `run only some of: ${ROWS.map(({ name }) => name).join(", ")}`, words)
  .option("--servers <list>", "measure only some of: yarrow, websocket-server, hocuspocus, baseline", words)
  .option("--tabs <list>", "sizes of the working day (default: 900,3000,9000)", counts)
  .option("--seconds <n>", "measured time per server", positive)
  .option("--redis <host:port>", "use this Redis for Hocuspocus instead of starting redis-server")
  .option("--small", "run a smoke test at small sizes")
  .option(
    "--results <folder>",
    "write results and the report here (default: apps/bench/results and docs; nowhere if you choose servers, sizes or a build)",
  )
  .action(async ({ results, only, ...chosen }: CompareOptions & { results?: string; only?: string[] }) => {
    const changes = [chosen.small, chosen.servers, chosen.tabs, chosen.seconds, process.env["BENCH_BUILD"]];
    resultsFolder = results ?? (changes.every((change) => change === undefined) ? RESULTS : undefined);
    for (const row of selectRows(only)) {
      await conclude(resultNameOf(row.name), (progress) => runComparison(row, { ...chosen, progress }), chosen.small);
    }
    if (resultsFolder !== undefined) process.stdout.write(`wrote ${await writeReport(placesIn(results))}\n`);
  });

program
  .command("move-space")
  .description("move a space to another group of peers while clients type")
  .option("--tabs <n>", "tabs", count, 100)
  .option("--documents <n>", "documents", count, 50)
  .option("--peers <n>", "peers in each group", count, 3)
  .option("--pace <ms>", "time between two characters of a tab", count, 200)
  .option("--step <seconds>", "typing time after each step", positive, 5)
  .action(async (chosen: { tabs: number; documents: number; peers: number; pace: number; step: number }) => {
    const { pace: paceMs, step: stepSeconds, ...sizes } = chosen;
    const options = { ...sizes, paceMs, stepSeconds };
    await conclude("move-space", async (progress) => moveSpaceResult(await runMoveSpace(options, progress), options));
  });

program
  .command("split")
  .description("split a prefix out of a set into a space while clients type")
  .option("--documents <n>", "documents with the prefix, of which a tenth are deleted", count, 10_000)
  .option("--tabs <n>", "tabs", count, 20)
  .option("--peers <n>", "peers", count, 3)
  .action(async (options: { documents: number; tabs: number; peers: number }) => {
    await conclude("split", async (progress) => splitResult(await runSplit(options, progress), options));
  });

program
  .command("move")
  .description("migrate typing clients from y-websocket-server and Hocuspocus to Yarrow")
  .option("--tabs <n>", "tabs", count, 100)
  .option("--documents <n>", "documents", count, 50)
  .option("--pace <ms>", "time between two characters of a tab", count, 200)
  .option("--step <seconds>", "typing time after each step", positive, 10)
  .option("--from <name>", "migrate only from servers whose name contains this")
  .action(async (chosen: { tabs: number; documents: number; pace: number; step: number; from?: string }) => {
    const { pace: paceMs, step: stepSeconds, ...sizes } = chosen;
    await conclude("move", (progress) => runMoves({ ...sizes, paceMs, stepSeconds, progress }));
  });

program
  .command("fanout")
  .description("measure delivery latency to many readers, against @y/websocket-server")
  .option("--readers <n>", "readers", count, 100)
  .option("--rate <n>", "updates per second", count, 200)
  .option("--seconds <n>", "length of one run", count, 10)
  .option("--runs <n>", "runs of each server, interleaved", count, 3)
  .option("--saturated", "write as fast as the server allows, ignoring --rate")
  .option("--no-apart", "do not pin the server and clients to separate cores")
  .action(async (chosen: FanoutOptions) => {
    await conclude("fanout", (progress) => runFanout({ ...chosen, progress }));
  });

program
  .command("strangers")
  .description("measure latency and memory under a flood of failed authentication attempts")
  .option("--per-second <n>", "failed attempts per second", count, 1_000)
  .option("--readers <n>", "authenticated readers", count, 50)
  .option("--seconds <n>", "length of one turn", count, 5)
  .option("--runs <n>", "number of rounds", count, 4)
  .action(async (chosen: StrangersOptions) => {
    await conclude("strangers", (progress) => runStrangers({ ...chosen, progress }));
  });

program
  .command("reconnect")
  .description("count the calls to an application's authorize and load URLs when all tabs connect at once")
  .option("--tabs <n>", "tabs, two per user", count, 3_000)
  .option("--documents <n>", "documents", count, 300)
  .option("--delay-ms <ms>", "the application's response time", count, 20)
  .action(async (chosen: ReconnectOptions) => {
    await conclude("reconnect", () => runReconnect(chosen));
  });

program
  .command("ingest")
  .description("measure write throughput over many documents, against @y/websocket-server")
  .option("--documents <n>", "documents", count, 100)
  .option("--seconds <n>", "length of one run", count, 10)
  .option("--runs <n>", "runs of each server, interleaved", count, 3)
  .option("--window <n>", "updates that each writer keeps in flight", count, 64)
  .option("--until-rest", "also count CPU time used after the writers stop (takes minutes)")
  .action(async ({ window: windowUpdates, ...chosen }: IngestOptions & { window: number }) => {
    await conclude("ingest", (progress) => runIngest({ ...chosen, windowUpdates, progress }));
  });

program
  .command("documents")
  .description("measure memory, restart time and initial sync with many small documents")
  .option("--count <n>", "documents", count, 10_000)
  .option("--settle <seconds>", "delay between the last client leaving and measuring memory", count, 60)
  .action(async ({ count, settle: settleSeconds }: { count: number; settle: number }) => {
    await conclude("documents", (progress) => runDocuments({ count, settleSeconds, progress }));
  });

program
  .command("query")
  .description("measure SQL queries on a follower, and their effect on the primary")
  .option("--documents <n>", "documents", count, 100_000)
  .option("--seconds <n>", "length of one phase", count, 20)
  .option("--rounds <n>", "rounds of a phase without and one with queries", count, 3)
  .option("--per-second <n>", "writes per second", count, 500)
  .option("--queries-per-second <n>", "queries per second", count, 20)
  .action(async (chosen: QueryRunOptions) => {
    await conclude("query", (progress) => runQueries({ ...chosen, progress }));
  });

program
  .command("indexing")
  .description("measure the CPU time of building the search index, for three languages")
  .option("--documents <n>", "documents of each language", count, 2_000)
  .option("--runs <n>", "rebuilds to take the median of", count, 3)
  .option("--against <folder>", "take turns with another built clone, and compare")
  .action(async (chosen: Omit<IndexingOptions, "progress">) => {
    await conclude("indexing", (progress) => runIndexing({ ...chosen, progress }));
  });

program
  .command("deletion")
  .description("measure the time to delete many documents")
  .option("--documents <n>", "documents to delete", count, 100_000)
  .option("--against <folder>", "take turns with another built clone, and compare")
  .action(async (chosen: Omit<DeletionOptions, "progress">) => {
    await conclude("deletion", (progress) => runDeletion({ ...chosen, progress }));
  });

program
  .command("files")
  .description("measure the memory, disk and delay that a large file causes")
  .option("--mebibytes <n>", "size of the file", count, 100)
  .action(async (chosen: Omit<FilesOptions, "progress">) => {
    await conclude("files", (progress) => runFiles({ ...chosen, progress }));
  });

program
  .command("folders")
  .description("check that cloned and rolled-back data folders converge")
  .action(async () => {
    await conclude("folders", (progress) => runFolders({ progress }));
  });

program
  .command("backup")
  .description("measure backup and restore of a large replica under write load")
  .option("--bytes <n>", "size of the replica", count, 1_000_000_000)
  .option("--rate <n>", "updates per second", count, 500)
  .option("--seconds <n>", "measured time before and after the backup", count, 15)
  .option("--small", "run a smoke test with 20 MB")
  .action(async ({ small = false, ...chosen }: BackupOptions & { small?: boolean }) => {
    const options = small ? { ...chosen, bytes: 20_000_000 } : chosen;
    await conclude("backup", (progress) => runBackup({ ...options, progress }), small);
  });

program
  .command("archive")
  .description("measure archive writes, point-in-time reads and a full restore")
  .option("--documents <list>", "numbers of documents", counts, ARCHIVED_DOCUMENTS)
  .option("--cache <folder>", "use the data folders that `size --cache` keeps")
  .option("--small", "run a smoke test with 10,000 documents")
  .action(async ({ small = false, ...chosen }: ArchiveOptions & { small?: boolean }) => {
    const size = small ? { documents: [10_000] } : chosen;
    await conclude("archive", (progress) => runArchive({ ...size, progress }), small);
  });

program
  .command("lag")
  .description("measure replication lag along a chain of four followers, and check the lag they report")
  .option("--rate <n>", "updates per second", count, 100)
  .option("--seconds <n>", "length of the steady phase", count, 20)
  .option("--small", "run a smoke test of 2 seconds")
  .action(async ({ rate, seconds, small = false }: { rate: number; seconds: number; small?: boolean }) => {
    await conclude("lag", (progress) => runLag({ rate, seconds: small ? 2 : seconds, progress }), small);
  });

program
  .command("authors")
  .description("measure the CPU time that --authors adds to typing")
  .option("--typists <n>", "users, each in their own document", count, 100)
  .option("--seconds <n>", "length of the measurement", count, 30)
  .action(async (chosen: { typists: number; seconds: number }) => {
    await conclude("authors", (progress) => runAuthors({ ...chosen, progress }));
  });

program
  .command("spaces")
  .description("measure many spaces in one daemon, and two groups of peers (3 minutes, Linux only)")
  .option("--only <list>", `run only some of: ${Object.keys(SPACES_ROWS).join(", ")}`, words)
  .option("--spaces <n>", "spaces in the idle and busy rows; the others use a quarter", count, 100)
  .option("--seconds <n>", "measured time per daemon", positive, 8)
  .action(async (chosen: SpacesOptions) => {
    await conclude("spaces", (progress) => runSpaces({ ...chosen, progress }));
  });

program
  .command("gossip")
  .description("simulate update propagation, with packet loss and peer crashes")
  .option("--peers <list>", "sizes of the mesh", counts, [10, 100, 1_000])
  .option("--seconds <n>", "simulated seconds of each phase that are measured", count, 6)
  .option("--seed <n>", "random seed", count, 1)
  .option("--small", "run a smoke test with 10 and 50 peers")
  .action(async ({ small = false, ...chosen }: { peers: number[]; seconds: number; seed: number; small?: boolean }) => {
    await conclude("gossip", (progress) => runGossip({ ...chosen, ...(small ? SMALL.gossip : {}), progress }), small);
  });

program
  .command("content")
  .description("measure reading and writing 100 KB and 1 MB of Markdown over HTTP")
  .option("--runs <n>", "runs to take the median of", count, 5)
  .action(async ({ runs }: { runs: number }) => {
    await conclude("content", (progress) => runContent({ runs, progress }));
  });

program
  .command("ageing")
  .description(
    "compare a store after ten years of use with a new one, and measure typing during compaction (Linux only)",
  )
  .option("--months <n>", "months of use", count, 120)
  .option("--idle-seconds <n>", "measured time of the idle peers", count, 60)
  .action(async (chosen: Omit<AgeingOptions, "progress">) => {
    await conclude("ageing", (progress) => runAgeing({ ...chosen, progress }));
  });

program
  .command("size")
  .description("measure repair, memory, start-up and initial sync with a million documents")
  .option("--documents <n>", "documents of the two replicas", count, 1_000_000)
  .option("--streamed <n>", "documents in the initial sync (default: a quarter of --documents)", count)
  .option("--cache <folder>", "keep generated data folders here and reuse them")
  .option("--small", "run a smoke test with 20,000 documents")
  .action(async ({ small = false, ...chosen }: SizeOptions & { small?: boolean }) => {
    await conclude("size", (progress) => runSize({ ...chosen, ...(small ? SMALL.size : {}), progress }), small);
  });

program
  .command("storm")
  .description("inject network faults and kill -9 while clients write, and check convergence")
  .option("--peers <n>", "peers, each with two clients", count, 12)
  .option("--minutes <n>", "length of the storm", positive, 10)
  .option("--rate <n>", "updates per second, of all clients together", count, 100)
  .option("--small", "run a smoke test with 5 peers for 1 minute")
  .option("--seed <n>", "random seed for the faults (default: random)", count)
  .action(async (chosen: { peers: number; minutes: number; rate: number; small?: boolean; seed?: number }) => {
    const { small = false, ...options } = chosen;
    const sizes = small ? SMALL.storm : {};
    const run = async (progress: Progress) => stormResult(await runStorm({ ...options, ...sizes, progress }));
    await conclude("storm", run, small);
  });

program
  .command("membership")
  .description("simulate discovery among a thousand peers, with crashes and network outages")
  .option("--peers <n>", "peers", count, 1_000)
  .option("--unreachable <percent>", "share of peers that accept no connections", count, 10)
  .option("--seed <n>", "random seed", count, 1)
  .option("--small", "run a smoke test with 100 peers")
  .action(
    async ({ small = false, ...chosen }: { peers: number; unreachable: number; seed: number; small?: boolean }) => {
      const options = small ? { ...chosen, ...SMALL.membership } : chosen;
      await conclude("membership", (progress) => Promise.resolve(runMembership({ ...options, progress })), small);
    },
  );

program
  .command("order")
  .description("check that each write is synced before it is echoed (needs strace)")
  .option("--writes <n>", "writes", count, 100)
  .action(async ({ writes }: { writes: number }) => {
    const conclusion = await conclude("order", (progress) => runOrder({ writes, progress }));
    if (conclusion !== undefined) return;
    process.stderr.write(
      "order: strace is missing or not permitted, so nothing was checked. On Debian: apt-get install strace\n",
    );
    process.exitCode = 2;
  });

program
  .command("start")
  .description("compare the cost of starting a peer from a packed install with that of Hocuspocus")
  .option("--rounds <n>", "starts of each server", count, 9)
  .action(async ({ rounds }: { rounds: number }) => {
    await conclude("start", (progress) => runStart({ rounds, progress }));
  });

program
  .command("records")
  .description("load a collection in Chromium, and compare it with PouchDB if couchdb is on the PATH")
  .option("--records <n>", "records in the collection", count, 20_000)
  .action(async ({ records }: { records: number }) => {
    // Only this workload needs Playwright, which is slow to load.
    const { runRecords } = await import("./records/records.ts");
    await conclude("records", (progress) => runRecords({ records, progress }));
  });

program
  .command("links")
  .description("replicate over poor and metered lines, beside CouchDB if couchdb is on the PATH")
  .option("--sites <n>", "metered sites of one office", count, 200)
  .addOption(new Option("--only <part>", "run one part").choices(LINKS_PARTS))
  .action(async (options: Omit<LinksOptions, "progress">) => {
    await conclude("links", (progress) => runLinks({ ...options, progress }));
  });

program
  .command("all")
  .description("run the small-cluster workloads in turn (see also compare)")
  .option("--quick", "run a smoke test at small sizes")
  .option("--results <folder>", "write each result as JSON into this folder")
  .action(async ({ quick = false, results }: { quick?: boolean; results?: string }) => {
    resultsFolder = results;
    await runAll(quick);
  });

program
  .command("report")
  .description("generate docs/BENCHMARKS.md and its charts from apps/bench/results")
  .option("--results <folder>", "read results from this folder and write the report there")
  .action(async ({ results }: { results?: string }) => {
    process.stdout.write(`wrote ${await writeReport(placesIn(results))}\n`);
  });

program
  .command("growth")
  .description("measure resource use as the number and size of documents grow")
  .option("--documents <list>", "numbers of documents", counts, [100, 100_000, 250_000, 500_000, 1_000_000])
  .option("--cache <folder>", "use the data folders that `size --cache` keeps")
  .option("--small", "run a smoke test with 1 and 20,000 documents")
  .action(async ({ small = false, ...chosen }: { documents: number[]; cache?: string; small?: boolean }) => {
    const options = small ? { ...chosen, ...SMALL.growth } : chosen;
    await conclude("growth", (progress) => runGrowth({ ...options, progress }), small);
  });

program
  .command("simulation")
  .description("run the simulator and record its counters for the report")
  .option("--hours <n>", "hours", count, 1_000)
  .option("--severe-hours <n>", "hours with more faults", count, 100)
  .option("--seed <n>", "the first seed", count, 1)
  .option("--small", "run a smoke test with one hour of each kind")
  .action(
    async ({ small = false, ...chosen }: { hours: number; severeHours: number; seed: number; small?: boolean }) => {
      const options = small ? { ...chosen, ...SMALL.simulation } : chosen;
      await conclude("simulation", (progress) => runSimulation({ ...options, progress }), small);
    },
  );

for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.once(signal, () => void endAllProcesses().finally(() => process.exit(130)));
}

try {
  await program.parseAsync();
} catch (error) {
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 2;
  else {
    process.stderr.write(`\nbench: ${error instanceof Error ? error.message : String(error)}\n`);
    if (error instanceof Error && error.cause instanceof Error)
      process.stderr.write(`  because: ${error.cause.message}\n`);
    process.exitCode = 1;
  }
} finally {
  await endAllProcesses();
}

async function runAll(quick: boolean): Promise<void> {
  const short = quick ? { seconds: 2, runs: 1 } : {};
  const chaos = { kills: quick ? 20 : 200 };
  await conclude("folders", (progress) => runFolders({ progress }));
  await conclude("backup", (progress) => runBackup({ bytes: quick ? 20_000_000 : 1_000_000_000, progress }));
  await conclude("archive", (progress) => runArchive({ ...(quick ? { documents: [10_000] } : {}), progress }));
  await conclude("lag", (progress) => runLag({ seconds: quick ? 2 : 20, progress }));
  await conclude("chaos", async (progress) => chaosResult(await runChaos({ ...chaos, progress }), chaos));
  const failover = { kills: quick ? 5 : 200, copies: 2 };
  await conclude("failover", async (progress) =>
    failoverResult(await runFailover({ ...failover, progress }), failover),
  );
  await conclude("fanout", (progress) => runFanout({ ...short, progress }));
  await conclude("fanout", (progress) => runFanout({ ...short, saturated: true, progress }));
  await conclude("ingest", (progress) => runIngest({ ...short, progress }));
  await conclude("documents", (progress) =>
    runDocuments({ ...(quick ? { count: 500, settleSeconds: 1 } : {}), progress }),
  );
  const order = await conclude("order", (progress) => runOrder({ progress }));
  if (order === undefined) process.stderr.write("order: skipped, because strace is missing or not permitted\n");
}

/** Runs a workload, publishes its result, and sets the exit code if a check failed. */
async function conclude<T extends Result | undefined>(
  title: string,
  run: (progress: Progress) => Promise<T>,
  small = false,
): Promise<T> {
  assertBuilt();
  const machine = describeMachine();
  const progress = makeProgress(title);
  const result = await run(progress);
  progress.end();
  if (result === undefined) return result;
  const { json, slowDisk } = program.opts<{ json?: string; slowDisk?: number }>();
  const slowed = slowDisk === undefined ? {} : { summary: `${result.summary}, with ${slowDisk} ms added to each sync` };
  const marked = { ...result, ...slowed, ...(small ? { small } : {}) };
  await publish(marked, machine, resultsFolder === undefined ? json : join(resultsFolder, `${result.workload}.json`));
  if (!isGood(result)) process.exitCode = 1;
  return result;
}

function positive(text: string): number {
  const value = Number(text);
  if (!Number.isFinite(value) || value <= 0) throw new InvalidArgumentError("Give a number above 0.");
  return value;
}

function words(text: string): string[] {
  return text.split(",");
}

function counts(text: string): number[] {
  return text.split(",").map(count);
}

function count(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 0) throw new InvalidArgumentError("Give a whole number, 0 or more.");
  return value;
}
