/** Edits that reach a peer after a write has moved or deleted their block. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { encodeIdSet } from "@yarrow/content/src/model/id-sets.ts";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { LateEdits } from "../../../src/features/content/late-edits.ts";
import { openCaches } from "../../caches.ts";
import { rootsEqual, settle, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { offlineUser, textsOf } from "../conflicts/outage.ts";
import { comment, copyOf, mention, node, paragraph, shown, text } from "@yarrow/content/test/editor.ts";

const MARKDOWN = { format: "markdown" };
const [OLD, MOVED] = ["One day.\n\nTwo.\n\nThree.\n\nFour.", "Two.\n\nThree.\n\nFour.\n\nOne day."];
const contentOf = async (peer) => (await peer.read("a", MARKDOWN)).content.trim();
const firstText = (doc) => doc.getXmlFragment("default").get(0).get(0);

/** A document with a user who stays offline. `send` makes an edit in the first block and delivers only that. */
async function start(options?) {
  const peer = await startPeer(options);
  await peer.write("a", OLD, MARKDOWN);
  const user = new Y.Doc();
  Y.applyUpdate(user, (await peer.show("a")).update);
  const send = (edit, to = peer) => {
    const before = Y.encodeStateVector(user);
    const first = firstText(user);
    if (typeof edit === "string") first.insert(first.length, edit);
    else edit(first);
    return to.importUpdate("a", Y.encodeStateAsUpdate(user, before));
  };
  const write = async (markdown) =>
    peer.write("a", markdown, { ...MARKDOWN, base: (await peer.read("a", MARKDOWN)).base });
  return { peer, user, send, write };
}

describe("typing that arrives after its block has moved", () => {
  it("[EDT1] [EDT8] follows the block, however often more of it arrives", LONG, async () => {
    const { peer, send, write } = await start();
    await send(" Ear");
    await write(MOVED.replace("One day.", "One day. Ear"));
    await send("ly");
    await expect.poll(() => contentOf(peer)).toBe(`${MOVED} Early`);
    await send(" and late");
    await expect.poll(() => contentOf(peer)).toBe(`${MOVED} Early and late`);
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[EDT1] is merged with typing that arrived between the read and the write", async () => {
    const { peer, send } = await start();
    const { base } = await peer.read("a", MARKDOWN);
    await send(" Ear");
    await peer.write("a", MOVED, { ...MARKDOWN, base });
    await send("ly");
    await expect.poll(() => contentOf(peer)).toBe(`${MOVED} Early`);
  });

  it(
    "[EDT8] replaces the word that it replaced, even if the tab then lists the whole block as deleted",
    LONG,
    async () => {
      const { peer, user, send } = await start();
      await peer.write("a", MOVED, { ...MARKDOWN, overwrite: true });
      await send((first) => first.applyDelta([{ retain: 4 }, { delete: 3 }, { insert: "week" }]));
      Y.applyUpdate(user, (await peer.show("a")).update);
      await peer.importUpdate("a", Y.encodeStateAsUpdate(user));
      await expect.poll(() => contentOf(peer)).toBe(MOVED.replace("day", "week"));
    },
  );

  it("[EDT8] follows the block from a site that was cut off", LONG, async () => {
    const [here, there] = await startLine(2);
    await there.waitFor((await here.write("a", OLD, MARKDOWN)).token);
    await here.pauseLinks(true);
    await here.write("a", MOVED, { ...MARKDOWN, overwrite: true });
    await using user = await there.open("a");
    firstText(user.doc).insert(8, " Soonx");
    firstText(user.doc).delete(13, 1);
    await user.saved();
    await here.pauseLinks(false);
    await expect.poll(() => contentOf(there)).toBe(`${MOVED} Soon`);
    await until(() => rootsEqual([here, there]));
  });

  it("[EDT8] is a conflict after a restart, and adds no version", LONG, async () => {
    const data = temporaryFolder();
    const { peer, send, write } = await start({ data });
    await write(MOVED);
    await peer.close();
    const restarted = await startPeer({ data });
    await send(" Late", restarted);
    await settle(restarted);
    expect([await textsOf(restarted), await contentOf(restarted)]).toEqual([[" Late"], MOVED]);
    expect(await restarted.versions("a")).toEqual([]);
    await restarted.restoreConflict("a", (await restarted.conflicts())[0].id);
    expect(await contentOf(restarted)).toBe(`${MOVED} Late`);
  });

  it("[EDT8] is merged or a conflict if the peer stops as soon as it has arrived", async () => {
    const data = temporaryFolder();
    const { peer, send, write } = await start({ data });
    await write(MOVED);
    await send(" Late");
    await peer.close();
    const restarted = await startPeer({ data });
    await settle(restarted);
    expect([await contentOf(restarted), ...(await textsOf(restarted))].join("")).toBe(`${MOVED} Late`);
  });

  it("[EDT8] does not double the typing of another offline user at the same place", async () => {
    const { peer, user, send, write } = await start();
    const other = Object.assign(copyOf(user), { clientID: 100 });
    user.clientID = 200;
    firstText(other).insert(8, " Uma");
    await write(MOVED);
    await send(" Tim");
    await expect.poll(() => contentOf(peer)).toBe(`${MOVED} Tim`);
    await peer.importUpdate("a", Y.encodeStateAsUpdate(other));
    await settle(peer);
    expect(await contentOf(peer)).toBe(`${MOVED} Tim`);
    expect(await textsOf(peer)).toEqual([" Uma"]);
  });

  it("[EDT8] is a conflict if the block has moved twice", async () => {
    const { peer, send, write } = await start();
    const again = "Two.\n\nOne day.\n\nThree.\n\nFour.";
    await write(MOVED);
    await write(again);
    await send(" Late");
    await settle(peer);
    expect([await textsOf(peer), await contentOf(peer)]).toEqual([[" Late"], again]);
  });
});

