/** After `settled`, nothing appears later. Each seed has five outages. `TEST_ALL=1 OUTAGE_SEEDS=N` runs N seeds. */
import { join } from "node:path";
import Database from "better-sqlite3";
import { create, oneOf } from "lib0/prng";
import { expect, it } from "vitest";
import { seeds } from "@yarrow/testing/rounds";
import { PROJECTION_FILE } from "../../src/features/query/projection-schema.ts";
import { schedulerOf } from "../delays.ts";
import { settle, startPeer, temporaryFolder } from "../peers.ts";

const OUTAGES = 5;
const NAMES = ["a", "b", "c"];
/** Longer than every pause of the background work. */
const LATER_MS = 60_000;
const SEEDS = seeds(Number(process.env["OUTAGE_SEEDS"] ?? 4));

/** Three sites in a mesh or a chain, of which the last may be a follower. */
async function startSites(seed) {
  const sites = [];
  for (const role of ["writer", "writer", seed % 3 === 0 ? "follower" : "writer"]) {
    const [data, events] = [temporaryFolder(), []];
    const links = {
      peers: sites.slice(-1).map(({ peer }) => peer.url),
      discovery: seed % 2 === 1,
      metered: seed % 4 === 0,
    };
    const peer = await startPeer({ ...links, data, role, durability: "normal", authors: true, query: true });
    peer.on("conflict", ({ id }) => events.push(id));
    await peer.consume("index", ({ id }) => events.push(id));
    sites.push({ peer, data, events });
  }
  return sites;
}

async function change(peer, random, newName) {
  const existing = peer.documents().map(({ name }) => name);
  const [name, principal] = [oneOf(random, [...NAMES, ...existing]), oneOf(random, ["ann", "bob"])];
  const value = oneOf(random, [1, 2, 3, null]);
  const kind = oneOf(random, [
    "field",
    "field",
    "object",
    "text",
    ...(existing.includes(name) ? ["rename", "delete"] : []),
  ]);
  if (kind === "rename") return peer.rename(name, newName);
  if (kind === "delete") return peer.delete(name);
  if (kind === "text")
    return peer.write(name, `word ${value}`, { format: "text", root: "body", principal, overwrite: true });
  const patch = kind === "field" ? { value } : { part: value && { value } };
  return peer.write(name, patch, { format: "merge-patch", root: "data", shared: true, principal });
}

/** Reads only what makes no background work run. The root covers the records of authors and conflicts. */
function observe({ peer, data, events }) {
  const { root, conflicts } = peer.status();
  const projection = new Database(join(data, PROJECTION_FILE), { readonly: true });
  const rows = projection.prepare("SELECT name, fingerprint FROM documents ORDER BY name").all();
  projection.close();
  return { root, conflicts, rows, events: [...events] };
}

it.each(SEEDS)("[API81] no conflict, author, event or SQL row appears after settled (seed %i)", async (seed) => {
  const random = create(seed);
  const sites = await startSites(seed);
  const peers = sites.map(({ peer }) => peer);
  const writers = peers.filter(({ role }) => role === "writer");
  await settle(...peers);
  for (let outage = 0; outage < OUTAGES; outage++) {
    const cut = oneOf(random, writers);
    // One writer on each side, so that no deletion arrives between choosing a document and renaming it.
    const other = oneOf(
      random,
      writers.filter((peer) => peer !== cut),
    );
    await cut.pauseLinks(true);
    for (let step = 0; step < 8; step++) await change(oneOf(random, [cut, other]), random, `moved/${outage}/${step}`);
    await cut.pauseLinks(false);
    await settle(...peers);
    const seen = sites.map(observe);
    expect(new Set(seen.map(({ root }) => root)).size).toBe(1);
    for (const [index, peer] of peers.entries()) {
      schedulerOf(peer).advance(LATER_MS);
      // This call finishes due work by itself, so it reveals any that `settled` has overlooked.
      expect(await peer.conflicts()).toHaveLength(seen[index].conflicts);
      expect(seen[index].rows).toEqual(peer.documents().map(({ name, fingerprint }) => ({ name, fingerprint })));
    }
    await settle(...peers);
    expect(sites.map(observe)).toEqual(seen);
  }
});
