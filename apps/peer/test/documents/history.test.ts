/** The past on the command line: told, shown, gone back to. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { parseInstant } from "../../src/config/instant.ts";
import { say } from "../helpers/say.ts";

const folder = mkdtempSync(join(tmpdir(), "yarrow-history-"));
const data = join(folder, "a");
let peer: Peer;
let one: Date;

beforeAll(async () => {
  peer = await createPeer({ data });
  one = await write("one");
  await write(" two");
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});
afterAll(async () => {
  await peer.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Returns the instant of the change; nothing else arrives in that millisecond. */
async function write(text: string): Promise<Date> {
  await using note = await peer.open("note");
  const body = note.doc.getText("body");
  body.insert(body.length, text);
  await note.saved();
  const at = peer.documents()[0]!.changedAt;
  await vi.waitUntil(() => Date.now() > at.getTime() + 1, 120_000);
  return at;
}

interface Printed {
  readonly at: string;
  readonly state: string;
  readonly roots: { readonly body: { readonly value: string } };
  readonly entries: readonly { readonly at: string; readonly kind: string; readonly batches: number }[];
  readonly next: number | null;
  readonly since: string | null;
  readonly changed: boolean;
  readonly recreated: boolean;
}

async function json(...words: string[]): Promise<Printed> {
  const { code, stdout, stderr } = await say([...words, "--data", data, "--json"]);
  expect([code, stderr]).toEqual([0, ""]);
  return JSON.parse(stdout) as Printed;
}

describe("history on the command line", () => {
  test("[CLI34] show --at shows a document's earlier state, and reports when it did not exist", LONG, async () => {
    const past = await json("show", "note", "--at", one.toISOString());
    expect(past).toMatchObject({ at: one.toISOString(), changedAt: one.toISOString(), whole: true, pending: 0 });
    expect(past.roots.body.value).toBe("one");
    expect((await json("show", "note", "--at", "-0ms")).roots.body.value).toBe("one two");
    const people = await say(["show", "note", "--at", one.toISOString(), "--data", data]);
    expect(people.stdout).toContain(`at           ${one.toISOString()}`);
    expect(people.stdout).toMatch(/\none\n$/);
    const before = await say(["show", "note", "--at", "2001-01-01", "--data", data]);
    expect(before).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`it first appeared at ${one.toISOString()}`),
    });
    const never = await say(["show", "never", "--at", "-1ms", "--data", data]);
    expect(never).toMatchObject({ code: 1, stderr: expect.stringContaining("has never existed here") });
    const future = await say(["show", "note", "--at", "2999-01-01", "--data", data]);
    expect(future).toMatchObject({ code: 2, stderr: expect.stringContaining("is in the future") });
  });

  test("[CLI34] a time that cannot be read is refused with the ways to write one", async () => {
    for (const words of [
      ["show", "note", "--at", "yesterdayish"],
      ["revert", "note", "--to", "2026-02-31"],
    ]) {
      const { code, stderr } = await say([...words, "--data", data]);
      expect(code).toBe(2);
      expect(stderr).toContain("'2h ago'");
    }
    const { code, stderr } = await say(["revert", "note", "--data", data]);
    expect([code, stderr.includes("--to")]).toEqual([2, true]);
  });

  test("history lists changes by minute or by batch, in pages", async () => {
    const told = await json("history", "note");
    expect(told).toMatchObject({ name: "note", since: null, next: null, entries: [{ kind: "created", batches: 2 }] });
    const first = await json("history", "note", "--all", "--limit", "1");
    expect(first.entries).toMatchObject([{ kind: "changed", batches: 1, writers: [{ source: "local" }] }]);
    const rest = await json("history", "note", "--all", "--before", String(first.next));
    expect(rest.entries).toMatchObject([{ kind: "created", at: one.toISOString() }]);
    const people = await say(["history", "note", "--all", "--data", data]);
    expect(people.stdout).toMatch(/^UNTIL +WHAT +UPDATES +SIZE +BY\n\S+Z +changed +1 +\d+ B +here\n/);
    expect(people.stdout).toContain("all changes from the beginning");
    const page = await say(["history", "note", "--all", "--limit", "1", "--data", data]);
    expect(page.stdout).toContain(`more with --before ${first.next} --all`);
    expect(await say(["history", "never", "--data", data])).toMatchObject({ code: 1 });
  });

  test("[CLI36] revert restores an earlier state once, and restores a deleted document", async () => {
    const to = ["--to", one.toISOString()];
    expect(await json("revert", "note", ...to)).toMatchObject({ changed: true, recreated: false });
    expect((await json("show", "note")).roots.body.value).toBe("one");
    const again = await say(["revert", "note", ...to, "--data", data]);
    expect(again.stdout).toBe(`note already has the content it had at ${one.toISOString()}\n`);
    await peer.delete("note");
    const back = await say(["revert", "note", ...to, "--data", data]);
    expect(back.stdout).toBe(`recreated note with the content it had at ${one.toISOString()}\n`);
    const [newest] = (await json("history", "note")).entries;
    expect(newest).toMatchObject({ kind: "recreated", incarnation: 3 });
    const never = await say(["revert", "note", "--to", "2001-01-01", "--data", data]);
    expect(never).toMatchObject({ code: 1, stderr: expect.stringContaining("yarrow delete") });
  });
});

