/** Copies of a data folder that are only looked into, and what ends that. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { restoreBackup, restorePast, verifyBackup } from "../../src/backup/offline.ts";
import type { Peer } from "../../src/api/peer.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";

async function write(peer: Peer, text: string): Promise<void> {
  await using note = await peer.open("note");
  note.doc.getText("body").insert(0, text);
  await note.saved();
}

const read = async (peer: Peer): Promise<unknown> => (await peer.show("note"))?.roots["body"]?.value;
const isLinked = (peer: Peer): boolean => peer.status().links.some(({ state }) => state === "open");
const hostOf = (peer: Peer): string => new URL(peer.url!).host;

/** A peer that was backed up and is gone, and one that still looks for it where it lived. */
async function scene() {
  const lost = await startPeer({ cluster: "live" });
  const neighbour = await startPeer({ cluster: "live", peers: [lost.url!] });
  await write(lost, "then");
  await until(() => rootsEqual([lost, neighbour]));
  const above = temporaryFolder();
  const file = join(above, "a.backup");
  await lost.backup(file);
  const listen = hostOf(lost);
  await lost.close();
  await write(neighbour, "now, ");
  return { neighbour, file, above, listen };
}

it(
  "[BAK15] a restored folder stays isolated, even if dialled, until it is started with peers or a cluster",
  LONG,
  async () => {
    const { neighbour, file, above, listen } = await scene();
    const data = join(above, "restored");
    expect(await restoreBackup(file, data)).toMatchObject({ apart: true, clusterId: neighbour.status().clusterId });

    const lines: LogLine[] = [];
    const refused = new Promise<void>((resolve) => {
      neighbour.on("fact", (fact) => {
        if (fact.kind === "link-refused" && fact.code === "YARROW_LINK_PAUSED") resolve();
      });
    });
    const apart = await startPeer({ data, listen, log: (line) => lines.push(line) });
    expect(apart.status()).toMatchObject({ apart: true, paused: true, state: "ready" });
    expect(lines.filter(({ level }) => level === "warn")).toMatchObject([
      { message: expect.stringContaining("is an isolated copy") },
    ]);
    await refused;
    await write(apart, "only here: ");
    expect([await read(apart), await read(neighbour)]).toEqual(["only here: then", "now, then"]);
    await apart.close();

    const joined = await startPeer({ data, listen, cluster: "live" });
    expect(joined.status()).toMatchObject({ apart: false, paused: false });
    await until(() => isLinked(joined) && rootsEqual([joined, neighbour]));
    await joined.close();
    const again = await startPeer({ data, listen });
    await until(() => isLinked(again));
  },
);

it("[BAK15] a point-in-time restore is isolated too, and a peer address ends that as well", LONG, async () => {
  const { neighbour, file, above } = await scene();
  const { takenMs } = await verifyBackup(file);
  const data = join(above, "past");
  expect(await restorePast(file, data, { at: takenMs })).toMatchObject({ apart: true });
  const apart = await startPeer({ data });
  expect(apart.status()).toMatchObject({ apart: true, paused: true });
  await apart.close();
  const joined = await startPeer({ data, peers: [neighbour.url!] });
  await until(() => rootsEqual([joined, neighbour]));

  const other = join(above, "other");
  expect(await restorePast(file, other, { at: takenMs, cluster: "yesterday" })).toMatchObject({ apart: false });
});

it(
  "[BAK16] a restored folder is given another cluster, keeps its history, and never mixes; or the same, and joins",
  LONG,
  async () => {
    const { neighbour, file, above, listen } = await scene();
    const data = join(above, "other");
    const restored = await restoreBackup(file, data, { cluster: "yesterday" });
    expect(restored).toMatchObject({ apart: false, manifest: { clusterId: neighbour.status().clusterId } });
    expect(restored.clusterId).not.toBe(neighbour.status().clusterId);
    const mismatch = new Promise<void>((resolve) => {
      neighbour.on("fact", (fact) => {
        if (fact.kind === "link-refused" && fact.code === "YARROW_CLUSTER_MISMATCH") resolve();
      });
    });
    const other = await startPeer({ data, listen, cluster: "yesterday" });
    expect(other.status()).toMatchObject({ apart: false, clusterId: restored.clusterId });
    await mismatch;
    expect(await read(other)).toBe("then");
    expect((await other.history("note"))?.entries).toHaveLength(1);
    expect(await other.verify({ deep: true })).toMatchObject({ equal: true, local: { bad: [] } });
    await other.close();

    const same = join(above, "same");
    expect(await restoreBackup(file, same, { cluster: "live" })).toMatchObject({ apart: false });
    const joined = await startPeer({ data: same, listen });
    await until(() => isLinked(joined) && rootsEqual([joined, neighbour]));
  },
);

it("[BAK17] a manually copied folder starts isolated on request, regardless of other options, and stays isolated", async () => {
  const { neighbour, above } = await scene();
  const peers = [neighbour.url!];
  const data = join(above, "stopped");
  const original = await startPeer({ data, peers });
  await until(() => rootsEqual([original, neighbour]));
  await original.close();
  const copy = join(above, "copy");
  cpSync(data, copy, { recursive: true });

  const first = await startPeer({ data: copy, peers, cluster: "live", apart: true });
  expect(first.status()).toMatchObject({ apart: true, paused: true });
  await first.close();
  const again = await startPeer({ data: copy });
  expect(again.status()).toMatchObject({ apart: true, paused: true });
  await again.pauseLinks(false);
  await until(() => isLinked(again));
  expect(again.status()).toMatchObject({ apart: false, paused: false });
});
