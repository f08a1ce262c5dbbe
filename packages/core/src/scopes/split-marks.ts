/**
 * What a data folder with a root set remembers of each prefix that has become a space. A mark is an empty file, so it
 * outlasts the space's folder, and can be read before any database is open.
 */
import fs from "node:fs";
import path from "node:path";
import { renameSync } from "../base/files/held-files.ts";
import { createDataFile, createPrivateFolder, syncFolder } from "../base/files/private-file.ts";

/** `copying`: the space waits for the root set's documents. `opened`: it has been open to clients. */
export type SplitMark = "copying" | "opened";

const SPLITS_FOLDER = "splits";

/** By the name of the space. */
export function readSplitMarks(folder: string): Map<string, SplitMark> {
  const marks = new Map<string, SplitMark>();
  const place = path.join(folder, SPLITS_FOLDER);
  for (const file of fs.existsSync(place) ? fs.readdirSync(place).toSorted() : []) {
    const [space = "", mark] = file.split(".");
    if (mark === "copying" || mark === "opened") marks.set(space, mark);
  }
  return marks;
}

export function writeSplitMark(folder: string, space: string, mark: SplitMark): void {
  const place = path.join(folder, SPLITS_FOLDER);
  const copying = path.join(place, `${space}.copying`);
  const file = path.join(place, `${space}.${mark}`);
  createPrivateFolder(place);
  if (file === copying || !fs.existsSync(copying)) return createDataFile(file);
  renameSync(copying, file);
  syncFolder(place);
}
