/**
 * A second copy of a space's membership, outside the space's folder. Backups and archives hold no members, so a space
 * whose folder is replaced would otherwise refuse its members, or admit any peer. The copy follows every change, which
 * a backup could not: an older list would readmit expelled peers and accept used invitations again.
 *
 * The copy names the peer id of the folder that it was taken from. It is put back only into a folder with another id
 * and the same cluster. If the same folder lacks its list, the operator has deleted it, and the copy is deleted too.
 */
import fs from "node:fs";
import path from "node:path";
import type { ClusterId, PeerId } from "@yarrow/protocol";
import { removeSync } from "../base/files/held-files.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { createPrivateFolder, replaceFile } from "../base/files/private-file.ts";
import { WITHDRAWN_FILE } from "./auth-keys.ts";
import { CHECKED_FILE, MEMBER_FILE, readMemberFile } from "./member-file.ts";

const PEER_FILE = "peer-id";
/** The list follows the keys that it must no longer trust, so that it is never there without them. */
const FILES = [WITHDRAWN_FILE, MEMBER_FILE, CHECKED_FILE];

export interface MemberCopy {
  /** The space's folder. The caller holds its lock. */
  readonly folder: string;
  readonly copy: string;
  readonly peerId: PeerId;
  readonly log: (line: LogLine) => void;
}

/** Gives a replaced folder the members of its predecessor. Errors: YARROW_STORE_FAILED if the copy is damaged. */
export function restoreMembers({ folder, copy, peerId, log }: MemberCopy, cluster: ClusterId | undefined): void {
  if (fs.existsSync(path.join(folder, MEMBER_FILE)) || !fs.existsSync(path.join(copy, MEMBER_FILE))) return;
  if (readIfPresent(path.join(copy, PEER_FILE))?.toString() === peerId) return removeSync(copy, { recursive: true });
  if (readMemberFile(copy)?.list.owned.cluster !== cluster) return;
  copyFiles(copy, folder);
  log({ level: "info", message: "the space's folder was replaced; its members were kept", fields: { from: copy } });
}

/** Updates the copy, if the space has members. A failure is logged, because the space itself still works. */
export function copyMembers({ folder, copy, peerId, log }: MemberCopy): void {
  if (!fs.existsSync(path.join(folder, MEMBER_FILE))) return;
  try {
    createPrivateFolder(copy);
    copyFiles(folder, copy);
    writeIfChanged(path.join(copy, PEER_FILE), Buffer.from(peerId));
  } catch (error) {
    const message = "cannot copy the space's list of members; keep its file `members` if you replace its folder";
    log({ level: "error", message, fields: { detail: String(error) } });
  }
}

function copyFiles(from: string, to: string): void {
  for (const name of FILES) {
    const bytes = readIfPresent(path.join(from, name));
    if (bytes !== undefined) writeIfChanged(path.join(to, name), bytes);
  }
}

function writeIfChanged(file: string, bytes: Buffer): void {
  if (readIfPresent(file)?.equals(bytes) !== true) replaceFile(file, bytes);
}

function readIfPresent(file: string): Buffer | undefined {
  return fs.existsSync(file) ? fs.readFileSync(file) : undefined;
}
