/** Runs `yarrow records import` on a CSV file while a user types in another document. */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { KeystrokeWriter, clockMs, readStamps } from "../../clients/keystrokes.ts";
import { YARROW, launch } from "../../servers/processes.ts";
import { openRawClient } from "../../clients/raw-client.ts";
import type { Pump } from "../records/dataset.ts";
import { peakResidentMB } from "../../measuring/resident-memory.ts";
import { waitUntil } from "../../waiting.ts";
import { peakMB } from "./usage.ts";
import type { YarrowServer } from "./yarrow.ts";

export interface Imported {
  readonly seconds: number;
  /** The time from each keystroke to its acknowledgement, in ascending order. */
  readonly delaysMs: readonly number[];
  readonly commandMB: number;
  readonly peerMB: number;
}

const KEY_INTERVAL_MS = 50;
const PREFIX = "pumps/";

export async function importWhileTyping(
  server: Pick<YarrowServer, "url" | "data" | "pid">,
  file: string,
  pumps: readonly Pump[],
): Promise<Imported> {
  const rows = [Object.keys(cellsOf(pumps[0]!)), ...pumps.map((pump) => Object.values(cellsOf(pump)))];
  await writeFile(file, rows.map((row) => `${row.join(",")}\n`).join(""));
  const delaysMs: number[] = [];
  const typist = await openRawClient(server.url, "notes", (frame) => {
    readStamps(frame, (stampMs) => delaysMs.push(clockMs() - stampMs));
  });
  const keystrokes = new KeystrokeWriter(typist.clientId);
  const words = ["records", "import", file, "--into", PREFIX, "--id-column", "id", "--data", server.data];
  const startedMs = performance.now();
  const command = launch(process.execPath, [YARROW, ...words], {});
  command.stdout!.resume();
  let [typed, commandMB] = [0, 0];
  const typing = setInterval(() => {
    typist.send([keystrokes.next(clockMs())]);
    typed++;
    commandMB = peakResidentMB(command.pid!) || commandMB;
  }, KEY_INTERVAL_MS);
  const [errors] = await Promise.all([text(command.stderr!), once(command, "exit")]).finally(() =>
    clearInterval(typing),
  );
  const seconds = (performance.now() - startedMs) / 1_000;
  await waitUntil(() => delaysMs.length >= typed, { describe: () => "the last keystrokes" });
  await typist.close();
  if (command.exitCode !== 0) throw new Error(`The import failed: ${errors}`);
  return { seconds, delaysMs: delaysMs.sort((a, b) => a - b), commandMB, peerMB: peakMB(server.pid()) };
}

/** No value has a comma or a quote. */
function cellsOf({ name, value }: Pump): Record<string, string> {
  const cells: Record<string, string> = { id: name.slice(PREFIX.length) };
  for (const [key, field] of Object.entries(value)) {
    if (typeof field === "string") cells[key] = field;
    else for (const [inner, cell] of Object.entries(field)) cells[`${key}.${inner}`] = cell;
  }
  return cells;
}
