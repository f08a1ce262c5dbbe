import { spawn } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath, pathToFileURL } from "node:url";
import { describe, expect, test, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { openObjectStore } from "../../../src/archive/object-store/open-object-store.ts";
import { makeTemporaryFolder } from "../../store/temporary-folder.ts";
import { describeObjectStore } from "./store-contract.ts";

const bytes = new TextEncoder().encode("some bytes");
const openIn = (folder) => openObjectStore(pathToFileURL(folder).href);

describe("a folder", () => {
  describeObjectStore(() => openIn(path.join(makeTemporaryFolder(), "made", "when it is needed")));
});

test("kill -9 during a put leaves a whole object or none, and keeps all acknowledged objects", LONG, async () => {
  const folder = makeTemporaryFolder();
  const storage = await openIn(folder);
  const told = [];
  for (let cycle = 1; cycle <= 5; cycle++) {
    const script = fileURLToPath(new URL("putting-child.ts", import.meta.url));
    const child = spawn(process.execPath, ["--conditions=yarrow-src", script, storage.url], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    for await (const key of createInterface(child.stdout)) {
      told.push(key);
      if (told.length >= cycle * 3) child.kill("SIGKILL");
    }
  }
  const found = new Map();
  for await (const { key, bytes } of storage.list("")) found.set(key, bytes);
  expect([...found.keys()]).toEqual(expect.arrayContaining(told));
  expect(new Set(found.values())).toEqual(new Set([4 * 1024 * 1024]));
  expect(told.length).toBeGreaterThanOrEqual(15);
});

test("an object that could not be written leaves nothing, and what a killed process left is removed", async () => {
  const folder = makeTemporaryFolder();
  const partials = path.join(folder, ".partial");
  fs.mkdirSync(partials);
  for (const [name, minutes] of Object.entries({ old: 11, new: 1 })) {
    fs.writeFileSync(path.join(partials, name), "half");
    const then = new Date(Date.now() - minutes * 60_000);
    fs.utimesSync(path.join(partials, name), then, then);
  }
  fs.writeFileSync(path.join(folder, "file"), "");
  const storage = await openIn(folder);
  await expect(storage.put("file/below", bytes)).rejects.toMatchObject({
    code: "YARROW_ARCHIVE_REFUSED",
    message: expect.stringContaining("file/below could not be written"),
    hint: expect.stringContaining("A file is in the way"),
  });
  expect(fs.readdirSync(partials)).toEqual(["new"]);
  vi.spyOn(Date, "now").mockReturnValue(Date.now() + 10 * 60_000);
  await storage.put("later", bytes);
  expect(fs.readdirSync(partials)).toEqual([]);
});

test("[ARC43] removing the leftovers spares no recent file, and another peer's upload starts again", async () => {
  const folder = makeTemporaryFolder();
  const [uploading, erasing] = [await openIn(folder), await openIn(folder)];
  await erasing.removeLeftovers();
  // The upload pauses when it has created its file.
  await using handle = await fs.promises.open(import.meta.filename);
  const partials = [];
  vi.spyOn(Object.getPrototypeOf(handle), "writeFile").mockImplementationOnce(async () => {
    fs.writeFileSync(path.join(folder, ".partial", "killed"), "half");
    for (const storage of [uploading, erasing]) {
      await storage.removeLeftovers();
      partials.push(fs.readdirSync(path.join(folder, ".partial")).length);
    }
  });
  await uploading.put("a", bytes);
  expect(partials).toEqual([1, 0]);
  expect(await erasing.get("a")).toEqual(bytes);
});

test.each([
  ["writeFile", (storage, large) => storage.put("a", large)],
  ["read", (storage) => storage.get("a")],
])("[ARC45] a %s may take as long as its bytes need on a slow line, and no longer", async (method, transfer) => {
  const storage = await openIn(makeTemporaryFolder());
  const large = new Uint8Array(1_200_000);
  await storage.put("a", large);
  await using handle = await fs.promises.open(import.meta.filename);
  const prototype = Object.getPrototypeOf(handle);
  const real = prototype[method];
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const taking = (seconds) => {
    vi.spyOn(prototype, method).mockImplementationOnce(function (...parameters) {
      vi.advanceTimersByTime(seconds * 1_000);
      return real.apply(this, parameters);
    });
    return transfer(storage, large);
  };
  await taking(159);
  await expect(taking(161)).rejects.toMatchObject({
    code: "YARROW_ARCHIVE_UNREACHABLE",
    message: expect.stringContaining("timed out after 160 s"),
  });
});

test("files that are not objects are skipped", async () => {
  const folder = makeTemporaryFolder();
  const storage = await openIn(folder);
  await storage.put("a", bytes);
  for (const name of [".DS_Store", "read me.txt", "lost+found"]) fs.writeFileSync(path.join(folder, name), "x");
  const found = [];
  for await (const entry of storage.list("")) found.push(entry);
  expect(found).toEqual([{ key: "a", bytes: bytes.length }]);
  await storage.put("b/c", bytes);
  expect(await storage.get("b")).toBeUndefined();
});

test("an invalid address gets an error that shows the format", async () => {
  const addresses = [
    "file:archive",
    "file://archive",
    "file:///srv/a#b",
    "file:///srv/a?b",
    "/srv/archive",
    "",
    "ftp://a/b",
  ];
  for (const address of addresses) {
    await expect(openObjectStore(address)).rejects.toMatchObject({
      code: "YARROW_CONFIG_INVALID",
      hint: expect.stringContaining("file:///srv/archive"),
    });
  }
});

test("a failure that is not known to be permanent counts as transient", async () => {
  const folder = path.join(makeTemporaryFolder(), "circle");
  fs.symlinkSync(folder, folder);
  const storage = await openIn(folder);
  await expect(storage.get("a")).rejects.toMatchObject({
    code: "YARROW_ARCHIVE_UNREACHABLE",
    message: expect.stringContaining("ELOOP"),
  });
});
