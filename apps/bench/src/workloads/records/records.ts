/** A table of records in a real browser: the first sync, a start without a network, and a return at another server. */
import { installCompetitors } from "../../servers/contenders.ts";
import type { Progress } from "../../output/progress.ts";
import type { Check, Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { CountingProxy } from "../size/counting-proxy.ts";
import { POUCHDB_BATCH, hasCouchDb, startCouchDb } from "./couchdb.ts";
import { RECORD_BYTES, makePumps } from "./dataset.ts";
import type { Pump, RecordServers } from "./dataset.ts";
import { startDevice } from "./page.ts";
import { startYarrow } from "./yarrow.ts";

export interface RecordsOptions {
  readonly records: number;
  readonly progress: Progress;
}

interface Figures {
  readonly name: string;
  readonly syncSeconds: number;
  readonly memoryMB: number;
  readonly offlineSeconds: number;
  readonly returnMB: number;
}

const CHANGES = 10;
const GOALS = { speedUp: 2, memoryMB: 250, offlineSeconds: 2, returnMB: 1 };

export async function runRecords({ records, progress }: RecordsOptions): Promise<Result> {
  const compares = hasCouchDb();
  if (compares) await installCompetitors((words) => progress.say(words));
  await using scratch = await makeScratch("records");
  const pumps = makePumps(records);
  const all: Figures[] = [];
  for (const start of compares ? [startYarrow, startCouchDb] : [startYarrow]) {
    progress.say(`storing ${records} records`);
    await using servers = await start(scratch.inside(`servers-${all.length}`), pumps);
    all.push(await measure(servers, scratch.inside(`profile-${all.length}`), pumps, progress));
  }
  return {
    workload: "records",
    summary: `a page with ${records} records of ${RECORD_BYTES} bytes in Chromium`,
    notes: compares ? [] : ["PouchDB was left out, because `couchdb` is not on the PATH."],
    options: { records, recordBytes: RECORD_BYTES, changes: CHANGES, batch: POUCHDB_BATCH },
    tables: [
      {
        title: "One run each",
        head: ["measurement", ...all.map(({ name }) => name)],
        rows: [
          ["first sync, seconds", ...all.map((one) => one.syncSeconds)],
          ["peak memory of the tab, MB", ...all.map((one) => one.memoryMB)],
          ["offline start, seconds", ...all.map((one) => one.offlineSeconds)],
          ["return at another server, MB", ...all.map((one) => one.returnMB)],
        ],
      },
    ],
    checks: judge(all[0]!, all[1]),
  };
}

async function measure(
  servers: RecordServers,
  profile: string,
  pumps: readonly Pump[],
  progress: Progress,
): Promise<Figures> {
  const { name, ports, script } = servers;
  await using device = await startDevice(profile, script);
  await using first = await CountingProxy.start(ports[0]);
  await using second = await CountingProxy.start(ports[1]);
  const visit = (server: 0 | 1, changed: number, isSynced: boolean) => {
    const { host } = new URL((server === 0 ? first : second).url);
    return device.visit(servers.settings(server, host), { records: pumps.length, changed, isSynced });
  };
  progress.say(`${name}: first sync`);
  const sync = await visit(0, 0, true);
  progress.say(`${name}: offline start`);
  first.blocked = true;
  const offline = await visit(0, 0, false);
  progress.say(`${name}: return at the other server`);
  const changed = pumps.slice(0, CHANGES).map((pump) => pump.name);
  await servers.change(changed);
  await visit(1, changed.length, true);
  const [syncSeconds, offlineSeconds] = [sync.ms / 1_000, offline.ms / 1_000];
  return { name, syncSeconds, memoryMB: sync.memoryMB, offlineSeconds, returnMB: second.bytes / 1e6 };
}

function judge(own: Figures, other: Figures | undefined): Check[] {
  const below = (what: string, figure: "memoryMB" | "offlineSeconds" | "returnMB", unit: string): Check => ({
    name: `${what}: under ${GOALS[figure]} ${unit}`,
    good: own[figure] < GOALS[figure],
    found: `${own[figure].toFixed(2)} ${unit}`,
  });
  const checks = [
    below("memory of the tab during the first sync", "memoryMB", "MB"),
    below("time until the table shows offline", "offlineSeconds", "s"),
    below("transfer on a return at another peer", "returnMB", "MB"),
  ];
  if (other === undefined) return checks;
  const speedUp = other.syncSeconds / own.syncSeconds;
  const name = `first sync: at least ${GOALS.speedUp} times as fast as PouchDB`;
  return [{ name, good: speedUp >= GOALS.speedUp, found: `${speedUp.toFixed(2)} times` }, ...checks];
}
