/** Runs first in each thread of a site. It lets the test move the clock, and kill the process during an upload. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";

if (isMainThread) setEnvironmentData("controls", new SharedArrayBuffer(16));
const aheadMs = new Float64Array(getEnvironmentData("controls"), 0, 1);
const diesInUpload = new Float64Array(getEnvironmentData("controls"), 8, 1);

export const setClockAhead = (ms) => void (aheadMs[0] = ms);
export const dieInUpload = () => void (diesInUpload[0] = 1);

if (isMainThread) setClockAhead(Number(process.env["CLOCK_AHEAD_MS"]));
const wallClock = Date.now;
Date.now = () => wallClock() + aheadMs[0];

if (process.argv[1]?.includes("archive-thread")) {
  const steadyClock = performance.now.bind(performance);
  const startAheadMs = aheadMs[0];
  performance.now = () => steadyClock() + aheadMs[0] - startAheadMs;
  const { rename } = fs.promises;
  fs.promises.rename = (from, to) => {
    if (diesInUpload[0] === 1 && to.includes("/log/")) process.kill(process.pid, "SIGKILL");
    return rename(from, to);
  };
  syncBuiltinESMExports();
}
