/** The authors of records that devices, tabs and the APIs write together. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { randomOf } from "@yarrow/content/test/stream-documents.ts";
import { call, cut, edit, tab } from "@yarrow/core/test/features/versions/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import { Wire } from "../clients.ts";
import { authorize, loadPumps, stored } from "./collections.ts";

useIndexedDb();

const ROUNDS = 12;
const USERS = ["ann", "bob", "eve"];
const PATHS = ["a", "b", "c", "home.a", "home.b", "work.desk.a", "work.desk.b"];

const valueAt = (record, path) => path.split(".").reduce((value, key) => value?.[key], record);
const patchOf = (path, value) => path.split(".").reduceRight((inner, key) => ({ [key]: inner }), value);

it("[WHO31, WHO32] the history names only the user who creates, changes or deletes a record on a device", async () => {
  const peer = await startPeer({ authorize });
  const { pumps } = await loadPumps([peer]);
  for (const patch of [{ a: 1, home: { tags: ["x"] } }, { work: { a: 1 } }, { empty: {} }, undefined]) {
    await (patch ? pumps.patch("pumps/1", patch) : pumps.delete("pumps/1"));
    await pumps.saved();
  }
  const { entries } = await peer.history("pumps/1");
  expect(entries.map(({ kind, writers }) => [kind, ...writers.map(({ principal }) => principal)])).toEqual([
    ["deleted", "ann"],
    ["created", "ann"],
  ]);
});

/**
 * In each round, users write the values 0 to 3, which keep repeating. Two writes of a field in one round differ, so its
 * value afterwards tells which has won.
 */
it.each(seeds(3))("[WHO30] each field names the user who wrote its value (seed %i)", LONG, async (seed) => {
  const { below, pick } = randomOf(seed);
  const peers = await startLine(2, { authorize, authors: true });
  let name = "pumps/0";
  /** What reaches a peer only at the end of the round. */
  const late = [];

  const openDevice = async (peer, user) => {
    const [wire, options] = [await Wire.to(peer), { token: user, offline: crypto.randomUUID() }];
    return { wire, options, ...(await loadPumps([wire], options)) };
  };
  const leave = async (peer, { doc, provider }) => {
    await using note = await peer.open(name);
    await until(() => Y.snapshotContainsUpdate(Y.snapshot(note.doc), Y.encodeStateAsUpdate(doc)));
    provider.destroy();
  };
  const patching = {
    bulk: (peer, principal, value) => peer.writeRecords([{ name, value }], { principal }),
    http: (peer, user, patch) =>
      call(peer, "PATCH", `/documents/${name}?root=data&shared=true`, { user, body: JSON.stringify(patch) }),
    device: async (peer, user, patch) => {
      const { pumps, client } = await openDevice(peer, user);
      await pumps.patch(name, patch);
      await pumps.saved();
      client.close();
    },
    reloadedDevice: async (peer, user, patch) => {
      const { pumps, client, wire, options } = await openDevice(peer, user);
      wire.cut();
      await pumps.patch(name, patch);
      client.close();
      late.push(async () => {
        const again = await loadPumps([pick(peers)], options);
        await again.pumps.saved();
        again.client.close();
      });
    },
  };
  const setting = {
    handle: (peer, user, set) => edit(peer, name, (_, doc) => set(doc), user),
    tab: async (peer, user, set) => {
      const opened = await tab(peer, name, user);
      set(opened.doc);
      await leave(peer, opened);
    },
    // Any user may sign in on the browser that has the offline copy.
    reloadedTab: async (peer, user, set) => {
      const { doc, provider } = await tab(peer, name, user);
      provider.destroy();
      set(doc);
      const [copy, next] = [new Y.Doc(), pick(peers)];
      Y.applyUpdate(copy, Y.encodeStateAsUpdate(doc));
      await leave(next, await tab(next, name, pick(USERS), copy));
    },
  };

  await patching.device(peers[0], "ann", { a: 0 });
  await settle(...peers);
  const versions = [];
  let expected = new Map([["a", { value: 0, by: "ann" }]]);
  for (let round = 0; round < ROUNDS; round++) {
    const writes = [...expected].map(([path, write]) => ({ ...write, path }));
    let renamed = name;
    if (versions.length > 0 && below(5) === 0) {
      const [peer, by] = [pick(peers), pick(USERS)];
      await peer.restoreVersion(name, pick(versions), { principal: by });
      const restored = await stored(peer, name);
      writes.push(...PATHS.map((path) => ({ path, value: valueAt(restored, path), by, way: "restore" })));
    } else {
      versions.push((await peers[0].saveVersion(name, { label: "round" })).id);
      if (below(2)) await cut(peers[0]);
      for (let count = 0; count < 3; count++) {
        const [peer, user, path] = [pick(peers), pick(USERS), pick(PATHS)];
        const value = pick([0, 1, 2, 3].filter((one) => !writes.some((old) => old.path === path && old.value === one)));
        const way = pick(Object.keys(path.includes(".") ? patching : { ...patching, ...setting }));
        if (way in patching) await patching[way](peer, user, patchOf(path, value));
        else await setting[way](peer, user, (doc) => doc.getMap("data").set(path, value));
        writes.push({ path, value, by: way === "reloadedTab" ? undefined : user, way });
      }
      if (below(4) === 0) renamed = name === "pumps/0" ? "pumps/1" : "pumps/0";
      if (renamed !== name) await pick(peers).rename(name, renamed);
    }
    for (const send of late.splice(0)) await send();
    name = renamed;
    await peers[0].pauseLinks(false);
    await settle(...peers);

    const record = await stored(peers[0], name);
    const winner = (path) => writes.find((write) => write.path === path && write.value === valueAt(record, path));
    expected = new Map(PATHS.filter((path) => valueAt(record, path) !== undefined).map((path) => [path, winner(path)]));
    const { fields } = await peers[0].authors(name);
    expect(
      fields.map(({ path, by }) => [path.join("."), by]),
      `round ${round}: ${JSON.stringify(writes)}`,
    ).toEqual([...expected].map(([path, { by }]) => [path, by]));
    expect((await peers[1].authors(name)).fields).toEqual(fields);
  }
});
