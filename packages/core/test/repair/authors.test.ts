/** A repair that loses author records, but not the edits that they are about. */
import fs from "node:fs";
import { expect, test } from "vitest";
import { readAttributions } from "../../src/features/authors/authorship.ts";
import { recordNeighbour } from "../../src/store/damage/damage-mark.ts";
import { withSnapshot } from "../../src/store/connections/snapshots.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { fileOf, overwrite, PAGE_BYTES, pageIn, pagesOf } from "./sites.ts";

const TEXT = { format: "text", root: "text" } as const;
/** Its row fits into one page, and leaves no space there for the row of its author record. */
const LONG_TEXT = "x".repeat(PAGE_BYTES - 150);
const NAMES = ["unrecorded", "recorded", "damaged"];

async function stoppedPeer() {
  const data = temporaryFolder();
  const before = await startPeer({ data });
  await before.write("unrecorded", "one", { ...TEXT, principal: "ann" });
  await before.close();
  const first = await startPeer({ data, authors: true });
  await first.write("recorded", "two", { ...TEXT, principal: "bob" });
  await first.close();
  const second = await startPeer({ data, authors: true });
  await second.write("damaged", LONG_TEXT, { ...TEXT, principal: "cyd" });
  await second.close();
  recordNeighbour(data);
  return data;
}

function pagesWith(data, tree, text) {
  const bytes = fs.readFileSync(fileOf(data));
  return pagesOf(data, tree).filter((page) => pageIn(bytes, page).includes(text));
}

test.each([
  ["its row", []],
  ["its row and the position of the recording", ["meta"]],
])("[WHO3] a repair records an author again after the loss of %s", async (_title, trees) => {
  const data = await stoppedPeer();
  const recordsOf = (name) => withSnapshot(data, (store) => readAttributions(store, name));
  const records = NAMES.map(recordsOf);
  const pages = pagesWith(data, "update_log", '"cyd"]');
  expect(pages).toHaveLength(1);
  overwrite(data, [...pages, ...trees.flatMap((tree) => pagesOf(data, tree))]);
  await (await startPeer({ data, authors: true })).close();

  // Without the option, a peer shows only what the ledgers have.
  const peer = await startPeer({ data });
  const runsOf = async (name) => (await peer.authors(name)).runs.map(({ text, by }) => [text, by]);
  expect(await Promise.all(NAMES.map(runsOf))).toEqual([[["one", undefined]], [["two", "bob"]], [[LONG_TEXT, "cyd"]]]);
  expect(NAMES.map(recordsOf)).toEqual(records);
});
