/** `npm run bench -- <command>`. Exit codes: 0 success, 1 a check failed, 2 usage error or cannot run here. */
import { basename } from "node:path";
import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { type AgainstOptions, runAgainst } from "./workloads/against/against.ts";
import { type AgeingOptions, runAgeing } from "./workloads/ageing/ageing.ts";
import { ARCHIVED_DOCUMENTS, type ArchiveOptions, runArchive } from "./workloads/archive.ts";
import { type AwkwardOptions, runAwkward } from "./workloads/awkward/awkward.ts";
import { type BackendOptions, runBackend } from "./workloads/backend/backend.ts";
import { chaosResult, runChaos } from "./faults/chaos/chaos.ts";
import { type CompareOptions, runComparison, selectRows } from "./workloads/compare/compare.ts";
import { ROWS } from "./workloads/compare/rows.ts";
import { type ConflictsOptions, runConflicts } from "./workloads/conflicts.ts";
import { type DepartureOptions, runDeparture } from "./workloads/departure.ts";
import { SETUPS as DEVICE_SETUPS } from "./workloads/devices/deployment.ts";
import { type DevicesOptions, LOADS, runDevices } from "./workloads/devices/devices.ts";
import { failoverResult, runFailover } from "./faults/failover.ts";
import { type FeaturesOptions, SETUPS, runFeatures } from "./workloads/features/features.ts";
import { runLag } from "./workloads/lag.ts";
import { type FilesOptions, runFiles } from "./workloads/files.ts";
import { type RepairOptions, runRepair } from "./workloads/repair.ts";
import { type FindOptions, runFind } from "./workloads/find/find.ts";
import { runFolders } from "./faults/folders.ts";
import { runGossip } from "./faults/mesh/gossip.ts";
import { LINKS_PARTS, type LinksOptions, runLinks } from "./workloads/links/links.ts";
import { describeMachine } from "./measuring/machine.ts";
import { type MarkdownOptions, runMarkdown } from "./workloads/markdown.ts";
import { runMembership } from "./faults/mesh/membership.ts";
import { moveSpaceResult, runMoveSpace } from "./faults/move-space/move-space.ts";
import { runSplit, splitResult } from "./faults/move-space/split.ts";
import { runMoves } from "./faults/move/moves.ts";
import { type NewInstanceOptions, runNewInstance } from "./workloads/new-instance/new-instance.ts";
import { runOrder } from "./faults/order.ts";
import { assertBuilt, endAllProcesses } from "./servers/processes.ts";
import { type Progress, makeProgress } from "./output/progress.ts";
import type { PhoneOptions } from "./workloads/records/phone.ts";
import { GOAL_PLAN, PLAN } from "./report/plan.ts";
import { writeReport } from "./report/report.ts";
import { type GoalsOptions, runGoals } from "./report/run-goals.ts";
import { type RunOptions, runAll } from "./report/run.ts";
import { type Result, isGood, publish } from "./output/results.ts";
import { runGrowth } from "./workloads/growth.ts";
import { EVENTS } from "./workloads/second-year/events.ts";
import { type SecondYearOptions, runSecondYear } from "./workloads/second-year/second-year.ts";
import { runSite } from "./workloads/site.ts";
import { type SizeOptions, runSize } from "./workloads/size/size.ts";
import { slowDiskEnvironment } from "./servers/slow-disk.ts";
import { OVERHEADS, type OverheadsOptions, runOverheads } from "./workloads/spaces/overheads.ts";
import { type ServiceOptions, runService } from "./workloads/spaces/service.ts";
import { SPACES_ROWS, type SpacesOptions, runSpaces } from "./workloads/spaces/spaces.ts";
import { runStart } from "./workloads/start.ts";
import { watchStolenTime } from "./measuring/stolen-time.ts";
import { stormResult } from "./faults/storm/judge.ts";
import { type RulesOptions, runRules } from "./workloads/rules.ts";
import { runStorm } from "./faults/storm/storm.ts";
import { type StreamOptions, runStream } from "./workloads/stream.ts";
import { readTrace } from "./faults/trace-format.ts";
import { type StrangersOptions, runStrangers } from "./faults/strangers.ts";
import { runTrace, traceResult } from "./faults/trace.ts";
import { runTill } from "./workloads/till.ts";
import { type WearOptions, runWear } from "./workloads/wear.ts";
import { runWhiteboard } from "./workloads/whiteboard.ts";

