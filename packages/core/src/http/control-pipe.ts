/**
 * The named pipe that replaces the control socket on Windows. Any user can open a pipe for reading, and can take its
 * name once the peer has ended. The name and a secret are therefore new at each start and kept in the data folder, and
 * both sides prove the secret before the first request:
 *
 *     command: challenge     peer: challenge     command: response     peer: response      (32 bytes each)
 *
 * A response is an HMAC of the sender's role and both challenges, so it cannot be replayed or reflected.
 */
import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";
import { join, resolve } from "node:path";
import { removeAsync } from "../base/files/held-files.ts";
import { replaceFile } from "../base/files/private-file.ts";
import { scopedTimeout } from "../base/time/scoped-timeout.ts";
import type { SocketLocation } from "./control-path.ts";

const PIPE_FILE = "control.pipe";
const PIPE_PREFIX = String.raw`\\.\pipe\yarrow-`;
const NAME_BYTES = 16;
const MESSAGE_BYTES = 32;
/** The file holds no path, so a changed file cannot send a command to another machine. */
const PIPE_RECORD = /^([\da-f]{32}) ([\da-f]{64})\n$/;

/** Each side closes a connection that is not authenticated within this time. */
const HANDSHAKE_MS = 10_000;
/** The most unauthenticated connections. A further one displaces the oldest, so idle ones cannot lock commands out. */
const UNPROVEN_MAX = 64;

/** Chooses a name and a secret, and records them. The caller must hold the folder's lock. */
export function createPipeLocation(folder: string): SocketLocation {
  const file = join(resolve(folder), PIPE_FILE);
  const name = randomBytes(NAME_BYTES).toString("hex");
  const secret = randomBytes(MESSAGE_BYTES);
  replaceFile(file, `${name} ${secret.toString("hex")}\n`, { isDurable: false });
  return { address: PIPE_PREFIX + name, file, secret, release: () => removeAsync(file, { force: true }) };
}

/** Rejects if the record is missing, unreadable or damaged. */
export async function readPipeLocation(folder: string): Promise<SocketLocation> {
  const file = join(resolve(folder), PIPE_FILE);
  const [, name, secret] = PIPE_RECORD.exec(await readFile(file, "utf8")) ?? [];
  if (name === undefined || secret === undefined) throw new Error(`${file} is damaged`);
  return { address: PIPE_PREFIX + name, file, secret: Buffer.from(secret, "hex"), release: async () => {} };
}

/** The peer's side of the handshake. */
export class PipeGuard {
  readonly #secret: Buffer;
  readonly #deadlineMs: number;
  readonly #unproven = new Set<Socket>();

  constructor(secret: Buffer, deadlineMs = HANDSHAKE_MS) {
    this.#secret = secret;
    this.#deadlineMs = deadlineMs;
  }

  /** Resolves to true if the other side knows the secret, and closes the connection otherwise. */
  async admit(socket: Socket): Promise<boolean> {
    if (this.#unproven.size >= UNPROVEN_MAX) {
      const [oldest] = this.#unproven;
      this.#unproven.delete(oldest!);
      oldest!.destroy();
    }
    this.#unproven.add(socket);
    try {
      await handshake(socket, this.#deadlineMs, async () => {
        const challenges = [await receive(socket), randomBytes(MESSAGE_BYTES)] as const;
        socket.write(challenges[1]);
        assertEqual(await receive(socket), responseOf(this.#secret, "command", challenges));
        socket.write(responseOf(this.#secret, "peer", challenges));
      });
      return true;
    } catch {
      return false;
    } finally {
      this.#unproven.delete(socket);
    }
  }

  /** Closes the connections that are not authenticated yet. */
  close(): void {
    for (const socket of this.#unproven) socket.destroy();
  }
}

/**
 * The command's side of the handshake. Closes the connection and rejects with ECONNREFUSED if the other side gives a
 * wrong response, with EAGAIN if it gives none, and with EACCES if this user may not write to the pipe.
 */
export function authenticatePipe(socket: Socket, secret: Buffer, deadlineMs = HANDSHAKE_MS): Promise<void> {
  return handshake(socket, deadlineMs, async () => {
    // libuv opens a pipe for reading only if writing is denied, and reports that as a successful connection.
    if (!socket.writable) throw Object.assign(new Error("the pipe is read-only for this user"), { code: "EACCES" });
    const own = randomBytes(MESSAGE_BYTES);
    socket.write(own);
    const challenges = [own, await receive(socket)] as const;
    socket.write(responseOf(secret, "command", challenges));
    assertEqual(await receive(socket), responseOf(secret, "peer", challenges));
  });
}

async function handshake(socket: Socket, deadlineMs: number, exchange: () => Promise<void>): Promise<void> {
  // An error also closes the socket, which `receive` notices.
  socket.on("error", () => undefined);
  using _timer = scopedTimeout(() => socket.destroy(), deadlineMs);
  try {
    await exchange();
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** Reads one message, and leaves any later bytes in the stream. */
function receive(socket: Socket): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const look = (): void => {
      const message = socket.read(MESSAGE_BYTES) as Buffer | null;
      if (message === null && !socket.destroyed) return;
      socket.off("readable", look).off("close", look);
      if (message?.length === MESSAGE_BYTES) resolve(message);
      else reject(Object.assign(new Error("the handshake was not completed"), { code: "EAGAIN" }));
    };
    socket.on("readable", look).on("close", look);
    look();
  });
}

function responseOf(secret: Buffer, role: "command" | "peer", challenges: readonly Buffer[]): Buffer {
  return createHmac("sha256", secret).update(`yarrow control 1\0${role}\0`).update(Buffer.concat(challenges)).digest();
}

function assertEqual(received: Buffer, expected: Buffer): void {
  if (!timingSafeEqual(received, expected))
    throw Object.assign(new Error("the other side does not know the secret"), { code: "ECONNREFUSED" });
}
