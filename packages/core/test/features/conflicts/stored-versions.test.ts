/** Kept versions that are stored without a kind of conflict, and without the ranges for which they were kept. */
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { keptId, keptWrites } from "../../../src/features/lineage/keep.ts";
import { RunningPeer } from "../../../src/peer/peer.ts";
import { startPeer } from "../../peers.ts";
import { MARKDOWN, PLAN, contentOf, edit, offlineUser, removeRoof, typing } from "./outage.ts";

it("[CNF8] a version that only its label marks as late typing is listed and restored", async () => {
  const started = vi.spyOn(RunningPeer.prototype, "start");
  const peer = await startPeer();
  await peer.write("a", PLAN, MARKDOWN);
  const user = await offlineUser(peer);
  user.make(typing(" It leaks."));
  await edit(peer, removeRoof);
  const { writer, store } = started.mock.contexts.at(-1).services.kernel;
  vi.restoreAllMocks();

  const id = keptId(1, "late typing");
  const label = "Edits in blocks that a write had moved or deleted";
  const version = { id, label, fingerprint: "", state: Y.encodeStateAsUpdate(user.doc), origins: [] };
  for (const write of keptWrites(store, { name: "a", incarnation: 1 }, version))
    await writer.merge(write, { by: "peer" }, "a");

  const conflict = { name: "a", kind: "orphaned", version: id, text: expect.stringContaining("It leaks.") };
  expect(await peer.conflicts()).toMatchObject([conflict]);
  await peer.restoreConflict("a", id);
  // The version does not say where its block was, so that goes to the end.
  const restored = "The budget is agreed.\n\nThe kitchen opens in March.\n\nThe roof needs a repair. It leaks.";
  expect([await contentOf(peer), await peer.conflicts()]).toEqual([restored, []]);
});
