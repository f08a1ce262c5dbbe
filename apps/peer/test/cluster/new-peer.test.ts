/** What commands say to a peer that cannot complete its initial sync, and how the operator ends its wait. */
import { expect, test } from "vitest";
import { startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { say } from "../helpers/say.ts";

const CUT_OFF = { cluster: "notes", peers: ["ws://127.0.0.1:1"] };
const SKIP = expect.stringContaining("yarrow link skip-sync");

test.each([undefined, { shop: {}, wiki: {} }])(
  "[FIL4, FIL10] commands name the one that ends the wait (spaces: %o)",
  async (spaces) => {
    const data = temporaryFolder();
    await startPeer({ ...CUT_OFF, data, spaces });
    const yarrow = (...words: string[]) => say([...words, "--data", data]);
    expect(await yarrow("show", "shop/menu")).toMatchObject({ code: 1, stderr: SKIP });
    expect(await yarrow("status")).toMatchObject({ stdout: SKIP });

    expect(JSON.parse((await yarrow("link", "skip-sync", "--json")).stdout)).toMatchObject({ skipped: true });
    for (const name of ["shop/menu", "wiki/home"])
      expect(await yarrow("append", name, "tea")).toMatchObject({ code: 0 });
    expect(JSON.parse((await yarrow("link", "skip-sync", "--json")).stdout)).toMatchObject({ skipped: false });
  },
);

test("[FIL7] wait --equal fails while equal peers have not completed their initial sync", async () => {
  const data = temporaryFolder();
  const shop = await startPeer({ ...CUT_OFF, data });
  const till = await startPeer({ ...CUT_OFF, peers: [shop.url!] });
  for (const peer of [shop, till]) await peer.skipInitialSync();
  await until(() => shop.status().links.some(({ equal }) => equal));
  expect(await say(["wait", "--links", "1", "--data", data])).toMatchObject({ code: 0 });
  expect(await say(["wait", "--equal", "--timeout", "1ms", "--data", data])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("the initial sync is not complete"),
  });
});
