/** Resident memory of a process, from `/proc/PID/status`. */
import { readFileSync } from "node:fs";

/** Returns undefined if the process has exited. */
export function residentBytesOf(pid: number, field: "VmRSS" | "VmHWM" = "VmRSS"): number | undefined {
  try {
    const found = new RegExp(`^${field}:\\s+(\\d+) kB$`, "mu").exec(readFileSync(`/proc/${pid}/status`, "utf8"));
    return found === null ? undefined : Number(found[1]) * 1024;
  } catch {
    return undefined;
  }
}

/** Returns NaN if the process has exited, which fails any check. */
export function residentMB(pid: number): number {
  return (residentBytesOf(pid) ?? Number.NaN) / 1e6;
}

/** The most that the process has had resident since it started. */
export function peakResidentMB(pid: number): number {
  return (residentBytesOf(pid, "VmHWM") ?? Number.NaN) / 1e6;
}
