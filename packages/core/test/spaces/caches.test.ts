import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { readCacheUsage } from "../../src/base/caches/cache-accounts.ts";
import { shrinkCaches } from "../caches.ts";
import { settle, startPeer } from "../peers.ts";

/** The kinds that `work` fills. The last one lives in the index thread. */
const FILLED = ["late-edits", "own-clients", "indexed-documents"];
const ENTRIES_MAX = 8;

const spacesOf = (names) => Object.fromEntries(names.map((name) => [name, null]));

function usage(measure) {
  const filled = readCacheUsage().filter(({ name }) => FILLED.includes(name));
  return Object.fromEntries(filled.map((kind) => [kind.name, kind[measure]]));
}

async function work(peer, space) {
  const text = "x".repeat(2_000);
  await peer.write(`${space}/page`, `${text}\n\nRemoved.`, { format: "markdown" });
  await peer.write(`${space}/page`, text, { format: "markdown", overwrite: true });
  await peer.space(space).query("SELECT count(*) FROM documents");
}

it(
  "[SPC30] full caches hold no more with 48 spaces than with 12, and nothing once those have stopped",
  LONG,
  async () => {
    shrinkCaches(ENTRIES_MAX);
    const names = Array.from({ length: 48 }, (_, index) => `tenant${index}`);
    const peer = await startPeer({ spaces: spacesOf(["idle"]), durability: "normal" });
    // The idle space keeps the index thread running.
    await peer.space("idle").query("SELECT 1");
    const grow = async (from, to) => {
      const before = usage("evictions");
      await peer.setSpaces(spacesOf(["idle", ...names.slice(0, to)]));
      for (const space of names.slice(from, to)) await work(peer, space);
      await settle(peer);
      const neverFull = FILLED.filter((name) => usage("evictions")[name] === before[name]);
      expect(neverFull).toEqual([]);
      return usage("size");
    };
    const withTwelve = await grow(0, 12);
    expect(withTwelve).toEqual(usage("budget"));
    expect(await grow(12, 48)).toEqual(withTwelve);
    await peer.setSpaces(spacesOf(["idle"]));
    await expect.poll(() => usage("size")).toEqual(Object.fromEntries(FILLED.map((name) => [name, 0])));
  },
);

it("[SPC30] a stopped space leaves no document in a worker thread", async () => {
  const peer = await startPeer({ spaces: spacesOf(["idle", "shop"]), durability: "normal" });
  const keptBytes = () => readCacheUsage().find(({ name }) => name === "patched-docs").size;
  await peer.write("shop/record", { text: "x".repeat(5_000) }, { format: "merge-patch" });
  for (let count = 0; count < 6; count++) await peer.write("shop/record", { count }, { format: "merge-patch" });
  expect(keptBytes()).toBeGreaterThan(5_000);
  await peer.setSpaces(spacesOf(["idle"]));
  expect(keptBytes()).toBe(0);
});
