/** Copied and restored data folders, with real peers. */
import { afterAll, expect, test } from "vitest";
import { runFolders } from "../src/faults/folders.ts";
import { endAllProcesses } from "../src/servers/processes.ts";

afterAll(endAllProcesses);

test("a copied folder joins next to the original, and a rolled-back folder recovers the edits it had sent", async () => {
  const result = await runFolders({ documents: 8 });
  expect(result.checks.filter((check) => !check.good)).toEqual([]);
});
