/** Finding, listing, restoring and dismissing conflicts, on real peers. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { askPeer } from "../../ask.ts";
import { settle, startPeer, temporaryFolder } from "../../peers.ts";
import { MARKDOWN, PLAN, contentOf, cut, edit, heal, offlineUser, orphan, patch, removeRoof } from "./outage.ts";
import { roofAsHeading, split, textsOf, typing } from "./outage.ts";

const JSON_FORMAT = { format: "json" };
const dataOf = async (peer, name) => (await peer.read(name, JSON_FORMAT)).content;

describe("after an outage", () => {
  it("[CNF1] [CNF3] [CNF7] [CNF9] both sites list typing in a block that became a heading, and restore it once", async () => {
    const peers = await split();
    const [here, there] = peers;
    const events = peers.map(() => []);
    for (const [index, peer] of peers.entries()) peer.on("conflict", ({ id }) => events[index].push(id));
    await edit(there, typing(" It leaks."), { principal: "bob" });
    await edit(here, roofAsHeading);
    await heal(peers);
    const conflicts = await here.conflicts({ name: "a" });
    const [{ id }] = conflicts;
    const place = { name: "a", kind: "orphaned", root: "default", path: [expect.any(Number), 0] };
    expect(conflicts).toEqual([
      { id, ...place, value: " It leaks.", text: " It leaks.", by: "bob", at: expect.any(Date) },
    ]);
    expect([await there.conflicts(), events, here.status().conflicts]).toEqual([conflicts, [[id], [id]], 1]);
    expect(await here.versions("a")).toEqual([]);
    await cut(peers);
    for (const peer of peers) await peer.restoreConflict("a", id);
    await heal(peers);
    expect(await contentOf(there)).toBe(
      PLAN.replace("The roof needs a repair.", "## The roof needs a repair. It leaks."),
    );
    expect([await there.conflicts(), there.status().conflicts]).toEqual([[], 0]);
    await expect(here.restoreConflict("a", id)).rejects.toMatchObject({ code: "YARROW_CONFLICT_NOT_FOUND" });
  });

  it("[CNF1] [CNF3] the losing value is listed, and a dismissal holds when a third site returns with it", async () => {
    const peers = await split(3);
    const [first, second, third] = peers;
    await patch(second, "pump", { status: "damaged", same: 1 });
    await heal([second, third]);
    await cut([third]);
    // Whichever value loses, the third site has both when it returns.
    await patch(first, "pump", { status: "missing", same: 1 });
    await heal([first, second]);
    const [conflict, ...more] = await first.conflicts({ name: "pump" });
    const loser = (await dataOf(first, "pump")).status === "missing" ? "damaged" : "missing";
    expect([conflict, more]).toMatchObject([{ kind: "overwritten", root: "data", path: ["status"], value: loser }, []]);
    expect([
      await first.dismissConflict("pump", conflict.id),
      await first.dismissConflict("pump", conflict.id),
    ]).toEqual([true, false]);
    await heal(peers);
    for (const peer of peers) expect(await peer.conflicts()).toEqual([]);
  });

  it("[CNF5] a conflict follows a rename at the other site, and goes with an erasure", LONG, async () => {
    const peers = await split();
    const [here, there] = peers;
    const user = await offlineUser(there);
    await edit(there, removeRoof);
    await user.send(typing("Soon"));
    const [{ id }] = await there.conflicts();
    await here.rename("a", "z");
    await heal(peers);
    expect(await here.conflicts()).toMatchObject([{ id, name: "z", text: "Soon" }]);
    await here.erase("z");
    await heal(peers);
    expect([await there.conflicts(), there.status().conflicts]).toEqual([[], 0]);
  });

  it(
    "[CNF7] [CNF8] edits to a deleted document recreate it, or are added to the document that has its name",
    LONG,
    async () => {
      const peers = await split();
      const [here, there] = peers;
      for (const peer of peers) await peer.write("b", PLAN, MARKDOWN);
      await heal(peers);
      await cut(peers);
      const { id: saved } = await here.saveVersion("a", { label: "before" });
      for (const name of ["a", "b"]) await here.delete(name);
      await here.restoreVersion("a", saved);
      await edit(here, (doc) => doc.getXmlFragment("default").get(0).get(0).insert(0, "Ship. "));
      for (const name of ["a", "b"]) await edit(there, typing(" It leaks."), { name });
      await heal(peers);
      expect(await here.conflicts()).toHaveLength(2);
      const keptOf = async (name) => (await here.versions(name)).find(({ kept }) => kept)?.id;
      const conflicts = await here.conflicts();
      const kept = { a: await keptOf("a"), b: await keptOf("b") };
      expect(conflicts).toMatchObject(
        Object.entries(kept).map(([name, version]) => ({ name, kind: "deleted", text: " It leaks.", version })),
      );
      for (const { name, id } of conflicts) await here.restoreConflict(name, id);
      const whole = PLAN.replace("repair.", "repair. It leaks.");
      expect([await contentOf(here), await contentOf(here, "b")]).toEqual([`Ship. ${whole}`, whole]);
      expect([await here.conflicts(), await keptOf("a"), await keptOf("b")]).toEqual([[], undefined, undefined]);
    },
  );
});

it("[CNF1] a field that arrives in a shared map which a write has replaced is not lost", async () => {
  const peer = await startPeer();
  await edit(peer, (doc) => doc.getMap("data").set("rows", Y.Array.from([new Y.Map([["x", "old"]])])));
  const user = await offlineUser(peer);
  await peer.write("a", { rows: [{}] }, { ...JSON_FORMAT, root: "data", overwrite: true });
  await user.send((doc) => doc.getMap("data").get("rows").get(0).set("y", "late"));
  const conflicts = await textsOf(peer);
  expect(JSON.stringify([conflicts, await peer.read("a", { ...JSON_FORMAT, root: "data" })])).toContain("late");
});

it("[CNF8] restoring kept edits leaves open the typing that is hidden within them", LONG, async () => {
  const peers = await split(3);
  const [deleter, here, there] = peers;
  await deleter.delete("a");
  await edit(here, roofAsHeading);
  await edit(there, typing(" It leaks."));
  await heal([here, there]);
  await heal(peers);
  expect(await here.conflicts()).toHaveLength(2);
  const { id } = (await here.conflicts()).find(({ kind }) => kind === "deleted");
  await here.restoreConflict("a", id);
  expect(await textsOf(here)).toEqual([" It leaks."]);
});

it("[CNF8] restoring kept edits as a version adds them to the document that has the name now, once", async () => {
  const peers = await split();
  const [here, there] = peers;
  await here.delete("a");
  await here.write("a", `${PLAN}\n\nThe ship's week.`, MARKDOWN);
  await edit(there, typing(" It leaks."));
  await heal(peers);
  const [{ version: id }] = await here.conflicts();
  for (const changed of [true, false])
    expect(await here.restoreVersion("a", id)).toEqual({ changed, recreated: false });
  expect(await contentOf(here)).toBe(`${PLAN.replace("repair.", "repair. It leaks.")}\n\nThe ship's week.`);
  expect([await here.conflicts(), await here.removeVersion("a", id)]).toEqual([[], true]);
});

describe("at one peer", () => {
  it("[CNF1] a restart between the edit and the search loses nothing, and reports no old conflict again", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    await orphan(peer, "Old", { name: "old" });
    await peer.write("a", PLAN, MARKDOWN);
    const user = await offlineUser(peer);
    await edit(peer, removeRoof);
    await user.send(typing("Soon"));
    await peer.close();
    const restarted = await startPeer({ data });
    const events = [];
    restarted.on("conflict", ({ text }) => events.push(text));
    expect((await restarted.conflicts()).map(({ text }) => text)).toEqual(["Soon", "Old"]);
    expect(events).not.toContain("Old");
  });

  it("[CNF1] further typing is added to the conflict, and reopens it after a dismissal", async () => {
    const peer = await startPeer();
    await peer.write("a", PLAN, MARKDOWN);
    const user = await offlineUser(peer);
    await edit(peer, removeRoof);
    await user.send(typing("One"));
    const [{ id }] = await peer.conflicts();
    await user.send(typing(" two"));
    expect(await peer.conflicts()).toMatchObject([{ id, text: "One two" }]);
    await peer.dismissConflict("a", id);
    await user.send(typing(" three"));
    expect(await peer.conflicts()).toMatchObject([{ id, text: " three" }]);
  });

  it("[CNF1] a deletion that overtakes the typing which its author had seen is no conflict", async () => {
    const peer = await startPeer();
    await peer.write("a", PLAN, MARKDOWN);
    const user = await offlineUser(peer);
    const [typed, removed] = [user.make(typing("Soon")), user.make(removeRoof)];
    await Promise.all([
      peer.importUpdate("a", removed).catch(() => undefined),
      peer.show("a").then(() => peer.importUpdate("a", typed)),
    ]);
    expect([await contentOf(peer), await peer.conflicts()]).toEqual([PLAN.replace(/The roof.*\n\n/, ""), []]);
  });

  it("[CNF1] a write with a base records its own words in a block that was deleted since", async () => {
    const peer = await startPeer();
    await peer.write("a", PLAN, MARKDOWN);
    const { base } = await peer.read("a", MARKDOWN);
    await edit(peer, removeRoof);
    await peer.write("a", PLAN.replace("a repair", "a quick repair"), { ...MARKDOWN, base, principal: "agent" });
    expect(await peer.conflicts()).toMatchObject([{ kind: "orphaned", text: "quick ", by: "agent" }]);
  });

  it("[CNF1] a write with a base that carries concurrent typing causes none", async () => {
    const peer = await startPeer();
    await peer.write("a", PLAN, MARKDOWN);
    const { base } = await peer.read("a", MARKDOWN);
    await edit(peer, typing(" It leaks."));
    await peer.write("a", PLAN.replace("The roof", "- The roof"), { ...MARKDOWN, base });
    expect([await contentOf(peer), await peer.conflicts()]).toEqual([
      expect.stringContaining("- The roof needs a repair. It leaks."),
      [],
    ]);
  });

  it.each([
    ["a key", { status: "ok" }, (status) => ({ status }), ["status"]],
    [
      "a nested field",
      { pump: { status: "ok", at: 1 } },
      (status) => ({ pump: { status, at: 1 } }),
      ["pump", "status"],
    ],
    ["a field of an element", [{ id: 7, status: "ok" }], (status) => [{ id: 7, status }], [0, "status"]],
  ])("[CNF1] [CNF7] a write with a base records %s that it overwrites", async (_what, first, make, path) => {
    const peer = await startPeer();
    await peer.write("a", first, JSON_FORMAT);
    const { base } = await peer.read("a", JSON_FORMAT);
    await peer.write("a", make("damaged"), { ...JSON_FORMAT, principal: "bob", overwrite: true });
    await peer.write("a", make("missing"), { ...JSON_FORMAT, base });
    const conflicts = await peer.conflicts();
    expect(conflicts).toMatchObject([{ kind: "overwritten", path, value: "damaged", by: "bob" }]);
    await peer.restoreConflict("a", conflicts[0].id);
    expect([await dataOf(peer, "a"), await peer.conflicts()]).toEqual([make("damaged"), []]);
  });

  it("[CNF7] a conflict that has no place any more stays open", async () => {
    const peer = await startPeer();
    const { id } = await orphan(peer, "Soon");
    await peer.delete("a");
    await expect(peer.restoreConflict("a", id)).rejects.toMatchObject({ code: "YARROW_CONFLICT_UNRESTORABLE" });
    expect(await textsOf(peer)).toEqual(["Soon"]);
  });

  it("[CNF7] two requests at once restore it once", async () => {
    const peer = await startPeer();
    const { id } = await orphan(peer, " Soon");
    const outcomes = await Promise.allSettled([peer.restoreConflict("a", id), peer.restoreConflict("a", id)]);
    expect([outcomes.map(({ status }) => status).sort(), (await contentOf(peer)).match(/Soon/g)]).toEqual([
      ["fulfilled", "rejected"],
      ["Soon"],
    ]);
  });

  it("[CNF9] a consumer's event has the number of open conflicts", async () => {
    const [peer, counts] = [await startPeer(), []];
    await peer.write("a", PLAN, MARKDOWN);
    const user = await offlineUser(peer);
    await edit(peer, removeRoof);
    await using _consumer = await peer.consume("app", ({ conflicts }) => void counts.push(conflicts), {
      debounceMs: 0,
    });
    await user.send(typing("Soon"));
    await expect.poll(() => counts.at(-1)).toBe(1);
  });

  it("[CNF9] invalid options are refused", async () => {
    const peer = await startPeer();
    for (const options of ["a", { name: 1 }, { name: "a", prefix: "a" }, { limit: 0 }])
      await expect(peer.conflicts(options)).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
    await expect(peer.conflicts({ name: "" })).rejects.toMatchObject({ code: "YARROW_NAME_INVALID" });
  });
});

describe("beyond the limit", () => {
  const move = (peer, count, x, clientID, from = 0) => {
    const doc = Object.assign(new Y.Doc(), { clientID });
    doc.transact(() => {
      for (let shape = from; shape < from + count; shape++) doc.getMap("shapes").set(`shape ${shape}`, { x });
    });
    return peer.importUpdate("board", Y.encodeStateAsUpdate(doc));
  };

  it("[CNF6] one version has the losing side, takes further conflicts, and can be restored", LONG, async () => {
    const peer = await startPeer();
    await move(peer, 2_002, "won", 9);
    await move(peer, 1_001, "lost", 1);
    expect(await peer.conflicts()).toMatchObject([{ kind: "overwritten", version: expect.any(String) }]);
    await move(peer, 1_001, "lost", 2, 1_001);
    await settle(peer);
    expect((await peer.conflicts())[0].value).toHaveLength(2_002);
    const [conflict, ...more] = await peer.conflicts();
    const positions = async (document) => new Set(Object.values((await document).roots.shapes.value).map(({ x }) => x));
    expect([more, (await peer.versions("board")).length]).toEqual([[], 1]);
    expect(await positions(peer.openVersion("board", conflict.version))).toEqual(new Set(["lost"]));
    await peer.restoreConflict("board", conflict.id);
    expect([await positions(peer.show("board")), await peer.conflicts()]).toEqual([new Set(["lost"]), []]);
  });
});

it("[CNF8] restoring kept edits over HTTP also adds them to the document that has the name now", async () => {
  const data = temporaryFolder();
  const here = await startPeer({ data, cluster: "test" });
  const there = await startPeer({ cluster: "test", peers: [here.url] });
  await here.write("a", PLAN, MARKDOWN);
  await heal([here, there]);
  await there.pauseLinks(true);
  await here.delete("a");
  await here.write("a", "The ship's week.", MARKDOWN);
  await edit(there, typing(" It leaks."));
  await heal([here, there]);
  const [{ version: id }] = await here.conflicts();
  expect((await askPeer(data, "POST", `/revert/a?version=${id}`)).status).toBe(200);
  expect(await contentOf(here)).toMatch(/^(?=.*ship's week)(?=.*It leaks)/s);
});