describe("restore --at", () => {
  test("makes a peer of the set as it was, of its own cluster if wanted", LONG, async () => {
    const file = join(folder, "a.backup");
    await peer.backup(file);
    const restored = join(folder, "then");
    const words = ["restore", file, "--at", one.toISOString(), "--data", restored];
    const { code, stdout } = await say([...words, "--cluster", "then", "--json"]);
    expect(code).toBe(0);
    const { documents, clusterId, at } = JSON.parse(stdout) as Record<string, unknown>;
    expect([documents, at]).toEqual([{ alive: 1, deleted: 0, damaged: [] }, one.toISOString()]);
    expect(clusterId).not.toBe(peer.status().clusterId);
    const then = await createPeer({ data: restored });
    expect((await then.show("note"))!.roots["body"]!.value).toBe("one");
    await then.close();
    const people = await say(["restore", file, "--at", one.toISOString(), "--data", join(folder, "again")]);
    expect(people.stdout).toContain(`with 1 document as of ${one.toISOString()}, and 0 deletions`);
    expect(people.stdout).toContain("it is isolated (apart)");
    expect(people.stdout).toContain("it receives all newer changes");
  });
});

describe("instants", () => {
  const now = new Date(2026, 10, 23, 15, 0, 0).getTime();
  const at = (...parts: [number, number, number, number?, number?, number?]): number => new Date(...parts).getTime();
  const read = async (text: string): Promise<number | undefined> => {
    const parsed = await parseInstant(text, now);
    return "value" in parsed ? parsed.value : undefined;
  };

  test.each<[string, number]>([
    ["now", now],
    ["-2h", now - 7_200_000],
    ["2h ago", now - 7_200_000],
    [" 2h  ago ", now - 7_200_000],
    ["now-2h", now - 7_200_000],
    ["1h30m", now - 5_400_000],
    ["an hour ago", now - 3_600_000],
    ["a week ago", now - 604_800_000],
    ["-1mo", at(2026, 9, 23, 15)],
    ["-2y", at(2024, 10, 23, 15)],
    ["1 month ago", at(2026, 9, 23, 15)],
    ["14:30", at(2026, 10, 23, 14, 30)],
    ["2:30 pm", at(2026, 10, 23, 14, 30)],
    ["9:05:07.5", at(2026, 10, 23, 9, 5, 7) + 500],
    ["2026-11-20", at(2026, 10, 20)],
    ["2028-02-29", at(2028, 1, 29)],
    ["2026-11-20T08:00", at(2026, 10, 20, 8)],
    ["2026-11-20 08:00", at(2026, 10, 20, 8)],
    ["2026-11-20T08:00:01.250Z", Date.UTC(2026, 10, 20, 8, 0, 1, 250)],
    ["2026-11-20T08:00+02:00", Date.UTC(2026, 10, 20, 6)],
    ["2026-11-20 08:00:01 +0200", Date.UTC(2026, 10, 20, 6, 0, 1)],
    ["2026-11-20 08:00:01 UTC", Date.UTC(2026, 10, 20, 8, 0, 1)],
    ["2026-11-20 08:00:01+00", Date.UTC(2026, 10, 20, 8, 0, 1)],
    ["20261120T080001Z", Date.UTC(2026, 10, 20, 8, 0, 1)],
    ["/backup/yarrow-0123456789ab-20261120T080001Z.backup", Date.UTC(2026, 10, 20, 8, 0, 1)],
    ["1795161601", 1_795_161_601_000],
    ["1795161601251", 1_795_161_601_251],
    ["1795161601.251999", 1_795_161_601_251],
    ["Fri Nov 20 08:00:01 UTC 2026", Date.UTC(2026, 10, 20, 8, 0, 1)],
    ["Fri Nov 20 08:00:01 -03 2026", Date.UTC(2026, 10, 20, 11, 0, 1)],
    ["Fri, 20 Nov 2026 08:00:01 +0000", Date.UTC(2026, 10, 20, 8, 0, 1)],
    [new Date(2026, 10, 20, 8).toString(), at(2026, 10, 20, 8)],
    ["20 Nov 08:00", at(2026, 10, 20, 8)],
    ["24 Nov 08:00", at(2025, 10, 24, 8)],
    ["11/20/2026, 8:00 AM", at(2026, 10, 20, 8)],
    ["yesterday", at(2026, 10, 22)],
    ["yesterday 14:00", at(2026, 10, 22, 14)],
    ["today 14:30:05", at(2026, 10, 23, 14, 30, 5)],
    ["friday 14:00", at(2026, 10, 20, 14)],
    ["30 days ago 14:00", at(2026, 9, 24, 14)],
  ])("[CLI34] %s is read", async (text, value) => {
    expect(await read(text)).toBe(value);
  });

  test.each([
    "",
    "-",
    "5",
    "ago",
    "25:00",
    "12:60",
    "2026-02-29",
    "2026-13-01",
    "2026-11-00",
    "31 Feb 2026",
    "last week",
    "Friday 13",
  ])("[CLI34] %j is not a valid time", async (text) => {
    expect(await parseInstant(text, now)).toEqual({ problem: expect.stringContaining("is not a valid time; write") });
  });

  test.each([
    ["01/02/2026", "is ambiguous"],
    ["01.02.26", "is ambiguous"],
    ["14.30", "is ambiguous"],
    ["20 Nov 2026 14:00 XST", "is not a valid time"],
    ["Mon 20 Nov 2026", "does not match its date"],
    ["yesterday evening", "has no exact time"],
    ["tomorrow", "is in the future"],
  ])("[CLI34] %s is rejected as ambiguous or impossible, with the reason", async (text, why) => {
    expect(await parseInstant(text, now)).toEqual({ problem: expect.stringContaining(why) });
  });

  test("[CLI34] a zone's letters count where they mean the zone of this machine", async () => {
    const offset = -new Date(2026, 10, 20).getTimezoneOffset();
    const [ours, other] = offset === 60 ? ["CET", "EST"] : offset === -300 ? ["EST", "CET"] : ["UTC", "CET"];
    expect(await read(`Fri Nov 20 08:00:00 ${ours} 2026`)).toBeDefined();
    expect(await read(`Fri Nov 20 08:00:00 ${other} 2026`)).toBeUndefined();
  });
});