const EXAMPLES = `
Examples:
  npm run bench -- all
  npm run bench -- all --only day-cluster
  npm run bench -- goals --tabs 600,1500 --records 2000
  npm run bench -- against main --quick
  BENCH_BUILD=../other-clone npm run bench -- compare --only day --servers yarrow --tabs 3000
  npm run bench -- trace path/to/friendsforever.json.gz
  npm run bench -- chaos --kills 200 --seed 7
  npm run bench -- --slow-disk 5 order
  npm run bench -- failover --kills 200 --copies 2
  npm run bench -- size --cache /var/tmp/folders

Each command starts its own servers on loopback, in temporary folders, and stops them afterwards.
Run one command at a time, or they will distort each other's results.`;

/** The sizes that `--small` uses. */
const SMALL = {
  gossip: { peers: [10, 50], seconds: 2 },
  membership: { peers: 100 },
  size: { documents: 20_000, streamed: 20_000 },
  growth: { documents: [1, 2_000] },
  storm: { peers: 5, minutes: 1, rate: 40 },
} as const;

/** If a virtual machine's host takes more than 1 % of the CPU time, that alone can determine a 99th percentile. */
const STOLEN_SHARE_MAX = 0.01;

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
  .command("all")
  .description("measure the published results, and generate the manual's figures from them")
  .option("--only <list>", `repeat only some of: ${PLAN.map(({ name }) => name).join(", ")}`, words)
  .option("--resume", "measure only the missing results; the saved ones must be of these sources and this processor")
  .option("--minutes <n>", "stop after this time", positive, 150)
  .option("--out <folder>", "write the results and pages here instead of into the repository")
  .option("--small", "run a smoke test at small sizes (needs --out)")
  .action(async (options: RunOptions) => {
    assertBuilt();
    const missing = await runAll(options);
    if (missing.length > 0) {
      process.stderr.write(`Some results were not measured. Repeat the command with --only ${missing.join(",")}\n`);
      process.exitCode = 1;
    }
    await writeReport(options.out);
  });

program
  .command("goals")
  .description("measure the ratios to a minimal relay, Hocuspocus and CouchDB, and print them beside their goals")
  .option("--only <list>", `measure only some of: ${GOAL_PLAN.map(({ name }) => name).join(", ")}`, words)
  .option("--tabs <list>", "a moderate and a large size of the working day", counts, [900, 3_000])
  .option("--warm-up <list>", "seconds of typing before the runs, at each size", counts, [30, 10])
  .option("--seconds <n>", "measured time of each of the three runs", positive, 5)
  .option("--records <n>", "records that are created in bulk", count, 5_000)
  .option("--spaces <n>", "idle spaces", count, 100)
  .option("--conflicts <n>", "conflicts that are dismissed", count, 10_000)
  .action(async (options: GoalsOptions) => {
    assertBuilt();
    const missing = await runGoals(options);
    if (missing.length > 0) throw new Error(`These results were not measured: ${missing.join(", ")}.`);
  });

program
  .command("report")
  .description("generate the manual's figures from the saved results")
  .option("--out <folder>", "use the folder of `all --out` instead of the repository")
  .action(({ out }: { out?: string }) => writeReport(out));

