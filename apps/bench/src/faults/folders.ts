/**
 * Tests copied data folders. One copy runs as a second peer next to the original, and another replaces a newer folder.
 * Neither may cause divergence, and the rolled-back peer must recover its own edits from the other peers.
 */
import { cp, lstat, rename } from "node:fs/promises";
import { PeerSet } from "../servers/peer-set.ts";
import { type PeerProcess, type Program, rootsEqual } from "../servers/processes.ts";
import { type Progress, silent } from "../output/progress.ts";
import type { Check, Result } from "../output/results.ts";
import { openStockClient, readThroughClient, synced } from "../clients/stock-client.ts";
import { waitUntil } from "../waiting.ts";

const DOCUMENTS = 20;

export interface FoldersOptions {
  readonly documents?: number;
  readonly progress?: Progress;
  /** Runs this program instead of the daemon, to test the workload itself. */
  readonly program?: Program;
}

export async function runFolders(options: FoldersOptions = {}): Promise<Result> {
  const { documents = DOCUMENTS, program, progress = silent } = options;
  progress.say("cloning a folder");
  const copied = await copyBesideFirst(documents, program);
  progress.say("rolling a folder back");
  const restored = await putBack(documents, program);
  progress.end();
  const rows = [...copied, ...restored].map((check) => [check.name, check.good ? "yes" : "no", check.found]);
  return {
    workload: "folders",
    summary: "a cloned data folder runs next to the original, and a peer is rolled back to an old copy",
    options: { documents },
    tables: [{ title: "Folders", head: ["statement", "holds", "found"], rows }],
    checks: [...copied, ...restored],
  };
}

async function copyBesideFirst(documents: number, program?: Program): Promise<Check[]> {
  await using set = await PeerSet.make("folders-copied", program);
  const journal = new Journal(documents);
  const first = await set.add("first");
  await journal.write(first, "before the copy");
  await first.stop();
  await copyFolder(set.scratch.inside("first"), set.scratch.inside("copy"));
  await first.restart();
  const copy = await set.add("copy", { peers: [first.url] });
  // Both have the same peer id and write to the same documents concurrently.
  await Promise.all([journal.write(first, "by the first"), journal.write(copy, "by the copy")]);
  const third = await set.add("third", { peers: [first.url] });
  await journal.write(third, "by a third");
  return [
    { name: "the copy has the peer id of the first", good: copy.peerId === first.peerId, found: copy.peerId },
    ...(await examine("copied", [first, copy, third], journal)),
  ];
}

async function putBack(documents: number, program?: Program): Promise<Check[]> {
  await using set = await PeerSet.make("folders-restored", program);
  const journal = new Journal(documents);
  const stays = await set.add("stays");
  const goes = await set.add("goes", { peers: [stays.url] });
  await journal.write(goes, "before the backup");
  await rootsEqual([stays, goes]);
  await goes.stop();
  await copyFolder(set.scratch.inside("goes"), set.scratch.inside("backup"));
  await goes.restart();
  await journal.write(goes, "after the backup, sent on");
  await journal.write(stays, "after the backup, elsewhere");
  const before = await rootsEqual([stays, goes]);
  await goes.kill();
  await rename(set.scratch.inside("goes"), set.scratch.inside("lost"));
  await rename(set.scratch.inside("backup"), set.scratch.inside("goes"));
  await goes.restart();
  const after = await rootsEqual([stays, goes]);
  const same = { name: "restored: the root is the one from before the loss", good: after === before, found: after };
  // New edits on the rolled-back peer must not collide with the earlier edits that it has forgotten.
  await journal.write(goes, "after the restore");
  return [same, ...(await examine("restored", [stays, goes], journal))];
}

/** Records the acknowledged lines of each document. */
class Journal {
  readonly linesByDocument = new Map<string, string[]>();
  private readonly documents: number;

  constructor(documents: number) {
    this.documents = documents;
  }

  /** Writes one line to each document through `peer`, and waits until the peer has stored them. */
  async write(peer: PeerProcess, line: string): Promise<void> {
    for (let at = 0; at < this.documents; at++) {
      const name = `folder/${at}`;
      const client = openStockClient(peer.url, name);
      await synced(client);
      client.doc.getArray("lines").push([`${line} ${at}`]);
      const clock = client.doc.clientID;
      await waitUntil(async () => {
        const copy = await readThroughClient(peer.url, name);
        const arrived = copy.store.clients.has(clock);
        copy.destroy();
        return arrived;
      });
      client.close();
      this.linesByDocument.getOrInsert(name, []).push(`${line} ${at}`);
    }
  }
}

async function examine(title: string, peers: readonly PeerProcess[], journal: Journal): Promise<Check[]> {
  const root = await rootsEqual(peers);
  let missing = 0;
  let different = 0;
  for (const [name, lines] of journal.linesByDocument) {
    const contents: string[][] = [];
    for (const peer of peers) {
      const copy = await readThroughClient(peer.url, name);
      contents.push(copy.getArray<string>("lines").toArray());
      copy.destroy();
    }
    missing += contents.reduce((sum, content) => sum + lines.filter((line) => !content.includes(line)).length, 0);
    different += contents.some((content) => JSON.stringify(content) !== JSON.stringify(contents[0])) ? 1 : 0;
  }
  const codes: (number | null)[] = [];
  for (const peer of peers) codes.push((await peer.run("verify", "--deep", "--allow-missing", "--json")).code);
  return [
    { name: `${title}: roots are equal`, good: root !== "", found: root },
    { name: `${title}: no line is missing on any peer`, good: missing === 0, found: `${missing} missing` },
    { name: `${title}: every document reads the same everywhere`, good: different === 0, found: `${different} differ` },
    {
      name: `${title}: verify --deep agrees`,
      good: codes.every((code) => code === 0),
      found: `exit codes ${codes.join(", ")}`,
    },
  ];
}

/** Copies only files and folders, skipping the socket that a killed process leaves behind. */
async function copyFolder(from: string, to: string): Promise<void> {
  await cp(from, to, {
    recursive: true,
    filter: async (path) => {
      const found = await lstat(path);
      return found.isFile() || found.isDirectory();
    },
  });
}
