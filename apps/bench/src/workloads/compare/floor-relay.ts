/**
 * One node of the floor: the least that a server on `ws` and SQLite must do to sync each update to disk on every node
 * before that node shows it. It reads no update, checks no rights, and never catches up after a lost link.
 *
 * Arguments: the port, the data folder, and the addresses of the nodes that started earlier.
 */
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import Database from "better-sqlite3";
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { WebSocket, WebSocketServer } from "ws";
import { EMPTY_UPDATE, MESSAGE_SYNC, SYNC_STEP_1, SYNC_UPDATE, encodeStep2 } from "../../clients/wire.ts";

interface Room {
  readonly name: string;
  /** Every stored update, as the frame that carried it. */
  readonly history: Uint8Array[];
  readonly tabs: Map<WebSocket, Duplex>;
}

interface Message {
  readonly room: Room;
  readonly frame: Uint8Array;
  /** Undefined if the message came from another node. */
  readonly sender: WebSocket | undefined;
}

const LINK_PATH = "/.link";
const SYNCED = encodeStep2(EMPTY_UPDATE);

const [port, folder, ...earlierNodes] = process.argv.slice(2) as [string, string, ...string[]];
const rooms = new Map<string, Room>();
const links: WebSocket[] = [];
/** The messages of this turn of the event loop, which share one commit. */
let batch: Message[] = [];

mkdirSync(folder, { recursive: true });
const database = new Database(join(folder, "frames.sqlite"));
database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; CREATE TABLE IF NOT EXISTS frames (room, frame)");
const append = database.prepare("INSERT INTO frames VALUES (?, ?)");
const commit = database.transaction((updates: readonly Message[]) => {
  for (const { room, frame } of updates) append.run(room.name, frame);
});
const stored = database.prepare<[], { room: string; frame: Buffer }>("SELECT room, frame FROM frames ORDER BY rowid");
for (const { room, frame } of stored.iterate()) roomOf(room).history.push(frame);

for (const url of earlierNodes) {
  const link = new WebSocket(url + LINK_PATH, { perMessageDeflate: false });
  addLink(link);
  await once(link, "open");
}
new WebSocketServer({ host: "127.0.0.1", port: Number(port) }).on("connection", (socket, request) => {
  socket.on("error", () => socket.terminate());
  if (request.url === LINK_PATH) addLink(socket);
  else addTab(socket, request.socket, roomOf(request.url!));
});

function roomOf(name: string): Room {
  return rooms.getOrInsertComputed(name, () => ({ name, history: [], tabs: new Map() }));
}

function addLink(link: WebSocket): void {
  links.push(link);
  link.on("message", (bytes: Buffer) => {
    const decoder = decoding.createDecoder(bytes);
    while (decoding.hasContent(decoder)) {
      const room = roomOf(decoding.readVarString(decoder));
      enqueue({ room, frame: decoding.readVarUint8Array(decoder), sender: undefined });
    }
  });
}

/** A tab gets the whole history, whatever it has already. Edits that it made offline are never asked for. */
function addTab(tab: WebSocket, carrier: Duplex, room: Room): void {
  room.tabs.set(tab, carrier);
  tab.on("close", () => room.tabs.delete(tab));
  tab.on("message", (frame: Buffer) => {
    if (frame[0] !== MESSAGE_SYNC || frame[1] === SYNC_UPDATE) enqueue({ room, frame, sender: tab });
    else if (frame[1] === SYNC_STEP_1) for (const one of [...room.history, SYNCED]) send(tab, carrier, one);
  });
}

function enqueue(message: Message): void {
  if (batch.push(message) === 1) setImmediate(flush);
}

function flush(): void {
  const messages = batch;
  batch = [];
  const updates = messages.filter(isUpdate);
  if (updates.length > 0) commit(updates);
  // A frame is a view of a whole socket read, which it would keep in memory.
  for (const { room, frame } of updates) room.history.push(Buffer.from(frame));
  forward(messages.filter(({ sender }) => sender !== undefined));
  for (const message of messages) {
    for (const [tab, carrier] of message.room.tabs) {
      // The echo of an update is its acknowledgement.
      if (tab !== message.sender || isUpdate(message)) send(tab, carrier, message.frame);
    }
  }
}

function isUpdate({ frame }: Message): boolean {
  return frame[0] === MESSAGE_SYNC;
}

function forward(messages: readonly Message[]): void {
  if (messages.length === 0) return;
  const bytes = encoding.encode((encoder) => {
    for (const { room, frame } of messages) {
      encoding.writeVarString(encoder, room.name);
      encoding.writeVarUint8Array(encoder, frame);
    }
  });
  for (const link of links) link.send(bytes);
}

/** The frames of one tick leave in one system call. */
function send(tab: WebSocket, carrier: Duplex, frame: Uint8Array): void {
  if (carrier.writableCorked === 0) {
    carrier.cork();
    process.nextTick(() => carrier.uncork());
  }
  tab.send(frame);
}
