/** libuv's pool starts once in a process, so each case has its own. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { temporaryFolder } from "../peers.ts";

const POOL = new URL("../../src/store/durability/sync-pool.ts", import.meta.url).href;
const START_POOL = 'process.getBuiltinModule("node:fs").access(".", () => {});';
const AS_DENO = 'process.versions.deno = "2";';
const setSize = (size) => `process.env.UV_THREADPOOL_SIZE = "${size}";`;

/** Prints the most syncs that libuv had at once, and whether a worker was started. */
const program = (hasArchive, sideSyncs) => `
  import fs from "node:fs";
  import { promisify } from "node:util";
  import { reserveArchiveSyncs, sideSync, syncInPool } from "${POOL}";
  const seen = { most: 0, hasWorker: false };
  process.on("worker", () => (seen.hasWorker = true));
  const { fdatasync } = fs;
  let running = 0;
  fs.fdatasync = (file, done) => {
    seen.most = Math.max(seen.most, ++running);
    fdatasync(file, (error) => {
      running--;
      done(error);
    });
  };
  if (${hasArchive}) reserveArchiveSyncs();
  const file = fs.openSync("file", "w");
  await Promise.all([
    ...Array.from({ length: ${sideSyncs} }, () => sideSync(() => promisify(fs.fdatasync)(file))),
    ...Array.from({ length: 30 }, () => promisify(syncInPool)(file)),
  ]);
  console.log(JSON.stringify(seen));
`;

test.each([
  { pool: "sized in time", preload: setSize(24), most: 23, hasWorker: false },
  { pool: "sized too late under --require", preload: START_POOL + setSize(24), most: 3 },
  { pool: "sized too late under --import", flag: "--import", preload: START_POOL + setSize(24), most: 3 },
  { pool: "that a preload made smaller", size: "24", preload: setSize(2) + START_POOL + setSize(24), most: 1 },
  { pool: "of one thread", size: "0", sideSyncs: 0, most: 0 },
  { pool: "shared with an archive", size: "24", hasArchive: true, most: 19, hasWorker: false },
  { pool: "on Deno, whose workers share no files", size: "4", preload: AS_DENO, most: 3, hasWorker: false },
])("[SYN10] syncs take $most threads of a pool $pool", async (row) => {
  const { size, flag = "--require", preload = "", hasArchive = false, sideSyncs = 30, most, hasWorker = true } = row;
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, "preload.cjs"), preload);
  writeFileSync(join(cwd, "main.mjs"), program(hasArchive, sideSyncs));
  const words = ["--conditions=yarrow-src", flag, "./preload.cjs", "main.mjs"];
  const env = { ...process.env, UV_THREADPOOL_SIZE: size };
  const { stdout } = await promisify(execFile)(process.execPath, words, { cwd, env });
  expect(JSON.parse(stdout)).toEqual({ most, hasWorker });
});
