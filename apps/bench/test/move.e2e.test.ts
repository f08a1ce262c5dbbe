/** A few tabs move from another server while they type. The measured one is a command: `npm run bench -- move`. */
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { runMove } from "../src/faults/move/move.ts";
import { endAllProcesses } from "../src/servers/processes.ts";

const SERVERS = [
  {
    name: "@y/websocket-server",
    dialect: "y-websocket",
    script: fileURLToPath(new URL("server.js", import.meta.resolve("@y/websocket-server/utils"))),
  },
  {
    name: "Hocuspocus",
    dialect: "hocuspocus",
    script: fileURLToPath(new URL("stand-in/hocuspocus.ts", import.meta.url)),
  },
] as const;

afterAll(endAllProcesses);

test.each(SERVERS)("[BRI1, BRI2, BRI3] tabs move from $name, and lose no character", async (server) => {
  // With pauses, in which the bridge finds both sides equal.
  const options = { tabs: 12, documents: 4, paceMs: 1_200, stepSeconds: 2, untilUnused: false };
  const report = await runMove(server, options);
  expect(report).toMatchObject({ lost: 0, doubled: 0, alive: 12, seeing: 12 });
  // Every tab typed at every step, and the others had it.
  for (const { waits } of report.steps) expect(waits.length).toBeGreaterThanOrEqual(24);
});
