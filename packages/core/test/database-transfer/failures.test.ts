/** Every failure of a database transfer ends in an ordinary sync, and leaves no files on either side. */
import fs from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { stagingFolder } from "../../src/database-transfer/staging.ts";
import { lookUp } from "../../src/settling/replicas.ts";
import { evictOldest } from "../../src/store/disk-space/expendable-files.ts";
import { withDelays } from "../delays.ts";
import { BRIEF, NOWHERE, put, start } from "../deploys/instances.ts";
import { temporaryFolder, until } from "../peers.ts";
import {
  atStage,
  expectSyncedInstead,
  filesWith,
  hasStaging,
  holdAt,
  outcomeOf,
  STAGES,
  startGiver,
  startReceiver,
} from "./transfers.ts";

async function expectFallback(giver, reason, options) {
  await expectSyncedInstead(await startReceiver([giver], options), giver, reason);
  await until(() => !hasStaging(giver));
}

/** Changes one of the giver's copies just before it is sent. Its size must stay the same. */
function changeCopy(giver, name, change) {
  atStage(`file ${name}`, () => change(join(stagingFolder(giver.data), name)));
}

const run = (sql) => (file) => void new Database(file).exec(sql).close();

function flipBit(file) {
  const bytes = fs.readFileSync(file);
  bytes[bytes.indexOf("blue")] ^= 1;
  fs.writeFileSync(file, bytes);
}

/** Makes the disk look almost full to the giver, or to the receiver's staging folder. */
function fillDisk(side) {
  const statfs = fs.statfsSync.bind(fs);
  const full = { bsize: 4_096, blocks: 1_000_000, bavail: 1_000 };
  const spy =
    side === "giver"
      ? vi.spyOn(fs.promises, "statfs").mockResolvedValue(full)
      : vi.spyOn(fs, "statfsSync").mockImplementation((at) => (at.endsWith("database-transfer") ? full : statfs(at)));
  onTestFinished(() => spy.mockRestore());
}

describe("a broken connection", () => {
  it.each(STAGES)("[DBT5] before %s", LONG, async (stage) => {
    const giver = await startGiver({ query: true });
    atStage(stage, (socket) => socket.terminate());
    await expectFallback(giver, /the connection was (lost|reset)/);
  });

  it.each([
    ["offer", Buffer.of(1, 0), "it did not answer with an offer"],
    ["file query.db", '{"type":"file","name":"../identity.key","bytes":1}', "an invalid message"],
    ["file query.db", '{"type":"end"}', "unable to open database file"],
    ["bytes yarrow.db", Buffer.of(0), "yarrow.db does not have the announced size"],
    ["end", '{"type":"file","name":"yarrow.db","bytes":1}', "EEXIST"],
  ])("[DBT5] with another frame in place of %s (%#)", LONG, async (stage, frame, reason) => {
    const giver = await startGiver({ query: true });
    atStage(stage, () => frame);
    await expectFallback(giver, reason);
  });

  it("[DBT5] that stalls", LONG, async () => {
    const giver = await startGiver();
    holdAt("bytes yarrow.db");
    await expectFallback(giver, "nothing arrived for 200 ms", withDelays({ transferStallMs: 200 }));
  });

  it("[DBT5] or none at all", async () => {
    expect(outcomeOf(await startReceiver([NOWHERE]))).toContain("ECONNREFUSED");
  });
});

describe("a bad copy", () => {
  it.each([
    ["yarrow.db", "yarrow.db is damaged: update_log", flipBit],
    ["yarrow.db", "yarrow.db has another schema", run("CREATE TRIGGER t AFTER DELETE ON meta BEGIN SELECT 1; END")],
    ["yarrow.db", "copied during an erasure", run("UPDATE meta SET value = 'due' WHERE key = 'wiping'")],
    ["query.db", "query.db has another schema", run("CREATE VIEW v AS SELECT 1")],
    ["query.db", "query.db is damaged", run("PRAGMA ignore_check_constraints = ON; UPDATE documents SET body = '{'")],
  ])("[DBT5] of %s is never opened: %s", LONG, async (name, reason, change) => {
    const giver = await startGiver({ query: true });
    changeCopy(giver, name, change);
    await expectFallback(giver, reason);
  });

  it("[DBT5] of a projection of another version is rebuilt", LONG, async () => {
    const giver = await startGiver({ query: true });
    changeCopy(giver, "query.db", run("PRAGMA user_version = 1"));
    const receiver = await startReceiver([giver]);
    expect(outcomeOf(receiver)).toBe("copy");
    expect((await receiver.search("blue")).results).toHaveLength(1);
  });
});

