import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { expect, onTestFinished, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { say } from "../helpers/say.ts";

test("[ATT1] files on the command line", LONG, async () => {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-files-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const [data, path] = [join(folder, "data"), join(folder, "Seal.JPG")];
  await using peer = await createPeer({ data });
  await peer.write("pump", "text", { format: "text", root: "body" });
  const content = "0123456789".repeat(60_000);
  writeFileSync(path, content);
  const run = (...words) => say(["files", ...words, "--data", data]);

  const added = JSON.parse((await run("add", "pump", path, "--id", "seal", "--json")).stdout);
  expect(added).toMatchObject({ name: "pump", id: "seal", filename: "Seal.JPG", type: "image/jpeg", bytes: 600_000 });
  expect((await run("list", "pump")).stdout).toMatch(/\nseal .* image\/jpeg +Seal\.JPG\n$/);
  expect((await run("get", "pump", "seal")).stdout === content).toBe(true);
  expect(await run("add", "missing", path)).toMatchObject({ code: 1, stderr: expect.stringContaining("no document") });
  expect(await run("add", "pump", folder)).toMatchObject({ code: 2, stderr: expect.stringContaining("a folder") });
  truncateSync(path, 3 * 2 ** 30);
  for (const huge of [path, "/dev/zero"])
    expect(await run("add", "pump", huge)).toMatchObject({ code: 1, stderr: expect.stringContaining("104857600") });
  expect((await run("get", "pump\u001b[2J\u202e", "seal")).stderr).toContain(String.raw`pump\u{1b}[2J\u{202e} has no`);
  expect((await run("remove", "pump", "seal")).code).toBe(0);
  for (const verb of ["remove", "get"])
    expect(await run(verb, "pump", "seal")).toMatchObject({ code: 1, stderr: expect.stringContaining("no file") });
});
