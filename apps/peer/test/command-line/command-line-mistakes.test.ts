/** Mistaken command lines that would otherwise seem to succeed. */
import { spawnSync } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { parseInstant } from "../../src/config/instant.ts";
import { COMMAND, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
const [data, backup] = [join(bench.folder, "data"), join(bench.folder, "notes.backup")];

beforeAll(async () => {
  await using peer = await createPeer({ data });
  await using note = await peer.open("note");
  note.doc.getText("body").insert(0, "kept");
  await note.saved();
  await peer.backup(backup);
});
afterAll(() => bench.clean());

function inShell(words) {
  return spawnSync("sh", ["-c", `"$0" "$1" ${words}`, process.execPath, COMMAND], {
    cwd: bench.folder,
    encoding: "utf8",
  });
}

test("a backup into a pipe is refused", async () => {
  expect(await say(["backup", "-", "--data", data])).toEqual({
    code: 2,
    stdout: "",
    stderr: expect.stringContaining("or read from a pipe"),
  });
  expect((await say(["backup", "./-", "--data", data])).stderr).toContain("YARROW_PEER_NOT_RUNNING");
});

test("an export does not replace the backup that it reads, under any path", async () => {
  const [before, link] = [readFileSync(backup), join(bench.folder, "latest")];
  symlinkSync(backup, link);
  for (const from of [backup, link]) {
    expect(await say(["export", backup, "--from", from, "--force"])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("would be overwritten"),
    });
  }
  expect(readFileSync(backup).equals(before)).toBe(true);
});

test("an argument that is not UTF-8 is rejected, but a literal U+FFFD is accepted", LONG, () => {
  expect(inShell(String.raw`append note "$(printf 'caf\351')" --data data`).stderr).toContain("is not UTF-8");
  expect(inShell("append note \uFFFD --data data").stderr).toContain("YARROW_PEER_NOT_RUNNING");
});

test("[CLI3] a write error on stdout is reported once", LONG, () => {
  const { status, stderr } = inShell("export - --from notes.backup >/dev/full");
  expect([status, stderr.match(/ENOSPC/g)]).toEqual([1, ["ENOSPC"]]);
});

test.each([
  ["2026-10-25 02:00", undefined],
  ["20261025T025959", undefined],
  ["2:30", undefined],
  ["Sun Oct 25 02:30:00 CET 2026", undefined],
  ["Sun Oct 25 03:30:00 CET 2026", "2026-10-25T02:30Z"],
  ["October 25 2:30 am", undefined],
  ["2026-10-25 01:59", "2026-10-24T23:59Z"],
  ["2026-10-25 03:00", "2026-10-25T02:00Z"],
  ["2026-10-25 02:30+02:00", "2026-10-25T00:30Z"],
  ["2026-10-25 02:30+01:00", "2026-10-25T01:30Z"],
  ["12h ago", "2026-10-25T00:30Z"],
])("on the day on which clocks are set back, %s is %s", async (text, instant) => {
  const { TZ } = process.env;
  onTestFinished(() => {
    if (TZ === undefined) delete process.env.TZ;
    else process.env.TZ = TZ;
  });
  process.env.TZ = "Europe/Berlin";
  const expected =
    instant === undefined ? { problem: expect.stringContaining("occurs twice") } : { value: Date.parse(instant) };
  expect(await parseInstant(text, Date.parse("2026-10-25T12:30Z"))).toEqual(expected);
});
