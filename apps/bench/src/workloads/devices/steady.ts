/** Connected devices on one peer, while a backend changes their records at a fixed rate, and some other records end or get conflicts. */
import { peakMB, usedMs } from "../backend/usage.ts";
import { pause } from "../../waiting.ts";
import { Deployment, type ServingPeer, type Setup } from "./deployment.ts";
import { Fleet, type FleetSize, SELECTED_FIELD } from "./fleet.ts";
import { startIncidents } from "./incidents.ts";
import { Timings, checkHealth, waitAtMost } from "./timings.ts";

export interface Durations {
  readonly warmUp: number;
  readonly seconds: number;
}

export interface Usage {
  readonly cores: number;
  readonly peakMB: number;
  readonly healthChecksMs: readonly number[];
}

export interface Steady extends Usage {
  /** From the start of a write or a keystroke to each device that it concerns. */
  readonly delaysMs: readonly number[];
  readonly writesMs: readonly number[];
  /** Failed writes, and changes that had not arrived `DRAIN_MS` after the last write. */
  readonly faults: number;
}

export const DRAIN_MS = 15_000;
/** It has no factor in common with the usual sizes, so consecutive writes go to distant lists. */
const STRIDE = 1_009;

export async function measureSteady(
  setup: Setup,
  size: FleetSize & { readonly writesPerSecond: number },
  { warmUp, seconds }: Durations,
): Promise<Steady> {
  await using deployment = await Deployment.make(setup, size.follows === "selection" ? [SELECTED_FIELD] : []);
  using fleet = new Fleet(deployment, size);
  const peer = await deployment.addPeer();
  await deployment.write(peer, fleet.records);
  const { prefix, where } = fleet.lists[0]!;
  if (where !== undefined) await deployment.untilIndexed(peer, where);
  await fleet.connect([peer.url]);
  await fleet.finishOneEach(peer);

  const isIdle = size.writesPerSecond === 0;
  using incidents = isIdle ? undefined : await startIncidents(deployment, peer, prefix, Math.ceil(warmUp + seconds));
  using writes = new Timings(size.writesPerSecond, (turn) => {
    const list = fleet.lists[(turn * STRIDE) % fleet.lists.length]!;
    const { name } = list.records[Math.floor(turn / fleet.lists.length) % list.records.length]!;
    fleet.expect(list, name);
    return peer.backend.patch({ name, value: { revision: turn } });
  });
  await pause(1_000 * warmUp);
  fleet.takeDelays();
  const earlyWrites = writes.timesMs.length;
  const usage = await measureUsage(peer, seconds);
  writes.stop();
  incidents?.stop();
  await waitAtMost(DRAIN_MS, () => writes.isIdle && fleet.missing === 0);
  return {
    ...usage,
    delaysMs: fleet.takeDelays(),
    writesMs: writes.timesMs.slice(earlyWrites),
    faults: writes.failures + (incidents?.failures ?? 0) + fleet.missing,
  };
}

export async function measureUsage(peer: ServingPeer, seconds: number): Promise<Usage> {
  const { pid } = peer.process;
  using health = checkHealth(peer);
  const beforeMs = usedMs([pid]);
  const startedMs = performance.now();
  await pause(1_000 * seconds);
  const cores = (usedMs([pid]) - beforeMs) / (performance.now() - startedMs);
  return { cores, peakMB: peakMB(pid), healthChecksMs: health.timesMs };
}
