/** The number of objects and bases stays small, and so does the work of one turn. */
import { randomBytes } from "node:crypto";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { isBaseDue } from "../../src/archive/base-schedule.ts";
import { chooseMerges } from "../../src/archive/merge-log.ts";
import { BATCH_BYTES } from "../../src/archive/object-writer.ts";
import { AgingArchive, DAY_MS, HOUR_MS, save, signal } from "./aging-archive.ts";

const KIB = 1024;

it("[ARC20] one turn merges every full tier", async () => {
  const archive = new AgingArchive();
  const doc = new Y.Doc();
  for (const bytes of [10, 20 * KIB]) {
    for (let count = 0; count < 16; count++) await archive.upload(save(doc, randomBytes(bytes).toString("base64")));
  }
  const maintenance = archive.maintenance();
  for (let turn = 0; turn < 2; turn++) {
    archive.nowMs += HOUR_MS;
    await maintenance.turn(signal);
  }
  expect(await archive.list("log/")).toHaveLength(2);
});

it("[ARC20] a turn merges only a part of a backlog", () => {
  const backlog = [KIB, 100 * KIB, 1_000 * KIB].flatMap((bytes) => Array.from({ length: 5_000 }, () => ({ bytes })));
  expect(chooseMerges(backlog).map(({ length }) => length)).toEqual([1_024, 256, 16]);
});

it("[ARC20] objects that a merge has filled are not merged again, however well they compress", LONG, async () => {
  const archive = new AgingArchive();
  const doc = new Y.Doc();
  for (let count = 0; count < 16; count++) {
    archive.nowMs += 1_000;
    await archive.upload({ name: `note ${count}`, ...save(doc, " ".repeat(BATCH_BYTES)) });
  }
  const maintenance = archive.maintenance();
  const turn = async () => {
    archive.nowMs += HOUR_MS;
    await maintenance.turn(signal);
    return archive.list("log/");
  };
  expect(await turn()).toHaveLength(32);
  expect(await turn()).toHaveLength(16);
});

it("[ARC21] an archive whose log always outgrows its base has about 150 bases after ten years", () => {
  const bases = [];
  const sources = { bases: [], log: [{ bytes: 2 ** 30, writtenMs: 0 }] };
  for (let nowMs = 0; nowMs < 3_650 * DAY_MS; nowMs += HOUR_MS) {
    if (isBaseDue({ bases }, sources, { nowMs })) bases.push({ writtenMs: nowMs });
  }
  expect(bases.slice(0, 3).map(({ writtenMs }) => writtenMs)).toEqual([0, DAY_MS, 2 * DAY_MS]);
  expect(bases).toHaveLength(148);
  const lastMs = bases.at(-1).writtenMs;
  expect(isBaseDue({ bases }, sources, { nowMs: lastMs, keepMs: DAY_MS })).toBe(true);
  const many = Array.from({ length: 5_000 }, () => ({ writtenMs: 0 }));
  expect(isBaseDue({ bases: many }, sources, { nowMs: 60 * DAY_MS })).toBe(true);
});
