/** A stopped peer whose records no other peer has. */
import fs from "node:fs";
import { recordNeighbour } from "../../src/store/damage/damage-mark.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { fileOf, pageIn, pagesOf } from "./sites.ts";

/** Each fills a page of its own. */
export const saleOf = (name) => ({ name, value: { body: `<${name}>`.padEnd(3_000, ".") } });
export const SALES = ["a", "b", "c", "d"].map((name) => saleOf(`sales/${name}`));

export async function stoppedShop(more = async (_peer) => {}, options = {}) {
  const data = temporaryFolder();
  const peer = await startPeer({ data, cluster: "test", ...options });
  for (const sale of SALES) await peer.writeRecords([sale]);
  await more(peer);
  await peer.close();
  recordNeighbour(data);
  return data;
}

export function pageWith(data, text) {
  const bytes = fs.readFileSync(fileOf(data));
  return pagesOf(data, "update_log", "leaf").find((page) => pageIn(bytes, page).includes(`<${text}>`));
}

export const problemOf = (peer, wanted) => peer.status().problems.find(({ part }) => part === wanted)?.detail;
