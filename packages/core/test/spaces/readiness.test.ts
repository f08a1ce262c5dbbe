/** Readiness while spaces are added, and the set that a folder held before it had spaces. */
import { expect, it } from "vitest";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { ask, isLinked, put, stateOf } from "./hosts.ts";

const isReady = async (peer, path = "/readyz") => (await ask(peer.url, "GET", path)).status === 200;

it("[SPC14] /NAME/readyz is ready only for a hosted space", async () => {
  const host = await startPeer({ keepUnlisted: true, spaces: { here: {}, there: "away" } });
  const paths = ["/here/readyz", "/readyz?space=_unlisted", "/there/readyz", "/typo/readyz", "/readyz?space=typo"];
  expect(await Promise.all(paths.map((path) => isReady(host, path)))).toEqual([true, true, false, false, false]);
});

it.each([
  ["has no spaces", {}, true],
  ["has no spaces", {}, false],
  ["hosts other spaces", { spaces: { old: {} } }, false],
])("[SPC14] a new space does not stall a rolling upgrade while a peer %s (%#)", async (_, before, keepUnlisted) => {
  const last = await startPeer({ cluster: "acme", ...before });
  const options = { cluster: "acme", keepUnlisted, catchUp: true, limits: { catchUpMs: 200 }, spaces: { shop: {} } };
  const first = await startPeer({ ...options, peers: [last.url] });
  await until(() => isReady(first));
  const second = await startPeer({ ...options, peers: [first.url, last.url] });
  await until(() => isLinked(second.space("shop")));
  await until(() => isReady(second));
  expect([stateOf(second, "shop"), await isReady(second, "/shop/readyz")]).toEqual(["joining", false]);
});

it("[SPC6] a set that never had a document keeps no unlisted names, unless it is told to", async () => {
  const data = temporaryFolder();
  await (await startPeer({ data })).close();
  const host = await startPeer({ data, spaces: { shop: {} } });
  await expect(put(host, "shpo/a", "typo")).rejects.toMatchObject({ code: "YARROW_SPACE_UNKNOWN" });
  expect((await host.verify()).spaces).toMatchObject([{ name: "shop" }]);
  await host.close();

  const keeping = await startPeer({ data, keepUnlisted: true, spaces: { shop: {} } });
  await put(keeping, "notes/a", "gone");
  await keeping.delete("notes/a");
  await keeping.close();
  // Other peers may still need the deletion.
  const later = await startPeer({ data, spaces: { shop: {} } });
  expect(later.space("_unlisted").status().documents.deleted).toBe(1);
});
