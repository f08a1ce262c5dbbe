import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { setFlagsFromString } from "node:v8";
import type { Fact } from "@yarrow/core/command";
import { collectWhenIdle } from "@yarrow/core/command";
import { expect, it } from "vitest";
import { collectDuringBulk } from "../../src/serve/bulk-collection.ts";
import { exposedGc } from "../../src/serve/v8-flags.ts";

// The daemon's other flags would affect every test that shares this process.
setFlagsFromString("--expose-gc");

const COLLECTOR = import.meta.resolve("@yarrow/core/src/base/memory/idle-gc.ts");

const COMMITTED: Fact = { kind: "committed", documents: 1, updates: 1, bytes: 1, rows: 1 };

/** A peer that tells what the test has it tell. */
function makePeer() {
  const told = { sessions: 0, asked: 0, fact: (_fact: Fact): void => {} };
  const peer = {
    on: (_event: string, listener: (fact: never) => void) => ((told.fact = listener as typeof told.fact), () => {}),
    status: () => {
      told.asked++;
      return { sessions: told.sessions };
    },
  };
  return { told, peer: peer as never };
}

const makeGarbage = (): unknown[] => Array.from({ length: 400_000 }, (_, i) => ({ i }));

const used = (): number => process.memoryUsage().heapUsed;

const fallenBelow = (bytes: number) => expect.poll(used).toBeLessThan(bytes);

it("gives memory back once nothing is written any more", async () => {
  const { told, peer } = makePeer();
  const stop = collectWhenIdle(exposedGc(), { peer, intervalMs: 10 });
  let garbage: unknown[] | undefined = makeGarbage();
  const busyBytes = used();
  expect(garbage).toHaveLength(400_000);
  told.fact(COMMITTED);
  garbage = undefined;
  await fallenBelow(busyBytes - 8_000_000);
  stop();
});

it("collects the young generation after each mebibyte of large updates, and not for small ones", async () => {
  const collections: unknown[] = [];
  const tell = collectDuringBulk((options) => void collections.push(options));
  for (const updates of [1, 1_000])
    for (let piece = 0; piece < 9; piece++) tell({ ...COMMITTED, updates, bytes: 2 ** 18 });
  await new Promise(setImmediate);
  expect(collections).toEqual([{ type: "minor" }, { type: "minor" }]);
});

it("releases the memory of closed sessions, although the heap has not grown since", async () => {
  const { told, peer } = makePeer();
  let held: unknown[] | undefined = makeGarbage();
  const stop = collectWhenIdle(exposedGc(), { peer, intervalMs: 10 });
  told.sessions = 3;
  // The quiet that it began with is over: only those who leave make it collect again.
  await expect.poll(() => told.asked).toBeGreaterThan(5);
  const busyBytes = used();
  expect(held).toHaveLength(400_000);
  held = undefined;
  told.sessions = 0;
  await fallenBelow(busyBytes - 8_000_000);
  stop();
});

it("hands the empty pages back to the system", async () => {
  const modules = [import.meta.resolve("../../src/serve/v8-flags.ts"), COLLECTOR];
  const script = `
    const [{ exposedGc, setV8Flags }, { collectWhenIdle }] = await Promise.all(process.argv.slice(1).map((file) => import(file)));
    setV8Flags();
    const resident = () => process.memoryUsage.rss() / 2 ** 20;
    const kept = Array.from({ length: 50_000 }, (_, i) => ({ i }));
    for (let i = 0; i < 3_000_000; i++) kept[i % kept.length].last = { i, list: [i] };
    kept.length = 0;
    const before = resident();
    let asked = 0;
    collectWhenIdle(exposedGc(), { intervalMs: 10, peer: { on: () => () => {}, status: () => ({ sessions: asked++ === 0 ? 1 : 0 }) } });
    while (resident() > before - 30) await new Promise((resolve) => setTimeout(resolve, 20));
    console.log(JSON.stringify([before, resident()]));
    process.exit();
  `;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script, ...modules]);
  const [before, after] = JSON.parse(stdout) as [number, number];
  expect(before - after).toBeGreaterThan(30);
});

/** What a script prints, in a process with the daemon's flags and few descriptors. */
async function runAsDaemon(script) {
  const whole = `
    import { exposedGc, setV8Flags } from "${import.meta.resolve("../../src/serve/v8-flags.ts")}";
    import { collectWhenIdle } from "${COLLECTOR}";
    import { setTimeout as pause } from "node:timers/promises";
    setV8Flags();
    ${script}`;
  const node = [process.execPath, "--input-type=module", "-e", whole];
  const { stdout } = await promisify(execFile)("sh", ["-c", 'ulimit -n 256; exec "$@"', "sh", ...node], {
    timeout: 120_000,
  });
  return stdout.trim();
}

it("goes on when the process can open no more files", async () => {
  const script = `
    const { openSync, writeSync } = await import("node:fs");
    let asked = 0;
    collectWhenIdle(exposedGc(), { intervalMs: 10, peer: { on: () => () => {}, status: () => ({ sessions: asked++ === 0 ? 1 : 0 }) } });
    try {
      for (let files = 0; files < 256; files++) openSync("/dev/null");
    } catch ({ code }) {
      while (asked < 8) await pause(10);
      writeSync(1, code);
    }`;
  expect(await runAsDaemon(script)).toBe("EMFILE");
});

it("releases memory after a busy period, although a user is still typing", async () => {
  const script = `
    let tell;
    const status = () => (tell({ kind: "committed" }), { sessions: 1 });
    collectWhenIdle(exposedGc(), { intervalMs: 200, peer: { on: (_, listener) => void (tell = listener), status } });
    const held = [new Array(16_000_000).fill(0.5)];
    await pause(0);
    const garbage = new WeakRef(held.pop());
    while (garbage.deref() !== undefined) await pause(200);
    console.log("collected");`;
  expect(await runAsDaemon(script)).toBe("collected");
});

it("lets threads collect by themselves", async () => {
  const script = `
    const { Worker } = await import("node:worker_threads");
    new Worker("console.log(typeof gc)", { eval: true, execArgv: [] });`;
  expect(await runAsDaemon(script)).toBe("function");
});
