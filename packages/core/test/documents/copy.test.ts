/** Copying and renaming, alone and together with outages, editors and rights. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { startTenants, write } from "../http/prefix-tenants.ts";
import { rootsEqual, startLine, startPeer, temporaryFolder, until } from "../peers.ts";

const textOf = async (peer, name) => (await peer.show(name))?.roots.text?.value;
const namesOf = (peer) => peer.documents().map(({ name }) => name);
const bytesOf = async (peer, name) => Buffer.from((await peer.show(name)).update).toString("latin1");
const codeOf = (promise) =>
  promise.then(
    () => "no error",
    ({ code }) => code,
  );

/** Rich content with deletions, and with concurrent insertions whose order depends on client ids. */
async function writeRich(peer, name, padding = 0) {
  for (const clientID of [900, 5, 2 ** 32 - 1, 70]) {
    const doc = Object.assign(new Y.Doc(), { clientID });
    doc.getText("text").insert(0, `<${clientID}>`);
    await peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
  }
  await using handle = await peer.open(name);
  const [text, map, paragraph] = [handle.doc.getText("text"), handle.doc.getMap("map"), new Y.XmlElement("p")];
  text.insert(2, "SECRET");
  map.set("HIDDEN", "SECRET");
  map.set("padding", "x".repeat(padding));
  handle.doc.getXmlFragment("xml").insert(0, [paragraph]);
  paragraph.insert(0, [new Y.XmlText("bold")]);
  paragraph.get(0).format(0, 4, { bold: true });
  await handle.saved();
  text.delete(2, 6);
  map.delete("HIDDEN");
  await handle.saved();
}

describe("a copy", () => {
  it.each([
    [false, 0],
    [true, 0],
    [false, 100_000],
  ])("[CPY1] has the content and nothing deleted (keepDeleted %s, %i bytes)", async (keepDeleted, padding) => {
    const peer = await startPeer({ keepDeleted });
    await writeRich(peer, "a", padding);
    await peer.waitFor((await peer.copy("a", "b", { principal: "ann" })).token);
    const { roots } = await peer.show("a");
    expect((await peer.show("b")).roots).toEqual(roots);
    const changes = peer.changes({ since: peer.cursor().replace(/\d+$/, "0"), prefix: "b" });
    const { value } = await changes[Symbol.asyncIterator]().next();
    expect(value.updates[0].principal).toBe("ann");
    expect(Buffer.from(value.updates[0].update).toString("latin1")).not.toMatch(/SECRET|HIDDEN/);
    await peer.rename("a", "c");
    expect((await peer.show("c")).roots).toEqual(roots);
    expect((await bytesOf(peer, "c")).includes("SECRET")).toBe(keepDeleted);
  });

  it("of an emptied document exists, also under a name that was used before", async () => {
    const peer = await startPeer();
    await write(peer, "a", "x");
    await using handle = await peer.open("a");
    handle.doc.getText("text").delete(0, 1);
    await handle.saved();
    await peer.copy("a", "b");
    await peer.delete("b");
    await peer.copy("a", "b");
    expect(namesOf(peer)).toEqual(["a", "b"]);
  });
});

