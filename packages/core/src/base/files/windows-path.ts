/** Paths that Windows cannot use. Node.js can create some of them, but SQLite and other programs then miss the file. */
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";

const DEVICE = /^(?:con|prn|aux|nul|conin\$|conout\$|(?:com|lpt)[1-9¹²³]) *(?:\.|$)/i;

/**
 * The longest path of a data folder. SQLite in Node.js cannot open a path of more than 259 characters, and a restore
 * adds 37 for its staging folder and the name of a journal.
 */
const DATA_FOLDER_LENGTH_MAX = 220;

/** Returns why Windows cannot use a path, or undefined if it can. */
export function windowsPathProblem(file: string): string | undefined {
  const normal = path.win32.normalize(file);
  for (const name of normal.slice(path.win32.parse(normal).root.length).split("\\")) {
    if (name === "." || name === "..") continue;
    if (DEVICE.test(name)) return `Windows reserves the name "${name}" for a device`;
    if (/[. ]$/.test(name)) return `Windows does not allow the name "${name}", which ends with a dot or a space`;
    if (/[<>:"|?*]/.test(name)) return `Windows does not allow the name "${name}", which has one of < > : " | ? *`;
  }
  return undefined;
}

/** Returns the path. Errors: YARROW_STORE_FAILED if this is Windows, and it cannot use the path. */
export function usablePath(file: string): string {
  return refuseIf(file, process.platform === "win32" ? windowsPathProblem(file) : undefined);
}

/** Like {@link usablePath}, for a folder that holds databases. */
export function usableDataFolder(folder: string): string {
  const isTooLong = process.platform === "win32" && path.resolve(folder).length > DATA_FOLDER_LENGTH_MAX;
  const problem = `on Windows, the full path of a data folder can have at most ${DATA_FOLDER_LENGTH_MAX} characters`;
  return refuseIf(usablePath(folder), isTooLong ? problem : undefined);
}

function refuseIf(file: string, problem: string | undefined): string {
  if (problem === undefined) return file;
  throw new YarrowError("YARROW_STORE_FAILED", `cannot use ${file}: ${problem}`, {
    hint: "Choose another name, or keep this data on Linux or macOS.",
  });
}
