/**
 * Data loss on `kill -9`: counts the edits that a server showed to an observer and no longer has after a restart.
 *
 * Each document has one writer, and each of its edits depends on the previous one. So the edits that were seen and the
 * edits that survived are both prefixes of one sequence, and comparing their counts is enough.
 */
import type { Contender, Server } from "../../servers/contenders.ts";
import { readStamps } from "../../clients/keystrokes.ts";
import { type LoadClient, openLoadClient } from "../../clients/load-client.ts";
import { openRawClient } from "../../clients/raw-client.ts";
import { atRest } from "../../measuring/rest.ts";
import { makeScratch } from "../../scratch.ts";
import { pause } from "../../waiting.ts";
import { textOfFrames } from "./typing.ts";

export interface CrashLoad {
  readonly documents: number;
  /** Time from the first edit to the kill. */
  readonly seconds: number;
  /** Updates per second over all documents. Infinity writes as fast as the server echoes. */
  readonly rate: number;
  /** Updates that each writer may have in flight. */
  readonly windowUpdates: number;
}

export interface Crash {
  readonly contender: string;
  readonly seen: number;
  readonly lost: number;
  /** The longest stretch of writing that any one document lost. */
  readonly lostSeconds: number;
}

interface Document {
  readonly name: string;
  /** The send times of the edits that the observer received, in order. */
  readonly seenMs: number[];
  readonly observer: LoadClient;
  readonly writer: LoadClient;
  readonly counts: { sent: number; echoed: number };
}

export async function measureCrash(contender: Contender, load: CrashLoad): Promise<Crash> {
  await using scratch = await makeScratch("crash");
  const documents: Document[] = [];
  let server = await contender.start(scratch.inside("data"));
  try {
    for (let at = 0; at < load.documents; at++) documents.push(await openDocument(server, `crash-${at}`));
    await write(documents, load);
    const killed = server.close();
    // A load client throws if its server disconnects. Edits still in a socket buffer do not count as seen.
    closeClients(documents);
    await killed;
    server = await contender.start(scratch.inside("data"));
    const survivors = await countSurvivors(server, documents);
    const lost = documents.map(({ seenMs }, at) => seenMs.slice(survivors[at]));
    const seen = documents.reduce((sum, { seenMs }) => sum + seenMs.length, 0);
    if (seen === 0) throw new Error(`${contender.name} showed no edit to any observer before it was killed.`);
    return {
      contender: contender.name,
      seen,
      lost: lost.reduce((sum, stamps) => sum + stamps.length, 0),
      lostSeconds: Math.max(...lost.map((stamps) => (stamps.at(-1) ?? 0) - (stamps[0] ?? 0))) / 1_000,
    };
  } finally {
    closeClients(documents);
    await server.close();
  }
}

function closeClients(documents: readonly Document[]): void {
  for (const { observer, writer } of documents) for (const client of [observer, writer]) client.close();
}

async function openDocument({ url }: Server, name: string): Promise<Document> {
  const seenMs: number[] = [];
  const counts = { sent: 0, echoed: 0 };
  const observer = await openLoadClient(url, name, (stampsMs) => void seenMs.push(...stampsMs));
  const writer = await openLoadClient(url, name, (stampsMs) => void (counts.echoed += stampsMs.length));
  return { name, seenMs, observer, writer, counts };
}

/** Returns right after the last send, so that the kill interrupts work in progress. */
async function write(documents: readonly Document[], { seconds, rate, windowUpdates }: CrashLoad): Promise<void> {
  const startedAt = performance.now();
  for (let elapsed = 0; elapsed < seconds;) {
    await pause(1);
    elapsed = (performance.now() - startedAt) / 1_000;
    for (const [at, { writer, counts }] of documents.entries()) {
      // Adding `at` staggers the writers.
      const due = Math.floor((elapsed * rate + at) / documents.length);
      const count = Math.min(due, counts.echoed + windowUpdates) - counts.sent;
      if (count <= 0) continue;
      writer.strike(count);
      counts.sent += count;
    }
  }
}

async function countSurvivors(server: Server, documents: readonly Document[]): Promise<number[]> {
  const readers = await Promise.all(
    documents.map(async ({ name }) => {
      const frames: Buffer[] = [];
      return { frames, client: await openRawClient(server.url, name, (frame) => frames.push(frame)) };
    }),
  );
  // y-websocket-server answers before it has loaded a document, and sends the content later.
  await atRest(server);
  await Promise.all(readers.map(({ client }) => client.close()));
  return readers.map(({ frames, client }) => readStamps(Buffer.from(textOfFrames([...frames, client.answer]))));
}
