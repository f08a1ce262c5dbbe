/** Lists that are sorted without case and accents. */
import { expect, it } from "vitest";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { Random } from "@yarrow/core/test/faults/random.ts";
import { get } from "@yarrow/core/test/features/records/requests.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { authorize, loadPumps, put } from "./collections.ts";

const PIECES = [
  ...["a", "A", "á", "A\u0301", "æ", "AE", "ß", "ss", "İ", "ı", "Z", "Ø", "ς", "Σ", "Ё", "й", "’", " ", "_", "1"],
  ...["\u0301", "東", "\uffff", "😀", "𐐀"],
];
/** It is longer than the part of a value that an index and a cursor keep, but only before or only after folding. */
const LONG_STARTS = ["É".repeat(200), "e".repeat(200), "ß".repeat(130), "S".repeat(260)];

function randomField(random: Random): unknown {
  if (random.chance(0.1)) return random.pick([null, true, 2, 10, ["A"]]);
  const piece = (): string =>
    random.chance(0.8) ? random.pick(PIECES) : String.fromCharCode(random.between(0x20, 0x2020));
  const start = random.chance(0.15) ? random.pick(LONG_STARTS) : "";
  return start + Array.from({ length: random.between(0, 3) }, piece).join("");
}

async function readPages(url: string, query: object): Promise<unknown[]> {
  const records = [];
  for (let after = ""; after !== null;) {
    const page = (await get(url, { prefix: "pumps/", fold: true, ...query, after })).json;
    records.push(...page.records);
    after = page.next;
  }
  return records;
}

it.each(seeds(4))(
  "[COL95] random names sort as in a peer's pages, also after changes (seed %i)",
  LONG,
  async (seed) => {
    const random = new Random(seed);
    const peer = await startPeer({ authorize, foldedIndexes: ["indexed"] });
    const randomValue = (): object => {
      const field = randomField(random);
      return { indexed: field, scanned: field };
    };
    const names = Array.from({ length: 120 }, (_, at) => `pumps/${random.pick(["a", "B", "😀", "\uffff"])}${at}`);
    await peer.writeRecords(names.map((name) => ({ name, value: randomValue() })));
    const { client, pumps } = await loadPumps([peer]);
    const sorts = ["indexed", "-indexed", "scanned", "-scanned"];
    const lists = new Map(sorts.map((sort) => [sort, collection(client, "pumps/", { sort, fold: true })]));
    for (const changes of [0, 10]) {
      await Promise.all(Array.from({ length: changes }, () => pumps.patch(random.pick(names), randomValue())));
      await pumps.saved();
      for (const [sort, list] of lists)
        expect(list.state.records, sort).toEqual(await readPages(peer.url!, { sort, limit: random.between(2, 15) }));
    }
    const plain = collection(client, "pumps/", { sort: "indexed" });
    expect(plain.state.records).not.toEqual(lists.get("indexed")!.state.records);
  },
);

it("[COL95] an invalid fold, or one without sort, is refused", async () => {
  const peer = await startPeer({ authorize });
  await Promise.all(["c", "B", "a"].map((name, at) => put(peer, `pumps/${at}`, { name })));
  const { client } = await loadPumps([peer]);
  const orderOf = (options) => collection(client, "pumps/", options).state.records.map(({ value }) => value.name);
  expect(orderOf({ sort: "name", fold: true })).toEqual(["a", "B", "c"]);
  expect(() => orderOf({ sort: "name", fold: "yes" })).toThrow("true or false");
  expect(() => orderOf({ fold: true })).toThrow("needs sort");
});
