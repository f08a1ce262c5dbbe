/**
 * Writes an archive whose log continues after a snapshot. With `isTrimmed`, the snapshot must have dropped an overwritten
 * value. `../archives.test.ts` says what must become of it.
 *
 * A snapshot drops only content that has left the history window, so the first writes come from a process whose clock is
 * behind. The peer then starts its maintenance after two minutes.
 */
import { execFileSync } from "node:child_process";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { serialize } from "node:v8";
import { summarizeArchive } from "@yarrow/core";
import { settle, site } from "./sites.mjs";

const DAY_MS = 24 * 3_600_000;
const EARLIER_CLOCK = `const now = Date.now; Date.now = () => now() - ${3 * DAY_MS};`;
const SNAPSHOT_WAIT_S = 300;
const archive = { url: pathToFileURL("depot-archive").href, keepMs: DAY_MS };

if (import.meta.main) await writeEarlier();

export async function writeArchive({ isTrimmed }) {
  const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(EARLIER_CLOCK)}`;
  execFileSync(process.execPath, [import.meta.filename], { env: { ...process.env, NODE_OPTIONS }, stdio: "inherit" });
  const depot = await site("depot", { archive });
  await depot.writeRecords([{ name: "door", value: { floor: 1 } }]);
  await waitForSnapshot();
  await depot.writeRecords([{ name: "door", value: { floor: 2 } }]);
  await settle(depot);
  await depot.close();

  const pieces = filesOf("depot-archive/piece").values();
  if (isTrimmed && pieces.some((bytes) => bytes.includes("overwritten")))
    throw new Error("the snapshot has dropped nothing");
  writeFileSync("out/archive.bin", serialize(filesOf("depot-archive")));
}

async function writeEarlier() {
  const depot = await site("depot", { archive });
  for (const code of ["overwritten", "current"]) {
    await depot.writeRecords([{ name: "door", value: { code } }]);
    await settle(depot);
  }
  await depot.write("notes", "Monday", { format: "text" });
  await depot.saveVersion("notes", { label: "first" });
  await depot.write("notes", "Tuesday", { format: "text", overwrite: true });
  await depot.addFile("notes", Buffer.from("plan"), { id: "plan" });
  await settle(depot);
  await depot.close();
}

async function waitForSnapshot() {
  for (let waited = 0; (await summarizeArchive(archive.url)).bases.length === 0; waited++) {
    if (waited === SNAPSHOT_WAIT_S) throw new Error("the peer has written no snapshot");
    await delay(1000);
  }
}

function filesOf(folder) {
  const files = globSync("**", { cwd: folder, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return new Map(paths.map((path) => [relative(folder, path), readFileSync(path)]));
}
