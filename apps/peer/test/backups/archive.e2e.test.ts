/** The archive as an operator uses it: written by a process that runs, read without one. */
import { rmSync, writeFileSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, test } from "vitest";
import { startS3Double } from "@yarrow/core/test/archive/object-store/s3-double.ts";
import { startTokenService } from "@yarrow/core/test/archive/object-store/token-service.ts";
import { eventually, run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

interface Status {
  readonly archive: { readonly waitingRows: number; readonly isComplete: boolean };
}

test("[ARC6] serve writes an archive; status, verify, list and show read it, and restore makes a new peer of it", async () => {
  const folder = join(bench.folder, "archive");
  const url = pathToFileURL(folder).href;
  const data = join(bench.folder, "a");
  const serve = ["serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--archive", url];
  expect(await run(["archive", "status", url])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("no archive"),
  });
  const peer = await bench.start(serve);
  for (const name of ["notes/a", "notes/b", "other"]) await say(["append", name, `line of ${name}`, "--data", data]);
  const read = async (path: string): Promise<string> => (await fetch(`${peer.announced["admin"]}${path}`)).text();
  await eventually(
    async () => JSON.parse(await read("/status")) as Status,
    ({ archive }) => archive.isComplete && archive.written.objects > 0 && archive.waitingRows === 0,
  );
  expect((await say(["status", "--data", data])).stdout).toMatch(/^archive +file:.*; up to date$/m);
  expect(await read("/metrics")).toMatch(/^yarrow_archive_behind_seconds 0$/m);
  expect(await peer.end()).toBe(0);

  expect((await run(["archive", "status", url])).stdout).toMatch(/^history +every second since /m);
  const listed = await run(["archive", "list", url, "--prefix", "notes/", "--json"]);
  expect(JSON.parse(listed.stdout)).toMatchObject({ documents: [{ name: "notes/a" }, { name: "notes/b" }] });
  const shown = await run(["show", "notes/a", "--from", url, "--format", "text"]);
  expect(shown.stdout).toContain("line of notes/a");
  expect(await say(["show", "notes/a", "--from", url, "--at", "2001-01-01"])).toMatchObject({ code: 1 });
  const restored = await run(["restore", url, "--data", join(bench.folder, "new"), "--json"]);
  expect(JSON.parse(restored.stdout)).toMatchObject({ documents: { alive: 3, deleted: 0 }, isComplete: true });

  expect(await run(["archive", "verify", url])).toMatchObject({ code: 0, stdout: expect.stringContaining("sound") });
  const [object] = await readdir(join(folder, "log"));
  writeFileSync(join(folder, "log", object!), "not what was written");
  expect(await run(["archive", "verify", url])).toMatchObject({ code: 1, stdout: expect.stringContaining(object!) });
});

test("restore tells a missing archive from a broken one, and --restore-if-empty fills an empty folder", async () => {
  const folder = join(bench.folder, "lasting");
  const url = pathToFileURL(folder).href;
  const data = join(bench.folder, "volume");
  const restore = ["restore", url, "--data", join(bench.folder, "restored")];
  const serve = ["serve", "--data", data, "--listen", "127.0.0.1:0", "--archive", url];
  expect(await run(restore)).toMatchObject({ code: 5, stderr: expect.stringContaining("YARROW_RESTORE_REFUSED") });
  for (const line of ["milk", "eggs"]) {
    const peer = await bench.start([...serve, "--restore-if-empty"]);
    await say(["append", "list", line, "--data", data]);
    await eventually(
      async () => JSON.parse((await say(["status", "--data", data, "--json"])).stdout) as Status,
      ({ archive }) => archive.isComplete,
    );
    expect(await peer.end()).toBe(0);
    rmSync(data, { recursive: true });
  }
  expect((await run(["show", "list", "--from", url, "--format", "text"])).stdout).toMatch(/milk\s+eggs/);
  expect(await run(serve)).toMatchObject({ code: 2, stderr: expect.stringContaining("--restore-if-empty") });

  for (const object of await readdir(join(folder, "log"))) rmSync(join(folder, "log", object));
  expect(await run(["archive", "verify", url])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("missing"),
  });
  expect(await run(restore)).toMatchObject({ code: 1, stderr: expect.stringContaining("--accept-damage") });
  expect(await run([...restore, "--accept-damage"])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("missing"),
  });
});

test("the bundled command assumes a role, and reports an unreachable store with exit code 1", async () => {
  const [double, sts] = [await startS3Double(), await startTokenService()];
  const config = join(bench.folder, "aws-config");
  const keys = "aws_access_key_id = USER\naws_secret_access_key = fake";
  writeFileSync(config, `[profile work]\nrole_arn = arn:aws:iam::0:role/archive\nsource_profile = work\n${keys}\n`);
  const variables = {
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_ACCESS_KEY_ID: "",
    AWS_SECRET_ACCESS_KEY: "",
    AWS_PROFILE: "work",
    AWS_CONFIG_FILE: config,
    AWS_SHARED_CREDENTIALS_FILE: join(bench.folder, "none"),
    AWS_ENDPOINT_URL: sts.endpoint,
    AWS_ENDPOINT_URL_S3: double.endpoint,
  };
  const restore = ["restore", "s3://bucket/notes", "--data", join(bench.folder, "from-s3")];
  expect(await run(restore, variables)).toMatchObject({ code: 5 });
  expect(double.requests[0].headers.authorization).toContain("Credential=TEMPORARY/");
  double.isLasting = true;
  double.failures = [(response) => response.writeHead(503, { "retry-after": "3600" }).end()];
  expect(await run(restore, variables)).toMatchObject({ code: 1, stderr: expect.stringContaining("UNREACHABLE") });
});
