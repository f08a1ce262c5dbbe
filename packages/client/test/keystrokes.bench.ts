/**
 * Compares the processor time that a saved document takes to receive keystrokes with that of another checkout's client.
 * The frames go straight to the provider, so no time of the network or the peer dilutes the ratio.
 * Usage: node --conditions=yarrow-src packages/client/test/keystrokes.bench.ts CHECKOUT
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import * as Y from "yjs";
import { createPeer } from "@yarrow/core";
import * as ours from "../src/index.ts";

const KEYSTROKES = 1_000;
const WARM_UP_ROUNDS = 10;
const ROUNDS = 50;
const RATIO_MAX = 1.05;

const theirs = await import(pathToFileURL(resolve(process.argv[2]!, "packages/client/src/index.ts")).href);
const folder = mkdtempSync(join(tmpdir(), "yarrow-keystrokes-"));
const peer = await createPeer({ data: folder, listen: "127.0.0.1:0", query: false });
const clients = [ours, theirs].map(({ connect }) => connect({ peers: [peer.url] }));
const notes = clients.map((client) => client.open("note"));
await Promise.all(notes.map((note) => new Promise((synced) => note.provider.once("sync", synced))));

const typist = new Y.Doc();

/** Sync messages with one update each, which is short enough for a length of one byte. */
function type(): ArrayBuffer[] {
  const frames: ArrayBuffer[] = [];
  const collect = (update: Uint8Array) => frames.push(Uint8Array.of(0, 2, update.length, ...update).buffer);
  const text = typist.getText("body");
  typist.on("update", collect);
  for (let count = 0; count < KEYSTROKES; count++) text.insert(text.length, "x");
  typist.off("update", collect);
  return frames;
}

function microsecondsOf(note, frames: readonly ArrayBuffer[]): number {
  const before = process.threadCpuUsage();
  for (const data of frames) note.provider.ws.onmessage({ data });
  const { user, system } = process.threadCpuUsage(before);
  if (!note.state.saved || note.doc.getText("body").length !== typist.getText("body").length)
    throw new Error("the document has not received the keystrokes");
  return user + system;
}

const totals = [0, 0];
for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
  const frames = type();
  for (const index of round % 2 ? [0, 1] : [1, 0]) {
    const microseconds = microsecondsOf(notes[index], frames);
    if (round >= 0) totals[index] += microseconds;
  }
}
const [own, other] = totals.map((total) => total / ROUNDS / KEYSTROKES);
console.log(`${own.toFixed(2)} µs for each keystroke, against ${other.toFixed(2)}: ratio ${(own / other).toFixed(3)}`);
for (const client of clients) client.close();
await peer.close();
rmSync(folder, { recursive: true });
process.exitCode = own / other > RATIO_MAX ? 1 : 0;