describe("a stored version that repeats the late typing of a conflict", () => {
  const STATES = JSON.parse(readFileSync(new URL("stored-late-typing.json", import.meta.url), "utf8"));

  async function startWithVersion() {
    const peer = await startPeer();
    for (const { name, state } of STATES)
      await peer.importState(name, { ...state, update: Buffer.from(state.update, "base64") });
    await settle(peer);
    return peer;
  }

  it("[EDT8] is listed and restored", async () => {
    const peer = await startWithVersion();
    const versions = await peer.versions("a");
    expect(versions).toMatchObject([{ label: "Edits in blocks that a write had moved or deleted", kept: true }]);
    await peer.restoreVersion("a", versions[0].id);
    expect(await contentOf(peer)).toContain("One day. Late");
  });

  it("[EDT8] is no second conflict, and goes when the conflict is resolved", async () => {
    const peer = await startWithVersion();
    const conflicts = await peer.conflicts();
    expect(conflicts).toMatchObject([{ kind: "orphaned", text: " Late" }]);
    await peer.restoreConflict("a", conflicts[0].id);
    expect(await contentOf(peer)).toContain("One day. Late");
    expect(await peer.versions("a")).toEqual([]);
  });
});

it("a start deletes the stored rows about writes that removed blocks", async () => {
  const data = temporaryFolder();
  await (await startPeer({ data })).close();
  const file = join(data, "yarrow.db");
  const before = new Database(file);
  before.exec(`INSERT INTO meta VALUES ('removal:1', '{"name":"a","after":1}'), ('removed_after 1', '1')`);
  before.close();
  await (await startPeer({ data })).close();
  const after = new Database(file);
  const keys = after.prepare("SELECT key FROM meta WHERE key GLOB 'remov*'").all();
  after.close();
  expect(keys).toEqual([]);
});

