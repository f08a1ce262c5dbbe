/** A writer that sends keystrokes at a fixed rate. */
import type { LoadClient } from "./load-client.ts";
import { pause } from "../waiting.ts";

/** Paces by the clock and catches up after a late timer, so that the average rate holds. */
export async function writePaced(client: LoadClient, rate: number, seconds: number): Promise<void> {
  const total = Math.round(rate * seconds);
  const startedAt = performance.now();
  for (let count = 0; count < total;) {
    const due = Math.min(total, Math.floor(((performance.now() - startedAt) / 1_000) * rate) + 1);
    for (; count < due; count++) client.strike(1);
    await pause(1_000 / rate);
  }
}
