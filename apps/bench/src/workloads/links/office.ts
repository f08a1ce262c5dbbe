/** One office daemon with many metered sites. The sites are real peers, which share this process. */
import { type Peer, createPeer } from "@yarrow/core";
import type { InternalPeer } from "@yarrow/core/command";
import { processorSeconds } from "../../measuring/processor-time.ts";
import { residentMB } from "../../measuring/resident-memory.ts";
import { makeScratch } from "../../scratch.ts";
import { pause, waitUntil, within } from "../../waiting.ts";
import { Line } from "./line.ts";
import { deliveries } from "./site.ts";
import { CLUSTER, YarrowSite, sharedKey } from "./yarrow-site.ts";

/** One exchange of every site. */
const IDLE_SECONDS = 50;
const CHANGES = 5;

/** `share` shortens the waits, for a smoke test. */
export async function measureOffice(count: number, share: number) {
  await using stack = new AsyncDisposableStack();
  const scratch = stack.use(await makeScratch("links"));
  const office = stack.use(await YarrowSite.start({ folder: scratch.inside("office") }));
  await office.put(deliveries(1));
  // Through a relay, the sites cannot prove that they are on this machine.
  const peers = [`ws://${stack.use(await Line.to(office.port)).address}`];
  await pause(10_000 * share);
  const aloneMB = residentMB(office.pid);
  // Real sites do not wait for each other's disks.
  const common = { cluster: CLUSTER, key: sharedKey(scratch.path), peers, query: false, durability: "normal" } as const;
  const sites: Peer[] = [];
  while (sites.length < count) {
    const site = stack.use(await createPeer({ ...common, data: scratch.inside(`${sites.length}`), metered: true }));
    sites.push(site);
    await waitUntil(() => site.status().documents.alive > 0, {
      timeoutMs: 120_000,
      describe: () => `site ${sites.length} to sync`,
    });
  }
  await pause(30_000 * share);
  const before = processorSeconds(office.pid);
  await pause(IDLE_SECONDS * 1_000 * share);
  const idlePercent = (100 * (processorSeconds(office.pid) - before)) / (IDLE_SECONDS * share);
  const perSiteMB = (residentMB(office.pid) - aloneMB) / count;
  const times: number[] = [];
  for (; times.length < CHANGES; await pause(3_000 * share)) {
    const startedAt = performance.now();
    const stored = Promise.all([...sites.map(commits), office.change("delivery-0", `step ${times.length}`)]);
    await within(stored, 60_000, "a change to reach every site");
    times.push((performance.now() - startedAt) / 1_000);
  }
  const linked = (await office.status()).links.filter(({ metered }) => metered).length;
  return { linked, idlePercent, perSiteMB, spreadSeconds: Math.max(...times) };
}

function commits(site: Peer): Promise<void> {
  return new Promise((resolve) => (site as InternalPeer).on("fact", ({ kind }) => kind === "committed" && resolve()));
}
