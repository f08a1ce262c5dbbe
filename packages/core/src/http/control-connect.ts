/**
 * Connects to a peer's control socket and diagnoses failures. `YARROW_PEER_NOT_RUNNING` is used only when no peer runs,
 * because scripts react by starting one. `YARROW_PEER_UNREACHABLE` needs the user to act, for example by running the
 * command as another user. `YARROW_PEER_BUSY` is temporary.
 */
import fs from "node:fs";
import { createConnection } from "node:net";
import type { Socket } from "node:net";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { YarrowError } from "@yarrow/protocol";
import { isHeld } from "../store/startup/lock-holder.ts";
import { authenticatePipe } from "./control-pipe.ts";
import { SPACES_FOLDER } from "../scopes/space-name.ts";
import { findSocketLocations } from "./control-path.ts";
import type { SocketLocation } from "./control-path.ts";
import { userName, explainDeniedAccess } from "../base/files/file-owner.ts";
import { shellQuote } from "../base/errors/shell-quote.ts";
import { DATABASE_FILE } from "../store/database-file.ts";

/** A peer that does not respond to a command within this time is reported as busy. */
export const CONTROL_ANSWER_MS = 10_000;
const ASK_AGAIN_MS = 100;

const IS_WINDOWS = process.platform === "win32";
const SUPERUSER = IS_WINDOWS ? "an administrator" : "root";

/** The most data folders to suggest when the user has given their parent folder. */
const INNER_FOLDERS_MAX = 5;

/** Errors: YARROW_PEER_NOT_RUNNING, YARROW_PEER_UNREACHABLE, YARROW_PEER_BUSY. */
export async function connectToPeer(folder: string): Promise<Socket> {
  const deadline = performance.now() + CONTROL_ANSWER_MS;
  for (;;) {
    const found = await connectOnce(folder);
    if ("socket" in found) return found.socket;
    const problem = explain(folder, found);
    if (problem.code !== "YARROW_PEER_BUSY" || performance.now() > deadline) throw problem;
    await delay(ASK_AGAIN_MS);
  }
}

interface Refused {
  readonly error: NodeJS.ErrnoException;
  /** The socket path of the last attempt. */
  readonly file: string;
}

async function connectOnce(folder: string): Promise<{ readonly socket: Socket } | Refused> {
  let refused: Refused = { error: new Error("no control socket"), file: folder };
  try {
    for await (const location of findSocketLocations(folder)) {
      const found = await connectTo(location);
      if ("socket" in found) return found;
      refused = found;
    }
    return refused;
  } catch (error) {
    return { error: error as NodeJS.ErrnoException, file: folder };
  }
}

async function connectTo(location: SocketLocation): Promise<{ readonly socket: Socket } | Refused> {
  const socket = createConnection(location.address);
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once("connect", resolve);
      socket.once("error", reject);
    });
    if (location.secret !== undefined) await authenticatePipe(socket, location.secret);
    return { socket };
  } catch (error) {
    return { error: error as NodeJS.ErrnoException, file: location.file };
  } finally {
    await location.release();
  }
}

function explain(folder: string, { error, file }: Refused): YarrowError {
  if (error.code === "EMFILE" || error.code === "ENFILE") {
    return unreachable(
      folder,
      "this command has reached its limit of open files",
      "Raise `ulimit -n` and try again.",
      error,
    );
  }
  // After a crash on Windows, another program may hold the pipe's name and leave the handshake unanswered.
  if (error.code === "EAGAIN" && (!IS_WINDOWS || isHeld(folder)))
    return busy(folder, "too many commands are waiting to connect", error);
  const found = look(folder);
  if (typeof found === "string") {
    return unreachable(folder, found, `Run the command as the user who runs the peer, or as ${SUPERUSER}.`, error);
  }
  if (found === undefined) return notRunning(folder, ": there is no such folder", error);
  if (!found.isDirectory()) return notRunning(folder, ": it is a file, not a folder", error);
  if (error.code === "EACCES" || error.code === "EPERM") {
    const owner = IS_WINDOWS
      ? "another user, or from an administrator's terminal"
      : userName(fs.statSync(file, { throwIfNoEntry: false })?.uid ?? found.uid);
    return unreachable(
      folder,
      `no permission: it is run by ${owner}`,
      `Run the command as ${IS_WINDOWS ? "that user" : owner}, or as ${SUPERUSER}.`,
      error,
    );
  }
  if (isHeld(folder)) {
    if (!IS_WINDOWS && path.dirname(file) !== path.resolve(folder) && !fs.existsSync(file)) {
      const hint = "Run the command where the peer runs: inside its container or its systemd unit.";
      return unreachable(folder, `its control socket ${file} is not visible from here`, hint, error);
    }
    return busy(folder, "the folder is locked by a process that is still starting or is shutting down", error);
  }
  if ([DATABASE_FILE, SPACES_FOLDER].some((name) => fs.existsSync(path.join(folder, name))))
    return notRunning(folder, "", error);
  return notRunning(folder, `: it is not a data folder${nameInner(folder)}`, error);
}

/** Returns undefined if the folder does not exist, and an explanation if this user may not access it. */
function look(folder: string): fs.Stats | string | undefined {
  try {
    const found = fs.statSync(folder);
    if (found.isDirectory()) fs.accessSync(folder, fs.constants.R_OK | fs.constants.X_OK);
    return found;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "EACCES" && code !== "EPERM") return undefined;
    return `no permission to access the folder: ${explainDeniedAccess(folder) ?? "a parent folder belongs to another user"}`;
  }
}

function nameInner(folder: string): string {
  const inner = fs.readdirSync(folder).filter((name) => fs.existsSync(path.join(folder, name, DATABASE_FILE)));
  if (inner.length === 0) return "";
  const more = inner.length > INNER_FOLDERS_MAX ? ", …" : "";
  return `, but it contains data folders: ${inner.slice(0, INNER_FOLDERS_MAX).join(", ")}${more}`;
}

function notRunning(folder: string, why: string, cause?: unknown): YarrowError {
  return new YarrowError("YARROW_PEER_NOT_RUNNING", `no peer runs on ${folder}${why}`, {
    cause,
    hint: `Start one with: yarrow serve --data ${shellQuote(folder)}`,
  });
}

export function busy(folder: string, why: string, cause?: unknown): YarrowError {
  return new YarrowError("YARROW_PEER_BUSY", `the peer on ${folder} does not answer: ${why}`, {
    cause,
    hint: "Try again in a moment. If the problem persists, check the peer's log.",
  });
}

function unreachable(folder: string, why: string, hint: string, cause: unknown): YarrowError {
  return new YarrowError("YARROW_PEER_UNREACHABLE", `cannot connect to the peer on ${folder}: ${why}`, { cause, hint });
}
