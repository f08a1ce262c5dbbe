import fs from "node:fs";

/** The text of a file, or an empty string if it is missing or cannot be read. */
export function readOrEmpty(file: string): string {
  try {
    return fs.readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
