/** A database that has lost changes whose events a consumer has already delivered. */
import fs from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startPeer, temporaryFolder } from "../peers.ts";
import { copyFolder } from "./sites.ts";

const TEXT = { format: "text" } as const;
const CURSOR_FILE = "consumer-index.json";

test.each([
  ["the last start", true],
  ["only the last changes", false],
])("[HOOK91] an undone change is reported with a new id, if the database has lost %s", async (_title, losesStart) => {
  const seen = new Set();
  /** Returns the events that a receiver acts on, if it drops the ids that it has seen. */
  const eventsAfter = async (data, change = async (_peer) => {}) => {
    const peer = await startPeer({ data });
    const events: string[] = [];
    await change(peer);
    const handle = ({ id, name, type }) => {
      if (!seen.has(id)) events.push(`${name} ${type}`);
      seen.add(id);
    };
    await (await peer.consume("index", handle, { debounceMs: 0 })).flush();
    await peer.close();
    return events.sort((left, right) => left.localeCompare(right));
  };
  const data = temporaryFolder();
  await eventsAfter(data, async (peer) => {
    for (const name of ["deleted", "edited", "unchanged"]) await peer.write(name, "one", TEXT);
  });
  let earlier = losesStart ? copyFolder(data) : undefined;
  const undone = await eventsAfter(data, async (peer) => {
    earlier ??= copyFolder(data);
    await peer.delete("deleted");
    await peer.write("edited", "two", { ...TEXT, overwrite: true });
  });
  expect(undone).toEqual(["deleted document.deleted", "edited document.updated"]);

  fs.copyFileSync(join(data, CURSOR_FILE), join(earlier, CURSOR_FILE));
  expect(await eventsAfter(earlier)).toEqual(["deleted document.updated", "edited document.updated"]);
  expect(await eventsAfter(earlier)).toEqual([]);
});
