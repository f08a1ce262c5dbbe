/** Runs the manual's recipe for renaming a field, with three releases of an application side by side. */
import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { cut, heal } from "@yarrow/core/test/features/conflicts/outage.ts";
import { settle, startLine, startPeer } from "@yarrow/core/test/peers.ts";
import { authorize, goOffline, put, stored } from "./collections.ts";

const guide = readFileSync(new URL("../../../../docs/guides/model-your-data.md", import.meta.url), "utf8");
const code = /## Schema migration[^]*?```js\n([^]*?)```/.exec(guide)[1].replace("orders/", "pumps/");
const recipeAt = runInThisContext(`(peer) => { ${code}; return { oldPatch, newPatch, buyersOf, migrate }; }`);
const { oldPatch, newPatch, buyersOf } = recipeAt();

const RELEASES = { original: (customer) => ({ customer }), first: oldPatch, second: newPatch };
const PAIRS = Object.keys(RELEASES).flatMap((ann) =>
  Object.keys(RELEASES).map((bob) => ({ ann, bob, name: `pumps/${ann}-${bob}` })),
);

async function visibleOrListed(peer, name) {
  const listed = (await peer.conflicts({ name })).map(({ value }) => value);
  return [...buyersOf(await stored(peer, name)), ...listed].map(String).sort();
}

test("the later of two writes stays, whichever releases make them", LONG, async () => {
  const peer = await startPeer();
  for (const { ann, bob, name } of PAIRS) {
    await put(peer, name, RELEASES[ann]("Ann"));
    await put(peer, name, RELEASES[bob]("Bob"));
  }
  // The original code cannot see the new field, so it has not replaced that value knowingly.
  const unseen = "pumps/second-original";
  expect(await recipeAt(peer).migrate()).toEqual([unseen]);
  for (const { name } of PAIRS)
    expect(await stored(peer, name), name).toEqual(
      name === unseen ? { buyer: "Ann", customer: "Bob" } : { buyer: "Bob" },
    );
});

test("both values stay if any two releases write at two disconnected sites", LONG, async () => {
  const peers = await startLine(2);
  const [office, shop] = peers;
  for (const { name } of PAIRS) await put(office, name, { customer: "before" });
  await settle(...peers);
  await cut(peers);
  for (const { ann, bob, name } of PAIRS) {
    await put(office, name, RELEASES[ann]("Ann"));
    await put(shop, name, RELEASES[bob]("Bob"));
  }
  await heal(peers);
  await recipeAt(office).migrate();
  await settle(...peers);
  for (const { name } of PAIRS) expect(await visibleOrListed(shop, name), name).toEqual(["Ann", "Bob"]);
});

test("a device that returns after the migration loses no value, and replaces no newer one", async () => {
  const peer = await startPeer({ authorize });
  const { migrate } = recipeAt(peer);
  for (const { name } of PAIRS) await put(peer, name, { customer: "before" });
  const { pumps, reconnect } = await goOffline(peer);
  for (const { ann, name } of PAIRS) await pumps.patch(name, RELEASES[ann]("Ann"));
  await pumps.patch("pumps/created", RELEASES.original("Ann"));
  expect(await migrate()).toEqual([]);
  for (const { bob, name } of PAIRS) await put(peer, name, RELEASES[bob]("Bob"));
  await reconnect();
  await migrate();
  await settle(peer);
  for (const { name } of PAIRS)
    expect(await visibleOrListed(peer, name), name).toEqual(expect.arrayContaining(["Ann", "Bob"]));
  expect(await stored(peer, "pumps/created")).toEqual({ buyer: "Ann" });
});

test("the migration undoes no edit or deletion that comes between its read and its write", LONG, async () => {
  const peer = await startPeer();
  const interruptions = {
    "pumps/1": () => put(peer, "pumps/1", oldPatch("Bob")),
    "pumps/2": () => Promise.all([peer.delete("pumps/2"), peer.delete("pumps/3")]),
  };
  for (const key of [1, 2, 3]) await put(peer, `pumps/${key}`, { customer: "Ann" });
  const write = (name, ...rest) => interruptions[name]().then(() => peer.write(name, ...rest));
  expect(await recipeAt({ ...peer, write }).migrate()).toEqual(["pumps/1", "pumps/2"]);
  expect(await recipeAt(peer).migrate()).toEqual([]);
  expect(await Array.fromAsync(peer.records())).toEqual([{ name: "pumps/1", value: { buyer: "Bob" } }]);
});
