/** A list without `limit` is a plain array, so it must have every document or fail. */
import { expect, it } from "vitest";
import { DOCUMENTS_PAGE_MAX } from "../../src/base/limits.ts";
import { listWhole, listWholeAsync } from "../../src/scopes/list-pages.ts";
import { startPeer } from "../peers.ts";

it.each([{}, { spaces: { one: {}, two: {} } }])(
  "[OPT5] a peer with %j lists all documents, also in the past",
  async (options) => {
    const peer = await startPeer(options);
    for (const prefix of ["one/", "two/"])
      await peer.writeRecords(Array.from({ length: 125 }, (_, at) => ({ name: prefix + at, value: {} })));
    for (const source of [peer, peer.at(Date.now())]) {
      expect(await source.documents()).toHaveLength(250);
      expect(await source.documents({ prefix: "one/" })).toHaveLength(125);
      expect(await source.documents({ limit: 130 })).toHaveLength(130);
    }
  },
);

it("[OPT5] a list that exceeds the largest page fails, unless it has a limit", async () => {
  const rows = Array.from({ length: DOCUMENTS_PAGE_MAX + 1 }, (_, at) => ({ name: String(at).padStart(5, "0") }));
  const page = ({ after = "", limit }) => rows.filter(({ name }) => name > after).slice(0, limit);
  const lists = [
    async (options) => listWhole(options, page),
    (options) => listWholeAsync(options, async (one) => page(one)),
  ];
  for (const list of lists) {
    await expect(list({})).rejects.toMatchObject({
      code: "YARROW_CONFIG_INVALID",
      hint: expect.stringContaining("limit"),
    });
    expect(await list({ after: "00000" })).toHaveLength(DOCUMENTS_PAGE_MAX);
    expect(await list({ limit: 3 })).toHaveLength(3);
  }
});
