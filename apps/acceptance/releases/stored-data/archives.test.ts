/** Restores the archives that earlier releases have written with `write/archive.mjs`. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { deserialize } from "node:v8";
import { expect, test } from "vitest";
import { PREVIOUS } from "../releases.ts";
import { readStored, releasesWith } from "./stored.ts";
import { restoreArchive, summarizeArchive, verifyArchive } from "@yarrow/core";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";

function unpackArchive(release) {
  const folder = temporaryFolder();
  for (const [key, bytes] of deserialize(readStored(release, "archive.bin"))) {
    mkdirSync(dirname(join(folder, key)), { recursive: true });
    writeFileSync(join(folder, key), bytes);
  }
  return pathToFileURL(folder).href;
}

test("[STO38] the previous release has left an archive", () => {
  expect(releasesWith("archive.bin")).toContain(PREVIOUS.version);
});

test.for(releasesWith("archive.bin"))("[STO38] the archive of %s restores from a trimmed snapshot", async (release) => {
  const url = unpackArchive(release);
  expect((await summarizeArchive(url)).bases).toHaveLength(1);
  expect(await verifyArchive(url)).toMatchObject({ bad: [] });

  const data = temporaryFolder();
  await restoreArchive(url, data, { cluster: "corpus" });
  const peer = await startPeer({ data, cluster: "corpus" });
  expect((await peer.record("door")).value).toEqual({ code: "current", floor: 2 });
  expect(await peer.read("notes", { format: "text" })).toMatchObject({ content: "Tuesday" });
  const [{ id }] = await peer.versions("notes");
  expect(await peer.read("notes", { format: "text", version: id })).toMatchObject({ content: "Monday" });
  expect(await text(await peer.readFile("notes", "plan"))).toBe("plan");
});
