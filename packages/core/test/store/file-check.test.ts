/** The monthly check of the database file. */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { checkFile } from "../../src/repair/file-check.ts";
import { readRepairRequest, recordNeighbour } from "../../src/store/damage/damage-mark.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { withDelays } from "../delays.ts";

const TEXT = { format: "text", root: "text" } as const;

/** A stopped peer's folder, in which the index of names has the page that it had before the second document. */
async function withStaleIndex() {
  const data = temporaryFolder();
  const file = path.join(data, "yarrow.db");
  const versions: Buffer[] = [];
  for (const name of ["first", "second"]) {
    const peer = await startPeer({ data });
    await peer.write(name, name, TEXT);
    await peer.close();
    versions.push(fs.readFileSync(file));
  }
  const database = new Database(file);
  const size = database.pragma("page_size", { simple: true });
  const page = database.prepare("SELECT rootpage FROM sqlite_schema WHERE name = 'document_name'").pluck().get();
  const tables = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name").pluck().all();
  database.close();
  const damage = (): void => {
    versions[0]!.copy(versions[1]!, (page - 1) * size, (page - 1) * size, page * size);
    fs.writeFileSync(file, versions[1]!);
  };
  return { data, tables, damage, progress: path.join(data, "last-check") };
}

const QUICK_CHECK = withDelays({ fileCheckPauseMs: 10 });

test("[INC95] only the part with the stale index finds damage", async () => {
  const { data: folder, tables, damage } = await withStaleIndex();
  const checkTables = () => tables.filter((_table, part) => checkFile({ kind: "check-file", folder, part }).damage);
  expect(checkTables()).toEqual([]);
  expect(checkFile({ kind: "check-file", folder, part: tables.length })).toEqual({ isLast: true });
  damage();
  expect(checkTables()).toEqual(["document"]);
  expect(readRepairRequest(folder)).toBeUndefined();
});

test("[INC95] a check continues after a restart, and records when it ended", LONG, async () => {
  const { data, tables, progress } = await withStaleIndex();
  fs.writeFileSync(progress, `0 ${tables.length}\n`);
  const began = Date.now();
  const peer = await startPeer({ data, ...QUICK_CHECK });
  await until(() => fs.readFileSync(progress, "utf8").endsWith(" 0\n"));
  expect(Number.parseInt(fs.readFileSync(progress, "utf8"), 10)).toBeGreaterThanOrEqual(began);
  expect(peer.status().problems).toEqual([]);
});

test.for([false, true])(
  "[INC95] damage is a problem and stops no peer (with a neighbour: %s)",
  LONG,
  async (hasNeighbour) => {
    const { data, tables, damage, progress } = await withStaleIndex();
    damage();
    fs.writeFileSync(progress, `0 ${tables.indexOf("document")}\n`);
    const peer = await startPeer({ data, ...QUICK_CHECK });
    // Not earlier, because the start would then repair so small a file.
    if (hasNeighbour) recordNeighbour(data);
    await expect
      .poll(() => peer.status().problems)
      .toMatchObject([{ part: "damage", detail: expect.stringContaining("document_name") }]);
    expect((await peer.read("first", TEXT)).content).toBe("first");
    expect(readRepairRequest(data) !== undefined).toBe(hasNeighbour);
  },
);
