/** A temporary folder that all workers of one Vitest run share, for files that are slow to make. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";

const POLL_MS = 100;
/** It only catches a worker that died while it was filling a folder. */
const WAIT_MS_MAX = 540_000;

/** Vitest's global setup, which it calls for each project. Returns the teardown. */
export function setup(): (() => void) | undefined {
  if (process.env["TEST_RUN_FOLDER"] !== undefined) return undefined;
  const folder = mkdtempSync(join(tmpdir(), "yarrow-run-"));
  process.env["TEST_RUN_FOLDER"] = folder;
  return () => {
    delete process.env["TEST_RUN_FOLDER"];
    rmSync(folder, { recursive: true, force: true });
  };
}

/** Returns the folder of this name. Its first caller fills it, and the others wait and share the outcome. */
export async function oncePerRun(name: string, fill: (folder: string) => Promise<unknown>): Promise<string> {
  const folder = join(process.env["TEST_RUN_FOLDER"]!, name);
  const done = `${folder}.done`;
  const failure = `${folder}.failure`;
  const isFirst = mkdirSync(folder, { recursive: true }) !== undefined;
  if (isFirst) {
    await fill(folder).catch((error: unknown) => writeFileSync(failure, String(error)));
    writeFileSync(done, "");
  }
  const deadline = performance.now() + WAIT_MS_MAX;
  while (!existsSync(done)) {
    if (performance.now() > deadline) throw new Error(`another worker has not finished ${folder}`);
    await setTimeout(POLL_MS);
  }
  if (existsSync(failure)) throw new Error(readFileSync(failure, "utf8"));
  return folder;
}
