/** Both procedures of the guide, with real peers and a few stock clients. `npm run bench` measures them. */
import { afterAll, expect, test } from "vitest";
import { runMoveSpace } from "../src/faults/move-space/move-space.ts";
import { runSplit } from "../src/faults/move-space/split.ts";
import { endAllProcesses } from "../src/servers/processes.ts";

afterAll(endAllProcesses);

test("[MOV7] a space moves to another group while tabs type, and no character is lost or duplicated", async () => {
  const report = await runMoveSpace({ tabs: 8, documents: 4, peers: 2, paceMs: 100, stepSeconds: 0.5 });
  expect(report).toMatchObject({ lost: 0, doubled: 0, alive: 8 });
  expect(report.waitsMs).toHaveLength(report.characters);
});

test("[MOV8] a prefix is split into a space while tabs type, and deleted documents stay deleted", async () => {
  const report = await runSplit({ documents: 250, tabs: 4, peers: 2 });
  expect(report).toMatchObject({ lost: 0, doubled: 0, alive: 4, missing: 0, back: 0 });
  expect(report.waitsMs).toHaveLength(report.characters);
});
