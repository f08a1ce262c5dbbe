/** `peer.verify()` with a site that is away. */
import { expect, it } from "vitest";
import { settle, startPeer } from "../peers.ts";

it.each([{}, { spaces: { north: {} } }])("verify names a site that it could not compare: %j", async (options) => {
  const office = await startPeer(options);
  const shop = await startPeer({ ...options, name: "shop", peers: [office.url] });
  const { peerId } = options.spaces === undefined ? shop : shop.space("north");
  await settle(office, shop);
  expect(await office.verify()).toMatchObject({ equal: true, peers: [{ peerId }], missing: [] });
  await shop.pauseLinks(true);
  await settle(office, shop);
  expect(await office.verify()).toMatchObject({ equal: true, peers: [], missing: [{ peerId, name: "shop" }] });
  expect(await shop.verify()).toMatchObject({ missing: [{ url: expect.any(String), reason: "the link is paused" }] });
});
