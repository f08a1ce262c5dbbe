import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, openSync, readSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { afterAll, describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { LOG_WAITING_BYTES_MAX, LogOutput } from "../../src/log-output.ts";
import { COMMAND, Workbench } from "../helpers/command.ts";

/** A reader that takes so many bytes and then stops, as a full pipe does. */
function createPipe(): { room: number; read: string; readonly output: LogOutput } {
  const pipe = {
    room: 0,
    read: "",
    output: new LogOutput({
      write: (bytes) => {
        if (pipe.room === 0) throw Object.assign(new Error("EAGAIN"), { code: "EAGAIN" });
        const taken = bytes.subarray(0, pipe.room);
        pipe.room -= taken.length;
        pipe.read += Buffer.from(taken).toString();
        return taken.length;
      },
      describeLoss: (lines) => `(${lines} dropped)\n`,
    }),
  };
  return pipe;
}

describe("a log that is not being read", () => {
  test("[OPS11] buffers lines whole and in order, also after a partial write", () => {
    const pipe = createPipe();
    pipe.room = 3;
    pipe.output.write("first\n");
    pipe.output.write("second\n");
    expect(pipe.read).toBe("fir");
    pipe.room = Infinity;
    pipe.output.finish();
    expect(pipe.read).toBe("first\nsecond\n");
  });

  test("[OPS11] drops the oldest lines beyond its limit, and logs their number once instead", () => {
    const pipe = createPipe();
    const line = `${"x".repeat(1_023)}\n`;
    const lines = LOG_WAITING_BYTES_MAX / line.length;
    pipe.output.write("first\n");
    for (let written = 0; written < lines + 9; written++) pipe.output.write(line);
    pipe.output.write("last\n");
    // What tells of the loss may itself have to wait, and lose its place to newer lines.
    pipe.room = "first\n".length + 3;
    pipe.output.finish();
    for (let written = 0; written < 5; written++) pipe.output.write(line);
    pipe.room = Infinity;
    pipe.output.finish();
    const read = pipe.read.split("\n");
    const told = read.flatMap((text) => /^\((\d+) dropped\)$/.exec(text)?.[1] ?? []).map(Number);
    const kept = read.filter((text) => text.startsWith("x")).length;
    expect(read[0]).toBe("first");
    expect(kept + told.reduce((sum, count) => sum + count, 0)).toBe(lines + 9 + 5);
    expect(read).toContain("last");
    expect(pipe.output.dropped).toBe(0);
  });
});

describe("a peer", () => {
  const bench = new Workbench();
  afterAll(() => bench.clean());

  test(
    "[OPS11] starts and serves while the pipe of its log is full, and its lines come out whole once that is read",
    LONG,
    async () => {
      const pipe = join(bench.folder, "log");
      execFileSync("bash", ["-c", 'mkfifo "$0"', pipe]);
      const reader = openSync(pipe, constants.O_RDONLY | constants.O_NONBLOCK);
      const writer = openSync(pipe, constants.O_WRONLY | constants.O_NONBLOCK);
      const log = openSync(pipe, constants.O_WRONLY);
      const filled = untilRefused(() => writeSync(writer, "\n".repeat(4_096)));
      const child = spawn(
        process.execPath,
        [COMMAND, "serve", "--data", join(bench.folder, "a"), "--listen", "127.0.0.1:0"],
        { stdio: ["ignore", "pipe", log] },
      );
      const exited = once(child, "exit");
      closeSync(log);
      const [line] = await once(child.stdout as Readable, "data");
      const url = (JSON.parse(String(line)) as { url: string }).url.replace("ws:", "http:");
      expect((await fetch(`${url}/healthz`)).status).toBe(200);
      const chunk = Buffer.alloc(filled);
      let text = "";
      const read = (): number => {
        const count = readSync(reader, chunk);
        text += chunk.toString("utf8", 0, count);
        return count;
      };
      untilRefused(read);
      child.kill("SIGTERM");
      expect(await exited).toEqual([0, null]);
      untilRefused(read);
      for (const descriptor of [reader, writer]) closeSync(descriptor);
      const messages = text
        .trim()
        .split("\n")
        .map((each) => (JSON.parse(each) as { msg: string }).msg);
      expect(messages).toEqual(["created an empty replica", "created a new cluster", "closing", "closed"]);
    },
  );
});

/** Reads or writes until nothing more comes or fits; the bytes in all. */
function untilRefused(act: () => number): number {
  let bytes = 0;
  for (;;) {
    try {
      const count = act();
      if (count === 0) return bytes;
      bytes += count;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EAGAIN") return bytes;
      throw error;
    }
  }
}
