/** Loads Yarrow's packages from the measured build, which `BENCH_BUILD` can make another clone. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { BUILD } from "./processes.ts";

/** `entry` is a file of the package's `dist` folder, without its extension. */
export async function importBuilt<Module>(name: "core" | "client", entry: string): Promise<Module> {
  return (await import(pathToFileURL(join(BUILD, "packages", name, "dist", `${entry}.js`)).href)) as Module;
}
