import fs from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readAdminToken } from "../../src/http/admin-token.ts";
import { readKeysForBackup, readSignInKeys, recordKeysInUse, SIGN_IN_WITHDRAWN } from "../../src/members/auth-keys.ts";
import { EncryptedPeers } from "../../src/members/encrypted-peers.ts";
import { readMemberFile, writeMemberFile } from "../../src/members/member-file.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { TestOwner } from "./owner.ts";

const owner = new TestOwner();
const THIEF = new Uint8Array(32).fill(7);
const KEYS = ["es256:old", "es256:new"];
const zeroEnd = (bytes, at) => Buffer.from(bytes).fill(0, at);
const DAMAGE = {
  "a zeroed end": zeroEnd,
  "a lost end": (bytes, at) => bytes.subarray(0, at),
  "a flipped bit": (bytes, at) => bytes.with(at, bytes[at] ^ 1),
};

function invitedFolder() {
  const folder = temporaryFolder();
  writeMemberFile(folder, { list: owner.list(owner.say(THIEF, "expelled")), used: new Map(), signInKeys: KEYS });
  recordKeysInUse(folder, ["es256:new"]);
  return folder;
}

function removeChecksum(file) {
  fs.writeFileSync(file, fs.readFileSync(file, "utf8").replace(/^check .*\n/m, ""));
}

/** The offsets at which the damage is neither harmless nor reported. */
function unnoticed(folder, name, damage) {
  const file = join(folder, name);
  const sound = fs.readFileSync(file);
  return [...sound.keys()].filter((at) => {
    fs.writeFileSync(file, damage(sound, at));
    try {
      return readSignInKeys(folder).join() !== "es256:new" || readMemberFile(folder).list.get(THIEF) === undefined;
    } catch (error) {
      return error.code !== "YARROW_STORE_FAILED" || !error.message.includes(file);
    }
  });
}

test.each(Object.keys(DAMAGE))("%s in a file that decides about access is harmless or reported", (kind) => {
  const folder = invitedFolder();
  expect(unnoticed(folder, "members", DAMAGE[kind])).toEqual([]);
  expect(unnoticed(invitedFolder(), "sign-in-withdrawn", DAMAGE[kind])).toEqual([]);
});

test.each(["members", "sign-in-withdrawn"])("%s without a checksum is valid, unless its end is zeroed", (name) => {
  const folder = invitedFolder();
  removeChecksum(join(folder, name));
  expect(readSignInKeys(folder)).toEqual(["es256:new"]);
  expect(unnoticed(folder, name, zeroEnd)).toEqual([]);
});

test("a list without members or a checksum is valid", () => {
  const folder = temporaryFolder();
  const [first] = fs.readFileSync(join(invitedFolder(), "members"), "utf8").split("\n");
  fs.writeFileSync(join(folder, "members"), `${first}\n`);
  expect(readMemberFile(folder)).toMatchObject({ isChecked: false, signInKeys: [] });
});

test("a start adds the checksums to files that lack them", async () => {
  const data = invitedFolder();
  removeChecksum(join(data, "members"));
  fs.writeFileSync(join(data, "sign-in-withdrawn"), "");
  expect(readSignInKeys(data)).toEqual(KEYS);
  await (await startPeer({ data, cluster: "test" })).close();
  expect(readMemberFile(data)).toMatchObject({ isChecked: true, signInKeys: KEYS });
  expect(readSignInKeys(data)).toEqual(KEYS);
});

test("damaged withdrawn keys make a backup require --auth, which also repairs them", () => {
  const folder = invitedFolder();
  fs.writeFileSync(join(folder, "sign-in-withdrawn"), "\0\0");
  expect(readKeysForBackup(folder)).toEqual([SIGN_IN_WITHDRAWN]);
  recordKeysInUse(folder, KEYS);
  expect(readSignInKeys(folder)).toEqual(KEYS);
});

test("an admin token with a zeroed end is replaced instead of shortened", () => {
  const folder = temporaryFolder();
  const token = readAdminToken(folder);
  fs.writeFileSync(join(folder, "admin.token"), zeroEnd(token, 1));
  expect(readAdminToken(folder)).toHaveLength(token.length);
});

test("a damaged list of encrypted peers allows no downgrade", () => {
  const folder = temporaryFolder();
  const peers = new EncryptedPeers(folder);
  expect(peers.has(THIEF)).toBe(false);
  peers.add(THIEF);
  fs.writeFileSync(peers.file, zeroEnd(fs.readFileSync(peers.file), 20));
  expect(new EncryptedPeers(folder).has(THIEF)).toBe(true);
});
