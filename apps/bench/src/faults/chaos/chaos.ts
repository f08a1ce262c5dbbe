/**
 * Crash test: kills peers with SIGKILL while unmodified clients write through all of them. At the end, the clients and
 * peers are all killed together. After a restart, every peer must have every edit that a client saw, and no unknown
 * edit.
 */
import { ChaosRecorder, type Edit } from "./chaos-recorder.ts";
import { ChaosWriter } from "./chaos-writer.ts";
import { audit } from "./chaos-audit.ts";
import { PeerSet } from "../../servers/peer-set.ts";
import { type PeerProcess, type Program, rootsEqual } from "../../servers/processes.ts";
import { type Progress, silent } from "../../output/progress.ts";
import type { Check, Result } from "../../output/results.ts";
import { seededRandom } from "../../measuring/statistics.ts";
import { pause, waitUntil } from "../../waiting.ts";

const DOCUMENTS = ["chaos/one", "chaos/two"] as const;
/** This share of the kills comes at a random short delay after a burst of edits to the victim. */
const AIMED_SHARE = 0.75;
const AIMED_DELAY_MAX_MS = 4;
/** This share of the kills may hit a peer that is still starting. The rest wait until it serves a client. */
const STARTING_SHARE = 0.1;
/** The next kill waits for this many more echoes, so that the run still tests something on a slow machine. */
const ECHOES_PER_KILL = 10;

export interface ChaosOptions {
  readonly kills: number;
  readonly everyMs?: number;
  readonly clients?: number;
  readonly peers?: number;
  readonly seed?: number;
  /** Time between two edits of one client. */
  readonly paceMs?: number;
  readonly progress?: Progress;
  /** Runs this program instead of the daemon, to test the workload itself. */
  readonly program?: Program;
}

export interface ChaosReport {
  readonly seed: number;
  readonly kills: number;
  /** Kills that hit a peer with unacknowledged edits. */
  readonly killsInFlight: number;
  readonly killsStarting: number;
  readonly written: number;
  readonly echoed: number;
  readonly seen: number;
  /** Echoed or seen edits that some peer lacks. Must be empty. */
  readonly missing: readonly Edit[];
  /** Tokens found on a peer that no client wrote. Must be empty. */
  readonly invented: readonly string[];
  readonly verifyCodes: readonly (number | null)[];
  /** For each peer, the pending updates that depend on edits lost with their client. */
  readonly pending: readonly number[];
  readonly seconds: number;
}

export async function runChaos(options: ChaosOptions): Promise<ChaosReport> {
  const { kills, everyMs = 300, clients = 8, peers = 3, paceMs = 20, progress = silent } = options;
  const seed = options.seed ?? Math.floor(Math.random() * 2 ** 32);
  // Writers get their own generator, because how often they draw from it depends on timing.
  const random = seededRandom(seed + 1);
  const startedAt = performance.now();
  await using set = await PeerSet.make("chaos", options.program);
  await set.addMesh(peers);
  const recorder = new ChaosRecorder();
  const writers = Array.from({ length: clients }, (_, at) => {
    const document = DOCUMENTS[at % DOCUMENTS.length] ?? DOCUMENTS[0];
    return new ChaosWriter(pick(set.peers, at), document, recorder, random);
  });
  const storm = new Storm(set.peers, writers, seededRandom(seed));
  try {
    await waitUntil(() => writers.every((writer) => writer.isServed), {
      describe: () => "all clients to be served",
    });
    for (const writer of writers) writer.start(paceMs);
    for (let kill = 1; kill <= kills; kill++) {
      await Promise.all([pause(everyMs), storm.killOne()]);
      await waitUntil(() => recorder.echoedCount >= kill * ECHOES_PER_KILL, { describe: () => "edits to be echoed" });
      progress.at(kill, kills, `${kill} of ${kills} kills, ${storm.inFlight} with commits in flight`);
    }
    await waitUntil(() => writers.some((writer) => writer.isServed), { describe: () => "a client to be served" });
  } finally {
    // Disconnect all clients at the moment their peers are killed, so that no client can resend its edits.
    for (const writer of writers) writer.vanish();
    await storm.killAll();
  }
  progress.say("peers restart and converge");
  await Promise.all(set.peers.map((peer) => peer.restart()));
  await rootsEqual(set.peers);
  const findings = await audit(set.peers, DOCUMENTS, recorder);
  const verifyCodes = [];
  for (const peer of set.peers)
    verifyCodes.push((await peer.run("verify", "--deep", "--allow-missing", "--json")).code);
  const pending = (await Promise.all(set.peers.map((peer) => peer.status()))).map(({ documents }) => documents.pending);
  progress.end();
  return {
    seed,
    kills: storm.kills,
    killsInFlight: storm.inFlight,
    killsStarting: storm.starting,
    written: recorder.edits.length,
    echoed: recorder.echoedCount,
    seen: recorder.edits.filter((edit) => recorder.wasSeen(edit)).length,
    ...findings,
    verifyCodes,
    pending,
    seconds: (performance.now() - startedAt) / 1_000,
  };
}

