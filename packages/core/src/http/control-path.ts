/**
 * Locates the control socket of a data folder, for both the server and the commands.
 *
 * The socket is in the data folder, so that it is reachable wherever the folder is visible, including from outside a
 * container or through another path. Socket paths have a short length limit, so on Linux a long path is reached
 * through a file descriptor of the folder. If that is not possible, or the file system cannot hold a socket (exFAT, many
 * shared folders), the socket goes into the temporary directory and `control.path` points to it. Windows has a named
 * pipe instead; see `control-pipe.ts`.
 */
import { createHash } from "node:crypto";
import { mkdtemp, open, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { createPipeLocation, readPipeLocation } from "./control-pipe.ts";
import { SOCKET_PATH_BYTES_MAX } from "../base/limits.ts";

const SOCKET_FILE = "control.sock";
const POINTER_FILE = "control.path";

/** A possible location of the socket. */
export interface SocketLocation {
  /** A path short enough to bind or connect to. Valid until `release`. */
  readonly address: string;
  /** The real path, for all other uses. */
  readonly file: string;
  /** Set for a named pipe, on which both sides must prove that they know it. */
  readonly secret?: Buffer;
  release(): Promise<void>;
}

/** Yields the locations at which a command should look for the peer, most likely first. */
export async function* findSocketLocations(folder: string): AsyncGenerator<SocketLocation> {
  if (process.platform === "win32") {
    yield await readPipeLocation(folder);
    return;
  }
  const inside = await shorten(join(resolve(folder), SOCKET_FILE));
  if (inside !== undefined) yield inside;
  const elsewhere = await readPointer(folder);
  if (elsewhere !== undefined) yield { address: elsewhere, file: elsewhere, release: async () => {} };
}

/**
 * Yields the locations at which a peer may listen, best first, after removing what an earlier process left there. The
 * caller must hold the folder's lock.
 */
export async function* freeSocketLocations(folder: string): AsyncGenerator<SocketLocation> {
  if (process.platform === "win32") {
    yield createPipeLocation(folder);
    return;
  }
  const before = await readPointer(folder);
  // A copied folder points to the original peer's socket, which must not be removed.
  if (before !== undefined && basename(dirname(before)).startsWith(temporaryName(folder)))
    await rm(dirname(before), { recursive: true, force: true });
  await rm(join(folder, POINTER_FILE), { force: true });
  const inside = await shorten(join(resolve(folder), SOCKET_FILE));
  if (inside !== undefined) {
    await rm(inside.file, { force: true }).catch(() => undefined);
    yield inside;
  }
  const outside = await mkdtemp(join(tmpdir(), temporaryName(folder)));
  const file = join(outside, SOCKET_FILE);
  await writeFile(join(folder, POINTER_FILE), file);
  yield {
    address: file,
    file,
    release: async () => {
      await rm(join(folder, POINTER_FILE), { force: true });
      await rm(outside, { recursive: true, force: true });
    },
  };
}

/** Returns undefined if the path is too long for this system. */
async function shorten(file: string): Promise<SocketLocation | undefined> {
  if (Buffer.byteLength(file) <= SOCKET_PATH_BYTES_MAX) return { address: file, file, release: async () => {} };
  if (process.platform !== "linux") return undefined;
  const folder = await open(dirname(file), "r");
  return { address: `/proc/self/fd/${folder.fd}/${basename(file)}`, file, release: () => folder.close() };
}

async function readPointer(folder: string): Promise<string | undefined> {
  try {
    return (await readFile(join(folder, POINTER_FILE), "utf8")).trim();
  } catch {
    return undefined;
  }
}

function temporaryName(folder: string): string {
  return `yarrow-${createHash("sha256").update(resolve(folder)).digest("hex").slice(0, 12)}-`;
}