describe("typing that arrives after its block has moved and its document was renamed", () => {
  const LATE = " Late";
  const listedBy = async (peer) => (await peer.conflicts()).map(({ name, text }) => [name, text]);
  const typeIn = async (peer, name, words) => {
    await using user = await peer.open(name);
    firstText(user.doc).insert(firstText(user.doc).length, words);
    await user.saved();
  };
  const typedInto = (update) => {
    const user = new Y.Doc();
    Y.applyUpdate(user, update);
    firstText(user).insert(8, " Late");
    return Y.encodeStateAsUpdate(user);
  };
  /** The first site has moved the block while the second is cut off. */
  async function split() {
    const [here, there] = await startLine(2);
    await there.waitFor((await here.write("a", OLD, MARKDOWN)).token);
    await here.pauseLinks(true);
    await here.write("a", MOVED, { ...MARKDOWN, overwrite: true });
    return [here, there];
  }

  it.each([
    ["the site of the write", (here) => here.rename("a", "z")],
    ["the site of the typing", (_here, there) => there.rename("a", "z")],
    ["both sites", (here, there) => Promise.all([here.rename("a", "z"), there.rename("a", "z")])],
    ["one site twice", (here) => here.rename("a", "b").then(() => here.rename("b", "z"))],
  ])("[EDT8] is kept under the new name after a rename by %s", LONG, async (_by, rename) => {
    const [here, there] = await split();
    await typeIn(there, "a", " Late");
    await rename(here, there);
    await here.pauseLinks(false);
    await expect.poll(() => listedBy(there)).toEqual([["z", LATE]]);
    expect((await here.read("z", MARKDOWN)).content.trim()).toBe(MOVED);
  });

  it(
    "[EDT8] is kept if it met the write under the old name, at a site that had not heard of the rename",
    LONG,
    async () => {
      const [here, there] = await startLine(2);
      await here.write("a", OLD, MARKDOWN);
      const { update } = await here.show("a");
      await there.waitFor((await here.write("a", MOVED, { ...MARKDOWN, overwrite: true })).token);
      await here.pauseLinks(true);
      await here.rename("a", "z");
      await there.importUpdate("a", typedInto(update));
      await here.pauseLinks(false);
      await expect.poll(() => listedBy(there)).toEqual([["z", LATE]]);
    },
  );

  it("[EDT93] [LIN10] is a conflict under the old name if it met the write in a document that another site created", async () => {
    const [here, there] = await startLine(2);
    await here.pauseLinks(true);
    for (const peer of [here, there]) await peer.write("a", OLD, MARKDOWN);
    const { update } = await there.show("a");
    await here.write("a", MOVED, { ...MARKDOWN, overwrite: true });
    // A third site would pass the write on like this.
    await there.importUpdate("a", (await here.show("a")).update);
    await here.rename("a", "z");
    await there.importUpdate("a", typedInto(update));
    await here.pauseLinks(false);
    await until(async () => (await there.show("a")).state === "deleted" && rootsEqual([here, there]));
    await settle(here, there);
    // The other site's document is kept as a version, in which the move hides the typing.
    expect(await here.conflicts()).toMatchObject([
      { name: "a", kind: "orphaned", text: " Late" },
      { name: "a", kind: "deleted", text: "" },
    ]);
  });

  it("[EDT8] is kept only under the name where it was typed, if the sites chose different names", async () => {
    const [here, there] = await split();
    await here.rename("a", "b");
    await there.rename("a", "c");
    await typeIn(there, "c", " Late");
    await here.pauseLinks(false);
    await expect.poll(() => listedBy(there)).toEqual([["c", LATE]]);
  });

  it("[EDT8] is kept if the site of the write has deleted the document that the other renamed", LONG, async () => {
    const [here, there] = await split();
    await here.delete("a");
    // The peer looks at its documents in order, so it has seen the deletion when it rescues this later typing.
    await here.write("other", OLD, MARKDOWN);
    const user = new Y.Doc();
    Y.applyUpdate(user, (await here.show("other")).update);
    await here.write("other", MOVED, { ...MARKDOWN, overwrite: true });
    firstText(user).insert(8, " Late");
    await here.importUpdate("other", Y.encodeStateAsUpdate(user));
    await expect.poll(async () => (await here.read("other", MARKDOWN)).content).toContain("Late");
    await there.rename("a", "z");
    await typeIn(there, "z", " Late");
    await here.pauseLinks(false);
    await expect.poll(() => listedBy(there)).toEqual([["z", LATE]]);
  });

  it("[EDT8] is kept if the document has its first name again", async () => {
    const [here, there] = await split();
    await typeIn(there, "a", " Late");
    await here.rename("a", "b");
    await here.rename("b", "a");
    await here.pauseLinks(false);
    await expect.poll(() => listedBy(there)).toEqual([["a", LATE]]);
  });

  it("[EDT8] is rescued if the rename follows it at once", async () => {
    const { peer, send, write } = await start();
    await write(MOVED);
    await send(" Late");
    await peer.rename("a", "z");
    const texts = async () => JSON.stringify([await listedBy(peer), (await peer.read("z", MARKDOWN)).content]);
    await expect.poll(texts).toContain(LATE);
  });

  it("[EDT8] is kept each time more of it arrives, also after a restart", LONG, async () => {
    const data = temporaryFolder();
    const { peer, user, write } = await start({ data });
    await write(MOVED);
    await peer.rename("a", "z");
    const send = (to, words) => {
      const before = Y.encodeStateVector(user);
      firstText(user).insert(firstText(user).length, words);
      return to.importUpdate("z", Y.encodeStateAsUpdate(user, before));
    };
    await send(peer, " Late");
    await expect.poll(() => listedBy(peer)).toEqual([["z", LATE]]);
    await peer.close();
    const restarted = await startPeer({ data });
    await send(restarted, "r");
    await expect.poll(() => listedBy(restarted)).toEqual([["z", " Later"]]);
  });
});