/** Kills peers and restarts each immediately. */
class Storm {
  kills = 0;
  inFlight = 0;
  starting = 0;
  private readonly peers: readonly PeerProcess[];
  private readonly writers: readonly ChaosWriter[];
  private readonly random: () => number;
  private readonly restarts = new Map<PeerProcess, Promise<void>>();
  private failure: unknown;

  constructor(peers: readonly PeerProcess[], writers: readonly ChaosWriter[], random: () => number) {
    this.peers = peers;
    this.writers = writers;
    this.random = random;
  }

  /**
   * Kills a peer that is serving a client, or occasionally one that is starting. Waits if there is no candidate.
   * Rejects if an earlier restart failed.
   */
  async killOne(): Promise<void> {
    const mayStart = this.random() < STARTING_SHARE;
    const candidates = () =>
      this.peers.filter((peer) =>
        mayStart ? peer.isRunning : peer.isReady && this.writersOf(peer).some((w) => w.isServed),
      );
    await waitUntil(() => this.failure !== undefined || candidates().length > 0, { describe: () => "a peer to kill" });
    if (this.failure !== undefined) throw this.failure;
    const victim = pick(candidates(), Math.floor(this.random() * this.peers.length));
    if (this.random() < AIMED_SHARE) {
      for (const writer of this.writersOf(victim)) writer.edit();
      const delayMs = Math.floor(this.random() * (AIMED_DELAY_MAX_MS + 1));
      if (delayMs > 0) await pause(delayMs);
    }
    this.kills++;
    if (!victim.isReady) this.starting++;
    if (this.writersOf(victim).some((writer) => writer.hasInFlight)) this.inFlight++;
    const killed = victim.kill();
    const restart = killed.then(() => victim.restart());
    this.restarts.set(victim, restart);
    restart.catch((error: unknown) => {
      // A restart that was interrupted by a later kill is not a failure.
      if (this.restarts.get(victim) === restart) this.failure = error;
    });
    await killed;
  }

  async killAll(): Promise<void> {
    this.restarts.clear();
    await Promise.all(this.peers.map((peer) => peer.kill()));
  }

  private writersOf(peer: PeerProcess): readonly ChaosWriter[] {
    return this.writers.filter((writer) => writer.peer === peer);
  }
}

export function chaosResult(report: ChaosReport, options: ChaosOptions): Result {
  const { kills, killsInFlight, echoed, missing, invented, verifyCodes } = report;
  const echoedWanted = Math.min(2_000, options.kills * ECHOES_PER_KILL);
  const checks: Check[] = [
    {
      name: "nothing that was echoed or seen is missing",
      good: missing.length === 0,
      found: missing.length === 0 ? "0 missing" : `${missing.length} missing, first ${missing[0]?.token}`,
    },
    { name: "there are no spurious edits", good: invented.length === 0, found: `${invented.length} spurious` },
    { name: "the kills happened", good: kills === options.kills, found: `${kills} of ${options.kills}` },
    {
      name: "at least half of them with commits in flight",
      good: killsInFlight * 2 >= kills,
      found: `${killsInFlight} of ${kills}`,
    },
    { name: `at least ${echoedWanted} updates were echoed`, good: echoed >= echoedWanted, found: `${echoed}` },
    {
      name: "verify --deep agrees on every peer",
      good: verifyCodes.every((code) => code === 0),
      found: `exit codes ${verifyCodes.join(", ")}`,
    },
  ];
  return {
    workload: "chaos",
    summary: `${kills} kills of a random peer in ${report.seconds.toFixed(1)} s; run it again with --seed ${report.seed}`,
    options: {
      kills: options.kills,
      everyMs: options.everyMs ?? 300,
      clients: options.clients ?? 8,
      peers: options.peers ?? 3,
      seed: report.seed,
    },
    tables: [
      {
        title: "Run",
        head: [
          "kills",
          "with writes in flight",
          "while starting",
          "written",
          "echoed",
          "seen by others",
          "missing",
          "spurious",
          "pending",
        ],
        rows: [
          [
            kills,
            killsInFlight,
            report.killsStarting,
            report.written,
            echoed,
            report.seen,
            missing.length,
            invented.length,
            report.pending.join(", "),
          ],
        ],
      },
    ],
    checks,
  };
}

function pick<T>(values: readonly T[], at: number): T {
  const value = values[at % values.length];
  if (value === undefined) throw new Error("Nothing to pick from.");
  return value;
}