describe("a full disk", () => {
  it.each([
    ["giver", "its remaining space is kept for edits"],
    ["receiver", "are free"],
  ])("[DBT6] at the %s", LONG, async (side, reason) => {
    const giver = await startGiver();
    fillDisk(side);
    await expectFallback(giver, reason);
  });

  it("[DBT6] takes the space of the giver's copy at once", LONG, async () => {
    const giver = await startGiver();
    let bytesLeft;
    atStage("bytes yarrow.db", () => {
      evictOldest(giver.data);
      bytesLeft = fs.statSync(join(stagingFolder(giver.data), "yarrow.db")).size;
    });
    await expectFallback(giver, "its disk is full");
    expect(bytesLeft).toBe(0);
  });
});

describe("the giver", () => {
  it("[DBT4] aborts for an erasure, which leaves the text in none of its files", LONG, async () => {
    const giver = await startGiver({ query: true });
    await put(giver, "secret", { text: "hiddenword" });
    const { reached } = holdAt("bytes yarrow.db");
    const starting = startReceiver([giver]);
    await reached;
    expect(filesWith(stagingFolder(giver.data), "hiddenword")).not.toBe("");
    await giver.erase("secret");
    expect(filesWith(giver.data, "hiddenword")).toBe("");
    const receiver = await starting;
    await expectSyncedInstead(receiver, giver, "it is erasing a document");
    expect(filesWith(receiver.data, "hiddenword")).toBe("");
  });

  it("[DBT4] starts no copy while a wipe is due", LONG, async () => {
    const giver = await startGiver();
    const { store } = lookUp(giver.peer).replicas()[0].running;
    const wipe = vi.spyOn(store, "wipe").mockReturnValue("waiting");
    const erased = giver.erase("shop/settings");
    await until(() => store.isWipingDue);
    expect(outcomeOf(await startReceiver([giver]))).toContain("it is erasing a document");
    wipe.mockRestore();
    await erased;
  });

  it("[DBT2] does not complete a transfer after its demotion", LONG, async () => {
    const giver = await startGiver();
    atStage("bytes yarrow.db", async () => void (await giver.setRole("follower")));
    expect(outcomeOf(await startReceiver([giver], { ephemeral: BRIEF }))).toContain("it is a follower");
  });

  it("[DBT5] removes its files when it stops", LONG, async () => {
    const giver = await startGiver();
    const { reached } = holdAt("bytes yarrow.db");
    const starting = startReceiver([giver]);
    await reached;
    await giver.close();
    expect(hasStaging(giver)).toBe(false);
    expect(outcomeOf(await starting)).toMatch(/it is stopping|the connection was lost/);
  });
});

it("[DBT5] what a kill leaves goes at the next start, with or without the option", LONG, async () => {
  const giver = await startGiver();
  const withLeftovers = (data = temporaryFolder()) => {
    fs.mkdirSync(stagingFolder(data));
    fs.writeFileSync(join(stagingFolder(data), "yarrow.db"), "half a copy");
    return data;
  };
  const receiver = await startReceiver([giver], { data: withLeftovers() });
  expect([outcomeOf(receiver), hasStaging(receiver)]).toEqual(["copy", false]);
  await receiver.close();
  expect(hasStaging(await start([], { data: withLeftovers() }))).toBe(false);
  await giver.close();
  expect(hasStaging(await start([], { data: withLeftovers(giver.data) }))).toBe(false);
});
