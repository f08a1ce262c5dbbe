import { expect, it, vi } from "vitest";
import { isSmallPlan } from "../../../src/features/lineage/plan-size.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { startPeer } from "../../peers.ts";
import { append } from "../versions/helpers.ts";

it("a plan is small unless the ended document or one of its new names is large", async () => {
  const boots = vi.spyOn(SqliteStore.prototype, "recordBoot");
  const peer = await startPeer();
  const [store] = boots.mock.contexts;
  const large = "x".repeat(100_000);
  await append(peer, "deleted", large);
  await peer.delete("deleted");
  await append(peer, "a", "text");
  for (const [from, to] of ["ab", "bc"]) await peer.rename(from, to);
  expect([isSmallPlan(store, "a"), isSmallPlan(store, "deleted")]).toEqual([true, false]);
  await append(peer, "c", large);
  expect(isSmallPlan(store, "a")).toBe(false);
});
