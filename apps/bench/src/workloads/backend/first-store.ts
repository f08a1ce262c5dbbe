/** How long an edit takes to reach its row while a peer's first start with `store` works through the existing documents. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { createPeer } from "@yarrow/core";
import type { Load, Peer, Store } from "@yarrow/core";
import type { Progress } from "../../output/progress.ts";
import type { Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { median } from "../../measuring/statistics.ts";
import { atMost } from "./backend.ts";

export interface FirstStoreOptions {
  readonly documents: number;
  /** The time that the database takes for each statement. */
  readonly latencyMs: number;
  readonly progress: Progress;
}

interface Delays {
  readonly editMs: number;
  readonly flushMs: number;
}

const RATIO_MAX = 2;
const USUAL_EDITS = 5;
const BATCH_RECORDS = 500;
const SCAN_MS_MAX = 1_800_000;
/** The edits step through the documents by this prime, so that they fall on both sides of the scan. */
const STRIDE = 7_919;

export async function runFirstStore({ documents, latencyMs, progress }: FirstStoreOptions): Promise<Result> {
  await using scratch = await makeScratch("first-store");
  const data = scratch.inside("peer");
  const names = Array.from({ length: documents }, (_, index) => `pages/${index}`);
  progress.say(`writing ${documents} documents`);
  await fill(data, names);

  const table = new Table(latencyMs);
  await using peer = await createPeer({ data, durability: "normal", load: table.load, store: table.store });
  let edits = 0;
  const editNext = (): Promise<Delays> => measure(peer, table, names[(++edits * STRIDE) % documents]!, `user-${edits}`);
  const startedAt = performance.now();
  const during: Delays[] = [];
  do {
    const delays = await editNext();
    during.push(delays);
    progress.say(`${table.size} documents are stored, and the last edit took ${Math.round(delays.editMs)} ms`);
    assert(performance.now() - startedAt < SCAN_MS_MAX, "the scan has not ended");
  } while (table.size < documents);
  const scanSeconds = Math.round((performance.now() - startedAt) / 1_000);
  const usual: Delays[] = [];
  while (usual.length < USUAL_EDITS) usual.push(await editNext());

  const ratio = Math.max(...during.map(({ editMs }) => editMs)) / median(usual.map(({ editMs }) => editMs));
  const head = ["when", "edits", "median", "slowest", "median with a flush", "slowest with a flush"];
  const rows = [rowOf("during the scan", during), rowOf("afterwards", usual)];
  return {
    workload: "first-store",
    summary: `a first start with the store hook on ${documents} documents, which were stored in ${scanSeconds} s`,
    notes: [],
    options: { documents, latencyMs },
    tables: [{ title: "From an edit to its row, in ms", head, rows }],
    checks: [atMost("the slowest edit during the scan", ratio, RATIO_MAX, "times the usual delay")],
  };
}

async function fill(data: string, names: readonly string[]): Promise<void> {
  await using peer = await createPeer({ data, durability: "normal" });
  for (let from = 0; from < names.length; from += BATCH_RECORDS)
    await peer.writeRecords(names.slice(from, from + BATCH_RECORDS).map((name) => ({ name, value: { title: name } })));
}

async function measure(peer: Peer, table: Table, name: string, user: string): Promise<Delays> {
  const options = { format: "text", root: "notes", append: true } as const;
  const stored = table.storeBy(user);
  await peer.write(name, "a", { ...options, principal: user });
  const editedAt = performance.now();
  await stored;
  const editMs = performance.now() - editedAt;
  await peer.write(name, "b", options);
  const flushedAt = performance.now();
  await peer.flush(name, { timeoutMs: SCAN_MS_MAX });
  return { editMs, flushMs: performance.now() - flushedAt };
}

function rowOf(when: string, delays: readonly Delays[]): (string | number)[] {
  const edits = delays.map(({ editMs }) => editMs);
  const flushes = delays.map(({ flushMs }) => flushMs);
  return [when, delays.length, median(edits), Math.max(...edits), median(flushes), Math.max(...flushes)];
}

/** The application's table, in memory. Each document begins with an empty row. */
class Table {
  readonly #latencyMs: number;
  readonly #rows = new Map<string, { readonly revision: number; readonly content: Uint8Array }>();
  readonly #awaited = new Map<string, () => void>();

  constructor(latencyMs: number) {
    this.#latencyMs = latencyMs;
  }

  get size(): number {
    return this.#rows.size;
  }

  readonly load: Load = async ({ name }) => {
    await sleep(this.#latencyMs);
    const row = this.#rows.get(name);
    return row === undefined ? { format: "empty", revision: 0 } : { format: "update", ...row };
  };

  readonly store: Store = async (request) => {
    assert(request.type === "document.store");
    await sleep(this.#latencyMs);
    const revision = this.#rows.get(request.name)?.revision ?? 0;
    if (revision !== request.revision) return undefined;
    this.#rows.set(request.name, { revision: revision + 1, content: request.update });
    for (const user of request.editors) this.#awaited.get(user)?.();
    return { revision: revision + 1 };
  };

  /** Resolves when a row has this user's edit. */
  storeBy(user: string): Promise<void> {
    return new Promise((resolve) => this.#awaited.set(user, resolve));
  }
}
