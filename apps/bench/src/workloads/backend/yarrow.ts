/** A Yarrow daemon at its default settings. Requests go to its admin address. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { PeerProcess, freePort, rootsEqual } from "../../servers/processes.ts";
import type { Pump } from "../records/dataset.ts";
import { waitUntil } from "../../waiting.ts";
import { BATCH, WAIT_MS, askAt } from "./server.ts";
import type { RecordServer } from "./server.ts";
import { untilIdle } from "./usage.ts";

export interface YarrowServer extends RecordServer {
  readonly url: string;
  readonly data: string;
}

interface Page {
  readonly records: readonly Pump[];
  readonly next?: string | null;
}

export async function startYarrow(data: string): Promise<YarrowServer> {
  const [port, adminPort] = [await freePort(), await freePort()];
  const start = (...words: string[]) =>
    PeerProcess.start({ data, port, words: ["--admin", `127.0.0.1:${adminPort}`, ...words] });
  let peer = await start();
  const token = await readFile(join(data, "admin.token"), "utf8");
  const ask = askAt(adminPort, `Bearer ${token.trim()}`);
  const patch = (name: string, value: object) => ask("PATCH", `/documents/${name}?root=data&shared=true`, value);
  const page = (query: Record<string, string>) => ask<Page>("GET", `/records?${new URLSearchParams(query).toString()}`);
  const find = async (serial: string): Promise<string[]> =>
    (await page({ where: JSON.stringify({ serial }) })).records.map(({ name }) => name);
  return {
    name: "Yarrow",
    url: peer.url,
    data,
    pid: () => peer.pid,
    create: ({ name, value }) => patch(name, value),
    createAll: (records) => ask("POST", "/records", { records }),
    change: ({ name }, status) => patch(name, { status }),
    changeAll: (pumps, status) =>
      ask("POST", "/records", { records: pumps.map(({ name }) => ({ name, value: { status } })) }),
    read: async (name) => (await ask<{ roots: { data: Pump } }>("GET", `/documents/${name}`)).roots.data.value,
    list: async () => {
      for (let count = 0, after = {}; ;) {
        const { records, next } = await page({ limit: String(BATCH), ...after });
        count += records.length;
        if (!next) return count;
        after = { after: next };
      }
    },
    index: async () => {
      // An index takes a restart, whose own cost is measured first and then subtracted.
      await peer.stop();
      peer = await start();
      const startMs = await untilIdle([peer.pid]);
      await peer.stop();
      peer = await start("--index", "serial");
      await waitUntil(() => find("").then(() => true), { timeoutMs: WAIT_MS, describe: () => "the index" });
      return Math.max(0, (await untilIdle([peer.pid])) - startMs);
    },
    find,
    startSecond: async (folder) => {
      const second = await PeerProcess.start({ data: folder, port: await freePort(), peers: [peer.url] });
      return {
        pid: () => second.pid,
        fill: () => rootsEqual([peer, second], WAIT_MS),
        [Symbol.asyncDispose]: () => second.stop(),
      };
    },
    [Symbol.asyncDispose]: () => peer.kill(),
  };
}
