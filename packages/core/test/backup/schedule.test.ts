/** Backups at fixed times, with a clock of the test's own and files that only look like backups. */
import { existsSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { PeerId } from "@yarrow/protocol";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { encodeManifest } from "../../src/backup/manifest.ts";
import type { BackupManifest } from "../../src/api/backup.ts";
import { BACKUP_EVERY_MS_MIN, BACKUPS_KEPT_MAX, ScheduledBackups } from "../../src/backup/schedule.ts";
import { checkOptions } from "../../src/peer/options.ts";
import { Problems } from "../../src/base/monitoring/problems.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { makeTemporaryFolder } from "../store/temporary-folder.ts";

const PEER = "0123456789abcdef0123456789abcdef" as PeerId;
const HOUR_MS = 3_600_000;

beforeEach(() =>
  vi.useFakeTimers({ now: Date.parse("2026-11-22T10:20:00Z"), toFake: ["setTimeout", "clearTimeout", "Date"] }),
);

const SOUND = { rows: { damaged: 0 }, documents: { alive: 5, deleted: 0, quarantined: 0 } };

/** What the schedule looks for in a backup: where it stands in their order, and whether it is sound. */
const writeOrder = (file: string, order?: number, facts = SOUND): void =>
  writeFileSync(file, encodeManifest({ format: 1, order, ...facts, database: { bytes: 0 } } as BackupManifest));

function schedule(folder: string, keep = 3, write?: (file: string) => Promise<void>, facts = SOUND) {
  const lines: LogLine[] = [];
  const adopted: { readonly file: string; readonly takenMs: number }[] = [];
  const problems = new Problems((line) => void lines.push(line));
  const scheduled = new ScheduledBackups({
    schedule: { folder, everyMs: HOUR_MS, keep },
    peerId: PEER,
    backups: {
      write: async (file, options) => {
        await (write ?? (async () => writeOrder(file, options?.order, facts)))(file);
        return { ...facts, order: options?.order } as BackupManifest;
      },
      adopt: (last) => void adopted.push(last),
    },
    clock: Date.now,
    problems,
  });
  return { scheduled, lines, adopted, problems };
}

/** Time passes, and what is done between its timers is waited for. */
async function hours(count: number): Promise<void> {
  await settled();
  for (let passed = 0; passed < count; passed += 0.5) {
    await vi.advanceTimersByTimeAsync(HOUR_MS / 2);
    await settled();
  }
}

/** The schedule looks into one file a turn. */
async function settled(): Promise<void> {
  for (let turn = 0; turn < 50; turn++) await nextTurn();
  await vi.advanceTimersByTimeAsync(0);
  for (let turn = 0; turn < 50; turn++) await nextTurn();
}

describe("[BAK13] backups at fixed times", () => {
  it("backups are taken at full periods, the newest are kept, and nothing else is touched", async () => {
    const folder = join(makeTemporaryFolder(), "deep", "backups");
    const { scheduled } = schedule(folder);
    scheduled.start();
    writeFileSync(join(folder, "yarrow-ffffffffffff-20200101T000000Z.backup"), "another peer's");
    writeFileSync(join(folder, "yarrow-0123456789ab-by-hand.backup"), "mine");
    await hours(0);
    expect(readdirSync(folder)).toContain("yarrow-0123456789ab-20261122T102000Z.backup");
    await hours(5);
    expect(readdirSync(folder).toSorted()).toEqual([
      "yarrow-0123456789ab-20261122T130000Z.backup",
      "yarrow-0123456789ab-20261122T140000Z.backup",
      "yarrow-0123456789ab-20261122T150000Z.backup",
      "yarrow-0123456789ab-by-hand.backup",
      "yarrow-ffffffffffff-20200101T000000Z.backup",
    ]);
    scheduled.stop();
    await hours(3);
    expect(readdirSync(folder)).toHaveLength(5);
  });

  it("a start makes up for a missed one only, knows the last one, and clears away what a killed process left", async () => {
    const folder = makeTemporaryFolder();
    const name = "yarrow-0123456789ab-20261122T100000Z.backup";
    writeFileSync(join(folder, name), "x");
    writeFileSync(join(folder, `${name}.0011aabb.partial`), "x");
    const { scheduled, adopted } = schedule(folder);
    scheduled.start();
    await settled();
    expect(adopted).toEqual([{ file: join(folder, name), takenMs: Date.parse("2026-11-22T10:00:00Z"), bytes: 1 }]);
    expect(readdirSync(folder)).toEqual([name]);
    await hours(0.5);
    expect(readdirSync(folder)).toEqual([name]);
    await hours(0.5);
    expect(readdirSync(folder)).toHaveLength(2);
    scheduled.stop();
  });

  it("the newest by the order in which they were taken are kept, whatever is done to the clock", async () => {
    const folder = makeTemporaryFolder();
    const name = (time: string): string => `yarrow-0123456789ab-${time}.backup`;
    // An early release took one without an order, on a day that is still to come.
    writeOrder(join(folder, name("20301122T100000Z")));
    const { scheduled, adopted } = schedule(folder, 2);
    scheduled.start();
    await hours(1);
    expect(adopted).toMatchObject([{ takenMs: Date.parse("2026-11-22T10:20:00Z") }]);
    expect(readdirSync(folder)).toEqual([name("20261122T102000Z"), name("20261122T110000Z")]);
    // A day ahead for a while, and back: each time the wait that had begun goes on.
    vi.setSystemTime("2026-11-23T11:10:00Z");
    await hours(1);
    expect(readdirSync(folder)).toEqual([name("20261123T115000Z"), name("20261123T120000Z")]);
    vi.setSystemTime("2026-11-22T11:00:00Z");
    await hours(1);
    expect(readdirSync(folder)).toEqual([name("20261122T115000Z"), name("20261122T120000Z")]);
    scheduled.stop();
    // The battery of the clock was empty.
    vi.setSystemTime("2020-01-01T05:30:00Z");
    const again = schedule(folder, 2).scheduled;
    again.start();
    await hours(0);
    expect(readdirSync(folder)).toEqual([name("20200101T053000Z"), name("20261122T120000Z")]);
    again.stop();
  });

  it("one that would have the name of an earlier one gets the next second", async () => {
    const folder = makeTemporaryFolder();
    const { scheduled } = schedule(folder);
    scheduled.start();
    await hours(0);
    vi.setSystemTime("2026-11-22T09:20:00Z");
    await hours(1);
    vi.setSystemTime("2026-11-22T09:00:00Z");
    await hours(1);
    expect(readdirSync(folder)).toHaveLength(3);
    scheduled.stop();
  });

  it("a failed backup is reported and removes nothing, and the next runs on schedule", async () => {
    const folder = makeTemporaryFolder();
    let full = false;
    const { scheduled, lines, problems } = schedule(folder, 1, async (file) => {
      if (full) throw new Error("no room");
      writeFileSync(file, "x");
    });
    scheduled.start();
    await hours(0);
    const before = readdirSync(folder);
    full = true;
    await hours(1);
    expect(readdirSync(folder)).toEqual(before);
    expect(lines).toMatchObject([{ level: "error", message: "a scheduled backup failed" }]);
    expect(problems.all).toMatchObject([{ part: "backup", detail: expect.stringMatching(/: no room$/) }]);
    full = false;
    await hours(1);
    expect(problems.all).toEqual([]);
    expect(readdirSync(folder)).toHaveLength(1);
    expect(existsSync(join(folder, before[0] ?? ""))).toBe(false);
    scheduled.stop();
  });

  it.each([
    ["damaged", { rows: { damaged: 1 } }],
    ["initial sync", { filling: true }],
    ["empty", { documents: { alive: 0, deleted: 0, quarantined: 0 } }],
    ["quarantined", { documents: { alive: 5, deleted: 0, quarantined: 1 } }],
  ])("[BAK331] the newest sound backup outlasts doubtful ones, also after a restart: %s", async (doubt, facts) => {
    const folder = makeTemporaryFolder();
    const runFor = async (count, written) => {
      const { scheduled, problems } = schedule(folder, 2, undefined, written);
      scheduled.start();
      await hours(count);
      scheduled.stop();
      return { hours: readdirSync(folder).map((name) => name.slice(-14, -12)), problems: problems.all };
    };
    expect(await runFor(2, SOUND)).toEqual({ hours: ["11", "12"], problems: [] });
    const problems = [{ part: "backup", detail: expect.stringContaining(doubt) }];
    expect(await runFor(3, { ...SOUND, ...facts })).toMatchObject({ hours: ["12", "14", "15"], problems });
    expect(await runFor(1, { ...SOUND, ...facts })).toMatchObject({ hours: ["12", "15", "16"], problems });
    expect(await runFor(1, SOUND)).toEqual({ hours: ["16", "17"], problems: [] });
  });

  it("[BAK70] a backup that hangs is reported as a problem", async () => {
    const { scheduled, problems } = schedule(makeTemporaryFolder(), 1, () => new Promise(() => undefined));
    scheduled.start();
    await hours(0);
    await hours(1);
    expect(problems.all).toEqual([]);
    await hours(1);
    expect(problems.all).toMatchObject([{ part: "backup", detail: expect.stringContaining("has not finished") }]);
    scheduled.stop();
  });

  it("a folder that is away at the start is used once it is back", async () => {
    const above = join(makeTemporaryFolder(), "disk");
    symlinkSync("not-mounted", above);
    const folder = join(above, "backups");
    const { scheduled, lines } = schedule(folder);
    scheduled.start();
    await hours(0);
    expect(lines).toMatchObject([{ level: "error", message: "a scheduled backup failed" }]);
    rmSync(above);
    await hours(1);
    expect(readdirSync(folder)).toHaveLength(1);
    scheduled.stop();
  });

  it("a folder that cannot be used and numbers out of bounds are refused at the start", () => {
    const folder = makeTemporaryFolder();
    writeFileSync(join(folder, "file"), "");
    expect(() => schedule(join(folder, "file", "below")).scheduled.start()).toThrow(
      expect.objectContaining({ code: "YARROW_CONFIG_INVALID" }),
    );
    const good = { folder, everyMs: BACKUP_EVERY_MS_MIN, keep: BACKUPS_KEPT_MAX };
    expect(checkOptions({ data: folder, backups: good }).backups).toEqual(good);
    for (const wrong of [
      { everyMs: BACKUP_EVERY_MS_MIN - 1 },
      { keep: 0 },
      { keep: BACKUPS_KEPT_MAX + 1 },
      { keep: 1.5 },
      { folder: "" },
      { maxBytesPerSecond: 0 },
    ]) {
      expect(() => checkOptions({ data: folder, backups: { ...good, ...wrong } })).toThrow(
        expect.objectContaining({ code: "YARROW_CONFIG_INVALID" }),
      );
    }
  });
});
