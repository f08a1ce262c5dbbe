/** Opens the databases, backups and exports that earlier releases have written with `write/main.mjs`. */
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { isSince, releasesWith, unpackStored } from "./stored.ts";
import { PREVIOUS } from "../releases.ts";
import { sweep } from "@yarrow/testing/rounds";
import { restoreBackup } from "@yarrow/core";
import { settle, startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { say } from "@yarrow/peer/test/helpers/say.ts";

/** The stored updates must stay within the history window, or there would be nothing to search. */
const CENTURY_MS = 100 * 365 * 86_400_000;
const SOURCES = {
  "office.db": (release, data) => unpackStored(release, "office.db", join(data, "yarrow.db")),
  "office.backup": (release, data) =>
    restoreBackup(unpackStored(release, "office.backup", join(temporaryFolder(), "backup")), data),
  async "office.jsonl"(release, data) {
    await using _peer = await startPeer({ data, cluster: "corpus", authors: true });
    const file = unpackStored(release, "office.jsonl", join(temporaryFolder(), "office.jsonl"));
    expect(await say(["import", file, "--data", data])).toMatchObject({ code: 0 });
  },
};
const CASES = Object.keys(SOURCES).flatMap((file) => releasesWith(file).map((release) => [file, release]));

test("[STO38] the previous release has left its stored data", () => {
  expect(releasesWith("office.db")).toContain(PREVIOUS.version);
});

test.for(sweep(CASES))("[STO38] %s of %s opens with all that belongs to its documents", async ([file, release]) => {
  const data = temporaryFolder();
  await SOURCES[file](release, data);
  const peer = await startPeer({ data, cluster: "corpus", authors: true });
  expect(await Array.fromAsync(peer.records({ prefix: "orders/" }))).toHaveLength(6);
  // An export does not say where a document has gone.
  if (file !== "office.jsonl") expect(await peer.renamedTo("orders/renamed")).toMatchObject({ to: "orders/renamed-2" });
  expect(peer.documents({ prefix: "notes/", deleted: true })).toMatchObject([{ state: "alive" }, { state: "deleted" }]);
  expect(await peer.read("notes/edited", { format: "text" })).toMatchObject({ content: "Monday" });
  expect(await peer.versions("notes/edited")).toMatchObject([{ label: "first" }]);
  expect(await text(await peer.readFile("notes/edited", "plan"))).toBe("plan");
  if (isSince("0.9.0", release)) {
    expect((await peer.record("south/card")).value).toEqual({ title: "Ada", phone: "1" });
    expect(await text(await peer.readFile("south/card", "scan"))).toBe("scan");
  }

  const conflicts = await peer.conflicts();
  expect(conflicts).toMatchObject([
    { name: "ended", kind: "deleted", by: "bob" },
    { name: "price", kind: "overwritten", by: "bob" },
  ]);
  for (const { name, id } of conflicts) await peer.restoreConflict(name, id);
  expect((await peer.record("ended")).value).toEqual({ note: "late" });
  expect((await peer.record("price")).value).toEqual({ cents: 3, box: { size: 1 } });
});

test.for(releasesWith("standby.db"))(
  "[STO38] a standby of %s is promoted without listing old races",
  async (release) => {
    const data = temporaryFolder();
    unpackStored(release, "standby.db", join(data, "yarrow.db"));
    const peer = await startPeer({ data, cluster: "corpus", role: "follower", historyMs: CENTURY_MS });
    await peer.setRole("writer");
    await settle(peer);
    expect((await peer.record("board")).value).toEqual({ owner: expect.stringContaining("editor") });
    expect(await peer.conflicts()).toEqual([]);
  },
);
