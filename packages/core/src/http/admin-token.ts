/** The admin token, which grants operator rights on the admin address. Anyone who can read the data folder has it. */
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { replaceFile, unlessDiskFull } from "../base/files/private-file.ts";
import { isGarbled } from "../members/checked-lines.ts";

export const ADMIN_TOKEN_FILE = "admin.token";

/** Reads the token, creating it on first use. To rotate it, delete the file and restart the peer. */
export function readAdminToken(folder: string): string {
  const file = path.join(folder, ADMIN_TOKEN_FILE);
  // A power failure can leave a new file empty or filled with zeros. The rest of a damaged token is easy to guess.
  const found = fs.existsSync(file) ? fs.readFileSync(file, "utf8").trim() : "";
  if (found !== "" && !isGarbled(found)) return found;
  const token = randomBytes(32).toString("base64url");
  // On a full disk nobody learns this token, but the address still serves what needs none.
  unlessDiskFull(() => replaceFile(file, `${token}\n`));
  return token;
}
