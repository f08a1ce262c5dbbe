/** Access control lists, which take the place of file modes on Windows. Node.js has no API for them. */
import path from "node:path";
import { messageOf } from "../errors/error-message.ts";

/** libuv's `UV_FS_O_EXLOCK`: on Windows, opens a file only if no other handle can read or write it. */
export const OPEN_UNSHARED = 0x1000_0000;

/** Accounts are given by security identifier, because their names are translated. */
const OWNER_SYSTEM_ADMINISTRATORS = ["*S-1-3-4", "*S-1-5-18", "*S-1-5-32-544"];
const EVERYONE_AUTHENTICATED_USERS = ["*S-1-1-0", "*S-1-5-11", "*S-1-5-32-545"];
const TOOL_TIMEOUT_MS = 30_000;

/** The folders that this thread has restricted. Their contents inherit the list. */
const restricted = new Set<string>();
const RESTRICTED_MAX = 1_024;
let user: string | undefined;

/**
 * On Windows, restricts a file or folder to its owner, this user, SYSTEM and Administrators. An account that the
 * operator has named on the folder itself keeps its access. Emits a process warning if that fails.
 */
export function restrictAccess(target: string, kind: "file" | "folder"): void {
  if (process.platform !== "win32") return;
  const file = path.resolve(target);
  if ([...restricted].some((folder) => file.startsWith(folder + path.sep))) return;
  try {
    if (path.dirname(file) === file) throw new Error("it is the root of a drive");
    user ??= /S-1-[\d-]+(?="\s*$)/.exec(run("whoami", ["/user", "/fo", "csv", "/nh"]))?.[0];
    const accounts = [...OWNER_SYSTEM_ADMINISTRATORS, ...(user === undefined ? [] : [`*${user}`])];
    const grants = accounts.map((account) => `${account}:${kind === "folder" ? "(OI)(CI)" : ""}F`);
    run("icacls", [file, "/inheritance:r", "/grant:r", ...grants, "/remove:g", ...EVERYONE_AUTHENTICATED_USERS, "/q"]);
    if (lacksGrants(run("icacls", [file]))) throw new Error("its file system does not keep access control lists");
    if (kind === "folder" && restricted.size < RESTRICTED_MAX) restricted.add(file);
  } catch (error) {
    process.emitWarning(`cannot restrict access to ${file}, so other users may read it: ${messageOf(error)}`, {
      detail: "Use a folder that this user owns, on an NTFS disk.",
    });
  }
}

/**
 * FAT, exFAT and some shares have no lists, and success does not prove that one was stored. In a listing, only the
 * letters of the rights are not translated. Wine prints no listing.
 */
function lacksGrants(listing: string): boolean {
  return listing !== "" && (listing.match(/\(F\)\s*$/gm) ?? []).length < OWNER_SYSTEM_ADMINISTRATORS.length;
}

/** Uses the full path, because Windows would look in the working directory first. */
function run(tool: string, words: readonly string[]): string {
  const program = path.join(process.env.SystemRoot ?? String.raw`C:\Windows`, "System32", `${tool}.exe`);
  const options = { encoding: "utf8", stdio: "pipe", windowsHide: true, timeout: TOOL_TIMEOUT_MS } as const;
  return process.getBuiltinModule("node:child_process").execFileSync(program, words, options);
}
