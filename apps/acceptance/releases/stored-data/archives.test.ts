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
import { settle, startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";

function unpackArchive(bytes) {
  const folder = temporaryFolder();
  for (const [key, content] of deserialize(bytes)) {
    mkdirSync(dirname(join(folder, key)), { recursive: true });
    writeFileSync(join(folder, key), content);
  }
  return pathToFileURL(folder).href;
}

test("[STO38] the previous release has left an archive", () => {
  expect(releasesWith("archive.bin")).toContain(PREVIOUS.version);
});

test.for(releasesWith("archive.bin"))("[STO38] the archive of %s restores from its snapshot", async (release) => {
  const url = unpackArchive(readStored(release, "archive.bin"));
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

/** Each has a snapshot of two documents, and a log that edits one and deletes the other. The first has no manifests. */
test.for(["0.1.0", "0.2.0", "0.3.0", "0.4.0"])("[STO38] the archive of %s restores with its log", async (release) => {
  const url = unpackArchive(readStored(`early/${release}`, "archive.bin"));
  expect((await summarizeArchive(url)).bases).toHaveLength(1);
  expect(await verifyArchive(url)).toMatchObject({ bad: [] });

  const data = temporaryFolder();
  await restoreArchive(url, data, { cluster: "acme" });
  const peer = await startPeer({ data, cluster: "acme" });
  expect(peer.documents({ deleted: true })).toMatchObject([{ name: "gone", state: "deleted" }, { name: "notes" }]);
  expect(await peer.read("notes", { format: "text", root: "body" })).toMatchObject({ content: "Monday and Tuesday" });
});

/** Two sites have shared the archive. They found three conflicts in two records when their outage ended. */
test("[STO38] [CNF1701] the conflicts in an archive of 0.4.0 keep their times", async () => {
  const data = temporaryFolder();
  await restoreArchive(unpackArchive(readStored("early/0.4.0", "conflicts-archive.bin")), data, { cluster: "acme" });
  const peer = await startPeer({ data, cluster: "acme" });
  await settle(peer);
  expect(await peer.conflicts()).toMatchObject([
    { kind: "overwritten", text: "failed", at: new Date("2027-01-10T01:50:09.385Z") },
    { kind: "orphaned", text: "runs hot", at: new Date("2027-01-10T01:50:09.385Z") },
    { kind: "deleted", text: "still in use", at: new Date("2027-01-10T01:50:09.408Z") },
  ]);
});
