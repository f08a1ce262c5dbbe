/** Merging, bases and tidying change nothing of what an archive tells, whoever does them, however often, and wherever they are cut off. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { encodeObject } from "../../src/archive/archive-object.ts";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { compareRows, createRow } from "../../src/archive/archive-row.ts";
import type { ArchiveRow } from "../../src/archive/archive-row.ts";
import { Audit } from "../../src/archive/audit.ts";
import { takeInventory } from "../../src/archive/find-missing.ts";
import { writeManifest } from "../../src/archive/manifest.ts";
import { listContents } from "../../src/archive/contents.ts";
import { KeyMaker } from "../../src/archive/keys.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { Maintenance } from "../../src/archive/maintenance.ts";
import { failing, MemoryStore } from "./memory-store.ts";
import { createRandom } from "./random.ts";

const START_MS = 1_800_000_000_000;
const clusterId = "0".repeat(32);
const DAY_MS = 24 * 3_600_000;

/** Documents that people write in, and what each of them held at any time. */
class History {
  readonly #random: () => number;
  readonly #documents = new Map<string, { doc: Y.Doc; incarnation: number }>();
  /** Oldest first; `text` undefined = deleted. */
  readonly told = new Map<string, { ms: number; text: string | undefined }[]>();

  constructor(random: () => number) {
    this.#random = random;
  }

  edit(name: string, ms: number): ArchiveRow {
    const known = this.#documents.get(name);
    const document = known ?? { doc: new Y.Doc(), incarnation: 1 };
    this.#documents.set(name, document);
    const moments = this.told.get(name) ?? [];
    this.told.set(name, moments);
    if (known !== undefined && this.#random() < 0.05) {
      this.#documents.set(name, { doc: new Y.Doc(), incarnation: document.incarnation + 2 });
      moments.push({ ms, text: undefined });
      return createRow({ name, incarnation: document.incarnation + 1, arrivedMs: ms });
    }
    let update = new Uint8Array();
    document.doc.once("update", (bytes: Uint8Array) => (update = new Uint8Array(bytes)));
    const text = document.doc.getText();
    const word = Array.from({ length: 250 }, () => Math.floor(this.#random() * 2 ** 40).toString(36)).join("");
    document.doc.transact(() => {
      if (text.length > 5_000) text.delete(0, 4_000);
      text.insert(Math.floor(this.#random() * text.length), word);
    });
    moments.push({ ms, text: text.toString() });
    return createRow({ name, incarnation: document.incarnation, arrivedMs: ms, update });
  }

  at(name: string, ms: number): string | undefined {
    return this.told.get(name)?.findLast((moment) => moment.ms <= ms)?.text;
  }
}

it.each(seeds(3))("[ARC3] seed %i: the state at every second is preserved", LONG, async (seed) => {
  const random = createRandom(seed);
  const storage = new MemoryStore();
  // The number of requests depends on timing, so the failures must not draw from the numbers that decide the steps.
  const flaky = failing(storage, createRandom(seed + 1), 0.01);
  const history = new History(random);
  let nowMs = START_MS;
  const now = (): number => nowMs;
  const peers = ["aaaaaaaaaaaa", "bbbbbbbbbbbb", "cccccccccccc"].map((id) => {
    const keys = new KeyMaker(id, "01", now);
    return {
      keys,
      maintenance: new Maintenance({
        storage: flaky,
        keys,
        keepMs: 3 * DAY_MS,
        historyMs: DAY_MS,
        written: () => undefined,
        now,
        hasChanged: () => true,
      }),
    };
  });
  await writeManifest(storage, peers[0]!.keys, { clusterId }, new AbortController().signal);
  const audits = peers.map(({ keys }) => new Audit({ storage: flaky, keys, clusterId, now }));
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)]!;
  const names = Array.from({ length: 12 }, (_, i) => `note ${i}`);
  const late: ArchiveRow[] = [];
  const done = { bases: 0, merges: 0, checked: 0 };
  const signal = new AbortController().signal;
  for (let step = 0; step < 250; step++) {
    nowMs += 1_000 + Math.floor(random() * 2 * 3_600_000);
    const rows = Array.from({ length: 1 + Math.floor(random() * 3) }, () => history.edit(pick(names), (nowMs += 10)));
    // A peer that was cut off brings its rows later, and some rows are there twice.
    if (random() < 0.1) late.push(...rows);
    else {
      const brought = random() < 0.2 ? [...rows, ...late.splice(0)] : rows;
      for (const { keys } of random() < 0.2 ? peers : [pick(peers)]) {
        await storage.put(keys.log(brought), encodeObject(brought.toSorted(compareRows)));
      }
    }
    // Audits race with merges and retention, and must never take their deletions for losses.
    const audited = pick(audits)
      .run(new Set(), signal)
      .catch(() => []);
    const before = [...storage.objects.keys()].filter((key) => key.startsWith("base/")).length;
    await pick(peers)
      .maintenance.turn(signal)
      .catch(() => undefined);
    expect(await audited).toEqual([]);
    done.bases += Math.max(0, [...storage.objects.keys()].filter((key) => key.startsWith("base/")).length - before);
    if (late.length > 0 || step % 10 > 0) continue;
    expect((await takeInventory(storage, { allBases: true })).missing).toEqual([]);
    const { sinceMs = START_MS } = await listContents(storage);
    // The end of a second: what came within one may be one row.
    const ms = Math.floor((sinceMs + random() * (nowMs - sinceMs)) / 1_000) * 1_000 + 999;
    const name = pick(names);
    const found = await readDocument(new ArchiveReader(storage), name, ms);
    const doc = new Y.Doc();
    if (found?.update !== undefined) Y.applyUpdate(doc, found.update);
    expect(found?.update === undefined ? undefined : doc.getText().toString()).toBe(history.at(name, ms));
    done.checked++;
  }
  const { sinceMs, log } = await listContents(storage);
  expect(done.bases).toBeGreaterThan(3);
  expect(done.checked).toBeGreaterThan(10);
  expect(sinceMs).toBeGreaterThan(START_MS);
  expect(log.length).toBeLessThan(250);
});
