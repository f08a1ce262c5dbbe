/** Helpers that let a document age by minutes without waiting for them. */
import { onTestFinished, vi } from "vitest";
import { MINUTE_MS } from "../../../src/features/authors/attributions.ts";
import { readAttributions } from "../../../src/features/authors/authorship.ts";
import { withSnapshot } from "../../../src/store/connections/snapshots.ts";

/** Long names fill a ledger in few minutes. */
export const [ANN, BOB] = ["ann", "bob"].map((name) => name.padEnd(240, "."));

/** Returns a function that moves the date forward by a minute. */
export function movableDate() {
  const realNow = Date.now;
  let skippedMs = 0;
  const spy = vi.spyOn(Date, "now").mockImplementation(() => realNow() + skippedMs);
  onTestFinished(() => spy.mockRestore());
  return () => void (skippedMs += MINUTE_MS);
}

export async function editEachMinute(note, minutes, nextMinute, change) {
  for (let minute = 0; minute < minutes; minute++) {
    change(note.doc, minute);
    await note.saved();
    nextMinute();
  }
}

export const recordsOf = (folder, name) => withSnapshot(folder, (store) => readAttributions(store, name));
