import fs from "node:fs";
import path from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { createPrivateFolder, replaceFile, syncFolder } from "../../src/base/files/private-file.ts";
import { makeTemporaryFolder } from "../store/temporary-folder.ts";

afterEach(() => void vi.restoreAllMocks());

const failSync = (code: string): void =>
  void vi.spyOn(fs, "fsyncSync").mockImplementation(() => {
    throw Object.assign(new Error(code), { code });
  });

test("a file system that cannot sync folders is used all the same, as that of a share often is", () => {
  const folder = makeTemporaryFolder();
  failSync("EINVAL");
  createPrivateFolder(path.join(folder, "made", "here"));
  expect(fs.existsSync(path.join(folder, "made", "here"))).toBe(true);
});

test("a disk failure is reported, and no descriptor stays open", () => {
  const closed = vi.spyOn(fs, "closeSync");
  failSync("EIO");
  expect(() => syncFolder(makeTemporaryFolder())).toThrow("EIO");
  expect(closed).toHaveBeenCalledTimes(1);
});

test("replacing a file syncs its folder, and a failure leaves the old content and no temporary file", () => {
  const folder = makeTemporaryFolder();
  const file = path.join(folder, "members");
  const opened = vi.spyOn(fs, "openSync");
  replaceFile(file, "old");
  expect(opened).toHaveBeenLastCalledWith(folder, "r");
  vi.spyOn(fs, "renameSync").mockImplementation(() => {
    throw new Error("EIO");
  });
  expect(() => replaceFile(file, "new")).toThrow("EIO");
  expect([fs.readdirSync(folder), fs.readFileSync(file, "utf8")]).toEqual([["members"], "old"]);
});
