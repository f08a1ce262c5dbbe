/** The rows of the comparison in which one heavy workload runs next to a user of another document. */
import { type Contender, type Server, yarrow } from "../../servers/contenders.ts";
import { startCrowd } from "../../clients/crowd.ts";
import { KeystrokeWriter, clockMs } from "../../clients/keystrokes.ts";
import { PeerProcess, freePort, rootsEqual } from "../../servers/processes.ts";
import { processorSeconds } from "../../measuring/processor-time.ts";
import { openRawClient } from "../../clients/raw-client.ts";
import { peakResidentMB } from "../../measuring/resident-memory.ts";
import { makeScratch } from "../../scratch.ts";
import { pause } from "../../waiting.ts";
import { type Bystander, openBystander } from "./bystander.ts";
import type { CrowdAnswer, CrowdQuestion } from "./crowd-tabs.ts";
import { CONTENDERS, type Line, byName } from "./lines.ts";
import type { Row, Surroundings } from "./rows.ts";
import { startSlowProxy } from "./slow-proxy.ts";
import { writeLargeText } from "./typing.ts";
import { UPLOAD_TIMEOUT_MS, fileOf, upload } from "./upload.ts";
import type { UploadersQuestion } from "./uploaders.ts";

const BYSTANDER = "worst delay in another document, ms";
const LINK_BYTES_PER_SECOND = 128 * 1024;
const MIB = 1024 * 1024;

export const INTERFERENCE_ROWS: readonly Row[] = [
  {
    name: "crowd",
    summary: "many tabs in one document move their pointers, and a tenth of them type",
    servers: CONTENDERS,
    measure: (surroundings) => measureCrowds(surroundings, 500, 2),
  },
  { name: "rush", summary: "many tabs open one large document at once", servers: CONTENDERS, measure: measureRushes },
  {
    name: "slow-link",
    summary: "large documents and keystrokes share a slow link that has no configured limit",
    servers: [yarrow],
    measure: measureSlowLink,
  },
  {
    name: "uploads",
    summary: "large updates arrive at once at a peer that is told that it has 512 MiB",
    servers: [yarrow],
    measure: measureUploads,
  },
];

async function measureCrowds(
  { contenders, sizes }: Surroundings,
  full: number,
  movesPerSecond: number,
): Promise<Line[]> {
  const tabs = Math.ceil(full * sizes.share);
  const runs = await inTurn(contenders, async ({ url, pids }, bystander) => {
    await using crowd = startCrowd<CrowdQuestion, CrowdAnswer>("workloads/compare/crowd-tabs");
    await crowd.ask({ kind: "open", url, tabs });
    await crowd.ask({ kind: "work", seconds: sizes.seconds / 2, movesPerSecond });
    const before = { cpu: processorSeconds(...pids), atMs: performance.now() };
    const { result, worstMs } = await bystander.during(() =>
      crowd.ask({ kind: "work", seconds: sizes.seconds, movesPerSecond }),
    );
    const cores = (1_000 * (processorSeconds(...pids) - before.cpu)) / (performance.now() - before.atMs);
    return { cores, keys: result.keys!, worstMs };
  });
  const what = `${tabs} tabs`;
  const cutOff = new Set(runs.filter(({ keys }) => keys.isCutOff).map(({ contender }) => contender));
  return [
    { what: `${what}: cores used`, found: byName(runs, ({ cores }) => cores) },
    {
      what: `${what}: keystroke to another tab, 99th percentile ms`,
      found: byName(runs, ({ keys }) => keys.p99Ms),
      cutOff,
    },
    { what: `${what}: ${BYSTANDER}`, found: byName(runs, ({ worstMs }) => worstMs) },
  ];
}

async function measureRushes({ contenders, sizes }: Surroundings): Promise<Line[]> {
  const tabs = Math.ceil(150 * sizes.share);
  const content = writeLargeText(Math.ceil(5_000 * sizes.share));
  const runs = await inTurn(contenders, async ({ url }, bystander) => {
    await using crowd = startCrowd<CrowdQuestion, CrowdAnswer>("workloads/compare/crowd-tabs");
    await upload(url, "large", content);
    const typist = await openRawClient(url, "large", () => {});
    const keystrokes = new KeystrokeWriter(typist.clientId);
    const typing = setInterval(() => typist.send([keystrokes.next(clockMs())]), 100);
    try {
      // Lets the server finish saving the upload.
      await pause((1_000 * sizes.seconds) / 2);
      return await bystander.during(() => crowd.ask({ kind: "rush", url, name: "large", tabs }));
    } finally {
      clearInterval(typing);
    }
  });
  const what = `${tabs} tabs open ${(content.length / 1e6).toFixed(1)} MB at once`;
  return [
    { what: `${what}: seconds`, found: byName(runs, ({ result }) => result.seconds) },
    { what: `${what}: ${BYSTANDER}`, found: byName(runs, ({ worstMs }) => worstMs), limit: 100 },
  ];
}

