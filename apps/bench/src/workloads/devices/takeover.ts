/**
 * One of two peers is stopped, as for an upgrade, and its devices move to the other. A record of each list changes
 * there, and a device is back when it has that change. Meanwhile, a user of the remaining peer saves records.
 */
import { connect } from "@yarrow/client";
import { collection } from "@yarrow/client/collection";
import { peakMB } from "../backend/usage.ts";
import { Deployment, type Setup } from "./deployment.ts";
import { Fleet, type FleetSize, SELECTED_FIELD } from "./fleet.ts";
import { Timings, checkHealth, waitAtMost } from "./timings.ts";

export interface Takeover {
  /** From the signal to stop, for each device that came back. */
  readonly backMs: readonly number[];
  readonly savesMs: readonly number[];
  readonly healthChecksMs: readonly number[];
  readonly peakMB: number;
  /** Failed writes, and devices that were not back after `RETURN_MS_MAX`. */
  readonly faults: number;
}

export const RETURN_MS_MAX = 30_000;
const SAVES_PER_SECOND = 2;

export async function measureTakeover(setup: Setup, size: FleetSize): Promise<Takeover> {
  await using deployment = await Deployment.make(setup, size.follows === "selection" ? [SELECTED_FIELD] : []);
  using fleet = new Fleet(deployment, size);
  const leaving = await deployment.addPeer();
  await deployment.write(leaving, fleet.records);
  const staying = await deployment.addPeer();
  const { where } = fleet.lists[0]!;
  if (where !== undefined) await Promise.all([leaving, staying].map((peer) => deployment.untilIndexed(peer, where)));
  await fleet.connect([leaving.url, staying.url]);
  await fleet.finishOneEach(leaving);

  const prefix = `${deployment.tenantOf(0)}sales/`;
  const client = connect({ peers: [staying.url], token: await deployment.tokenOf("cashier", prefix) });
  using _ = { [Symbol.dispose]: () => client.close() };
  const sales = collection(client, prefix);
  const sell = (number: number): Promise<void> => sales.patch(`${prefix}${number}`, { number }).then(sales.saved);
  await sell(0);

  using saves = new Timings(SAVES_PER_SECOND, sell);
  using health = checkHealth(staying);
  for (const list of fleet.lists) fleet.expect(list, list.records[0]!.name);
  await leaving.process.stop();
  const changes = fleet.lists.map(({ records }) => ({ name: records[0]!.name, value: { revision: 1 } }));
  // If this write fails, its devices count as not back.
  deployment.write(staying, changes).catch(() => undefined);
  await waitAtMost(RETURN_MS_MAX, () => fleet.missing === 0);
  saves.stop();
  health.stop();
  await waitAtMost(fleet.missing === 0 ? RETURN_MS_MAX : 0, () => saves.isIdle && health.isIdle);
  return {
    backMs: fleet.takeDelays(),
    savesMs: saves.timesMs,
    healthChecksMs: health.timesMs,
    peakMB: peakMB(staying.process.pid),
    faults: saves.failures + fleet.missing,
  };
}
