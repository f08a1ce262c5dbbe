import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { windowsPathProblem } from "../../src/base/files/windows-path.ts";
import { authenticatePipe, PipeGuard } from "../../src/http/control-pipe.ts";

const secret = randomBytes(32);

/** Listens on a Unix socket, and returns a function that connects to it. */
async function listen(accept: (socket: Socket) => void): Promise<() => Socket> {
  const folder = mkdtempSync(join(tmpdir(), "pipe-"));
  const server = createServer(accept).listen(join(folder, "socket"));
  await once(server, "listening");
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  return () => {
    const socket = connect(join(folder, "socket"));
    onTestFinished(() => void socket.destroy());
    return socket;
  };
}

function guarded(guard: PipeGuard): Promise<() => Socket> {
  return listen((socket) => void guard.admit(socket).then((isProven) => isProven && socket.end("welcome")));
}

test("[WIN1] the pipe serves only a command that knows the secret", async () => {
  const dial = await guarded(new PipeGuard(secret));
  await expect(authenticatePipe(dial(), randomBytes(32))).rejects.toMatchObject({ code: "EAGAIN" });
  const socket = dial();
  await authenticatePipe(socket, secret);
  expect((await socket.toArray()).join("")).toBe("welcome");
});

test("[WIN1] a command refuses a pipe that only repeats its messages", async () => {
  const dial = await listen((socket) => void socket.on("error", () => undefined).pipe(socket));
  await expect(authenticatePipe(dial(), secret)).rejects.toMatchObject({ code: "ECONNREFUSED" });
});

test("[WIN1] a pipe that is open for reading only is reported as denied, not as busy", async () => {
  const socket = (await guarded(new PipeGuard(secret)))();
  await once(socket, "connect");
  // Node.js does this to a connection that libuv reports as not writable.
  socket.end();
  await expect(authenticatePipe(socket, secret)).rejects.toMatchObject({ code: "EACCES" });
});

test("[WIN2] a silent connection receives nothing and is closed at the deadline", async () => {
  const dial = await guarded(new PipeGuard(secret, 1));
  expect(await dial().toArray()).toEqual([]);
});

test("[WIN2] a command displaces the oldest of too many silent connections", async () => {
  const dial = await guarded(new PipeGuard(secret, 600_000));
  const oldest = dial().toArray();
  for (let count = 1; count < 64; count++) dial();
  await authenticatePipe(dial(), secret);
  expect(await oldest).toEqual([]);
});

test("[WIN3] paths that Windows cannot use are recognized", () => {
  const refused = ["C:\\a\\con", "NUL.txt", "a/com1/b", "a.", "a \\b", "C:\\a:b"];
  const usable = ["C:\\Kasse Müller", "..\\console", ".", "\\\\host\\share\\com10"];
  expect([...refused, ...usable].filter((path) => windowsPathProblem(path) !== undefined)).toEqual(refused);
});
