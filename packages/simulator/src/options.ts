/** The command-line options of `npm run simulate`. */
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";

/** Backups restored per run. Each run starts a small cluster and ends with all checks. */
const CYCLES_PER_RUN = 5;

export const USAGE = `Simulates hours of a cluster under faults, and checks its invariants.

  npm run simulate -- --hours 10 --seed 1     ten hours, seeds 1 to 10
  npm run simulate -- --seed 7 --trace        one hour, printing every event
  npm run simulate -- --planted               check that planted bugs are detected
  npm run simulate -- --backups 1000          back up peers and restore them as new peers
  npm run simulate -- --partitions 20         keep sites apart for months, with seeds 1 to 20
  npm run simulate -- --lines 50              catch up over slow lines that keep dropping, with seeds 1 to 50
  npm run simulate -- --chains 50             check the lag and the viewers of chained followers, with seeds 1 to 50
  npm run simulate -- --fleets 50             replace fleets of ephemeral peers, with seeds 1 to 50
  npm run simulate -- --switchovers 50        demote writers and destroy their disks, with seeds 1 to 50
  npm run simulate -- --star 1000             link 1,000 sites with one office
  npm run simulate -- --features --hours 2    test renames, versions and authors on real peers for two hours

  --hours N   number of hours (default: 1)
  --seed S    first seed (default: 1)
  --peers P   peers in the cluster (default: 3 to 5, depending on the seed)
  --backups N simulate N backups, ${CYCLES_PER_RUN} per run, instead of hours
  --partitions N simulate N long partitions instead of hours
  --lines N   simulate N poor lines instead of hours
  --chains N  simulate N chains of followers instead of hours
  --fleets N  simulate N fleets instead of hours
  --switchovers N  simulate N runs of switchovers instead of hours
  --star N    simulate an office with N sites instead of hours
  --severe    use severe faults in every hour (default: every third hour)
  --planted   plant each known bug and run seeds until it is detected; --only A,B selects bugs
  --workers N number of threads (default: one per core)
  --trace     print every event of a single run
  --features  run the fault test of the features on real peers instead; it takes --hours, --seed and --only
  --records   simulate a device's records instead; it takes --seed, --count and --scene
  --help      show this help`;

export interface Options {
  /** The number of hours, backup runs, partitions, lines, chains or fleets. */
  readonly hours: number;
  readonly seed: number;
  readonly peers: number | undefined;
  /** Backups per run, or undefined when simulating hours. */
  readonly backups: number | undefined;
  /** Whether the runs are long partitions. */
  readonly partitions: boolean;
  /** Whether the runs are poor lines. */
  readonly lines: boolean;
  /** Whether the runs are chains of followers. */
  readonly chains: boolean;
  /** Whether the runs are fleets of ephemeral peers. */
  readonly fleets: boolean;
  /** Whether the runs are switchovers. */
  readonly switchovers: boolean;
  /** The number of sites, if the run is an office with its sites. */
  readonly star: number | undefined;
  /** Undefined unless `--severe` was given. */
  readonly severe: true | undefined;
  readonly planted: boolean;
  /** Selects planted bugs by part of their name. */
  readonly only: string;
  readonly workers: number;
  readonly trace: boolean;
}

/** Returns undefined if the arguments are invalid. */
export function readOptions(): Options | undefined {
  try {
    const { values } = parseArgs({
      options: {
        hours: { type: "string", default: "1" },
        seed: { type: "string", default: "1" },
        peers: { type: "string" },
        backups: { type: "string" },
        partitions: { type: "string" },
        lines: { type: "string" },
        chains: { type: "string" },
        fleets: { type: "string" },
        switchovers: { type: "string" },
        star: { type: "string" },
        severe: { type: "boolean", default: false },
        planted: { type: "boolean", default: false },
        only: { type: "string", default: "" },
        workers: { type: "string", default: String(availableParallelism()) },
        trace: { type: "boolean", default: false },
      },
    });
    const { planted, only, trace } = values;
    const severe = values.severe || undefined;
    const hours = Number(
      values.partitions ?? values.lines ?? values.chains ?? values.fleets ?? values.switchovers ?? values.hours,
    );
    const seed = Number(values.seed);
    const workers = Number(values.workers);
    const peers = values.peers === undefined ? undefined : Number(values.peers);
    const total = values.backups === undefined ? undefined : Number(values.backups);
    const star = values.star === undefined ? undefined : Number(values.star);
    const sound = [hours, seed, workers, peers ?? 2, total ?? 1, star ?? 1].every(
      (count) => Number.isInteger(count) && count >= 0,
    );
    if (!sound || hours < 1 || workers < 1 || total === 0 || (peers !== undefined && peers < 2)) return undefined;
    const common = {
      seed,
      peers,
      severe,
      planted,
      only,
      workers,
      trace,
      partitions: values.partitions !== undefined,
      lines: values.lines !== undefined,
      chains: values.chains !== undefined,
      fleets: values.fleets !== undefined,
      switchovers: values.switchovers !== undefined,
      star,
    };
    if (total === undefined) return { ...common, hours, backups: undefined };
    return { ...common, hours: Math.ceil(total / CYCLES_PER_RUN), backups: CYCLES_PER_RUN };
  } catch {
    return undefined;
  }
}
