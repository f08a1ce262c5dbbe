/** Errors that are no damage, damage that SQLite does not report, and the old file after a repair. */
import fs from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { mayRepairItself, readRepairRequest, requestRepair } from "../../src/store/damage/damage-mark.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { burst, failQueries, oneIn, repairWithFailingReads } from "./failing-reads.ts";
import { pageWith, problemOf, SALES, stoppedShop } from "./shop.ts";
import { copyFolder, fileOf, inDatabase, overwrite, pagesOf } from "./sites.ts";

const OPERATOR = { starting: undefined };
const never = () => false;
const oldFiles = (data) => fs.readdirSync(data).filter((name) => name.startsWith("yarrow.db."));
const bytesOf = (file) => fs.readFileSync(file, "base64");

afterEach(() => void vi.restoreAllMocks());

function repairBadSector(data, name = "sales/b", job = {}) {
  const bad = pageWith(data, name);
  return repairWithFailingReads(data, (page) => page === bad, job);
}

test.each(["SQLITE_IOERR_READ", "SQLITE_CORRUPT"])(
  "[STO94] %s requests a check, and a sound file is used as it is",
  LONG,
  async (code) => {
    const data = await stoppedShop();
    const first = await startPeer({ data });
    const restore = failQueries(fileOf(data), code, burst(0, 1));
    try {
      expect(() => first.documents()).toThrow(code);
    } finally {
      restore();
    }
    await first.close();
    expect(readRepairRequest(data)).toContain(code);
    const peer = await startPeer({ data });
    expect(peer.status()).toMatchObject({ repairs: 0, problems: [] });
    expect(await Array.fromAsync(peer.records())).toEqual(SALES);
  },
);

test("[STO94] a sound file needs no space for a repair", async () => {
  const data = await stoppedShop();
  vi.spyOn(fs, "statfsSync").mockReturnValue({ bsize: 4_096, bavail: 100 });
  for (const job of [{}, OPERATOR]) {
    requestRepair(data, "a read has failed");
    expect(repairWithFailingReads(data, never, job).repaired).toBe(false);
    expect(readRepairRequest(data)).toBeUndefined();
  }
});

test("[STO94] read errors that pass cost nothing, whenever they begin", async () => {
  const sound = await stoppedShop();
  const damaged = copyFolder(sound);
  overwrite(damaged, pagesOf(damaged, "document_key"));
  const bursts = [1, 6, 25, Infinity].flatMap((count) =>
    Array.from({ length: 23 }, (_, step) => [burst, 7 * step, count]),
  );
  for (const [pattern, ...values] of [[oneIn, 2], [oneIn, 20], ...sweep(bursts)]) {
    for (const source of [sound, damaged]) {
      const data = copyFolder(source);
      let outcome;
      try {
        const { repaired, loss } = repairWithFailingReads(data, pattern(...values));
        outcome = { lost: loss.incomplete + loss.missing, isChanged: repaired && source === sound };
      } catch (error) {
        if (!error.message.includes(`the disk under ${data}`)) throw error;
        outcome = { lost: 0, isChanged: bytesOf(fileOf(data)) !== bytesOf(fileOf(source)) };
      }
      expect(outcome, `${pattern.name} ${values.join()}`).toEqual({ lost: 0, isChanged: false });
    }
  }
});

test("[STO94] only an operator salvages a file with many unreadable pages, and nobody one without a readable page", async () => {
  const data = await stoppedShop();
  const fails = (page) => page > 8 && page < 20;
  expect(() => repairWithFailingReads(data, fails)).toThrow("keeps failing to read");
  expect(() => repairWithFailingReads(data, () => true, OPERATOR)).toThrow("keeps failing to read");
  expect(repairWithFailingReads(data, fails, OPERATOR)).toMatchObject({
    repaired: true,
    kept: `${fileOf(data)}.retained`,
  });
});

test.each([
  ["the page size", () => 16, 0x30],
  ["the write version", () => 18, 0x10],
  ["the schema format", () => 47, 0x10],
  ["a column's name", (bytes) => bytes.lastIndexOf("head_bytes INTEGER"), 1],
])("[STO94] damage to %s is repaired without loss", LONG, async (_what, offsetIn, bits) => {
  const data = await stoppedShop();
  const bytes = fs.readFileSync(fileOf(data));
  bytes[offsetIn(bytes)] ^= bits;
  fs.writeFileSync(fileOf(data), bytes);
  const peer = await startPeer({ data });
  expect(peer.status().repairs).toBe(1);
  expect(await Array.fromAsync(peer.records())).toEqual(SALES);
});

