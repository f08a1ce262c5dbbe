/** Measures what a large file costs two linked peers in memory and disk, and how it delays keystrokes between them. */
import { randomBytes } from "node:crypto";
import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import type { InternalOptions } from "@yarrow/core/command";
import { PeerSet } from "../servers/peer-set.ts";
import { rootsEqual } from "../servers/processes.ts";
import type { Outcome, PeerProcess } from "../servers/processes.ts";
import type { Progress } from "../output/progress.ts";
import { peakResidentMB, residentMB } from "../measuring/resident-memory.ts";
import type { Result } from "../output/results.ts";
import { openStockClient, synced } from "../clients/stock-client.ts";
import { pause, waitUntil, within } from "../waiting.ts";

export interface FilesOptions {
  readonly mebibytes: number;
  readonly progress: Progress;
}

const PATIENCE_MS = 120_000;
const KEYSTROKE_MS = 50;
/** How long typing continues on the slow link after the file has been added. */
const SLOW_MS = 15_000;
const EXPIRY_MS = 15_000;
const NAME = "inspection";

export async function runFiles({ mebibytes, progress }: FilesOptions): Promise<Result> {
  await using set = await PeerSet.make("files");
  const [first, second] = (await set.addMesh(2, { discovery: false })) as [PeerProcess, PeerProcess];
  const [path, bytes] = [set.scratch.inside("video.mp4"), mebibytes * 1024 * 1024];
  writeFileSync(path, randomBytes(bytes));
  const add = async (): Promise<void> => assertGood(await first.runFor(PATIENCE_MS, "files", "add", NAME, path));
  const diskShare = (): number => statSync(join(second.options.data, "yarrow.db")).size / bytes;

  progress.say("sending the file to the second peer");
  await slowestKeystroke(first, second, () => pause(1_000));
  const before = [first, second].map(({ pid }) => residentMB(pid));
  const fastMs = await slowestKeystroke(first, second, async () => {
    await add();
    await waitUntil(async () => (await second.admin(`/files/${NAME}`)).includes('"complete":true'), {
      timeoutMs: PATIENCE_MS,
    });
  });
  const [senderMB, receiverMB] = [first, second].map(({ pid }, index) => peakResidentMB(pid) - before[index]!);

  progress.say("measuring the disk");
  await rootsEqual([first, second]);
  await second.stop();
  const diskAtFirst = diskShare();
  await expireHistory(second.options.data);
  const diskLater = diskShare();

  progress.say("typing on a slow link");
  await second.restart();
  await rootsEqual([first, second]);
  await slowestKeystroke(first, second, () => pause(500));
  assertGood(await first.run("link", "limit", second.peerId, "128KiB"));
  const slowMs = await slowestKeystroke(first, second, () => add().then(() => pause(SLOW_MS)));

  const rows = [
    ["extra memory of the sender, MB", senderMB!, 150],
    ["extra memory of the receiver, MB", receiverMB!, 150],
    ["slowest keystroke between the peers, ms", fastMs, 100],
    ["slowest keystroke on a link of 128 KiB/s, ms", slowMs, 3_000],
    ["disk, times the file's size", diskAtFirst, 2.1],
    ["disk after the history window, times the file's size", diskLater, 1.3],
  ] as const;
  return {
    workload: "files",
    summary: `a file of ${mebibytes} MiB on two linked peers`,
    options: { mebibytes },
    tables: [{ title: "Adding a file", head: ["measurement", "Yarrow", "goal"], rows }],
    checks: rows.map(([name, found, goal]) => ({
      name: `${name}: at most ${goal}`,
      good: found <= goal,
      found: found.toFixed(2),
    })),
  };
}

/** Types at one peer while `work` runs, and returns the longest time that a keystroke took to reach the other. */
async function slowestKeystroke(from: PeerProcess, to: PeerProcess, work: () => Promise<void>): Promise<number> {
  const [writer, reader] = [openStockClient(from.url, NAME), openStockClient(to.url, NAME)];
  let timer: NodeJS.Timeout | undefined;
  try {
    await Promise.all([synced(writer), synced(reader)]);
    const root = `typed-${writer.doc.clientID}`;
    const [typed, seen] = [writer.doc.getText(root), reader.doc.getText(root)];
    const typedAt: number[] = [];
    let [arrived, slowestMs] = [0, 0];
    seen.observe(() => {
      slowestMs = Math.max(slowestMs, performance.now() - typedAt[arrived]!);
      arrived = seen.length;
    });
    timer = setInterval(() => {
      typedAt.push(performance.now());
      typed.insert(typed.length, "x");
    }, KEYSTROKE_MS);
    await within(work(), 2 * PATIENCE_MS, "the file");
    clearInterval(timer);
    await waitUntil(() => arrived === typedAt.length, { timeoutMs: PATIENCE_MS });
    return slowestMs;
  } finally {
    clearInterval(timer);
    for (const client of [writer, reader]) client.close();
  }
}

/** The command removes expired history only once a minute, so an embedded peer does it here. */
async function expireHistory(data: string): Promise<void> {
  const limits: InternalOptions["limits"] = { sweepIntervalMs: 200 };
  await using peer = await createPeer({ data, discovery: false, historyMs: 1_000, limits, log: () => {} });
  await pause(EXPIRY_MS);
  await peer.compact();
}

function assertGood({ code, stderr }: Outcome): void {
  if (code !== 0) throw new Error(`The command failed: ${stderr}`);
}