describe.each(["copy", "rename"])("[CPY2] %s", (action) => {
  it("refuses an existing target, a missing source, bad names and a follower", async () => {
    const peer = await startPeer();
    await write(peer, "a", "one");
    await peer.importUpdate("b", (await peer.show("a")).update);
    const attempts = [
      ["a", "b"],
      ["none", "c"],
      ["a", "a"],
      ["a", ""],
      ["a", "\u0001yarrow/x"],
      ["a", "c", { expects: "0".repeat(32) }],
    ];
    expect(await Promise.all(attempts.map((attempt) => codeOf(peer[action](...attempt))))).toEqual(
      [
        "DOCUMENT_EXISTS",
        "DOCUMENT_NOT_FOUND",
        "CONFIG_INVALID",
        "NAME_INVALID",
        "NAME_INVALID",
        "DOCUMENT_CHANGED",
      ].map((code) => `YARROW_${code}`),
    );
    await peer.setRole("follower");
    expect(await codeOf(peer[action]("a", "c"))).toBe("YARROW_FOLLOWER");
    expect(namesOf(peer)).toEqual(["a", "b"]);
  });

  it("lets only one of two sources have a target", async () => {
    const peer = await startPeer();
    for (const name of ["a", "b"]) await write(peer, name, name);
    const codes = await Promise.all(["a", "b"].map((name) => codeOf(peer[action](name, "c"))));
    expect(codes).toEqual(["no error", "YARROW_DOCUMENT_EXISTS"]);
    expect([await textOf(peer, "b"), await textOf(peer, "c")]).toEqual(["b", "a"]);
  });

  it("needs rights to both names", async () => {
    const { peer, ask } = await startTenants();
    for (const name of ["a", "taken"]) await write(peer, name, "x");
    const statusOf = async (to, rights, headers) =>
      (await ask("POST", `/${action}/a?to=${to}`, rights, headers)).status;
    const [enough, tooLittle] = action === "copy" ? [{ a: "read" }, {}] : [{ a: "manage" }, { a: "write" }];
    expect(await statusOf("b", { ...tooLittle, b: "manage" })).toBe(403);
    expect(await statusOf("b", { a: "manage", b: "read" })).toBe(403);
    expect(await statusOf("taken", { a: "manage" })).toBe(403);
    expect(await statusOf("taken", { ...enough, taken: "write" })).toBe(409);
    expect(await statusOf("b", { ...enough, b: "write" }, { "if-match": '"stale"' })).toBe(412);
    expect(namesOf(peer)).toEqual(["a", "taken"]);
    expect(await statusOf("b", { ...enough, b: "write" }, { "if-match": `"${peer.documents()[0].fingerprint}"` })).toBe(
      200,
    );
    expect(await textOf(peer, "b")).toBe("x");
  });

  it.each([{ documents: 1 }, { bytes: 1_000 }])("counts towards the limit %j", async (userLimits) => {
    const { peer, ask } = await startTenants({ userLimits });
    await write(peer, "team/7/a", "x".repeat(5_000));
    expect((await ask("POST", `/${action}/team/7/a?to=team/7/b`)).status).toBe(200);
    expect((await ask("POST", `/${action}/team/7/b?to=team/7/c`)).status).toBe(429);
  });
});