async function measureSlowLink({ sizes: { share } }: Surroundings): Promise<Line[]> {
  await using scratch = await makeScratch("slow-link");
  await using near = await PeerProcess.start({
    data: scratch.inside("near"),
    port: await freePort(),
    discovery: false,
  });
  await using link = await startSlowProxy(new URL(near.url), LINK_BYTES_PER_SECOND);
  await using far = await PeerProcess.start({
    data: scratch.inside("far"),
    port: await freePort(),
    discovery: false,
    peers: [link.url],
  });
  await upload(near.url, "first", fileOf(16));
  await rootsEqual([near, far]);
  await using bystander = await openBystander(near.url, far.url);
  const bytes = Math.ceil(2 * MIB * share);
  const crossing = await bystander.during(async () => {
    const startMs = performance.now();
    await upload(near.url, "file", fileOf(bytes), far.url);
    return (performance.now() - startMs) / 1_000;
  });
  const files = Math.ceil(100 * share);
  const outage = await bystander.during(async () => {
    const cutAt = clockMs();
    link.cut();
    for (let index = 0; index < files; index++) await upload(near.url, `file/${index}`, fileOf(1e6));
    const linkedAt = await link.heal();
    await pause(10_000 * share);
    return linkedAt - cutAt;
  });
  const what = `${(bytes / MIB).toFixed(1)} MiB crosses a link of 128 KiB/s`;
  return [
    ours(`${what}: seconds`, crossing.result),
    { ...ours(`${what}: ${BYSTANDER}`, crossing.worstMs), limit: 3_000 },
    {
      ...ours(`${files} MB waits after an outage: ${BYSTANDER}`, outage.worstMs - outage.result),
      limit: 5_000,
    },
  ];
}

async function measureUploads({ sizes: { share } }: Surroundings): Promise<Line[]> {
  const limited: Contender = {
    name: yarrow.name,
    start: (folder) =>
      yarrow.start(folder, {
        NODE_OPTIONS: `--import=data:text/javascript,process.constrainedMemory=()=>${512 * MIB}`,
      }),
  };
  const measure = async (what: string, load: Omit<UploadersQuestion, "url">): Promise<Line[]> => {
    const runs = await inTurn([limited], async ({ url, pids: [pid] }, bystander) => {
      await using uploaders = startCrowd<UploadersQuestion, object>("workloads/compare/uploaders", UPLOAD_TIMEOUT_MS);
      const { worstMs } = await bystander.during(() =>
        uploaders.ask({ ...load, url }).then(() => pause(3_000 * share)),
      );
      return { worstMs, peakMB: peakResidentMB(pid!) };
    });
    return [
      {
        what: `${what}: memory MB`,
        found: byName(runs, ({ peakMB }) => peakMB),
        limit: Math.floor((512 * MIB) / 1e6),
      },
      { what: `${what}: ${BYSTANDER}`, found: byName(runs, ({ worstMs }) => worstMs) },
    ];
  };
  return [
    ...(await measure(`four uploads of ${30 * share} MB`, {
      clients: 4,
      bytes: Math.ceil(30e6 * share),
      finishes: true,
    })),
    ...(await measure("100 unfinished uploads", { clients: 100, bytes: Math.ceil(8 * MIB * share), finishes: false })),
  ];
}

/** Runs a workload on one fresh server after the other. Another server that fails under it gets no figures. */
async function inTurn<T>(
  contenders: readonly Contender[],
  measure: (server: Server, bystander: Bystander) => Promise<T>,
): Promise<(T & { readonly contender: string })[]> {
  const runs: (T & { readonly contender: string })[] = [];
  for (const contender of contenders) {
    await using scratch = await makeScratch("interference");
    const server = await contender.start(scratch.inside("data"));
    try {
      await using bystander = await openBystander(server.url);
      runs.push({ ...(await measure(server, bystander)), contender: contender.name });
    } catch (error) {
      if (contender.name === yarrow.name) throw error;
    } finally {
      await server.close();
    }
  }
  return runs;
}

function ours(what: string, value: number): Line {
  return { what, found: new Map([[yarrow.name, value]]) };
}
