/** Measures reading and copying a board that has stored every frame of its drags, and so is mostly tombstones. */
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import * as encoding from "lib0/encoding";
import * as Y from "yjs";
import { atMost } from "./backend/backend.ts";
import { askAt } from "./backend/server.ts";
import { PeerSet } from "../servers/peer-set.ts";
import { freePort } from "../servers/processes.ts";
import { processorSeconds } from "../measuring/processor-time.ts";
import type { Progress } from "../output/progress.ts";
import { peakResidentMB } from "../measuring/resident-memory.ts";
import { type Point, type Result, tableOfSizes } from "../output/results.ts";

export interface WhiteboardOptions {
  readonly minutes: readonly number[];
  readonly progress: Progress;
}

export const BOARD = { shapes: 20, framesPerSecond: 60 } as const;
const CLIENT = 3_000_000_000;
const FRAMES_PER_UPLOAD = 18_000;
/** The first byte of a map value that has an origin, in Yjs's update format. */
const [DELETED_VALUE, LIVE_VALUE] = [0xa1, 0xa8];
const PEAK = "peak memory of both, MB";
const PEAK_MB_MAX = Math.round((512 * 2 ** 20) / 1e6);

export async function runWhiteboard({ minutes, progress }: WhiteboardOptions): Promise<Result> {
  const points: Point[] = [];
  for (const duration of minutes) {
    progress.say(`a board after ${duration} minutes of dragging`);
    points.push(await measure(Math.ceil(duration * 60 * BOARD.framesPerSecond)));
  }
  return {
    workload: "whiteboard",
    summary: `reading and copying ${BOARD.shapes} shapes among their tombstones`,
    options: { minutes },
    tables: [tableOfSizes("minutes of dragging", minutes, points)],
    checks: [atMost("reading and copying", Math.max(...points.map((point) => point[PEAK]!)), PEAK_MB_MAX, "MB")],
  };
}

async function measure(frames: number): Promise<Point> {
  await using set = await PeerSet.make("whiteboard");
  const port = await freePort();
  const peer = await set.add("peer", { discovery: false, words: ["--admin", `127.0.0.1:${port}`] });
  const token = await readFile(set.scratch.inside("peer/admin.token"), "utf8");
  const ask = askAt(port, `Bearer ${token.trim()}`);
  const secondsFor = async (work: () => Promise<unknown>): Promise<number> => {
    const before = processorSeconds(peer.pid);
    await work();
    return processorSeconds(peer.pid) - before;
  };
  const read = async (name: string): Promise<void> => {
    const { roots } = await ask<{ roots: { shapes: { value: object } } }>("GET", `/documents/${name}`);
    assert.deepEqual(Object.values(roots.shapes.value).sort(byY), shapesAt(frames));
  };
  const updates = [...historyOf(frames)];
  for (const update of updates) await ask("POST", "/documents/board", update);
  // A restart resets the peak of memory.
  await peer.stop();
  await peer.restart();
  return {
    "document MB": updates.reduce((sum, { length }) => sum + length, 0) / 1e6,
    "read, CPU seconds": await secondsFor(() => read("board")),
    "copy, CPU seconds": await secondsFor(() => ask("POST", "/copy/board?to=fresh")),
    [PEAK]: peakResidentMB(peer.pid),
    "read the copy, CPU seconds": await secondsFor(() => read("fresh")),
  };
}

function shapesAt(frame: number): { id: string; x: number; y: number }[] {
  return Array.from({ length: BOARD.shapes }, (_, index) => ({ id: `shape-${index}`, x: frame, y: index }));
}

function byY(left: { y: number }, right: { y: number }): number {
  return left.y - right.y;
}

function* historyOf(frames: number): Generator<Uint8Array> {
  const doc = new Y.Doc();
  doc.clientID = CLIENT;
  for (const shape of shapesAt(0)) doc.getMap("shapes").set(shape.id, shape);
  yield Y.encodeStateAsUpdate(doc);
  for (let done = 0; done < frames; done += FRAMES_PER_UPLOAD)
    yield drag(done, Math.min(frames, done + FRAMES_PER_UPLOAD));
}

/** What a Y.Doc would send for the frames after `done` up to `last`. It would take minutes to make them. */
function drag(done: number, last: number): Uint8Array {
  const [start, live, shapes] = [(done + 1) * BOARD.shapes, last * BOARD.shapes, shapesAt(last)];
  return encoding.encode((encoder) => {
    const write = (...numbers: number[]): void => numbers.forEach((number) => encoding.writeVarUint(encoder, number));
    write(1, (last - done) * BOARD.shapes, CLIENT, start);
    for (let clock = start; clock < live + BOARD.shapes; clock++) {
      encoding.writeUint8(encoder, clock < live ? DELETED_VALUE : LIVE_VALUE);
      write(CLIENT, clock - BOARD.shapes, 1);
      if (clock >= live) encoding.writeAny(encoder, shapes[clock - live]);
    }
    write(1, CLIENT, 1, 0, live);
  });
}