describe("a rename", () => {
  it("[CPY3] can be taken back, repeatedly and after an erasure", async () => {
    const peer = await startPeer();
    await writeRich(peer, "a");
    for (let round = 0; round < 3; round++) {
      for (const [from, to] of ["ab", "ba"]) {
        await write(peer, from, `${round}`);
        const { roots } = await peer.show(from);
        await peer.rename(from, to);
        expect([namesOf(peer), (await peer.show(to)).roots]).toEqual([[to], roots]);
      }
      if (round === 1) await peer.erase("b");
    }
  });

  it("keeps relative positions, reaches an editor of the new name, and detaches one of the old", async () => {
    const peer = await startPeer();
    await write(peer, "a", "hello");
    await using old = await peer.open("a");
    await using waiting = await peer.open("b");
    const position = Y.createRelativePositionFromTypeIndex(old.doc.getText("text"), 3);
    await peer.rename("a", "b");
    await until(() => waiting.doc.getText("text").length === 5 && old.doc.getText("text").length === 0);
    expect(Y.createAbsolutePositionFromRelativePosition(position, waiting.doc).index).toBe(3);
  });

  it("to two names at once succeeds only for the first", async () => {
    const peer = await startPeer();
    await write(peer, "a", "x");
    const codes = await Promise.all(["b", "c", "b"].map((to) => codeOf(peer.rename("a", to))));
    expect([codes, namesOf(peer)]).toEqual([["no error", "YARROW_DOCUMENT_NOT_FOUND", "no error"], ["b"]]);
  });

  it.each([false, true])("[CPY4] at two disconnected sites merges (target used before: %s)", async (wasUsed) => {
    const peers = await startLine(2);
    await write(peers[0], "a", "base");
    if (wasUsed) for (const [from, to] of ["ab", "ba"]) await peers[0].rename(from, to);
    await until(() => rootsEqual(peers));
    for (const peer of peers) await peer.pauseLinks(true);
    for (const [index, peer] of peers.entries()) {
      await peer.copy("a", "copy");
      await write(peer, "a", ` before${index}`);
      await peer.rename("a", "b");
      await write(peer, "b", ` after${index}`);
    }
    for (const peer of peers) await peer.pauseLinks(false);
    await until(() => rootsEqual(peers));
    expect((await textOf(peers[0], "b")).split(" ").sort()).toEqual(["after0", "after1", "base", "before0", "before1"]);
    expect([namesOf(peers[1]), await textOf(peers[1], "copy")]).toEqual([["b", "copy"], "base"]);
    expect((await peers[0].show("b")).contentDigest).toBe((await peers[1].show("b")).contentDigest);
  });

  it(
    "forwards an edit that it did not see, which also stays in the history of the peer that took it",
    LONG,
    async () => {
      const [here, there] = await startLine(2);
      await write(here, "a", "base");
      await until(() => rootsEqual([here, there]));
      for (const peer of [here, there]) await peer.pauseLinks(true);
      await here.rename("a", "b");
      await write(there, "a", " late");
      const [{ changedAt }] = there.documents();
      await until(() => Date.now() > changedAt.getTime() + 1);
      for (const peer of [here, there]) await peer.pauseLinks(false);
      await until(async () => (await textOf(here, "b")) !== "base" && rootsEqual([here, there]));
      expect([namesOf(there), await textOf(there, "b")]).toEqual([["b"], "base late"]);
      expect((await there.at(changedAt).open("a")).roots.text.value).toBe("base late");
    },
  );

  it("[CPY5] keeps the source until the copies exist, and a retry after a restart finishes it", async () => {
    const options = { data: temporaryFolder(), cluster: "test", durability: { copies: 1 } };
    const first = await startPeer(options);
    await write(first, "a", "one");
    for (let attempt = 0; attempt < 2; attempt++) {
      await expect(first.rename("a", "b", { timeoutMs: 300 })).rejects.toMatchObject({ code: "YARROW_COPIES_MISSING" });
      expect(namesOf(first)).toEqual(["a", "b"]);
    }
    await write(first, "a", " two");
    await first.close();
    const peer = await startPeer(options);
    const other = await startPeer({ cluster: "test", peers: [peer.url] });
    await peer.rename("a", "b");
    expect([namesOf(peer), await textOf(other, "b")]).toEqual([["b"], "one two"]);
    const cursor = peer.cursor();
    await peer.rename("a", "b");
    expect(peer.cursor()).toBe(cursor);
  });

  it("[CPY6] keeps every acknowledged edit of a user who does not stop typing", async () => {
    const peer = await startPeer();
    await write(peer, "a", "x".repeat(100_000));
    await using handle = await peer.open("a");
    const { doc } = handle;
    let acknowledged = 0;
    const typing = (async () => {
      for (; acknowledged < 100_000 && handle.doc === doc; acknowledged++) {
        doc.getText("text").insert(0, "y");
        await handle.saved();
      }
    })().catch(() => undefined);
    await until(() => acknowledged > 3);
    const before = acknowledged;
    await peer.rename("a", "b");
    await typing;
    expect(acknowledged).toBeGreaterThan(before);
    expect((await textOf(peer, "b")).length).toBeGreaterThanOrEqual(100_000 + acknowledged);
    expect(namesOf(peer)).toEqual(["b"]);
  });
});
