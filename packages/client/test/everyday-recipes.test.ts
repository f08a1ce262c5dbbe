/** Runs the code of docs/guides/recipes-everyday.md, also with an interruption, a second instance and a second run. */
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { runInThisContext } from "node:vm";
import { describe, expect, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { createApplicationKey } from "@yarrow/core/src/auth/application-key.ts";
import { signToken } from "@yarrow/core/src/auth/sign-token.ts";
import { authorizeByToken } from "@yarrow/core/src/auth/token-authorize.ts";
import { byName, tab } from "@yarrow/core/test/features/versions/helpers.ts";
import { settle, startLine, startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../src/collection.ts";
import { addFile, fileUrl, uploads } from "../src/files.ts";
import { outbox } from "../src/outbox.ts";
import { Wire, startClient, storedText, textOf } from "./clients.ts";
import { openStorage } from "./sqlite/databases.ts";

const guide = readFileSync(new URL("../../../docs/guides/recipes-everyday.md", import.meta.url), "utf8");
const code = Array.from(guide.matchAll(/^```js\n(.*?)^```$/gms), ([, block]) => block).join("\n");

/** `given` has the names that the guide leaves to the reader. */
function runGuide(given = {}) {
  const names = { Y, collection, fileUrl, outbox, uploads, ...given };
  return runInThisContext(`({ ${Object.keys(names).join(", ")} }) => {
    ${code.replaceAll(/^import .*\n/gm, "")}
    return { moveToTrash, putBack, connectGuest, adoptGuest, joinLobby, rightsOf, openProfile };
  }`)(names);
}

const namesAt = (peer, prefix = "") => peer.documents({ prefix, limit: 1_000 }).map(({ name }) => name);

describe("[OPS20] the trash", () => {
  const TRIP = ["pages/trip", "pages/trip/food", "pages/trip/maps"];
  const TRASHED = TRIP.map((name) => `trash/1/${name}`);

  async function writePages(peer) {
    for (const name of [...TRIP, "pages/trip2"]) await peer.write(name, "Leave.", { format: "text", principal: "ann" });
    await peer.addFile(TRIP[0], Buffer.from("picture"), { id: "map" });
    const { doc } = await tab(peer, encodeURIComponent(TRIP[0]), "ann");
    await settle(peer);
    return Y.createRelativePositionFromTypeIndex(doc.getText("text"), 2);
  }

  async function describePage(peer, anchor) {
    await using page = await peer.open(TRIP[0]);
    return {
      file: await text(await peer.readFile(TRIP[0], "map")),
      authors: (await peer.authors(TRIP[0])).runs.map(({ by }) => by),
      anchor: Y.createAbsolutePositionFromRelativePosition(anchor, page.doc)?.index,
    };
  }

  test("two peers trash a page at once, and it returns with its file, version, author and anchor", LONG, async () => {
    const peers = await startLine(2, { authors: true, authorize: byName });
    const [a, b] = peers;
    const anchor = await writePages(a);
    await a.saveVersion(TRIP[0], { label: "Draft" });
    await settle(...peers);
    await Promise.all(peers.map((peer) => runGuide({ peer }).moveToTrash("pages/trip", "1")));
    await settle(...peers);
    expect(namesAt(b)).toEqual(["pages/trip2", ...TRASHED]);
    await runGuide({ peer: b }).putBack("1");
    await settle(...peers);
    expect(namesAt(a)).toEqual([...TRIP, "pages/trip2"]);
    expect(await describePage(a, anchor)).toEqual({ file: "picture", authors: ["ann"], anchor: 2 });
    expect(await a.versions(TRIP[0])).toMatchObject([{ label: "Draft" }]);
  });

  test("a call is repeated after its peer has stopped, and once more", async () => {
    const options = { data: temporaryFolder(), authorize: byName };
    const first = await startPeer(options);
    await writePages(first);
    const stopping = {
      documents: (list) => first.documents(list),
      rename: (from, to) => first.rename(from, to).then(() => first.close()),
    };
    await expect(runGuide({ peer: stopping }).moveToTrash("pages/trip", "1")).rejects.toThrow(/closed/);
    const peer = await startPeer(options);
    expect(namesAt(peer, "trash/")).toHaveLength(1);
    const { moveToTrash } = runGuide({ peer });
    for (const _ of [1, 2]) await moveToTrash("pages/trip", "1");
    expect(namesAt(peer)).toEqual(["pages/trip2", ...TRASHED]);
  });

  test("a page does not replace a new one of its name", async () => {
    const peer = await startPeer({ authorize: byName });
    const { moveToTrash, putBack } = runGuide({ peer });
    await writePages(peer);
    await moveToTrash("pages/trip", "1");
    await peer.write(TRIP[0], "New.", { format: "text" });
    await expect(putBack("1")).rejects.toMatchObject({ code: "YARROW_DOCUMENT_EXISTS" });
    await moveToTrash("pages/trip", "2");
    await putBack("1");
    expect(namesAt(peer)).toEqual([...TRIP, "pages/trip2", "trash/2/pages/trip"]);
  });

  test("reverting a deletion brings back the file, but neither author nor anchor", async () => {
    const peer = await startPeer({ authors: true, authorize: byName });
    const anchor = await writePages(peer);
    const before = new Date();
    await until(() => Date.now() > before.getTime());
    await peer.delete(TRIP[0]);
    await peer.revert(TRIP[0], before, { principal: "admin" });
    expect(await describePage(peer, anchor)).toEqual({ file: "picture", authors: ["admin"], anchor: undefined });
  });
});

describe("[OPS20] work before signing up", () => {
  /** A guest has worked and restarted the application. `before` is awaited before each request to the peer. */
  async function start() {
    const peer = await startPeer({ authorize: byName });
    await peer.writeRecords([{ name: "ann/todos/settings", value: { theme: "dark", size: 12 } }]);
    const { storage } = openStorage();
    const openTab = (before = async (_path: string) => {}) => {
      const { connectGuest, adoptGuest } = runGuide({
        peers: [peer.url],
        connect: (options) => startClient({ ...options, storage }),
        fetch: async (url, init) => {
          if (url.startsWith("blob:")) return fetch(url);
          await before(new URL(url).pathname);
          return peer.fetch(new Request(url, init));
        },
      });
      const guest = connectGuest();
      return { guest, adopt: (token = "ann") => adoptGuest(guest, "ann", token) };
    };

    const { guest } = openTab();
    const todos = collection(guest, "guest/todos/");
    await todos.patch("guest/todos/settings", { size: 16 });
    const photos = {};
    for (const title of ["milk", "tea"]) {
      await todos.patch(`guest/todos/${title}`, { title });
      photos[title] = addFile(guest, `guest/todos/${title}`, new File([title], "a b.png", { type: "image/png" }));
      await todos.patch(`guest/todos/${title}`, { photo: photos[title] });
    }
    await todos.delete("guest/todos/tea");
    const diary = guest.open("guest/diary");
    await until(() => diary.state.storage === "ready" && uploads(guest).state.pending.every(({ stored }) => stored));
    textOf(diary).insert(0, "Dear diary");
    guest.close();
    await storage.idle();

    async function expectAdopted(diaryText = "Dear diary") {
      expect(namesAt(peer)).toEqual(["ann/diary", "ann/todos/milk", "ann/todos/settings"]);
      expect((await peer.record("ann/todos/milk")).value).toEqual({ title: "milk", photo: photos.milk });
      expect((await peer.record("ann/todos/settings")).value).toEqual({ theme: "dark", size: 16 });
      expect(await storedText(peer, "ann/diary")).toBe(diaryText);
      expect(await peer.files("ann/todos/milk")).toMatchObject([
        { id: photos.milk, filename: "a b.png", type: "image/png" },
      ]);
      expect(await text(await peer.readFile("ann/todos/milk", photos.milk))).toBe("milk");
      await outbox(openTab().guest).saved();
    }
    return { peer, openTab, expectAdopted };
  }

  test("a guest's list shows its records once its storage is ready, and is never loaded", async () => {
    const { openTab } = await start();
    const todos = collection(openTab().guest, "guest/todos/");
    await until(() => todos.state.storage === "ready");
    expect(todos.state).toMatchObject({ loaded: false, records: { length: 2 } });
  });

  test("nothing is lost or doubled by a refusal, an interruption and a second run", async () => {
    const { peer, openTab, expectAdopted } = await start();
    const refused = openTab();
    await expect(refused.adopt("")).rejects.toThrow(/^documents/);
    refused.guest.close();
    const killed = openTab();
    killed.guest.logout = () => Promise.reject(new Error("killed"));
    await expect(killed.adopt()).rejects.toThrow("killed");
    killed.guest.close();
    await openTab().adopt();
    await expectAdopted();
    await peer.writeRecords([{ name: "ann/todos/settings", value: { size: 20 } }]);
    await openTab().adopt();
    expect((await peer.record("ann/todos/settings")).value.size).toBe(20);
  });

  test("two tabs copy the work at once", async () => {
    const { openTab, expectAdopted } = await start();
    const results = await Promise.allSettled([openTab().adopt(), openTab().adopt()]);
    expect(results.map(({ status }) => status)).toContain("fulfilled");
    await expectAdopted();
  });

  test("text that another tab types meanwhile is copied too", async () => {
    const { openTab, expectAdopted } = await start();
    const diary = openTab().guest.open("guest/diary");
    await until(() => diary.state.storage === "ready");
    const { guest, adopt } = openTab(async (path) => {
      if (!path.startsWith("/files/")) return;
      textOf(diary).insert(10, "!");
      await until(() => textOf(guest.open("guest/diary")).length === 11);
    });
    await adopt();
    await expectAdopted("Dear diary!");
  });
});

test("[OPS20] the lobby shows who is in each page, across peers, second tabs and broken lines", async () => {
  const [a, b] = await startLine(2, { authorize: ({ token }) => ({ user: token, access: "read" }) });
  const { joinLobby } = runGuide();
  const visit = ({ url }, user, page, show = (_pages) => {}) => {
    const client = startClient({ peers: [url], token: user });
    const announce = joinLobby(client, user, show);
    announce(page);
    return { client, announce };
  };
  let shown;
  visit(b, "dora", null, (pages) => (shown = pages));
  const expectShown = (pages) =>
    expect.poll(() => shown).toEqual(new Map(Object.entries(pages).map(([page, users]) => [page, new Set(users)])));
  const wire = await Wire.to(a);
  const [first, second, bob] = [visit(a, "ann", "plan"), visit(b, "ann", "plan"), visit(wire, "bob", "plan")];
  await expectShown({ plan: ["ann", "bob"] });
  first.client.close();
  bob.announce("budget");
  await expectShown({ plan: ["ann"], budget: ["bob"] });
  second.announce(null);
  wire.cut();
  await expectShown({});
  wire.mode = "up";
  await expectShown({ budget: ["bob"] });
  expect(namesAt(a)).toEqual([]);
});

test("[OPS20] a private field reaches its user's other device, also after a restart, and no other user", async () => {
  const { rightsOf, openProfile } = runGuide();
  const { privateKey, publicKey } = createApplicationKey();
  const peer = await startPeer({ authorize: authorizeByToken({ issuers: [{ keys: [publicKey] }] }) });
  const sign = (user) => signToken({ privateKey, user, documents: rightsOf(user), forMs: 600_000 });
  const wire = await Wire.to(peer);
  const connectAs = async (user, options = {}) =>
    startClient({ peers: [peer.url], token: await sign(user), ...options });
  const phone = { peers: [wire.url], offline: "ann", storage: openStorage().storage };
  const profile = { name: "Ann", address: "12 Harbour Lane" };
  wire.cut();
  const killed = await connectAs("ann", phone);
  await openProfile(killed, "ann", () => {})(profile);
  killed.close();
  wire.mode = "up";
  const restarted = await connectAs("ann", phone);
  await openProfile(restarted, "ann", () => {})(profile);
  await outbox(restarted).saved();
  const [laptop, bob] = [await connectAs("ann"), await connectAs("bob")];
  const shown = {};
  openProfile(laptop, "ann", (value) => (shown.ann = value));
  openProfile(bob, "ann", (value) => (shown.bob = value));
  const secrets = collection(bob, "private/ann/");
  await expect.poll(() => secrets.state.error?.code).toBe("denied");
  await expect.poll(() => shown).toEqual({ ann: profile, bob: { name: "Ann" } });
});