describe("late typing in a block with deleted content", () => {
  const JSON_FORMAT = { format: "prosemirror", check: false };
  const link = { type: "link", attrs: { href: "https://example.com/secret" } };
  const innermost = (type) => (type instanceof Y.XmlText ? type : innermost(type.get(type.length - 1)));
  const item = (...content) => node("listItem", content);
  const BLOCKS = {
    text: [paragraph("The secret price."), paragraph("Another secret.")],
    "a link": [paragraph(text("offer", link))],
    "a comment": [paragraph(text("offer", comment("secret")))],
    "an attribute": [node("callout", [paragraph("offer")], { title: "secret" })],
    "a mention": [paragraph(mention("secret"), " offer")],
    "other items": [node("bulletList", [item(paragraph("secret"), node("bulletList", [item(paragraph("offer"))]))])],
  };
  const readable = async (peer, name) => {
    const [{ update }, doc] = [await peer.show(name), new Y.Doc()];
    Y.applyUpdate(doc, update);
    shown(doc).check();
    return Buffer.from(update).toString() + JSON.stringify(await peer.conflicts({ name }));
  };

  it.each(["a", "z"])("[EDT9] brings none of it back under the name %s", LONG, async (last) => {
    const peer = await startPeer();
    const rescues = Object.entries(BLOCKS).map(async ([kind, blocks]) => {
      const [first, name] = [`a ${kind}`, `${last} ${kind}`];
      await peer.write(first, node("doc", [...blocks, node("horizontalRule")]), JSON_FORMAT);
      const user = new Y.Doc();
      Y.applyUpdate(user, (await peer.show(first)).update);
      const before = Y.encodeStateVector(user);
      const target = innermost(user.getXmlFragment("default").get(0));
      target.insert(2, "Late");
      // Unformatted typing is followed by a new item that repeats the formats around it.
      target.insert(1, "r", {});
      await peer.write(first, node("doc", [node("horizontalRule")]), { ...JSON_FORMAT, overwrite: true });
      if (name !== first) await peer.rename(first, name);
      await peer.importUpdate(name, Y.encodeStateAsUpdate(user, before));
      await expect.poll(() => readable(peer, name)).toContain("Late");
      return (await readable(peer, name)).includes("secret") ? [kind] : [];
    });
    expect((await Promise.all(rescues)).flat()).toEqual([]);
  });

  it("[EDT9] leaves out what was deleted after the block had moved, including earlier late typing", async () => {
    const { peer, user, send, write } = await start();
    await write(MOVED);
    await send(" Secret");
    await expect.poll(() => contentOf(peer)).toBe(`${MOVED} Secret`);
    await write(MOVED);
    await peer.rename("a", "z");
    const before = Y.encodeStateVector(user);
    firstText(user).insert(0, "Late");
    await peer.importUpdate("z", Y.encodeStateAsUpdate(user, before));
    await expect.poll(() => readable(peer, "z")).toContain("Late");
    expect(await readable(peer, "z")).not.toContain("Secret");
  });
});

