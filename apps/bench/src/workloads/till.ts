/** Measures a sale at a till, whose stock record has a key for each earlier movement. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { connect } from "@yarrow/client";
import { collection } from "@yarrow/client/collection";
import { atMost } from "./backend/backend.ts";
import { WAIT_MS, askAt } from "./backend/server.ts";
import { newCredentials } from "../servers/credentials.ts";
import { PeerSet } from "../servers/peer-set.ts";
import type { PeerProcess } from "../servers/processes.ts";
import { processorSeconds } from "../measuring/processor-time.ts";
import type { Progress } from "../output/progress.ts";
import { type Point, type Result, tableOfSizes } from "../output/results.ts";
import { formatCell } from "../output/table.ts";
import { waitUntil } from "../waiting.ts";

export interface TillOptions {
  readonly movements: readonly number[];
  readonly sales: number;
  readonly progress: Progress;
}

interface Shop {
  readonly server: PeerProcess;
  readonly token: string;
}

const TOTAL = "sale, CPU ms of both";
/** The goal for a sale, as a multiple of one at the first size. */
const GROWTH_MAX = 3;

export async function runTill({ movements, sales, progress }: TillOptions): Promise<Result> {
  await using set = await PeerSet.make("till");
  const { publicKey, token } = newCredentials(set.scratch.inside("."), "*");
  const shop = { token, server: await set.add("peer", { discovery: false, words: ["--auth", publicKey] }) };
  const points: Point[] = [];
  await measure(shop, "warm-up/", Math.max(...movements), sales);
  for (const [index, count] of movements.entries()) {
    progress.say(`selling after ${count} movements`);
    points.push(await measure(shop, `stock-${index}/`, count, sales));
  }
  const growth = points.at(-1)![TOTAL]! / points[0]![TOTAL]!;
  return {
    workload: "till",
    summary: `${sales} sales in a collection, each saved before the next`,
    options: { movements, sales },
    tables: [tableOfSizes("earlier movements", movements, points)],
    checks: [atMost(`a sale after ${formatCell(movements.at(-1))} movements`, growth, GROWTH_MAX, "times the first")],
  };
}

async function measure({ server, token }: Shop, prefix: string, count: number, sales: number): Promise<Point> {
  const name = `${prefix}tea`;
  const ask = askAt(server.options.port, `Bearer ${token}`);
  const peerMs = (): number => 1_000 * processorSeconds(server.pid);
  const beforeImport = peerMs();
  await ask("PATCH", `/documents/${name}?root=data&shared=true`, movementsOf(count));
  const importMs = peerMs() - beforeImport;
  const client = connect({ peers: [server.url], token });
  try {
    const stock = collection(client, prefix);
    await waitUntil(() => stock.state.loaded, { timeoutMs: WAIT_MS, describe: () => "the till to load" });
    const [usage, before] = [process.cpuUsage(), peerMs()];
    for (let sale = 0; sale < sales; sale++) await stock.patch(name, movementsOf(1)).then(stock.saved);
    const [{ user, system }, peer] = [process.cpuUsage(usage), (peerMs() - before) / sales];
    const till = (user + system) / 1_000 / sales;
    const { roots } = await ask<{ roots: { data: { value: { movements: object } } } }>("GET", `/documents/${name}`);
    assert.equal(Object.keys(roots.data.value.movements).length, count + sales);
    return {
      "import them, CPU ms": importMs,
      "sale, CPU ms of the till": till,
      "sale, CPU ms of the peer": peer,
      [TOTAL]: till + peer,
    };
  } finally {
    client.close();
  }
}

function movementsOf(count: number): { movements: Record<string, number> } {
  return { movements: Object.fromEntries(Array.from({ length: count }, () => [randomUUID(), -1])) };
}
