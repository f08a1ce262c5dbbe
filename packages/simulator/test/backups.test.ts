/** Peers that are backed up and restored as new ones, in a handful of clusters; `npm run simulate -- --backups 1000` runs many. */
import { expect, test } from "vitest";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { simulateBackups } from "../src/simulate-backups.ts";

const CYCLES = 5;

test.each(seeds(2))(
  "peers restored from random backups join and converge, and only data on no disk is lost: seed %i",
  LONG,
  (seed) => {
    const { counters } = simulateBackups({ seed, cycles: CYCLES });
    expect(counters).toMatchObject({ backups: CYCLES, backupsRestored: CYCLES, rollbacksTold: 0 });
    expect(counters.writes).toBeGreaterThan(100);
  },
);