test.each([
  ["full", 0, SALES],
  ["full", 9_000, SALES],
  ["normal", 9_000, []],
])(
  "[STO97] a lone peer with %s durability reports a damaged sector at byte %i of its log",
  LONG,
  async (durability, at, kept) => {
    const folder = temporaryFolder();
    await (await startPeer({ data: folder })).close();
    const first = await startPeer({ data: folder, durability });
    for (const sale of [{ name: "first", value: { n: 1 } }, ...SALES]) await first.writeRecords([sale]);
    const data = copyFolder(folder);
    const log = `${fileOf(data)}-wal`;
    fs.writeFileSync(log, fs.readFileSync(log).fill(0xff, at, at + 512));
    const messages = [];
    const peer = await startPeer({ data, durability: "full", log: ({ message }) => void messages.push(message) });
    expect(await Array.fromAsync(peer.records({ prefix: "sales/" }))).toEqual(kept);
    expect(messages.join()).toContain(durability === "full" ? "repaired the database" : "edits may be missing");
    expect(oldFiles(data)).toEqual(durability === "full" ? ["yarrow.db.retained", "yarrow.db.retained-wal"] : []);
  },
);

test("[STO97] a peer whose database has vanished reports that", async () => {
  const data = await stoppedShop();
  fs.rmSync(fileOf(data));
  expect(problemOf(await startPeer({ data }), "edits")).toContain("yarrow.db was missing");
});

test("[STO92] a follower is no neighbour that could replace a loss", async () => {
  const [data, followerData] = [temporaryFolder(), temporaryFolder()];
  const primary = await startPeer({ data });
  await startPeer({ data: followerData, role: "follower", peers: [primary.url] });
  for (const sale of SALES) await primary.writeRecords([sale], { copies: 1 });
  expect([mayRepairItself(data), mayRepairItself(followerData)]).toEqual([false, true]);
});

test.each([true, false])(
  "[STO95] one old file is retained for the history window (hard links: %s)",
  async (hasLinks) => {
    const data = await stoppedShop();
    if (!hasLinks) vi.spyOn(fs, "linkSync").mockImplementation(() => fs.accessSync(join(data, "no links")));
    repairBadSector(data);
    const before = bytesOf(fileOf(data));
    const { kept } = repairBadSector(data, "sales/c");
    vi.restoreAllMocks();
    expect(oldFiles(data)).toEqual(["yarrow.db.retained"]);
    expect(bytesOf(kept)).toBe(before);
    const peer = await startPeer({ data });
    expect(problemOf(peer, "repair")).toContain(kept);
    await peer.close();
    const later = await startPeer({ data, historyMs: 200 });
    await until(() => !problemOf(later, "repair").includes(kept));
    expect(oldFiles(data)).toEqual([]);
  },
);

test("[STO95] a kill at any step of the swap leaves the old file", LONG, async () => {
  const data = await stoppedShop();
  const before = bytesOf(fileOf(data));
  const killed = new Map();
  for (const method of ["renameSync", "rmSync", "linkSync"]) {
    const original = fs[method];
    vi.spyOn(fs, method).mockImplementation((...values) => {
      const files = fs.readdirSync(data).join();
      if (files.includes(".repaired") && !killed.has(files)) killed.set(files, copyFolder(data));
      original(...values);
    });
  }
  repairBadSector(data);
  vi.restoreAllMocks();
  expect(killed.size).toBeGreaterThan(2);
  for (const copy of killed.values()) {
    await (await startPeer({ data: copy })).close();
    expect(bytesOf(`${fileOf(copy)}.retained`)).toBe(before);
  }
});

test("[STO95] an erasure removes the retained file, and names the one that an operator has kept", async () => {
  const data = await stoppedShop();
  const own = repairBadSector(data, "sales/b", { ...OPERATOR, keep: true }).kept;
  const { kept } = repairBadSector(data, "sales/c");
  const peer = await startPeer({ data });
  expect(await peer.erase("sales/a")).toMatchObject({ backups: [own], removedFile: kept });
  expect(oldFiles(data)).toEqual(["yarrow.db.damaged-1"]);
  expect(problemOf(peer, "repair")).not.toContain(kept);
});

test("[STO95] so does an unfinished or a replicated erasure, but not the scrubbing after a repair", LONG, async () => {
  const data = await stoppedShop();
  const unfinished = copyFolder(data);
  inDatabase(unfinished, (database) => database.exec("UPDATE meta SET value = 'due' WHERE key = 'wiping'"));
  expect(repairBadSector(unfinished).kept).toBeDefined();
  await startPeer({ data: unfinished });
  expect(oldFiles(unfinished)).toEqual([]);

  const names = [...pagesOf(data, "document"), ...pagesOf(data, "document_name")];
  expect(repairWithFailingReads(data, (page) => names.includes(page)).loss.missing).toBe(SALES.length);
  const office = await startPeer({ cluster: "test" });
  const [{ token }] = await office.writeRecords([SALES[0]]);
  await (await startPeer({ data, peers: [office.url] })).waitFor(token);
  expect(oldFiles(data)).toEqual(["yarrow.db.retained"]);
  await office.erase(SALES[0].name);
  await until(() => oldFiles(data).length === 0);
});
