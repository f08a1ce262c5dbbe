/** A collection at its limit. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { RECORDS_MAX } from "../../src/wire/collection-limits.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { authorize, fill, loadPumps, openPumps, put, shown } from "./collections.ts";

it("[COL4] refuses a prefix with too many records, until it has fewer", LONG, async () => {
  const peer = await startPeer({ authorize, query: false });
  await fill(peer, RECORDS_MAX + 1, { a: 1 });
  const { pumps } = openPumps([peer]);
  await until(() => pumps.state.connection === "refused");
  expect(pumps.state.error).toMatchObject({ code: "too-large", message: expect.stringContaining("at most 50000") });
  expect(peer.status().problems).toMatchObject([{ part: "collection", detail: expect.stringContaining("more than") }]);
  const all = openPumps([peer], { where: { a: 1 } }).pumps;
  await until(() => all.state.connection === "refused");
  expect(all.state.error).toMatchObject({ code: "too-large", message: expect.stringContaining("that match") });
  all.close();
  await put(peer, "pumps/0", { a: 2 });
  expect(shown((await loadPumps([peer], { where: { a: 2 } })).pumps)).toEqual({ 0: { a: 2 } });
  await peer.delete("pumps/0");
  await until(() => pumps.state.loaded);
  expect(pumps.state.records).toHaveLength(RECORDS_MAX);
  await expect(pumps.patch("pumps/new", {})).rejects.toMatchObject({ code: "too-large" });
});
