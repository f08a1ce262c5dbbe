import Database from "better-sqlite3";
import { expect, it, vi } from "vitest";
import { Finisher } from "../../../src/features/lineage/finisher.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { databaseOf } from "../../backup/backup-folder.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";
import { append } from "../versions/helpers.ts";

it("a peer without a stored position examines only the deletions that have history or records", async () => {
  const data = temporaryFolder();
  const boots = vi.spyOn(SqliteStore.prototype, "recordBoot");
  const peer = await startPeer({ data });
  const [store] = boots.mock.contexts;
  for (const name of ["expired", "renamed", "recent"]) await append(peer, name, "text");
  await peer.delete("expired");
  await peer.rename("renamed", "target");
  let expired = 0;
  await until(() => (expired += store.transaction(() => store.sweepDead(Number.MAX_SAFE_INTEGER, 10))) >= 2);
  await peer.delete("recent");
  await peer.close();
  const database = new Database(databaseOf(data));
  database.exec("DELETE FROM meta WHERE key = 'lineage_through'").close();

  const handle = vi.spyOn(Finisher.prototype, "handle");
  const names = (): string[] => handle.mock.calls.map(([name]) => name);
  await startPeer({ data });
  await until(() => names().includes("recent"));
  expect(names()).toContain("renamed");
  expect(names()).not.toContain("expired");
});
