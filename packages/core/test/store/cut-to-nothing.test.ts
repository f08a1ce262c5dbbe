import { rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { countDocuments } from "../../src/backup/export-documents.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

it("a database of no bytes is warned of, and neither a new nor a whole one", async () => {
  const data = temporaryFolder();
  const warningsOfAStart = async () => {
    const lines = [];
    await (await startPeer({ data, log: (line) => void lines.push(line) })).close();
    return lines.filter(({ level, message }) => level === "warn" && message.includes("yarrow.db is empty")).length;
  };
  expect([await warningsOfAStart(), await warningsOfAStart()]).toEqual([0, 0]);
  truncateSync(join(data, "yarrow.db"));
  expect(() => countDocuments(data)).toThrow("is empty, possibly after a failed copy");
  await expect(startPeer({ data })).rejects.toMatchObject({ code: "YARROW_STORE_CORRUPT" });
  // Without this file, nothing shows that the folder has had documents.
  rmSync(join(data, "meta-copy"));
  expect(await warningsOfAStart()).toBe(1);
});