it("[EDT8] typing in a deleted block is rescued, but not the words of a stale write", async () => {
  const { peer, send, write } = await start();
  const { base } = await peer.read("a", MARKDOWN);
  await write("Two.\n\nThree.\n\nFour.");
  expect((await peer.write("a", OLD.replace("day", "fine day"), { ...MARKDOWN, base })).changed).toBe(false);
  await send("Late");
  await expect.poll(() => contentOf(peer)).toBe("Late\n\nTwo.\n\nThree.\n\nFour.");
});

it("a write is forgotten once its history has expired", async () => {
  const repeated = [];
  const blocks = encodeIdSet({ clients: new Map([[1, [{ clock: 0, len: 1 }]]]) });
  let prunedThrough = 0;
  const writer = { change: async (name) => void repeated.push(name) };
  const watched = new Set();
  const replica = { watchEdits: (name) => (watched.add(name), () => watched.delete(name)) };
  const store = { prunedThrough: () => prunedThrough, caches: openCaches() };
  const edits = new LateEdits({ store, replica, writer });
  const remember = (name, after) =>
    edits.remember({ name, after, request: { source: "" }, ids: { blocks, inside: "", shown: blocks } });
  remember("expired", 4);
  remember("recent", 5);
  prunedThrough = 5;
  remember("new", 6);
  for (const name of ["expired", "recent", "new"]) await edits.carry(name, blocks);
  expect(repeated).toEqual(["recent", "new"]);
  expect([...watched]).toEqual(["recent", "new"]);
});

describe("a field that arrives after its element has moved", () => {
  const [a, b, c] = ["a", "b", "c"].map((id) => ({ id, state: "open" }));
  const done = { ...a, state: "done" };

  it.each([
    ["follows the element", [[b, c, a]], [b, c, { ...a, state: "late" }], []],
    ["is a conflict if the move has set it", [[b, c, done]], [b, c, done], ["late"]],
    [
      "is a conflict if it has been set since",
      [
        [b, c, a],
        [b, c, done],
      ],
      [b, c, done],
      ["late"],
    ],
    [
      "is a conflict if the element has been removed since",
      [
        [b, c, a],
        [b, c],
      ],
      [b, c],
      ["late"],
    ],
    [
      "is a conflict if the element has moved again",
      [
        [b, c, a],
        [a, b, c],
      ],
      [a, b, c],
      ["late"],
    ],
  ])("[EDT8] %s", async (_what, writes, list, listed) => {
    const peer = await startPeer();
    const write = (value) => peer.writeRecords([{ name: "a", value: { list: value } }]);
    await write([a, b, c]);
    const user = await offlineUser(peer);
    for (const value of writes) await write(value);
    await user.send((doc) => doc.getMap("data").get("list").get(0).set("state", "late"));
    expect((await peer.conflicts({ name: "a" })).map(({ text }) => text)).toEqual(listed);
    expect((await peer.read("a", { format: "json" })).content).toEqual({ list });
  });
});
