/** Runs the guides' recipes for automatic versions and reverts, and checks what they say about assignments and data types. */
import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { cut, heal, split } from "../features/conflicts/outage.ts";
import { settle, startPeer, until } from "../peers.ts";

const guide = readFileSync(new URL("../../../../docs/guides/recipes-data.md", import.meta.url), "utf8");
const [, recipe] = /^## Save automatic versions$.*?^```js\n(.*?)^```$/ms.exec(guide);
const patch = (peer, name, value, principal?) => peer.writeRecords([{ name, value }], { principal });

test.each([
  { limit: "count > 20", lowered: "count > 4", remaining: [3, 2] },
  { limit: "64 * 2 ** 20", lowered: "1", remaining: [3] },
])("[OPS20] automatic versions remove only their own oldest at $limit", LONG, async ({ limit, lowered, remaining }) => {
  const name = "notes/a";
  const peers = await split();
  const [peer, other] = peers;
  await patch(peer, name, { n: 0 });
  await heal(peers);
  await cut(peers);
  await peer.delete(name);
  await patch(other, name, { late: true }, "job:versions");
  await heal(peers);
  await settle(...peers);
  await patch(peer, name, { n: 0 });
  await peer.saveVersion(name, { label: "Automatic", principal: "ann" });
  const foreign = await peer.versions(name);
  expect(foreign.map(({ kept }) => kept)).toEqual([false, true]);

  await other.close();
  await runInThisContext(`async (peer) => { ${recipe.replace(limit, lowered)} }`)(peer);
  for (const n of [1, 2, 3]) {
    await patch(peer, name, { n });
    await settle(peer);
  }
  const versions = await peer.versions(name);
  expect(versions.slice(-2)).toEqual(foreign);
  const saved = await Promise.all(
    versions.slice(0, -2).map(({ id }) => peer.read(name, { format: "json", version: id })),
  );
  expect(saved.map(({ content }) => content.n)).toEqual(remaining);
});

test("[OPS20] two reassignments give two records by name, and a conflict by field", LONG, async () => {
  const peers = await split();
  const [north, south] = peers;
  await patch(north, "jobs/ann/17", { title: "Seal" });
  await patch(north, "open/17", { assignee: "ann" });
  await heal(peers);
  await cut(peers);
  for (const [assignee, peer] of Object.entries({ bob: north, eve: south })) {
    await peer.rename("jobs/ann/17", `jobs/${assignee}/17`);
    await patch(peer, "open/17", { assignee });
  }
  await heal(peers);
  await settle(...peers);
  expect(north.documents({ prefix: "jobs/" }).map(({ name }) => name)).toEqual(["jobs/bob/17", "jobs/eve/17"]);
  expect((await north.conflicts()).map(({ name }) => name)).toEqual(["open/17"]);
});

test("[OPS20] a record takes a Date as a string, ignores undefined, and refuses a bigint", async () => {
  const peer = await startPeer();
  await patch(peer, "a", { old: 1 });
  await patch(peer, "a", { old: undefined, at: new Date(0), list: [undefined] });
  expect((await peer.record("a")).value).toEqual({ old: 1, at: "1970-01-01T00:00:00.000Z", list: [null] });
  await expect(patch(peer, "a", { n: 1n })).rejects.toMatchObject({ results: [{ code: "YARROW_CONTENT_INVALID" }] });
});

test("[OPS20] the revert script undoes one user's changes over HTTP, and deletes nothing", LONG, async () => {
  const [, script] = /^## Revert a prefix.*?^```js\n(.*?)^```$/ms.exec(guide);
  const peer = await startPeer({ authorize: () => ({ user: "operator", access: "manage" }) });
  const untouched = Array.from({ length: 100 }, (_, at) => `team/7/a${at}`);
  const changed = ["team/7/by ann?", "team/7/by bob", "team/7/deleted", "team/7/erased", "team/8/by ann"];
  await peer.writeRecords([...untouched, ...changed].map((name) => ({ name, value: { n: 1 } })));
  const time = Date.now();
  await until(() => Date.now() > time + 1);
  for (const name of ["team/7/by ann?", "team/7/new", "team/8/by ann"]) await patch(peer, name, { n: 2 }, "ann");
  for (const name of ["team/7/by ann?", "team/7/by bob"]) await patch(peer, name, { n: 3 }, "bob");
  await peer.delete("team/7/deleted", { principal: "ann" });
  await peer.erase("team/7/erased");
  await patch(peer, untouched[0], { n: 2 });
  const printed = [];
  const run = (user) => {
    const filled = script
      .replace("https://rome.example:4321", peer.url.replace("ws", "http"))
      .replace(/Date.parse\(".*"\)/, time)
      .replace('"ann"', JSON.stringify(user));
    return runInThisContext(`async (console) => { ${filled} }`)({ log: (line) => printed.push(line) });
  };
  const values = () =>
    Promise.all([...changed, "team/7/new"].map(async (name) => (await peer.record(name))?.value.n ?? null));
  await run("ann");
  expect(await values()).toEqual([1, 3, 1, null, 2, 2]);
  expect(printed).toEqual([
    "changed by an unknown user: team/7/a0",
    "changed by an unknown user: team/7/erased",
    expect.stringContaining("not reverted: team/7/new"),
  ]);
  await run(undefined);
  expect(await values()).toEqual([1, 1, 1, null, 2, 2]);
});
