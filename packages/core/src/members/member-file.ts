/**
 * The format of the `members` file in the data folder. The first line names the cluster and its owner. Then follow one
 * line for each statement and each invitation used at this peer. An invited peer also stores its application (until it
 * is accepted), the token signing keys and the inviter's address.
 *
 * Damage stops the peer, because a lost line may be an expulsion, a used invitation or a key that requires
 * authentication. The first line has its own checksum, and the second has that of all others except the address. The
 * second may be missing, so a file that is cut exactly after the first line looks like a list without members. A
 * second, empty file tells the two apart.
 */
import fs from "node:fs";
import path from "node:path";
import zlib from "node:zlib";
import { normalPeerAddress, YarrowError } from "@yarrow/protocol";
import type { ClusterId } from "@yarrow/protocol";
import { createDataFile, replaceFile } from "../base/files/private-file.ts";
import { checkLines, withChecksum } from "./checked-lines.ts";
import { MemberList, MEMBERS_MAX } from "./member-list.ts";
import type { Owned } from "./member-list.ts";
import { formatKey, parseKey } from "./public-key.ts";

export const MEMBER_FILE = "members";
export const CHECKED_FILE = "members-checked";
const FIRST_WORDS = "yarrow members 1";
/** Far more than the largest valid file. */
const FILE_BYTES_MAX = MEMBERS_MAX * 1_024;
const APPLIES = "applies ";
const SIGN_IN = "sign-in ";
const INVITER = "inviter ";
const USED = /^used (ed25519:\S+) (ed25519:\S+) (\d{1,15})$/;

/** Maps an invitation's public key to the peer that used it, and to the time when it expires. */
export type UsedInvitations = ReadonlyMap<string, { readonly by: string; readonly until: number }>;

export interface Kept {
  readonly list: MemberList;
  readonly used: UsedInvitations;
  /** What this peer presents until it has been admitted. */
  readonly application: Uint8Array | undefined;
  readonly signInKeys: readonly string[];
  /** The address in this peer's own invitation. */
  readonly inviter: string | undefined;
}

export interface MemberFile extends Kept {
  /** False for a file without the second checksum. */
  readonly isChecked: boolean;
  /** The lines that were skipped, none of which decides about access. */
  readonly damaged: number;
}

/** Returns undefined if there is no file. Errors: YARROW_STORE_FAILED. */
export function readMemberFile(folder: string): MemberFile | undefined {
  const file = path.join(folder, MEMBER_FILE);
  const size = fs.statSync(file, { throwIfNoEntry: false })?.size;
  if (size === undefined) return undefined;
  const [first = "", ...lines] = size > FILE_BYTES_MAX ? [] : fs.readFileSync(file, "utf8").split("\n");
  const owned = readFirstLine(first);
  const found = checkLines(lines);
  if (owned === undefined || found === undefined) throw damagedMembers(folder);
  const { checked, rest } = found;
  const list = new MemberList(owned);
  const used = new Map<string, { readonly by: string; readonly until: number }>();
  const signInKeys: string[] = [];
  let application: Uint8Array | undefined;
  let inviter: string | undefined;
  let damaged = 0;
  for (const line of [...(checked ?? []), ...rest]) {
    const [, secretKey, by, until] = USED.exec(line) ?? [];
    if (secretKey !== undefined) used.set(secretKey, { by: by!, until: Number(until) });
    else if (line.startsWith(APPLIES)) application = bytesOf(line.slice(APPLIES.length));
    else if (line.startsWith(SIGN_IN)) signInKeys.push(line.slice(SIGN_IN.length));
    else if (line.startsWith(INVITER)) inviter = normalPeerAddress(line.slice(INVITER.length));
    else if (line !== "" && typeof list.take(bytesOf(line)) === "string") damaged++;
  }
  const isChecked = checked !== undefined;
  if (!isChecked && (damaged > 0 || rest.at(-1) !== "")) throw damagedMembers(folder);
  if (lines.length === 1 && !isChecked && fs.existsSync(path.join(folder, CHECKED_FILE))) throw damagedMembers(folder);
  return { list, used, application, signInKeys, inviter, isChecked, damaged };
}

function damagedMembers(folder: string): YarrowError {
  return new YarrowError("YARROW_STORE_FAILED", `the list of members is damaged: ${path.join(folder, MEMBER_FILE)}`, {
    hint: "Delete the file and join the cluster again with a new invitation. Without the file, the peer does not check membership.",
  });
}

function bytesOf(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, "base64url"));
}

export function writeMemberFile(folder: string, { list, used, application, signInKeys, inviter }: Kept): void {
  const statements = list.statements.map((bytes) => Buffer.from(bytes).toString("base64url"));
  const invitations = [...used].map(([secretKey, { by, until }]) => `used ${secretKey} ${by} ${until}`);
  const own = application === undefined ? [] : [APPLIES + Buffer.from(application).toString("base64url")];
  const keys = signInKeys.map((key) => SIGN_IN + key);
  const address = inviter === undefined ? [] : [INVITER + inviter];
  const checked = withChecksum([...statements, ...invitations, ...own, ...keys]);
  const text = [firstLine(list.owned), ...checked, ...address, ""].join("\n");
  replaceFile(path.join(folder, MEMBER_FILE), text);
  createDataFile(path.join(folder, CHECKED_FILE));
}

function firstLine({ cluster, owner }: Owned): string {
  const words = `${FIRST_WORDS} ${cluster} ${formatKey(owner)}`;
  return `${words} ${zlib.crc32(words)}`;
}

function readFirstLine(line: string): Owned | undefined {
  const [cluster = "", key = ""] = line.slice(FIRST_WORDS.length + 1).split(" ");
  const owner = parseKey(key);
  if (owner === undefined) return undefined;
  const owned = { cluster: cluster as ClusterId, owner };
  return firstLine(owned) === line ? owned : undefined;
}