program
  .command("compare")
  .description("compare Yarrow with @y/websocket-server, Hocuspocus and a minimal relay")
  .option("--only <list>", `run only some of: ${ROWS.map(({ name }) => name).join(", ")}`, words)
  .option("--servers <list>", "measure only some of: yarrow, websocket-server, hocuspocus, relay", words)
  .option("--tabs <list>", "sizes of the working day (default: 900,3000)", counts)
  .option("--seconds <n>", "measured time per server and run", positive)
  .option("--runs <n>", "report the median of this many runs of the working day (default: 1)", positive)
  .option("--warm-up <list>", "type for these seconds first, at each size, and report them separately", counts)
  .option("--give-up <ms>", "skip the larger sizes for a server whose 99th percentile exceeds this", positive)
  .option("--small", "run a smoke test at small sizes")
  .action(async ({ only, ...chosen }: CompareOptions & { only?: string[] }) => {
    for (const row of selectRows(only))
      await conclude(row.name, (progress) => runComparison(row, { ...chosen, progress }), chosen.small);
  });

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
  .description("compare this build with a commit, or with the folder of a built checkout (about 17 minutes)")
  .option("--quick", "make two runs instead of six, with fewer documents (about 4 minutes)")
  .option("--only <list>", "run only some of: day, ingest, catch-up, bulk", words)
  .option("--runs <n>", "runs of each load for each build", positive)
  .option("--peers <n>", "peers of the working day (default: 3)", positive)
  .option("--tabs <n>", "tabs of the working day (default: 900)", positive)
  .option("--seconds <n>", "measured time of the working day; ingest takes a third of it (default: 15)", positive)
  .option("--documents <n>", "documents of the catch-up; bulk creates half as many (default: 100000)", positive)
  .action(async (other: string, options: AgainstOptions) => {
    await conclude("against", (progress) => runAgainst(other, options, progress));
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
  .command("rules")
  .description("measure the processor time that validation rules add to patches and to drags on a whiteboard")
  .option("--writes <n>", "writes in each round", positive, 500)
  .action(async (options: Omit<RulesOptions, "progress">) => {
    await conclude("rules", (progress) => runRules({ ...options, progress }));
  });

program
  .command("stream")
  .description("measure streamed writes: processor time per token, stored bytes, and the delay of keystrokes")
  .option("--seconds <n>", "measured time of each row", positive, 10)
  .option("--streams <n>", "streams beside the user who types", positive, 20)
  .action(async (options: Omit<StreamOptions, "progress">) => {
    await conclude("stream", (progress) => runStream({ ...options, progress }));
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
  .command("spaces")
  .description("measure many idle spaces in one daemon (Linux only)")
  .option("--only <list>", `run only some of: ${Object.keys(SPACES_ROWS).join(", ")}`, words)
  .option("--spaces <n>", "spaces", count, 100)
  .option("--seconds <n>", "time to settle, and a third of the measured time", positive, 8)
  .action(async (chosen: SpacesOptions) => {
    await conclude("spaces", (progress) => runSpaces({ ...chosen, progress }));
  });

program
  .command("service")
  .description("measure three daemons with many spaces, under typing, patches and Markdown reads (Linux only)")
  .option("--spaces <list>", "numbers of spaces", counts, [10, 100])
  .option("--tabs <list>", "open tabs; the rates of patches and reads grow with them", counts, [300, 750])
  .option("--seconds <n>", "measured time", positive, 20)
  .option("--warm-up <n>", "seconds of load before that", positive, 30)
  .option("--memory <n>", "give each daemon this memory limit, in MiB", count)
  .action(async (chosen: ServiceOptions) => {
    await conclude("service", (progress) => runService({ ...chosen, progress }));
  });

program
  .command("overheads")
  .description("compare pairs of loads that should cost about the same (Linux only)")
  .option("--only <list>", `run only some of: ${Object.keys(OVERHEADS).join(", ")}`, words)
  .option("--spaces <n>", "spaces", count, 40)
  .option("--records <n>", "records that are patched, and Markdown reads", count, 3_000)
  .action(async (chosen: OverheadsOptions) => {
    await conclude("overheads", (progress) => runOverheads({ ...chosen, progress }));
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
  .command("second-year")
  .description("compare the first day of a peer and a device with their second year (needs Linux and cc)")
  .option("--nodes <list>", "major versions of Node.js; npm fetches those that are not running", counts, [26])
  .option("--only <list>", `use only these events: ${Object.keys(EVENTS).join(", ")}`, words)
  .option("--days <n>", "simulated days between the two measured ones", positive, 400)
  .option("--rounds <n>", "rounds of each kind of event in the year", positive, 3)
  .option("--events <n>", "events in each round", positive, 30)
  .option("--samples <n>", "timed events of each kind on each of the two days", positive, 7)
  .action(async (chosen: Omit<SecondYearOptions, "progress">) => {
    await conclude("second-year", (progress) => runSecondYear({ ...chosen, progress }));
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
  .command("backend")
  .description("write, read and find JSON records over HTTP, beside CouchDB if couchdb is on the PATH")
  .option("--records <n>", "records of each kind of work", count, 5_000)
  .option("--large <n>", "records of the import and the large table", count, 100_000)
  .option("--runs <n>", "runs, of which each figure is the median", count, 3)
  .action(async (chosen: Omit<BackendOptions, "progress">) => {
    await conclude("backend", (progress) => runBackend({ ...chosen, progress }));
  });

program
  .command("site")
  .description("start, write, find, select, back up, verify and replicate a site with many records")
  .option("--records <list>", "numbers of records", counts, [100_000, 1_000_000])
  .action(async ({ records }: { records: number[] }) => {
    await conclude("site", (progress) => runSite({ records, progress }));
  });

program
  .command("repair")
  .description("repair a large file with damaged pages, beside a backup of it")
  .option("--megabytes <n>", "the size of its documents", count, 1_000)
  .action(async (chosen: Omit<RepairOptions, "progress">) => {
    await conclude("repair", (progress) => runRepair({ ...chosen, progress }));
  });

program
  .command("departure")
  .description("stop an ephemeral peer beside a busy writer, and compare that with an ordinary stop")
  .option("--records <list>", "the sizes of the cluster", counts, [10_000, 100_000])
  .option("--runs <n>", "stops of each kind and size", count, 5)
  .action(async (chosen: Omit<DepartureOptions, "progress">) => {
    await conclude("departure", (progress) => runDeparture({ ...chosen, progress }));
  });

program
  .command("new-instance")
  .description("start an empty ephemeral peer from a database transfer, and compare that with an ordinary sync")
  .option("--against <commit>", "the commit or built checkout that syncs (default: this build)")
  .option("--records <list>", "the numbers of records, or 0", counts, [20_000, 200_000])
  .option("--pages <list>", "the numbers of rich-text pages, or 0", counts, [1_000])
  .option("--runs <n>", "starts of each kind and size", positive, 3)
  .option("--memory <MiB>", "the memory limit of each peer", positive)
  .action(async (chosen: Omit<NewInstanceOptions, "progress">) => {
    await conclude("new-instance", (progress) => runNewInstance({ ...chosen, progress }));
  });

program
  .command("markdown")
  .description("compare the memory of importing and exporting Markdown files with that for a tenth of them")
  .option("--files <n>", "files in the larger folder", positive, 10_000)
  .action(async (chosen: Omit<MarkdownOptions, "progress">) => {
    await conclude("markdown", (progress) => runMarkdown({ ...chosen, progress }));
  });

program
  .command("find")
  .description("find, sort and delete records with two indexes, beside CouchDB if couchdb is on the PATH")
  .option("--records <n>", "records in the table", count, 100_000)
  .option("--written <n>", "records that are written and deleted (default: a tenth of --records)", count)
  .option("--pages <n>", "requests for each kind of page", count, 300)
  .action(async (chosen: Omit<FindOptions, "progress">) => {
    await conclude("find", (progress) => runFind({ ...chosen, progress }));
  });

program
  .command("fold")
  .description("sort names with and without regard to case and accents, at a peer and on a device")
  .option("--records <n>", "records in the table", count, 10_000)
  .option("--runs <n>", "how often the two orders take turns", count, 5)
  .action(async (chosen: { records: number; runs: number }) => {
    const { runFold } = await import("./workloads/find/folded.ts");
    await conclude("fold", (progress) => runFold({ ...chosen, progress }));
  });

program
  .command("first-store")
  .description("edit pages while the first start with the store hook works through the existing documents")
  .option("--documents <n>", "existing documents", count, 20_000)
  .option("--latency-ms <n>", "time that the database takes for each statement", count, 2)
  .action(async (chosen: { documents: number; latencyMs: number }) => {
    const { runFirstStore } = await import("./workloads/backend/first-store.ts");
    await conclude("first-store", (progress) => runFirstStore({ ...chosen, progress }));
  });

program
  .command("store-hook")
  .description("save edited pages with the store hook, and with a consumer that does the same by hand")
  .option("--pages <n>", "pages that are edited in each run", count, 200)
  .option("--paragraphs <n>", "paragraphs of each page", count, 50)
  .option("--runs <n>", "how often the two take turns", count, 5)
  .action(async (chosen: { pages: number; paragraphs: number; runs: number }) => {
    const { runStoreHook } = await import("./workloads/backend/store-hook.ts");
    await conclude("store-hook", (progress) => runStoreHook({ ...chosen, progress }));
  });

program
  .command("conflicts")
  .description("find and dismiss one conflict in each of many records")
  .option("--conflicts <n>", "records with a conflict", count, 10_000)
  .action(async (chosen: Omit<ConflictsOptions, "progress">) => {
    await conclude("conflicts", (progress) => runConflicts({ ...chosen, progress }));
  });

program
  .command("features")
  .description("edit pages with tokens, queries, the store hook and an archive, each alone and all together")
  .option("--only <list>", `run only some of: ${Object.keys(SETUPS).join(", ")}`, words)
  .option("--peers <list>", "sizes of the clusters", counts, [1, 3])
  .option("--typists <n>", "typists on one peer; a cluster of three gets a third of them", count, 225)
  .option("--warm-up <n>", "seconds of typing before each measurement", count, 12)
  .option("--seconds <n>", "measured time of each setup", count, 30)
  .action(async (chosen: Omit<FeaturesOptions, "progress">) => {
    await conclude("features", (progress) => runFeatures({ ...chosen, progress }));
  });

program
  .command("devices")
  .description("follow collections and lists with thousands of devices, and stop their peer (Linux only)")
  .option("--only <list>", `run only these loads, each in every setup: ${Object.keys(LOADS).join(", ")}`, words)
  .option("--setups <list>", "the first runs all loads, and the others two", words, Object.keys(DEVICE_SETUPS))
  .option("--scale <n>", "multiply the numbers of devices", positive, 1)
  .option("--warm-up <n>", "seconds of load before each measurement", count, 2)
  .option(
    "--seconds <n>",
    "measured time of each steady load; an idle device hears from its peer every 10",
    positive,
    10,
  )
  .action(async (chosen: Omit<DevicesOptions, "progress">) => {
    await conclude("devices", (progress) => runDevices({ ...chosen, progress }));
  });

program
  .command("awkward")
  .description("run every operation on very large and very old documents, beside a user of a small one")
  .option("--documents <list>", "use only these documents", words)
  .option("--operations <list>", "run only these operations", words)
  .option("--scale <n>", "multiply the sizes of the documents", positive, 1)
  .option("--seed <n>", "choose their content", count, 1)
  .action(async (chosen: Omit<AwkwardOptions, "progress">) => {
    await conclude("awkward", (progress) => runAwkward({ ...chosen, progress }));
  });

program
  .command("whiteboard")
  .description("read and copy a board that has stored every frame of its drags")
  .option("--minutes <list>", "minutes of dragging; 45 reach the size limit", counts, [4, 40])
  .action(async ({ minutes }: { minutes: number[] }) => {
    await conclude("whiteboard", (progress) => runWhiteboard({ minutes, progress }));
  });

program
  .command("wear")
  .description("count the bytes and syncs that a keystroke and a record cost the disk (needs Linux and cc)")
  .option("--seconds <n>", "time of typing in each of two sessions", positive, 50)
  .option("--pause <seconds>", "time after each session, for the index and the idle checkpoint", count, 35)
  .option("--records <n>", "records at the start, and in each session in bulk", positive, 2_000)
  .action(async (chosen: Omit<WearOptions, "progress">) => {
    await conclude("wear", (progress) => runWear({ ...chosen, progress }));
  });

program
  .command("till")
  .description("record sales in a collection, after few and many stock movements")
  .option("--movements <list>", "numbers of earlier movements", counts, [10, 500, 5_000])
  .option("--sales <n>", "sales at each size", count, 50)
  .action(async (chosen: { movements: number[]; sales: number }) => {
    await conclude("till", (progress) => runTill({ ...chosen, progress }));
  });

program
  .command("records")
  .description("load a collection in Chromium, and compare it with PouchDB if couchdb is on the PATH")
  .option("--records <n>", "records in the collection", count, 20_000)
  .action(async ({ records }: { records: number }) => {
    // Only this workload needs Playwright, which is slow to load.
    const { runRecords } = await import("./workloads/records/records.ts");
    await conclude("records", (progress) => runRecords({ records, progress }));
  });

program
  .command("stores")
  .description("store and reopen a collection in SQLite, and in Chromium's IndexedDB")
  .option("--records <list>", "numbers of records", counts, [10_000, 50_000])
  .action(async ({ records }: { records: number[] }) => {
    const { runStores } = await import("./workloads/records/stores.ts");
    await conclude("stores", (progress) => runStores({ records, progress }));
  });

program
  .command("phone <commit>")
  .description("run the client on SQLite without a JIT compiler, beside a commit or a built checkout")
  .option("--records <list>", "numbers of records", counts, [10_000, 50_000])
  .option("--documents <n>", "saved documents at a start", positive, 1_000)
  .option("--runs <n>", "runs for each build", positive, 3)
  .action(async (other: string, options: PhoneOptions) => {
    const { runPhone } = await import("./workloads/records/phone.ts");
    await conclude("phone", (progress) => runPhone(other, options, progress));
  });

program
  .command("links")
  .description("replicate over poor and metered lines, beside CouchDB if couchdb is on the PATH")
  .option("--sites <n>", "metered sites of one office", count, 200)
  .addOption(new Option("--only <part>", "run one part").choices(LINKS_PARTS))
  .option("--small", "run a smoke test with few records and short waits")
  .action(async (options: Omit<LinksOptions, "progress">) => {
    await conclude("links", (progress) => runLinks({ ...options, progress }), options.small);
  });

program
  .command("lists")
  .description("measure several, sorted and long-running collections in Chromium")
  .option("--against <commit>", "also measure the client of this commit or built checkout")
  .option("--records <n>", "records in the sorted list", count, 30_000)
  .option("--patches <n>", "patches to count and time", count, 200)
  .option("--runs <n>", "runs of loading and reopening", count, 3)
  .action(async (options: { against?: string; records: number; patches: number; runs: number }) => {
    const { runLists } = await import("./workloads/records/lists.ts");
    await conclude("lists", (progress) => runLists({ ...options, progress }));
  });

program
  .command("polls")
  .description("measure the requests and delays of eleven lists in Chromium behind nginx")
  .option("--seconds <n>", "how long to count the requests of idle lists", count, 60)
  .action(async ({ seconds }: { seconds: number }) => {
    const { runPolls } = await import("./workloads/records/polls.ts");
    await conclude("polls", (progress) => runPolls(seconds, progress));
  });

program
  .command("growth")
  .description("measure resource use as the number of documents grows")
  .option("--documents <list>", "numbers of documents", counts, [100, 1_000_000])
  .option("--cache <folder>", "use the data folders that `size --cache` keeps")
  .option("--small", "run a smoke test with 1 and 2,000 documents")
  .action(async ({ small = false, ...chosen }: { documents: number[]; cache?: string; small?: boolean }) => {
    const options = small ? { ...chosen, ...SMALL.growth } : chosen;
    await conclude("growth", (progress) => runGrowth({ ...options, progress }), small);
  });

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
  // A workload that failed may have left timers or sockets behind.
  setTimeout(() => process.exit(), 1_000).unref();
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
  const stolenShare = process.platform === "linux" ? watchStolenTime() : () => 0;
  const result = await run(progress);
  progress.end();
  if (result === undefined) return result;
  const { json, slowDisk } = program.opts<{ json?: string; slowDisk?: number }>();
  const slowed = slowDisk === undefined ? {} : { summary: `${result.summary}, with ${slowDisk} ms added to each sync` };
  const notes = [...(result.notes ?? [])];
  const stolen = stolenShare();
  if (stolen > STOLEN_SHARE_MAX)
    notes.push(`The virtual machine's host took ${(100 * stolen).toFixed(1)} % of the CPU time, so timings are rough.`);
  const marked: Result = { ...result, notes, ...slowed, ...(small ? { small } : {}) };
  await publish(marked, machine, json);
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
